import ClusterHealth

/// The names that a reader has asked for, together with the former names of the same targets.
struct Lineage {
    /// For each name, the time up to which its events belong to the requested targets.
    private(set) var ends: [String: Int64]
    /// The former names that no target has now. Later alerts under such a name count too, because an alert keeps its name through a rename.
    private var vacant: Set<String> = []

    private static let maximumRenames: Int = 32

    /// - Parameter renames: returns the former names whose history a name has inherited, each with the time of the rename.
    init(_ names: Set<String>, listed: [Target], renames: (String) throws -> [(former: String, at: Int64)]) rethrows {
        var (ends, open): ([String: Int64], Set<String>) = (Dictionary(uniqueKeysWithValues: names.map { ($0, .max) }), names)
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
