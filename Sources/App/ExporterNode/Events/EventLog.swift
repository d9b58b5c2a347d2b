import EventRecord
import Logging

/// Writes events to the log. Each kind of event has its own rate limit, so that a flood of failed probes cannot crowd out an operator's
/// command.
struct EventLog {
    private let logger: Logger
    private var limits: [RecordedEvent.Kind: RateLimit] = [:]
    private var omitted: [RecordedEvent.Kind: Int] = [:]

    private static let allowance: RateLimit = RateLimit(burst: 50, thenEveryMilliseconds: 1_000)

    init(_ logger: Logger) { self.logger = logger }

    /// Logs an event. If its kind is over the rate limit, only counts the event for `reportOmitted`.
    ///
    /// - Parameter now: milliseconds of a clock that never goes back.
    mutating func write(_ event: RecordedEvent, at now: Int64) {
        guard !Self.isLoggedElsewhere(event) else { return }
        guard limits[event.kind, default: Self.allowance].admits(at: now) else {
            return omitted[event.kind, default: 0] += max(1, event.count)
        }
        var fields: Logger.Metadata = event.fields
        fields["event"] = event.kind.rawValue
        if event.count > 0 { fields["names"] = event.subjects.joined(separator: ",") }
        if event.count > 1 { fields["count"] = "\(event.count)" }
        logger.log(level: Self.level(of: event.kind), event.text(isOfOneSubject: false) { $0 }, metadata: fields)
    }

    mutating func reportOmitted() {
        for (kind, count) in exchange(&omitted, with: [:]).sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            logger.log(
                level: Self.level(of: kind), "the rate limit has left events out of this log; 'quorum-exporter events' shows them",
                metadata: ["event": kind.rawValue, "omitted": "\(count)"])
        }
    }

    private static func level(of kind: RecordedEvent.Kind) -> Logger.Level { kind == .down ? .warning : .info }

    /// Whether `FindingBoard` or the driver logs the same fact. They do so at once, at the fact's own level, and without a rate limit.
    private static func isLoggedElsewhere(_ event: RecordedEvent) -> Bool {
        switch event.kind {
        case .finding, .node: true
        case .down: event.fields["of"] == "member"
        // These are the states of members. The events of targets have other summaries.
        case .state, .maintenance: ["degraded", "unknown", "in maintenance"].contains(event.summary)
        default: false
        }
    }
}
