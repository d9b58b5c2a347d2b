import RaftCore

/// Decides when the next batch of an outbox is sent.
///
/// Batches are sent one after another. In parallel, the batches of thousands of alerts would share a slow link, and could all time out. But
/// a new critical alert waits neither for a hanging batch nor for the pause after a failure.
struct Poster: Sendable {
    var outbox: Outbox = Outbox()
    /// The batches in flight. Their starts are at least a second apart, so the request timeout bounds their number.
    private var flights: [Flight] = []
    private var lastStart: MonotonicInstant?
    private var pausedUntil: MonotonicInstant?
    private var renewedAt: MonotonicInstant?

    private struct Flight: Sendable {
        let number: UInt64
        let startedAt: MonotonicInstant
        let batch: [Outbox.Record]
    }

    static let renewalInterval: Duration = .seconds(60)

    var isIdle: Bool { flights.isEmpty }

    mutating func renewIfDue(at now: MonotonicInstant) {
        guard renewedAt.map({ $0 + Self.renewalInterval <= now }) ?? true else { return }
        outbox.renew(at: now)
        renewedAt = now
    }

    mutating func nextBatch(number: UInt64, at now: MonotonicInstant) -> [Outbox.Record] {
        guard flights.last.map({ $0.startedAt + .seconds(1) <= now }) ?? true else { return [] }
        let isFree: Bool = isIdle && pausedUntil.map { $0 <= now } ?? true
        let batch: [Outbox.Record] = outbox.takeBatch(at: now, newerThan: isFree ? nil : lastStart)
        guard !batch.isEmpty else { return [] }
        flights.append(Flight(number: number, startedAt: now, batch: batch))
        lastStart = now
        return batch
    }

    /// - Parameter isAway: whether Alertmanager accepts no posts at all.
    /// - Returns: how many alerts the request had, or nil if this poster did not send the request.
    mutating func finish(_ number: UInt64, failure: String?, isAway: Bool, at now: MonotonicInstant) -> Int? {
        guard let position = flights.firstIndex(where: { $0.number == number }) else { return nil }
        let flight: Flight = flights.remove(at: position)
        if let failure {
            outbox.failed(flight.batch, failure, startedAt: flight.startedAt, at: now)
            pausedUntil = now + (isAway ? .seconds(5) : .milliseconds(100))
        } else {
            outbox.accepted(flight.batch, at: now)
        }
        return flight.batch.count
    }

    /// Call this when Alertmanager accepts posts again. It ends the pause after a failure.
    mutating func recovered(at now: MonotonicInstant) {
        outbox.recovered(at: now)
        pausedUntil = nil
    }
}
