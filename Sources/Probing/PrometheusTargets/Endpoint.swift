import Addresses

/// The host and port of a URL, of `host:port` or of a bare host.
struct Endpoint: Hashable, CustomStringConvertible {
    /// The host in lower case. An IPv6 address has no brackets.
    private(set) var host: String
    var port: UInt16

    /// Parses an address. If the text is not a valid address, all of it counts as the host.
    init(_ text: String) {
        let address: Address? = try? Address(text)
        host = (address?.host ?? text).lowercased()
        port = address?.port ?? (address?.scheme == "https" ? 443 : 80)
    }

    var isLoopback: Bool { Address.isLoopback(host) }

    /// The endpoint with `127.0.0.1` and `::1` written as `localhost`, so that the usual spellings are equal.
    var canonical: Endpoint { ["127.0.0.1", "::1"].contains(host) ? Endpoint("localhost:\(port)") : self }

    var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
