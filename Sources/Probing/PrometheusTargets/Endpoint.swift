import Addresses
import Glibc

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

    /// Whether the host always means the local machine. That includes the unspecified address.
    var isLoopback: Bool {
        let name = host.hasSuffix(".") ? String(host.dropLast()) : host
        if name == "localhost" || name.hasSuffix(".localhost") || name == "localhost.localdomain" { return true }
        var bytes = [UInt8](repeating: 0, count: 16)
        guard unsafe inet_pton(AF_INET6, name.contains(":") ? name : "::ffff:" + name, &bytes) == 1 else { return false }
        guard bytes[..<10].allSatisfy({ $0 == 0 }) else { return false }
        if bytes[10..<12] == [255, 255] { return bytes[12] == 127 || bytes[12...] == [0, 0, 0, 0] }
        return bytes[10..<15].allSatisfy { $0 == 0 } && bytes[15] <= 1
    }

    /// The endpoint with `127.0.0.1` and `::1` written as `localhost`, so that the usual spellings are equal.
    var canonical: Endpoint { ["127.0.0.1", "::1"].contains(host) ? Endpoint("localhost:\(port)") : self }

    var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
