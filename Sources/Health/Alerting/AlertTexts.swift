import ClusterHealth
import Redaction
import StatusDocuments

// The labels and texts of the alerts about the view, in the words of `rules/quorum.rules.yml`.
extension AlertSender {
    /// - Parameters:
    ///   - target: as it is now, for the texts.
    ///   - held: the alert that fires about an assumed outage. It keeps the labels that an earlier version has given it.
    func serverDown(_ target: Target, _ title: String, _ outage: Outage.Details, _ page: Outage.Page, held: Alert? = nil) -> Alert {
        func label(_ name: String, _ own: String) -> String { held?.labels[name] ?? own }
        let reason: String = label("reason", outage.reason)
        let (cause, advice): (String, String) = Self.words(for: reason, of: target)
        let severity: String = page.subject.labels.value(of: "severity") ?? ""
        return alert(
            .serverDown,
            [
                "member": page.subject.name, "address": label("address", Redaction.text(page.subject.address)), "reason": reason,
                "since": label("since", page.since.alertLabel), "incident": label("incident", outage.incident.alertLabel),
                "severity": severity.isEmpty ? "critical" : severity,
            ], listed: page.subject.labels(continuing: held),
            texts: [
                "title": title.plain, "summary": Self.summary(title, at: target.address, cause: cause),
                "cause": cause, "description": advice, "page_url": pageURL(of: target),
                "down_since": held?.start ?? outage.since.alertLabel, "due_since": outage.dueLabel,
            ])
    }

    /// The target's part of the status page. A target without a name of its own is named by its URL, which may have a token.
    func pageURL(of target: Target) -> String { "\(url)/?target=\(Words.percentEncoded(Redaction.text(target.name)))" }

    /// - Parameter written: the target's present address. The label keeps the one that the outage began at.
    static func summary(_ title: String, at written: String, cause: String) -> String {
        let address: String = Redaction.text(written)
        let isAddress: Bool = title.contains("://") || title == address || title.hasPrefix(address + " (")
        return "\(isAddress ? title : "\(title) at \(address)") is down: \(cause)".plain
    }

    /// - Parameter alerts: of the single targets, the newest first.
    func mostServersDown(_ alerts: [Alert], _ mass: MassFailure) -> Alert {
        let (down, all): (Int, Int) = (mass.down, mass.all)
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
            .mostServersDown, ["incident": mass.incident.alertLabel, "severity": mass.isCritical ? "critical" : "warning"],
            texts: [
                "summary": "\(down == all ? "All" : "\(down) of") \(all) targets of cluster \(title) are down",
                "description": """
                A common cause is likely: a shared uplink of the probers, power, or DNS.
                First causes: \(reasons.joined(separator: ", ")). Some of them: \(some.joined(separator: ", ")).
                """, "page_url": url + "/?state=down",
            ])
    }

    func nodeDown(_ member: Target, _ outage: Outage.Details, since: String, tolerance: Int) -> Alert {
        let cause: String =
            switch DownReason.allCases.first(where: { $0.label == outage.lastReason ?? outage.reason }) {
            case .refused: ": connection refused"
            case .silent: ": heartbeats timed out"
            case .closed: ": its connections closed"
            case .stopped: ": it was shut down"
            case nil: ""
            }
        let risk: String =
            tolerance == 0
            ? "The failure tolerance is 0: if one more voter fails, the quorum is lost."
            : "\(tolerance) more \(tolerance == 1 ? "voter" : "voters") may fail before the quorum is lost."
        return alert(
            .nodeDown, ["member": member.name, "since": since, "severity": "critical"],
            texts: [
                "down_since": since.isEmpty ? outage.since.alertLabel : since, "due_since": outage.dueLabel,
                "summary": "Member \(member.name) of cluster \(title) is down\(cause)",
                "description": """
                Its address is \(member.address).
                \(risk)
                If its machine runs, `journalctl -u quorum-exporter` there says why the process exited.
                `systemctl restart quorum-exporter` starts it, also when it hangs. It catches up unless its disk was replaced.
                """,
            ])
    }

    static func words(for reason: String, of target: Target) -> (cause: String, advice: String) {
        let log: String = "The log of the service says why."
        let causes: [Target.Check] =
            reason.hasPrefix("status ")
            ? [.status] : reason == "body mismatch" ? [.body, .forbiddenBody] : reason.contains("JSON") ? [.json] : []
        let checks: [String] = target.labels.filter { $0.check.map(causes.contains) == true }.map {
            "\($0.name): \(Redaction.text($0.value))".plain
        }
        let advice: String =
            checks.isEmpty ? log : (["The status page shows what was found. The list expects:"] + checks).joined(separator: "\n")
        return switch reason {
        case "silent": ("the probe timed out", "Check the machine and the network, including a shared uplink of the probers.")
        case "refused": ("connection refused", "Start the service.")
        case "closed": ("connection closed without a response", log)
        case "unreachable": ("no route to host", "Check the routes and the network, including a shared uplink of the probers.")
        case "name not found": ("its DNS name does not exist", "Check the name in the list, and then DNS.")
        case "name server silent": ("the DNS lookup failed", "Check the DNS resolvers of the nodes.")
        case "certificate":
            (
                "its certificate is not valid",
                "Renew it, correct the address in the list, or install its CA on the nodes.\n`curl` on a node says which."
            )
        case "no HTTP": ("its response is not HTTP", "Check the address in the list.")
        default: (reason.hasPrefix("status ") ? "it responds with \(reason)" : reason, advice)
        }
    }
}

extension Outage.Details {
    /// The annotation `due_since`.
    fileprivate var dueLabel: String? { isAssumed ? nil : page?.dueAt.alertLabel }
}
