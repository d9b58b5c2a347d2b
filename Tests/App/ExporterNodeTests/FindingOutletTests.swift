import Alerting
import ClusterHealth
import Exposition
import Logging
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import Testing
import WireFormat

@testable import ExporterNode
@testable import Findings
@testable import ViewDocuments

@Suite(.idlePool, .timeLimit(.minutes(5))) struct FindingOutletTests {
    private static let secret = "hunter2"

    private func example(_ kind: FindingKind) throws -> Finding {
        let subject =
            switch kind.row.scope {
            case .cluster: ""
            case .member: "b"
            case .link: "b,c"
            case .source, .alertmanager: "http://server:9090"
            case .cause: "module"
            }
        return try #require(Finding(kind, of: subject, lines: ["targets.yml:3:7: \(Self.secret)"], names: ["b", "c"]))
    }

    /// The view once b's sample has gone over the wire.
    private func view(_ reported: [ReportedFinding], at milliseconds: UInt64) throws -> ClusterHealthView {
        var rows = NodeMap<MemberRow>()
        for (id, name) in [(testedNode.id, testedNode.name), (NodeID(902), "b"), (NodeID(903), "c")] {
            var row = MemberRow(name: name, role: .voter, address: "\(name):10311", webURL: "")
            var sample = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "")
            (sample.findings, sample.reachesAlertmanager, sample.setup.isListHeld) = (name == "b" ? reported : [], true, false)
            let bytes = AttachmentCoding.encode(HealthAttachment(sample: sample))
            #expect(!String(decoding: bytes, as: UTF8.self).contains(Self.secret))
            (row.state, row.isUp, row.sample) = (.up, true, try AttachmentCoding.decode(bytes).sample)
            rows[id] = row
        }
        let members = rows.map { Membership.Member(id: $0, name: $1.name, role: .voter, address: $1.address, webURL: "") }
        return ClusterHealthView(
            membership: Membership(clusterID: ClusterID(high: 1, low: 1), members: members), rows: rows,
            clusterTime: ClusterTime(milliseconds: milliseconds), wallTime: WallTime(milliseconds: 1), transitions: [])
    }

    @Test func eachKindThatOneNodeReportsAppearsInEveryOutletOfAnotherAndGoesAgain() async throws {
        try await withLonePages { pages in
            for kind in FindingKind.allCases { try await walk(try example(kind), pages) }
        }
    }

    private func walk(_ finding: Finding, _ pages: LonePages) async throws {
        let (detectorLog, log) = (LogLines(), LogLines())
        let detector = FindingBoard(member: "b", logger: detectorLog.informed)
        var (source, snapshot) = (pages.facts, pages.driver.snapshot)
        source.findings = FindingBoard(member: testedNode.name, logger: log.informed)
        var sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a")
        sender.sendsWarnings = true
        var rules = AlertRules(sender)

        func outlets(at seconds: UInt64) async throws -> [String] {
            (snapshot.view, snapshot.caughtUp) = (try view(detector.reported, at: seconds * 1_000), true)
            source.findings.follow(snapshot, atMilliseconds: seconds * 1_000)
            rules.evaluate(snapshot.view, titles: [])
            var status = pages.documents.status(snapshot, versions: [:], isReady: true, isServing: true)
            status.conclude(source.findings.tracker, view: pages.documents.view(snapshot), isStarting: false)
            let families = Catalog.nodeFamilies(await source.facts(snapshot, servesView: true))
            func isExported(_ name: String) -> Bool {
                families.contains { if $0.name == name, case .gauge(let samples) = $0.points { !samples.isEmpty } else { false } }
            }
            let seen: KeyValuePairs<String, Bool> = [
                "log": log.all.last.map { $0.contains(finding.phrase) && !$0.contains("resolved") } ?? false,
                "headline": status.headline?.title == finding.row.title, "API": status.findings?.map(\.kind) == [finding.kind.rawValue],
                "gauge": isExported("quorum_finding"), "alert": rules.firing.map { $0.labels["alertname"] } == [finding.row.alert],
                "rule": isExported("quorum_finding_due"),
            ]
            return seen.filter(\.value).map(\.key)
        }

        detector.report([finding], from: "test")
        #expect(detectorLog.all.count { $0.contains(Self.secret) } == 1, "\(finding.kind)")
        let early = try await outlets(at: 1)
        #expect(early.contains("alert") == (finding.kind == .replicaDiverged), "\(finding.kind) has a hold")
        let isOnlyShown = [.filesOutdated, .listSuperseded, .labelsWaiting].contains(finding.kind)
        let alerting = isOnlyShown ? [] : finding.row.alert == "QuorumFinding" ? ["alert", "rule"] : ["alert"]
        let lasting = try await outlets(at: 4_000)
        #expect(lasting == (finding.kind == .advice ? [] : ["log", "headline", "API", "gauge"] + alerting), "\(finding.kind)")
        #expect(rules.firing.allSatisfy { $0.isLasting }, "\(finding.kind)")
        #expect(RunbookPage.html.contains("id=\"\(finding.kind.runbook.lowercased())\""), "\(finding.kind) has a runbook")
        detector.report([], from: "test")
        #expect(try await outlets(at: 4_200) == [], "\(finding.kind)")
    }
}
