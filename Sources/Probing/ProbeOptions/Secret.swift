import Diagnostics

/// A text that prints as `xxxxx`, also inside a value that is interpolated or dumped.
public struct Secret: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    public let revealed: String

    public init(_ text: String) { revealed = text }

    public var description: String { "xxxxx" }
    public var customMirror: Mirror { Mirror(self, children: []) }

    /// Masks the secrets that a target's text echoes.
    ///
    /// Any six consecutive bytes of a secret are masked, because the text may have been cut or escaped. Secrets shorter than four bytes,
    /// such as the value of `DNT: 1`, are not masked, because they would match by chance.
    public static func masking(_ secrets: [Secret], in text: String) -> String {
        guard !secrets.isEmpty, !text.isEmpty else { return text }
        let bytes = Array(text.utf8)
        var isSecret = [Bool](repeating: false, count: bytes.count)
        for secret in secrets.map({ Array($0.revealed.utf8) }) where secret.count >= 4 {
            let length = min(6, secret.count)
            let parts = Set((0...secret.count - length).map { secret[$0..<$0 + length] })
            for start in bytes.indices where parts.contains(bytes[start...].prefix(length)) {
                for index in start..<start + length { isSecret[index] = true }
            }
        }
        var masked: [UInt8] = []
        for index in bytes.indices {
            if !isSecret[index] { masked.append(bytes[index]) } else if index == 0 || !isSecret[index - 1] { masked += "xxxxx".utf8 }
        }
        return String(decoding: masked, as: UTF8.self)
    }
}

/// Decides which options stay out of the digest that nodes compare, because a weak password can be guessed from any digest of it.
enum PrivateKeys {
    private static let secret: Set = [
        "basic_auth", "credentials", "bearer_token", "key", "cert", "headers", "http_headers", "metadata", "body", "send",
        "proxy_url", "proxy_connect_header", "client_id", "client_secret", "token_url", "endpoint_params",
    ]
    private static let publicHeaders: Set = [
        "host", "accept", "accept-encoding", "accept-language", "content-type", "origin", "user-agent",
    ]

    static func mayHoldSecret(_ key: String) -> Bool { secret.contains(key) || key.hasSuffix("_file") }

    /// Whether the header's name suggests a credential. Another header's value is masked only if it is given under `secrets` or `files`,
    /// because masking all values would garble failure messages.
    static func isCredentialHeader(_ name: String) -> Bool { Redaction.suggestsSecret(name: name) }

    static func isPublicHeader(_ name: String) -> Bool { publicHeaders.contains(name.lowercased()) }

    /// Whether the option has to differ between nodes.
    static func isLocal(_ key: String) -> Bool { key == "source_ip_address" }
}
