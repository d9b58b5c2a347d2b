import ClusterHealth
import Exposition
import Findings
import MetricCatalog
import RaftCore
import TestSupport
import Testing

/// A node's series, made by the exporter's own catalog.
extension World {
    struct Exposed {
        var name: String
        var labels: [(name: String, value: String)] = []
        var value: Int

        subscript(label: String) -> String? { labels.first { $0.name == label }?.value }
    }

    /// Every label that the exporter uses itself, and that a scrape job may set too.
    static let collidingLabels: [String: String] = Dictionary(
        Catalog.all.flatMap { $0.labels + $0.targetLabels }.filter { $0 != "member" }.map { ($0, "scraped") }
    ) { $1 }

    /// Other metrics would only slow promtool down.
    private static let readByRules: Set<String> = Set(
        ((try? Repository.text("rules/quorum.rules.yml")) ?? "").split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))

    func exposition(of node: Node) throws -> [Exposed] {
        var series: [Exposed] = Self.series(of: Catalog.nodeFamilies(facts(of: node))).filter { node.further[$0.name] == nil }
        for (name, value) in node.further {
            let labels: [String] = try #require(Catalog.all.first { $0.name == name }, "no metric is called \(name)").labels
            series.append(Exposed(name: name, labels: labels.filter { $0 != "member" }.map { ($0, "some") }, value: value))
        }
        guard node.servesView, let seen = node.view else { return series.filter { !lacks.contains($0.name) } }
        series += Self.series(of: Catalog.viewFamilies(try facts(of: seen, on: node)))
        // Most worlds keep no history from which a wait could follow, so their timelines name it.
        series.removeAll { $0.name == "quorum_alert_due" && seen.waits[$0["member"] ?? ""] != nil }
        return series.filter { !lacks.contains($0.name) }
    }

    private func facts(of node: Node) -> NodeFacts {
        let membership: Membership = membership(node.knows)
        let index: LogIndex = LogIndex(UInt64(node.applied))
        let leader: Node? = nodes.first { $0.isLeader && $0.term == node.term }
        let status: RaftStatus = RaftStatus(
            id: Self.id(of: node, among: node.knows), term: Term(UInt64(node.term)), role: node.isLeader ? .leader : .follower,
            leader: node.hasLeader ? leader.map { Self.id(of: $0, among: node.knows) } ?? NodeID(98) : nil, commitIndex: index,
            lastLogIndex: index, firstLogIndex: LogIndex(1), snapshotIndex: .zero, membership: membership,
            failureTolerance: node.servesView ? node.view?.failureTolerance : nil, counters: RaftStatus.Counters(), proposalsPending: 0,
            progress: NodeMap())
        var facts: NodeFacts = NodeFacts(
            version: "1.0.0", swiftVersion: "6", member: node.replaces ?? node.name, isReady: true,
            clusterName: "c", status: status, appliedIndex: index, membership: membership, roundTime: Self.wall(node.roundAt),
            servesView: node.servesView)
        facts.webURL = "http://\(node.name):10310"
        facts.findings = findings.shown
        facts.targetProbes = NodeFacts.TargetProbeFacts(
            results: [NodeFacts.LabelledCount(label: "none", count: UInt64(node.probesWithoutResult))], late: 0)
        return facts
    }

    private func facts(of seen: View, on node: Node) throws -> ViewFacts {
        let (view, titles): (ClusterHealthView, [String]) = try view(seen, of: node.knows, at: seen.wall, after: seen.former)
        let tracking: ViewFacts.LeaderTracking = ViewFacts.LeaderTracking(leader: Self.id(of: node, among: node.knows))
        var facts: ViewFacts = ViewFacts(
            ViewReading(view, titles: titles), term: Term(UInt64(seen.term)), index: LogIndex(UInt64(node.applied)), tracking: tracking)
        facts.isProbed = { _ in node.probesWithoutResult > 0 }
        facts.decisions.dueFindings = findings.due
        facts.decisions.url = "http://\(node.name):10310"
        facts.decisions.delivers = node.further["quorum_alerts_delivering"] == 1
        facts.decisions.sendsWarnings = node.further["quorum_alert_warnings_enabled"] == 1
        return facts
    }

    private static func series(of families: [MetricFamily]) -> [Exposed] {
        families.flatMap { family -> [Exposed] in
            guard readByRules.contains(family.name) else { return [] }
            switch family.points {
            case .counter(let samples), .gauge(let samples), .info(let samples):
                return samples.map { Exposed(name: family.name, labels: $0.labels.pairs, value: whole($0.value)) }
            case .histogram: return []
            }
        }
    }

    private static func whole(_ value: MetricValue) -> Int {
        switch value {
        case .unsigned(let number): Int(number)
        case .signed(let number): Int(number)
        case .decimal(let digits, let places): (0..<places).reduce(Int(digits)) { number, _ in number / 10 }
        case .double(let number): Int(number)
        }
    }

    private static func id(of node: Node, among members: [Member]) -> NodeID {
        NodeID(members.firstIndex { $0.name == node.replaces ?? node.name }.map { UInt64($0 + 1) } ?? 99)
    }

    private static func wall(_ seconds: Int) -> WallTime { WallTime(milliseconds: Int64(seconds) * 1_000) }
}
