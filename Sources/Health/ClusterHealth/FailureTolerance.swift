public import RaftCore

/// How many voters may fail. Only the leader can know this. It tells the followers in its heartbeats, and not through the log.
public struct FailureTolerance: Equatable, Sendable {
    /// How many voters may fail without the loss of the quorum.
    public var ofQuorum: Int
    /// How many probers may fail before targets become unknown. Nil while all probers have results for all their targets.
    public var ofTargets: TargetTolerance?
    /// What is wrong with the voters, as the leader sees it. `ofQuorum` is computed from this.
    public var faults: VoterFaults?

    public init(ofQuorum: Int, ofTargets: TargetTolerance? = nil, faults: VoterFaults? = nil) {
        self.ofQuorum = ofQuorum
        self.ofTargets = ofTargets
        self.faults = faults
    }
}

/// How many more probers may fail before targets become unknown. This covers only targets that still have a verdict, but for which some
/// prober already has no result, for example because it lacks their module.
public struct TargetTolerance: Equatable, Sendable {
    /// How many probers may fail without any of these targets becoming unknown.
    public var probers: Int
    /// How many of these targets would become unknown if a single prober failed.
    public var dependent: Int
    /// The probers whose failure alone would make a target unknown, sorted by ID.
    public var indispensable: [NodeID]
    /// The first few of the `dependent` targets.
    public var examples: [TargetID]
    /// The probers that have no result for one of the `dependent` targets, sorted by ID.
    public var lacking: [NodeID]

    public static let maximumExamples: Int = 3

    public init(probers: Int, dependent: Int = 0, indispensable: [NodeID] = [], examples: [TargetID] = [], lacking: [NodeID] = []) {
        self.probers = probers
        self.dependent = dependent
        self.indispensable = indispensable
        self.examples = examples
        self.lacking = lacking
    }
}
