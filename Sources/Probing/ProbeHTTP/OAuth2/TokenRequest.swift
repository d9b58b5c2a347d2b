import Addresses
import Foundation
import ProbeOptions
import ProbeRuntime

/// Asks for a token with the client's credentials, and finishes its run. Source: RFC 6749, §4.4.
struct TokenRequest: ResponseHandler, Sendable {
    let options: OAuth2Options
    /// The ways to send the credentials. The first is tried now, and the others if the server refuses it.
    let styles: [Style]
    /// The error of the previous attempt, which sent the credentials in the header. If this attempt fails too, both errors are shown,
    /// because the second often says only that the credentials are in the wrong place.
    var formerRefusal: String?
    let began: ContinuousClock.Instant = .now

    /// Where the credentials go. Servers differ, and no option says which. Source: RFC 6749, §2.3.1.
    enum Style: CaseIterable, Sendable {
        case header, form
    }

    /// An issued token. The run returns it in `ProbeResult.metrics`, in place of a probe's measurements.
    struct Grant: ProbeMetrics {
        let token: AccessToken
        let style: Style

        func samples(of result: ProbeResult) -> [ProbeSample] { [] }
    }

    /// The server's `Retry-After`, which the run returns in `ProbeResult.metrics`. Source: RFC 9110, §10.2.3.
    struct Pause: ProbeMetrics {
        let duration: Duration

        /// The pause is capped, so that a server's wrong clock cannot stop all probes for good.
        private static let maximumSeconds: Int = 86_400

        init?(_ headers: HeaderFields) {
            guard let text = headers["Retry-After"] else { return nil }
            let now: Int = headers["Date"].flatMap(httpTimestamp) ?? Int(Date().timeIntervalSince1970)
            guard let seconds = Int(text) ?? httpTimestamp(text).map({ $0 - now }) else { return nil }
            duration = .seconds(min(max(0, seconds), Self.maximumSeconds))
        }

        func samples(of result: ProbeResult) -> [ProbeSample] { [] }
    }

    private static let maximumBytes: Int = 64 << 10

    func start(_ run: ProbeRun) {
        var transport: HTTPClientOptions = HTTPClientOptions()
        transport.tls = options.tls
        transport.proxy = options.proxy
        var client: HTTPClient = HTTPClient(transport)
        client.leavesLookupToProxy = true
        guard client.hasValidProxies else { return run.giveUp("the proxy of oauth2 is no valid http, https or socks5 URL") }
        guard let url = HTTPURL(options.tokenURL.revealed) else { return run.giveUp("token_url is no valid URL") }
        var request: HTTPRequest = HTTPRequest(url)
        var form: [String: String] = options.parameters.mapValues(\.revealed)
        let secret: String = options.clientSecret.revealed
        let basic: String = Data("\(Self.escaped(options.clientID)):\(Self.escaped(secret))".utf8).base64EncodedString()
        run.learnedSecrets = [Secret(basic), Secret(Self.escaped(secret))]
        if styles[0] == .header {
            request.headers["Authorization"] = "Basic " + basic
        } else {
            form["client_id"] = options.clientID
            if !secret.isEmpty { form["client_secret"] = secret }
        }
        request.method = "POST"
        request.headers["Content-Type"] = "application/x-www-form-urlencoded"
        let pairs: [String] = form.map { "\(Self.escaped($0.key))=\(Self.escaped($0.value))" }
        request.body = Array(pairs.sorted().joined(separator: "&").utf8)
        client.addHeaders(to: &request, userAgent: run.userAgent)
        HTTPTransfer(request, client: client, run: run, handler: self).start()
    }

    func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
        ResponseBody(limit: Self.maximumBytes, keptIn: .shared)
    }

    func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
        let run: ProbeRun = transfer.run
        if let failure { return run.fail(failure) }
        guard !transfer.body.exceedsLimit else { return run.fail(.bodyTooLarge(limit: Self.maximumBytes)) }
        guard let content = transfer.body.content else { return run.giveUp("other responses leave no memory for the token") }
        do {
            run.metrics = Grant(token: try AccessToken(status: head.status, body: content.bytes, requestedAt: began), style: styles[0])
            run.succeed()
        } catch {
            run.metrics = Pause(head.headers)
            let isLimited: Bool = head.status == 429 || run.metrics != nil
            guard styles.count == 1 || isLimited else {
                return TokenRequest(options: options, styles: Array(styles.dropFirst()), formerRefusal: error.detail).start(run)
            }
            let former: String = formerRefusal.flatMap { $0 == error.detail ? nil : $0 + "; with the credentials in the form, " } ?? ""
            run.fail(.malformed(former + error.detail + (transfer.redirects > 0 ? " after a redirect to \(transfer.url.origin)" : "")))
        }
    }

    private static func escaped(_ text: String) -> String {
        Array(text.utf8)[...].percentEncoded { $0.isLetter || $0.isDigit || "-_.~".utf8.contains($0) }.replacing("%20", with: "+")
    }
}
