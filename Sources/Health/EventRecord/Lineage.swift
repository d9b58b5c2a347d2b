import ClusterHealth

/// The names that a reader has asked for, and those under which their targets had earlier events.
struct Lineage {
    /// For each name, the time of its last event that counts.
    private(set) var ends: [String: Int64]
    /// Former names that no target has now. An alert keeps its name through a rename, so their later alerts count too.
    private var vacant: Set<String> = []

    private static let maximumRenames: Int = 32

    /// - Parameter renames: gives the names whose past a name has inherited, each with the time.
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
