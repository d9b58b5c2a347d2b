/// A character that looks like a space, or like nothing, but that YAML reads as part of a text. Copying from a web page brings them in.
struct InvisibleSpace: Equatable, Sendable, CustomStringConvertible {
    let line: UInt32
    let scalar: Unicode.Scalar

    /// The first invisible space of each line that has one, by the line's number.
    static func byLine(in bytes: [UInt8]) -> [UInt32: InvisibleSpace] {
        guard bytes.reduce(0, |) >= 0x80 else { return [:] }
        var found: [UInt32: InvisibleSpace] = [:]
        var line: UInt32 = 1
        for scalar in String(decoding: bytes, as: UTF8.self).unicodeScalars {
            if scalar == "\n" { line += 1 }
            if scalar.isInvisibleSpace, found[line] == nil { found[line] = InvisibleSpace(line: line, scalar: scalar) }
        }
        return found
    }

    var description: String {
        let code: String = String(scalar.value, radix: 16, uppercase: true)
        return "line \(line) has \(scalar == "\u{A0}" ? "a no-break space" : "the invisible character U+\(code)"), perhaps from a web page"
    }
}

extension Unicode.Scalar {
    fileprivate var isInvisibleSpace: Bool {
        !isASCII && (properties.generalCategory == .spaceSeparator || self == "\u{200B}" || self == "\u{2060}" || self == "\u{FEFF}")
    }
}

extension DocumentEntry {
    /// Whether a YAML file has an invisible space in this key, or at either end of its value. Nobody means that, although it is valid.
    public var hasStraySpace: Bool {
        guard place.invisibleSpace != nil else { return false }
        let scalars: String.UnicodeScalarView = (value.text ?? "").unicodeScalars
        let isAtAnEnd: Bool = scalars.first?.isInvisibleSpace == true || scalars.last?.isInvisibleSpace == true
        return key.unicodeScalars.contains(where: \.isInvisibleSpace) || isAtAnEnd
    }
}
