public import NameResolution
public import ProbeOptions

/// Where a probe has failed, and the error response that it got. This is a class, so that it adds only one word to a healthy result.
public final class ProbeScene: Sendable {
    /// The last address that the probe has dialled. If the request has dialled none itself, as behind a proxy, this is the address that the
    /// target's name resolved to, unless a redirect has led to another host.
    public let address: NetworkAddress?
    /// The server to which a redirect has led, unless that is the target's own.
    public let host: String?
    public let response: ErrorResponse?

    init(address: NetworkAddress?, host: String?, response: ErrorResponse?) {
        self.address = address
        self.host = host
        self.response = response
    }
}

/// The beginning of a response with a status of 400 or more, as it came. Decoding and masking wait until somebody reads it.
public struct ErrorResponse: Sendable {
    /// The status line, and the harmless headers.
    public let head: [String]
    public var body: [UInt8] = []
    /// The visible text of an HTML response; nil for other types. An uncompressed page is fed in as it arrives.
    public var page: VisibleText?
    /// Undoes the body's compression, as far as that is possible. Nil for a plain body.
    public let decode: (@Sendable ([UInt8]) -> [UInt8]?)?
    /// The probe's secrets, which the response may echo.
    public internal(set) var secrets: [Secret] = []

    public init(head: [String], decode: (@Sendable ([UInt8]) -> [UInt8]?)?) {
        self.head = head
        self.decode = decode
    }
}
