import ClusterHealth
import Glibc

/// A target as its list writes it, taken apart: `host`, `host:port`, `[v6]:port` or a URL.
struct WrittenTarget: Equatable {
    /// `http` or `https`; nil without one.
    let scheme: String?
    /// An IPv6 address is without brackets.
    let host: String
    let port: UInt16?
    /// With the query; nil without one.
    let path: String?

    /// Whether it can only be asked by HTTP.
    var isURL: Bool { scheme != nil || path != nil }

    static let maximumBytes = 1_024

    static func checkLength(_ text: String) throws(AddressError) {
        guard !text.isEmpty else { throw AddressError("is empty") }
        guard text.utf8.count <= Self.maximumBytes else {
            throw AddressError("has \(text.utf8.count) bytes", allowed: "at most \(Self.maximumBytes)")
        }
    }

    /// Nil when some built-in probe can use the text.
    static func error(in text: String) -> AddressError? {
        do {
            _ = try WrittenTarget(text, allowsBareIPv6: true)
            return nil
        } catch {
            return error
        }
    }

    /// - Parameter allowsBareIPv6: for a probe without a port. Elsewhere `::1:80` is ambiguous.
    init(_ text: String, allowsBareIPv6: Bool = false) throws(AddressError) {
        try Self.checkLength(text)
        guard text.utf8.first != 0x20, text.utf8.last != 0x20 else { throw AddressError("begins or ends with a space") }
        var rest = text[...]
        var scheme: String?
        // Comparing bytes takes a fifth of the time of comparing characters.
        if text.utf8.contains(UInt8(ascii: "/")), let end = text.firstRange(of: "://") {
            let written = text[..<end.lowerBound].lowercased()
            guard written == "http" || written == "https" else { throw AddressError("begins with an unknown scheme") }
            scheme = written
            rest = text[end.upperBound...]
        }
        // Up to a slash, a question mark or a hash.
        let authority = rest[..<(rest.utf8.firstIndex { $0 == 0x2F || $0 == 0x3F || $0 == 0x23 } ?? rest.endIndex)]
        let path = rest[authority.endIndex...].prefix { $0 != "#" }
        guard !authority.utf8.contains(UInt8(ascii: "@")) else { throw .userName }
        (host, port) = allowsBareIPv6 && Self.isIPv6(text) ? (text, nil) : try Self.parts(of: authority)
        self.scheme = scheme
        self.path = path.isEmpty ? nil : Self.escaped(path.hasPrefix("/") ? path : "/" + path)
    }

    private static func parts(of authority: Substring) throws(AddressError) -> (String, UInt16?) {
        if authority.hasPrefix("[") {
            guard let end = authority.firstIndex(of: "]") else { throw AddressError("has no closing bracket") }
            let host = String(authority[authority.index(after: authority.startIndex)..<end])
            guard isIPv6(host) else { throw AddressError("has no IPv6 address in its brackets") }
            let rest = authority[authority.index(after: end)...]
            guard !rest.isEmpty else { return (host, nil) }
            guard rest.hasPrefix(":") else { throw AddressError("has something between the closing bracket and the port") }
            return (host, try port(rest.dropFirst()))
        }
        guard let colon = authority.utf8.firstIndex(of: 0x3A) else { return (try host(authority), nil) }
        let digits = authority[authority.utf8.index(after: colon)...]
        guard !digits.utf8.contains(0x3A) else {
            guard isIPv6(String(authority)) else { throw AddressError("has more than one colon") }
            throw AddressError("is an IPv6 address without brackets", allowed: "[\(authority)], with or without a port behind it")
        }
        return (try host(authority[..<colon]), try port(digits))
    }

    private static func port(_ digits: Substring) throws(AddressError) -> UInt16 {
        guard digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }), let port = UInt16(digits), port > 0 else {
            throw AddressError("has no usable port", allowed: "a port from 1 to 65535")
        }
        return port
    }

    private static func host(_ text: Substring) throws(AddressError) -> String {
        let host = InternationalHost.encoded(text) ?? String(text)
        guard !host.isEmpty else { throw AddressError("has no host") }
        guard host.utf8.count <= 253, host.utf8.allSatisfy(isHostByte), host.utf8.first != 0x2D, host.utf8.first != 0x2E else {
            throw AddressError("has no usable host", allowed: "a host of at most 253 letters, digits and . _ -")
        }
        let isNumeric = host.utf8.allSatisfy { (0x30...0x39).contains($0) || $0 == 0x2E }
        guard !isNumeric || isIPv4(host) else {
            throw host.contains(".") ? AddressError("has no valid IPv4 address") : AddressError("is a number, not a host")
        }
        return host
    }

    private static func isHostByte(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D, 0x2E, 0x5F: true
        default: false
        }
    }

    private static func isIPv4(_ text: String) -> Bool {
        var address = in_addr()
        return unsafe inet_pton(AF_INET, text, &address) == 1
    }

    private static func isIPv6(_ text: String) -> Bool {
        var address = in6_addr()
        return unsafe inet_pton(AF_INET6, text, &address) == 1
    }

    /// A path as a request carries it: bytes that may not stand there are escaped.
    private static func escaped(_ path: some StringProtocol) -> String {
        guard !path.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return String(path) }
        return path.utf8.map { byte in
            guard byte <= 0x20 || byte >= 0x7F else { return String(Unicode.Scalar(byte)) }
            return (byte < 0x10 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
        }.joined()
    }
}

extension WrittenTarget {
    /// The address in the form that the probe needs.
    ///
    /// - Parameters:
    ///   - scheme: for a target without one of its own.
    ///   - path: for a target that is no URL.
    ///   - port: for a target without one; nil for that of the scheme.
    func address(for probe: Target.Probe, scheme: String, path: String, port: UInt16?) -> String {
        let port = self.port ?? port
        let scheme = self.scheme ?? scheme
        let bracketed = host.utf8.contains(0x3A) ? "[\(host)]" : host
        switch probe {
        case .icmp: return host
        case .tcp: return "\(bracketed):\(port ?? (scheme == "https" ? 443 : 80))"
        case .http:
            let authority = port.map { "\(bracketed):\($0)" } ?? bracketed
            return "\(scheme)://\(authority)\(self.path ?? (isURL ? "/" : path))"
        }
    }
}
