/// The syntax of systemd's units and environment files, without C escapes and specifiers.
enum SystemdText {
    /// The assignments of a unit, in order. A backslash continues a line.
    static func settings(_ text: String) -> [(key: String, value: String)] {
        var found: [(key: String, value: String)] = []
        var line: String = ""
        for part in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(trimmed) where !isComment(part) {
            line += part.hasSuffix("\\") ? part.dropLast() + " " : part[...]
            guard !part.hasSuffix("\\") else { continue }
            if let equals = line.firstIndex(of: "=") { found.append((trimmed(line[..<equals]), trimmed(line[equals...].dropFirst()))) }
            line = ""
        }
        return found
    }

    /// The variables of an `EnvironmentFile`, in order. Quotes count only at the start of a value, and may span lines.
    static func variables(_ text: String) -> [(String, String)] {
        var found: [(String, String)] = []
        var rest: Substring = text[...]
        while !rest.isEmpty {
            rest = rest.drop(while: \.isWhitespace)
            let isSkipped: Bool = isComment(rest)
            let name: Substring = rest.prefix { !$0.isNewline && (isSkipped || $0 != "=") }
            rest = rest[name.endIndex...]
            if rest.popFirst() == "=" { found.append((trimmed(name), value(&rest))) }
        }
        return found
    }

    /// Splits at white space, and removes quotes and backslashes.
    static func words(_ text: String) -> [String] {
        var found: [String] = []
        var rest: Substring = text.drop(while: \.isWhitespace)
        while !rest.isEmpty {
            var word: String = ""
            var quote: Character? = nil
            while let next = rest.popFirst(), quote != nil || !next.isWhitespace {
                if next == "\\" {
                    word.append(rest.popFirst() ?? next)
                } else if next == quote || (quote == nil && "\"'".contains(next)) {
                    quote = quote == nil ? next : nil
                } else {
                    word.append(next)
                }
            }
            found.append(word)
            rest = rest.drop(while: \.isWhitespace)
        }
        return found
    }

    private static func value(_ rest: inout Substring) -> String {
        var value: String = ""
        rest = rest.drop { $0 == " " || $0 == "\t" }
        while let quote = rest.first, "\"'".contains(quote) {
            rest.removeFirst()
            value += part(&rest, until: { $0 == quote }, escapes: { quote == "\"" && ($0.isNewline || "\"\\`$".contains($0)) })
            rest = rest.drop { $0 == " " || $0 == "\t" }
        }
        return value + trimmed(part(&rest, until: \.isNewline, escapes: { _ in true })[...])
    }

    /// Consumes `rest` through the first terminator, and returns the unescaped text before the terminator.
    private static func part(_ rest: inout Substring, until isEnd: (Character) -> Bool, escapes: (Character) -> Bool) -> String {
        var text: String = ""
        while let next = rest.popFirst(), !isEnd(next) {
            if next == "\\", let escaped = rest.first, escapes(escaped) {
                rest.removeFirst()
                if !escaped.isNewline { text.append(escaped) }
            } else {
                text.append(next)
            }
        }
        return text
    }

    private static func isComment(_ line: some StringProtocol) -> Bool { line.first == "#" || line.first == ";" }

    private static func trimmed(_ text: Substring) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }
}
