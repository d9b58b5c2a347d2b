public import NameResolution
public import ProbeOptions

/// Where a probe has failed, and what it was told there. It is a class, so that a healthy target's result pays one word for it.
public final class ProbeScene: Sendable {
    /// The last one that the probe has dialled.
    public let address: NetworkAddress?
    /// The server to which a redirect has led, unless that is the target's own.
    public let host: String?
    public let response: ErrorResponse?

    init(address: NetworkAddress?, host: String?, response: ErrorResponse?) {
        (self.address, self.host, self.response) = (address, host, response)
    }
}

/// The beginning of a response with a status of 400 or more, as it came. Decoding and masking wait until somebody reads it.
public struct ErrorResponse: Sendable {
    /// The status line, and the harmless headers.
    public let head: [String]
    public var body: [UInt8] = []
    /// Set for HTML. It takes an uncompressed page as that arrives.
    public var page: VisibleText?
    /// Undoes the body's compression, as far as that is possible. Nil for a plain body.
    public let decode: (@Sendable ([UInt8]) -> [UInt8]?)?
    /// Those of the probe, which the response may echo.
    public internal(set) var secrets: [Secret] = []

    public init(head: [String], decode: (@Sendable ([UInt8]) -> [UInt8]?)?) { (self.head, self.decode) = (head, decode) }
}
