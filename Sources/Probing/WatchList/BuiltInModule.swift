public import Addresses
public import ClusterHealth

/// A probe that needs no module file, by one of its names.
public struct BuiltInModule: Sendable {
    /// The module's name in blackbox_exporter's example configuration.
    public let name: String
    let probe: Target.Probe
    private var isSecure = false
    /// The port for an address without one. Only the TCP modules that do more than connect have it, so it also marks them.
    private var defaultPort: UInt16?

    public static let tcp = BuiltInModule("tcp_connect", .tcp)
    static let http = BuiltInModule("http_2xx", .http)
    static let icmp = BuiltInModule("icmp", .icmp)
    public static let allNames: [String] = [
        "tcp_connect", "http_2xx", "icmp", "ssh_banner", "tls_connect", Target.dnsLookup, "postgres_ping", "mysql_ping", "redis_ping",
    ]
    public static let names: String = allNames.joined(separator: ", ")
    static let exactNames: Set<String> = Set([
        "tcp", "tcp_connect", "http", "http_2xx", "https", "https_2xx", "icmp", "ping", Target.dnsLookup,
    ])
    .union(defaultPorts.keys)
    private static let defaultPorts: [String: UInt16] = Dictionary(
        uniqueKeysWithValues: [("ssh_banner", 22), ("tls_connect", 443)] + Target.Database.allCases.map { ($0.rawValue, $0.defaultPort) })

    private init(_ name: String, _ probe: Target.Probe) {
        self.name = name
        self.probe = probe
    }

    public init?(named written: String) {
        switch written {
        case "tcp", "tcp_connect": self = .tcp
        case "http", "http_2xx", "https", "https_2xx":
            self = .http
            isSecure = written.hasPrefix("https")
        case "icmp", "ping": self = .icmp
        case Target.dnsLookup: self.init(written, .tcp)
        default:
            guard let port = Self.defaultPorts[written] else { return nil }
            self.init(written, .tcp)
            defaultPort = port
        }
    }

    /// Parses `builtin:NAME`, which means the built-in module even if the module file has one of that name.
    public init?(prefixed written: String) {
        guard written.hasPrefix(Target.builtInPrefix) else { return nil }
        self.init(named: String(written.dropFirst(Target.builtInPrefix.count)))
    }

    /// Creates a target of this module from an address in a target list. The address as written becomes the target's name.
    ///
    /// - Parameters:
    ///   - scheme: for an address without one.
    ///   - path: for an address that is no URL.
    public func target(_ text: String, scheme: String? = nil, path: String = "/") throws(AddressError) -> Target {
        let written = try WrittenTarget(text, allowsBareIPv6: probe == .icmp || name == Target.dnsLookup)
        guard name != Target.dnsLookup else {
            var target: Target = Target(name: text, address: try written.domainName(), probe: probe)
            target.module = Target.builtInPrefix + name
            return target
        }
        let address = written.address(for: probe, scheme: scheme ?? (isSecure ? "https" : "http"), path: path, port: defaultPort)
        var target = Target(name: text, address: address, probe: probe)
        if defaultPort != nil { target.module = Target.builtInPrefix + name }
        return target
    }
}
