/// What `GET /api/v1/view` answers on the leader that has just proved its leadership: the view as committed.
///
/// With `?proven=false` every node answers, without a proof, from its own replica. It then also says how old that is.
public struct ViewDocument: Codable, Equatable, Sendable {
    public var cluster: ClusterDocument
    /// Always present in a proven view; otherwise absent while the node knows of no leader.
    public var leader: LeaderDocument?
    /// Of the last entry applied.
    public var term: UInt64
    public var index: UInt64
    /// When the last round was proposed, by its leader's clock.
    public var roundAt: Timestamp?
    /// By name.
    public var members: [MemberStateDocument]
    /// Who reaches whom; a pair of which the observer has no opinion is absent.
    public var links: [LinkDocument]
    /// False when the node answered without a proof; absent otherwise.
    public var isProven: Bool?
    /// Time since the last round was current; absent before the first one, and in a proven view.
    public var ageSeconds: Double?
    /// Whether the view is too old to be taken for the present; absent in a proven view, which never is.
    public var isStale: Bool?

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case cluster, leader, term, index, members, links
        case roundAt = "round_at"
        case isProven = "proven"
        case ageSeconds = "age_seconds"
        case isStale = "stale"
    }

    public init(
        cluster: ClusterDocument, leader: LeaderDocument?, term: UInt64, index: UInt64, roundAt: Timestamp?,
        members: [MemberStateDocument], links: [LinkDocument]
    ) {
        self.cluster = cluster
        self.leader = leader
        self.term = term
        self.index = index
        self.roundAt = roundAt
        self.members = members
        self.links = links
    }
}

/// One member as the view has it.
public struct MemberStateDocument: Codable, Equatable, Sendable {
    public var member: String
    public var id: String
    /// `voter` or `learner`.
    public var role: String
    public var address: String
    public var webURL: String
    /// `up`, `suspect`, `degraded`, `down`, `maintenance` or `unknown`.
    public var state: String
    /// The truth underneath, which maintenance does not hide; absent while unknown.
    public var isUp: Bool?
    /// When the state was entered.
    public var since: Timestamp?
    /// `silent`, `refused`, `closed` or `stopped`; absent unless down.
    public var downReason: String?
    /// True while it counts as down only because it has not responded for long enough; absent otherwise.
    public var respondsAgain: Bool?
    /// A `MemberStanding.Contact`. Present only while the verdict is not current, because a node can then tell nothing else.
    public var contact: String?
    public var isFlapping: Bool
    /// Other observers that had contact with it in the last round.
    public var observersReaching: UInt32
    /// How often it entered each state.
    public var transitions: [TransitionCountDocument]
    /// What it last reported of itself; absent while it is down.
    public var sample: SampleDocument?
    /// How far the member's log equals the leader's, as the leader knows it now; absent while it is down.
    public var matchIndex: UInt64?
    /// As in the metrics, and 0 for the leader itself. Only the leader knows them.
    public var lagEntries: UInt64?
    public var lagSeconds: Double?
    /// Present while an operator has put it aside.
    public var maintenance: MaintenanceDocument?
    /// `isolated`, `overloaded` or `not_ready`, while it is up and no full prober.
    public var proberTrouble: String?
    /// Present during an outage.
    public var page: PageDocument?

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case member, id, role, address, state, since, transitions, sample, maintenance, page, contact
        case matchIndex = "match_index"
        case lagEntries = "lag_entries"
        case lagSeconds = "lag_seconds"
        case respondsAgain = "responds_again"
        case proberTrouble = "prober_warning"
        case webURL = "web_url"
        case isUp = "up"
        case downReason = "reason"
        case isFlapping = "flapping"
        case observersReaching = "observers_reaching"
    }

    public init(
        member: String, id: String, role: String, address: String, webURL: String, state: String, isUp: Bool?, since: Timestamp?,
        downReason: String? = nil, isFlapping: Bool, observersReaching: UInt32, transitions: [TransitionCountDocument],
        sample: SampleDocument? = nil, matchIndex: UInt64? = nil, maintenance: MaintenanceDocument? = nil
    ) {
        self.member = member
        self.id = id
        self.role = role
        self.address = address
        self.webURL = webURL
        self.state = state
        self.isUp = isUp
        self.since = since
        self.downReason = downReason
        self.isFlapping = isFlapping
        self.observersReaching = observersReaching
        self.transitions = transitions
        self.sample = sample
        self.matchIndex = matchIndex
        self.maintenance = maintenance
    }
}

/// Until when a member is put aside, and what for.
public struct MaintenanceDocument: Codable, Equatable, Sendable {
    public var until: Timestamp
    /// The operator's own words.
    public var reason: String

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case until, reason }

    public init(until: Timestamp, reason: String) {
        self.until = until
        self.reason = reason
    }
}

/// How often a member entered a state.
public struct TransitionCountDocument: Codable, Equatable, Sendable {
    public var to: String
    public var count: UInt64

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case to, count }

    public init(to: String, count: UInt64) {
        self.to = to
        self.count = count
    }
}

/// What one observer says of its link to one member.
public struct LinkDocument: Codable, Equatable, Sendable {
    /// The observer's name.
    public var from: String
    /// The member's name.
    public var to: String
    public var isUp: Bool
    /// `silent`, `refused` or `closed`; absent while up.
    public var reason: String?

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case from, to, reason
        case isUp = "up"
    }

    public init(from: String, to: String, isUp: Bool, reason: String? = nil) {
        self.from = from
        self.to = to
        self.isUp = isUp
        self.reason = reason
    }
}
