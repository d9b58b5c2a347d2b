import Exposition
import Findings

extension Catalog {
    static let findings: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_finding", help: "A lasting problem of the monitoring on any node; the value counts its targets, entries or errors",
            .by("kind", "subject") { $0.findings.map { ([$0.kind.rawValue, $0.subject], $0.count) } }),
        .gauge(
            "quorum_finding_due",
            help: "1 for a problem of the monitoring that has lasted long enough for QuorumFinding and that no other alert explains",
            .by("kind", "subject", "finding", "member", "summary") { facts in
                facts.dueFindings.filter { $0.row.alert == FindingRow.sharedAlert }.map {
                    ([$0.kind.rawValue, $0.subject, $0.key, $0.member, $0.phrase], true)
                }
            }),
        .gauge(
            "quorum_alert_findings_enabled",
            help: "Whether the cluster posts its warnings and findings, as it does unless --alert.warnings is false",
            .value { $0.postsWarnings }),
    ]
}
