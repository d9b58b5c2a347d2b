import Exposition
import MetricCatalog
import Testing

@Suite struct CatalogTests {
    private let families =
        Catalog.viewFamilies(ExampleFacts.watchingView(ownHold: "10m")) + Catalog.nodeFamilies(ExampleFacts.watchingLeader())

    @Test func `A scrape of the leader begins with who is up`() {
        #expect(families.first?.name == "quorum_member_up")
    }

    @Test func `Every metric is defined once`() {
        let names = Catalog.all.map(\.name)
        #expect(Set(names).count == names.count)
    }

    @Test func `Every definition has its series where everything is known, and nothing else has`() {
        #expect(families.map(\.name) == Catalog.all.map(\.name), "in the order of a scrape")
        #expect(families.filter { $0.points.seriesCount == 0 }.map(\.name) == [])
    }

    @Test func `A family is as its definition says, its labels in the order defined`() throws {
        for family in families {
            let definition = try #require(Catalog.all.first { $0.name == family.name })
            #expect(family.type == definition.type && family.unit == definition.unit && family.help == definition.help)
            for labels in family.labelSets {
                guard labels.contains("role"), definition.targetLabels.contains("role") else {
                    // These also have the labels of the target list.
                    let withListed = ["quorum_alert_due", "quorum_target_results_total", "quorum_target_response_seconds"]
                    let hasListed = withListed.contains(family.name)
                    #expect(labels.filter { !hasListed || definition.labels.contains($0) } == definition.labels, "\(family.name)")
                    continue
                }
                let ofTarget = definition.labels.prefix(1) + ["role"] + definition.labels.dropFirst() + definition.targetLabels.dropFirst()
                #expect(labels.starts(with: ofTarget), "\(family.name)")
                let listed = labels.dropFirst(ofTarget.count).filter { !$0.hasPrefix("label_") }
                #expect(
                    listed.allSatisfy { ["address", "job", "rack", "reason", "quorum_alert_for", "quorum_display_name"].contains($0) },
                    "the list's labels are last")
            }
        }
    }

    @Test func `Every node's families and the leader's are told apart`() {
        let node = Catalog.all.filter { $0.scope == .everyNode }.map(\.name)
        let view = Catalog.all.filter { $0.scope == .confirmedLeader }.map(\.name)
        #expect(Catalog.nodeFamilies(ExampleFacts.leader()).map(\.name).sorted() == node.sorted())
        #expect(Catalog.viewFamilies(ExampleFacts.view()).map(\.name).sorted() == view.sorted())
    }

    @Test func `The committed and the tracked families are the view's, each once`() {
        let facts = ExampleFacts.view()
        var due = DueLabels()
        #expect(Catalog.committedFamilies(facts, [], &due) + Catalog.trackedFamilies(facts) == Catalog.viewFamilies(facts))
    }

    @Test(arguments: Catalog.all)
    func `A name follows the naming rules`(definition: MetricDefinition) {
        let name = definition.name
        #expect(name.hasPrefix("quorum_") || name.hasPrefix("process_") || name == "blackbox_exporter_config_last_reload_successful")
        #expect(name.hasSuffix("_total") == (definition.type == .counter))
        #expect(name.hasSuffix("_info") == (definition.type == .info))
        let base = definition.type == .counter ? String(name.dropLast("_total".count)) : name
        let unit = ["seconds", "bytes", "ratio"].first { base.hasSuffix("_" + $0) }
        #expect(definition.unit == unit)
        #expect(!definition.help.isEmpty && !definition.help.hasSuffix(".") && !definition.help.contains("\n"))
        #expect(definition.help.first?.isUppercase == true || definition.help.first?.isNumber == true)
        // These collide with what a scrape or an operator adds, or say nothing.
        for label in definition.labels + definition.targetLabels {
            #expect(!["type", "cluster", "instance", "job", "service", "env", "region", "zone", "node", "host", "le"].contains(label))
        }
        #expect(Set(definition.labels).count == definition.labels.count)
    }

    @Test func `The tables for the documentation have a row for each definition`() throws {
        let tables = Catalog.markdownTables().split(separator: "### From every node")
        try #require(tables.count == 2)
        let rows = tables.flatMap { $0.split(separator: "\n") }.filter { $0.hasPrefix("| `") }
        #expect(rows.count == Catalog.all.count)
        for definition in Catalog.all {
            let start = "| `\(definition.name)` | \(definition.type.rawValue) | "
            #expect(rows.contains { $0.hasPrefix(start) && $0.hasSuffix(" | \(definition.help) |") })
        }
        #expect(tables[0].contains("| `member` `state` (`role`) |") && tables[0].contains("`quorum_raft_failure_tolerance`"))
        #expect(tables[1].contains("| `quorum_link_up` | gauge | `peer` |"))
    }
}

extension MetricFamily {
    /// The label names of each series.
    fileprivate var labelSets: [[String]] {
        switch points {
        case .counter(let samples), .gauge(let samples), .info(let samples): samples.map { $0.labels.pairs.map(\.name) }
        case .histogram(let series): series.map { $0.labels.pairs.map(\.name) }
        }
    }
}
