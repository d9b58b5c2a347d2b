import Addresses
import ClusterHealth
import Glibc

/// An address that a built-in probe can use. Likely typos are refused.
struct WrittenTarget: Equatable {
    private let written: Address

    var isURL: Bool { written.isURL }

    static let maximumBytes = 1_024

    static func checkLength(_ text: String) throws(AddressError) {
        guard !text.isEmpty else { throw AddressError("is empty") }
        guard text.utf8.count <= Self.maximumBytes else {
            throw AddressError("has \(text.utf8.count) bytes", allowed: "at most \(Self.maximumBytes)")
        }
    }

    /// Why no built-in probe can use the text; nil if one can.
    static func error(in text: String) -> AddressError? {
        do {
            _ = try WrittenTarget(text, allowsBareIPv6: true)
            return nil
        } catch {
            return error
        }
    }

    /// Parses and validates an address.
    ///
    /// - Parameter allowsBareIPv6: whether an IPv6 address may lack brackets. Use it only for a probe without a port, because `::1:80` is
    ///   otherwise ambiguous.
    init(_ text: String, allowsBareIPv6: Bool = false) throws(AddressError) {
        try Self.checkLength(text)
        guard text.utf8.first != .space, text.utf8.last != .space else { throw AddressError("begins or ends with a space") }
        written = try Address(text)
        guard written.scheme != "ws", written.scheme != "wss" else {
            throw AddressError("is a WebSocket URL", allowed: "such a URL with a module of the module file that has prober: websocket")
        }
        guard [nil, "http", "https"].contains(written.scheme) else { throw AddressError("begins with an unknown scheme") }
        guard written.credentials == nil else { throw .userName }
        guard written.hasBrackets || written.host.utf8.contains(.colon) else {
            try Self.checkName(written.host)
            return
        }
        guard written.isIPv6 else { throw AddressError("has no IPv6 address in its brackets") }
        guard written.hasBrackets || (allowsBareIPv6 && !written.isURL) else {
            throw AddressError("is an IPv6 address without brackets", allowed: "[\(written.host)], with or without a port behind it")
        }
    }

    private static func checkName(_ host: String) throws(AddressError) {
        let isPlain: Bool = host.utf8.allSatisfy { $0.isLetter || $0.isDigit || "-._".utf8.contains($0) }
        guard host.utf8.count <= 253, isPlain, host.utf8.first != 0x2D, host.utf8.first != 0x2E else { throw .host }
        var address: in_addr = in_addr()
        guard host.utf8.allSatisfy({ $0.isDigit || $0 == 0x2E }), unsafe inet_pton(AF_INET, host, &address) != 1 else { return }
        throw host.contains(".") ? AddressError("has no valid IPv4 address") : AddressError("is a number, not a host")
    }

    /// The name that `Target.dnsLookup` asks for.
    func domainName() throws(AddressError) -> String {
        let name: Substring = written.host.dropLast(written.host.hasSuffix(".") ? 1 : 0)
        let labels: [Substring] = name.split(separator: ".", omittingEmptySubsequences: false)
        let isAddress: Bool = written.isIPv6 || name.utf8.allSatisfy { $0.isDigit || $0 == 0x2E }
        guard !isURL, written.port == nil, !isAddress, labels.allSatisfy({ (1...63).contains($0.utf8.count) }) else {
            let allowed: String = "a name such as example.com or 1.2.0.192.in-addr.arpa, with the server in the label quorum_dns_server"
            throw AddressError("is no domain name", allowed: allowed)
        }
        return written.host
    }

    /// The address in the form that the probe needs.
    ///
    /// - Parameters:
    ///   - scheme: for a target without one of its own.
    ///   - path: for a target that is no URL.
    ///   - port: for a target without one; nil for that of the scheme.
    func address(for probe: Target.Probe, scheme: String, path: String, port: UInt16?) -> String {
        let port = written.port ?? port
        let scheme = written.scheme ?? scheme
        let bracketed = written.host.utf8.contains(.colon) ? "[\(written.host)]" : written.host
        switch probe {
        case .icmp: return written.host
        case .tcp: return "\(bracketed):\(port ?? (scheme == "https" ? 443 : 80))"
        case .http:
            let host: String = bracketed.utf8.contains(.percent) ? bracketed.replacing("%", with: "%25") : bracketed
            let own: String? = written.path.map { Array($0.utf8)[...].percentEncoded(keeping: \.isVisible) }
            return "\(scheme)://\(host)\(port.map { ":\($0)" } ?? "")\(own ?? (isURL ? "/" : path))"
        }
    }
}
