import Glibc

/// A parsed target address. Its text can be `host`, `host:port`, `[address]:port`, a bare IPv6 address, or a URL.
///
/// Target lists, imports and probes all parse an address with this type, so that they agree on what it means.
public struct Address: Equatable, Sendable {
    /// The URL's scheme, in lower case.
    public let scheme: String?
    /// `user:password`, decoded.
    public private(set) var credentials: [UInt8]?
    /// A host name in its DNS encoding, or an IP address without brackets and with its zone.
    public let host: String
    public let port: UInt16?
    /// The URL's path as written, with the query and without the fragment. It begins with a slash.
    public let path: String?
    public let hasBrackets: Bool

    /// The names of ports that Go knows without `/etc/services`.
    private static let services: [String: UInt16] = [
        "ftp": 21, "ssh": 22, "telnet": 23, "smtp": 25, "domain": 53, "gopher": 70, "http": 80, "pop3": 110, "imap2": 143, "imap3": 220,
        "https": 443, "submissions": 465, "ftps": 990, "imaps": 993, "pop3s": 995,
    ]

    /// Parses an address.
    ///
    /// - Parameter defaultScheme: if set, a text without a scheme is parsed as a URL with this scheme.
    public init(_ text: String, defaultScheme: String? = nil) throws(AddressError) {
        guard !text.isEmpty else { throw AddressError("is empty") }
        var rest: ArraySlice<UInt8> = Array(text.utf8)[...]
        if let written = Self.scheme(of: rest), rest[written.endIndex...].starts(with: "://".utf8) {
            scheme = written.text.lowercased()
            rest = rest[(written.endIndex + 3)...]
        } else {
            scheme = defaultScheme
        }
        var authority: ArraySlice<UInt8> = rest.prefix { $0 != .slash && $0 != .questionMark && $0 != .numberSign }
        let tail: ArraySlice<UInt8> = rest[authority.endIndex...].prefix { $0 != .numberSign }
        path = tail.isEmpty ? nil : (tail.first == .slash ? "" : "/") + tail.text
        if let end = authority.lastIndex(of: UInt8(ascii: "@")) {
            credentials = authority[..<end].percentDecoded + (authority[..<end].contains(.colon) ? [] : [.colon])
            authority = authority[(end + 1)...]
        }
        // In `user:/pass@host`, what looks like an empty or named port is the start of a password.
        let mayHavePassword: Bool = rest[authority.endIndex...].contains(UInt8(ascii: "@"))
        if scheme != nil {
            // In a URL, the zone of an IPv6 address begins with an escaped percent sign, and the port may be empty.
            if authority.drop(while: { $0 != .percent }).starts(with: "%25".utf8) { authority = authority.percentDecoded[...] }
            if authority.last == .colon, authority.dropLast().last != .colon, !mayHavePassword { authority.removeLast() }
        }
        hasBrackets = authority.first == UInt8(ascii: "[")
        let (name, digits): (ArraySlice<UInt8>, ArraySlice<UInt8>?) = try Self.split(authority)
        guard !name.isEmpty else { throw AddressError("has no host") }
        // Reject spaces and control characters in the host, because they could end an HTTP header or the name in a DNS query.
        guard name.allSatisfy({ $0 > .space && $0 != 127 }) else { throw .host }
        host = InternationalHost.encoded(name.text[...]) ?? name.text
        guard host.utf8.count <= 255 else { throw .host }
        port = try digits.map { digits throws(AddressError) in try Self.port(digits, names: mayHavePassword ? [:] : Self.services) }
    }

    /// Whether the address has more than a host and a port.
    public var isURL: Bool { scheme != nil || path != nil || credentials != nil }

    /// Whether the host is an IPv6 address, with or without a zone.
    public var isIPv6: Bool { Self.isIPv6(host) }

    /// Whether the host always means the local machine. That includes the unspecified address.
    public static func isLoopback(_ host: String) -> Bool {
        let name: String = (host.hasSuffix(".") ? host.dropLast() : host[...]).lowercased()
        if name == "localhost" || name.hasSuffix(".localhost") || name == "localhost.localdomain" { return true }
        var bytes = [UInt8](repeating: 0, count: 16)
        guard unsafe inet_pton(AF_INET6, name.contains(":") ? name : "::ffff:" + name, &bytes) == 1 else { return false }
        guard bytes[..<10].allSatisfy({ $0 == 0 }) else { return false }
        if bytes[10..<12] == [255, 255] { return bytes[12] == 127 || bytes[12...] == [0, 0, 0, 0] }
        return bytes[10..<15].allSatisfy { $0 == 0 } && bytes[15] <= 1
    }

    /// The scheme at the start of a URL, without its colon; nil if the bytes begin with no scheme.
    public static func scheme(of bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        let name: ArraySlice<UInt8> = bytes.prefix { $0.isLetter || $0.isDigit || "+-.".utf8.contains($0) }
        return name.first?.isLetter == true && bytes[name.endIndex...].first == .colon ? name : nil
    }

    private static func split(_ authority: ArraySlice<UInt8>) throws(AddressError) -> (host: ArraySlice<UInt8>, port: ArraySlice<UInt8>?) {
        if authority.first == UInt8(ascii: "[") {
            guard let end = authority.firstIndex(of: UInt8(ascii: "]")) else { throw AddressError("has no closing bracket") }
            let rest: ArraySlice<UInt8> = authority[(end + 1)...]
            guard rest.isEmpty || rest.first == .colon else { throw AddressError("has something between the closing bracket and the port") }
            return (authority[..<end].dropFirst(), rest.isEmpty ? nil : rest.dropFirst())
        }
        guard let colon = authority.firstIndex(of: .colon) else { return (authority, nil) }
        guard authority.lastIndex(of: .colon) != colon else { return (authority[..<colon], authority[(colon + 1)...]) }
        guard isIPv6(authority.text) else { throw AddressError("has more than one colon") }
        return (authority, nil)
    }

    private static func port(_ written: ArraySlice<UInt8>, names: [String: UInt16]) throws(AddressError) -> UInt16 {
        guard let port = written.allSatisfy(\.isDigit) ? UInt16(written.text) : names[written.text], port > 0 else {
            throw AddressError("has no usable port", allowed: "a port from 1 to 65535")
        }
        return port
    }

    private static func isIPv6(_ text: String) -> Bool {
        var address: in6_addr = in6_addr()
        return unsafe text.last != "%" && inet_pton(AF_INET6, String(text.prefix { $0 != "%" }), &address) == 1
    }
}
