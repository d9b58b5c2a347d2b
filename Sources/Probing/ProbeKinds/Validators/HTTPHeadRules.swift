import ClusterHealth
import ProbeHTTP
import ProbeOptions

/// The status, version and transport that a response must have.
struct HTTPHeadRules: Sendable {
    var statuses: StatusCodes = .success
    private var versions: [String] = []
    private var forbidsTLS: Bool = false
    private var requiresTLS: Bool = false

    init() {}

    init(_ options: OptionSection) throws(OptionError) {
        let codes: [Int] = try options.integers("valid_status_codes")
        if !codes.isEmpty { statuses = StatusCodes(codes) }
        versions = try options.strings("valid_http_versions")
        if versions.contains("HTTP/2"), !versions.contains("HTTP/2.0") {
            options.ignore("valid_http_versions", "has HTTP/2, which no response matches, as in blackbox_exporter; write HTTP/2.0")
        }
        forbidsTLS = try options.bool("fail_if_ssl") ?? false
        requiresTLS = try options.bool("fail_if_not_ssl") ?? false
    }

    func statusFailure(_ head: ResponseHead, of transfer: HTTPTransfer) -> HTTPFailure? {
        if statuses.contains(head.status) { return nil }
        let followed = transfer.redirects - (transfer.endsInRedirect ? 1 : 0)
        let path = followed == 0 ? "" : " from \(transfer.url.origin) after \(followed) redirect\(followed == 1 ? "" : "s")"
        // If redirects were followed and the final response is still a redirect, the client has reached its redirect limit.
        let isAtLimit = followed > 0 && transfer.endsInRedirect
        let problem = isAtLimit ? TargetProblem(reason: "too many redirects") : TargetProblem(status: UInt16(head.status))
        return HTTPFailure(problem, "status \(head.status)\(path); expected: \(statuses)")
    }

    func transportFailure(_ head: ResponseHead, isSecure: Bool) -> HTTPFailure? {
        guard versions.isEmpty || versions.contains(head.version) else {
            return HTTPFailure(reason: "HTTP version", "the response is \(head.version); expected: \(versions.joined(separator: ", "))")
        }
        if isSecure, forbidsTLS { return HTTPFailure(reason: "TLS used", "the response came over TLS, and fail_if_ssl is set") }
        if !isSecure, requiresTLS { return HTTPFailure(reason: "no TLS", "the response came without TLS, and fail_if_not_ssl is set") }
        return nil
    }
}
