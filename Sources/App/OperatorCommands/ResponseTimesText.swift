import StatusDocuments

/// Response times as `watch uptime` and `watch show` print them.
enum ResponseTimesText {
    static let heads: [String] = ["P50", "P95", "FAILED"]
    /// What a table or a CSV has in place of a percentile that is among the timeouts.
    static let timeout: String = "timeout"

    /// The cells below `heads`.
    static func cells(_ times: ResponseTimesDocument?) -> [String] {
        guard let times else { return heads.map { _ in "-" } }
        return [
            percentile(times.p50Seconds, isTimeout: times.p50IsTimeout), percentile(times.p95Seconds, isTimeout: times.p95IsTimeout),
            times.failedRatio > 0 ? UptimeText.share(times.failedRatio) : "0%",
        ]
    }

    /// The sentences about missing probers and example data.
    static func notes(missing: [MissingProberDocument]?, isExample: Bool?) -> [String] {
        (missing ?? []).map(\.text.printable) + (isExample == true ? ["The response times include the demo's example data."] : [])
    }

    static func notes(of report: UptimeDocument) -> [String] {
        (report.responseTimesFrom.map { ["The response times begin only on \($0)."] } ?? [])
            + notes(missing: report.missingProbers, isExample: report.isExample)
    }

    private static func percentile(_ seconds: Double?, isTimeout: Bool?) -> String {
        guard let seconds else { return isTimeout == true ? timeout : "-" }
        let value: String = "\((seconds * (seconds < 1 ? 1e6 : 1e3)).rounded() / 1e3)"
        return (value.hasSuffix(".0") ? String(value.dropLast(2)) : value) + (seconds < 1 ? " ms" : " s")
    }
}
