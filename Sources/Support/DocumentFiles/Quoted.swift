import Diagnostics

extension String {
    /// The string without one pair of surrounding quotes. People copy quoted values from PromQL into settings that no shell unquotes. The
    /// string is unchanged if the same quote also occurs inside it.
    public var unquoted: String {
        guard let mark = first, "\"'".contains(mark), dropFirst().firstIndex(of: mark) == indices.last else { return self }
        return String(dropFirst().dropLast())
    }

    /// The string for an error message: in double quotes, on one line, with credentials masked, and truncated if it is long.
    public var quoted: String {
        let limit = 120
        // Masking needs the whole text, and takes too long for a huge one.
        guard utf8.count <= 8_192 else { return "a long text" }
        let shown = Redaction.invalidValue(self).unicodeScalars
        return String(shown.prefix(limit)).debugDescription.replacing(#"\'"#, with: "'") + (shown.count > limit ? "…" : "")
    }
}
