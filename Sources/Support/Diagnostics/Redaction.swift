/// Replaces credentials by `xxxxx` before a text is shown or logged.
///
///     Redaction.text("GET http://me:pw@db1/?token=abc failed")   // GET http://xxxxx@db1/?token=xxxxx failed
///     Redaction.invalidValue("htp:/me:p w/@db1")                 // xxxxx@db1
public enum Redaction {
    private static let mask = Array("xxxxx".utf8)
    private static let schemeEnd = Array("://".utf8)
    private static let at = UInt8(ascii: "@")
    private static let colon = UInt8(ascii: ":")
    private static let equals = UInt8(ascii: "=")
    private static let secretNames = ["key", "pass", "pw", "pwd", "auth", "sig", "jwt"]
    private static let secretSuffixes = [
        "token", "secret", "password", "passwd", "signature", "credential", "apikey", "accesskey", "secretkey", "_key", "-key",
    ]

    /// Masks the credentials of well-formed URLs anywhere in a text: user and password, and query parameters such as `token`.
    ///
    /// - Complexity: O(n)
    public static func text(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 == at || $0 == equals }) else { return text }
        return String(decoding: maskingParameters(maskingUsers(Array(text.utf8)), until: "&#\" \n"), as: UTF8.self)
    }

    /// Masks everything that may be a credential in one value that was refused. Call it before the value is shortened or escaped.
    ///
    /// It masks more than `text`, because an unescaped `/`, `#` or space in a password is often the reason for the refusal.
    public static func invalidValue(_ value: String) -> String {
        if value.contains("PRIVATE KEY") { return String(decoding: mask, as: UTF8.self) }
        var bytes = Array(value.utf8)
        let scheme = bytes.prefix(while: isLetter).count
        let start = bytes[scheme...].starts(with: schemeEnd) ? scheme + schemeEnd.count : 0
        if let end = bytes.lastIndex(of: at), bytes[..<end].contains(colon) {
            // An `@` after `=` may be in the middle of a secret parameter, so mask up to the end in that case.
            bytes.replaceSubrange(start..<(bytes[..<end].contains(equals) ? bytes.count : end), with: mask)
        } else if start > 0 {
            // Mask a port that is not a number, because it may be a password. That happens when the password has a comma, and splitting a
            // comma-separated list has cut the URL off before its `@`.
            let authority = bytes[start...].prefix { !"/?#[".utf8.contains($0) }
            if let mark = authority.firstIndex(of: colon), !authority[(mark + 1)...].allSatisfy({ (0x30...0x39).contains($0) }) {
                bytes.replaceSubrange((mark + 1)..., with: mask)
            }
        }
        return String(decoding: maskingParameters(bytes, until: "&"), as: UTF8.self)
    }

    /// Masks a message that may repeat command-line arguments, whole or as the value of `--flag=value`.
    public static func message(_ message: String, about arguments: [String]) -> String {
        let values = arguments.map { $0.hasPrefix("-") ? String($0.split(separator: "=", maxSplits: 1).last ?? "") : $0 }
        let secrets = values.filter { invalidValue($0) != $0 }.sorted { $0.count > $1.count }
        return text(secrets.reduce(message) { $0.replacing($1, with: invalidValue($1)) })
    }

    private static func maskingUsers(_ bytes: [UInt8]) -> [UInt8] {
        var result = [UInt8]()
        var rest = bytes[...]
        while let byte = rest.popFirst() {
            result.append(byte)
            guard result.suffix(schemeEnd.count).elementsEqual(schemeEnd),
                let end = rest.prefix(while: { !"/?#\" \n".utf8.contains($0) }).lastIndex(of: at)
            else { continue }
            // Mask a user name without a password only in HTTP URLs, where it is often a token. In `ssh://git@host`, it is no secret.
            let isHTTP = String(decoding: result.suffix("https://".count), as: UTF8.self).lowercased().contains("http")
            guard isHTTP || rest[..<end].contains(colon) else { continue }
            result += mask
            rest = rest[end...]
        }
        return result
    }

    private static func maskingParameters(_ bytes: [UInt8], until ends: String) -> [UInt8] {
        var result = [UInt8]()
        var rest = bytes[...]
        while let byte = rest.popFirst() {
            result.append(byte)
            guard "?&;".utf8.contains(byte) else { continue }
            let name = rest.prefix { isLetter($0) || "_-.0123456789".utf8.contains($0) }
            guard rest[name.endIndex...].first == equals, isSecret(name: String(decoding: name, as: UTF8.self)) else { continue }
            result += name
            result += [equals] + mask
            rest = rest[name.endIndex...].drop { !ends.utf8.contains($0) }
        }
        return result
    }

    /// Whether a parameter or a field with this name usually holds a credential.
    public static func isSecret(name written: String) -> Bool {
        let name = written.lowercased()
        return secretNames.contains(name) || secretSuffixes.contains { name.hasSuffix($0) }
    }

    /// A broader check than `isSecret`, which matches any part of the name. It misses few credentials, but also matches many harmless
    /// names.
    public static func suggestsSecret(name: String) -> Bool {
        ["auth", "key", "token", "secret", "pass", "cookie", "session", "sign", "jwt", "cred"].contains { name.lowercased().contains($0) }
    }

    private static func isLetter(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte | 0x20) }
}
