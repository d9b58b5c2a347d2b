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
    /// Labels that only the series of targets have. The labels that the list gives to a target come on top.
    public let targetLabels: [String]
    /// Who exports it.
    public let scope: Scope
    /// One sentence, without a full stop.
    public let help: String

    /// Who exports a metric.
    public enum Scope: Equatable, Sendable, CaseIterable {
        /// Every node, always.
        case everyNode
        /// The leader alone, and only after a proof that it still leads.
        case provenLeader
    }
}
