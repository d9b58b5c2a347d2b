import ClusterHealth
import RaftCore
import Testing

@testable import WatchList

/// Names and labels are published, so the reader masks the secrets in them.
@Suite struct MaskingTests {
    private let url = "https://shop.example/health?token=hush&full=1"

    @Test func onlyTheAddressAndTheChecksKeepTheSecret() throws {
        let reading = try read(
            """
            - targets: ["\(url)"]
              labels: {instance: "\(url)", quorum_body: "next?token=kept", team: web}
            - targets: ["\(url)"]
              labels: {module: icmp, quorum_depends_on: "\(url)"}
            - targets: [db]
              labels: {quorum_depends_on: "\(url)#icmp"}
            """)
        let name = try #require(reading.names.first { $0.wholeMatch(of: /https:.*token=xxxxx&full=1#[0-9a-f]{1,4}/) != nil })
        #expect(reading.names == ["db", name, name + "#icmp"])
        #expect(reading.addresses == ["db:80", url, "shop.example"])
        #expect(reading.targets[1].labels.map(\.value) == [name, "next?token=kept", "web"])
        #expect(Dependencies(reading.targets).ancestors(of: 0) == [2, 1])
        #expect(TargetList(reading.targets).maskingSecrets() == nil)
    }

    /// So many checksums of 16 bits collide.
    @Test func targetsThatDifferOnlyInTheirTokensStayApart() throws {
        var random = RandomSource(seed: 1)
        let urls = (0..<1_500).map { _ in "http://a/?token=\(random.number(below: 1 << 60))" }
        let groups = urls.map {
            "- {targets: ['\($0)']}\n- {targets: [db], labels: {member: 'db\($0.suffix(12))', quorum_depends_on: '\($0)'}}\n"
        }
        let targets = try read(groups.joined()).targets
        #expect(targets.count == 3_000 && targets.contains { $0.name.firstMatch(of: /#[0-9a-f]{5}/) != nil })
        #expect(try read(groups.reversed().joined()).targets == targets)
        let dependencies = Dependencies(targets)
        for (position, child) in targets.enumerated() where child.name.hasPrefix("db") {
            let parent = targets[try #require(dependencies.parent(of: position))]
            #expect(parent.address.hasSuffix(child.name.dropFirst(2)))
            #expect(TargetSelector([Target.Label(name: "member", value: parent.address)]).matches(parent))
        }
    }

    @Test func aSelectorWithTheFullURLMatchesOnlyItsTarget() throws {
        let other = url.replacing("hush", with: "other")
        let targets = try read([url, other].map { "- {targets: ['\($0)'], labels: {site: '\($0)'}}\n" }.joined()).targets
        let subjects: [MaintenancePlan.Subject] = [.target(url)] + ["member", "site"].map { .labels([Target.Label(name: $0, value: url)]) }
        for subject in subjects { #expect(targets.filter(subject.covers).map(\.address) == [url]) }
    }

    @Test func anExportKeepsTheMaskedName() throws {
        let targets = try read("- targets: ['\(url)']").targets
        let export = ListExport(targets, modules: .builtIn)
        #expect(try export.inexact.isEmpty && read(export.yaml).targets == targets)
    }
}
