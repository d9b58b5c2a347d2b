/// Decides what is sent where while redirects are followed.
///
/// The body and any configured header may hold a secret. So a server other than the first one gets only headers known to be harmless.
struct RedirectChain {
    static let maximumRedirects = 10
    private static let harmlessHeaders = [
        "accept", "accept-charset", "accept-encoding", "accept-language", "cache-control", "connection", "content-type", "origin", "pragma",
        "range", "upgrade", "user-agent",
    ]
    /// The headers that describe a request's body. Source: Fetch Standard, "request-body-header name".
    private static let bodyHeaders: [String] = ["content-encoding", "content-language", "content-location", "content-type"]

    /// The request to send now.
    private(set) var request: HTTPRequest
    /// Whether every redirect so far was relative, so that the first address still applies.
    private(set) var isAtFirstAddress = true
    private let first: HTTPRequest
    private let omitsDefaultPort: Bool
    private var cookies = CookieJar()
    /// Whether a redirect has changed the method or dropped the body.
    private var hasDroppedBody: Bool = false

    /// Begins a chain with its first request.
    /// - Parameter omitsDefaultPort: whether `Host` leaves out a port that the scheme implies, although a `Location` has that port.
    init(_ request: HTTPRequest, omitsDefaultPort: Bool = false) {
        first = request
        self.omitsDefaultPort = omitsDefaultPort
        self.request = request
    }

    /// The `Location` header; nil unless the response is a redirect.
    static func location(of head: ResponseHead) -> String? {
        guard [301, 302, 303, 307, 308].contains(head.status), let location = head.headers["Location"], !location.isEmpty else {
            return nil
        }
        return location
    }

    /// Whether `request` goes to the server that the configuration is meant for.
    var isAtFirstServer: Bool {
        guard !isAtFirstAddress else { return true }
        return [first.url, HTTPURL(first.url.scheme + "://" + first.authority) ?? first.url].contains(where: request.url.isSameServer)
    }

    /// The name for the TLS handshake of `request`.
    func serverName(configured: String?) -> String {
        request.url.authority == first.url.authority ? configured ?? first.hostName : request.hostName
    }

    /// Changes `request` into the request that follows a redirect, and stores the redirect's cookies.
    ///
    /// - Parameter now: Unix seconds.
    /// - Returns: false when the location is no valid URL.
    mutating func follow(_ head: ResponseHead, to location: String, now: Int) -> Bool {
        let former = request
        guard let url = former.url.resolving(location) else { return false }
        for cookie in head.headers.values(of: "Set-Cookie").suffix(CookieJar.maximumCount) where HeaderFields.isValue(cookie) {
            cookies.store(cookie, from: former.url, host: former.hostName, now: now)
        }
        request.url = url
        if HTTPURL.namesHost(location) {
            request.authority = omitsDefaultPort ? url.shortAuthority : url.authority
            isAtFirstAddress = false
        }
        if head.status < 307 {
            request.body = []
            if request.method != "HEAD" { request.method = "GET" }
            hasDroppedBody = request.method != first.method || !first.body.isEmpty
        }
        var headers = first.headers
        if hasDroppedBody { headers.fields.removeAll { Self.bodyHeaders.contains($0.name.lowercased()) } }
        if !isAtFirstServer {
            headers.fields.removeAll { !Self.harmlessHeaders.contains($0.name.lowercased()) }
            request.body = []
        }
        headers["Cookie"] = cookies.header(for: url, host: request.hostName, configured: headers["Cookie"])
        if headers["Referer"] == nil, url.isSecure || !former.url.isSecure {
            // If the redirect leads to another origin, omit the path and the query from `Referer`, because they may hold a token.
            headers["Referer"] = former.url.origin + (former.url.origin == url.origin ? former.url.requestTarget : "/")
        }
        request.headers = headers
        return true
    }
}
