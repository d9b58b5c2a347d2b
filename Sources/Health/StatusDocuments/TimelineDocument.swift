/// `/api/v1/timeline`: the records of all nodes that have responded, as one.
public struct TimelineDocument: Codable, Equatable, Sendable {
    /// Oldest first.
    public var events: [Event]
    public var missing: [Missing]
    /// The value of `until` that gives the events before these; absent when there are none.
    public var older: Timestamp?
    /// Advice about a name that no target or member has now.
    public var note: String?
    /// Where the oldest record begins, if the period reaches further back.
    public var begins: Timestamp?
    /// A full record has deleted some events up to this time; absent if the period begins later.
    public var thinned: Timestamp?

    public struct Event: Codable, Equatable, Sendable {
        /// When the first node recorded it.
        public var at: Timestamp
        public var kind: String
        public var text: String
        public var fields: LabelsDocument
        /// The first of the `count` targets or members that it is about.
        public var names: [String] = []
        public var count: Int = 0
        /// Those that have recorded it.
        public var nodes: [String] = []
        /// Whether it is what these nodes saw for themselves, and not a decision of the cluster or of a person.
        public var isObservation: Bool = false
        /// The lines of an error response. Only the admin socket gives them.
        public var response: [String]?
        /// True for what `events` and the status page leave out at first, and otherwise absent.
        public var routine: Bool?

        enum CodingKeys: String, CodingKey {
            case at, kind, text, fields, names, count, nodes, response, routine
            case isObservation = "observation"
        }

        public init(at: Timestamp, kind: String, text: String, fields: LabelsDocument) {
            (self.at, self.kind, self.text, self.fields) = (at, kind, text, fields)
        }
    }

    /// A node whose events may be missing.
    public struct Missing: Codable, Equatable, Sendable {
        public var node: String
        /// `silent`, `busy`, `too_old` or `no_record`.
        public var reason: String
        public var text: String

        public init(node: String, reason: String, text: String) { (self.node, self.reason, self.text) = (node, reason, text) }
    }

    public init(events: [Event], missing: [Missing], older: Timestamp?) {
        (self.events, self.missing, self.older) = (events, missing, older)
    }
}
