import Addresses

/// Header fields in their order. Names are compared without regard to case.
public struct HeaderFields: Sendable {
    public var fields: [(name: String, value: String)]

    public init(_ fields: [(name: String, value: String)] = []) { self.fields = fields }

    /// The first value of a name. Setting it replaces all.
    public subscript(name: String) -> String? {
        get { fields.first { Self.isSame($0.name, name) }?.value }
        set {
            fields.removeAll { Self.isSame($0.name, name) }
            if let newValue { fields.append((name, newValue)) }
        }
    }

    public func values(of name: String) -> [String] { fields.filter { Self.isSame($0.name, name) }.map(\.value) }

    /// Capitalises a header's name as Go does, so `x-API-key` becomes `X-Api-Key`.
    public static func canonical(_ name: String) -> String {
        let words = name.split(separator: "-", omittingEmptySubsequences: false)
        return words.map { $0.prefix(1).uppercased() + $0.dropFirst().lowercased() }.joined(separator: "-")
    }

    /// Whether the text may be the value of a header.
    static func isValue(_ text: String) -> Bool { text.utf8.allSatisfy { $0 >= 32 && $0 != 127 || $0 == 9 } }

    private static func isSame(_ one: String, _ other: String) -> Bool {
        one.utf8.count == other.utf8.count && one.utf8.elementsEqual(other.utf8) { $0 == $1 || $0.isLetter && $0 ^ $1 == 0x20 }
    }
}

/// One request, in either version of HTTP.
public struct HTTPRequest: Sendable {
    public var url: HTTPURL
    public var method = "GET"
    /// The `Host` header.
    public var authority: String
    public var headers = HeaderFields()
    public var body: [UInt8] = []

    public init(_ url: HTTPURL) {
        self.url = url
        authority = url.authority
    }

    /// The host of the `Host` header, in lower case and without a port.
    public var hostName: String { ((authority == url.authority ? nil : HTTPURL(authority)) ?? url).host.lowercased() }

    /// The headers to send, with `Content-Length` set from the body. The user's `Host`, `Transfer-Encoding` and `Content-Length` are
    /// dropped.
    var framedHeaders: HeaderFields {
        var framed = headers
        framed["Host"] = nil
        framed["Transfer-Encoding"] = nil
        let hasLength = !body.isEmpty || method == "POST" || method == "PUT" || method == "PATCH"
        framed["Content-Length"] = hasLength ? String(body.count) : nil
        return framed
    }
}

/// A response up to its body.
public struct ResponseHead: Sendable {
    /// The size limit of all headers and trailers of one response together.
    public static let maximumBytes = 256 << 10
    public static let maximumFields = 2_000

    /// Such as `HTTP/1.1` or `HTTP/2.0`.
    public let version: String
    public let status: Int
    public let headers: HeaderFields
    /// The length of the body as it is sent, if it is known in advance.
    public let contentLength: Int?
    /// The HTTP/1 reason phrase, such as `Not Found`. It is kept only for a status of 400 or more.
    var phrase: String = ""

    /// Whether the response seems to come from a full HTTP server or library. Such servers send a `Date` header (RFC 9110, §6.6.1), unlike
    /// small devices and scripts that respond on a plain socket.
    var isFromFullServer: Bool { headers["Date"] != nil || version == "HTTP/2.0" }
}

/// What the bytes of a response turn into. Nothing follows `end` or `failure`.
enum ResponsePart {
    case head(ResponseHead)
    case body(ArraySlice<UInt8>)
    case end(trailers: HeaderFields)
    case failure(HTTPFailure)
}
