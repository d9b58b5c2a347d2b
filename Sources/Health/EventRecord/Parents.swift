public import ClusterHealth

/// Marks the events of parents, which are targets that other targets depend on. A timeline then shows these events first, and does not
/// merge them with those of the dependent targets.
public struct Parents: Sendable {
    private var targets: [Target] = []
    /// How many ancestors each parent has. The key is the parent's name, as `RecordedEvent.key` encodes it.
    private var depths: [String: Int] = [:]

    static let field: String = "parent_depth"
    private static let kinds: [RecordedEvent.Kind] = [.probeFailed, .probeSucceeded, .down, .up]

    public init() {}

    /// Marks the events of parents, and moves them to the front.
    ///
    /// - Complexity: O(events), unless the list has changed.
    public mutating func marking(_ events: [RecordedEvent], in targetSet: TargetSet) -> [RecordedEvent] {
        // This comparison takes constant time while the list is unchanged, because both arrays then share their storage.
        let hasChanged: Bool = targets != targetSet.targets
        targets = targetSet.targets
        if hasChanged {
            let parents: Set<Int> = Set(targets.indices.compactMap(targetSet.dependencies.parent(of:)))
            let named: [(String, Int)] = parents.map { (RecordedEvent.key(targets[$0].name), targetSet.dependencies.depth(of: $0)) }
            depths = Dictionary(named, uniquingKeysWith: min)
        }
        guard !depths.isEmpty else { return events }
        let marked: [(depth: Int?, event: RecordedEvent)] = events.map { event in
            guard event.count == 1, Self.kinds.contains(event.kind), let depth = depths[event.subjects[0]] else { return (nil, event) }
            var event: RecordedEvent = event
            event.fields[Self.field] = String(depth)
            return (depth, event)
        }
        return marked.indices.sorted { (marked[$0].depth ?? .max, $0) < (marked[$1].depth ?? .max, $1) }.map { marked[$0].event }
    }
}
