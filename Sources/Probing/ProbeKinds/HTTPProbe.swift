public import Addresses
import ClusterHealth
import Foundation
import ProbeHTTP
public import ProbeOptions
public import ProbeRuntime
import Zlib

/// The `http` prober: sends a request, follows redirects, and checks the final response.
public struct HTTPProbe: ConfigurableKind {
    /// The probe of a URL that has no module.
    public static let builtIn: any ProbeKind = BuiltInHTTPProbe()

    private var client: HTTPClient
    private var method: String
    private var headers: HeaderFields
    private var body: [UInt8]
    private var rules: ResponseRules = ResponseRules()
    private var labelSecrets: [Secret] = []

    public init(_ options: OptionSection) throws(OptionError) {
        client = try Self.client(options)
        method = try options.string("method") ?? "GET"
        if !HeaderOption.isToken(method) { options.unusable("method", "has a character that HTTP does not allow") }
        headers = try options.headers("headers").reduce(into: HeaderFields()) {
            $0[HeaderFields.canonical($1.name)] = $1.value.revealed.trimmingCharacters(in: .whitespaces)
        }
        body = try options.bytesOrFile("body") ?? []
        rules.compression = try Self.compression(options, accepted: headers["Accept-Encoding"] ?? "")
        rules.bodyLimit = try options.size("body_size_limit").flatMap { $0 > 0 ? $0 : nil }
        rules.head = try HTTPHeadRules(options)
        rules.content = try HTTPContentRules(options, readsCompressedBody: readsCompressedBody)
        if !receivesBody, rules.content.needsBody { options.warn("method", "is HEAD, so the checks of the body see an empty one") }
        if try options.bool("enable_http3") == true { options.unsupported("HTTP/3", key: "enable_http3") }
    }

    var receivesBody: Bool { method != "HEAD" }
    var usesGET: Bool { method == "GET" }

    /// Whether the server may compress the body, which the module's validators then read as it arrives.
    private var readsCompressedBody: Bool {
        rules.compression == nil && ["gzip", "deflate", "br", "zstd"].contains { Self.accepts($0, by: headers["Accept-Encoding"] ?? "") }
    }

    /// Whether the module decompresses the body, although the request does not allow that compression.
    private var lacksCompression: Bool {
        guard let format = rules.compression, let accepted = headers["Accept-Encoding"], !accepted.isEmpty else { return false }
        return !Self.accepts(format == .gzip ? "gzip" : "deflate", by: accepted)
    }

    /// Why a target cannot have this `hostname`; nil when it can.
    public func conflict(withHostname hostname: String) -> String? {
        hostname.isEmpty || headers["Host"] ?? hostname == hostname ? nil : "the hostname differs from the module's Host header"
    }

    public func check(_ address: String) throws(AddressError) { _ = try HTTPURL(parsing: address) }

    public func start(_ run: ProbeRun) {
        if let conflict = conflict(withHostname: run.hostname) { return run.giveUp(conflict) }
        run.labelSecrets = labelSecrets
        guard let request = run.parsedAddress({ text throws(AddressError) in try request(for: text, in: run) }) else { return }
        run.awaitMemoryTurn { send(request, check: ResponseCheck(rules, reserved: $0), in: run) }
    }

    private func send(_ request: HTTPRequest, check: ResponseCheck, in run: ProbeRun) {
        let transfer = HTTPTransfer(request, client: client, run: run, handler: check)
        run.onFinish = { run.metrics = HTTPMetrics(transfer, check) }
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

    private static func accepts(_ name: String, by header: String) -> Bool {
        header.lowercased().filter { !$0.isWhitespace }.split(separator: ",").contains { item in
            let parts = item.split(separator: ";")
            let quality = parts.count < 2 ? 1 : Double(parts[1].drop { "q=".contains($0) }) ?? 0
            return (parts.first == name[...] || parts.first == "*") && quality > 0
        }
    }

    private static func compression(_ options: OptionSection, accepted: String) throws(OptionError) -> Inflater.Format? {
        guard let name = try options.string("compression")?.lowercased() else { return nil }
        guard accepted.isEmpty || accepts(name, by: accepted) else {
            throw options.error("compression", "is not allowed by the Accept-Encoding header")
        }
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

extension HTTPProbe: CheckedKind {
    var usableChecks: [Target.Check] { Target.Check.ofHTTP }
    var verifiesCertificates: Bool { !client.options.tls.insecureSkipVerify }

    func applying(_ checks: TargetChecks) -> HTTPProbe {
        var probe: HTTPProbe = self
        probe.client.options.followsRedirects = checks.followsRedirects ?? client.options.followsRedirects
        probe.client.options.tls.insecureSkipVerify = checks.skipsVerification ?? client.options.tls.insecureSkipVerify
        probe.rules = rules.applying(checks)
        probe.method = checks.request.method ?? method
        probe.body = checks.request.body.map { Array($0.revealed.utf8) } ?? body
        probe.labelSecrets = checks.request.secrets
        probe.headers.replace(by: checks.request.headers)
        let replaced: Set<String> = Set(checks.request.headers.map { $0.name.lowercased() })
        probe.client.options.headers.removeAll { replaced.contains($0.name.lowercased()) }
        return probe
    }

    /// One sentence for each way in which the labels keep this module's own options from working.
    func conflicts(with checks: TargetChecks) -> [String] {
        let probe: HTTPProbe = applying(checks)
        let head: String = "the label \(Target.Check.method.rawValue) is HEAD, so "
        let encoding: String = "the label \(Target.Check.headers.rawValue) sets an Accept-Encoding that "
        var found: [String] = []
        if receivesBody, !probe.receivesBody {
            if rules.content.hasModuleChecks { found.append(head + "the module's check of the body sees an empty body") }
            if rules.compression != nil { found.append(head + "the module's compression gets no body") }
        }
        if rules.content.hasModuleChecks, !readsCompressedBody, probe.readsCompressedBody {
            found.append(encoding + "lets the server compress the body, which the module's check then cannot read")
        }
        if probe.lacksCompression { found.append(encoding + "does not allow the module's compression") }
        return found
    }
}

extension HeaderFields {
    /// Sets each of the headers, in place of those that have its name.
    mutating func replace(by headers: [HeaderOption]) {
        for header in headers { self[Self.canonical(header.name)] = header.value.revealed }
    }
}
