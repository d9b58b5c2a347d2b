import Addresses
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
            parts.append(Array(part.utf8)[...].escaping(""))
        }
        guard words.isEmpty else { return nil }
    }

    /// The data in the form that is compared. It has only printable ASCII characters.
    public var text: String { parts.joined(separator: " ") }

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
        return isQuoted ? nil : ArraySlice(words.map { String(decoding: $0, as: UTF8.self) })
    }

    private static func take(_ field: Field, from words: inout ArraySlice<String>) -> String? {
        switch field {
        case .u8: words.popFirst().flatMap { UInt8($0) }?.description
        case .u16: words.popFirst().flatMap { UInt16($0) }?.description
        case .u32: words.popFirst().flatMap { UInt32($0) }?.description
        case .ipv4: words.popFirst().flatMap { address($0, family: AF_INET) }
        case .ipv6: words.popFirst().flatMap { address($0, family: AF_INET6) }
        case .name: words.popFirst().flatMap(name)
        case .string: words.popFirst()
        case .type, .time, .word, .salt, .hash: words.popFirst()?.lowercased()
        case .strings, .base64: exchange(&words, with: []).joined()
        case .hex, .upperHex, .dashedHex: exchange(&words, with: []).joined().lowercased()
        case .quotedRest, .location, .types, .parameters: exchange(&words, with: []).joined(separator: " ")
        }
    }

    /// Returns nil for a word that is no single name, such as a list with commas or a URL.
    private static func name(_ word: String) -> String? {
        let ascii: String = InternationalHost.encoded(inAddress: word).lowercased()
        let name: String = ascii.hasSuffix(".") ? ascii : ascii + "."
        // The name of a service's instance is free text. Source: RFC 6763, §4.1.
        var isInstance: Bool { name.contains("._tcp.") || name.contains("._udp.") }
        guard !ascii.isEmpty, name.utf8.allSatisfy({ $0 < 0x7F && (!",:".utf8.contains($0) || isInstance) }) else { return nil }
        // Only a name with escapes can have special characters, or a dot inside a label.
        guard name != ".", !name.utf8.contains(UInt8(ascii: "\\")) else { return name }
        let labels: [Substring] = name.dropLast().split(separator: ".", omittingEmptySubsequences: false)
        let hasSpecial: Bool = name.utf8.contains { " ;@()".utf8.contains($0) }
        return !hasSpecial && labels.allSatisfy { (1...63).contains($0.utf8.count) } ? name : nil
    }

    private static func address(_ text: String, family: Int32) -> String? {
        var bytes: [UInt8] = [UInt8](repeating: 0, count: 16)
        guard unsafe inet_pton(family, text, &bytes) == 1 else { return nil }
        return bytes[...].address(family: family)
    }
}
