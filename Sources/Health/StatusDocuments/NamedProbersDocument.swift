/// How the targets with the label `quorum_probers` stand, as a part of `TargetsSummaryDocument`.
public struct NamedProbersDocument: Codable, Equatable, Sendable {
    /// How many nodes may fail before one more of them is unknown; absent when all lack probers already.
    public var failureTolerance: Int?
    /// How many of them the failure of a single node can make unknown.
    public var dependent: Int = 0
    /// Those nodes, ascending.
    public var indispensable: [String] = []
    /// How many are unknown because too few of their probers are left.
    public var unknown: Int = 0
    /// The first sets of probers that those have.
    public var losses: [Loss] = []
    /// The first names in the label that no voter has, ascending.
    public var notVoters: [String] = []
    /// Whether the label has no effect yet, because a member runs an older version.
    public var isWaiting: Bool = false

    public struct Loss: Codable, Equatable, Sendable {
        /// These four are the labels of `quorum_targets_without_probers`.
        public var probers: String
        public var missing: String
        public var titles: String
        public var planned: Bool

        public init(probers: String, missing: String, titles: String, planned: Bool) {
            self.probers = probers
            self.missing = missing
            self.titles = titles
            self.planned = planned
        }
    }

    enum CodingKeys: String, CodingKey {
        case dependent, indispensable, unknown, losses
        case failureTolerance = "failure_tolerance"
        case notVoters = "not_voters"
        case isWaiting = "waiting"
    }

    public init() {}

    var lossFinding: FindingDocument? {
        guard unknown > 0 else { return nil }
        return FindingDocument(
            level: losses.allSatisfy(\.planned) ? "notice" : "warning",
            title: "\(Words.number(unknown)) \(unknown == 1 ? "target has" : "targets have") too few probers.",
            detail: losses.map { "No data on \($0.titles): \($0.missing)." }.joined(separator: " "), runbook: "QuorumProbersMissing")
    }

}
