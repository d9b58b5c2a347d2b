import ClusterHealth
import Exposition
import MetricCatalog
import Testing
import Zlib

@testable import ScrapeRendering

/// A scrape is joined from parts that were rendered at other times. It must be the text that the catalogue gives for the present.
@Suite struct ScrapeRendererTests {
    @Test func aJoinedScrapeIsTheTextOfAllItsFamilies() async throws {
        let renderer = ScrapeRenderer(RenderedTargets(partCount: 8))
        var cluster = ClusterWithTargets(targets: 30)
        try await expectExactScrapes(of: cluster, by: renderer, after: "the first scrape")
        let steps: [(name: String, take: (inout ClusterWithTargets) -> Void)] = [
            ("a round without news", { $0.advance() }),
            ("a target that went down", { $0.turn(20) }),
            ("a target that came back", { $0.turn(20) }),
            ("a target that flaps", { $0.turn(7, changeWeight: 5_500) }),
            ("ten quiet minutes", { $0.advance(seconds: 600) }),
            ("a target set aside", { $0.maintain(3, seconds: 60) }),
            ("the end of its maintenance", { $0.advance(seconds: 60) }),
            ("blindness", { $0.blind(true) }),
            ("the end of blindness", { $0.blind(false) }),
            ("a new certificate", { $0.certify(9) }),
            ("a target that a prober has lost", { $0.lose(4) }),
            ("a member with the name of a target", { $0.join("t20") }),
            ("targets that left the list", { $0.remove(10) }),
            ("an empty list", { $0.remove(20) }),
        ]
        for step in steps {
            let before = Catalog.viewFamilies(cluster.facts)
            step.take(&cluster)
            #expect(Catalog.viewFamilies(cluster.facts) != before, "\(step.name) changes the scrape")
            try await expectExactScrapes(of: cluster, by: renderer, after: step.name)
        }
    }

    @Test func theLabelsOfDueAlertsAreNeverStale() async throws {
        let renderer = ScrapeRenderer()
        var cluster = ClusterWithTargets(targets: 80)
        let steps: [(name: String, take: (inout ClusterWithTargets) -> Void)] = [
            ("fifty failures", { for position in 10..<60 { $0.turn(position) } }),
            ("their holds", { $0.advance(seconds: 600) }),
            ("a target that flaps", { $0.turn(3, changeWeight: 5_500) }),
            ("a recovery", { $0.turn(20) }),
            ("new titles", { $0.retitle() }),
            ("a new URL", { $0.facts.decisions.url = "http://status.example/" }),
            ("the cluster's own posts", { $0.facts.decisions.delivers = true }),
            ("posted warnings", { $0.facts.decisions.sendsWarnings = true }),
            ("an edited label", { for position in [3, 30] { $0.move(position, toRack: "elsewhere") } }),
            ("a maintenance", { $0.maintain(31, seconds: 60) }),
            ("targets that left the list", { $0.remove(15) }),
        ]
        func due() -> [MetricFamily] { Catalog.viewFamilies(cluster.facts).filter { $0.name == "quorum_alert_due" } }
        try await expectExactScrapes(of: cluster, by: renderer, after: "the first scrape")
        for (number, step) in steps.enumerated() {
            let before = due()
            step.take(&cluster)
            #expect(number == 0 || due() != before, "\(step.name) changes the due alerts")
            cluster.advance()
            try await expectExactScrapes(of: cluster, by: renderer, after: step.name)
        }
    }

    @Test func withoutAViewAScrapeIsTheNodesOwn() async throws {
        let node = ClusterWithTargets(targets: 0).node
        for format in TextFormat.allCases {
            let expected = format.render(Catalog.nodeFamilies(node))
            #expect(try await ScrapeRenderer().body(node: node, view: nil, format: format, coding: .identity) == expected)
            let small = try await ScrapeRenderer().body(node: node, view: nil, format: format, coding: .gzip)
            #expect(try gunzip(small, maximumCount: 1 << 20) == expected)
        }
    }

    /// Only a few targets have phases, so some parts have no series of that family. The first part is one of them.
    @Test(arguments: [1, 512, 1_600]) func detailsThatAreRenderedInPartsAreTheTextOfTheirFamilies(count: Int) async throws {
        let cluster = ClusterWithTargets(targets: 3)
        var node = cluster.node
        node.targetDetails = (0..<count).map { number in
            let name = TargetDetail.Name(Target(name: "t\(number)", address: "t:1"))
            var detail = TargetDetail(target: name, successes: UInt64(number), failures: 1)
            if [600, 1_599].contains(number) { (detail.phases, detail.httpStatus) = ([("tls", .milliseconds(number))], 200) }
            return detail
        }
        node.targetHistograms = (0..<count).map { number in
            let target = Target(name: "t\(number)", address: "t:1", labels: [Target.Label(name: "quorum_histogram", value: "1s")])
            return TargetHistogram(TargetHistogram.Layout(target), ResponseHistogram(bounds: target.histogramBounds))
        }
        for format in TextFormat.allCases {
            for view in [cluster.facts, nil] {
                let expected = format.render((view.map(Catalog.viewFamilies) ?? []) + Catalog.nodeFamilies(node))
                #expect(try await ScrapeRenderer().body(node: node, view: view, format: format, coding: .identity) == expected)
                let small = try await ScrapeRenderer().body(node: node, view: view, format: format, coding: .gzip)
                #expect(try gunzip(small, maximumCount: 1 << 20) == expected)
            }
        }
    }

    @Test func onlyThePartWithAChangedTargetIsRenderedAgain() throws {
        var cluster = ClusterWithTargets(targets: 16)
        var deflater = try Deflater()
        var rendered = RenderedTargets(partCount: 8)
        #expect(try rendered.update(to: cluster.facts, &deflater) == 2)
        cluster.advance()
        #expect(try rendered.update(to: cluster.facts, &deflater) == 0, "a round without news")
        cluster.turn(13)
        #expect(try rendered.update(to: cluster.facts, &deflater) == 1)
    }

    @Test func aTargetThatStaysSilentDoesNotChangeTheScrape() {
        var cluster = ClusterWithTargets(targets: 16)
        cluster.lose(4, silenceTenths: 70)
        let state = RenderedView.State(cluster.facts, .text)
        cluster.lose(4, silenceTenths: 80)
        #expect(RenderedView.State(cluster.facts, .text) == state)
        cluster.lose(5, silenceTenths: 80)
        #expect(RenderedView.State(cluster.facts, .text) != state)
    }

    /// Twice in each form, since the second one comes from what was kept.
    private func expectExactScrapes(of cluster: ClusterWithTargets, by renderer: ScrapeRenderer, after event: String) async throws {
        for format in TextFormat.allCases + TextFormat.allCases {
            let expected = format.render(Catalog.viewFamilies(cluster.facts) + Catalog.nodeFamilies(cluster.node))
            let plain = try await renderer.body(node: cluster.node, view: cluster.facts, format: format, coding: .identity)
            let small = try await renderer.body(node: cluster.node, view: cluster.facts, format: format, coding: .gzip)
            #expect(plain == expected, "after \(event)")
            #expect(try gunzip(small, maximumCount: 64 << 20) == expected, "after \(event)")
        }
    }
}
