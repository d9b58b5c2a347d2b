import ClusterHealth

/// The names that a reader has asked for, together with the former names of the same targets.
struct Lineage {
    /// For each name, the latest time at which an event under that name is about a requested target. For a former name, this is the time of
    /// the rename.
    private(set) var ends: [String: Int64]
    /// The former names that no target has now. Alert events under such a name are included even after the rename, because a firing alert
    /// keeps the target's old name.
    private var vacant: Set<String> = []

    private static let maximumRenames: Int = 32

    /// - Parameter renames: given a target's name, returns the former names of that target, each with the time of the rename.
    init(_ names: Set<String>, listed: [Target], renames: (String) throws -> [(former: String, at: Int64)]) rethrows {
        var ends: [String: Int64] = Dictionary(uniqueKeysWithValues: names.map { ($0, .max) })
        var open: Set<String> = names
        for _ in 0..<Self.maximumRenames {
            for name in exchange(&open, with: []) {
                for (former, time) in try renames(name) where time <= ends[name, default: .max] && time > ends[former, default: .min] {
                    ends[former] = time
                    open.insert(former)
                }
            }
        }
        self.ends = ends
        if ends.count > names.count { vacant = Set(ends.keys).subtracting(listed.lazy.map { RecordedEvent.key($0.name) }) }
    }

    func includes(_ event: RecordedEvent, of name: String) -> Bool {
        event.at <= ends[name, default: .min] || (event.kind == .alert && vacant.contains(name))
    }
}
