/// What the name of a parameter or a field says about its value.
struct SecretName {
    private let name: String

    /// Names that links also use for harmless values, as in `?key=OPS`.
    private static let weak: (names: [String], suffixes: [String]) = (["key", "auth"], ["_key", "-key"])
    /// The other names of `Redaction.Rule.former`. They must never change, because stores hold the names that they have masked.
    private static let former: (names: [String], suffixes: [String]) = (
        ["pass", "pw", "pwd", "sig", "jwt"],
        ["token", "secret", "password", "passwd", "signature", "credential", "apikey", "accesskey", "secretkey"]
    )
    private static let furtherSuffixes: [String] = [
        "authkey", "appkey", "privatekey", "licensekey", "subscriptionkey", "authorization", "credentials", "passphrase", "passcode",
        "bearer", "hmac",
    ]
    private static let hints: [String] = ["auth", "key", "token", "secret", "pass", "cookie", "session", "sign", "jwt", "cred"]

    init(_ written: String) { name = written.lowercased() }

    var isWeak: Bool { isAmong(Self.weak) }
    var isFormer: Bool { isWeak || isAmong(Self.former) }
    var suggestsSecret: Bool { Self.hints.contains { name.contains($0) } }
    /// Whether the value is a secret if it also has a secret's shape.
    var mayBeSecret: Bool { suggestsSecret || name == "code" || name == "appid" }

    /// Whether the value is a secret, whatever its shape. `api_key` is as strong as `apikey`.
    var isStrong: Bool {
        let joined: String = String(decoding: name.utf8.filter { $0.isASCIILetter || $0.isASCIIDigit }, as: UTF8.self)
        return Self.former.names.contains(name) || Self.former.suffixes.contains(where: joined.hasSuffix)
            || Self.furtherSuffixes.contains(where: joined.hasSuffix)
    }

    private func isAmong(_ list: (names: [String], suffixes: [String])) -> Bool {
        list.names.contains(name) || list.suffixes.contains(where: name.hasSuffix)
    }
}
