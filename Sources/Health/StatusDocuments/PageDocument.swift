/// Whether the alert about an outage is due, and if not, why. "Page" means the urgent notification here, not a web page.
public struct PageDocument: Codable, Equatable, Sendable {
    /// When the page became due. Absent while it waits.
    public var dueSince: Timestamp?
    /// Why the page waits, such as `hold` or `dependency`. Absent once it is due.
    public var reason: String?
    /// If the target is a parent, how many other targets hold back their pages because of its outage. Absent if there are none.
    public var waitingTargets: Int?
    /// A sentence about `reason` or `waitingTargets`. Absent if the state needs no explanation.
    public var text: String?

    enum CodingKeys: String, CodingKey {
        case reason, text
        case dueSince = "due_since"
        case waitingTargets = "waiting_targets"
    }

    public init(dueSince: Timestamp? = nil, reason: String? = nil, waitingTargets: Int? = nil, text: String? = nil) {
        self.dueSince = dueSince
        self.reason = reason
        self.waitingTargets = waitingTargets
        self.text = text
    }

    /// Removes `text` if it explains why the page waits. Call this if the view is stale: a leader may have paged meanwhile, so the text
    /// must not claim that there is no alert yet.
    public mutating func outdate() {
        if waitingTargets == nil { text = nil }
    }
}
