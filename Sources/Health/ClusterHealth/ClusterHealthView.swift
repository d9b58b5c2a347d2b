public import RaftCore

/// The replicated view of the cluster, with one row per member. Only applying committed entries changes the view, except that
/// the uptime history may also be adopted from another replica or from an earlier view.
public struct ClusterHealthView: Equatable, Sendable {
    /// The last membership that was applied. Nil before the first one.
    public internal(set) var membership: Membership?
    /// A row for each member of the membership.
    public internal(set) var rows: NodeMap<MemberRow>
    /// The cluster time of the last applied round, which never decreases. Nil before the first round.
    public internal(set) var clusterTime: ClusterTime?
    /// The cluster's wall time when the leader proposed the last round. Nil before the first round.
    public internal(set) var wallTime: WallTime?
    /// The most recent transitions, oldest first, at most `maximumTransitions`.
    public internal(set) var transitions: [Transition]
    /// Who reaches whom, according to the last round's reports. It includes only what members say about other members.
    public internal(set) var links: NodeMap<ObserverReport>
    /// The periods in which no view existed, oldest first. At most `maximumUnwatched` are kept.
    public internal(set) var unwatched: [Unwatched]
    /// The total time without a view since the cluster was bootstrapped.
    public internal(set) var unwatchedMilliseconds: UInt64
    /// Each member's floor, which is how much of the log the member is known to have stored. A floor never decreases.
    public internal(set) var floors: NodeMap<StoreFloor> = NodeMap()
    /// How many terms have begun with a leadership transfer.
    public internal(set) var handovers: UInt64 = 0
    /// How many leaders were elected without a leadership transfer, not counting the cluster's first leader.
    public internal(set) var unplannedElections: UInt64 = 0
    /// The targets and their states.
    public internal(set) var targetSet = TargetSet()
    /// The uptime history of members and targets. Nil before the first round.
    public internal(set) var uptime: UptimeHistory?
    public internal(set) var maintenanceDates: MaintenanceDates = MaintenanceDates()
    var pageSchedule: PageSchedule = PageSchedule()

    /// How many transitions are kept.
    public static let maximumTransitions = 256
    /// How many periods without a view are kept.
    public static let maximumUnwatched = 64

    /// Why the leader of `term` was elected. Nil until that leader's first round is applied.
    public func electionCause(in term: Term) -> ElectionCause? {
        rows.values.compactMap(\.sample?.raft).filter { $0.term == term.rawValue }.compactMap { ElectionCause(rawValue: $0.leadingCause) }
            .first
    }

    /// Creates an empty view.
    public init() {
        rows = NodeMap()
        transitions = []
        links = NodeMap()
        unwatched = []
        unwatchedMilliseconds = 0
    }

    /// Restores a stored view.
    ///
    /// Rows and links of nodes outside the membership are dropped. A member without a row starts as unknown. Only the latest
    /// `maximumTransitions` transitions are kept.
    public init(
        membership: Membership?, rows: NodeMap<MemberRow>, clusterTime: ClusterTime?, wallTime: WallTime?, transitions: [Transition],
        links: NodeMap<ObserverReport> = NodeMap(), unwatched: [Unwatched] = [], unwatchedMilliseconds: UInt64 = 0,
        floors: NodeMap<StoreFloor> = NodeMap(), targetSet: TargetSet = TargetSet(), uptime: UptimeHistory? = nil, handovers: UInt64 = 0,
        unplannedElections: UInt64 = 0, maintenanceDates: MaintenanceDates = MaintenanceDates()
    ) {
        self.rows = rows
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        self.transitions = Array(transitions.suffix(ClusterHealthView.maximumTransitions))
        self.links = links
        self.unwatched = Array(unwatched.suffix(ClusterHealthView.maximumUnwatched))
        self.unwatchedMilliseconds = unwatchedMilliseconds
        self.floors = floors
        self.targetSet = targetSet
        self.uptime = uptime
        self.handovers = handovers
        self.unplannedElections = unplannedElections
        self.maintenanceDates = maintenanceDates
        if let membership {
            apply(membership)
        } else {
            self.rows = NodeMap()
            self.links = NodeMap()
        }
    }
}
