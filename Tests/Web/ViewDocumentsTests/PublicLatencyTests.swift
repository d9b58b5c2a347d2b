import PublicPage
import StatusDocuments
import Testing

@Suite struct PublicLatencyTests {
    /// A percentile that is nil is among the timeouts.
    private func shop(p50: Double?, p95: Double?, isExample: Bool = false) -> PublicDocument.Target {
        var total = ResponseTimesDocument(probes: 9, failedRatio: 0)
        total.p50Seconds = p50
        total.p95Seconds = p95
        total.p50IsTimeout = p50 == nil ? true : nil
        total.p95IsTimeout = p95 == nil ? true : nil
        var target = PublicDocument.Target(title: "Shop", group: "", state: .up)
        target.latency = PublicLatency(start: Timestamp(milliseconds: 0), total: total, hours: [], isExample: isExample)
        return target
    }

    private func badge(_ targets: PublicDocument.Target..., isStale: Bool = false) -> String {
        let document = PublicDocument(updatedAt: nil, isStale: isStale, staleAfter: .zero, targets: targets)
        return Badge(latencyOf: .title("Shop"), in: document)?.svg ?? ""
    }

    @Test func `a badge has the worst of each percentile`() {
        #expect(badge(shop(p50: 0.0512, p95: 1.23), shop(p50: 0.2, p95: 0.3)).contains(">24h: p50 200 ms, p95 1.2 s<"))
        #expect(badge(shop(p50: 0.0002, p95: nil), shop(p50: 0.0001, p95: 30)).contains(">24h: p50 &#60;1 ms, p95 timed out<"))
    }

    @Test func `a badge marks example data, and has no figures of a stale view`() {
        #expect(badge(shop(p50: nil, p95: nil, isExample: true)).contains(">24h: p50 timed out, p95 timed out (example data)<"))
        #expect(badge(shop(p50: 1, p95: 2), isStale: true).contains(">unknown<"))
    }
}
