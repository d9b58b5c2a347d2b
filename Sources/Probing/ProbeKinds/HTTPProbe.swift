public import Addresses
import ClusterHealth
import Foundation
import ProbeHTTP
public import ProbeOptions
public import ProbeRuntime
import Zlib

/// The `http` prober: sends a request, follows redirects, and checks the final response.
public final class HTTPProbe: ProbeKind {
    /// The probe of a URL that has no module.
    public static let builtIn: any ProbeKind = BuiltInHTTPProbe()
    /// Without `body_size_limit`, a body of unknown length counts as endless beyond this.
    static let defaultBodyLimit = 64 << 20

    private let client: HTTPClient
    private let method: String
    private let headers: HeaderFields
    private let body: [UInt8]
    private let compression: Inflater.Format?
    private let bodyLimit: Int?
    private let headRules: HTTPHeadRules
    private let contentRules: HTTPContentRules

    public init(_ options: OptionSection) throws(OptionError) {
        client = try Self.client(options)
        method = try options.string("method") ?? "GET"
        if !HeaderFields.isToken(method) { options.unusable("method", "has a character that HTTP does not allow") }
        headers = try options.headers("headers").reduce(into: HeaderFields()) {
            $0[HeaderFields.canonical($1.name)] = $1.value.revealed.trimmingCharacters(in: .whitespaces)
        }
        body = try options.bytesOrFile("body") ?? []
        compression = try Self.compression(options, accepted: headers["Accept-Encoding"] ?? "")
        bodyLimit = try options.size("body_size_limit").flatMap { $0 > 0 ? $0 : nil }
        headRules = try HTTPHeadRules(options)
        contentRules = try HTTPContentRules(options)
        if try options.bool("enable_http3") == true { options.unsupported("HTTP/3", key: "enable_http3") }
        for key in ["fail_if_body_json_matches_cel", "fail_if_body_json_not_matches_cel"] where options.has(key) {
            options.unsupported("CEL", key: key)
        }
    }

    /// Why a target cannot have this `hostname`; nil when it can.
    public func conflict(withHostname hostname: String) -> String? {
        hostname.isEmpty || headers["Host"] ?? hostname == hostname ? nil : "the hostname differs from the module's Host header"
    }

    public func check(_ address: String) throws(AddressError) { _ = try HTTPURL(parsing: address) }

    public func start(_ run: ProbeRun) {
        if let conflict = conflict(withHostname: run.hostname) { return run.giveUp(conflict) }
        guard let request = run.parsedAddress({ text throws(AddressError) in try request(for: text, in: run) }) else { return }
        let check = Check(probe: self)
        let transfer = HTTPTransfer(request, client: client, run: run, handler: check)
        run.onFinish = { run.metrics = HTTPMetrics(transfer, failedByExpression: check.failsByExpression) }
        run.onTimeout = { if let failure = check.statusFailure { run.fail(failure) } }
        transfer.start()
    }

    private func request(for address: String, in run: ProbeRun) throws(AddressError) -> HTTPRequest {
        let url: HTTPURL = try HTTPURL(parsing: address)
        var request = HTTPRequest(url)
        request.method = method
        request.authority = [run.hostname, headers["Host"] ?? ""].first { !$0.isEmpty } ?? url.authority
        request.headers = headers
        request.body = body
        client.addHeaders(to: &request, userAgent: run.userAgent)
        return request
    }

    private static func client(_ options: OptionSection) throws(OptionError) -> HTTPClient {
        var clientOptions = try HTTPClientOptions(options)
        if let stays = try options.bool("no_follow_redirects") { clientOptions.followsRedirects = !stays }
        var client = HTTPClient(clientOptions)
        client.preference = try IPPreference(options)
        client.leavesLookupToProxy = try options.bool("skip_resolve_phase_with_proxy") ?? false
        if !client.hasValidProxies {
            let key = clientOptions.proxy.isFromEnvironment ? "proxy_from_environment" : "proxy_url"
            options.unusable(key, "gives no valid http, https or socks5 URL")
        }
        return client
    }

    private static func compression(_ options: OptionSection, accepted: String) throws(OptionError) -> Inflater.Format? {
        guard let name = try options.string("compression")?.lowercased() else { return nil }
        let isAccepted = accepted.lowercased().filter { !$0.isWhitespace }.split(separator: ",").contains { item in
            let parts = item.split(separator: ";")
            let quality = parts.count < 2 ? 1 : Double(parts[1].drop { "q=".contains($0) }) ?? 0
            return (parts.first == name[...] || parts.first == "*") && quality > 0
        }
        guard accepted.isEmpty || isAccepted else { throw options.error("compression", "is not allowed by the Accept-Encoding header") }
        switch name {
        case "gzip": return .gzip
        case "deflate": return .deflate
        case "identity": break
        case "br": options.unsupported("Brotli", key: "compression")
        default: options.unusable("compression", "has an invalid value; allowed: gzip, deflate, identity")
        }
        return nil
    }
}

extension HTTPProbe {
    /// Applies the rules to the response of one run.
    private final class Check: ResponseHandler {
        /// As in blackbox_exporter, a body that cannot be read fails its expressions, unless it is no gzip at all.
        private(set) var failsByExpression = false
        private let probe: HTTPProbe
        private(set) var statusFailure: HTTPFailure?

        init(probe: HTTPProbe) { self.probe = probe }

        func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
            statusFailure = probe.headRules.statusFailure(head, of: transfer)
            let isChecked = statusFailure == nil && probe.contentRules.needsBody
            failsByExpression = isChecked
            guard !transfer.endsInRedirect || isChecked || probe.compression != nil else { return nil }
            let limit = probe.bodyLimit ?? max(defaultBodyLimit, probe.compression == nil ? head.contentLength ?? 0 : 0)
            return ResponseBody(limit: limit, compression: probe.compression, keptIn: isChecked ? .shared : nil)
        }

        func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
            let (run, rules, length) = (transfer.run, probe.contentRules, transfer.body.length)
            if let statusFailure { return run.fail(statusFailure) }
            let unread = failure ?? (transfer.body.exceedsLimit ? .bodyTooLarge(limit: length) : nil)
            let content = unread == nil ? transfer.body.content : nil
            let other = unread ?? probe.headRules.transportFailure(head, isSecure: transfer.url.isSecure)
            let lacksBody = rules.needsBody && content == nil
            let isNoGzip = probe.compression == .gzip && length == 0
            run.offload(cost: rules.cost(headers: head.headers, bodyBytes: content?.bytes.count ?? 0)) {
                rules.failure(headers: head.headers, body: content?.bytes)
            } then: { [self] mismatch in
                failsByExpression = mismatch != nil || lacksBody && !isNoGzip
                if let failure = mismatch ?? other { return run.fail(failure) }
                if lacksBody { run.giveUp("the body does not fit into the memory for regular expressions") } else { run.succeed() }
            }
        }
    }
}
