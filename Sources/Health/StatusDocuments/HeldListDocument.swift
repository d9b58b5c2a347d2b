/// This node's target files, while the node holds back a part of what they would change.
public struct HeldListDocument: Codable, Equatable, Sendable {
    public var files: [String]
    /// How many active targets are missing from the files.
    public var wouldRemove: Int
    /// True if a file cannot be changed in place, as that of a ConfigMap. Absent otherwise.
    public var isReadOnly: Bool?

    enum CodingKeys: String, CodingKey {
        case files
        case wouldRemove = "would_remove"
        case isReadOnly = "read_only"
    }

    public init(files: [String], wouldRemove: Int, isReadOnly: Bool = false) {
        self.files = files
        self.wouldRemove = wouldRemove
        self.isReadOnly = isReadOnly ? true : nil
    }

    /// The two ways to make the files and the active list equal.
    public var remedies: String {
        let isPlain: Bool = files.count == 1 && files[0].allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        return Self.remedies(isPlain ? files[0] : "FILE", isReadOnly: isReadOnly == true)
    }

    public static func remedies(_ file: String = "FILE", isReadOnly: Bool) -> String {
        guard !isReadOnly else {
            return "To replace the active list, run 'quorum-exporter watch apply \(file)'. To keep the active list, copy the output of "
                + "'quorum-exporter watch export' to the source of the read-only file, such as a ConfigMap, and then repeat your edit."
        }
        return "To get the active list back, run 'quorum-exporter watch export --output \(file)', and repeat your edit. "
            + "To replace the active list, run 'quorum-exporter watch apply \(file)'."
    }
}
