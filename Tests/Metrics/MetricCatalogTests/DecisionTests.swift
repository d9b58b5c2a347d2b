import ClusterHealth
import Exposition
import Findings
import MetricCatalog
import RaftCore
import Testing

struct DecisionTests {
    private func series(_ name: String, isBlind: Bool = false, _ change: (inout DecisionFacts) -> Void = { _ in }) -> [[String: String]] {
        var facts: ViewFacts = ExampleFacts.watchingView(isBlind: isBlind)
        facts.decisions.holds = PageHolds(usual: .zero)
        facts.decisions.dueFindings = [Finding(.listRefused, of: "beta")]
        change(&facts.decisions)
        return series(name, of: facts)
    }

    private func series(_ name: String, of facts: ViewFacts) -> [[String: String]] {
        guard case .gauge(let samples)? = Catalog.viewFamilies(facts).first(where: { $0.name == name })?.points else { return [] }
        return samples.map { Dictionary(uniqueKeysWithValues: $0.labels.pairs.map { ($0.name, $0.value) }) }
    }

    @Test func `An outage either waits or is due, and a healthy target has no series`() {
        let waiting: [[String: String]] = series("quorum_page_waiting") { $0.holds = PageHolds() }
        #expect(waiting.contains(["member": "db2:5432", "role": "target", "reason": "hold"]))
        #expect(!series("quorum_alert_due") { $0.holds = PageHolds() }.contains { $0["member"] == "db2:5432" })
        #expect(series("quorum_page_waiting").filter { $0["role"] == "target" }.map { $0["reason"] } == ["maintenance"])
        #expect(!(waiting + series("quorum_alert_due")).contains { $0["member"] == "db1:5432" })
    }

    @Test(arguments: [("10m", ["db2:5432"]), ("soon", [])]) func `Only a valid label is an own hold`(hold: String, held: [String]) {
        let facts: ViewFacts = ExampleFacts.watchingView(ownHold: hold)
        #expect(series("quorum_page_own_hold", of: facts).compactMap { $0["member"] } == held)
    }

    @Test func `A due alert has the labels for routes, which no label of the list replaces`() throws {
        let alert: [String: String] = try #require(series("quorum_alert_due").first { $0["member"] == "sly" })
        let values: [String?] = ["alertname", "severity", "reason", "exported_reason", "rack", "incident"].map { alert[$0] }
        #expect(values == ["QuorumServerDown", "critical", "status 503", "other", "r7", "2026-03-01 11:59:59 UTC"])
    }

    @Test func `Warnings and findings are left to the rules while the cluster posts only outages`() {
        let left: [[String: String]] = series("quorum_alert_due") { $0.delivers = true }.filter { $0["quorum_posted"] == "" }
        #expect(left.map { $0["alertname"] } == ["QuorumServerSlow", "QuorumServerCertificateEnds", "QuorumFinding"])
    }

    @Test(
        arguments: [
            (nil, "expires soon, or has expired"), (86_400, "expires at 2026-03-02 12:00:00 UTC"),
            (-60, "expired at 2026-03-01 11:59:00 UTC"), (90 * 86_400, "expires soon, or has expired"),
        ] as [(Int64?, String)])
    func `A warning's summary has the leader's threshold and the expiry that it has seen`(left: Int64?, text: String) throws {
        let now: Int64 = 1_772_366_400
        let certificates: ShownCertificates? = left.map {
            ShownCertificates(earliest: .init(expiry: now + $0), mostUrgent: .init(expiry: now + $0), warningTime: now + $0 - 14 * 86_400)
        }
        let shop: TargetID = try #require(ExampleFacts.watchingView().view.targetSet.warnings.targets.last?.target)
        func summaries(_ figures: [WarningFigures]) -> [String] {
            series("quorum_alert_due") { $0.warningFigures = figures }.filter { $0["member"] == "shop" }.compactMap { $0["quorum_summary"] }
        }
        let figures = WarningFigures(
            of: shop, thresholds: WarningThresholds(), certificates: certificates, at: WallTime(milliseconds: now * 1_000))
        #expect(summaries([figures]) == ["Web shop is slower than 2 s", "The certificate of Web shop \(text)"])
        #expect(summaries([]) == ["Web shop is slow", "The certificate of Web shop expires soon, or has expired"])
    }

    @Test func `A cluster without probers alerts about that`() {
        #expect(series("quorum_alert_due", isBlind: true).contains { $0["alertname"] == "QuorumServersUnwatched" })
    }
}
