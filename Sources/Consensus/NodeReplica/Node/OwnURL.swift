public import RaftCore

extension RaftStatus {
    /// The URL that this node gives for its pages.
    ///
    /// - Parameter prefersStoredHost: whether `configured` is `http://HOSTNAME:PORT` for want of a better host.
    public func ownURL(configured: String, prefersStoredHost: Bool) -> String {
        // Nobody dials the only member, so its stored address may be long out of date.
        guard prefersStoredHost, let membership, membership.members.count > 1, let own = membership.member(id) else { return configured }
        return AddressRule.url(configured, withHostOf: own.address)
    }
}

extension AddressRule {
    /// A loopback address changes nothing, because it would lead each reader to their own machine.
    static func url(_ url: String, withHostOf address: String) -> String {
        let host: Substring = host(of: address)
        let isLoopback: Bool =
            isNumeric(host) ? host == "[::1]" || host.hasPrefix("127.") : host.split(separator: ".").last?.lowercased() == "localhost"
        guard !isLoopback, let port = url.lastIndex(of: ":") else { return url }
        let stored: String = "http://\(host)\(url[port...])"
        // A guessed address has the host name in lower case. Another spelling would change the label `instance` of `/http_sd`.
        return stored == url.lowercased() ? url : stored
    }
}
