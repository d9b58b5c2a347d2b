/// A name in snake case, and its forms in Swift.
struct Name {
    private let words: [Substring]

    init(_ snakeCase: String, droppingWords count: Int = 0) {
        words = Array(snakeCase.lowercased().split(separator: "_").dropFirst(count))
    }

    /// Such as `webURL`.
    var lower: String { words.prefix(1).joined() + words.dropFirst().map(Self.capitalised).joined() }
    /// Such as `WebURL`.
    var upper: String { words.map(Self.capitalised).joined() }

    private static func capitalised(_ word: Substring) -> String {
        ["id", "url"].contains(word) ? word.uppercased() : word.prefix(1).uppercased() + word.dropFirst()
    }
}
