import Foundation

/// What a rule has to say about a place.
struct Violation: Equatable, CustomStringConvertible {
    let path: String
    /// Counted from 1; 0 for the file as a whole.
    let line: Int
    let message: String

    init(_ file: SourceFile, line: Int = 0, _ message: String) {
        path = file.path
        self.line = line
        self.message = message
    }

    var description: String { line > 0 ? "\(path):\(line): \(message)" : "\(path): \(message)" }
}

/// A rule over one file: pure, so that a test can show it a text which breaks it.
typealias Rule = (SourceFile) -> [Violation]

extension SourceFile {
    /// A violation for each line of the code (comments and strings apart) in which the pattern occurs.
    func violations(of pattern: NSRegularExpression, _ message: String) -> [Violation] { violations(of: pattern, in: code, message) }

    /// The same over the whole text.
    func textViolations(of pattern: NSRegularExpression, _ message: String) -> [Violation] { violations(of: pattern, in: text, message) }

    private func violations(of pattern: NSRegularExpression, in text: String, _ message: String) -> [Violation] {
        func occurs(in text: String) -> Bool { pattern.firstMatch(in: text, range: NSRange(text.startIndex..., in: text)) != nil }
        guard occurs(in: text) else { return [] }
        return text.split(separator: "\n", omittingEmptySubsequences: false).enumerated().compactMap { at, line in
            occurs(in: String(line)) ? Violation(self, line: at + 1, message) : nil
        }
    }
}

/// A pattern from text that stands in this target: a mistake in it ends the test at once, and says so.
///
/// Swift's own `Regex` is too slow for all lines of the project.
func pattern(_ text: String) -> NSRegularExpression {
    do {
        return try NSRegularExpression(pattern: text, options: .anchorsMatchLines)
    } catch {
        fatalError("the pattern \(text) is none: \(error)")
    }
}
