/// Recognises keys and tokens by their shape. A secret is one of these:
///
/// - a UUID;
/// - a run of 20 letters and digits with both kinds, such as `9aa3d95b3bc440fa88ea12eaa4456161`;
/// - a run of 20 with both cases and a digit, which may include `-` and `_`, unless it only joins words, numbers and dates. So
///   `AAH-dqTcvCH1_vGWJxfSeofS` is a secret, and `Release-Notes-2024-Q3` is none.
enum SecretShape {
    static let minimumLength: Int = 20
    private static let uuidLengths: [Int] = [8, 4, 4, 4, 12]

    /// The kinds of characters in a run of letters and digits.
    private struct Piece {
        var length: Int = 0
        var digits: Int = 0
        var capitals: Int = 0
        var isHexadecimal: Bool = true
        var hasInnerCapital: Bool = false
        /// Whether all letters are those of a version, a quarter or a time, as in `v2`, `Q3` and `15T10`.
        var hasOnlyMarks: Bool = true

        var letters: Int { length - digits }
        var isSecret: Bool { length >= minimumLength && digits > 0 && letters > 0 }
        var isWordOrNumber: Bool { digits == 0 ? !hasInnerCapital : letters <= 2 && hasOnlyMarks }

        mutating func add(_ byte: UInt8) {
            if byte.isASCIIDigit {
                digits += 1
            } else {
                let isCapital: Bool = byte < UInt8(ascii: "a")
                if isCapital, letters > capitals { hasInnerCapital = true }
                if isCapital { capitals += 1 }
                if byte | 0x20 > UInt8(ascii: "f") { isHexadecimal = false }
                if hasOnlyMarks, !"vVQTZ".utf8.contains(byte) { hasOnlyMarks = false }
            }
            length += 1
        }
    }

    /// The runs of letters, digits, `-` and `_` within `range` that have a secret. An escape such as `%20` ends a run.
    static func runs(in bytes: Span<UInt8>, _ range: Range<Int>) -> [Range<Int>] {
        var found: [Range<Int>] = []
        var start: Int = range.lowerBound
        while range.upperBound - start >= minimumLength {
            var end: Int = start
            while end < range.upperBound, bytes[end].isInRun { end += 1 }
            if end - start >= minimumLength, hasSecret(bytes, run: start..<end) { found.append(start..<end) }
            let isEscape: Bool =
                end + 2 < range.upperBound && bytes[end] == UInt8(ascii: "%") && bytes[end + 1].isHexDigit && bytes[end + 2].isHexDigit
            start = end + (isEscape ? 3 : 1)
        }
        return found
    }

    private static func hasSecret(_ bytes: Span<UInt8>, run: Range<Int>) -> Bool {
        var whole: Piece = Piece()
        var piece: Piece = Piece()
        var hasOnlyWords: Bool = true
        var uuidPieces: Int = 0
        for position in run.lowerBound...run.upperBound {
            if position < run.upperBound, bytes[position].isASCIILetter || bytes[position].isASCIIDigit {
                piece.add(bytes[position])
                whole.add(bytes[position])
                continue
            }
            if piece.isHexadecimal, piece.length == uuidLengths[uuidPieces] {
                uuidPieces += 1
            } else {
                // A UUID may follow a prefix without a separator.
                uuidPieces = piece.length >= uuidLengths[0] ? 1 : 0
            }
            if piece.isSecret || uuidPieces == uuidLengths.count { return true }
            if !piece.isWordOrNumber { hasOnlyWords = false }
            piece = Piece()
        }
        return !hasOnlyWords && whole.digits > 0 && whole.capitals > 0 && whole.letters > whole.capitals
    }
}

extension UInt8 {
    var isASCIILetter: Bool { self | 0x20 >= 0x61 && self | 0x20 <= 0x7A }
    var isASCIIDigit: Bool { self >= 0x30 && self <= 0x39 }
    var isInRun: Bool { isASCIILetter || isASCIIDigit || self == UInt8(ascii: "-") || self == UInt8(ascii: "_") }
    fileprivate var isHexDigit: Bool { isASCIIDigit || (self | 0x20 >= 0x61 && self | 0x20 <= 0x66) }
}
