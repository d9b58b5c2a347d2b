import ClusterHealth
import RaftCore
import StatusDocuments

// The warnings about the cluster's own machines. Their names and labels are those of `rules/quorum.rules.yml`.
extension AlertSender {
    /// Longer than an install or a reboot, unless the operator wants quicker alerts.
    var setupWait: Duration { min(hold * 10, .seconds(300)) }

    func listHeld(_ name: String) -> Alert {
        alert(
            .listHeld, ["member": name, "severity": "warning"],
            texts: [
                "summary": "Node \(name) of cluster \(title) holds back its target list", "page_url": url + "/",
                "description": "Its file is no edit of the active list. On \(name): \(HeldListDocument.waysOut())",
            ])
    }

    func certificateEnds(_ name: String, _ certificate: String, at expiry: WallTime, now: WallTime) -> Alert {
        let found: SetupDocument.Certificate = SetupDocument.Certificate(
            member: "\(name) of cluster \(title)", certificate: certificate, expires: Timestamp(milliseconds: expiry.milliseconds),
            now: Timestamp(milliseconds: now.milliseconds))
        return alert(
            .ownCertificateEnds, ["member": name, "severity": "warning"],
            texts: ["summary": found.summary.plain, "description": SetupDocument.renewal, "page_url": url + "/"])
    }

    func alertmanagerFailing(_ alertmanager: String) -> Alert {
        alert(
            .alertmanagerFailing, ["alertmanager": alertmanager, "severity": "warning"],
            texts: [
                "summary": "Alerts of cluster \(title) fail at Alertmanager \(alertmanager)", "page_url": url + "/",
                "description": "The others still get them. `quorum-exporter status` on \(member) says why.",
            ])
    }
}
