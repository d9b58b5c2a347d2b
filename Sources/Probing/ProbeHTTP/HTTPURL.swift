public import ProbeRuntime

/// An `http` or `https` URL, taken apart.
public struct HTTPURL: Equatable, Sendable {
    public private(set) var isSecure: Bool
    public private(set) var endpoint: HostPort
    /// The path and the query, escaped for a request line.
    public private(set) var requestTarget: String
    /// `user:password`, decoded.
    public private(set) var credentials: [UInt8]?

    /// Text without a scheme is an `http` URL.
    ///
    /// - Returns: nil for another scheme, or an invalid host or port.
    public init?(_ text: String) {
        var rest = Array(text.utf8)[...]
        isSecure = false
        if let scheme = Self.scheme(of: rest), rest[scheme.endIndex...].starts(with: "://".utf8) {
            isSecure = scheme.equals(lowercase: "https")
            guard isSecure || scheme.equals(lowercase: "http") else { return nil }
            rest = rest[(scheme.endIndex + 3)...]
        }
        var authority = rest.prefix { $0 != .slash && $0 != .questionMark && $0 != .numberSign }
        let path = rest[authority.endIndex...].prefix { $0 != .numberSign }
        if let end = authority.lastIndex(of: UInt8(ascii: "@")) {
            credentials = Self.unescaped(authority[..<end]) + (authority[..<end].contains(.colon) ? [] : [.colon])
            authority = authority[(end + 1)...]
        }
        // The zone of an IPv6 address begins with an escaped percent sign, and a port may be empty.
        if authority.drop(while: { $0 != .percent }).starts(with: "%25".utf8) { authority = Self.unescaped(authority)[...] }
        if authority.last == .colon, authority.dropLast().last != .colon { authority.removeLast() }
        guard let parsed = HostPort(authority.text), parsed.host.utf8.count <= 255 else { return nil }
        endpoint = parsed
        requestTarget = Self.escaped(path.first == .slash ? path : [.slash] + path)
    }

    public var scheme: String { isSecure ? "https" : "http" }
    public var host: String { endpoint.host }
    public var port: UInt16 { endpoint.port ?? defaultPort }
    /// The value of a `Host` header.
    public var authority: String { Self.authority(host: host, port: endpoint.port) }
    /// `authority` without a port that the scheme implies.
    public var shortAuthority: String { Self.authority(host: host, port: port == defaultPort ? nil : port) }
    /// Scheme, host and port: the part that cannot hold a secret.
    public var origin: String { scheme + "://" + authority }
    var path: ArraySlice<UInt8> { Array(requestTarget.utf8).prefix { $0 != .questionMark } }
    private var defaultPort: UInt16 { isSecure ? 443 : 80 }

    /// `host:port`, with an IPv6 address in brackets and without its zone.
    public static func authority(host: String, port: UInt16?) -> String {
        let name = host.utf8.contains(.colon) ? "[\(host.prefix { $0 != "%" })]" : host
        return port.map { name + ":" + String($0) } ?? name
    }

    /// Whether a `Location` has its own host.
    static func namesHost(_ reference: String) -> Bool {
        reference.utf8.starts(with: "//".utf8) || scheme(of: Array(reference.utf8)[...]) != nil
    }

    /// The URL that a `Location` leads to; nil unless it is a valid `http` or `https` URL. Source: RFC 3986, §5.2.
    func resolving(_ reference: String) -> HTTPURL? {
        let bytes = Array(reference.utf8).prefix { $0 != .numberSign }
        var url = self
        if Self.namesHost(reference) {
            guard bytes.first == .slash || bytes.drop(while: { $0 != .colon }).starts(with: "://".utf8),
                let absolute = HTTPURL(bytes.first == .slash ? scheme + ":" + reference : reference)
            else { return nil }
            url = absolute
        } else if let first = bytes.first {
            let base = first == .slash ? [] : first == .questionMark ? path : path[...(path.lastIndex(of: .slash) ?? 0)]
            url.requestTarget = Self.escaped(base + bytes)
        }
        url.removeDotSegments()
        return url
    }

    private mutating func removeDotSegments() {
        let segments = path.dropFirst().split(separator: .slash, omittingEmptySubsequences: false).map(\.text)
        var kept: [String] = []
        for segment in segments where segment != "." {
            if segment == ".." { _ = kept.popLast() } else { kept.append(segment) }
        }
        if segments.last == "." || segments.last == ".." { kept.append("") }
        requestTarget = "/" + kept.joined(separator: "/") + requestTarget.dropFirst(path.count)
    }

    private static func scheme(of bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        let name = bytes.prefix { $0.isLetter || $0.isDigit || "+-.".utf8.contains($0) }
        return name.first?.isLetter == true && bytes[name.endIndex...].first == .colon ? name : nil
    }

    /// Spaces, control characters and everything beyond ASCII as `%20` and so on.
    private static func escaped(_ bytes: ArraySlice<UInt8>) -> String {
        guard bytes.contains(where: { $0 < 33 || $0 > 126 }) else { return bytes.text }
        let digits = Array("0123456789ABCDEF".utf8)
        let escaped = bytes.flatMap { byte -> [UInt8] in
            (33...126).contains(byte) ? [byte] : [.percent, digits[Int(byte >> 4)], digits[Int(byte & 15)]]
        }
        return escaped[...].text
    }

    private static func unescaped(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        var rest = bytes
        var plain: [UInt8] = []
        while let byte = rest.popFirst() {
            let decoded = byte == .percent && rest.count >= 2 ? UInt8(rest.prefix(2).text, radix: 16) : nil
            if decoded != nil { rest = rest.dropFirst(2) }
            plain.append(decoded ?? byte)
        }
        return plain
    }
}
