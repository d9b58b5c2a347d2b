import ClusterHealth
import ProbeRuntime

/// Every kind of probe. A new kind is its own file and one line here.
enum KindTable {
    /// The kinds by the value of `prober`, which is also the key of the kind's section.
    static let kinds: KeyValuePairs<String, any ConfigurableKind.Type> = [
        "dns": DNSProbe.self,
        "grpc": GRPCProbe.self,
        "http": HTTPProbe.self,
        "icmp": ICMPProbe.self,
        "tcp": TCPProbe.self,
        "websocket": WebSocketProbe.self,
    ]

    /// Probers that only blackbox_exporter has.
    static let unsupported = ["unix"]

    /// The modules that need no file, by `Target.Probe.label` or by the name after `Target.builtInPrefix`.
    static let builtIn = [
        "http": ProbeModule(prober: "http", kind: HTTPProbe.builtIn),
        "icmp": ProbeModule(prober: "icmp", kind: ICMPProbe.builtIn),
        "tcp": ProbeModule(prober: "tcp", kind: TCPProbe.builtIn),
        Target.dnsLookup: ProbeModule(prober: "dns", kind: DNSLookupProbe()),
        "ssh_banner": ProbeModule(prober: "tcp", kind: TCPProbe.sshBanner),
        "tls_connect": ProbeModule(prober: "tcp", kind: TCPProbe.tlsConnect),
        Target.Database.postgres.rawValue: ProbeModule(prober: "tcp", kind: DatabaseProbe(database: .postgres)),
        Target.Database.mysql.rawValue: ProbeModule(prober: "tcp", kind: DatabaseProbe(database: .mysql)),
        Target.Database.redis.rawValue: ProbeModule(prober: "tcp", kind: DatabaseProbe(database: .redis)),
    ]
}
