public import ProbeRuntime

/// Queues probes with large response bodies for the `MemoryBudget`. Probes run in a fixed order, so without a queue the same targets would
/// always find the budget used up.
///
/// If a target's body did not fit into the budget, its next probe waits for a reservation before it connects. A waiting probe holds no
/// memory, so probes cannot deadlock.
extension ProbeRun {
    private static let turnCheckInterval: Duration = .milliseconds(50)

    /// Waits until memory is reserved for the response's body, if an earlier body of this target did not fit into the `MemoryBudget`.
    ///
    /// - Parameter then: continues the probe. It gets nil if no reservation is needed, or if the wait has timed out. The target is probed
    ///   anyway, because it may be dead.
    public func awaitMemoryTurn(then: @escaping (MemoryBudget.Reservation?) -> Void) {
        guard let body = withLessons({ $0.largeBody }) else { return then(nil) }
        ask(MemoryBudget.Reservation(of: .shared), for: body, until: .now + remaining, then: then)
    }

    /// Records the body's size, and whether there was memory to keep the body. This decides whether the target's next probe reserves memory
    /// in advance.
    public func noteBody(bytes: Int, wasKept: Bool) {
        hasMeasuredBody = true
        withLessons { lessons in
            let takesTurns: Bool = (lessons.largeBody != nil || !wasKept) && MemoryBudget.shared.isWorthWaiting(forSize: bytes)
            lessons.largeBody = takesTurns ? (bytes, wasKept ? .now : lessons.largeBody?.since ?? .now) : nil
        }
    }

    private func ask(
        _ reservation: MemoryBudget.Reservation, for body: (bytes: Int, since: ContinuousClock.Instant), until end: ContinuousClock.Instant,
        then: @escaping (MemoryBudget.Reservation?) -> Void
    ) {
        restartTimeout()
        if reservation.takeTurn(for: body.bytes, waitingSince: body.since) { return then(reservation) }
        guard .now < end else {
            reservation.leaveQueue()
            return then(nil)
        }
        after(min(Self.turnCheckInterval, connectTimeout / 2)) { self.ask(reservation, for: body, until: end, then: then) }
    }
}
