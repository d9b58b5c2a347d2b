public import ClusterHealth
import DocumentFiles

/// The targets to import from one response of Prometheus.
///
///     let found = TargetImport(response: body, settings: ImportSettings(server: "http://prometheus:9090"))
///
/// Targets are read one at a time, so that discovered labels take no memory beyond the response. Don't call it on an event loop.
public struct TargetImport: Sendable {
    public let result: SourcePoll.Result
    /// Whether the server says that targets may be missing, as Thanos does when a shard is down.
    public private(set) var isPartial: Bool = false
    /// About the targets that are left out or differ from Prometheus's, one line for each job and cause.
    public private(set) var warnings: [String] = []

    /// To be added to the server's URL.
    public static let path = "/api/v1/targets?state=active"
    public static let maximumResponseBytes = 256 << 20

    public init(failure: String) { result = .failed(failure) }

    public init(response: [UInt8], settings: ImportSettings) {
        var collector = TargetCollector(settings)
        let malformed = ListProblem(text: "its response is not a target list of Prometheus")
        do throws(ListProblem) {
            let root = try JSONList.read(response, streaming: "activeTargets") { node throws(ListProblem) in
                guard let active = ActiveTarget(node) else { throw malformed }
                try collector.add(active)
            }
            guard root["status"]?.text == "success", root["data"]?["activeTargets"] != nil else { throw malformed }
            isPartial = root["warnings"]?.elements.isEmpty == false
        } catch {
            // A syntax error has a place, and may quote the response.
            result = .failed(error.place == nil ? error.text : malformed.text)
            return
        }
        result = collector.result
        warnings = collector.warnings + (isPartial ? ["no target is removed, because the response has warnings and may be partial"] : [])
    }
}
