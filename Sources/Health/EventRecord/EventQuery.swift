public import ClusterHealth

/// Which events a reader wants. A node sends it to its peers as JSON.
public struct EventQuery: Codable, Equatable, Sendable {
    /// The name of the target or member whose events are wanted. It need not exist any more.
    public var subject: String?
    /// Pairs of a label's name and value. They select among the targets that are currently listed.
    public var labels: [[String]] = []
    /// The period, in milliseconds since 1970. `until` is exclusive.
    public var since: Int64 = 0
    public var until: Int64 = .max

    public init() {}

    /// The names of the subjects that the query selects. Nil if it selects all events.
    public func names(in targetSet: TargetSet) -> Set<String>? {
        guard !labels.isEmpty else { return subject.map { [RecordedEvent.key($0)] } }
        let selector: TargetSelector = TargetSelector(labels.map { Target.Label(name: $0.first ?? "", value: $0.last ?? "") })
        return Set(targetSet.targets.filter { selector.matches($0) && $0.name == subject ?? $0.name }.map { RecordedEvent.key($0.name) })
    }
}
