import ProbeHTTP
import ProbeRuntime

/// What an HTTP probe has measured.
struct HTTPMetrics: ProbeMetrics {
    private let status: Int
    private let version: String
    private let contentLength: Int
    private let bodyLength: Int
    private let redirects: Int
    private let lastModified: String?
    private let isResolved: Bool
    private let isSecure: Bool
    private let failedByExpression: Bool
    private let failedByCondition: Bool?

    init(_ transfer: HTTPTransfer, _ check: ResponseCheck?) {
        let head = transfer.head
        status = head?.status ?? 0
        version = head?.version ?? ""
        contentLength = head.map { $0.contentLength ?? -1 } ?? 0
        bodyLength = transfer.body.length
        redirects = transfer.redirects
        lastModified = head?.headers["Last-Modified"].flatMap { $0.utf8.count <= 64 ? $0 : nil }
        isResolved = transfer.isResolved
        isSecure = head != nil && transfer.url.isSecure
        failedByExpression = check?.failsByExpression ?? false
        failedByCondition = check?.failsByCondition
    }

    var httpStatus: Int? { status }

    func phases(of result: ProbeResult) -> [ProbePhase] {
        let lookup: [String] = result.lookupDuration != nil || redirects > 0 ? ["resolve"] : []
        return (lookup + (isResolved ? ["connect", "tls", "processing", "transfer"] : [])).map { result.total($0) }
    }

    func samples(of result: ProbeResult) -> [ProbeSample] {
        var samples = ProbeSample.phases(
            "probe_http_duration_seconds", help: "Seconds in each phase of the request and of its redirects.", phases(of: result))
        func add(_ name: String, _ value: Double, _ help: String) { samples.append(ProbeSample(name, help: help, value: value)) }
        add("probe_http_status_code", Double(status), "Status of the final response; 0 without one.")
        add("probe_http_version", Double(version.dropFirst("HTTP/".count)) ?? 0, "HTTP version of the final response.")
        add("probe_http_content_length", Double(contentLength), "Bytes that the response announces for its body; -1 if it does not.")
        add("probe_http_uncompressed_body_length", Double(bodyLength), "Bytes of the body that were read, after decompression.")
        add("probe_http_redirects", Double(redirects), "Redirects received.")
        add("probe_http_ssl", isSecure ? 1 : 0, "Whether the final response came over TLS.")
        add("probe_failed_due_to_regex", failedByExpression ? 1 : 0, "Whether a regular expression made the probe fail.")
        if let failedByCondition {
            add("probe_failed_due_to_cel", failedByCondition ? 1 : 0, "Whether a JSON condition made the probe fail.")
        }
        if let time = lastModified.flatMap(httpTimestamp) {
            add("probe_http_last_modified_timestamp_seconds", Double(time), "Unix time in the Last-Modified header.")
        }
        if isSecure, let tls = result.tls { samples += tls.samples + [tls.cipherSample] }
        return samples
    }
}
