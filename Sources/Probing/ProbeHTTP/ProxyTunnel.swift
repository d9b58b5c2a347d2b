import ProbeOptions
import ProbeRuntime

/// Turns a connection to a proxy into one to a server behind it.
struct ProxyTunnel {
    let proxy: Proxy
    let host: String
    let port: UInt16
    /// Extra headers for the `CONNECT` request.
    let headers: [HeaderOption]

    /// Asks the proxy for a tunnel, and calls `opened` when the tunnel is ready. A failure finishes the run.
    func open(on connection: ProbeConnection, in run: ProbeRun, then opened: @escaping () -> Void) {
        run.begin("proxy")
        let fail = { run.fail(HTTPFailure(reason: "proxy", $0)) }
        guard !proxy.isSOCKS else { return openSOCKS(on: connection, fail: fail, then: opened) }
        var request = HTTPRequest(proxy.url)
        request.method = "CONNECT"
        request.authority = HTTPURL.authority(host: host, port: port)
        request.headers = HeaderFields(headers.map { ($0.name, $0.value.revealed) })
        request.headers["User-Agent"] = request.headers["User-Agent"] ?? run.userAgent
        if let authorization = proxy.url.basicAuthorization { request.headers["Proxy-Authorization"] = authorization }
        HTTPExchange.start(HTTP1Codec(request, target: request.authority), on: connection, of: run) { part in
            switch part {
            case .head(let head) where head.status == 200: opened()
            case .head(let head): fail("the proxy responds to CONNECT with status \(head.status)")
            case .failure(let failure): fail("at the proxy, " + failure.detail)
            case .body, .end: break
            }
            return false
        }
    }

    private func openSOCKS(on connection: ProbeConnection, fail: @escaping (String) -> Void, then opened: @escaping () -> Void) {
        var handshake = SOCKSHandshake(host: host, port: port, credentials: proxy.url.credentials)
        connection.receive { bytes in
            switch handshake.receive(bytes) {
            case .wait: break
            case .send(let bytes): connection.send(bytes)
            case .connected: opened()
            case .failed(let detail): fail(detail)
            }
        } end: {
            fail("the SOCKS proxy closed the connection")
        }
        connection.send(handshake.greeting)
    }
}
