/// The name servers and search domains. Source: resolv.conf(5).
struct ResolverConfiguration: Equatable {
    /// The addresses of the name servers; never empty.
    private(set) var servers: [String] = []
    private(set) var usesTCP = false
    private(set) var domains: [String]
    private var ndots = 1

    static let dockerServer: String = "127.0.0.11"

    private static let maximumServers = 6
    private static let maximumDomains = 32

    /// Parses the text of `resolv.conf`.
    ///
    /// - Parameter hostname: this machine's name. Its domain is the search domain unless the text names others.
    init(_ text: [UInt8] = [], hostname: String = "") {
        domains = hostname.split(separator: ".", maxSplits: 1).dropFirst().map(String.init)
        ResolverFiles.forEachLine(of: text) { keyword, values in
            switch keyword {
            case "nameserver": servers += values.prefix(1).map(ResolverConfiguration.bracketed)
            case "search", "domain": domains = values.prefix(ResolverConfiguration.maximumDomains).map { $0.lowercased() }
            case "options":
                usesTCP = usesTCP || values.contains("use-vc")
                ndots = values.last { $0.hasPrefix("ndots:") }.flatMap { Int($0.dropFirst("ndots:".count)) } ?? ndots
            default: break
            }
        }
        servers = servers.isEmpty ? ["127.0.0.1"] : Array(servers.prefix(ResolverConfiguration.maximumServers))
    }

    /// Whether the first server is the stub of systemd-resolved, which can pass `.local` names on to mDNS.
    var asksResolved: Bool { servers.first == "127.0.0.53" }

    /// Whether the first server is the one that Docker gives the containers of a user-defined network.
    var asksDocker: Bool { servers.first == ResolverConfiguration.dockerServer }

    /// The distinct names to query, in order.
    func candidates(for host: String) -> [String] {
        guard !host.hasSuffix(".") else { return [host] }
        let searched = domains.map { ([host[...]] + $0.split(separator: ".")).joined(separator: ".") }.filter { $0.utf8.count <= 253 }
        let names = host.count(where: { $0 == "." }) >= ndots ? [host] + searched : searched + [host]
        return names.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }

    /// Whether the name is a search domain, or lies below one other than the root.
    func hasSearchDomain(around name: String) -> Bool {
        let labels: [Substring] = name.lowercased().split(separator: ".")
        return domains.map { $0.split(separator: ".") }.contains { !$0.isEmpty && labels.suffix($0.count).elementsEqual($0) }
    }

    /// Writes an IPv6 address as `[address]:53`, so that its last group cannot be taken for a port. Other text is returned unchanged.
    private static func bracketed(_ server: String) -> String {
        let address = server.prefix { $0 != "%" }
        return NetworkAddress(numeric: String(address))?.isIPv6 == true ? "[\(address)]:53\(server[address.endIndex...])" : server
    }
}
