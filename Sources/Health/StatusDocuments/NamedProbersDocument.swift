/// The state of the targets that have the label `quorum_probers`, as a part of `TargetsSummaryDocument`.
public struct NamedProbersDocument: Codable, Equatable, Sendable {
    /// How many nodes may fail without making any more of these targets unknown. Absent if all of these targets already have too few
    /// probers.
    public var failureTolerance: Int?
    /// How many of these targets can become unknown if a single node fails.
    public var dependent: Int = 0
    /// The titles of the first few `dependent` targets. Absent if there are none.
    public var dependentTitles: [String]?
    /// The nodes whose failure alone would make a target unknown, sorted by name.
    public var indispensable: [String] = []
    /// How many targets are unknown because too few of their probers are left.
    public var unknown: Int = 0
    /// The first few sets of probers, as `quorum_probers` labels name them, in which too few probers are left for a verdict.
    public var losses: [Loss] = []
    /// The first few names that appear in a `quorum_probers` label but are not the name of a voter, sorted.
    public var notVoters: [String] = []
    /// Whether the label `quorum_probers` has no effect yet, because an old store has it as an ordinary label.
    public var isWaiting: Bool = false

    public struct Loss: Codable, Equatable, Sendable {
        /// `probers`, `missing`, `titles` and `planned` are the labels of `quorum_targets_without_probers`.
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
        case dependentTitles = "dependent_titles"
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
