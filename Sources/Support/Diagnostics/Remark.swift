/// A parser's diagnostic about its input: a level, a position and a message.
///
///     Remark(.advice, at: Remark.Place("targets.yml", line: 3, column: 7), "the group has no targets")
public struct Remark: Equatable, Sendable, CustomStringConvertible {
    public let level: Level
    public let place: Place?
    /// The remark's message. Unlike its position, the message can quote a secret.
    public let text: String

    public enum Level: CaseIterable, Sendable {
        /// The input looks wrong, but may be deliberate.
        case advice
        /// Advice about an entry that has no effect, or whose effect depends on the order of a file. Only `check-config --strict` treats it
        /// as a failure.
        case ineffective
        /// An error, or the loss of a target or a check. Users are notified of such a remark.
        case finding
    }

    public struct Place: Equatable, Sendable, CustomStringConvertible {
        /// A file, or words such as `the lists`.
        public let source: String
        /// The line number, starting at 1. It is 0 for a remark about the whole source.
        private let line: UInt32
        private let column: UInt32
        /// A possible cause that is hard to see at this position. It follows the remark's message.
        fileprivate let hint: String?

        public init(_ source: String, line: UInt32 = 0, column: UInt32 = 0, hint: String? = nil) {
            self.source = source
            self.line = line
            self.column = column
            self.hint = hint
        }

        /// The position as `file:line:column`; nil without a line.
        public var position: String? { line == 0 ? nil : "\(source):\(line):\(column)" }
        public var description: String { position ?? source }
    }

    public init(_ level: Level, at place: Place? = nil, _ text: String) {
        self.level = level
        self.place = place
        self.text = text
    }

    public var description: String {
        guard let place else { return text }
        return "\(place): \(text)" + (place.hint.map { " (\($0))" } ?? "")
    }
}
