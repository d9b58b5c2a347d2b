public import ClusterHealth
public import RaftCore

/// Tracks the cluster's findings over time, and decides when each is shown, when it alerts, and when it is over.
///
///     let changes = tracker.update(view, own: (id, detected), atMilliseconds: now)
///     tracker.shown
///     tracker.due
public struct FindingTracker: Sendable {
    /// The value of `--alert.for`, capped at `usualHoldMilliseconds`.
    private let holdMilliseconds: UInt64
    private var entries: [Entry] = []

    private struct Entry {
        var finding: Finding
        /// Since when the finding has been present without a break. Nil while it is absent.
        var since: UInt64?
        /// The start of the hold that the finding must last before it alerts. It becomes nil once another problem has explained the finding
        /// for `briefCauseSeconds`.
        var unexplainedSince: UInt64?
        /// Since when another problem has explained the finding. Nil while none does.
        var explainedSince: UInt64?
        var seenAt: UInt64
        /// `hasSettled` and `isDue` stay true until the finding is over.
        var hasSettled: Bool = false
        var isDue: Bool = false
    }

    public struct Changes: Equatable, Sendable {
        public var began: [Finding] = []
        public var becameDue: [Finding] = []
        public var ended: [Finding] = []
    }

    private static let usualHoldMilliseconds: UInt64 = 30_000
    private static let briefCauseSeconds: UInt64 = 60

    /// - Parameter hold: the value of `--alert.for`.
    public init(hold: Duration) { holdMilliseconds = min(Self.usualHoldMilliseconds, UInt64(clamping: hold.wholeNanoseconds / 1_000_000)) }

    /// All findings that are present now, however briefly.
    public var present: [Finding] { entries.filter { $0.since != nil }.map(\.finding) }

    public var shown: [Finding] {
        entries.filter { $0.since != nil && $0.hasSettled && (!$0.finding.isOutdated || $0.finding.row.outlastsMember) }.map(\.finding)
    }

    /// The findings that a node may still show while its view is stale.
    public var shownWithoutView: [Finding] { shown.filter { $0.isOwn || $0.row.outlastsMember } }

    /// The findings that alert. A finding that has just disappeared stays in this list for a while (`FindingRow.lingeringSeconds`), in case
    /// it returns.
    public var due: [Finding] { entries.filter(\.isDue).map(\.finding) }

    /// Marks a finding as due at once, because its alert already fires. A former leader may have posted that alert, for example.
    public mutating func adopt(_ finding: Finding, atMilliseconds now: UInt64) {
        if let known = entries.firstIndex(where: { $0.finding.key == finding.key }) { return entries[known].isDue = true }
        entries.append(Entry(finding: finding, seenAt: now, isDue: true))
    }

    /// - Parameters:
    ///   - own: the findings that this node has detected. Without them, only the replicated findings are tracked.
    ///   - now: the time, by any clock that never goes back.
    @discardableResult
    public mutating func update(_ view: ClusterHealthView, own: (id: NodeID, findings: [Finding])? = nil, atMilliseconds now: UInt64)
        -> Changes
    {
        var former: [Entry] = entries
        var changes: Changes = Changes()
        func age(_ time: UInt64) -> UInt64 { now - min(now, time) }
        entries = []
        for finding in view.findings(own: own) {
            let row: FindingRow = finding.row
            var entry: Entry =
                former.firstIndex { $0.finding.key == finding.key }.map { former.remove(at: $0) } ?? Entry(finding: finding, seenAt: now)
            entry.finding = finding
            entry.since = entry.since ?? now
            entry.seenAt = now
            entry.explainedSince = finding.isExplained ? entry.explainedSince ?? now : nil
            if let start = entry.explainedSince {
                // If another problem has explained the finding for long enough, restart the finding's hold. Otherwise the finding would
                // alert just because it outlasts that problem by a moment. A brief problem does not restart the hold: it raises no alert
                // itself, so only the finding's alert would tell anybody.
                if age(start) >= scaled(Self.briefCauseSeconds) { entry.unexplainedSince = nil }
            } else if entry.unexplainedSince == nil {
                entry.unexplainedSince = now
            }
            if !entry.hasSettled, age(entry.since ?? now) >= row.settlingSeconds * 1_000 {
                entry.hasSettled = true
                changes.began.append(finding)
            }
            let hold: UInt64 = max(scaled(row.holdSeconds), row.settlingSeconds * 1_000)
            if row.alert != nil, !entry.isDue, !finding.isExplained, let start = entry.unexplainedSince, age(start) >= hold {
                entry.isDue = true
                changes.becameDue.append(finding)
            }
            entries.append(entry)
        }
        for var entry in former where entry.hasSettled || entry.isDue {
            let isLingering: Bool = age(entry.seenAt) < scaled(entry.finding.row.lingeringSeconds)
            guard isLingering || !entry.finding.isOwn && view.mayLack(entry.finding) else {
                changes.ended.append(entry.finding)
                continue
            }
            entry.since = nil
            entry.unexplainedSince = nil
            entries.append(entry)
        }
        return changes
    }

    private func scaled(_ seconds: UInt64) -> UInt64 { seconds * 1_000 * holdMilliseconds / Self.usualHoldMilliseconds }
}
