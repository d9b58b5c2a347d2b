/// The response to `/api/v1/timeline`: the merged events of all nodes that have responded.
public struct TimelineDocument: Codable, Equatable, Sendable {
    /// The events, oldest first.
    public var events: [Event]
    public var missing: [Missing]
    /// The value to pass as the query parameter `until` to get the preceding events. Absent if there are no older events.
    public var older: Timestamp?
    /// A note for the reader. It says that no target or member has the requested name now, that no target has the requested labels, or that
    /// this node keeps no new responses because it runs without `--events.responses`.
    public var note: String?
    /// The earliest time for which any node has kept events. Present only if the requested period begins before that time.
    public var begins: Timestamp?
    /// The time up to which some events are missing, because a node has deleted them for lack of space. Absent if the requested period
    /// begins later.
    public var thinned: Timestamp?

    public struct Event: Codable, Equatable, Sendable {
        /// When the first node recorded the event.
        public var at: Timestamp
        public var kind: String
        public var text: String
        public var fields: LabelsDocument
        /// The first few names of the `count` targets or members that the event is about.
        public var names: [String] = []
        public var count: Int = 0
        /// The nodes that have recorded the event.
        public var nodes: [String] = []
        /// Whether the event is something that the `nodes` observed themselves, rather than a decision of the cluster or of a person.
        public var isObservation: Bool = false
        /// The lines of a target's error response. Present only if the request came through the admin socket.
        public var response: [String]?
        /// True for an event that the command `events` and the status page hide by default. Absent otherwise.
        public var routine: Bool?

        enum CodingKeys: String, CodingKey {
            case at, kind, text, fields, names, count, nodes, response, routine
            case isObservation = "observation"
        }

        public init(at: Timestamp, kind: String, text: String, fields: LabelsDocument) {
            self.at = at
            self.kind = kind
            self.text = text
            self.fields = fields
        }
    }

    /// A node whose events may be missing.
    public struct Missing: Codable, Equatable, Sendable {
        public var node: String
        /// Why the node's events may be missing: `silent`, `busy` or `no_record`.
        public var reason: String
        public var text: String

        public init(node: String, reason: String, text: String) {
            self.node = node
            self.reason = reason
            self.text = text
        }
    }

    public init(events: [Event], missing: [Missing], older: Timestamp?) {
        self.events = events
        self.missing = missing
        self.older = older
    }
}
