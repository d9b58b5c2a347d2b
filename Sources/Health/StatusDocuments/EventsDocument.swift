/// The response to `GET /api/v1/events`: the most recent transitions, oldest first.
public struct EventsDocument: Codable, Equatable, Sendable {
    public var events: [TransitionDocument]
    /// The periods in which no view existed, so that nothing was monitored. The oldest comes first.
    public var unwatched: [UnwatchedDocument]
    /// What happened to targets, oldest first. Absent if the cluster has never had targets.
    public var targets: [TargetEventDocument]?

    enum CodingKeys: String, CodingKey { case events, unwatched, targets }

    public init(events: [TransitionDocument], unwatched: [UnwatchedDocument] = [], targets: [TargetEventDocument]? = nil) {
        self.events = events
        self.unwatched = unwatched
        self.targets = targets
    }
}

/// Something that happened to one or more targets at once, such as the failure of a rack.
public struct TargetEventDocument: Codable, Equatable, Sendable {
    /// `up`, `down`, `blind` (too few probers can vote), `sighted` (enough can vote again) or `list` (another list has become active).
    public var event: String
    /// How many targets the event concerns.
    public var count: Int
    /// The names of the first few targets.
    public var names: [String]
    /// The title for each of `names`. Absent if the titles equal the names.
    public var titles: [String]?
    /// The labels that all targets of the event have in common. Labels that every target of the cluster has are left out.
    public var labels: LabelsDocument
    /// Why the first target is down.
    public var reason: String?
    /// The causes, if several targets went down, with the most frequent first. Their counts can add up to less than `count`.
    public var causes: [Cause]?
    public var at: Timestamp
    /// For a `list` event, how many targets the new list has removed. Absent if it has removed none.
    public var removed: Int?

    public struct Cause: Codable, Equatable, Sendable {
        public var reason: String
        public var count: Int

        public init(reason: String, count: Int) {
            self.reason = reason
            self.count = count
        }
    }

    enum CodingKeys: String, CodingKey { case event, count, names, titles, labels, reason, causes, at, removed }

    public init(
        event: String, count: Int, names: [String] = [], labels: LabelsDocument = LabelsDocument([]), reason: String? = nil, at: Timestamp
    ) {
        self.event = event
        self.count = count
        self.names = names
        self.labels = labels
        self.reason = reason
        self.at = at
    }
}

/// A time during which no view existed: the quorum was lost, or all nodes were down.
public struct UnwatchedDocument: Codable, Equatable, Sendable {
    public var from: Timestamp
    public var to: Timestamp

    enum CodingKeys: String, CodingKey { case from, to }

    public init(from: Timestamp, to: Timestamp) {
        self.from = from
        self.to = to
    }
}

/// One member's change of state, as committed.
public struct TransitionDocument: Codable, Equatable, Sendable {
    public var member: String
    public var id: String
    /// The former state, with the values of `MemberStateDocument.state`.
    public var from: String
    /// The new state.
    public var to: String
    /// Why the member went down: `silent`, `refused`, `closed` or `stopped`. Absent unless it is down.
    public var reason: String?
    /// When the round that decided the transition was proposed, by the leader's clock.
    public var at: Timestamp

    enum CodingKeys: String, CodingKey { case member, id, from, to, reason, at }

    public init(member: String, id: String, from: String, to: String, reason: String? = nil, at: Timestamp) {
        self.member = member
        self.id = id
        self.from = from
        self.to = to
        self.reason = reason
        self.at = at
    }
}

/// The body of an API response with a status of 400 or above.
public struct ErrorDocument: Codable, Equatable, Sendable {
    /// A machine-readable code, such as `not_leader`, `stale`, `timeout` or `not_found`. A published code never changes.
    public var error: String
    /// The error in one sentence, for people.
    public var message: String
    /// The leader, as far as the responding node knows. It can be that node itself, for example if its leadership check has timed out.
    public var leader: LeaderDocument?

    enum CodingKeys: String, CodingKey { case error, message, leader }

    public init(error: String, message: String, leader: LeaderDocument? = nil) {
        self.error = error
        self.message = message
        self.leader = leader
    }
}
