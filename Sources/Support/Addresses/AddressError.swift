/// Why a text is not a valid target address.
public struct AddressError: Error, Equatable, Sendable {
    /// What is wrong, such as `has no usable port`.
    public let found: String
    public let allowed: String

    public static let host: AddressError = AddressError("has no usable host", allowed: "a host of at most 253 letters, digits and . _ -")
    public static let userName = AddressError(
        "has a user name in it, which everybody could read in the metrics", allowed: "a URL without one, and basic_auth in a module")

    public init(_ found: String, allowed: String = "host, host:port, [IPv6 address]:port, or a URL with http:// or https://") {
        self.found = found
        self.allowed = allowed
    }
}
