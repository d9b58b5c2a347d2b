/// The targets that have one kind of warning.
public struct WarningDocument: Codable, Equatable, Sendable {
    /// `unreliable`, `slow`, `partial`, `certificate` or `fallback`.
    public var kind: String
    public var count: Int
    /// The titles of the first few targets.
    public var titles: [String]

    public init(kind: String, count: Int, titles: [String]) {
        self.kind = kind
        self.count = count
        self.titles = titles
    }

    /// The phrase for a kind of warning, as it is shown after a target's title.
    public static func words(_ kind: String) -> String { WarningRow.of(kind: kind)?.phrase ?? kind }

    /// The warning as a sentence, such as `Slow: shop, api and 4 more.` Long titles are shortened in the middle, so that all kinds fit on a
    /// phone's screen.
    var sentence: String {
        let shown: [String] = titles.prefix(3).map(Words.shortened)
        let more: String = count > shown.count ? " and \(Words.number(count - shown.count)) more" : ""
        return Words.sentence("\(WarningDocument.words(kind)): \(shown.joined(separator: ", "))\(more)")
    }

    var runbook: String? { WarningRow.of(kind: kind)?.alert }
}
