/// Whether the page of an outage is due, and if not, why.
public struct PageDocument: Codable, Equatable, Sendable {
    /// When the page became due. Absent while it waits.
    public var dueSince: Timestamp?
    /// Why the page waits, such as `hold` or `dependency`. Absent once it is due.
    public var reason: String?
    /// How many targets wait behind this outage's alert. Absent if there are none.
    public var waitingTargets: Int?
    /// A sentence about `reason` or `waitingTargets`. Absent if the state needs no explanation.
    public var text: String?

    enum CodingKeys: String, CodingKey {
        case reason, text
        case dueSince = "due_since"
        case waitingTargets = "waiting_targets"
    }

    public init(dueSince: Timestamp? = nil, reason: String? = nil, waitingTargets: Int? = nil, text: String? = nil) {
        (self.dueSince, self.reason, self.waitingTargets, self.text) = (dueSince, reason, waitingTargets, text)
    }

    /// Removes the text about a wait, for use with a stale view. The text must not claim that there is no alert yet, because a leader may
    /// have paged meanwhile.
    public mutating func outdate() {
        if waitingTargets == nil { text = nil }
    }
}
