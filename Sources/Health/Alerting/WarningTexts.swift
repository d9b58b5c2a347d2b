public import ClusterHealth
import Findings
import RaftCore
import StatusDocuments

// What the alerts of `WarningRules` add to a `DueAlert`, such as the figures that the leader has.
extension AlertSender {
    struct WarningFacts {
        let raisedAt: WallTime
        let now: WallTime
        let probes: OwnProbes?
        let losses: [(prober: String, reason: String)]
        /// When the target went down. Set only for a target whose page waits for its parent.
        let downSince: WallTime?
    }

    /// - Parameter held: the alert that already fires. Its start and its `quorum_` labels are kept.
    func warning(_ warning: DueList.Warning, _ facts: WarningFacts, continuing held: Alert?) -> Alert {
        let due: DueAlert = DueAlert(warning)
        let row: WarningRow = warning.row
        let raisedAt: String = held?.annotations.value(of: "raised_at") ?? facts.raisedAt.alertLabel
        let measured: String? = facts.probes?.summary(row, of: due.title, at: facts.now)
        var summary: String = measured ?? due.summary
        var advice: String = row.advice
        if measured == nil, row.kind == "unreliable", let failures = facts.probes?.thresholds.unreliableFailures {
            summary = WarningFigures.summary(of: due.title, unreliableFrom: failures)
        }
        if !facts.losses.isEmpty {
            let losses: [String] = facts.losses.map { "\($0.prober) (\(Words.reason($0.reason)))" }
            summary = WarningFigures.summary(of: due.title, failingFrom: losses)
            advice = "The other probers reach it. Check the network from there, and whether the target blocks that address."
        }
        if ["slow", "unreliable", "partial"].contains(row.kind) {
            let day: Substring = raisedAt.prefix(11)
            summary += ", since \(facts.now.alertLabel.hasPrefix(day) ? "" : day)\(raisedAt.dropFirst(11).prefix(5)) UTC"
            if measured != nil { advice += "\nThe figure is from prober \(member)." }
        }
        return alert(
            due, settings: warning.target.exportedLabels.filter(\.isSetting), continuing: held,
            texts: [
                "title": due.title.plain, "summary": summary.plain, "description": advice, "page_url": pageURL(of: warning.target),
                "raised_at": row.relief == nil ? nil : raisedAt, "down_since": facts.downSince?.alertLabel,
            ])
    }

    func probersMissing(_ due: DueAlert) -> Alert {
        alert(
            due,
            texts: [
                "summary": String(Words.sentence(due.summary).dropLast()).plain, "page_url": url + "/?state=unknown",
                "description": """
                The label quorum_probers is "\(due.own["probers"].plain)", and too few of these nodes can vote. A failure now is not noticed.
                Restore the probers, or change the label.
                """,
            ])
    }

    func serversUnwatched(_ due: DueAlert, _ reading: ViewReading) -> Alert {
        let view: ClusterHealthView = reading.view
        let probers: [String] = view.rows.compactMap { node, row in
            guard row.role == .voter else { return nil }
            return (row.isUp == false ? "down" : view.targetSet.warnings.probers[node]?.words).map { "\(row.name) is \($0)" }
        }
        let cause: String =
            reading.isBlind
            ? "Too few probers are ready" + (probers.isEmpty ? "." : ": \(probers.sorted().joined(separator: ", ")).")
            : "Most targets are unknown, because too few probers get a result. The log of each node says why."
        return alert(
            due,
            texts: [
                "summary": "Cluster \(title) has \(due.summary)", "page_url": url + "/",
                "description": "\(cause)\nA target that fails now is not noticed.",
            ])
    }
}

extension TargetWarnings {
    /// One summary for each warning, in the order of `labels`. Each is the alert's summary without the time at which the warning began.
    public func summaries(of title: String, probes: OwnProbes?, at now: WallTime) -> [String] {
        labels.compactMap(WarningRow.of).map { probes?.summary($0, of: title, at: now) ?? $0.summary(of: title) }
    }
}

extension ProberTrouble {
    fileprivate var words: String { self == .notReady ? "not ready" : label }
}

// A warning is raised by a majority of the probers, but these figures come from the leader's own probes, which may disagree. So each figure
// is nil unless it supports the warning.
extension OwnProbes {
    fileprivate func summary(_ row: WarningRow, of title: String, at now: WallTime) -> String? {
        switch row.kind {
        case "slow": slowness.map { "\(row.summary(of: title)): \($0)" }
        case "unreliable": failures.map { "\(row.summary(of: title)): \($0)" }
        case "certificate": expiry(of: title, at: now)
        case "fallback": fallback.map { "\(title) \($0)" }
        default: nil
        }
    }

    private var slowness: String? {
        guard let median = recent.latency, let limit = thresholds.slowAbove, median > limit else { return nil }
        // Round up, so that the shown median stays above the limit.
        let unit: Int64 = median < .seconds(1) ? 1 : 100
        let milliseconds: Int64 = (median.wholeNanoseconds - 1) / (unit * 1_000_000) * unit + unit
        let threshold: String = WarningFigures.text(milliseconds: limit.wholeNanoseconds / 1_000_000)
        return "median \(WarningFigures.text(milliseconds: milliseconds)), above \(threshold)"
    }

    private var failures: String? {
        let failed: Int = recent.codes.count { $0 < 0 }
        guard let limit = thresholds.unreliableFailures, failed * 3 >= limit else { return nil }
        return "\(failed) of \(recent.codes.count { $0 != 0 }) probes failed (threshold \(limit))"
    }

    private func expiry(of title: String, at now: WallTime) -> String? {
        guard let one = certificates?.expiring(by: thresholds, at: now) else { return nil }
        let left: Int64 = one.expiry - now.milliseconds / 1_000
        let when: String = left > 0 ? "expires in \(Self.text(seconds: left))" : "expired \(Self.text(seconds: -left)) ago"
        return "\(one.subject(of: title)) \(when)"
    }

    static func text(seconds: Int64) -> String {
        let (unit, name): (Int64, String) = seconds >= 2 * 86_400 ? (86_400, "day") : seconds >= 7_200 ? (3_600, "hour") : (60, "minute")
        let count: Int64 = max(1, (seconds + unit / 2) / unit)
        return "\(count) \(name)\(count == 1 ? "" : "s")"
    }
}
