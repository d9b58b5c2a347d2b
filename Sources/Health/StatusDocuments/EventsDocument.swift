/// What `GET /api/v1/events` answers: the most recent transitions, oldest first.
public struct EventsDocument: Codable, Equatable, Sendable {
    public var events: [TransitionDocument]
    /// When no view existed, so that nothing could be seen; oldest first.
    public var unwatched: [UnwatchedDocument]
    /// What happened to watched servers, oldest first; absent while none was ever watched.
    public var targets: [TargetEventDocument]?

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case events, unwatched, targets }

    public init(events: [TransitionDocument], unwatched: [UnwatchedDocument] = [], targets: [TargetEventDocument]? = nil) {
        self.events = events
        self.unwatched = unwatched
        self.targets = targets
    }
}

/// Something that happened to one or more watched servers at once, such as a rack that died.
public struct TargetEventDocument: Codable, Equatable, Sendable {
    /// `up`, `down`, `blind` (too few members can judge), `sighted` (enough of them can again) or `list` (another list is in force).
    public var event: String
    /// How many servers it concerns.
    public var count: Int
    /// The first of them.
    public var names: [String]
    /// One for each name; absent when they say the same.
    public var titles: [String]?
    /// The labels that all of them have in common.
    public var labels: LabelsDocument
    /// Why the first one is down.
    public var reason: String?
    /// Why several are down, the most frequent first. The counts can add up to less than `count`.
    public var causes: [Cause]?
    public var at: Timestamp
    /// How many targets a list has removed; absent when none.
    public var removed: Int?

    public struct Cause: Codable, Equatable, Sendable {
        public var reason: String
        public var count: Int

        public init(reason: String, count: Int) { (self.reason, self.count) = (reason, count) }
    }

    /// The keys as written.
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

    /// The keys as written.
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
    /// The state left; values as in `MemberStateDocument.state`.
    public var from: String
    /// The state entered.
    public var to: String
    /// `silent`, `refused`, `closed` or `stopped`; present when it went down.
    public var reason: String?
    /// When the round that decided it was proposed, by its leader's clock.
    public var at: Timestamp

    /// The keys as written.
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

/// What the API answers instead, with a status of 400 or above.
public struct ErrorDocument: Codable, Equatable, Sendable {
    /// A word for programs, such as `not_leader`, `stale`, `timeout`, `not_found`; never changed once published.
    public var error: String
    /// One sentence for people.
    public var message: String
    /// Who leads, when the answer is to be had there.
    public var leader: LeaderDocument?

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case error, message, leader }

    public init(error: String, message: String, leader: LeaderDocument? = nil) {
        self.error = error
        self.message = message
        self.leader = leader
    }
}
