// The characters that JSON and CEL share.

extension UInt8 {
    static var quote: UInt8 { UInt8(ascii: "\"") }
    static var backslash: UInt8 { UInt8(ascii: "\\") }
    static var openList: UInt8 { UInt8(ascii: "[") }
    static var closeList: UInt8 { UInt8(ascii: "]") }
    static var openMap: UInt8 { UInt8(ascii: "{") }
    static var closeMap: UInt8 { UInt8(ascii: "}") }
    static var comma: UInt8 { UInt8(ascii: ",") }
    static var colon: UInt8 { UInt8(ascii: ":") }
    static var dot: UInt8 { UInt8(ascii: ".") }
    static var plus: UInt8 { UInt8(ascii: "+") }
    static var minus: UInt8 { UInt8(ascii: "-") }
    static var zero: UInt8 { UInt8(ascii: "0") }

    var isDigit: Bool { self &- .zero < 10 }
    var isSpace: Bool { self == 0x20 || self == 0x0A || self == 0x0D || self == 0x09 }
    var isInName: Bool { isDigit || (self | 0x20) &- UInt8(ascii: "a") < 26 || self == UInt8(ascii: "_") }

    /// The byte that this character stands for after a backslash, such as a line feed for `n`. Other characters stand for themselves.
    var unescaped: UInt8 { zip("abfnrtv".utf8, [7, 8, 12, 10, 13, 9, 11]).first { $0.0 == self }?.1 ?? self }
}

extension ArraySlice<UInt8> {
    var text: String { String(decoding: self, as: UTF8.self) }

    /// The bytes parsed as a decimal number; infinite if the number is too large.
    var double: Double { Double(text) ?? .infinity }

    /// The number of Unicode scalars. The bytes must be valid UTF-8.
    var scalarCount: Int { count { $0 & 0xC0 != 0x80 } }

    /// Parses the first `digits` bytes as a number. Returns nil if there are too few bytes, or if one is not a digit in `radix`.
    func number(digits: Int, radix: Int) -> UInt32? {
        guard count >= digits, prefix(digits).allSatisfy(\.isInName) else { return nil }
        return UInt32(prefix(digits).text, radix: radix)
    }
}
