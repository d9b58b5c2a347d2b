import Alerting
import ClusterHealth
import Diagnostics
import ExporterConfiguration
import Exposition
import Foundation
import Logging
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import StatusPage
import TestSupport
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
        let remark: Remark = Remark(kind == .advice ? .advice : .finding, at: Remark.Place("targets.yml", line: 3, column: 7), Self.secret)
        return try #require(Finding(kind, of: subject, remarks: [remark], names: ["b", "c"]))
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

    /// The command's own exit codes and JSON are in `test_strict_check.py`.
    @Test func eachKindAboutFilesIsFoundByCheckConfigAndGoesAgain() throws {
        let good: [String: String] = [
            "watch.file": "- {targets: ['db:1'], labels: {module: tcp_connect, team: db}}", "probe.config-file": Self.modules,
            "maintenance.file": Self.windows(team: "db"),
        ]
        let faults: [FindingKind: [String: String]] = [
            .listRefused: ["watch.file": "- target: [x]"], .moduleFileRefused: ["probe.config-file": "modules: ["],
            .maintenanceFileRefused: ["maintenance.file": "windows: ["], .windowIgnored: ["maintenance.file": Self.windows(team: "web")],
            .targetsUnknown: ["watch.file": "- {targets: ['db:1'], labels: {module: nmed, team: db}}"],
            .entryIgnored: ["watch.file": "- {targets: ['db:1'], labels: {module: tcp_connect, team: db, quorum_public: x}}"],
            .labelIgnored: ["watch.file": "- {targets: ['db:1'], labels: {module: tcp_connect, team: db, quorum_depends_on: x}}"],
        ]
        let needingACluster: [FindingKind] = [.listHeld, .proberUnknown]
        for kind in FindingKind.allCases where !needingACluster.contains(kind) {
            guard try example(kind).row.isAboutFiles else { continue }
            let fault: [String: String] = try #require(faults[kind], "\(kind) has no example")
            let found: [FindingKind] = try checked(good.merging(fault) { $1 })
            #expect(found == [kind])
        }
        let repaired: [FindingKind] = try checked(good)
        #expect(repaired == [])
    }

    private static let modules: String = "modules: {tcp_connect: {prober: tcp}}"

    private static func windows(team: String) -> String {
        "windows: [{reason: patching, labels: {team: \(team)}, time_intervals: [{weekdays: [monday], location: UTC}]}]"
    }

    /// The kinds about files that `check-config` finds with these contents, each under the key of its option.
    private func checked(_ files: [String: String]) throws -> [FindingKind] {
        try withTemporaryFolder { (folder: URL) throws -> [FindingKind] in
            var arguments: [String] = []
            for (key, text) in files {
                let file: URL = folder.appending(path: key + ".yml")
                try text.write(to: file, atomically: false, encoding: .utf8)
                arguments.append("--\(key)=\(file.path)")
            }
            let configuration: NodeConfiguration = try NodeConfiguration.load(arguments: arguments, environment: [:], hostName: "box")
            return Exporter.reportOnFiles(of: configuration).findings.filter(\.row.isAboutFiles).map(\.kind)
        }
    }

    private func walk(_ finding: Finding, _ pages: LonePages) async throws {
        let (detectorLog, log) = (LogLines(), LogLines())
        let detector = FindingBoard(member: "b", logger: detectorLog.informed)
        let source = pages.facts.replacing(findings: FindingBoard(member: testedNode.name, logger: log.informed))
        var snapshot = pages.driver.snapshot
        var sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a")
        sender.sendsWarnings = true
        var rules = AlertRules(sender)

        func outlets(at seconds: UInt64) async throws -> [String] {
            (snapshot.view, snapshot.caughtUp) = (try view(detector.reported, at: seconds * 1_000), true)
            source.findings.follow(snapshot, atMilliseconds: seconds * 1_000)
            rules.evaluate(ViewReading(snapshot.view))
            var status = pages.documents.status(snapshot, versions: [:], isReady: true, isServing: true)
            // The lone node's own tolerance of 0 would be the headline of three members.
            (status.tolerance, status.failureTolerance) = (nil, 1)
            status.conclude(source.findings.tracker, view: pages.documents.view(snapshot), isStarting: false)
            let families = Catalog.nodeFamilies(await source.facts(snapshot, servesView: true))
            func isExported(_ name: String) -> Bool {
                families.contains { if $0.name == name, case .gauge(let samples) = $0.points { !samples.isEmpty } else { false } }
            }
            let title: String = finding.kind == .memberBehind ? "1 of 3 members lacks recent data: b." : finding.row.title
            let seen: KeyValuePairs<String, Bool> = [
                "log": log.all.last.map { $0.contains(finding.phrase) && !$0.contains("resolved") } ?? false,
                "headline": status.headline?.title == title, "API": status.findings?.map(\.kind) == [finding.kind.rawValue],
                "gauge": isExported("quorum_finding"), "alert": rules.firing.map { $0.labels["alertname"] } == [finding.row.alert],
                "rule": isExported("quorum_finding_due"),
            ]
            return seen.filter(\.value).map(\.key)
        }

        detector.report([finding], from: "test")
        #expect(detectorLog.all.count { $0.contains(Self.secret) } == 1, "\(finding.kind)")
        let early = try await outlets(at: 1)
        #expect(early.contains("alert") == [.replicaDiverged, .historyReplaced].contains(finding.kind), "\(finding.kind) has a hold")
        let isOnlyShown = [.filesOutdated, .listSuperseded, .labelsWaiting, .connectionTableSmall].contains(finding.kind)
        let alerting = isOnlyShown ? [] : finding.row.alert == "QuorumFinding" ? ["alert", "rule"] : ["alert"]
        let lasting = try await outlets(at: 4_000)
        #expect(lasting == (finding.kind == .advice ? [] : ["log", "headline", "API", "gauge"] + alerting), "\(finding.kind)")
        let withoutView: NodeFacts = await source.facts(snapshot, servesView: false, isStale: true)
        #expect(withoutView.findings.isEmpty != finding.row.outlastsMember, "\(finding.kind) in a stale view")
        #expect(rules.firing.allSatisfy { $0.isLasting }, "\(finding.kind)")
        #expect(RunbookPage.html.contains("id=\"\(finding.kind.runbook.lowercased())\""), "\(finding.kind) has a runbook")
        detector.report([], from: "test")
        #expect(try await outlets(at: 4_200) == [], "\(finding.kind)")
    }
}
