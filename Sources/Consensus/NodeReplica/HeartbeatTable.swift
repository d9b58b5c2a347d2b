import RaftCore

/// Heartbeats a leader sent, by peer: how many, how many went unanswered for an interval, and the latest round trip.
struct HeartbeatTable: Equatable, Sendable {
    private var pending = NodeMap<Pending>()

    private struct Pending: Equatable, Sendable {
        /// Oldest first. On a link that is slower than the interval, several are in flight.
        var inFlight: [Sent] = []
        /// When the interval began that fails unless an answer comes.
        var unansweredSince: MonotonicInstant?
    }

    private struct Sent: Equatable, Sendable {
        let round: UInt64
        let at: MonotonicInstant
    }

    /// Further heartbeats are not timed until the peer responds.
    private static let maximumInFlight: Int = 128

    mutating func sent(round: UInt64, to peer: NodeID, at now: MonotonicInstant, interval: Duration, counters: inout ReplicaCounters) {
        counters.heartbeats[peer, default: 0] += 1
        var entry: Pending = pending[peer] ?? Pending()
        if let since = entry.unansweredSince, now - since >= interval {
            counters.heartbeatFailures[peer, default: 0] += 1
            entry.unansweredSince = now
        }
        if entry.inFlight.count < Self.maximumInFlight { entry.inFlight.append(Sent(round: round, at: now)) }
        // Over a long distance, the replies arrive unevenly. A gap between two of them is no failure.
        let allowance: Duration = max(.zero, (counters.heartbeatRoundTrip[peer] ?? .zero) * 2 - interval)
        entry.unansweredSince = entry.unansweredSince ?? now + allowance
        pending[peer] = entry
    }

    mutating func answered(round: UInt64, by peer: NodeID, at now: MonotonicInstant, counters: inout ReplicaCounters) {
        guard var entry = pending[peer] else { return }
        entry.unansweredSince = nil
        if let sent = entry.inFlight.last(where: { $0.round == round }) { counters.heartbeatRoundTrip[peer] = now - sent.at }
        entry.inFlight.removeAll { $0.round <= round }
        pending[peer] = entry
    }

    /// Leadership ended: what is still unanswered says nothing.
    mutating func reset() { pending = NodeMap() }
}
