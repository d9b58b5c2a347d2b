import Redaction

extension String {
    /// In double quotes, on one line whatever it contains, without credentials, and cut when it is long.
    public var quoted: String {
        let limit = 120
        let shown = Redaction.invalidValue(self).unicodeScalars
        return String(shown.prefix(limit)).debugDescription + (shown.count > limit ? "…" : "")
    }
}
