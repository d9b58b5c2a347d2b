/// The entities of HTML that Western pages use.
enum HTMLEntity {
    /// The characters of Windows-1252 from 0x80 to 0x9F. From 0xA0 on, the encoding equals Unicode.
    private static let windowsScalars: [Unicode.Scalar] = Array("€�‚ƒ„…†‡ˆ‰Š‹Œ�Ž��‘’“”•–—˜™š›œ�žŸ".unicodeScalars)
    /// The entities from U+00A1 on.
    private static let latinNames: [Substring] = """
        iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn sup2 sup3 acute micro para middot cedil \
        sup1 ordm raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil Egrave Eacute Ecirc Euml Igrave \
        Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute Ucirc Uuml Yacute THORN szlig agrave \
        aacute acirc atilde auml aring aelig ccedil egrave eacute ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute ocirc \
        otilde ouml divide oslash ugrave uacute ucirc uuml yacute thorn yuml
        """.split(separator: " ")
    private static let otherNames: [String: Unicode.Scalar] = [
        "amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'", "nbsp": " ", "ensp": " ", "emsp": " ", "thinsp": " ", "euro": "€",
        "sbquo": "‚", "bdquo": "„", "hellip": "…", "lsaquo": "‹", "rsaquo": "›", "lsquo": "‘", "rsquo": "’", "ldquo": "“", "rdquo": "”",
        "bull": "•", "ndash": "–", "mdash": "—", "trade": "™", "OElig": "Œ", "oelig": "œ", "Scaron": "Š", "scaron": "š", "Yuml": "Ÿ",
        "larr": "←", "rarr": "→", "minus": "−",
    ]

    /// Returns the character of a named or numeric HTML entity; nil if the entity is unknown.
    ///
    /// - Parameter name: what stands between the ampersand and the semicolon.
    static func scalar(named name: String) -> Unicode.Scalar? {
        let lower: String = name.lowercased()
        guard lower.hasPrefix("#") else {
            return latinNames.firstIndex(of: name[...]).map { Unicode.Scalar(UInt8(0xA1 + $0)) } ?? otherNames[name] ?? otherNames[lower]
        }
        let number: UInt32? = lower.hasPrefix("#x") ? UInt32(lower.dropFirst(2), radix: 16) : UInt32(lower.dropFirst())
        guard let number, number != 0 else { return nil }
        // Browsers read the numbers of control characters as Windows-1252 too.
        return UInt8(exactly: number).map(windowsScalar) ?? Unicode.Scalar(number)
    }

    private static func windowsScalar(_ byte: UInt8) -> Unicode.Scalar {
        (0x80..<0xA0).contains(byte) ? windowsScalars[Int(byte) - 0x80] : Unicode.Scalar(byte)
    }
}
