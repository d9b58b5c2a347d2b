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

    private let key = "9aa3d95b3bc440fa88ea12eaa4456161"
    private var keyed: String { "https://rpc.example/v3/\(key)" }

    private func loaded(_ text: String) throws -> LoadedTargets {
        let folder = try ListFolder()
        try folder.write(text, to: "a.yml")
        return try WatchFiles(patterns: [folder.path("a.yml")]).read()
    }

    @Test func aKeyInThePathLeavesTheNameAndTheLabelsThatRepeatIt() throws {
        let runbook = "https://docs.example/d/\(key)?key=OPS"
        let reading = try loaded(
            """
            - {targets: ['\(keyed)'], labels: {runbook: '\(runbook)'}}
            - {targets: ['\(keyed)1'], labels: {member: rpc, instance: '\(keyed)1', quorum_depends_on: '\(keyed)'}}
            """)
        let targets = reading.list.targets
        let start = "https://rpc.example/v3/xxxxx#"
        #expect(targets[0].name.hasPrefix(start) && targets[0].label("runbook") == runbook)
        #expect(targets[1].label("instance")?.hasPrefix(start) == true && targets[1].parentName == targets[0].name)
        #expect(reading.list.namesPublishingASecret.isEmpty && reading.list.maskingSecrets() == nil)
        let former = try #require(reading.formerLists.first)
        #expect(former.targets[0].label("runbook")?.contains("key=xxxxx#") == true && former.namesPublishingASecret == [keyed, "rpc"])
    }

    @Test func aMemberKeepsItsPathUnlessAnExportHasGeneratedIt() throws {
        let kept = try loaded("- {targets: ['\(keyed)'], labels: {member: '\(keyed)'}}")
        #expect(kept.list.targets.map(\.name) == [keyed] && kept.list.maskingSecrets() == nil && kept.list.namesPublishingASecret.isEmpty)
        #expect(try kept.formerLists == loaded("- targets: ['\(keyed)']").formerLists)
        #expect(try loaded(ListExport(kept.list.targets, modules: .builtIn).yaml).list == kept.list)
        #expect(try read("- {targets: [db], labels: {member: prod/\(key)}}").targets.map(\.labels) == [[]])

        let both = try loaded("- targets: ['\(keyed)?token=a']")
        let formerName = try #require(both.formerLists.first).targets[0].name
        #expect(try loaded("- {targets: ['\(keyed)?token=a'], labels: {member: '\(formerName)'}}").list == both.list)
        for name in [formerName, keyed + "?token=a"] { #expect(MaintenancePlan.Subject.target(name).covers(both.list.targets[0])) }
    }

    /// Replicas of the last release find a parent by its new mask only for an import.
    @Test(arguments: [true, false], [true, false])
    func aChildFindsItsParentByAMaskOnlyIfAnImportHasMadeIt(isParentMasked: Bool, isParentImported: Bool) {
        func findsParent(at address: String) -> Bool {
            var parent = Target(name: isParentMasked ? address.published : address, address: address)
            let label = Target.Label(name: Dependencies.label, value: isParentMasked ? address : address.published)
            var child = Target(name: "child", address: "a:1", labels: [label])
            if isParentImported { parent.source = "job" } else { child.source = "job" }
            return Dependencies([parent, child]).parent(of: 1) == 0
        }
        #expect(findsParent(at: keyed) == (isParentMasked == isParentImported))
        #expect(!findsParent(at: "https://a/?token=abc"), "version 2.0 masks this too")
    }

    @Test func aPlanCoversAMaskedNameAndNoOtherKey() {
        let names = [keyed, keyed.published, (keyed + "1").published, "https://rpc.example/v3/xxxx", "db"]
        let covered = names.filter { MaintenancePlan.Subject.target(keyed).covers(Target(name: $0, address: "a:1")) }
        #expect(covered == [keyed, keyed.published])
    }

    @Test func anExportKeepsTheFilesSecretsOrNamesTheLabelThatWouldLoseOne() throws {
        let file = (0..<50).map { "- {targets: ['\(keyed)\($0)'], labels: {hook: 'https://a/?token=t\($0)x'}}\n" }.joined()
        let list = try loaded(file).list
        func export(over text: String, _ list: TargetList) -> ListExport {
            ListExport(list.targets, modules: .builtIn, replacing: ReplacedFile(Array(text.utf8), isJSON: false))
        }
        let same = export(over: file, list)
        #expect(same.lostLabel == nil && same.maskedLabels.isEmpty && same.inexact.isEmpty)
        #expect(try loaded(same.yaml).formerLists.last == loaded(file).formerLists.last, "each target has its own secret")
        #expect(export(over: file.replacing("=t0x", with: "=new"), list).lostLabel == "hook")
        #expect(export(over: file + "]", list).lostLabel == "hook")
        let fresh = export(over: "[]", list)
        #expect(fresh.lostLabel == nil && fresh.maskedLabels == ["hook"])
        #expect(try loaded(fresh.yaml).list == list)

        let link = "- {targets: [db], labels: {runbook: 'https://wiki/view?key=OPS'}}"
        let stored = try #require(try loaded(link).formerLists.first)
        #expect(export(over: link, stored).yaml.contains("?key=OPS"))
    }

    @Test func anExportNamesEachLabelThatHasOnlyAMask() throws {
        let file = "- {targets: [db, web], labels: {dash: 'https://a/?token=S', runbook: 'https://wiki/view?key=OPS'}}"
        let stored = try #require(try loaded(file).formerLists.first)
        #expect(ListExport(stored.targets, modules: .builtIn).maskedLabels == ["dash", "runbook"])
    }

    @Test(arguments: ["#/share/", "?authKey=S&x=1#", "?token=S#"])
    func aKeyInTheFragmentLeavesTheName(before: String) throws {
        let url = "http://h.example/\(before)\(key)"
        let file = "- {targets: ['\(url)', '\(url)1']}\n- {targets: ['\(url)'], labels: {module: icmp}}"
        let reading = try loaded(file)
        let list = reading.list
        let names = list.targets.map(\.name)
        #expect(Set(names) == [url.published, url.published + "#icmp", (url + "1").published] && !names.joined().contains(key))
        #expect(list.maskingSecrets() == nil && list.targets.count(where: MaintenancePlan.Subject.target(url).covers) == 1)
        #expect(try loaded(ListExport(list.targets, modules: .builtIn).yaml).list == list)
        let replacement = ListExport(list.targets, modules: .builtIn, replacing: ReplacedFile(Array(file.utf8), isJSON: false)).yaml
        #expect(try loaded(replacement).list == list && [url, url + "1"].allSatisfy { replacement.contains("\"\($0)\"") })

        let former = try #require(reading.formerLists.first)
        #expect(former.namesPublishingASecret.count == 3)
        #expect(Set(former.targets.map { MaskedName.outline(of: $0.name) }) == Set(names.map(MaskedName.outline)))
        let exported = try loaded(ListExport(former.targets, modules: .builtIn).yaml).list
        #expect(exported.targets.count == 3 && !exported.targets.contains { $0.name.contains(key) })
    }

    @Test(arguments: ["module: icmp", "team: shop", "member: app"])
    func anExportKeepsTheFragmentOfATargetWithAnotherName(label: String) throws {
        let url = "http://h.example/#/share/\(key)"
        var file = "- {targets: ['\(url)'], labels: {team: lab}}\n- {targets: ['\(url)'], labels: {\(label)}}"
        let list = try loaded(file).list
        for _ in 1...2 {
            file = ListExport(list.targets, modules: .builtIn, replacing: ReplacedFile(Array(file.utf8), isJSON: false)).yaml
            #expect(try loaded(file).list == list && file.ranges(of: "targets: [\"\(url)\"]").count == 2, "\(file)")
        }
    }

    @Test(arguments: ["http://h.example/", "http://h.example/?token=S"])
    func aTeamIsNoKey(url: String) throws {
        let teams = ["PlatformEngineering2024", "PlatformEngineering2025"]
        let list = try loaded(teams.map { "- {targets: ['\(url)'], labels: {team: \($0)}}\n" }.joined()).list
        #expect(list.targets.count == 2 && list.targets[1].name.hasSuffix("#" + teams[1]) && list.namesPublishingASecret.isEmpty)
        let selected = [url, "\(url)#\(teams[1])", "\(url)#\(teams[0])"].map { list.targets.map(MaintenancePlan.Subject.target($0).covers) }
        #expect(selected == [[true, false], [false, true], [false, false]])
    }
}
