import Glibc

/// A node's `host:port`, as in options, memberships and hellos: where this node listens, or where another one is dialled.
public struct HostAndPort: Hashable, Sendable, CustomStringConvertible {
    /// A host name, IPv4 address, or IPv6 address without brackets; empty for all addresses of this machine.
    public let host: String
    /// The port, from 0 to 65535. Only a listen address may have 0, which lets the system choose.
    public let port: Int

    /// Creates an address without validation. The caller must have checked the host and the port.
    public init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Reads an address that a node has stored or sent. What a user types is checked more strictly, with the options.
    ///
    /// - Parameter text: `name:port`, `1.2.3.4:port` or `[::1]:port`, the port from 0 to 65535.
    /// - Returns: nil for anything else.
    public init?(_ text: String) {
        guard let colon = text.lastIndex(of: ":"), let port = Int(text[text.index(after: colon)...]), (0...65_535).contains(port) else {
            return nil
        }
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
            guard host.contains(":") else { return nil }
        } else if host.contains(":") {
            return nil
        }
        guard !host.isEmpty, !host.contains(where: \.isWhitespace) else { return nil }
        self.init(host: String(host), port: port)
    }

    /// Whether only this machine can reach the address: `localhost`, 127.0.0.0/8 or ::1.
    public var isLoopback: Bool { host == "localhost" || host == "::1" || (host.hasPrefix("127.") && Self.isIPv4(host)) }

    /// Whether the host stands for all addresses of this machine.
    public var isWildcard: Bool { host.isEmpty || host == "0.0.0.0" || host == "::" }

    /// Whether listeners on the two addresses are certain to collide. `[::]` includes IPv4. `0.0.0.0` does not include a host name, which
    /// may resolve to either family.
    public func overlaps(_ other: HostAndPort) -> Bool { port != 0 && port == other.port && (covers(other) || other.covers(self)) }

    /// The same port on another host.
    public func replacingHost(with ip: String) -> HostAndPort { HostAndPort(host: ip, port: port) }

    /// `host:port`, an IPv6 address in brackets.
    public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

    private func covers(_ other: HostAndPort) -> Bool { host == other.host || isWildcard && (host != "0.0.0.0" || Self.isIPv4(other.host)) }

    public static func isIPv4(_ text: String) -> Bool {
        var address = in_addr()
        return unsafe inet_pton(AF_INET, text, &address) == 1
    }

    public static func isIPv6(_ text: String) -> Bool {
        var address = in6_addr()
        return unsafe inet_pton(AF_INET6, text, &address) == 1
    }
}
