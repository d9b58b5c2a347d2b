/// One line of the report: what was measured, what was to be reached, and what others reach.
struct Comparison {
    let what: String
    let series: Series
    private let target: Target
    /// Our own recorded figures where they are known to miss the goal. They take its place in `passes`.
    private let ownBaseline: Target
    private let baselines: [Baseline]
    private let format: (Double) -> String

    init(
        what: String, series: Series, target: Target = Target(), ownBaseline: Target = Target(), baselines: [Baseline] = [],
        format: @escaping (Double) -> String = time
    ) {
        self.what = what
        self.series = series
        self.target = target
        self.ownBaseline = ownBaseline
        self.baselines = baselines
        self.format = format
    }

    /// Figures to reach; nil where none is set.
    struct Target: Sendable {
        var median: Double?
        var p95: Double?
        var worst: Double?

        init(median: Double? = nil, p95: Double? = nil, worst: Double? = nil) {
            self.median = median
            self.p95 = p95
            self.worst = worst
        }
    }

    /// Another program's figures.
    struct Baseline: Sendable {
        let name: String
        /// Nil when it has none.
        let median: Double?
        /// In words: its worst, and out of how many.
        let more: String

        init(name: String, median: Double?, more: String = "") {
            self.name = name
            self.median = median
            self.more = more
        }
    }

    /// By how much a figure may exceed our own baseline, because runs differ.
    static let tolerancePercent = 25

    static let heads = ["measured", "n", "missed", "median", "p95", "worst", "goal", ""]
    /// The further columns of a table with baselines.
    static let baselineHeads = ["baseline", "baseline/ours"]

    /// The line, and one more for each further baseline.
    var lines: [[String]] {
        let median = series.median
        let ours = [
            what, "\(series.count)", "\(series.missed)", text(median), text(series.quantile(0.95)), text(series.worst),
            text(of: target), verdict,
        ]
        let theirs = baselines.map { baseline in
            let ratio = median.flatMap { ours in ours > 0 ? baseline.median.map { decimal($0 / ours, places: 1) } : nil } ?? "-"
            return [
                [baseline.name, baseline.median.map(format) ?? "", baseline.more].filter { !$0.isEmpty }.joined(separator: " "), ratio,
            ]
        }
        let blank = [String](repeating: "", count: ours.count)
        return [ours + (theirs.first ?? [])] + theirs.dropFirst().map { blank + $0 }
    }

    private func text(_ value: Double?) -> String { value.map(format) ?? "-" }

    private func figures(of limits: Target) -> [(name: String, limit: Double, ours: Double?)] {
        let all = [
            ("median", limits.median, series.median), ("p95", limits.p95, series.quantile(0.95)), ("worst", limits.worst, series.worst),
        ]
        return all.compactMap { name, limit, ours in limit.map { (name, $0, ours) } }
    }

    private func text(of limits: Target) -> String {
        let figures = figures(of: limits)
        return figures.isEmpty ? "-" : figures.map { "\($0.name) \(format($0.limit))" }.joined(separator: ", ")
    }

    private var verdict: String {
        if figures(of: target).isEmpty { return "" }
        if isWithin(target) { return "reached" }
        if figures(of: ownBaseline).isEmpty { return "NOT reached" }
        return "\(passes ? "known miss" : "NOT reached") (own baseline: \(text(of: ownBaseline)))"
    }

    /// Whether each figure is within our own baseline where it has one, and within its goal otherwise.
    var passes: Bool {
        let tolerated = { (figure: Double?) in figure.map { $0 * Double(100 + Comparison.tolerancePercent) / 100 } }
        return isWithin(
            Target(
                median: tolerated(ownBaseline.median) ?? target.median, p95: tolerated(ownBaseline.p95) ?? target.p95,
                worst: tolerated(ownBaseline.worst) ?? target.worst))
    }

    /// A missed run is not within any limit.
    private func isWithin(_ limits: Target) -> Bool {
        figures(of: limits).allSatisfy { figure in series.missed == 0 && figure.ours.map { $0 <= figure.limit } ?? false }
    }
}
