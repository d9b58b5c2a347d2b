import Glibc

/// A record's data, in a form that is equal for all spellings of the same data. Names ignore case and the final dot, and the strings of a
/// TXT record are joined.
///
///     RecordValue("10 Mail.example.com.", of: mx) == RecordValue("10 mail.example.com", of: mx)
public struct RecordValue: Hashable, Sendable {
    private var parts: [String] = []

    /// Reads the data as a zone file or `dig +short` has it. A TXT record's text needs no quotes. Returns nil if the text does not fit the
    /// type.
    public init?(_ text: String, of type: RecordType) {
        guard let fields = type.fields else { return nil }
        if fields == [.strings], text.utf8.first != UInt8(ascii: "\"") {
            parts = [Array(text.utf8)[...].escaping(#""\"#)]
            return
        }
        guard var words = Self.words(in: text) else { return nil }
        for field in fields {
            guard let part = Self.take(field, from: &words) else { return nil }
            parts.append(part)
        }
        guard words.isEmpty else { return nil }
    }

    /// Splits at spaces outside quotes, and drops the quotes. Returns nil if a quote stays open.
    private static func words(in text: String) -> ArraySlice<String>? {
        var words: [[UInt8]] = []
        var isInWord: Bool = false
        var isQuoted: Bool = false
        var isEscaped: Bool = false
        for byte in text.utf8 {
            let separates: Bool = !isQuoted && !isEscaped && byte <= UInt8(ascii: " ")
            if !separates, !isInWord { words.append([]) }
            isInWord = !separates
            if byte == UInt8(ascii: "\""), !isEscaped {
                isQuoted.toggle()
            } else if !separates {
                words[words.count - 1].append(byte)
            }
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        }
        return isQuoted ? nil : ArraySlice(words.map { $0[...].escaping("") })
    }

    private static func take(_ field: Field, from words: inout ArraySlice<String>) -> String? {
        switch field {
        case .u8: words.popFirst().flatMap { UInt8($0) }?.description
        case .u16: words.popFirst().flatMap { UInt16($0) }?.description
        case .u32: words.popFirst().flatMap { UInt32($0) }?.description
        case .ipv4: words.popFirst().flatMap { address($0, family: AF_INET) }
        case .ipv6: words.popFirst().flatMap { address($0, family: AF_INET6) }
        case .name: words.popFirst().map { $0.lowercased() + ($0.hasSuffix(".") ? "" : ".") }
        case .string: words.popFirst()
        case .type, .time, .word, .salt, .hash: words.popFirst()?.lowercased()
        case .strings, .base64: exchange(&words, with: []).joined()
        case .hex, .upperHex, .dashedHex: exchange(&words, with: []).joined().lowercased()
        case .quotedRest, .location, .types, .parameters: exchange(&words, with: []).joined(separator: " ")
        }
    }

    private static func address(_ text: String, family: Int32) -> String? {
        var bytes: [UInt8] = [UInt8](repeating: 0, count: 16)
        guard unsafe inet_pton(family, text, &bytes) == 1 else { return nil }
        return bytes[...].address(family: family)
    }
}
