import Exposition
import Findings

extension Catalog {
    static let findings: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_finding", help: "A lasting problem of the monitoring on any node, with the number of its targets, entries or errors",
            .by("kind", "subject") { $0.findings.map { ([$0.kind.rawValue, $0.subject], $0.count) } }),
        .gauge(
            "quorum_finding_due",
            help: "1 for a finding that has outlasted its hold and that no other alert explains; QuorumFinding reads it",
            .by("kind", "subject", "finding", "member", "summary") { facts in
                facts.dueFindings.filter { $0.row.alert == FindingRow.sharedAlert }.map {
                    ([$0.kind.rawValue, $0.subject, $0.key, $0.member, $0.phrase], true)
                }
            }),
        .gauge(
            "quorum_alert_findings_enabled",
            help: "Whether --alert.warnings covers all findings, which needs version 0.5.0 on all members", .value { $0.postsFindings }),
    ]
}
