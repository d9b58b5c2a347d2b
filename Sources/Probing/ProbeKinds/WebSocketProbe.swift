public import Addresses
import ClusterHealth
import ProbeHTTP
public import ProbeOptions
public import ProbeRuntime

/// The `websocket` prober: upgrades a connection, and goes through `query_response`.
public struct WebSocketProbe: ConfigurableKind {
    private let client: HTTPClient
    private let headers: HeaderFields
    private let steps: [QueryResponse.Step]

    public init(_ options: OptionSection) throws(OptionError) {
        var clientOptions: HTTPClientOptions = try HTTPClientOptions(options.section("http_config"))
        // The handshake follows no redirects, as in browsers and in blackbox_exporter.
        clientOptions.followsRedirects = false
        var client: HTTPClient = HTTPClient(clientOptions)
        client.preference = try IPPreference(options)
        client.alwaysTunnels = true
        if !client.hasValidProxies { options.unusable("http_config", "has no valid http, https or socks5 URL as its proxy") }
        self.client = client
        let own: [HeaderOption] = try options.headerSections("headers", allowsText: true)
        headers = HeaderFields(own.map { ($0.name, $0.value.revealed) })
        for header in own + clientOptions.headers where WebSocketHandshake.ownHeaders.contains(header.name.lowercased()) {
            options.unusable("headers", "cannot set \(header.name), which belongs to the handshake")
        }
        let sections: [OptionSection] = try options.sections("query_response")
        steps = try sections.map(QueryResponse.Step.init)
        for (section, step) in zip(sections, steps) {
            let ignored: [(String, Bool)] = [
                ("expect_bytes", step.expectBytes != nil), ("labels", !step.labels.isEmpty), ("starttls", step.startsTLS),
            ]
            for (key, isSet) in ignored where isSet { section.ignore(key, "is ignored by the websocket prober, as in blackbox_exporter") }
        }
    }

    public func check(_ address: String) throws(AddressError) { _ = try Self.url(address) }

    public func start(_ run: ProbeRun) {
        let session: Session = Session(steps: steps)
        run.onFinish = { run.metrics = session.metrics }
        guard let url = run.parsedAddress(Self.url) else { return }
        guard let handshake = session.handshake else { return run.giveUp("OpenSSL cannot compute the SHA-1 of a WebSocket's key") }
        var request: HTTPRequest = HTTPRequest(url)
        request.authority = [run.hostname, headers["Host"] ?? ""].first { !$0.isEmpty } ?? url.authority
        request.headers = headers
        client.addHeaders(to: &request, userAgent: run.userAgent)
        handshake.addHeaders(to: &request)
        HTTPTransfer(request, client: client, run: run, handler: session).start()
    }

    /// The `http` or `https` URL of the handshake for a `ws` or `wss` address.
    private static func url(_ address: String) throws(AddressError) -> HTTPURL {
        guard let http = Address.handshakeURL(ofWebSocket: address) else {
            throw AddressError("is no WebSocket URL", allowed: "a URL with ws:// or wss://")
        }
        return try HTTPURL(parsing: http)
    }

    private final class Session: ResponseHandler {
        let handshake: WebSocketHandshake? = WebSocketHandshake()
        private(set) var metrics: Metrics
        private let steps: [QueryResponse.Step]
        private var refusal: HTTPFailure?
        private var dialogue: WebSocketDialogue?

        init(steps: [QueryResponse.Step]) {
            self.steps = steps
            metrics = Metrics(hasSteps: !steps.isEmpty)
        }

        func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
            metrics.status = head.status
            refusal = handshake?.failure(of: head)
            guard refusal == nil, let (connection, received) = transfer.takeUpgradedConnection() else { return nil }
            metrics.isUpgraded = true
            dialogue = WebSocketDialogue(steps, run: transfer.run, connection: connection, received: received)
            return nil
        }

        func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
            guard let dialogue = dialogue.take() else {
                return transfer.run.fail(refusal ?? HTTPFailure(reason: "no WebSocket", "the connection cannot be upgraded"))
            }
            dialogue.start()
        }
    }

    private struct Metrics: ProbeMetrics {
        let hasSteps: Bool
        var status: Int = 0
        var isUpgraded: Bool = false

        func phases(of result: ProbeResult) -> [ProbePhase] {
            var phases: [ProbePhase] = result.lookupDuration == nil ? [] : [result.total("resolve")]
            if result.address != nil { phases += [result.total("connect"), result.total("processing", including: "tls")] }
            if isUpgraded, hasSteps { phases.append(result.total("transfer")) }
            return phases
        }

        func samples(of result: ProbeResult) -> [ProbeSample] {
            let durations: [ProbeSample] = ProbeSample.phases(
                "probe_websocket_duration_seconds", help: "Seconds in each phase; processing includes the TLS handshake.",
                phases(of: result))
            return durations + [
                ProbeSample("probe_websocket_status_code", help: "Status of the response; 0 without one.", value: Double(status)),
                ProbeSample("probe_websocket_connection_upgraded", help: "Whether the handshake succeeded.", value: isUpgraded ? 1 : 0),
                ProbeSample(
                    "probe_websocket_failed_due_to_regex", help: "Whether a step of query_response failed.",
                    value: isUpgraded && !result.isSuccess ? 1 : 0),
            ]
        }
    }
}
