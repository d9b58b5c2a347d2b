import ClusterHealth
import RaftCore
import StatusDocuments

// Explains in a resolved notification why the alert has ended. This works because Alertmanager replaces an alert's annotations with those
// that are posted when the alert is resolved.
extension AlertAnnotator {
    /// The values of the annotation `outcome`.
    enum Outcome: String {
        case recovered, maintenance, removed, down, unknown
    }

    private struct Ending {
        let outcome: Outcome
        /// How the alert ended, as a sentence without its full stop.
        var text: String
        var upSince: WallTime?
        var seconds: Int64?

        init(_ outcome: Outcome, _ text: String) {
            self.outcome = outcome
            self.text = text
        }

        /// - Parameters:
        ///   - history: the latest outages, newest first. The alert's outage is the one that began at `start`, or else the earliest one
        ///     that ended after `start`.
        ///   - upSince: since when the target or member has been up. It is used if the history no longer has the outage.
        init(recoveryOf name: String, from start: WallTime?, history: [Outage], upSince: WallTime, in view: ClusterHealthView) {
            let own: Outage? = start.flatMap { start in
                // If the history is full, as after a crash loop, it may have dropped the alert's outage. So skip later outages.
                let listed: [Outage] = history.filter { history.count < Outage.maximumListed || $0.start <= start }
                return history.first { $0.start.milliseconds / 1_000 == start.milliseconds / 1_000 }
                    ?? listed.last { $0.end.map { AlertAnnotator.isLater($0, than: start) } ?? false }
            }
            let seconds: Int64? = own?.seconds ?? start.flatMap { history.isEmpty && $0 <= upSince ? $0.age(at: upSince) / 1_000 : nil }
            let unwatched: Int64 = own.map(view.secondsUnwatched(during:)) ?? 0
            self.init(.recovered, "\(name) recovered" + (seconds.map { " after \(Words.length(seconds: $0, unwatched: unwatched))" } ?? ""))
            self.upSince = own?.end ?? upSince
            self.seconds = seconds
        }
    }

    /// An outage counts as recent for `hasFailedRepeatedly` if it began within this time before the target's last change of state.
    private static let repetitionMilliseconds: Int64 = 600_000

    /// A copy of `alert` with annotations that say how it ended. They are left out if the view does not show how it ended.
    func resolved(_ alert: Alert) -> Alert {
        let end: Ending? = reading.view.clusterTime == nil ? nil : ending(of: alert)
        return withLastCause(alert).setting([
            "waiting_targets": nil, "waiting_names": nil,
            "page_url": Self.timelineURL(of: alert), "outcome": end?.outcome.rawValue, "resolution": end?.text,
            "up_since": end?.upSince?.alertLabel,
            "duration": end?.seconds.map { Words.span(seconds: Double($0)) }, "duration_seconds": end?.seconds.map { String($0) },
        ])
    }

    /// Rewrites the alert's texts with the outage's last cause. The existing texts may be outdated, because a former leader wrote them. Or
    /// they may name no last cause, and say only that the target responds again.
    private func withLastCause(_ alert: Alert) -> Alert {
        guard alert.name == .serverDown, let outage = closedPage(of: alert)?.details, let page = outage.page, let last = outage.lastReason,
            outage.respondsAgain || last != outage.reason
        else { return withPastCause(alert) }
        return withCause(alert, of: PublishedTarget(page.subject), first: alert.labels["reason"], PresentCause(reason: last), isOver: true)
    }

    private func withPastCause(_ alert: Alert) -> Alert {
        guard let past = alert.annotations.value(of: "past_cause") else { return alert }
        let summary: String = summary(of: alert, cause: past)
        let former: String = alert.annotations["summary"] + "."
        let lines: [String] = alert.annotations["description"].split(separator: "\n").map { $0 == former ? summary + "." : String($0) }
        return alert.setting(["cause": past, "summary": summary, "description": lines.joined(separator: "\n"), "past_cause": nil])
    }

    /// The URL of the target on the status page, with the timeline of this outage open.
    private static func timelineURL(of alert: Alert) -> String? {
        let page: String? = alert.annotations.value(of: "page_url")
        guard alert.name == .serverDown, let page, let start = alert.startWall, !page.contains("&outage=") else { return page }
        return "\(page)&outage=\(start.milliseconds / 1_000)"
    }

    private func ending(of alert: Alert) -> Ending? {
        if alert.name == .serverDown { return ending(ofTarget: alert) }
        if alert.name == .nodeDown { return ending(ofMember: alert) }
        if alert.name == .mostServersDown { return endingOfMost }
        guard let warning = alert.warning else { return nil }
        return warning.standsInForPage ? ending(ofTarget: alert) : ending(ofWarning: alert, warning)
    }

    private func ending(ofTarget alert: Alert) -> Ending {
        let name: String = title(of: alert)
        guard let position = position(of: alert) else { return ending(ofUnlisted: alert) }
        let status: TargetStatus = reading[position]
        let start: WallTime? = alert.startWall
        let present: Outage.Details? = outages.details(at: position)
        let history: [Outage] = status.outages
        let hasData: Bool = status.isUp != nil
        if present == nil, status.isUp ?? (history.first?.end != nil) {
            var end: Ending = Ending(recoveryOf: name, from: start, history: history, upSince: status.verdictWall, in: reading.view)
            if hasFailedRepeatedly(status, history) { end.text += " (it has failed repeatedly, so its next page may wait five minutes)" }
            return end
        }
        let isPage: Bool = alert.name == .serverDown
        let isSame: Bool = isPage ? isAboutPresentOutage(alert) : present?.since.alertLabel == alert.start
        if isSame, present?.page != nil {
            return Ending(.down, "\(name) is still down, and now \(isPage ? "alerts with other labels" : "pages")")
        }
        if status.state == .maintenance {
            return hasData
                ? Ending(.maintenance, "\(name) is in maintenance, but still down")
                : Ending(.unknown, "\(name) is in maintenance, and has no data")
        }
        if !isSame, hasData || present != nil { return Ending(.down, "\(name) is down again") }
        return hasData ? Ending(.down, "\(name) is still down") : Ending(.unknown, "\(name) has no data")
    }

    /// The ending of an alert whose target is no longer in the list. For `QuorumServerDown`, the target must have been removed, because a
    /// renamed target would still have been found. For any other alert, the target may have been removed or renamed.
    private func ending(ofUnlisted alert: Alert) -> Ending {
        Ending(.removed, "\(title(of: alert)) was \(alert.name == .serverDown ? "" : "renamed, or ")removed from the targets")
    }

    /// Whether the target is flapping, or has had several outages recently. The resolved notification says so, because a flapping target
    /// must be down for longer before it alerts, so the people who get its pages may hear nothing of further short outages.
    private func hasFailedRepeatedly(_ status: TargetStatus, _ history: [Outage]) -> Bool {
        let recent: Int = history.count { status.verdictWall.milliseconds &- $0.start.milliseconds < Self.repetitionMilliseconds }
        return recent > 1 || status.isFlapping
    }

    private func ending(ofMember alert: Alert) -> Ending {
        let name: String = "Member \(alert.subject.member)"
        guard let row = member(of: alert)?.value else { return Ending(.removed, "\(name) was removed from the cluster") }
        return switch row.state {
        case .up, .suspect, .degraded:
            Ending(recoveryOf: name, from: alert.startWall, history: history(of: alert), upSince: row.sinceWall, in: reading.view)
        case .maintenance: Ending(.maintenance, "\(name) is in maintenance")
        case .down: Ending(.down, "\(name) is \(isAboutPresentOutage(alert) ? "down" : "down again")")
        case .unknown: Ending(.unknown, "\(name) has no data")
        }
    }

    private var endingOfMost: Ending? {
        let down: Int = reading.overview.count(.down)
        let unknown: Int = reading.overview.count(.unknown)
        let all: Int = reading.count - reading.overview.count(.maintenance)
        if down > 0 { return Ending(.down, "\(down) of \(all) targets \(down == 1 ? "is" : "are") still down") }
        guard all > 0, unknown == 0 else { return nil }
        if all < reading.count { return Ending(.maintenance, "All targets are up or in maintenance") }
        return Ending(.recovered, "All targets are up")
    }

    private func ending(ofWarning alert: Alert, _ row: WarningRow) -> Ending? {
        guard let relief = row.relief, let kind = TargetWarnings.kinds.first(where: { $0.label == row.kind })?.kind else { return nil }
        let name: String = title(of: alert)
        guard let position = position(of: alert) else { return ending(ofUnlisted: alert) }
        let status: TargetStatus = reading[position]
        return switch status.state {
        case .up, .flapping: status.warnings.contains(kind) ? nil : Ending(.recovered, "\(name) \(relief)")
        case .maintenance: Ending(.maintenance, "\(name) is in maintenance")
        case .down: Ending(.down, "\(name) is down")
        case .unknown: Ending(.unknown, "\(name) has no data")
        }
    }

    /// Whether `time` is at least a second after `start`. The margin is needed because an alert records its start only to the second.
    private static func isLater(_ time: WallTime, than start: WallTime?) -> Bool {
        start.map { time.milliseconds >= $0.milliseconds + 1_000 } ?? false
    }
}

extension Alert {
    /// How the alert ended. Only a resolved alert has an outcome.
    var outcome: AlertAnnotator.Outcome? { AlertAnnotator.Outcome(rawValue: annotations["outcome"]) }
}
