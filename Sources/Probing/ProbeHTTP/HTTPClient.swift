public import NameResolution
public import ProbeOptions
public import ProbeRuntime

/// How servers are reached: addresses, proxies, TLS and the version of HTTP. Every request gets a new connection.
public struct HTTPClient: Sendable {
    /// Changing the proxies in these options after `init` does not change which proxy is used.
    public var options: HTTPClientOptions
    /// Selects one IP address of the original URL's host. Any address may be used if this is nil, or after a redirect that names a host.
    public var preference: IPPreference?
    /// Whether the proxy resolves the original URL's host, instead of this node.
    public var leavesLookupToProxy = false
    /// Speaks HTTP/2 without negotiation, as gRPC does.
    public var requiresHTTP2 = false
    /// Whether a TCP reset counts as a normal close of the connection, and so can end a response.
    public var toleratesReset = false
    /// Whether an empty body is accepted although a compressed body is expected, as in browsers.
    public var toleratesEmptyBody: Bool = false
    /// Whether a redirect counts as it would for a visitor's browser, and not as in Go. `Host` then leaves out a default port, and a
    /// redirect from another machine to loopback fails, because a visitor would not reach this node there.
    public var redirectsLikeVisitor: Bool = false
    /// Whether plain HTTP also goes through a `CONNECT` tunnel. A WebSocket needs the tunnel, because a proxy would not forward its
    /// upgrade.
    public var alwaysTunnels: Bool = false
    /// If set, every request goes to this Unix socket instead of its host or a proxy.
    public var socket: UnixAddress?
    /// The IP addresses of the original URL's host. If there are any, the host is not looked up.
    public var knownAddresses: [NetworkAddress] = []
    private let httpProxy: Proxy?
    private let httpsProxy: Proxy?
    private let exceptions: ProxyExceptions

    /// Where one request goes.
    struct Destination {
        var request: HTTPRequest
        /// Empty until the host has been looked up.
        var addresses: [NetworkAddress]
        let serverName: String
        /// Whether this is the second attempt, after the server turned the request down without processing it.
        var isRepeated: Bool = false
    }

    typealias Opened = (ProbeConnection, any HTTPCodec) -> Void

    public init(_ options: HTTPClientOptions = HTTPClientOptions()) {
        self.options = options
        httpProxy = options.proxy.http.flatMap { Proxy($0.revealed) }
        httpsProxy = options.proxy.https.flatMap { Proxy($0.revealed) }
        exceptions = ProxyExceptions(options.proxy)
    }

    /// Whether all configured proxy URLs are valid. If not, the client must not be used, because it would bypass the proxy.
    public var hasValidProxies: Bool {
        (httpProxy == nil) == (options.proxy.http == nil) && (httpsProxy == nil) == (options.proxy.https == nil)
    }

    public var looksUpFirstHost: Bool {
        socket == nil && (!leavesLookupToProxy || options.proxy.http == nil && !options.proxy.isFromEnvironment)
    }

    /// Adds the configured headers. `Authorization` comes from the request itself, or else from the URL's credentials, or else from
    /// `options`.
    public func addHeaders(to request: inout HTTPRequest, userAgent: String) {
        let agent = request.headers["User-Agent"] ?? userAgent
        request.headers["User-Agent"] = agent.isEmpty ? nil : agent
        request.headers["Authorization"] =
            request.headers["Authorization"] ?? request.url.basicAuthorization ?? options.authorization?.revealed
        request.headers.fields += options.headers.map { ($0.name, $0.value.revealed) }
    }

    /// Connects, and chooses the codec. A failure finishes the run.
    func open(_ destination: Destination, in run: ProbeRun, then opened: @escaping Opened) {
        if let socket { return run.connect(to: socket) { negotiate(destination, on: $0, opened) } }
        let url = destination.request.url
        let proxy = proxy(for: destination)
        run.speaksToProxy = proxy != nil
        guard let proxy else {
            return connect(to: url.endpoint, port: url.port, known: destination.addresses, in: run) {
                negotiate(destination, on: $0, opened)
            }
        }
        connect(to: proxy.url.endpoint, port: proxy.port, known: [], in: run) { connection in
            guard proxy.url.isSecure else { return pass(proxy, to: destination, on: connection, in: run, opened) }
            connection.startTLS(options.tls, serverName: proxy.url.host) { _ in
                // The proxy's certificate is not the target's.
                run.tls = nil
                pass(proxy, to: destination, on: connection, in: run, opened)
            }
        }
    }

    private func proxy(for destination: Destination) -> Proxy? {
        let url = destination.request.url
        guard let proxy = url.isSecure ? httpsProxy : httpProxy else { return nil }
        let hosts = [url.host] + destination.addresses.map(\.description)
        return hosts.contains { exceptions.contains(host: $0, port: url.port) } ? nil : proxy
    }

    private func connect(
        to host: HostPort, port: UInt16, known: [NetworkAddress], in run: ProbeRun, then: @escaping (ProbeConnection) -> Void
    ) {
        guard known.isEmpty else { return run.connect(to: known, port: port, then: then) }
        run.resolve(host, .any) { run.connect(to: $0, port: port, then: then) }
    }

    private func pass(
        _ proxy: Proxy, to destination: Destination, on connection: ProbeConnection, in run: ProbeRun, _ opened: @escaping Opened
    ) {
        var request = destination.request
        guard proxy.isSOCKS || request.url.isSecure || alwaysTunnels else {
            if let authorization = proxy.url.basicAuthorization { request.headers["Proxy-Authorization"] = authorization }
            return opened(connection, HTTP1Codec(request, target: "http://" + request.authority + request.url.requestTarget))
        }
        let tunnel = ProxyTunnel(
            proxy: proxy, host: destination.addresses.first?.description ?? request.url.host, port: request.url.port,
            headers: options.proxy.connectHeaders)
        tunnel.open(on: connection, in: run) {
            run.speaksToProxy = false
            negotiate(destination, on: connection, opened)
        }
    }

    private func negotiate(_ destination: Destination, on connection: ProbeConnection, _ opened: @escaping Opened) {
        let request = destination.request
        func proceed(withHTTP2: Bool) {
            connection.treatsResetAsEnd = toleratesReset
            opened(
                connection,
                withHTTP2
                    ? HTTP2Codec(request, awaitsSettings: destination.isRepeated) : HTTP1Codec(request, target: request.url.requestTarget))
        }
        guard request.url.isSecure else { return proceed(withHTTP2: requiresHTTP2) }
        let offersHTTP2 = options.enablesHTTP2 && request.headers["Upgrade"] == nil
        let protocols = requiresHTTP2 ? ["h2"] : offersHTTP2 ? ["h2", "http/1.1"] : []
        connection.startTLS(options.tls, serverName: destination.serverName, alpn: protocols) {
            proceed(withHTTP2: requiresHTTP2 || $0.alpn == "h2")
        }
    }
}
