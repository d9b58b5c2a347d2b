public import NameResolution

/// The settings that apply to all probes of a process.
public struct ProbeSettings: Sendable {
    public var userAgent: String
    /// A PEM file that replaces the system's CAs.
    public var certificateAuthorities: String?
    /// `address:port` of a name server that replaces the system's.
    public var nameServer: String?
    public var systemScope: SystemScope = .localNames
    /// The file in which the resolver's latest outage outlasts a restart.
    public var resolverOutagePath: String?
    /// Whether the built-in HTTP probe follows redirects, unless a target's labels say otherwise.
    public var followsRedirects: Bool = false
    /// Whether the built-in HTTP probe may ask for gzip.
    public var allowsCompression: Bool = true
    /// Whether results have the beginning of an HTTP error response.
    public var keepsErrorResponses: Bool = false
    /// `resets`, `ports` and `traffic` are references, so all copies of the settings share them.
    public let resets: ResetSwitch = ResetSwitch()
    public let ports: LocalPorts = LocalPorts()
    public let traffic: TrafficMeter = TrafficMeter()

    public init(userAgent: String = "quorum-exporter", certificateAuthorities: String? = nil, nameServer: String? = nil) {
        self.userAgent = userAgent
        self.certificateAuthorities = certificateAuthorities
        self.nameServer = nameServer
    }
}

/// What a group of probe threads shares.
public final class ProbeEnvironment: Sendable {
    public let resolver: Resolver
    public let ipv6: IPv6Watch = IPv6Watch()
    let userAgent: String
    let followsRedirects: Bool
    let allowsCompression: Bool
    let keepsErrorResponses: Bool
    let resets: ResetSwitch
    let ports: LocalPorts
    /// Whether a probe drops `0.0.0.0` and `::` from a name's addresses, and fails if no address is left. DNS filters block a name with
    /// these addresses. The value is false for the servers that the node itself uses, such as an Alertmanager, because they may really be
    /// on this machine.
    let failsBlockedNames: Bool
    let traffic: TrafficMeter
    let tlsClients: TLSClients
    let background = BackgroundWork()
    let sockets: SocketBudget

    /// Creates an environment with its own resolver, TLS clients and socket budget.
    ///
    /// - Parameter maximumSockets: the most sockets open at once. A probe that needs a further one has no result.
    public init(_ settings: ProbeSettings, maximumSockets: Int) {
        resolver = Resolver(
            ResolverSettings(server: settings.nameServer, systemScope: settings.systemScope, outagePath: settings.resolverOutagePath))
        userAgent = settings.userAgent
        followsRedirects = settings.followsRedirects
        keepsErrorResponses = settings.keepsErrorResponses
        resets = settings.resets
        ports = settings.ports
        failsBlockedNames = settings.systemScope != .allNames
        allowsCompression = settings.allowsCompression
        traffic = settings.traffic
        tlsClients = TLSClients(systemFile: settings.certificateAuthorities)
        sockets = SocketBudget(maximum: maximumSockets)
    }
}
