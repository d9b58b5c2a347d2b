public import RaftCore

/// The leader's record of which nodes can reach each `TargetSource`. It decides whose polls count, and detects a source that no node polls.
///
/// The record is not replicated, so that a poll without changes writes nothing to the log. A new leader assumes that each source can still
/// be reached by its `TargetSource.reporter`.
public struct SourcePlanner: Equatable, Sendable {
    private let leadingSince: MonotonicInstant
    /// The last poll of each member, for each source.
    private var polls: [Poll] = []

    private struct Poll: Equatable, Sendable {
        let source: String
        let node: NodeID
        let succeeded: Bool
        let at: MonotonicInstant
    }

    /// The minimum time without a poll before a source becomes stale. The usual limit of three intervals is too little if the interval is
    /// short, because a single request may take longer.
    private static let shortestSilence = Duration.seconds(30)

    public init(leadingSince: MonotonicInstant) { self.leadingSince = leadingSince }

    /// Records a poll.
    ///
    /// - Returns: whether the poll counts. Every poll of a new or stale source counts. For any other source, a successful poll counts if it
    ///   comes from the `TargetSource.reporter`, or if the reporter no longer reaches the source. A failed poll counts only if no node
    ///   reaches the source.
    public mutating func admits(_ report: SourceReport, view: ClusterHealthView, at now: MonotonicInstant) -> Bool {
        polls.removeAll {
            ($0.source, $0.node) == (report.source, report.node) || view.targetSet.source(named: $0.source) == nil
                || !view.rows.contains($0.node)
        }
        polls.append(Poll(source: report.source, node: report.node, succeeded: report.failure == nil, at: now))
        guard let source = view.targetSet.source(named: report.source), !source.isStale else { return true }
        let validity = source.interval * 3 / 2
        let known = polls.filter { $0.source == source.name }
        var reaching = known.filter { $0.succeeded && now < $0.at + validity }.map(\.node)
        if now < leadingSince + validity, !known.contains(where: { $0.node == source.reporter }) { reaching.append(source.reporter) }
        return report.failure == nil ? report.node == source.reporter || !reaching.contains(source.reporter) : reaching.isEmpty
    }

    /// A change that marks a source as stale because no node has polled it for three intervals. Nil if there is no such source.
    public func plan(_ targetSet: TargetSet, at now: MonotonicInstant, wallTime: WallTime) -> TargetSetChange? {
        for var source in targetSet.sources where !source.isStale {
            let last = polls.last { $0.source == source.name }?.at ?? leadingSince
            guard now >= last + max(source.interval * 3, SourcePlanner.shortestSilence) else { continue }
            source.failure = "no node polls it"
            source.since = wallTime
            var change = TargetSetChange()
            change.source = source
            return change
        }
        return nil
    }
}
