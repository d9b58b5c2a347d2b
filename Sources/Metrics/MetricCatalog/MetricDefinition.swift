public import Exposition

/// What is fixed about one metric: everything but its series.
public struct MetricDefinition: Equatable, Sendable {
    /// The full name as Prometheus stores it.
    public let name: String
    public let type: MetricType
    /// The base unit that the name ends in (before `_total`); nil for a number without one.
    public let unit: String?
    /// The labels' names, in the order they are written.
    public let labels: [String]
    /// Labels that only the series of targets have, not counting a target's own labels from the target list.
    public let targetLabels: [String]
    public let scope: Scope
    /// The help text: one sentence, without a full stop.
    public let help: String

    /// Who exports a metric.
    public enum Scope: Equatable, Sendable, CaseIterable {
        /// Every node, always.
        case everyNode
        /// Only the leader, after a successful leadership check (ReadIndex).
        case confirmedLeader
    }
}
