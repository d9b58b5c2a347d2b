import ClusterHealth
import StatusDocuments

// Why an alert has ended. Alertmanager replaces an alert's annotations by those of its resolve.
extension AlertAnnotator {
    /// The values of the annotation `outcome`.
    enum Outcome: String {
        case recovered, maintenance, removed, down, unknown
    }

    private struct Ending {
        let outcome: Outcome
        /// A sentence without its full stop.
        var text: String
        var upSince: WallTime?
        var seconds: Int64?

        init(_ outcome: Outcome, _ text: String) { (self.outcome, self.text) = (outcome, text) }

        /// - Parameters:
        ///   - start: nil when it is not known.
        ///   - history: newest first. It has the length, because the wall clock may have been corrected.
        init(recoveryOf name: String, from start: WallTime?, to end: WallTime, history: [Outage]) {
            // Whole seconds, so that it is the difference of the two times as they are shown. A new leader's clock may be behind.
            var seconds: Int64? = start.flatMap { $0 <= end ? end.milliseconds / 1_000 - $0.milliseconds / 1_000 : nil }
            if let start, let last = history.first {
                let length: Int64 = (last.downMilliseconds + 500) / 1_000
                let isOwn: Bool = last.start.milliseconds / 1_000 == start.milliseconds / 1_000
                let ended: Int = history.count { $0.end.map { AlertAnnotator.isLater($0, than: start) } ?? true }
                if isOwn || ended == 1 {
                    seconds = seconds.flatMap { abs($0 - length) <= 1 ? $0 : nil } ?? length
                } else if ended > 1 {
                    // A resolve that comes late can find it up after a second outage.
                    seconds = nil
                }
            }
            self.init(.recovered, "\(name) recovered" + (seconds.map { " after \(Words.span(seconds: Double($0)))" } ?? ""))
            (upSince, self.seconds) = (end, seconds)
        }
    }

    /// The window in which changes count for flapping.
    private static let repetitionMilliseconds: Int64 = 600_000

    /// The alerts about warnings, each with what a target is when it has ended.
    private static let warnings: [(name: Alert.Name, kind: TargetWarnings, relief: String)] = [
        (.serverUnreliable, .unreliable, "is no longer unreliable"), (.serverSlow, .slow, "is no longer slow"),
        (.serverPartial, .partial, "is no longer lost by some probers"),
        (.certificateEnds, .certificate, "no longer has a certificate warning"),
    ]

    /// The same labels, with the annotations of the alert's end. It has none where the view says nothing about it.
    ///
    /// - Parameter successor: the alert with the same name and member that fires now.
    func resolved(_ alert: Alert, successor: Alert?) -> Alert {
        let end: Ending? = view.clusterTime == nil ? nil : ending(of: alert, successor: successor)
        return Self.withPastCause(alert).setting([
            "page_url": Self.timelineURL(of: alert), "outcome": end?.outcome.rawValue, "resolution": end?.text,
            "up_since": end?.upSince?.alertLabel,
            "duration": end?.seconds.map { Words.span(seconds: Double($0)) }, "duration_seconds": end?.seconds.map { String($0) },
        ])
    }

    /// A target's summary ends with its cause.
    private static func withPastCause(_ alert: Alert) -> Alert {
        guard let cause = alert.annotations.value(of: "cause"), let summary = alert.annotations.value(of: "summary"),
            summary.hasSuffix(cause)
        else { return alert }
        let past: String = PresentCause.inRetrospect(cause)
        return alert.setting(["cause": past, "summary": String(summary.dropLast(cause.count)) + past])
    }

    /// The target's page, with the timeline of this outage open.
    private static func timelineURL(of alert: Alert) -> String? {
        let page: String? = alert.annotations.value(of: "page_url")
        guard alert.name == .serverDown, let page, let start = alert.startWall, !page.contains("&outage=") else { return page }
        return "\(page)&outage=\(start.milliseconds / 1_000)"
    }

    private func ending(of alert: Alert, successor: Alert?) -> Ending? {
        if alert.name == .serverDown { return ending(ofTarget: alert, successor: successor) }
        if alert.name == .nodeDown { return ending(ofMember: alert) }
        if alert.name == .mostServersDown { return endingOfMost }
        guard let warning = Self.warnings.first(where: { $0.name == alert.name }) else { return nil }
        return ending(ofWarning: alert, warning.kind, relief: warning.relief)
    }

    private func ending(ofTarget alert: Alert, successor: Alert?) -> Ending {
        let name: String = title(of: alert)
        guard let position = position(of: alert) else { return Ending(.removed, "\(name) was removed from the targets") }
        let (row, start): (TargetRow, WallTime?) = (view.roster.rows[position], alert.startWall)
        guard let isUp = row.isUp, !row.hasNoData, !view.roster.isBlind else {
            return Ending(.unknown, "\(name) \(states[position] == .maintenance ? "is in maintenance, and " : "")has no data")
        }
        if isUp {
            let history: [Outage] = OutageCourse(row, in: view).history
            var end: Ending = Ending(recoveryOf: name, from: start, to: row.sinceWall, history: history)
            if hasFailedRepeatedly(row, history) { end.text += " (it has failed repeatedly, so its next page may wait five minutes)" }
            return end
        }
        if states[position] == .maintenance { return Ending(.maintenance, "\(name) is in maintenance, but still down") }
        if let successor, successor.labels.value(of: "since") == alert.labels.value(of: "since") {
            return Ending(.down, "\(name) is still down, and now alerts with other labels")
        }
        return Ending(.down, "\(name) is \(Self.isLater(row.sinceWall, than: start) ? "down again" : "still down")")
    }

    /// Whether it is flapping, or on its way there. This may be its owner's last message before pages begin to wait.
    private func hasFailedRepeatedly(_ row: TargetRow, _ history: [Outage]) -> Bool {
        let recent: Int = history.count { row.sinceWall.milliseconds &- $0.start.milliseconds < Self.repetitionMilliseconds }
        return recent > 1 || view.clusterTime.map(row.isFlapping) == true
    }

    private func ending(ofMember alert: Alert) -> Ending {
        let name: String = "Member \(alert.subject.member)"
        guard let row = member(of: alert) else { return Ending(.removed, "\(name) was removed from the cluster") }
        return switch row.state {
        case .up, .suspect, .degraded:
            Ending(recoveryOf: name, from: alert.startWall, to: row.sinceWall, history: course(of: alert)?.history ?? [])
        case .maintenance: Ending(.maintenance, "\(name) is in maintenance")
        case .down: Ending(.down, "\(name) is \(Self.isLater(row.sinceWall, than: alert.startWall) ? "down again" : "down")")
        case .unknown: Ending(.unknown, "\(name) has no data")
        }
    }

    private var endingOfMost: Ending? {
        func count(_ state: TargetState) -> Int { states.count { $0 == state } }
        let (down, unknown, all): (Int, Int, Int) = (count(.down), count(.unknown), states.count - count(.maintenance))
        if down > 0 { return Ending(.down, "\(down) of \(all) targets \(down == 1 ? "is" : "are") still down") }
        guard all > 0, unknown == 0 else { return nil }
        if all < states.count { return Ending(.maintenance, "All targets are up or in maintenance") }
        return Ending(.recovered, "All targets are up")
    }

    private func ending(ofWarning alert: Alert, _ kind: TargetWarnings, relief: String) -> Ending? {
        let name: String = title(of: alert)
        guard let position = position(of: alert) else { return Ending(.removed, "\(name) was removed from the targets") }
        let isRaised: Bool = view.roster.warnings.item(of: view.roster.rows[position].id)?.kinds.contains(kind) ?? false
        return switch states[position] {
        case .up, .flapping: isRaised ? nil : Ending(.recovered, "\(name) \(relief)")
        case .maintenance: Ending(.maintenance, "\(name) is in maintenance")
        case .down: Ending(.down, "\(name) is down")
        case .unknown: Ending(.unknown, "\(name) has no data")
        }
    }

    /// An alert has its start to the second.
    private static func isLater(_ time: WallTime, than start: WallTime?) -> Bool {
        start.map { time.milliseconds >= $0.milliseconds + 1_000 } ?? false
    }
}

extension Alert {
    /// Of a resolve.
    var outcome: AlertAnnotator.Outcome? { AlertAnnotator.Outcome(rawValue: annotations["outcome"]) }
}
