/// Lists and times as people read them.
public enum Words {
    public static let connectionAdvice: String =
        "Each member must be able to dial each other one: check NAT, firewalls and --cluster.advertise-address."

    /// The harmless causes of a missing or old store. A text names them before it advises anything that gives the store up.
    public static func storeCheck(of names: [String]) -> String {
        "First check the --storage.path of \(list(names)), and that \(names.count == 1 ? "its disk is" : "their disks are") mounted."
    }

    /// Escapes a value for a URL query. Everything except letters, digits and `-._` is percent-encoded.
    public static func percentEncoded(_ text: String) -> String {
        var encoded: String = ""
        for byte in text.utf8 {
            switch byte {
            case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D, 0x2E, 0x5F: encoded.unicodeScalars.append(Unicode.Scalar(byte))
            default: encoded += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
        return encoded
    }

    /// Joins names as in `a`, `a and b` or `a, b and c`.
    public static func list(_ names: [String], joinedBy word: String = "and") -> String {
        guard let last = names.last, names.count > 1 else { return names.first ?? "" }
        return names.dropLast().joined(separator: ", ") + " \(word) " + last
    }

    /// The first few names, and how many more there are.
    static func short(_ names: [String], atMost limit: Int = 7) -> String {
        guard names.count > limit else { return names.joined(separator: ", ") }
        return names.prefix(limit).joined(separator: ", ") + " and \(names.count - limit) more"
    }

    /// The first five titles, shortened, and how many more there are.
    public static func first(of titles: some Collection<String>) -> String {
        let shown: [String] = titles.prefix(5).map { shortened($0) }
        return list(shown + (titles.count > shown.count ? ["\(number(titles.count - shown.count)) more"] : []))
    }

    /// Shortens a title to at most 40 characters, by cutting out its middle.
    public static func shortened(_ title: String) -> String { title.count > 40 ? "\(title.prefix(27))…\(title.suffix(12))" : title }

    /// Turns a phrase into a sentence, with a capital letter and a full stop.
    public static func sentence(_ phrase: String) -> String { phrase.prefix(1).uppercased() + phrase.dropFirst() + "." }

    /// Splits a text into its first sentence, without the full stop, and the further ones.
    public static func firstSentence(of text: String) -> (phrase: String, rest: String?) {
        guard let end = text.indices.first(where: { text[$0...].hasPrefix(". ") }) else { return (text, nil) }
        return (String(text[..<end]), text[end...].dropFirst(2) + (text.hasSuffix(".") ? "" : "."))
    }

    /// Formats a number with thousands separators, such as `10,000`.
    public static func number(_ count: Int) -> String {
        let digits = String(count)
        var text = ""
        for (at, digit) in digits.enumerated() {
            if at > 0, (digits.count - at) % 3 == 0, digit.isNumber, text != "-" { text += "," }
            text.append(digit)
        }
        return text
    }

    /// The length of an outage, such as `14 s (plus 29 s without a working leader)`.
    public static func length(seconds: Int64, unwatched: Int64) -> String {
        span(seconds: Double(seconds)) + (unwatched > 0 ? " (plus \(span(seconds: Double(unwatched))) without a working leader)" : "")
    }

    /// Formats a duration with at most its two largest units, such as `4 min 12 s`.
    public static func span(seconds: Double) -> String {
        let all = Int(min(max(0, seconds), 1e12).rounded())
        switch all {
        case ..<60: return "\(all) s"
        case ..<600: return all % 60 == 0 ? "\(all / 60) min" : "\(all / 60) min \(all % 60) s"
        case ..<3_600: return "\(all / 60) min"
        case ..<86_400: return "\(all / 3_600) h \(all % 3_600 / 60) min"
        default: return "\(all / 86_400) d \(all % 86_400 / 3_600) h"
        }
    }
}
