import ClusterHealth
import Findings
import StatusDocuments

// What the cluster's own alerts about outages add to a `DueAlert`.
extension AlertSender {
    /// - Parameters:
    ///   - target: the target as it is now, which is used for the annotations.
    ///   - held: the alert that already fires, if the outage's details were reconstructed (`isAssumed`). The result keeps that alert's
    ///     labels.
    func serverDown(_ target: PublishedTarget, _ title: String, _ outage: Outage.Details, _ page: Outage.Page, held: Alert? = nil) -> Alert
    {
        let due: DueAlert = DueAlert(target, title, outage, page)
        return alert(
            due, continuing: held,
            texts: [
                "title": title.plain, "summary": due.summary.plain, "cause": due.cause.plain,
                "description": Self.advice(for: outage.lastReason ?? outage.reason, of: target), "page_url": pageURL(of: target),
                "down_since": held?.start ?? outage.since.alertLabel, "due_since": outage.dueLabel,
            ])
    }

    /// The link to a target on the status page.
    func pageURL(of target: PublishedTarget) -> String { "\(url)/?target=\(Words.percentEncoded(target.linkedName))" }

    /// - Parameter alerts: the alerts of the individual targets, newest first.
    func mostServersDown(_ alerts: [Alert], _ mass: MassFailure) -> Alert {
        let down: Int = mass.down
        let all: Int = mass.all
        var counts: [(reason: String, count: Int)] = []
        for reason in alerts.compactMap({ $0.labels.value(of: "reason") }) {
            if let known = counts.firstIndex(where: { $0.reason == reason }) {
                counts[known].count += 1
            } else {
                counts.append((reason, 1))
            }
        }
        let reasons: [String] = counts.sorted { $0.count > $1.count }.prefix(3).map { "\(Words.reason($0.reason)) (\($0.count))" }
        let some: [String] = alerts.prefix(5).compactMap { $0.annotations.value(of: "title") }
        return alert(
            DueAlert(mass),
            texts: [
                "summary": "\(down == all ? "All" : "\(down) of") \(all) targets of cluster \(title) are down",
                "description": """
                A common cause is likely: a shared uplink of the probers, power, or DNS.
                First causes: \(reasons.joined(separator: ", ")). Some of them: \(some.joined(separator: ", ")).
                """, "page_url": url + "/?state=down",
            ])
    }

    func nodeDown(_ member: Target, _ outage: Outage.Details, since: String, standing: ClusterStanding?, isBack: Bool = false) -> Alert {
        let due: DueAlert = DueAlert(member: member.name, outage, isBack: isBack)
        let risk: String? = standing.map(\.tolerance).map { tolerance in
            tolerance == 0
                ? "The failure tolerance is 0: if one more voter fails, the quorum is lost."
                : "\(tolerance) more \(tolerance == 1 ? "voter" : "voters") may fail before the quorum is lost."
        }
        let process: ProcessAdvice = ProcessAdvice(address: member.address, container: container(of: member.name))
        let advice: String =
            switch standing?[member.name]?.remedy {
            case .wait where isBack:
                """
                It runs, and will soon count as up, unless it fails again.
                \(process.whetherItExited) If not, check its network.
                """
            case .connect(let others): "It runs, but cannot reach \(Words.list(others)).\n\(Words.connectionAdvice)"
            case .rejoin:
                """
                It runs without its old store. \(Words.storeCheck(of: [member.name]))
                Only if the store is gone, run `quorum-exporter members remove \(member.name)`. It then joins again, if it has \
                --cluster.join. Without a quorum, follow `quorum-exporter status` first.
                """
            case .heal: standing?.healingText ?? ""
            case .start, .wait, .promote, nil: process.whyItDoesNotRun
            }
        return alert(
            due,
            texts: [
                "down_since": since.isEmpty ? outage.since.alertLabel : since, "due_since": outage.dueLabel,
                "summary": "Member \(member.name) of cluster \(title) is down\(due.cause.isEmpty ? "" : ": ")\(due.cause)",
                "description": ["Its address is \(member.address).", risk, advice].compactMap(\.self).joined(separator: "\n"),
            ]
        ).identified(by: since)
    }

    static func advice(for reason: String, of target: PublishedTarget) -> String {
        if let advice = CauseRow.ofTarget(reason).advice { return advice }
        let causes: [Target.Check] =
            switch reason {
            case _ where reason.hasPrefix("status "): [.status]
            case "body mismatch": [.body, .forbiddenBody]
            case "record mismatch", "no record": Target.Check.ofDNS
            default: reason.contains("JSON") ? [.json] : []
            }
        let checks: [String] = target.checks.filter { $0.check.map(causes.contains) == true }.map {
            "\($0.name): \($0.value)".plain
        }
        guard !checks.isEmpty else { return "The log of the service says why." }
        return (["The status page shows what was found. The list expects:"] + checks).joined(separator: "\n")
    }
}

extension Outage.Details {
    /// The annotation `due_since`.
    fileprivate var dueLabel: String? { isAssumed ? nil : page?.dueAt.alertLabel }
}
