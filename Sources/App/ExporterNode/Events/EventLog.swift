import EventRecord
import Logging
import StatusDocuments

/// Writes events to the log. Each kind of event has its own rate limit, so that a flood of failed probes cannot crowd out an operator's
/// command.
struct EventLog {
    private let logger: Logger
    private var limits: [RecordedEvent.Kind: RateLimit] = [:]
    private var omitted: [String: Int] = [:]

    private static let allowance: RateLimit = RateLimit(burst: 50, thenEveryMilliseconds: 1_000)

    init(_ logger: Logger) { self.logger = logger }

    /// Logs an event. If its kind is over the rate limit, only counts the event for `reportOmitted`.
    ///
    /// - Parameter now: milliseconds of a clock that never goes back.
    mutating func write(_ event: RecordedEvent, at now: Int64) {
        // `FindingBoard` and the node already log events of these two kinds.
        guard event.kind != .finding, event.kind != .node else { return }
        guard limits[event.kind, default: Self.allowance].admits(at: now) else {
            return omitted[event.kind.rawValue, default: 0] += max(1, event.count)
        }
        var fields: Logger.Metadata = event.fields
        fields["event"] = event.kind.rawValue
        if event.count > 0 { fields["names"] = event.subjects.joined(separator: ",") }
        if event.count > 1 { fields["count"] = "\(event.count)" }
        // Only leader and membership events name their subjects in the message. Other events have the names only in a field, because the
        // node already logs a member's change of state, and the names of targets can be long.
        let isAboutRole: Bool = event.kind == .leader || event.kind == .member
        let subject: String = isAboutRole ? "\(Words.list(event.subjects)) \(event.count == 1 ? "is" : "are") " : ""
        logger.info(subject + event.summary + event.detail, metadata: fields)
    }

    mutating func reportOmitted() {
        for (kind, count) in exchange(&omitted, with: [:]).sorted(by: { $0.key < $1.key }) {
            logger.info(
                "the rate limit has left events out of this log; 'quorum-exporter events' shows them",
                metadata: ["event": kind, "omitted": "\(count)"])
        }
    }
}
