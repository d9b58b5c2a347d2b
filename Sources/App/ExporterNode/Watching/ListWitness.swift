import ClusterHealth
import NodeReplica
import RaftCore

/// Finds out from this node's own view whether a target list was committed, when the leader's reply is lost.
///
/// A long list can clog a slow link until the connection is dialled again. The leader usually commits the list anyway.
struct ListWitness {
    let digest: ListDigest
    /// Whether the list was already active before it was sent.
    let wasActive: Bool
    let lostAt: MonotonicInstant

    private static let pause: Duration = .milliseconds(100)

    /// Returns the outcome of applying the list, or nil while the list may still be in flight. The wait ends once this node has applied a
    /// health round from after `lostAt`, because a committed list would precede that round in the log.
    func outcome(active: ListDigest?, appliedIndex: LogIndex, lastRoundAt: MonotonicInstant?, unknown: OperatorOutcome) -> OperatorOutcome?
    {
        if active == digest, !wasActive { return .done(appliedIndex) }
        // Otherwise wait for a newer round. A matching digest proves nothing if the list was already active here: the operator may be
        // undoing an edit that this node has not applied yet.
        guard let lastRoundAt, lastRoundAt > lostAt else { return nil }
        return active == digest ? .done(nil) : unknown
    }

    func wait(on driver: NodeDriver, until deadline: MonotonicInstant, unknown: OperatorOutcome) async throws -> OperatorOutcome {
        while SystemClock.moment().monotonic < deadline {
            let copy: ReplicaSnapshot = driver.snapshot
            let known: OperatorOutcome? = outcome(
                active: copy.view.targetSet.list?.digest, appliedIndex: copy.appliedIndex, lastRoundAt: copy.lastRoundAt, unknown: unknown)
            if let known { return known }
            try await Task.sleep(for: Self.pause)
        }
        return unknown
    }
}
