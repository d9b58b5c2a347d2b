import Addresses
import Glibc
import NameResolution
import ProbeOptions
public import ProbeRuntime
import Zlib

/// Decides what to read of the final response, and finishes the run.
public protocol ResponseHandler {
    /// Returns the `ResponseBody` that receives the final response's body, or nil to finish without reading the body.
    func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody?

    /// Called once, when the body is complete, exceeds its limit or has failed.
    func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?)

    /// Whether this 401 or 403 is the expected status of a healthy target. An expected status does not cause a new OAuth2 token.
    func expects(refusal status: Int) -> Bool
}

extension ResponseHandler {
    public func expects(refusal status: Int) -> Bool { false }
}

/// Sends one request and follows its redirects, on the event loop of its `ProbeRun`. A failure before the final response finishes the run.
public final class HTTPTransfer {
    public let run: ProbeRun
    /// The number of redirects received, including a last one that is not followed.
    public private(set) var redirects = 0
    /// Whether the original URL's host has been resolved, or needs no lookup.
    public private(set) var isResolved = false
    /// The head of the final response.
    public private(set) var head: ResponseHead?
    public private(set) var body = ResponseBody(limit: 0)
    public private(set) var trailers = HeaderFields()
    /// The time that the run had left when the latest bytes of the body came.
    public private(set) var remainingAtLastBytes = Duration.zero

    private let client: HTTPClient
    private let handler: any ResponseHandler
    private var chain: RedirectChain
    private var firstAddresses: [NetworkAddress] = []
    private var connection: ProbeConnection?
    private var http1: HTTP1Codec?
    private let token: TokenUse?
    /// Whether the latest request repeats one that the server has not processed.
    private var isRepeated: Bool = false
    private var isInflating = false
    private var hasReceivedAll = false

    public init(_ request: HTTPRequest, client: HTTPClient, run: ProbeRun, handler: any ResponseHandler) {
        chain = RedirectChain(request, omitsDefaultPort: client.redirectsLikeVisitor)
        self.client = client
        self.run = run
        self.handler = handler
        token = client.options.oauth2.map { TokenUse($0, in: run) }
    }

    /// The URL of the latest request, which changes with each redirect that is followed.
    public var url: HTTPURL { chain.request.url }
    public var asksForCompression: Bool { chain.request.headers["Accept-Encoding"] != nil }
    /// Whether the final response is a redirect that is not followed.
    public var endsInRedirect: Bool { head.flatMap(RedirectChain.location) != nil }

    public func start() {
        guard chain.request.authority.utf8.allSatisfy({ $0 > 32 && $0 != 127 }) else { return run.giveUp("the hostname is not valid") }
        run.reportsLookup = client.looksUpFirstHost
        firstAddresses = client.knownAddresses
        guard client.looksUpFirstHost, firstAddresses.isEmpty else { return send() }
        run.resolve(url.endpoint, client.preference.map { .preferred($0) } ?? .any) { [self] addresses in
            firstAddresses = addresses
            send()
        }
    }

    /// Starts the transfer without a DNS lookup, reusing the addresses that an earlier transfer of the same request has resolved.
    public func start(after former: HTTPTransfer) {
        firstAddresses = former.firstAddresses
        send()
    }

    /// Hands over the connection and what it has received behind a response with status 101. Call it from `ResponseHandler.body`.
    public func takeUpgradedConnection() -> (connection: ProbeConnection, received: [UInt8])? {
        guard let received = http1?.upgradedBytes, let connection = connection.take() else { return nil }
        return (connection, received)
    }

    /// Reports that the final response is not acceptable. The OAuth2 token may then be replaced, because it may have been revoked.
    public func doubtToken() { token?.doubt() }

    private func send(isRepeated: Bool = false) {
        isResolved = true
        self.isRepeated = isRepeated
        if let token, !token.hasAsked { return token.obtain { self.send() } }
        run.beginRequest(redirectedTo: chain.isAtFirstServer ? nil : url.shortAuthority)
        var request: HTTPRequest = chain.request
        if let token, chain.isAtFirstServer { request.headers["Authorization"] = token.authorization }
        let destination = HTTPClient.Destination(
            request: request, addresses: chain.isAtFirstAddress ? firstAddresses : [],
            serverName: chain.serverName(configured: client.options.tls.serverName), isRepeated: isRepeated)
        client.open(destination, in: run) { [self] connection, codec in
            if let token, token.authorization == nil { return token.finishWithoutToken() }
            run.traffic.httpRequests += 1
            self.connection = connection
            http1 = codec as? HTTP1Codec
            run.begin("processing")
            HTTPExchange.start(codec, on: connection, of: run) { [self] part in
                // Decompression may have ended the transfer meanwhile.
                guard self.connection === connection else { return false }
                receive(part)
                return self.connection === connection && !hasReceivedAll
            }
        }
    }

    private func receive(_ part: ResponsePart) {
        switch part {
        case .head(let head): receive(head)
        case .body(let bytes):
            remainingAtLastBytes = run.remaining
            run.errorResponse?.append(bytes)
            body.append(bytes)
            advance()
        case .end(let trailers):
            self.trailers = trailers
            hasReceivedAll = true
            advance()
        case .failure(let failure) where failure.isUnprocessed && head == nil && !isRepeated:
            close()
            send(isRepeated: true)
        case .failure(let failure): finish(failure)
        }
    }

    private func receive(_ head: ResponseHead) {
        let isRefusal: Bool = (head.status == 401 || head.status == 403) && chain.isAtFirstServer && !handler.expects(refusal: head.status)
        if isRefusal, let step = token?.refused(with: head.status, repeatRequest: { self.send() }) {
            close()
            return step()
        }
        if let location = RedirectChain.location(of: head) {
            redirects += 1
            if client.options.followsRedirects, redirects <= RedirectChain.maximumRedirects {
                close()
                return follow(head, to: location)
            }
        }
        if !isRefusal { token?.accepted() }
        self.head = head
        if head.status >= 400, run.keepsErrorResponses { run.errorResponse = ErrorResponse(head) }
        run.begin("transfer")
        guard let body = handler.body(for: head, of: self) else { return finish(nil) }
        self.body = body
    }

    private func follow(_ head: ResponseHead, to location: String) {
        func refuse(_ destination: String) {
            finish(HTTPFailure(reason: "invalid redirect", "status \(head.status) leads to \(destination)"))
        }
        guard chain.follow(head, to: location, now: time(nil)) else { return refuse("no valid http or https URL") }
        let mayLeadAstray: Bool = client.redirectsLikeVisitor && !chain.isAtFirstAddress && url.isLoopback
        if mayLeadAstray, !firstAddresses.contains(where: { Address.isLoopback($0.description) }) {
            return refuse("\(run.masking(url.shortAuthority)), which is each visitor's own machine")
        }
        send()
    }

    private func advance() {
        guard !isInflating else { return }
        if body.exceedsLimit { return finish(nil) }
        if body.hasBacklog {
            isInflating = true
            connection?.pause()
            run.later(inflate)
        } else if hasReceivedAll {
            let isComplete: Bool = body.isComplete || (client.toleratesEmptyBody && body.isEmpty)
            finish(isComplete ? nil : HTTPFailure(reason: "compression", "the compressed body is empty or incomplete"))
        }
    }

    private func inflate() {
        guard connection != nil else { return }
        do {
            try body.step()
        } catch .corrupt(let reason) {
            return finish(HTTPFailure(reason: "compression", "the body cannot be decompressed: \(reason)"))
        } catch {
            return run.giveUp(error.description)
        }
        isInflating = false
        advance()
        if !isInflating { connection?.resume() }
    }

    private func finish(_ failure: HTTPFailure?) {
        connection?.isResetExpected = head?.isFromFullServer == true
        // Normally only pause the connection, because the run closes it once the probe's outcome is known. If the body exceeds its limit,
        // close at once to stop the download.
        if body.exceedsLimit { connection?.close() } else { connection?.pause() }
        connection = nil
        http1 = nil
        guard let head else { return run.fail(failure ?? .incomplete) }
        handler.finish(self, head: head, failure: failure)
    }

    private func close() {
        connection?.close()
        connection = nil
        http1 = nil
    }
}
