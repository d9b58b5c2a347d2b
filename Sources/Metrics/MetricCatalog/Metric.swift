import Exposition

/// One entry of the catalog: a metric's name, help, labels and value.
///
///     .gauge("quorum_raft_term", help: "Current term", .value { $0.status.term.rawValue })
///
/// The unit follows from the name, and the scope from the facts that the metric reads.
struct Metric<Facts: MetricFacts>: Sendable {
    let definition: MetricDefinition
    /// The metric's per-target series. `family(_:)` leaves them out, because the renderer caches them separately.
    let targets: TargetSeries?
    private let points: @Sendable (Facts) -> MetricPoints

    private init(
        _ type: MetricType, _ name: String, _ help: String, _ labels: [String], _ targets: TargetSeries?,
        points: @escaping @Sendable (Facts) -> MetricPoints
    ) {
        let unit = ["seconds", "bytes", "ratio"].first { name.hasSuffix("_\($0)") || name.hasSuffix("_\($0)_total") }
        definition = MetricDefinition(
            name: name, type: type, unit: unit, labels: labels, targetLabels: targets?.labels ?? [], scope: Facts.scope, help: help)
        self.targets = targets
        self.points = points
    }

    static func gauge(_ name: String, help: String, _ series: Series<Facts>, targets: TargetSeries? = nil) -> Metric {
        Metric(.gauge, name, help, series.labels, targets) { .gauge(series.samples($0)) }
    }

    static func counter(_ name: String, help: String, _ series: Series<Facts>, targets: TargetSeries? = nil) -> Metric {
        Metric(.counter, name, help, series.labels, targets) { .counter(series.samples($0)) }
    }

    static func info(_ name: String, help: String, _ series: Series<Facts>, targets: TargetSeries? = nil) -> Metric {
        Metric(.info, name, help, series.labels, targets) { .info(series.samples($0)) }
    }

    static func histogram(_ name: String, help: String, _ read: @escaping @Sendable (Facts) -> Histogram?) -> Metric {
        Metric(.histogram, name, help, [], nil) { .histogram(read($0).map { [HistogramSeries($0)] } ?? []) }
    }

    static func histograms(_ name: String, help: String, labels: [String], read: @escaping @Sendable (Facts) -> [HistogramSeries]) -> Metric
    {
        Metric(.histogram, name, help, labels, nil) { .histogram(read($0)) }
    }

    /// Builds the metric's family from the facts. A family without series does not appear in a scrape.
    func family(_ facts: Facts) -> MetricFamily { family(points: points(facts)) }

    /// Builds the metric's family from the per-target samples that `targets` has produced.
    func family(ofTargets samples: [Sample]) -> MetricFamily {
        switch definition.type {
        case .counter: family(points: .counter(samples))
        case .gauge: family(points: .gauge(samples))
        case .info: family(points: .info(samples))
        case .histogram: family(points: .histogram([]))
        }
    }

    private func family(points: MetricPoints) -> MetricFamily {
        MetricFamily(definition.name, unit: definition.unit, help: definition.help, points)
    }
}

/// The state that a metric reads its value from.
protocol MetricFacts: Sendable {
    static var scope: MetricDefinition.Scope { get }
}

extension NodeFacts: MetricFacts {
    static let scope = MetricDefinition.Scope.everyNode
}
