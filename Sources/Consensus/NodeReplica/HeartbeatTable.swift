import RaftCore

/// Tracks a leader's heartbeats for the metrics. For each peer, it counts the heartbeats and the intervals without a reply, and measures
/// the round trip.
struct HeartbeatTable: Equatable, Sendable {
    private var pending = NodeMap<Pending>()

    private struct Pending: Equatable, Sendable {
        /// The unacknowledged heartbeats, oldest first. There are several if the round trip is longer than the heartbeat interval.
        var inFlight: [Sent] = []
        /// When the wait for a reply began. Each whole heartbeat interval without a reply counts as one heartbeat failure.
        var pendingSince: MonotonicInstant?
    }

    private struct Sent: Equatable, Sendable {
        let round: UInt64
        let at: MonotonicInstant
    }

    /// The limit on `Pending.inFlight`. While a peer has this many unacknowledged heartbeats, further heartbeats to it are not timed.
    private static let maximumInFlight: Int = 128

    mutating func sent(round: UInt64, to peer: NodeID, at now: MonotonicInstant, interval: Duration, counters: inout ReplicaCounters) {
        counters.heartbeats[peer, default: 0] += 1
        var entry: Pending = pending[peer] ?? Pending()
        if let since = entry.pendingSince, now - since >= interval {
            counters.heartbeatFailures[peer, default: 0] += 1
            entry.pendingSince = now
        }
        if entry.inFlight.count < Self.maximumInFlight { entry.inFlight.append(Sent(round: round, at: now)) }
        // On a link with a long round trip, replies arrive unevenly. Start the wait later there, so that a gap between two replies does not
        // count as a failure.
        let allowance: Duration = max(.zero, (counters.heartbeatRoundTrip[peer] ?? .zero) * 2 - interval)
        entry.pendingSince = entry.pendingSince ?? now + allowance
        pending[peer] = entry
    }

    /// - Returns: when the heartbeat was sent, or nil if it was not timed.
    @discardableResult
    mutating func responded(round: UInt64, by peer: NodeID, at now: MonotonicInstant, counters: inout ReplicaCounters) -> MonotonicInstant?
    {
        guard var entry = pending[peer] else { return nil }
        entry.pendingSince = nil
        if let sent = entry.inFlight.last(where: { $0.round == round }) { counters.heartbeatRoundTrip[peer] = now - sent.at }
        let sentAt: MonotonicInstant? = entry.inFlight.first { $0.round == round }?.at
        entry.inFlight.removeAll { $0.round <= round }
        pending[peer] = entry
        return sentAt
    }

    /// Forgets the heartbeats in flight when this node stops leading, so that they do not count as failures.
    mutating func reset() { pending = NodeMap() }
}
