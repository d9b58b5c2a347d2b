public import ClusterHealth
public import RaftCore

/// The settings of a replica. Each part is validated by its own initialiser.
public struct ReplicaConfiguration: Equatable, Sendable {
    public let raft: RaftConfiguration
    public let observer: ObserverConfiguration
    public let rounds: RoundPlanner.Configuration
    public let verdict: VerdictSettings
    /// The timing of the targets' probes and verdicts.
    public let targetSet: TargetSetTiming
    /// Work on up to this many targets takes a few milliseconds, and is done without a `Job`. Only the simulator lowers the number.
    public var inlineTargets: Int = 500
    public var holds: PageHolds = PageHolds()

    public init(
        raft: RaftConfiguration, observer: ObserverConfiguration, rounds: RoundPlanner.Configuration, verdict: VerdictSettings,
        targetSet: TargetSetTiming = .standard
    ) {
        self.raft = raft
        self.observer = observer
        self.rounds = rounds
        self.verdict = verdict
        self.targetSet = targetSet
    }

    /// A leader serves the view only while its last applied round is at most this old. Slow commits raise the limit (see `CommitPace`).
    public var serveLimit: Duration { observer.downAfter }

    /// A gap between rounds must be longer than this to be recorded as a time without a view. The value exceeds both the timeout for a
    /// silent member and the time that a normal change of leader takes.
    public var unwatchedAfter: Duration { rounds.interval + max(observer.downAfter, raft.electionTimeout * 3) }
}
