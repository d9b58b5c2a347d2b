import ClusterHealth
import PublicPage
import StatusDocuments
import Testing

@testable import ExporterNode

@Suite struct PublicSelectionTests {
    private func document() throws -> PublicDocument {
        let view = try AutumnHistory().view
        return PublicSelection(view.roster.targets).document(view, isStale: false, staleAfter: .seconds(60))
    }

    @Test func `each day has its letter and its downtime`() throws {
        let targets = try document().targets
        let old = [("u", 49), ("d", 2), ("u", 28), ("d", 2), ("u", 9)].map { String(repeating: $0.0, count: $0.1) }.joined()
        let new = String(repeating: "-", count: 70) + String(repeating: "u", count: 20)
        #expect(targets.map(\.days) == [old, new])
        #expect(targets[0].downSeconds.filter { $0 > 0 } == [3_600, 1_800, 600, 7_200])
        #expect(targets[0].downSeconds.firstIndex(of: 3_600) == 49)
        #expect(try document().validSeconds == 85)
    }

    @Test func `the outages are those of the last 90 days`() throws {
        let outages = try document().targets[0].outages.map { "\($0.start.date) \($0.end?.date ?? "")" }
        #expect(outages == ["2026-12-01 2026-12-01", "2026-11-30 2026-11-30", "2026-10-31 2026-11-01"])
    }

    @Test func `a badge has the worst of the targets with its title, and names a short history`() throws {
        var targets = try document().targets
        func uptime() -> String? {
            let document = PublicDocument(updatedAt: nil, isStale: false, staleAfter: .zero, targets: targets)
            #expect(Badge(stateOf: "Shop", in: document)?.svg.contains("Shop: down<") == true)
            return Badge(uptimeOf: "Shop", for: "30d", days: 30, in: document)?.svg
        }
        targets[1].state = .down
        #expect(uptime()?.contains("Shop: 99.69% in 30d<") == true)
        targets.removeFirst()
        #expect(uptime()?.contains("Shop: 100.00% in 20d<") == true)
    }

    @Test func `targets beyond the limit are counted`() {
        let labels = [("quorum_public", "true"), ("quorum_title", "Shop")].map(Target.Label.init)
        let targets = (0..<502).map { Target(name: "t\($0)", address: "t:80", labels: labels) }
        #expect(PublicSelection(targets).warnings == ["the public page leaves out t500 and 1 more: the page has room for 500"])
    }
}
