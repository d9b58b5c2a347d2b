import MetricsServer

extension Workload {
    /// The workload of a document with so many targets or events. The status page's overview asks for fewer than a large one has.
    init(rows: Int) { self = rows > 1_000 ? .largeDocument : .document }
}

extension WebRequest {
    /// The parameter `limit`; 0 without a valid one, because the default limits are small.
    var rowLimit: Int { queryValue("limit").flatMap { Int($0) } ?? 0 }
}
