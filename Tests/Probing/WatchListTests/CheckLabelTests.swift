import ClusterHealth
import Testing

@testable import WatchList

@Suite struct CheckLabelTests {
    private func group(_ labels: String) throws -> Reading { try read("- targets: ['http://a']\n  labels: {module: http, \(labels)}") }

    @Test(arguments: [
        ("quorum_status: 2xx", "such as 401"), ("quorum_status: 299-200", "such as 401"), ("quorum_status: '200,'", "such as 401"),
        ("quorum_status: 20", "such as 401"), ("quorum_status: 200-204-206", "such as 401"), ("quorum_insecure_tls: 1", "true, false"),
        ("quorum_follow_redirects: yes", "true, false"), ("quorum_json: body.a = 1", "at character 8"),
        ("quorum_json: body.a + 1 > 2", "arithmetic is not supported"), ("quorum_json: size(body)", "neither true nor false"),
    ])
    func aBadValueIsAnErrorWithItsPosition(label: String, words: String) throws {
        let errors: [String] = try group(label).errors
        #expect(errors.map { $0.hasPrefix("a.yml:2:26: ") && $0.contains(words) } == [true], "\(errors)")
    }

    @Test func checksNeedTheirLevelAndAreExportedAsTheyAre() throws {
        let reading: Reading = try group(#"quorum_status: "200 - 299, 401", quorum_body_not: "\"é\n\"", quorum_json: "body['a'] == \"b\"""#)
        #expect(reading.warnings == [] && TargetList(reading.targets).requiredLevel == FeatureLevel.checks)
        #expect(try read(ListExport(reading.targets, modules: .builtIn).yaml).targets == reading.targets)
    }

    @Test func anExportLeavesOutAnIgnoredValueAndSaysSo() throws {
        var target: Target = try #require(try group("rack: r7").targets.first)
        target.labels.insert(Target.Label(name: "quorum_status", value: "ok"), at: 0)
        let export: ListExport = ListExport([target], modules: .builtIn)
        #expect(try read(export.yaml).labels == ["rack=r7"] && export.inexact == ["http://a"])
    }

    @Test(arguments: [
        ("quorum_probers: a,b,c", #""a,b,c""#), ("quorum_title: Shop, Europe ", #""Shop, Europe""#),
        ("quorum_status: 200,401, rack: r7", #""200,401""#), ("quorum_status: 200,\n    401", #""200, 401""#),
        ("quorum_body:Shop", "a colon and a space"), ("quorum_body: [a, b]", "one text"), ("quorum_body_not: pat(*a*)", "wildcard in it"),
        ("quorum_probers: [a, b]", #"one text, as in "a,b""#),
    ])
    func aCommaWithoutQuotesIsNamedWithTheRightForm(labels: String, form: String) throws {
        let reading: Reading = try group(labels)
        #expect((reading.warnings + reading.errors).map { $0.hasSuffix(form) } == [true], "\(reading)")
    }

    @Test(arguments: [
        "{module: tcp, team: null}", #"{"module":"tcp","team":null}"#, "{module: tcp, team: ''}", "\n    module: tcp\n    team:\n",
    ])
    func aLabelThatIsEmptyOnPurposeIsNot(labels: String) throws {
        #expect(try read("- targets: ['a:1']\n  labels: \(labels)").warnings == [])
    }

    @Test(arguments: [
        ("module: tcp_connect", ""), ("module: ssh_banner", "builtin:ssh_banner"), ("__param_module: https", ""), ("module: icmp", "icmp"),
        ("module: http_401", "http_401"), ("module: http_2xx, __param_target: b", "http_2xx"),
        ("module: http_2xx, __param_hostname: b", "http_2xx"),
    ])
    func onlyExactNamesThatTheModuleFileLacksAreBuiltIn(labels: String, module: String) throws {
        let folder = try ListFolder()
        try folder.write("- targets: ['a:1']\n  labels: {\(labels)}", to: "a.yml")
        let files: WatchFiles = WatchFiles(patterns: [folder.path("a.yml")], modules: ListModules(definedInFile: ["icmp", "other"]))
        #expect(try files.read().list.targets.map(\.module) == [module])
    }

    @Test(arguments: [nil, [], ["icmp"], ["http_2xx", "tcp"], ["icmp", "http_2xx", "tcp"]] as [[String]?], [false, true])
    func anotherReadingOfAnUnchangedFileIsKnownAsOne(former: [String]?, isRestarted: Bool) throws {
        let folder = try ListFolder()
        let text: String = ["icmp", "http_2xx", "tcp"].map { "- {targets: [\($0)], labels: {module: \($0)}}\n" }.joined()
        try folder.write(text, to: "a.yml")
        var files: WatchedFiles = WatchedFiles(patterns: [folder.path("a.yml")])
        func read(_ names: [String]?) throws -> LoadedTargets {
            let modules: ListModules = ListModules(definedInFile: names)
            return try #require(files.poll(modules: modules) ?? files.poll(modules: modules)).get()
        }
        var known: KnownContents = KnownContents()
        let first: LoadedTargets = try read(former)
        let accepted: ListDigest = first.list.digest
        #expect(known.record(first, as: accepted, accepted: nil).isEmpty)
        if isRestarted {
            try known.write(storagePath: folder.path("."))
            (files, known) = (WatchedFiles(patterns: [folder.path("a.yml")]), KnownContents(storagePath: folder.path(".")))
        }
        for (end, expected) in [("", [accepted]), ("# A comment.", [accepted]), ("- targets: [more]", []), ("", [accepted])] {
            try folder.write(text + end, to: "a.yml")
            let reading: LoadedTargets = try read(["tcp"])
            let found: [ListDigest] = known.record(reading, as: reading.list.digest, accepted: accepted)
            #expect(found == expected && reading.list.digest != accepted)
        }
    }

    @Test(arguments: ["quorum_json: !has(body.error)", "quorum_json: ! has(body.error)", "quorum_body: #menu", "quorum_body_not: null"])
    func aCheckThatYAMLSwallowsIsAnError(label: String) throws {
        let reading: Reading = try read("- targets: ['http://a']\n  labels:\n    module: http\n    \(label)\n")
        #expect(reading.errors.map { $0.hasPrefix("a.yml:4:") && $0.contains("quote") } == [true])
    }

    @Test func aCheckThatWouldBeLostIsAnError() throws {
        #expect(try group("quorum_body: Welcome, Ann").errors.count == 1)
        let plain: String = "- targets: ['http://a']\n"
        let checked: String = "- {targets: ['http://a'], labels: {quorum_body: ok}}\n"
        #expect(try read(plain + checked).errors.map { $0.contains("without this check") } == [true])
        #expect(try read(checked + plain).labels == ["quorum_body=ok"])
    }

    @Test func anExportNamesOnlyAShadowedModuleAsBuiltIn() throws {
        let targets: [Target] = try read("- {targets: [a], labels: {module: icmp}}\n- {targets: [b], labels: {module: http}}").targets
        let text: String = ListExport(targets, modules: ListModules(definedInFile: ["icmp"])).yaml
        #expect(text.contains(#"{module: "builtin:icmp"}"#) && text.contains("{module: http_2xx}"))
    }
}
