public import ClusterHealth
public import RaftCore

/// What a replica is run with; each part is validated by its own initialiser.
public struct ReplicaConfiguration: Equatable, Sendable {
    public let raft: RaftConfiguration
    public let observer: ObserverConfiguration
    public let rounds: RoundPlanner.Configuration
    public let verdict: VerdictSettings
    /// Of watched servers.
    public let roster: RosterTiming
    /// Work on up to so many targets takes a few milliseconds, and is done without a `Job`. Only the simulator lowers it.
    public var inlineTargets: Int = 500
    public var holds: PageHolds = PageHolds()

    public init(
        raft: RaftConfiguration, observer: ObserverConfiguration, rounds: RoundPlanner.Configuration, verdict: VerdictSettings,
        roster: RosterTiming = .standard
    ) {
        self.raft = raft
        self.observer = observer
        self.rounds = rounds
        self.verdict = verdict
        self.roster = roster
    }

    /// How old the last applied round may be on a leader that still serves the view, while commits are quick.
    public var serveLimit: Duration { observer.downAfter }

    /// From how long without a round on nobody was watching: longer than a member may be silent, and than an ordinary change of leader.
    public var unwatchedAfter: Duration { rounds.interval + max(observer.downAfter, raft.electionTimeout * 3) }
}
