/// Recognises keys and tokens by their shape. A secret is one of these:
///
/// - a UUID;
/// - a run of 20 letters and digits with both kinds, such as `9aa3d95b3bc440fa88ea12eaa4456161`;
/// - a run of 20 with both cases and a digit, which may include `-` and `_`, unless it joins words, numbers and dates, or reads
///   like a title. So `AAH-dqTcvCH1_vGWJxfSeofS` is a secret, and `Release-Notes-2024-Q3` and `Getting-Started-With-OAuth2` are none;
/// - a parameter's whole value in standard base64.
///
/// **This rule is a stored format, so tune no threshold.** Its results reach the names of targets, their parents, their labels and stored
/// hashes. If it judged one address differently, an upgrade would rename that target, and nodes of two versions would disagree about it.
/// `SecretShapeTests` pins the results for 10,000 addresses. To show more or less of a key, change the title in `Target+KeyEnds.swift`.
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
        var hasAllKinds: Bool { digits > 0 && capitals > 0 && letters > capitals }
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

    /// Tells language from random characters, which switch between digits and both cases at about four of ten places.
    private struct Texture {
        private(set) var length: Int = 0
        /// The places where a capital follows a small letter, or where a letter and a digit meet.
        private var switches: Int = 0
        private var letters: Int = 0
        /// The letters in words. A word has a vowel and at least three letters, of which only the first may be a capital.
        private var wordLetters: Int = 0
        private var word: (length: Int, hasVowel: Bool) = (0, false)
        private var last: UInt8 = 0

        /// Fewer than 1 in 1,000 random keys of 22 characters pass this. The limit of six switches keeps a long prefix from hiding a key.
        var isTitle: Bool { switches <= 6 && switches * 6 <= length && (wordLetters + lettersOfOpenWord) * 2 >= letters }
        var isRandom: Bool { switches * 5 >= length }
        private var lettersOfOpenWord: Int { word.length >= 3 && word.hasVowel ? word.length : 0 }

        mutating func add(_ byte: UInt8) {
            let isSmall: Bool = byte.isASCIILetter && byte >= UInt8(ascii: "a")
            let followsSmall: Bool = last.isASCIILetter && last >= UInt8(ascii: "a")
            if byte.isASCIILetter ? last.isASCIIDigit || (followsSmall && !isSmall) : byte.isASCIIDigit && last.isASCIILetter {
                switches += 1
            }
            if !isSmall {
                wordLetters += lettersOfOpenWord
                word = (0, false)
            }
            if byte.isASCIILetter {
                letters += 1
                word = (word.length + 1, word.hasVowel || "aeiouy".utf8.contains(byte | 0x20))
            }
            length += 1
            last = byte
        }
    }

    /// Whether all of `range` is a key in standard base64, whose `+`, `/` and `=` may be percent-encoded.
    ///
    /// Paths and search words have the same characters. But they have more separators, or they are not random enough.
    static func isBase64(_ bytes: Span<UInt8>, _ range: Range<Int>) -> Bool {
        guard range.count >= minimumLength else { return false }
        var whole: Piece = Piece()
        var texture: Texture = Texture()
        var isPadded: Bool = false
        var position: Int = range.lowerBound
        while position < range.upperBound {
            var byte: UInt8 = bytes[position]
            position += 1
            if byte == UInt8(ascii: "%"), position + 2 <= range.upperBound {
                byte = UInt8(SecretFinder.text(bytes, position..<position + 2), radix: 16) ?? byte
                position += 2
            }
            if byte == UInt8(ascii: "=") {
                isPadded = true
                continue
            }
            let isSeparator: Bool = byte == UInt8(ascii: "+") || byte == UInt8(ascii: "/")
            guard !isPadded, isSeparator || byte.isASCIILetter || byte.isASCIIDigit else { return false }
            if !isSeparator { whole.add(byte) }
            texture.add(byte)
        }
        let separators: Int = texture.length - whole.length
        return texture.length >= minimumLength && whole.hasAllKinds && texture.isRandom && separators * 6 <= texture.length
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
        guard !hasOnlyWords, whole.hasAllKinds else { return false }
        var texture: Texture = Texture()
        for position in run { texture.add(bytes[position]) }
        return !texture.isTitle
    }
}

extension UInt8 {
    var isASCIILetter: Bool { self | 0x20 >= 0x61 && self | 0x20 <= 0x7A }
    var isASCIIDigit: Bool { self >= 0x30 && self <= 0x39 }
    var isInRun: Bool { isASCIILetter || isASCIIDigit || self == UInt8(ascii: "-") || self == UInt8(ascii: "_") }
    fileprivate var isHexDigit: Bool { isASCIIDigit || (self | 0x20 >= 0x61 && self | 0x20 <= 0x66) }
}
