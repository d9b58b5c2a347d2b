/// Replaces secrets by `xxxxx` before a text is shown or logged.
///
///     Redaction.text("GET http://me:pw@db1/?token=abc failed")          // GET http://xxxxx@db1/?token=xxxxx failed
///     Redaction.address("rpc.example/v3/9aa3d95b3bc440fa88ea12eaa4")    // rpc.example/v3/xxxxx
///     Redaction.label("https://wiki.example/view?key=OPS")              // stays as it is
///     Redaction.invalidValue("htp:/me:p w/@db1")                        // xxxxx@db1
public enum Redaction {
    public static let mask: String = "xxxxx"
    private static let schemeEnd = Array("://".utf8)
    private static let at = UInt8(ascii: "@")
    private static let colon = UInt8(ascii: ":")
    private static let equals = UInt8(ascii: "=")

    /// What counts as a secret, which depends on where a text is from. Each rule masks a URL's user and password, and the value of a
    /// parameter such as `token`.
    public enum Rule: Sendable {
        /// For a label, which is often a link. Its path stays, and the value of a weak name such as `key` needs a `SecretShape`.
        case label
        /// For a person's own words, such as a reason or the label `member`. A weak name is enough, but the path stays.
        case prose
        /// For any message. It also masks each part of a URL's path or fragment, and each value, that has a `SecretShape`.
        case text
        /// Like `text`, for one address, which may lack a scheme.
        case address
        /// Like `text`, for a check. It also masks a `SecretShape` outside a URL.
        case check
        /// The rule of version 2.0, which knows only a few names. Stored lists and open pages keep its results.
        case former

        /// - Complexity: O(n). The text is copied only if it has a secret.
        public func masking(_ text: String) -> String {
            let survey: (hasUser: Bool, hasParameter: Bool, hasRun: Bool) = SecretFinder.survey(text.utf8.span)
            var masked: String = text
            if survey.hasUser { masked = replacing(in: masked, SecretFinder.users) }
            if survey.hasParameter { masked = replacing(in: masked) { SecretFinder.parameters(in: $0, rule: self, until: "&#\" \n") } }
            guard survey.hasRun || survey.hasParameter, self == .text || self == .address || self == .check else { return masked }
            masked = replacing(in: masked) { SecretFinder.shapedParts(in: $0, isAddress: self == .address) }
            return self == .check ? replacing(in: masked) { SecretShape.runs(in: $0, $0.indices) } : masked
        }

        func masks(_ name: SecretName, hasShape: Bool) -> Bool {
            guard self != .former else { return name.isFormer }
            return (self != .label && name.isWeak) || name.isStrong || (hasShape && name.mayBeSecret)
        }
    }

    public static func label(_ value: String) -> String { Rule.label.masking(value) }
    public static func prose(_ text: String) -> String { Rule.prose.masking(text) }
    public static func text(_ text: String) -> String { Rule.text.masking(text) }
    public static func address(_ address: String) -> String { Rule.address.masking(address) }
    public static func check(_ check: String) -> String { Rule.check.masking(check) }

    /// The words that `rule` masks in `text` and that have a `SecretShape`. With them, a caller can recognise a secret in another text.
    public static func keys(in text: String, rule: Rule) -> [String] {
        let runs: [Range<Int>] = SecretShape.runs(in: text.utf8.span, 0..<text.utf8.count)
        guard !runs.isEmpty else { return [] }
        let masked: String = rule.masking(text)
        return runs.map { SecretFinder.text(text.utf8.span, $0) }.filter { !masked.contains($0) }
    }

    /// Masks everything that may be a credential in one value that was refused. Call it before the value is shortened or escaped.
    ///
    /// It masks more than `text`, because an unescaped `/`, `#` or space in a password is often the reason for the refusal.
    public static func invalidValue(_ value: String) -> String {
        if value.contains("PRIVATE KEY") { return mask }
        var bytes = Array(value.utf8)
        let scheme = bytes.prefix(while: \.isASCIILetter).count
        let start = bytes[scheme...].starts(with: schemeEnd) ? scheme + schemeEnd.count : 0
        if let end = bytes.lastIndex(of: at), bytes[..<end].contains(colon) {
            // An `@` after `=` may be in the middle of a secret parameter, so mask up to the end in that case.
            bytes.replaceSubrange(start..<(bytes[..<end].contains(equals) ? bytes.count : end), with: mask.utf8)
        } else if start > 0 {
            // Mask a port that is not a number, because it may be a password. That happens when the password has a comma, and splitting a
            // comma-separated list has cut the URL off before its `@`.
            let authority = bytes[start...].prefix { !"/?#[".utf8.contains($0) }
            if let mark = authority.firstIndex(of: colon), !authority[(mark + 1)...].allSatisfy({ (0x30...0x39).contains($0) }) {
                bytes.replaceSubrange((mark + 1)..., with: mask.utf8)
            }
        }
        let masked: String = replacing(in: String(decoding: bytes, as: UTF8.self)) {
            SecretFinder.parameters(in: $0, rule: .text, until: "&")
        }
        // A file's path stays, although a directory may be called like a secret.
        let first: ArraySlice<UInt8> = bytes.prefix { $0 != UInt8(ascii: "/") }
        let isAddress: Bool = first.contains(colon) || first.drop { $0 == UInt8(ascii: ".") }.contains(UInt8(ascii: "."))
        return replacing(in: masked) { SecretFinder.shapedParts(in: $0, isAddress: isAddress) }
    }

    /// Masks a message that may repeat command-line arguments, whole or as the value of `--flag=value`.
    public static func message(_ message: String, about arguments: [String]) -> String {
        let values = arguments.map { $0.hasPrefix("-") ? String($0.split(separator: "=", maxSplits: 1).last ?? "") : $0 }
        let secrets = values.filter { invalidValue($0) != $0 }.sorted { $0.count > $1.count }
        return text(secrets.reduce(message) { $0.replacing($1, with: invalidValue($1)) })
    }

    /// Whether a parameter or a field with this name usually holds a credential.
    public static func isSecret(name: String) -> Bool { Rule.text.masks(SecretName(name), hasShape: false) }

    /// A broader check than `isSecret`, which matches any part of the name. It misses few credentials, but also matches many harmless
    /// names.
    public static func suggestsSecret(name: String) -> Bool { SecretName(name).suggestsSecret }

    private static func replacing(in text: String, _ find: (Span<UInt8>) -> [Range<Int>]) -> String {
        let secrets: [Range<Int>] = find(text.utf8.span)
        guard !secrets.isEmpty else { return text }
        let bytes: [UInt8] = Array(text.utf8)
        var result: [UInt8] = []
        var position: Int = 0
        for secret in secrets {
            result += bytes[position..<secret.lowerBound]
            result += mask.utf8
            position = secret.upperBound
        }
        return String(decoding: result + bytes[position...], as: UTF8.self)
    }
}
