public import Addresses
import NameResolution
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
    public init(parsing text: String) throws(AddressError) {
        let address: Address = try Address(text, defaultScheme: "http")
        isSecure = address.scheme == "https"
        guard isSecure || address.scheme == "http" else {
            throw AddressError("begins with an unknown scheme", allowed: "a URL with http:// or https://")
        }
        endpoint = HostPort(host: Self.unescaped(host: address.host), port: address.port)
        credentials = address.credentials
        requestTarget = Self.escaped(Array((address.path ?? "/").utf8)[...])
    }

    public init?(_ text: String) { try? self.init(parsing: text) }

    public var scheme: String { isSecure ? "https" : "http" }
    public var host: String { endpoint.host }
    public var port: UInt16 { endpoint.port ?? defaultPort }
    /// The value of a `Host` header.
    public var authority: String { Self.authority(host: host, port: endpoint.port) }
    /// `authority` without a port that the scheme implies.
    public var shortAuthority: String { Self.authority(host: host, port: port == defaultPort ? nil : port) }
    /// Scheme, host and port: the part that cannot hold a secret.
    public var origin: String { scheme + "://" + authority }
    /// Whether the host is written as `localhost`, or as an address that always means the local machine.
    var isLoopback: Bool { Address.isLoopback(endpoint.numeric?.description ?? host) }
    var path: ArraySlice<UInt8> { Array(requestTarget.utf8).prefix { $0 != .questionMark } }
    private var defaultPort: UInt16 { isSecure ? 443 : 80 }

    /// `host:port`, with an IPv6 address in brackets and without its zone.
    public static func authority(host: String, port: UInt16?) -> String {
        let name = host.utf8.contains(.colon) ? "[\(host.prefix { $0 != "%" })]" : host
        return port.map { name + ":" + String($0) } ?? name
    }

    /// Whether both URLs have the same host, scheme and port. An upgrade from `http` to `https` also counts, on any port.
    func isSameServer(as known: HTTPURL) -> Bool {
        known.host.lowercased() == host.lowercased() && (isSecure == known.isSecure ? port == known.port : isSecure)
    }

    /// Whether a `Location` has its own host.
    static func namesHost(_ reference: String) -> Bool {
        reference.utf8.starts(with: "//".utf8) || Address.scheme(of: Array(reference.utf8)[...]) != nil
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

    /// The DNS encoding of an international name that is written with percent escapes, such as `b%C3%BCcher.example`. Any other host is
    /// returned unchanged. Source: RFC 3986, §3.2.2.
    private static func unescaped(host: String) -> String {
        guard host.utf8.contains(.percent) else { return host }
        let plain: String = Array(host.utf8)[...].percentDecoded[...].text
        let encoded: String = InternationalHost.encoded(inAddress: plain)
        let isName: Bool = encoded.utf8.count <= 255 && encoded.utf8.allSatisfy { $0.isLetter || $0.isDigit || ".-_".utf8.contains($0) }
        return isName && encoded != plain ? encoded : host
    }

    /// Escapes the path as Go does: a valid path stays as written, and any other is decoded and encoded anew. In the query, only bytes that
    /// would break the request line are escaped.
    private static func escaped(_ bytes: ArraySlice<UInt8>) -> String {
        let path: ArraySlice<UInt8> = bytes.prefix { $0 != .questionMark }
        func isPlain(_ byte: UInt8) -> Bool { byte.isLetter || byte.isDigit || "/-_.~$&+,:;=@".utf8.contains(byte) }
        let isValid: Bool = path.allSatisfy { isPlain($0) || "%!'()*[]".utf8.contains($0) }
        return (isValid ? path.text : path.percentDecoded[...].percentEncoded(keeping: isPlain))
            + bytes[path.endIndex...].percentEncoded(keeping: \.isVisible)
    }
}
