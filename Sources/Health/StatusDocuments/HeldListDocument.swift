/// A target list from this node's files that has not become active, because `--watch.protect` holds it back.
public struct HeldListDocument: Codable, Equatable, Sendable {
    public var files: [String]
    /// How many active targets are missing from the held list.
    public var wouldRemove: Int

    enum CodingKeys: String, CodingKey {
        case files
        case wouldRemove = "would_remove"
    }

    public init(files: [String], wouldRemove: Int) { (self.files, self.wouldRemove) = (files, wouldRemove) }

    /// Why the list is held, and the two ways to resolve that.
    public var explanation: String {
        let loss: String = wouldRemove == 0 ? "" : ", and would remove \(Words.number(wouldRemove)) target\(wouldRemove == 1 ? "" : "s")"
        let isPlain: Bool = files.count == 1 && files[0].allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        return "It is no edit of the active list\(loss). " + Self.waysOut(isPlain ? files[0] : "FILE")
    }

    public static func waysOut(_ file: String = "FILE") -> String {
        "To get the active list back, run 'quorum-exporter watch export --output \(file)', and repeat your edit. "
            + "To replace the active list, run 'quorum-exporter watch apply \(file)'."
    }
}
