/// Splits a condition into the tokens of CEL, also those outside the subset.
struct Lexer {
    enum Token: Equatable {
        case name(String)
        case symbol(String)
        case number(String)
        case text([UInt8])
        /// A valid CEL literal outside the supported subset, with a description such as "a bytes literal".
        case unsupported(String)
        case end
    }

    let source: [UInt8]
    private(set) var token: Token = .end
    /// `start` is the byte offset at which the current token begins. `formerEnd` is the offset at which the previous token ended.
    private(set) var start: Int = 0
    private(set) var formerEnd: Int = 0
    private var rest: ArraySlice<UInt8>

    private static let symbols: [String] = ["==", "!=", "<=", ">=", "&&", "||"] + "<>!()[]{}.,?:+-*/%".map(String.init)

    init(_ source: [UInt8]) {
        self.source = source
        rest = source[...]
    }

    mutating func advance() throws(ConditionError) {
        formerEnd = rest.startIndex
        while let first = rest.first, first.isSpace || first == 0x0C || rest.starts(with: "//".utf8) {
            rest = first == UInt8(ascii: "/") ? rest.drop { $0 != 0x0A } : rest.dropFirst()
        }
        start = rest.startIndex
        token = try read()
    }

    func error(_ text: String, at offset: Int? = nil, isUnsupported: Bool = false) -> ConditionError {
        ConditionError(description: "at character \(source[..<(offset ?? start)].scalarCount + 1), \(text)", isUnsupported: isUnsupported)
    }

    private mutating func read() throws(ConditionError) -> Token {
        guard let first = rest.first else { return .end }
        if first.isDigit || first == .dot && rest.dropFirst().first?.isDigit == true { return readNumber() }
        let word: String = take(rest.prefix(while: \.isInName).count).text
        if rest.first == .quote || rest.first == UInt8(ascii: "'"), ["", "r", "b", "br", "rb"].contains(word.lowercased()) {
            let text: [UInt8] = try readString(isRaw: word.lowercased().contains("r"))
            return word.lowercased().contains("b") ? .unsupported("a bytes literal") : .text(text)
        }
        if !word.isEmpty { return .name(word) }
        if first == UInt8(ascii: "`"), let end = rest.dropFirst().firstIndex(of: first) {
            rest = rest[(end + 1)...]
            return .unsupported("a name in backticks")
        }
        guard let symbol = Self.symbols.first(where: { rest.starts(with: $0.utf8) }) else {
            throw error("=&|".utf8.contains(first) ? "\(take(1).text) must be doubled" : "there is a character that CEL does not have")
        }
        return .symbol(take(symbol.utf8.count).text)
    }

    private mutating func readNumber() -> Token {
        func digits(after count: Int) -> Int { rest.dropFirst(count).prefix(while: \.isDigit).count }
        if rest.starts(with: "0x".utf8) {
            _ = take(rest.prefix(while: \.isInName).count)
            return .unsupported("a hexadecimal number")
        }
        var count: Int = digits(after: 0)
        if rest.dropFirst(count).first.map("uU".utf8.contains) == true {
            _ = take(count + 1)
            return .unsupported("an unsigned number")
        }
        if rest.dropFirst(count).first == .dot, digits(after: count + 1) > 0 { count += 1 + digits(after: count + 1) }
        if rest.dropFirst(count).first.map("eE".utf8.contains) == true {
            let exponent: Int = count + (rest.dropFirst(count + 1).first.map("+-".utf8.contains) == true ? 2 : 1)
            if digits(after: exponent) > 0 { count = exponent + digits(after: exponent) }
        }
        return .number(take(count).text)
    }

    private mutating func readString(isRaw: Bool) throws(ConditionError) -> [UInt8] {
        let triple: [UInt8] = Array(repeating: rest.first ?? .quote, count: 3)
        let quotes: ArraySlice<UInt8> = take(rest.starts(with: triple) ? 3 : 1)
        var text: [UInt8] = []
        while !rest.starts(with: quotes) {
            guard let byte = rest.popFirst(), quotes.count == 3 || (byte != 0x0A && byte != 0x0D) else {
                throw error("a string has no closing quote")
            }
            if byte == .backslash, !isRaw {
                text += try readEscape().utf8
            } else if byte != 0x0D || rest.first != 0x0A {
                text.append(byte == 0x0D ? 0x0A : byte)
            }
        }
        _ = take(quotes.count)
        return text
    }

    private mutating func readEscape() throws(ConditionError) -> Unicode.Scalar {
        let offset: Int = rest.startIndex - 1
        let letter: UInt8 = rest.first ?? 0
        if #"abfnrtv\'"`?"#.utf8.contains(letter) { return Unicode.Scalar(take(1).first?.unescaped ?? 0) }
        let isOctal: Bool = "0123".utf8.contains(letter)
        if !isOctal { _ = take(1) }
        guard let digits = isOctal ? 3 : zip("xXuU".utf8, [2, 2, 4, 8]).first(where: { $0.0 == letter })?.1,
            let code = take(digits).number(digits: digits, radix: isOctal ? 8 : 16), let scalar = Unicode.Scalar(code)
        else { throw error("a backslash begins no valid escape; double it, or write r'…'", at: offset) }
        return scalar
    }

    private mutating func take(_ count: Int) -> ArraySlice<UInt8> {
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }
}
