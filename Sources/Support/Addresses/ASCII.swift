extension UInt8 {
    public static let carriageReturn = UInt8(ascii: "\r")
    public static let lineFeed = UInt8(ascii: "\n")
    public static let space = UInt8(ascii: " ")
    public static let colon = UInt8(ascii: ":")
    public static let semicolon = UInt8(ascii: ";")
    public static let slash = UInt8(ascii: "/")
    public static let percent = UInt8(ascii: "%")
    public static let questionMark = UInt8(ascii: "?")
    public static let numberSign = UInt8(ascii: "#")

    public var isLetter: Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self | 0x20) }
    public var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }
    /// Whether the byte is printable ASCII other than a space.
    @inlinable public var isVisible: Bool { (33...126).contains(self) }
    public var isWhitespace: Bool { self == .space || self == UInt8(ascii: "\t") || self == .carriageReturn || self == .lineFeed }
}

extension ArraySlice<UInt8> {
    public var text: String { String(decoding: self, as: UTF8.self) }

    public var trimmed: Self {
        guard let last = lastIndex(where: { !$0.isWhitespace }) else { return [] }
        return self[...last].drop { $0.isWhitespace }
    }

    /// Whether the bytes equal `other`, ignoring ASCII case. `other` must be in lower case.
    public func equals(lowercase other: String) -> Bool {
        count == other.utf8.count && elementsEqual(other.utf8) { ($0.isLetter ? $0 | 0x20 : $0) == $1 }
    }

    /// The bytes with their percent escapes decoded. An invalid escape stays as it is.
    public var percentDecoded: [UInt8] {
        var rest: Self = self
        var plain: [UInt8] = []
        while let byte = rest.popFirst() {
            let isEscape: Bool = byte == .percent && rest.count >= 2 && rest.prefix(2).allSatisfy { $0.isDigit || $0.isLetter }
            let decoded: UInt8? = isEscape ? UInt8(rest.prefix(2).text, radix: 16) : nil
            if decoded != nil { rest = rest.dropFirst(2) }
            plain.append(decoded ?? byte)
        }
        return plain
    }

    @inlinable public func percentEncoded(keeping isPlain: (UInt8) -> Bool) -> String {
        guard !allSatisfy(isPlain) else { return text }
        let digits: [UInt8] = Array("0123456789ABCDEF".utf8)
        return flatMap { isPlain($0) ? [$0] : [.percent, digits[Int($0 >> 4)], digits[Int($0 & 15)]] }[...].text
    }
}
