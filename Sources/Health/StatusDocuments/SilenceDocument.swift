/// A silence in Alertmanager that covers alerts of this cluster. If several Alertmanagers have a copy of the silence, one document
/// describes all copies.
public struct SilenceDocument: Codable, Equatable, Sendable {
    /// Alertmanager's ID of one of the silence's copies.
    public var id: String
    /// `author` and `reason` are untrusted text, because anybody who reaches an Alertmanager can set them.
    public var author: String
    public var reason: String
    public var until: Timestamp
    /// The names of the alerts that the silence covers.
    public var alerts: [String] = []
    /// How many targets and members the silence covers, and the titles of the first few.
    public var count: Int = 0
    public var titles: [String] = []
    /// The reachable Alertmanagers that lack this silence, and so still notify. Absent if there are none.
    public var missingIn: [String]?

    enum CodingKeys: String, CodingKey {
        case id, author, reason, until, alerts, count, titles
        case missingIn = "missing_in"
    }

    public init(id: String, author: String, reason: String, until: Timestamp) {
        self.id = id
        self.author = author
        self.reason = reason
        self.until = until
    }

    /// What the silence covers, such as `db1, db2 and 18 more`.
    public var subject: String {
        guard count > 0 else { return Words.list(alerts) }
        return titles.joined(separator: ", ") + (count > titles.count ? " and \(Words.number(count - titles.count)) more" : "")
    }
}

/// The response to a request that adds or ends silences.
public struct SilenceOutcomeDocument: Codable, Equatable, Sendable {
    /// What was done.
    public var message: String
    /// The consequences of what was done.
    public var notes: [String]
    /// What was not done.
    public var errors: [String]

    public init(message: String, notes: [String], errors: [String]) {
        self.message = message
        self.notes = notes
        self.errors = errors
    }
}
