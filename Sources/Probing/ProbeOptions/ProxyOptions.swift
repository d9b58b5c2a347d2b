/// The proxies of an HTTP client, from `proxy_url` or from the environment.
public struct ProxyOptions: Hashable, Sendable {
    /// The proxy's URL for `http://` requests. It may have a password.
    public var http: Secret?
    /// The proxy's URL for `https://` requests.
    public var https: Secret?
    /// Hosts, domains and networks that are reached directly, separated by commas.
    public var noProxy = ""
    public var isFromEnvironment = false
    /// Extra headers for `CONNECT` requests.
    public var connectHeaders: [HeaderOption] = []

    public init() {}

    init(_ section: OptionSection) throws(OptionError) {
        let url = try section.string("proxy_url").map(Secret.init)
        http = url
        https = url
        noProxy = try section.string("no_proxy") ?? ""
        isFromEnvironment = try section.bool("proxy_from_environment") ?? false
        connectHeaders = try section.headerLists("proxy_connect_header")
        guard url != nil || noProxy.isEmpty else { throw section.error("no_proxy", "needs proxy_url") }
        guard url != nil || isFromEnvironment || connectHeaders.isEmpty else {
            throw section.error("proxy_connect_header", "needs proxy_url or proxy_from_environment")
        }
        guard isFromEnvironment else { return }
        guard url == nil else { throw section.error("proxy_url", "and proxy_from_environment are both given; allowed: one of them") }
        func variable(_ name: String) -> String? {
            [name, name.lowercased()].compactMap { section.file.environment[$0] }.first { !$0.isEmpty }
        }
        http = variable("HTTP_PROXY").map(Secret.init)
        https = variable("HTTPS_PROXY").map(Secret.init)
        noProxy = variable("NO_PROXY") ?? ""
    }
}
