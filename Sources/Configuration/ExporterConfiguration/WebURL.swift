/// The parsed URL of a node's web pages. The text may come from another node, so it is validated before clients are sent there.
public struct WebURL: Equatable, Sendable {
    /// `http` or `https`.
    public let scheme: String
    /// `host` or `host:port`, an IPv6 address in brackets.
    public let authority: String
    /// The path, percent-encoded as it was written. It is either empty, or begins with `/` and has no trailing slash.
    public let path: String

    /// Parses an `http://` or `https://` URL with a host, an optional port and an optional path. Returns nil for any other text.
    public init?(_ text: String) {
        do {
            let url = try ValueParsers.url(text)
            let parts = url.split(separator: "/", omittingEmptySubsequences: true)
            guard parts.count >= 2 else { return nil }
            scheme = String(parts[0].dropLast())
            authority = String(parts[1])
            path = String(url[parts[1].endIndex...])
        } catch {
            return nil
        }
    }
}
