import ClusterHealth
import WireFormat

/// The sources of targets that this node polls, such as a Prometheus, and the state of reporting those polls to the leader. Each source has
/// at most one poll in flight, and keeps its position for as long as the process runs.
struct OwnSources: Equatable, Sendable {
    private var sources: [Source] = []

    private struct Source: Equatable, Sendable {
        let name: String
        /// The newest poll that was not sent yet.
        var waiting: SourcePoll?
        var inFlight: SourcePoll?
        /// Why the cluster refused the last poll, or nil if it accepted it.
        var refusal: String?
        /// The error of the last poll that was sent, or nil if that poll succeeded.
        var failure: String?
    }

    /// If no leader could accept a poll, the node waits this long before it sends the poll again.
    static let retryPause: Duration = .seconds(1)

    var positions: Range<Int> { sources.indices }

    var refusal: String? { sources.compactMap(\.refusal).first }

    func failure(of name: String) -> String? { sources.first { $0.name == name }?.failure }

    /// Takes a new poll, which replaces one that still waits. Returns an error for the log if there are too many sources.
    mutating func polled(_ poll: SourcePoll) -> String? {
        if let position = sources.firstIndex(where: { $0.name == poll.source }) {
            sources[position].waiting = poll
        } else if sources.count < TargetSource.maximumCount {
            sources.append(Source(name: poll.source, waiting: poll))
        } else {
            return OwnSources.error(OperatorWords.reason(.tooManySources), of: poll.source)
        }
        return nil
    }

    /// The poll to send next. Nil if there is none, or while an earlier one is in flight.
    func next(at position: Int) -> SourcePoll? { sources[position].inFlight == nil ? sources[position].waiting : nil }

    /// Marks the poll that `next` returned as in flight.
    mutating func begin(at position: Int) { sources[position].inFlight = sources[position].waiting.take() }

    mutating func sent(_ report: SourceReport, at position: Int) { sources[position].failure = report.failure }

    /// Takes the leader's response to the poll in flight. Returns an error for the log if the poll is refused for a new reason.
    mutating func responded(_ outcome: OperatorOutcome, at position: Int) -> String? {
        let source: Source = sources[position]
        sources[position].inFlight = nil
        switch outcome {
        case .done, .ended: sources[position].refusal = nil
        case .refused(let reason, _):
            sources[position].refusal = reason
            if reason != source.refusal { return OwnSources.error(reason, of: source.name) }
        case .unavailable: sources[position].waiting = source.waiting ?? source.inFlight
        // The leader may have applied the poll, so it is not sent again.
        case .unknown: break
        }
        return nil
    }

    private static func error(_ reason: String, of source: String) -> String { "the targets of \(source) are not imported: \(reason)" }
}
