/// The send times of a link's latest pings.
///
/// Round trips are measured from these times, because the time that a peer echoes cannot be trusted.
struct PingTable {
    private var lastSequence: UInt64 = 0
    /// The pings that have had no response yet, oldest first.
    private var pending: [(sequence: UInt64, sent: Int64)] = []

    /// How many pings are remembered. A response to an older ping is not measured.
    static let maximumPending = 32

    /// - Returns: the sequence number of a ping that is sent now.
    mutating func begin(at sent: Int64) -> UInt64 {
        lastSequence += 1
        if pending.count == PingTable.maximumPending { pending.removeFirst() }
        pending.append((lastSequence, sent))
        return lastSequence
    }

    /// - Returns: the time since the ping was sent, or nil if no ping with that number is waiting for a response.
    mutating func end(_ sequence: UInt64, at now: Int64) -> Duration? {
        guard let position = pending.firstIndex(where: { $0.sequence == sequence }) else { return nil }
        let sent = pending[position].sent
        // Forget the older pings too. Pongs arrive in the order of their pings, so an older ping that is still waiting will get no
        // response.
        pending.removeFirst(position + 1)
        return .nanoseconds(max(0, now - sent))
    }
}
