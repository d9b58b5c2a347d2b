import MetricsServer

extension Workload {
    /// The workload of a document with so many targets. The status page's overview asks for fewer than a large one has.
    init(rows: Int) { self = rows > 1_000 ? .largeDocument : .document }
}
