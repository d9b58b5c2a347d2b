import ClusterHealth
import RaftCore

/// Decides when a leader that cannot page gives way to a follower that can.
struct Handover: Sendable {
    private let startedAt: MonotonicInstant
    private var attempts: Int = 0
    private var attemptedAt: MonotonicInstant?
    private var succeededAt: MonotonicInstant?

    /// The minimum time between two handovers in a cluster, so that a flapping network causes few elections.
    private static let pause: Duration = .seconds(600)
    private static let silence: Duration = .seconds(20)
    private static let attemptLasts: Duration = .seconds(10)

    init(at now: MonotonicInstant) { startedAt = now }

    /// Whether a follower's posts have worked steadily enough for it to take over from the leader.
    ///
    /// If an Alertmanager fails or returns for all nodes at once, there must be no handover. So when it fails, a follower stops counting as
    /// steady before the leader's wait (`silence`) is over. When it returns, a follower counts as steady only after the leader has had time
    /// to post too.
    static func isSteady(_ worked: ClosedRange<MonotonicInstant>?, at now: MonotonicInstant) -> Bool {
        guard let worked else { return false }
        return worked.lowerBound + DeliveryRequest.timeout + .seconds(2) <= now && now < worked.upperBound + Courier.interval * 2
    }

    func isRecent(at now: MonotonicInstant) -> Bool { succeededAt.map { now < $0 + Self.pause } ?? false }

    /// - Parameter acceptedAt: when any Alertmanager has last accepted a post of this node.
    mutating func successor(of own: NodeID, in view: ClusterHealthView, acceptedAt: MonotonicInstant?, at now: MonotonicInstant) -> NodeID?
    {
        guard (acceptedAt ?? startedAt) + Self.silence <= now, !isRecent(at: now), !isAttempting(at: now) else { return nil }
        // Ignore members that are down, because their samples are outdated.
        let others: [(id: NodeID, value: MemberRow)] = view.rows.filter { $0.id != own && $0.value.isUp == true }
        guard !others.contains(where: { $0.value.sample?.hasHandedOver == true }) else { return nil }
        let able: [(id: NodeID, value: MemberRow)] = others.filter { _, row in
            guard row.role == .voter, let sample = row.sample else { return false }
            return sample.reachesAlertmanager && !sample.stopping && sample.degradedReasons.isEmpty
        }
        guard !able.isEmpty else { return nil }
        // Count the attempts, so that a failed transfer is retried with the next candidate.
        attempts += 1
        attemptedAt = now
        // Prefer members that are not in maintenance, because one in maintenance may be about to stop.
        let staying: [(id: NodeID, value: MemberRow)] = able.filter { $0.value.state != .maintenance }
        return staying.isEmpty ? able[(attempts - 1) % able.count].id : staying[(attempts - 1) % staying.count].id
    }

    mutating func lostLeadership(at now: MonotonicInstant) {
        if isAttempting(at: now) { succeededAt = now }
    }

    private func isAttempting(at now: MonotonicInstant) -> Bool { attemptedAt.map { now < $0 + Self.attemptLasts } ?? false }
}
