public import ClusterHealth
import RaftCore

/// The present outage of a target or member. It decides whether an alert, or a silence, is about this outage or an earlier one.
struct OutageCourse: Sendable {
    /// When its row went down. That starts again at another address or module, and for a member after a time without data.
    let rowStart: WallTime
    /// Newest first.
    private(set) var history: [Outage]

    /// In milliseconds, as in `Incident`.
    private static let longestIncident: Int64 = 300_000

    init(_ row: TargetRow, in view: ClusterHealthView) {
        (rowStart, history) = (row.sinceWall, view.uptime?.targets.outages(of: UInt64(row.id.rawValue)) ?? [])
    }

    init(_ id: NodeID, _ row: MemberRow, in view: ClusterHealthView) {
        (rowStart, history) = (row.sinceWall, view.uptime?.nodes.outages(of: id.rawValue) ?? [])
    }

    /// For a new alert. The history's outage stays open while its name is not listed, and the name may return for another machine.
    func withoutLongGap(at now: WallTime?) -> OutageCourse {
        guard let open = history.first, let now, now.milliseconds - open.start.milliseconds - open.downMilliseconds > Self.longestIncident
        else { return self }
        var own: OutageCourse = self
        own.history = []
        return own
    }

    /// Whether an alert is about this outage. One that does not tell its start may be.
    func includes(_ alert: Alert) -> Bool { alert.start.map { $0 == rowStart.alertLabel || hasNotRecovered(since: $0) } ?? true }

    /// False without a history.
    func hasNotRecovered(since time: String) -> Bool { !history.isEmpty && history.allSatisfy { ($0.end?.alertLabel ?? time) <= time } }

    /// When it began by the history, which outlasts a row.
    var start: String { startWall.alertLabel }

    /// The incident in which it began. Only the events remember that of a former row.
    func incident(of row: TargetRow, events: [RosterEvent]) -> WallTime {
        let (start, own): (WallTime, WallTime) = (startWall, row.incident ?? rowStart)
        // A new row can join the incident of the former one.
        guard start < rowStart, start < own else { return own }
        let event: RosterEvent? = events.last { $0.kind == .down && $0.wallTime <= start }
        return event.flatMap { start.milliseconds - $0.wallTime.milliseconds <= Self.longestIncident ? $0.wallTime : nil } ?? start
    }

    /// Whether its former row may have joined this incident. For a target's second outage in one incident, the events do not tell.
    func mayHaveJoined(_ incident: String) -> Bool {
        let earliest: String = WallTime(milliseconds: startWall.milliseconds - Self.longestIncident).alertLabel
        return startWall < rowStart && earliest <= incident && incident <= start
    }

    private var startWall: WallTime { min(rowStart, history.first.flatMap { $0.end == nil ? $0.start : nil } ?? rowStart) }
}

extension ClusterHealthView {
    /// Whether every member would continue alerts with the labels of this version. Version 0.3 would replace them, and page again.
    public var identifiesOutages: Bool { member(below: FeatureLevel.outageIdentity) == nil }
}
