/// The response to `GET /api/v1/view`: the committed view, from a leader that has just passed a leadership check.
///
/// With `?proven=false`, any node responds from its own replica without a leadership check, and also says how old that view is.
public struct ViewDocument: Codable, Equatable, Sendable {
    public var cluster: ClusterDocument
    /// The leader. It is always present after a leadership check, and otherwise absent while the node knows of no leader.
    public var leader: LeaderDocument?
    /// The term and index of the last applied entry.
    public var term: UInt64
    public var index: UInt64
    /// When the last round was proposed, by its leader's clock.
    public var roundAt: Timestamp?
    /// The members, sorted by name.
    public var members: [MemberStateDocument]
    /// Which member reaches which. A link is left out if its observer has no opinion about it.
    public var links: [LinkDocument]
    /// False if the node responded without a leadership check. Absent otherwise.
    public var isConfirmed: Bool?
    /// The age of the view's last round, as `RoundDate` estimates it. Absent before the first round, and if the node has made a leadership
    /// check.
    public var ageSeconds: Double?
    /// Whether the view is too old to describe the present. Absent after a leadership check, because such a view is never stale.
    public var isStale: Bool?

    enum CodingKeys: String, CodingKey {
        case cluster, leader, term, index, members, links
        case roundAt = "round_at"
        case isConfirmed = "proven"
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
    /// The member's state: `up`, `suspect`, `degraded`, `down`, `maintenance` or `unknown`.
    public var state: String
    /// Whether the member is really up, also during maintenance. Absent while that is unknown.
    public var isUp: Bool?
    /// When the member entered its state. For `down`, this is when the outage began. For `up` and `degraded`, it restarts after a time
    /// without a view.
    public var since: Timestamp?
    /// Why the member is down: `silent`, `refused`, `closed` or `stopped`. Absent unless it is down.
    public var downReason: String?
    /// True if the member responds again, but still counts as down because the `up-after` time has not passed yet. Absent otherwise.
    public var respondsAgain: Bool?
    /// Whether the member responds to this node, as the raw value of a `MemberStanding.Contact`. Present only while there is no current
    /// verdict on the member, because this is then all that the node knows.
    public var contact: String?
    public var isFlapping: Bool
    /// How many other observers were in contact with the member in the last round.
    public var observersReaching: UInt32
    /// How often the member has entered each state.
    public var transitions: [TransitionCountDocument]
    /// What the member last reported about itself. Absent while it is down.
    public var sample: SampleDocument?
    /// The index up to which the member's log matches the leader's, as far as the leader knows. Absent while the member is down.
    public var matchIndex: UInt64?
    /// The member's replication lag in entries and in seconds, as in the metrics. Only the leader knows the lag, and its own is 0.
    public var lagEntries: UInt64?
    public var lagSeconds: Double?
    /// The member's current maintenance, if any.
    public var maintenance: MaintenanceDocument?
    /// Why a member that is up does not fully work as a prober: `isolated`, `overloaded` or `not_ready`.
    public var proberTrouble: String?
    /// Whether the alert about the member's outage is due, and if not, why. Present only during an outage.
    public var page: PageDocument?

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

/// The end and the reason of a maintenance.
public struct MaintenanceDocument: Codable, Equatable, Sendable {
    public var until: Timestamp
    /// The reason that the operator gave.
    public var reason: String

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

    // In this order, `JSONText` need not sort the members.
    enum CodingKeys: String, CodingKey { case count, to }

    public init(to: String, count: UInt64) {
        self.to = to
        self.count = count
    }
}

/// What one observer says of its link to one member.
public struct LinkDocument: Codable, Equatable, Sendable {
    /// The observer's name.
    public var from: String
    /// The name of the observed member.
    public var to: String
    public var isUp: Bool
    /// Why the link is down: `silent`, `refused` or `closed`. Absent while it is up.
    public var reason: String?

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
