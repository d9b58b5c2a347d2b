/// Whether the page of an outage is due, and if not, why.
public struct PageDocument: Codable, Equatable, Sendable {
    /// Absent while it waits.
    public var dueSince: Timestamp?
    /// Why it waits, such as `hold` or `dependency`; absent once it is due.
    public var reason: String?
    /// How many targets wait behind its alert; absent for none.
    public var waitingTargets: Int?
    /// A sentence about those two; absent when the state says it all.
    public var text: String?

    enum CodingKeys: String, CodingKey {
        case reason, text
        case dueSince = "due_since"
        case waitingTargets = "waiting_targets"
    }

    public init(dueSince: Timestamp? = nil, reason: String? = nil, waitingTargets: Int? = nil, text: String? = nil) {
        (self.dueSince, self.reason, self.waitingTargets, self.text) = (dueSince, reason, waitingTargets, text)
    }

    /// For a stale view. It cannot say that there is no alert yet, because the outage has gone on, and a leader may have paged.
    public mutating func outdate() {
        if waitingTargets == nil { text = nil }
    }
}
