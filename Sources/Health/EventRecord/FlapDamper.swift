import StatusDocuments

/// Summarises the events of a subject that changes all the time.
///
/// Once a subject has had a burst of events, only two are recorded every five minutes: one that counts the omitted events, and the latest
/// event. Events about probes, states, warnings and alerts have separate limits, so that the many probe events of a lossy link do not hide
/// a verdict.
public struct FlapDamper: Sendable {
    private var limits: [Key: RateLimit] = [:]
    private var held: [Key: Held] = [:]

    private struct Key: Hashable {
        let subject: String
        let topic: String
    }

    private struct Held {
        var since: Int64
        var latest: RecordedEvent
        var omitted: Int = 0
        var summaries: [String] = []

        mutating func add(_ event: RecordedEvent) {
            if summaries.count < FlapDamper.maximumSummaries, !summaries.contains(latest.summary) { summaries.append(latest.summary) }
            latest = event
            omitted += 1
        }

        var events: [RecordedEvent] {
            guard omitted > 0 else { return [latest] }
            let span: String = Words.span(seconds: Double(latest.at - since) / 1_000)
            let detail: String = ": \(omitted) more in \(span) (\(summaries.sorted().joined(separator: "; ")))"
            var summary: RecordedEvent = RecordedEvent(
                .flapping, of: latest.subjects, "too many changes to list", detail: detail, at: since)
            summary.bootTime = latest.bootTime
            return [summary, latest]
        }

        mutating func correctDates(bootTime: Int64) {
            guard let own = latest.bootTime else { return }
            let correction: Int64 = RecordedEvent.correction(from: own, to: bootTime)
            since = max(0, since + correction)
            latest.at = max(0, latest.at + correction)
            latest.bootTime = bootTime
        }
    }

    private static let allowance: RateLimit = RateLimit(burst: 20, thenEveryMilliseconds: 300_000)
    private static let maximumSummaries: Int = 6
    private static let topics: [RecordedEvent.Kind: String] = [
        .probeFailed: "probe", .probeSucceeded: "probe", .down: "state", .up: "state", .state: "state", .warning: "warning",
        .alert: "alert", .addressFailed: "address", .addressSucceeded: "address", .wait: "wait",
    ]

    public init() {}

    /// The events that are held back, and that `release` will return later. Queries include them already, so that a timeline always ends
    /// with the current state.
    public var pending: [RecordedEvent] { held.values.flatMap(\.events) }

    /// - Parameter now: the time in milliseconds, by a clock that never goes back.
    /// - Returns: false if the event is held back.
    public mutating func admits(_ event: RecordedEvent, at now: Int64) -> Bool {
        guard event.count == 1, let topic = Self.topics[event.kind] else { return true }
        let key: Key = Key(subject: event.subjects[0], topic: topic)
        if held[key]?.add(event) != nil { return false }
        if limits[key, default: Self.allowance].admits(at: now) { return true }
        held[key] = Held(since: event.at, latest: event)
        return false
    }

    /// Moves the held events that have a `RecordedEvent.bootTime` to the cluster's time.
    public mutating func correctDates(bootTime: Int64) {
        for index in held.values.indices { held.values[index].correctDates(bootTime: bootTime) }
    }

    /// Returns the summaries that are due, and forgets the subjects that have calmed down.
    public mutating func release(at now: Int64) -> [RecordedEvent] {
        let due: [Key] = held.keys.filter { limits[$0, default: Self.allowance].admits(at: now) }
        limits = limits.filter { !$0.value.isRested(at: now) }
        return due.flatMap { held.removeValue(forKey: $0)?.events ?? [] }
    }
}
