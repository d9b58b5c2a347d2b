import ClusterHealth
import ProbeOptions
import PrometheusTargets
import Testing

@Suite struct TargetImportTests {
    private func entry(_ url: String, job: String = "web", labels: String = "", interval: String = "1m") -> String {
        """
        {"discoveredLabels":{"__address__":"x"},"labels":{"job":"\(job)"\(labels)},"scrapePool":"\(job)",\
        "scrapeUrl":"http://\(url)","lastScrapeDuration":1e-3,"scrapeInterval":"\(interval)","scrapeTimeout":"10s"}
        """
    }

    private func response(_ entries: [String]) -> [UInt8] {
        Array(#"{"status":"success","data":{"activeTargets":[\#(entries.joined(separator: ","))],"droppedTargets":[]}}"#.utf8)
    }

    private func read(_ entries: [String], jobs: JobPattern? = nil, _ change: (inout ImportSettings) -> Void = { _ in }) -> TargetImport {
        var settings = ImportSettings(server: "http://prometheus:9090")
        settings.modules = ["http_2xx", "ping"]
        settings.nodes = [("10.0.0.1:10311", "http://n1:10310"), ("10.0.0.2:10311", "http://n2:10310")]
        settings.jobs = jobs
        change(&settings)
        return TargetImport(response: response(entries), settings: settings)
    }

    @Test func addressesThatDifferOnlyInATokenAllGetANameAndKeepIt() {
        let entries = (0..<2_000).map { entry("box/probe?target=https://a/%3Ftoken%3D\($0)") }
        let first = read(Array(entries[1_000...])).targets
        let known = Dictionary(uniqueKeysWithValues: first.map { ($0.name, $0.address) })
        let all = read(entries) { $0.knownAddresses = known }.targets
        #expect(first.count == 1_000 && all.count == 2_000)
        #expect(all.count { known[$0.name] == $0.address } == 1_000)
        let longer = all.count { $0.name.split(separator: "#")[1].count > 4 }
        #expect((1..<100).contains(longer), "only names that collide get more of the checksum")
    }

    @Test func anotherTeamOrSeverityIsAFurtherTarget() {
        let owners = [#","team":"lab","severity":"info""#, #","team":"shop","severity":"critical""#, #","team":"shop""#, "", ""]
        let entries = owners.enumerated().map { entry("box/probe?target=a", job: "j\($0)", labels: $1) }
        let found = read(entries)
        #expect(found.targets.map(\.name) == ["a#http_2xx", "a#http_2xx#shop#critical"] && found.targets.map(\.source) == ["j0", "j1"])
        #expect(found.warnings.count == 3 && read(entries.reversed()).targets == found.targets)
        let withoutRules = read((0..<2).map { entry("box/probe?target=a", job: "j\($0)") }) { settings in
            settings.relabelling = MetricRelabelling().reading(status: 503, body: [])
            for target in found.targets { settings.remember(target) }
        }
        #expect(withoutRules.targets == found.targets)
    }

    @Test func aKeyInThePathIsMaskedAlsoInAStoredImport() throws {
        let address = "https://a/v3/9aa3d95b3bc440fa88ea12eaa4456161"
        let entries = [entry("box/probe?target=\(address)", labels: #","instance":"\#(address)","wiki":"https://w/?key=OPS""#)]
        var former = Target(name: address + "#http_2xx", address: address)
        former.module = "http_2xx"
        former.source = "web"
        let present = try #require(read(entries).targets.first)
        #expect(present.name == MaskedName(former.name)?.text() && present.address == address)
        #expect(present.labels.map(\.value) == [MaskedName(address)?.text(), "web", "https://w/?key=OPS"])
        let withoutModule = read(entries) { settings in
            settings.modules = []
            settings.remember(former)
        }
        #expect(withoutModule.targets == [present], "a renamed target still counts as imported")
    }

    @Test(arguments: ["", "?token=abc"]) func aSelectorOfAnImportedLabelOutlastsTheUpgrade(query: String) throws {
        let addresses = (10..<60).map { "https://a/tenants/550e8400-e29b-41d4-a716-4466554400\($0)/health\(query)" }
        let entries = addresses.map { entry("box/probe?target=\($0)", labels: #","instance":"\#($0)","hook":"https://w/?token=abc""#) }
        let present = read(entries).targets
        #expect(present.count == 50 && present.allSatisfy { $0.label("instance")?.contains("550e") == false })
        for address in addresses {
            // The values that version 2.0 has stored.
            let stored = ["hook": "https://w/?token=xxxxx", "instance": address.replacing("=abc", with: "=xxxxx")]
            let selector = TargetSelector(stored.map { Target.Label(name: $0.key, value: $0.value) })
            #expect(present.filter(selector.matches).map(\.address) == [address])
        }
    }

    @Test func aProbeKeepsItsModuleHostnameTimingAndLabels() {
        let labels = [Target.Label(name: "exported_role", value: "db"), Target.Label(name: "job", value: "web")]
        var expected = Target(name: "https://a/?q=b c#http_2xx#h", address: "https://a/?q=b c", labels: labels)
        (expected.module, expected.hostname, expected.source) = ("http_2xx", "h", "web")
        (expected.intervalMilliseconds, expected.timeoutMilliseconds) = (60_000, 9_500)
        let url = #"box:9115/prefix/probe?hostname=h\u0026target=https%3A%2F%2Fa%2F%3Fq%3Db+c"#
        #expect(read([entry(url, labels: #","role":"db""#), entry("db:9100/metrics")]).targets == [expected])
    }

    @Test(arguments: [
        ("wss://a/chat%3Fto%3Db@c", "wss://a/chat?to=b@c"), ("https%253A%252F%252Fa%252Fb", "https://a/b"),
        ("https://a/b%252Fc", "https://a/b%2Fc"),
    ])
    func onlyATargetThatIsEncodedTwiceAsAWholeIsDecodedTwice(parameter: String, address: String) {
        #expect(read([entry("box/probe?target=\(parameter)")]).targets.map(\.address) == [address])
    }

    @Test func aMaskedNameKeepsTheAddressAsItWasWritten() {
        let found = read([entry("box/probe?target=h/b%3Ftoken%3Dabc")]) { $0.modules = nil }.targets
        #expect(found.map(\.address) == ["http://h/b?token=abc"] && found[0].name.starts(with: /h\/b\?token=xxxxx#[0-9a-f]+#http_2xx/))
    }

    @Test func anotherExportersJobIsSkippedAndBlocksNothing() {
        let others = ["mysql/probe?target=db:3306&auth_module=client", "postgres:9187/probe?target=db:5432"].map { entry($0, job: "db") }
        let found = read(others + [entry("box/probe?target=a"), entry("box/probe?target=b&module=ping&site=x")])
        #expect(found.targets.map(\.name) == ["a#http_2xx", "b#ping"])
        #expect(found.warnings.count { $0.contains("belongs to another exporter") } == 2)
    }

    @Test func replicasOfAnExporterCountOnce() {
        let entries = ["one", "two"].flatMap { box in ["a", "b"].map { entry("\(box)/probe?target=\($0)") } }
        #expect(read(entries).targets.count == 2 && read(entries).warnings.isEmpty)
        #expect(read(entries + [entry("two/probe?target=c")]).failure.contains("2 exporters"))
    }

    @Test func withoutAnIntervalTheLabelsTellItOrAWarningSaysSo() {
        let bare = #"{"labels":{"job":"a"},"scrapeUrl":"http://box/probe?target=a","discoveredLabels":{"#
        let told = read([bare + #""__scrape_interval__":"5m0s","__scrape_timeout__":"4s"}}"#])
        #expect(told.targets.map { [$0.intervalMilliseconds, $0.timeoutMilliseconds] } == [[300_000, 3_500]] && told.warnings.isEmpty)
        #expect(read([bare + "}}"]).warnings.joined().contains("does not tell the scrape interval"))
    }

    private func configuration(_ rules: String) -> [UInt8] {
        Array(#"{"data":{"yaml":"scrape_configs: [{job_name: web, metric_relabel_configs: [\#(rules)]}]"}}"#.utf8)
    }

    @Test func theLastLabelsStayWhileTheRulesCannotBeRead() {
        func labels(_ rules: MetricRelabelling) -> ([String], Int) {
            let found = read([entry("box/probe?target=a")]) {
                ($0.relabelling, $0.knownLabels) = (rules, ["a#http_2xx": [Target.Label(name: "team", value: "former")]])
            }
            return (found.targets[0].labels.map(\.value), found.warnings.count)
        }
        let (never, rule) = (MetricRelabelling(), "{target_label: team, replacement: pay}")
        let known = never.reading(status: 200, body: configuration(rule))
        #expect(labels(known) == (["web", "pay"], 0))
        for status in [200, 403, 404, 503] {
            #expect(labels(known.reading(status: status, body: [])) == (["web", "pay"], 1))
            #expect(labels(never.reading(status: status, body: [])) == (status == 404 ? ["web"] : ["former"], 1))
        }
        #expect(labels(known.reading(status: 200, body: configuration(rule + ", {action: hashmod}"))) == (["web", "pay"], 1))
    }

    @Test func noLabelRemovesATarget() throws {
        let long = "x" + String(repeating: "é", count: 512)
        let many = (0..<70).map { #","l\#($0)":"v""# }.joined()
        for labels in [#","note":"\#(long)""#, #","\#(String(repeating: "n", count: 300))":"v""#, many] {
            let found = read([entry("box/probe?target=a", labels: labels + #","quorum_body":"ok""#)])
            let target = try #require(found.targets.first)
            #expect(found.ignored.count == 1 && target.hasChecks && target.labels.count <= 64)
            #expect(target.labels.allSatisfy { $0.name.utf8.count <= 256 && $0.value.utf8.count <= 1_024 })
        }
        let checked = try #require(read([entry("box/probe?target=a", labels: #","quorum_body":"\#(long)""#)]).targets.first)
        #expect(TargetChecks(checked.labels).errors == [#"the label "quorum_body" is too long"#])
    }

    @Test func rulesThatGrowWithoutEndOrAreDamagedGiveValidLabelsAtWorst() {
        let growing = Array(repeating: "{source_labels: [job, job], target_label: job}, {action: labelmap, replacement: $1x_$1}", count: 60)
        let found = read([entry("box/probe?target=a")]) {
            $0.relabelling = $0.relabelling.reading(status: 200, body: configuration(growing.joined(separator: ",")))
        }
        #expect(found.targets.count == 1 && found.warnings.contains { $0.contains("too long") })
        let whole = configuration(
            "{source_labels: [job], regex: '(w)(.*)', target_label: $2, replacement: $1}, {action: labeldrop, regex: job}")
        var state: UInt64 = 1
        for _ in 0..<500 {
            var bytes = whole
            state = state &* 6_364_136_223_846_793_005 &+ 1
            bytes[Int(state >> 40) % bytes.count] = UInt8(truncatingIfNeeded: state >> 32)
            let targets = read([entry("box/probe?target=a")]) { $0.relabelling = $0.relabelling.reading(status: 200, body: bytes) }.targets
            #expect(targets.count == 1 && targets[0].labels.allSatisfy { !$0.name.isEmpty && !$0.value.isEmpty })
        }
    }

    @Test func aMisspeltSettingGetsAWarning() {
        let warnings: [String] = read([entry("box/probe?target=a", labels: #","quorum_slow_abvoe":"10s""#)]).warnings
        #expect(
            warnings == [#"in job "web", the label "quorum_slow_abvoe" is no known setting; did you mean quorum_slow_above? (1 target)"#])
    }

    @Test(arguments: [
        "quorum_jsn", "quorum_josn", "qourum_json", "QUORUM_BODY", "quorum_body_nto", "quorum_staus", "quorum_folow_redirect",
        "quorum_insecure_ssl",
    ]) func aMistypedCheckCountsAsAnInvalidOne(name: String) throws {
        let found = read([entry("box/probe?target=a", labels: #","\#(name)":"1","quorum_status":"200""#)])
        let target = try #require(found.targets.first)
        #expect(TargetChecks(target.labels).errors == ["the label \"\(name)\" is mistyped"])
        #expect(found.warnings.map { $0.contains("did you mean") } == [true])
    }

    @Test(arguments: [
        "quorum_node", "quorum_mode", "quorum_state", "quorum_size", "quorum_titel", "quorum_key", "quorum", "json", "quorum_status_page",
        "quorum_follow_up", "quorum_body_size",
    ]) func anotherLabelIsNoMistypedCheck(name: String) throws {
        let found = read([entry("box/probe?target=a", labels: #","\#(name)":"1""#)])
        #expect(found.targets.map(\.hasChecks) == [false])
    }

    @Test(arguments: [#""quorum_body":"ok\n""#, #""quorum_body_not":"*** ERROR ***""#])
    func aCheckThatMayBeDeliberateGetsAWarningAndIsNoLoss(label: String) {
        let found = read([entry("box/probe?target=a", labels: "," + label)])
        #expect(found.warnings.count == 1 && found.ignored.lines == [], "\(found.warnings)")
    }

    @Test func theOrderDoesNotMatter() {
        let entries = [
            entry("box/probe?target=a", job: "y"), entry("box/probe?target=a", job: "x"), entry("box/probe?target=a&module=ping"),
            entry("box/probe?target=a", job: "a", interval: "1w"),
        ]
        #expect(read(entries).targets.map { "\($0.name) \($0.source)" } == ["a#http_2xx x", "a#ping web"])
        #expect(read(entries).result == read(entries.reversed()).result)
    }

    @Test(arguments: [
        (["box", "other"], false), (["box", "BOX:80"], true), (["n1:10310", "n2:10310", "10.0.0.1:10310"], true),
        (["localhost:9115", "127.0.0.1:9115"], true), (["n1:9115", "box"], false), (["n1:10310", "box"], false),
    ])
    func severalExportersNeedChosenJobsOrKnownTargets(exporters: [String], isImported: Bool) throws {
        let entries = exporters.enumerated().map { entry("\($1)/probe?target=t\($0)") } + [entry("json/probe?target=a&module=json")]
        #expect(isImported ? read(entries).targets.count == exporters.count : read(entries).failure.contains("--watch.prometheus-job"))
        let chosen = read(entries, jobs: try JobPattern("web")).targets
        #expect(chosen.count == exporters.count)
        #expect(
            read(entries) { $0.knownAddresses = Dictionary(uniqueKeysWithValues: chosen.map { ($0.name, $0.address) }) }.targets == chosen)
    }

    @Test func importedJobsGainTargetsWhileTheyMoveToTheNodes() {
        let entries = [entry("n1:10310/probe?target=a", job: "moved"), entry("box/probe?target=b")]
        #expect(read(entries) { $0.knownJobs = ["web"] }.targets.count == 2)
        #expect(read(entries) { $0.knownJobs = ["moved"] }.failure.contains("and these nodes"))
        #expect(read(entries + [entry("far/probe?target=c")]) { $0.knownJobs = ["web"] }.failure.contains("3 exporters"))
    }

    @Test(arguments: [nil, ["other"]] as [Set<String>?])
    func aNodeThatLacksAModuleNeitherDropsNorWeakensItsTargets(modules: Set<String>?) {
        let entries = [entry("box/probe?target=a")]
        let found = read(entries) { ($0.modules, $0.knownAddresses, $0.knownModules) = (modules, ["a#http_2xx": "a"], ["http_2xx"]) }
        #expect(found.result == read(entries).result)
    }

    @Test func onlyAnOrdinaryChosenJobIsProbedByTCP() throws {
        let entries = [
            entry("[2001:db8::1]:9100/metrics"), entry("a/metrics"), entry("b/metrics", job: "web2"), entry("box/snmp?target=c"),
            entry("box/probe?target=d&module=dns"),
        ]
        let found = read(entries, jobs: try JobPattern("x|web"))
        #expect(found.targets.map { "\($0.address) \($0.probe)\($0.module)" } == ["[2001:db8::1]:9100 tcp", "a:80 tcp"])
        #expect(found.warnings.count == 2)
    }

    @Test func withoutAModuleFileOnlyExactBuiltInNamesCount() {
        let entries = ["icmp", "http_post_2xx", "http_2xx&hostname=h"].map { entry("box/probe?target=a&module=\($0)") }
        #expect(read(entries) { $0.modules = nil }.targets.map(\.probe) == [.icmp])
    }

    @Test(arguments: ["localhost:80", "http://127.0.0.9/x", "::1", "[::ffff:127.0.0.1]:1", "0.0.0.0:1", "a.localhost."])
    func loopbackNeedsOneMachine(address: String) {
        let entries = [address, "127.example"].map { entry("box/probe?target=\($0)") }
        #expect(read(entries).targets.map(\.address) == ["127.example"] && read(entries).warnings.joined().contains("loopback"))
        #expect(read(entries) { $0.server = "http://localhost:9090" }.targets.count == 1)
        #expect(read(entries) { ($0.server, $0.nodes) = ("http://localhost:9090", []) }.targets.count == 2)
    }

    @Test func credentialsAreInNoNameLabelOrWarning() {
        let addresses = ["http://me:hunter1@a/", "http://a/?token=hunter2", "http://a/?token=hunter3"]
        let found = read(addresses.map { entry("box/probe?target=\($0)", labels: #","instance":"\#($0)""#) })
        #expect(found.targets.count == 2 && found.warnings.count == 1)
        #expect(!"\(found.targets.map(\.name)) \(found.targets.map(\.labels)) \(found.warnings)".contains("hunter"))
    }

    @Test func aCutResponseFailsAndADamagedOneGivesValidTargetsAtWorst() {
        let (whole, settings) = (response(["a", "b"].map { entry("box/probe?target=\($0)%3A80") }), ImportSettings(server: "http://p"))
        let cut = whole.indices.map { Array(whole[..<$0]) } + [#"{"status":"error"}"#, "<html>", "[]"].map { Array($0.utf8) }
        #expect(cut.allSatisfy { !TargetImport(response: $0, settings: settings).failure.isEmpty })
        var state: UInt64 = 1
        for _ in 0..<1_000 {
            var bytes = whole
            state = state &* 6_364_136_223_846_793_005 &+ 1
            bytes[Int(state >> 40) % bytes.count] = UInt8(truncatingIfNeeded: state >> 32)
            let targets = TargetImport(response: bytes, settings: settings).targets
            #expect(targets.allSatisfy { $0.address.hasPrefix("http://") && !$0.source.isEmpty })
        }
    }
}

extension TargetImport {
    fileprivate var targets: [Target] { if case .listed(let list) = result { list.targets } else { [] } }
    fileprivate var failure: String { if case .failed(let cause) = result { cause } else { "" } }
}
