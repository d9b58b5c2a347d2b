extension UInt8 {
    static let carriageReturn = UInt8(ascii: "\r")
    static let lineFeed = UInt8(ascii: "\n")
    static let space = UInt8(ascii: " ")
    static let colon = UInt8(ascii: ":")
    static let semicolon = UInt8(ascii: ";")
    static let slash = UInt8(ascii: "/")
    static let percent = UInt8(ascii: "%")
    static let questionMark = UInt8(ascii: "?")
    static let numberSign = UInt8(ascii: "#")

    var isLetter: Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self | 0x20) }
    var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }
    var isWhitespace: Bool { self == .space || self == UInt8(ascii: "\t") || self == .carriageReturn || self == .lineFeed }
}

extension ArraySlice<UInt8> {
    var text: String { String(decoding: self, as: UTF8.self) }

    var trimmed: Self {
        guard let last = lastIndex(where: { !$0.isWhitespace }) else { return [] }
        return self[...last].drop { $0.isWhitespace }
    }

    /// Compares without regard to case.
    func equals(lowercase other: String) -> Bool {
        count == other.utf8.count && elementsEqual(other.utf8) { ($0.isLetter ? $0 | 0x20 : $0) == $1 }
    }
}
