public import RaftCore

/// The replicated view: a row for each member, changed only by applying what was committed.
public struct ClusterHealthView: Equatable, Sendable {
    /// The membership it was last told of; nil before the first.
    public internal(set) var membership: Membership?
    /// A row for each member of the membership.
    public internal(set) var rows: NodeMap<MemberRow>
    /// Of the last round applied; nil before the first. Never falls.
    public internal(set) var clusterTime: ClusterTime?
    /// The leader's wall clock at the last round's proposal; nil before the first.
    public internal(set) var wallTime: WallTime?
    /// The most recent transitions, oldest first, at most `maximumTransitions`.
    public internal(set) var transitions: [Transition]
    /// Who reaches whom: the last round's reports, of members about other members only.
    public internal(set) var links: NodeMap<ObserverReport>
    /// When no view existed, oldest first, at most `maximumUnwatched`.
    public internal(set) var unwatched: [Unwatched]
    /// How long no view existed, all times since the founding together.
    public internal(set) var unwatchedMilliseconds: UInt64
    /// The floors of the members' stores. They never fall.
    public internal(set) var floors: NodeMap<StoreFloor> = NodeMap()
    /// As `HealthRound.handovers`.
    public internal(set) var handovers: UInt64 = 0
    /// As `HealthRound.unplannedElections`.
    public internal(set) var unplannedElections: UInt64 = 0
    /// The servers that the members watch.
    public internal(set) var roster = Roster()
    /// Nil before the first round.
    public internal(set) var uptime: UptimeHistory?

    /// How many transitions are kept.
    public static let maximumTransitions = 256
    /// How many times without a view are kept.
    public static let maximumUnwatched = 64

    /// Why the leader of a term was elected. Nil until its first round is applied, and for a leader before 0.5.0.
    public func electionCause(in term: Term) -> ElectionCause? {
        rows.values.compactMap(\.sample?.raft).filter { $0.term == term.rawValue }.compactMap { ElectionCause(rawValue: $0.leadingCause) }
            .first
    }

    /// A view of nothing.
    public init() {
        rows = NodeMap()
        transitions = []
        links = NodeMap()
        unwatched = []
        unwatchedMilliseconds = 0
    }

    /// A view as it was stored.
    ///
    /// Rows and links of nodes outside the membership are left out, members without a row get an unknown one, and only the latest
    /// `maximumTransitions` are kept.
    public init(
        membership: Membership?, rows: NodeMap<MemberRow>, clusterTime: ClusterTime?, wallTime: WallTime?, transitions: [Transition],
        links: NodeMap<ObserverReport> = NodeMap(), unwatched: [Unwatched] = [], unwatchedMilliseconds: UInt64 = 0,
        floors: NodeMap<StoreFloor> = NodeMap(), roster: Roster = Roster(), uptime: UptimeHistory? = nil, handovers: UInt64 = 0,
        unplannedElections: UInt64 = 0
    ) {
        self.rows = rows
        self.clusterTime = clusterTime
        self.wallTime = wallTime
        self.transitions = Array(transitions.suffix(ClusterHealthView.maximumTransitions))
        self.links = links
        self.unwatched = Array(unwatched.suffix(ClusterHealthView.maximumUnwatched))
        self.unwatchedMilliseconds = unwatchedMilliseconds
        self.floors = floors
        self.roster = roster
        self.uptime = uptime
        self.handovers = handovers
        self.unplannedElections = unplannedElections
        if let membership {
            apply(membership)
        } else {
            self.rows = NodeMap()
            self.links = NodeMap()
        }
    }
}
