import Addresses
import ClusterHealth
import DocumentFiles

/// An element of `activeTargets` in Prometheus's `/api/v1/targets`.
struct ActiveTarget {
    /// The target's scrape pool, which is the `job_name` of its scrape configuration. vmagent reports the label `job` here instead.
    let pool: String
    /// The `job_name` of the target's scrape configuration. Unlike `pool`, this is also true of vmagent's targets.
    let configuredJob: String
    /// What Prometheus connects to.
    let endpoint: Endpoint
    let hasProbePath: Bool
    /// Whether service discovery found the exporter instead of the target, as for a ServiceMonitor.
    let isDiscoveredAsExporter: Bool
    /// The target's labels after relabelling.
    private(set) var labels: [String: String] = [:]
    /// The first value of each query parameter in the scrape URL.
    private(set) var parameters: [String: String] = [:]
    /// The scrape interval; 0 if the server does not report it.
    let intervalMilliseconds: UInt32
    let timeoutMilliseconds: UInt32

    /// What blackbox_exporter takes off the scrape timeout.
    private static let timeoutOffsetMilliseconds: UInt32 = 500
    private static let blackboxParameters: Set<String> = ["target", "module", "hostname", "debug"]
    /// The default ports of the JSON, MySQL, PostgreSQL, MongoDB, SSL, domain and script exporters.
    private static let otherExportersPorts: Set<UInt16> = [7979, 9104, 9187, 9216, 9219, 9222, 9469]

    init?(_ node: DocumentNode) {
        guard let url = node["scrapeUrl"]?.text, case .map(let entries) = node["labels"]?.content else { return nil }
        for entry in entries where entry.value.text != "" { labels[entry.key] = entry.value.text }
        guard let pool = node["scrapePool"]?.text ?? labels["job"], !pool.isEmpty else { return nil }
        self.pool = pool
        configuredJob = node["scrapeInterval"] == nil ? node["discoveredLabels"]?["job"]?.text ?? pool : pool
        let head = url.utf8.prefix { $0 != UInt8(ascii: "?") }
        endpoint = Endpoint(url)
        hasProbePath = Substring(head).hasSuffix("/probe")
        for pair in Array(url.utf8[head.endIndex...].dropFirst()).split(separator: UInt8(ascii: "&")).reversed() {
            let name = pair.prefix { $0 != UInt8(ascii: "=") }
            let value = Self.unescaped(pair.dropFirst(name.count + 1))
            parameters[Self.unescaped(name)] = value.isEmpty ? nil : value
        }
        parameters["target"] = parameters["target"].map(Address.decoded)
        func label(_ name: String) -> DocumentNode? { node["labels"]?[name] ?? node["discoveredLabels"]?[name] }
        let discovered: String? = node["discoveredLabels"]?["__address__"]?.text
        isDiscoveredAsExporter = discovered.map(Endpoint.init) == endpoint && discovered != parameters["target"]
        // vmagent and Thanos report the interval and the timeout only as labels.
        intervalMilliseconds = Self.milliseconds(node["scrapeInterval"] ?? label("__scrape_interval__"))
        let timeout = Self.milliseconds(node["scrapeTimeout"] ?? label("__scrape_timeout__"))
        timeoutMilliseconds = timeout > Self.timeoutOffsetMilliseconds ? timeout - Self.timeoutOffsetMilliseconds : timeout
    }

    /// Evidence that this scrape is for another exporter than blackbox_exporter, such as `the port 9104`. Nil if the scrape URL has a
    /// `module` parameter, or if there is no such evidence.
    var signOfOtherExporter: String? {
        guard parameters["module"] == nil else { return nil }
        if let name = parameters.keys.filter({ !Self.blackboxParameters.contains($0) }).min() { return "the parameter \(name.quoted)" }
        return Self.otherExportersPorts.contains(endpoint.port) ? "the port \(endpoint.port)" : nil
    }

    /// The labels that Prometheus gives to the target's `probe_success` after metric relabelling. If service discovery found the exporter
    /// instead of the target, the exporter's labels such as `pod` are dropped, because they change when the exporter moves.
    func probeLabels(after rules: [RelabelRule]) -> [String: String] {
        var result: [String: String] = labels
        result["__name__"] = "probe_success"
        for rule in rules { rule.apply(to: &result) }
        guard isDiscoveredAsExporter else { return result }
        for name in ["pod", "container", "node"] where result[name] == labels[name] { result[name] = nil }
        if result["instance"].map(Endpoint.init) == endpoint { result["instance"] = nil }
        return result
    }

    /// Parses a duration, and clamps it to the range that the probers support. A missing duration gives 0.
    private static func milliseconds(_ node: DocumentNode?) -> UInt32 {
        guard let text = node?.text, !text.isEmpty else { return 0 }
        let range = TargetSetTiming.range
        let duration = min(max(DurationText.parse(text) ?? range.upperBound, range.lowerBound), range.upperBound)
        return UInt32((duration / .milliseconds(1)).rounded())
    }

    private static func unescaped(_ bytes: ArraySlice<UInt8>) -> String {
        bytes.map { $0 == UInt8(ascii: "+") ? .space : $0 }[...].percentDecoded[...].text
    }
}

extension DocumentNode {
    subscript(key: String) -> DocumentNode? {
        guard case .map(let entries) = content else { return nil }
        return entries.last { $0.key == key }?.value
    }
}
