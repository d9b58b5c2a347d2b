import StatusDocuments
import Testing

@testable import OperatorCommands

@Suite struct UptimeTextTests {
    @Test func `a group has averages and shares, and the report has its longest outages`() {
        var sum = UptimeTotalsDocument()
        (sum.ratio, sum.upSeconds, sum.downSeconds, sum.noDataSeconds, sum.outages) = (0.99, 148 * 1_430, 148 * 4, 148 * 126, 37)
        var report = UptimeDocument(window: "30d", total: 148, uptime: sum)
        (report.from, report.to, report.periodSeconds, report.group) = ("2026-11-01", "2026-11-30", 30 * 86_400, "team")
        report.groups = [UptimeDocument.Row(name: "shop", targets: 148, uptime: sum)]
        let outage = HistoryDocument.Outage(start: Timestamp(milliseconds: 0), end: nil, downSeconds: 90, reason: "silent")
        (report.longestOutages, report.targetsWithLostOutages) = (
            [UptimeDocument.Outage(outage: outage, targets: 5, titles: ["a", "b"])], 2
        )
        let lines = UptimeText.lines(report).map { $0.split(separator: " ").joined(separator: " ") }
        #expect(
            lines[2...9] == [
                "TEAM TARGETS UPTIME AVG OUTAGES AVG DOWN AVG MAINTENANCE AVG NO DATA NOT COVERED",
                "shop 148 99.000% 0.3 4 s - 2 min 6 s 99.9%", "", "Longest outages", "", "START LENGTH TARGETS CAUSE",
                "\(outage.start) 1 min 30 s, ongoing a, b and 3 more timed out",
                "Older outages of 2 targets are no longer stored, but counted above.",
            ])
    }
}
