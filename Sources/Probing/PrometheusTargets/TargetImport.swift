import Addresses
public import ClusterHealth
import DocumentFiles

/// The targets to import from one poll of Prometheus.
///
///     let found = TargetImport(response: body, settings: ImportSettings(server: "http://prometheus:9090"))
///
/// Targets are read one at a time, so that discovered labels take no memory beyond the response. Don't read them on an event loop.
public struct TargetImport: Sendable {
    public let result: SourcePoll.Result
    /// Whether the server says that targets may be missing, as Thanos does when a shard is down.
    public private(set) var isPartial: Bool = false
    /// Warnings about the targets that are left out or differ from Prometheus's, one line for each job and cause.
    public private(set) var warnings: [String] = []
    /// The warnings about targets and labels that the user has asked for and does not get, and the number of these targets.
    public private(set) var ignored: (lines: [String], count: Int) = ([], 0)
    /// What the server gave for each pool that was requested by name. Empty if its responses could not be read.
    public private(set) var pools: [String: PoolYield] = [:]

    public static let maximumResponseBytes = 256 << 20

    public init(failure: String) { result = .failed(failure) }

    /// Reads a single response that has the targets of all pools.
    public init(response: [UInt8], settings: ImportSettings) {
        var reader: Reader = Reader(settings)
        reader.read(response, of: nil)
        self.init(reader)
    }

    public init(_ reader: Reader) {
        var collector: TargetCollector = reader.collector
        result = reader.failure.map { .failed($0) } ?? collector.finish()
        guard reader.failure == nil else { return }
        isPartial = reader.isPartial
        warnings = collector.warnings
        ignored = collector.ignored
        pools = reader.pools
        if isPartial { warnings.append("no target is removed, because the response has warnings and may be partial") }
    }

    /// The API path to append to the server's URL.
    ///
    /// - Parameter pool: the scrape pool to request; nil for all pools.
    public static func path(of pool: String?) -> String {
        let name: String? = pool.map { Array($0.utf8)[...].percentEncoded { $0.isLetter || $0.isDigit || "-_.".utf8.contains($0) } }
        return "/api/v1/targets?state=active" + (name.map { "&scrapePool=" + $0 } ?? "")
    }

    /// Takes the responses of a poll one after the other, so that only one is in memory.
    public struct Reader: Sendable {
        /// Why the poll has failed, if it has. One bad response fails the whole poll, because its targets would otherwise count as removed.
        public private(set) var failure: String?
        fileprivate var collector: TargetCollector
        fileprivate var isPartial: Bool = false
        fileprivate var pools: [String: PoolYield] = [:]

        public init(_ settings: ImportSettings) { collector = TargetCollector(settings) }

        /// Collects the targets of one response of `/api/v1/targets`, or sets `failure`.
        ///
        /// - Parameter pool: the pool that was requested. Others are skipped, because some servers ignore the parameter and send all pools.
        public mutating func read(_ response: [UInt8], of pool: String?) {
            let malformed: ListProblem = ListProblem(text: "its response is not a target list of Prometheus")
            var isEmpty: Bool = true
            var collector: TargetCollector = self.collector
            do throws(ListProblem) {
                let root: DocumentNode = try JSONReader.read(response, streaming: "activeTargets") { node throws(ListProblem) in
                    guard let active = ActiveTarget(node) else { throw malformed }
                    guard pool == nil || active.pool == pool else { return }
                    isEmpty = false
                    try collector.add(active)
                }
                guard root["status"]?.text == "success", root["data"]?["activeTargets"] != nil else { throw malformed }
                if root["warnings"]?.elements.isEmpty == false { isPartial = true }
                if let pool { pools[pool] = isEmpty ? .empty : collector.importedPools.contains(pool) ? .imported : .skipped }
                self.collector = collector
            } catch {
                // An error with a position is a syntax error. Its text is not shown, because it may quote the response.
                failure = error.place == nil ? error.text : malformed.text
            }
        }
    }
}
