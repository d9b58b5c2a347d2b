public import ProbeRuntime

/// Lets targets with large bodies take turns. Probes come in a fixed order, so the same targets would otherwise always
/// find the memory for bodies taken.
///
/// A target whose body did not fit waits for its memory before it connects. It holds none meanwhile, so no two targets wait for each other.
extension ProbeRun {
    private static let turnCheckInterval: Duration = .milliseconds(50)

    /// - Parameter then: gets nil if the target needs no reservation, or has waited in vain. The target is probed
    ///   anyway, because it may be dead.
    public func awaitMemoryTurn(then: @escaping (MemoryBudget.Reservation?) -> Void) {
        guard let body = withLessons({ $0.largeBody }) else { return then(nil) }
        ask(MemoryBudget.Reservation(of: .shared), for: body, until: .now + remaining, then: then)
    }

    /// Records the size of a body that a check has needed.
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
