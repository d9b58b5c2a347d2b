public import RaftCore

/// How many voters may fail, as only the leader can know it. Its heartbeats tell the followers; the log does not hold it.
public struct FailureTolerance: Equatable, Sendable {
    /// Before the quorum is lost.
    public var ofQuorum: Int
    /// Nil while all probers have results for all their targets.
    public var ofTargets: TargetTolerance?
    /// What `ofQuorum` follows from. Nil under a leader before 0.5.0.
    public var faults: VoterFaults?

    public init(ofQuorum: Int, ofTargets: TargetTolerance? = nil, faults: VoterFaults? = nil) {
        (self.ofQuorum, self.ofTargets, self.faults) = (ofQuorum, ofTargets, faults)
    }
}

/// About the targets that have a verdict although some prober has no result for them, for example because it lacks their module.
public struct TargetTolerance: Equatable, Sendable {
    /// How many probers may fail before one of them is unknown.
    public var probers: Int
    /// How many of them the failure of a single prober makes unknown.
    public var dependent: Int
    /// Those probers, ascending.
    public var indispensable: [NodeID]

    public init(probers: Int, dependent: Int = 0, indispensable: [NodeID] = []) {
        (self.probers, self.dependent, self.indispensable) = (probers, dependent, indispensable)
    }
}
