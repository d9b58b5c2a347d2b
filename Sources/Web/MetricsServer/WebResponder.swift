import Logging
import WebSecurity

/// Turns a request into a response, without touching sockets. It applies the routes, the limits and the common headers.
struct WebResponder: Sendable {
    private let routes: RouteTable
    private let workers: Workers
    private let security: WebSecurity?
    private let logger: Logger
    private let onRequest: @Sendable (WebRequestReport) -> Void

    init(
        routes: RouteTable, limits: WebLimits, security: WebSecurity?, logger: Logger,
        onRequest: @escaping @Sendable (WebRequestReport) -> Void
    ) {
        self.security = security
        self.routes = routes
        workers = Workers(limits: limits)
        self.logger = logger
        self.onRequest = onRequest
    }

    /// Returns the response to a request. Calls `onRequest` after the request has released its slot.
    func respond(_ exchange: Exchange) async -> OutgoingResponse {
        let began = ContinuousClock.now
        let incoming = exchange.request
        let target = RequestTarget(incoming.target)
        var label = "unknown"
        var response: WebResponse
        if let refusal = await refusal(of: exchange) {
            report("unauthorized", refusal, since: began)
            return outgoing(refusal, to: incoming)
        }
        switch routes.match(method: incoming.method, path: target.path) {
        case .unknownPath:
            response = .text(
                "not found. If a reverse proxy serves this port below a prefix, the proxy must remove that prefix.", status: 404)
        case .otherMethods(let allow):
            response = .text("method not allowed", status: 405)
            response.headers.append(("Allow", allow))
        case .found(let route):
            label = route.label
            let request = WebRequest(
                method: route.method, target: target, fields: incoming.fields, body: incoming.body, remote: exchange.remote,
                presence: exchange.presence)
            response = await admit(request, to: route)
        }
        report(label, response, since: began)
        return outgoing(response, to: incoming)
    }

    /// The error response for a request that does not pass basic authentication; nil if it passes or needs no password.
    private func refusal(of exchange: Exchange) async -> WebResponse? {
        guard let security else { return nil }
        switch await security.admission(authorization: exchange.request.fields["Authorization"].first, host: exchange.host) {
        case .granted: return nil
        case .denied:
            var denied = WebResponse.text("a name and a password are needed", status: 401)
            denied.headers.append(("WWW-Authenticate", "Basic"))
            return denied
        case .busy: return Self.busy("too many passwords to check")
        }
    }

    private func outgoing(_ response: WebResponse, to request: IncomingRequest) -> OutgoingResponse {
        OutgoingResponse(response, withoutBody: request.method == "HEAD", extra: security?.headers ?? [])
    }

    private static func busy(_ reason: String) -> WebResponse {
        var response = WebResponse.text(reason, status: 503)
        response.headers.append(("Retry-After", "1"))
        return response
    }

    /// The response to a malformed or oversized request.
    func refusal(status: Int) -> OutgoingResponse {
        let response = WebResponse.text(status == 413 ? "request body too large" : "bad request", status: status)
        report("invalid", response, since: .now)
        return OutgoingResponse(response)
    }

    private func admit(_ request: WebRequest, to route: Route) async -> WebResponse {
        await workers.run(route.workload(request), isCounted: route.admission == .counted) { await handle(request, by: route) }
            ?? Self.busy("too many requests at once")
    }

    private func handle(_ request: WebRequest, by route: Route) async -> WebResponse {
        // The request may have waited for its thread. A change is made in any case, but nobody needs a document. The status is nginx's.
        if request.method == .get, request.presence.hasLeft { return .text("the client has left", status: 499) }
        do {
            return try await route.handler(request)
        } catch {
            logger.error("request failed", metadata: ["path": "\(route.path)", "remote": "\(request.remote)", "error": "\(error)"])
            return .text("internal error", status: 500)
        }
    }

    private func report(_ label: String, _ response: WebResponse, since began: ContinuousClock.Instant) {
        onRequest(WebRequestReport(label: label, status: response.status, duration: began.duration(to: .now)))
    }
}

/// What became of a request.
public struct WebRequestReport: Sendable, Equatable {
    /// The route's label. It is `unknown` if no route matches, `invalid` for a malformed request, and `unauthorized` for a request without
    /// the right password.
    public let label: String
    /// The response's status code.
    public let status: Int
    /// The time from the request's last byte until its response was ready.
    public let duration: Duration
}
