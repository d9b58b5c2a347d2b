/// A word that begins with a dash, split at its first `=`.
struct DashedWord {
    let name: String
    let value: String?

    /// Returns nil if the word does not begin with a dash, or is a lone `-`. Such a word is a value.
    init?(_ word: String) {
        // Split by Unicode scalars, because a combining mark would make one character with the dash or the `=` before it.
        let scalars: String.UnicodeScalarView = word.unicodeScalars
        guard scalars.first == "-", word != "-" else { return nil }
        let equals: String.Index? = scalars.firstIndex(of: "=")
        name = String(scalars[..<(equals ?? scalars.endIndex)])
        value = equals.map { String(scalars[$0...].dropFirst()) }
    }

    /// Whether the word could be an option of some command, which `-5` or `-- sorry` could not.
    var resemblesOption: Bool { name.hasPrefix("--") && name.dropFirst(2).first?.isLetter == true && !name.contains(where: \.isWhitespace) }
}
