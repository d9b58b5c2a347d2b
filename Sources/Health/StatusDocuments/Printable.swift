extension Unicode.Scalar {
    /// Whether a terminal might act on this scalar instead of showing it. That holds for control characters, line separators and
    /// bidirectional controls.
    public var isControl: Bool {
        guard !isASCII else { return value < 0x20 || value == 0x7F }
        let category = properties.generalCategory
        return category == .control || category == .lineSeparator || category == .paragraphSeparator
            || (0x202A...0x202E).contains(value) || (0x2066...0x2069).contains(value)
    }

    /// The scalar's JSON escape: `\u` and four hexadecimal digits. It is valid only for scalars up to U+FFFF.
    public var escape: String {
        let digits = String(value, radix: 16)
        return "\\u" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }
}

extension String {
    /// The text as it may be shown on a terminal, on one line: every control character is replaced by its escape.
    ///
    /// Use this for all text that came over the network, because a peer chooses its own name and version string.
    public var printable: String {
        guard unicodeScalars.contains(where: \.isControl) else { return self }
        return unicodeScalars.map { $0.isControl ? $0.escape : String($0) }.joined()
    }
}
