import ClusterHealth
import RaftCore
import StatusDocuments

// The labels and texts of the alerts of `WarningRules`: those of `rules/quorum.rules.yml`, with the figures that the leader has.
extension AlertSender {
    struct WarningFacts {
        let raisedAt: WallTime
        let now: WallTime
        let probes: OwnProbes?
        let losses: [(prober: String, reason: String)]
    }

    /// - Parameter held: the alert so far, whose start and settings stay.
    func warning(_ name: Alert.Name, _ target: Target, _ title: String, _ facts: WarningFacts, continuing held: Alert?) -> Alert {
        let title: String = title.plain
        let raisedAt: String = held?.annotations.value(of: "raised_at") ?? facts.raisedAt.alertLabel
        let day: Substring = raisedAt.prefix(11)
        let since: String = "since \(facts.now.alertLabel.hasPrefix(day) ? "" : day)\(raisedAt.dropFirst(11).prefix(5)) UTC"
        var figure: String?
        let (summary, advice): (String, String)
        switch name {
        case .serverSlow:
            figure = facts.probes?.slowness
            summary = "\(title) is slow\(figure.map { ": " + $0 } ?? ""), \(since)"
            advice = "Most of its responses take too long, from most probers. The status page shows which phase is slow."
        case .serverUnreliable:
            figure = facts.probes?.failures
            summary = "\(title) is unreliable\(figure.map { ": " + $0 } ?? ""), \(since)"
            advice = "Its probes fail again and again, from most probers. The status page has the last failures."
        case .serverPartial where !facts.losses.isEmpty:
            let losses: [String] = facts.losses.map { "\($0.prober) (\(Words.reason($0.reason)))" }
            summary = "\(title) fails from prober\(losses.count == 1 ? "" : "s") \(Words.list(losses)), \(since)"
            advice = "The other probers reach it. Check the network from there, and whether the target blocks that address."
        case .serverPartial:
            summary = "\(title) is lost by some probers, \(since)"
            advice = "The others reach it, so check the network between them. The status page shows what each prober gets."
        case .serverFallback:
            summary = "\(title) \(facts.probes?.fallback ?? "is up only through a fallback")"
            advice = "Some of its users may get errors. The status page has the last result of each address."
        case .certificateEnds:
            summary = facts.probes?.expiry(of: title, at: facts.now) ?? "The certificate of \(title) expires soon, or has expired"
            advice = "Clients that verify it refuse an expired certificate. Renew it."
        default:
            summary = "\(title) is flapping"
            advice = """
                Does its service exit again and again, or does its network lose packets?
                QuorumServerDown waits until it has been down for five minutes.
                """
        }
        let severity: String = target.labels.value(of: "severity") ?? ""
        return alert(
            name, ["member": target.name, "severity": ["info", "none"].contains(severity) ? severity : "warning"],
            listed: target.labels(continuing: held),
            texts: [
                "title": title.plain, "summary": summary.plain,
                "description": figure == nil ? advice : "\(advice)\nThe figure is from prober \(member).",
                "page_url": pageURL(of: target), "raised_at": name == .serverFlapping ? nil : raisedAt,
            ])
    }

    /// It has no `member`, so the alerts about one site share a notification.
    func probersMissing(_ loss: ProberLoss, titles: [String]) -> Alert {
        alert(
            .probersMissing, ["probers": loss.probers, "severity": "critical"],
            texts: [
                "summary": "No data on \(loss.titles { titles[$0] }): \(loss.missing)".plain, "page_url": url + "/?state=unknown",
                "description": """
                The label quorum_probers is "\(loss.probers.plain)", and too few of these nodes can vote. A failure now is not noticed.
                Restore the probers, or change the label.
                """,
            ])
    }

    func serversUnwatched(_ view: ClusterHealthView) -> Alert {
        let probers: [String] = view.rows.compactMap { node, row in
            guard row.role == .voter else { return nil }
            return (row.isUp == false ? "down" : view.roster.warnings.probers[node]?.words).map { "\(row.name) is \($0)" }
        }
        let cause: String =
            view.roster.isBlind
            ? "Too few probers are ready" + (probers.isEmpty ? "." : ": \(probers.sorted().joined(separator: ", ")).")
            : "Most targets are unknown, because too few probers get a result. The log of each node says why."
        return alert(
            .serversUnwatched, ["severity": "critical"],
            texts: [
                "summary": "Cluster \(title) has no data about its targets", "page_url": url + "/",
                "description": "\(cause)\nA target that fails now is not noticed.",
            ])
    }
}

extension ProberTrouble {
    fileprivate var words: String { self == .notReady ? "not ready" : label }
}

// A majority raises a warning, and the leader may be outside it. So each figure is nil unless it supports the warning.
extension OwnProbes {
    fileprivate var slowness: String? {
        guard let median = recent.latency, let limit = thresholds.slowAbove, median > limit else { return nil }
        // Rounded up, so that it stays above the limit.
        let unit: Int64 = median < .seconds(1) ? 1 : 100
        let milliseconds: Int64 = (median.wholeNanoseconds - 1) / (unit * 1_000_000) * unit + unit
        return "median \(Self.text(milliseconds: milliseconds)), above \(Self.text(milliseconds: limit.wholeNanoseconds / 1_000_000))"
    }

    fileprivate var failures: String? {
        let failed: Int = recent.codes.count { $0 < 0 }
        guard let limit = thresholds.unreliableFailures, failed * 3 >= limit else { return nil }
        return "\(failed) of \(recent.codes.count { $0 != 0 }) probes failed"
    }

    fileprivate func expiry(of title: String, at now: WallTime) -> String? {
        guard let one = certificates?.expiring(by: thresholds, at: now) else { return nil }
        let left: Int64 = one.expiry - now.milliseconds / 1_000
        let server: String = one.host.map { "\($0), to which \(title) redirects," } ?? title
        let when: String = left > 0 ? "expires in \(Self.text(seconds: left))" : "expired \(Self.text(seconds: -left)) ago"
        return "\(one.isCA ? "A CA" : "The") certificate of \(server) \(when)"
    }

    private static func text(milliseconds: Int64) -> String {
        guard milliseconds >= 1_000 else { return "\(milliseconds) ms" }
        return milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000) s" : "\(Double(milliseconds) / 1_000) s"
    }

    static func text(seconds: Int64) -> String {
        let (unit, name): (Int64, String) = seconds >= 2 * 86_400 ? (86_400, "day") : seconds >= 7_200 ? (3_600, "hour") : (60, "minute")
        let count: Int64 = max(1, (seconds + unit / 2) / unit)
        return "\(count) \(name)\(count == 1 ? "" : "s")"
    }
}
