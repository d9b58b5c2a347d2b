public import RaftCore

/// One log entry that updates the view. It has the evidence that the leader had, and the decisions that the leader drew from it.
///
/// To apply a round, a replica needs no clock, no command-line flag and no `VerdictRule`. If its rule has the round's `ruleVersion`, the
/// replica also derives the decisions again from the evidence, and compares them.
public struct HealthRound: Equatable, Sendable {
    /// The cluster time of the round; never below the previous round's.
    public var clusterTime: ClusterTime
    /// The cluster's wall time at the proposal (`MajorityClock`). The uptime history and the times in alerts use it, but verdicts do not.
    public var wallTime: WallTime
    /// The version of the verdict rule that made the decisions.
    public var ruleVersion: UInt32
    /// The settings the rule was run with.
    public var settings: VerdictSettings
    /// Samples that changed since the previous round.
    public var samples: NodeMap<HealthSample>
    /// The fresh reports, one per observer. Stale reports are left out, and count neither for nor against a member.
    public var reports: NodeMap<ObserverReport>
    /// The decisions, sorted by member. Only a member whose state, reason or flapping changes has one.
    public var decisions: NodeMap<Decision>
    /// The period without a view that this round ends. Nil unless that period was longer than a normal change of leader.
    public var unwatched: Unwatched?
    /// How much of the log each member is known to have stored.
    public var floors: NodeMap<StoreFloor> = NodeMap()
    /// How many terms have begun with a leadership transfer. Each round repeats the count, because old stores lack it.
    public var handovers: UInt64 = 0
    /// How many leaders were elected without a leadership transfer, not counting the cluster's first leader. Each round repeats the count.
    public var unplannedElections: UInt64 = 0
    /// The part of the round about targets. Nil if nothing about them changes.
    public var targetSet: TargetSetRound?
    /// The part of the round about outages. Nil only in old stores.
    public var outages: OutageRound?
    /// An uptime history as of the previous round. Only rounds in old stores have one.
    public var uptime: UptimeHistory?
    public var clockChange: ClockChange?
    /// The view's new `maintenanceDates`. Nil if they stay as they are.
    public var maintenanceDates: MaintenanceDates?

    /// The state that one member has after the round.
    public struct Decision: Equatable, Sendable {
        public var state: MemberState
        /// Why the member is down, or nil if it is not. A member that is down during maintenance also has a reason.
        public var downReason: DownReason?
        public var flapping: Bool

        public init(state: MemberState, downReason: DownReason? = nil, flapping: Bool = false) {
            self.state = state
            self.downReason = downReason
            self.flapping = flapping
        }
    }

    public init(
        clusterTime: ClusterTime, wallTime: WallTime, ruleVersion: UInt32, settings: VerdictSettings,
        samples: NodeMap<HealthSample> = NodeMap(),
        reports: NodeMap<ObserverReport> = NodeMap(), decisions: NodeMap<Decision> = NodeMap(),
        unwatched: Unwatched? = nil
    ) {
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        self.ruleVersion = ruleVersion
        self.settings = settings
        self.samples = samples
        self.reports = reports
        self.decisions = decisions
        self.unwatched = unwatched
    }
}
