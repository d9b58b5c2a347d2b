import ClusterHealth
import NodeReplica
import RaftCore

/// Learns from this node's own copy what became of a list, when the leader's reply is lost.
///
/// A long list can clog a narrow link until its connection is dialled anew. The leader usually commits it all the same.
struct ListWitness {
    let digest: ListDigest
    /// Whether that list was active before it was sent.
    let wasActive: Bool
    let lostAt: MonotonicInstant

    private static let pause: Duration = .milliseconds(100)

    /// Nil while the list may be on its way. A round from after the loss would follow it in the log.
    func outcome(active: ListDigest?, appliedIndex: LogIndex, lastRoundAt: MonotonicInstant?, unknown: OperatorOutcome) -> OperatorOutcome?
    {
        if active == digest, !wasActive { return .done(appliedIndex) }
        // A copy that had the list before may only be behind, as when an operator undoes an edit.
        guard let lastRoundAt, lastRoundAt > lostAt else { return nil }
        return active == digest ? .done(nil) : unknown
    }

    func wait(on driver: NodeDriver, until deadline: MonotonicInstant, unknown: OperatorOutcome) async throws -> OperatorOutcome {
        while SystemClock.moment().monotonic < deadline {
            let copy: ReplicaSnapshot = driver.snapshot
            let known: OperatorOutcome? = outcome(
                active: copy.view.roster.list?.digest, appliedIndex: copy.appliedIndex, lastRoundAt: copy.lastRoundAt, unknown: unknown)
            if let known { return known }
            try await Task.sleep(for: Self.pause)
        }
        return unknown
    }
}
