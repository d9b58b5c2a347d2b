import Addresses

/// The cookies of one chain of redirects. Source: RFC 6265, §5.
///
/// There is no list of public suffixes, so a server may set a cookie for `co.uk`. It reaches only hosts that this server redirects to.
struct CookieJar {
    /// If the jar exceeds this count or `maximumBytes`, the oldest cookies are dropped.
    static let maximumCount = 64
    static let maximumBytes = 32 << 10

    private var cookies: [Cookie] = []

    private struct Cookie {
        let name: String
        let value: String
        var domain: String
        var path: [UInt8]
        var includesSubdomains = false
        var isSecure = false

        var size: Int { name.utf8.count + value.utf8.count + path.count }
    }

    /// Stores the cookie of one `Set-Cookie` header, or deletes the cookie if it has expired. A cookie that is malformed, too large or
    /// meant for another domain is ignored.
    ///
    /// - Parameters:
    ///   - host: the name by which the server was asked, in lower case.
    ///   - now: Unix seconds.
    mutating func store(_ header: String, from url: HTTPURL, host: String, now: Int) {
        let parts = Array(header.utf8).split(separator: .semicolon, maxSplits: 16).map(Self.pair)
        guard let first = parts.first, !first.name.isEmpty, let value = first.value else { return }
        let directory = url.path[..<max(1, url.path.lastIndex(of: .slash) ?? 0)]
        var cookie = Cookie(name: first.name, value: value, domain: host, path: Array(directory))
        var maximumAge: Int?
        var expiry: Int?
        for (name, value) in parts.dropFirst() {
            switch (name.lowercased(), value) {
            case ("secure", _): cookie.isSecure = true
            case ("max-age", let value?): maximumAge = Int(value)
            case ("expires", let value?): expiry = httpTimestamp(value)
            case ("path", let value?) where value.hasPrefix("/"): cookie.path = Array(value.utf8)
            case ("domain", let value?) where !value.isEmpty:
                cookie.domain = value.drop { $0 == "." }.lowercased()
                // A cookie may not cover a whole top-level domain, or a part of a numeric address.
                cookie.includesSubdomains = cookie.domain.contains(".") && host.utf8.last?.isDigit == false
            default: break
            }
        }
        guard Self.reaches(cookie, host), cookie.size <= Self.maximumBytes else { return }
        cookies.removeAll { $0.name == cookie.name && $0.domain == cookie.domain && $0.path == cookie.path }
        guard (maximumAge ?? expiry.map { $0 - now } ?? 1) > 0 else { return }
        cookies.append(cookie)
        while cookies.count > Self.maximumCount || cookies.reduce(0, { $0 + $1.size }) > Self.maximumBytes { cookies.removeFirst() }
    }

    /// The `Cookie` header of a request; nil when there is nothing to send.
    ///
    /// - Parameter configured: the user's own header. A server's cookie replaces one of the same name.
    func header(for url: HTTPURL, host: String, configured: String?) -> String? {
        let path = url.path
        let sent = cookies.filter { cookie in
            guard Self.reaches(cookie, host), url.isSecure || !cookie.isSecure, path.starts(with: cookie.path) else { return false }
            return path.count == cookie.path.count || cookie.path.last == .slash || path[cookie.path.count] == .slash
        }
        guard !sent.isEmpty else { return configured }
        let own = Array((configured ?? "").utf8).split(separator: .semicolon).filter { !sent.map(\.name).contains(Self.pair($0).name) }
        let pairs = sent.sorted { $0.path.count > $1.path.count }.map { "\($0.name)=\($0.value)" }
        return (own.map(\.trimmed.text) + pairs).joined(separator: "; ")
    }

    private static func reaches(_ cookie: Cookie, _ host: String) -> Bool {
        host == cookie.domain || cookie.includesSubdomains && host.hasSuffix("." + cookie.domain)
    }

    private static func pair(_ bytes: ArraySlice<UInt8>) -> (name: String, value: String?) {
        guard let sign = bytes.firstIndex(of: UInt8(ascii: "=")) else { return (bytes.trimmed.text, nil) }
        return (bytes[..<sign].trimmed.text, bytes[(sign + 1)...].trimmed.text)
    }
}
