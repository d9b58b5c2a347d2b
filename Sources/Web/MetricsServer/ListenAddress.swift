/// The host and port on which a server listens or will listen.
public struct ListenAddress: Sendable, Equatable, CustomStringConvertible {
    /// A host name or address without brackets; empty for all addresses, IPv6 and IPv4.
    public let host: String
    /// 0 to 65535; 0 lets the system choose.
    public let port: Int

    public init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
