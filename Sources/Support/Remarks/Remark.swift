/// What a parser has to say about its input.
///
///     Remark(.advice, at: Remark.Place("targets.yml", line: 3, column: 7), "the group has no targets")
public struct Remark: Equatable, Sendable, CustomStringConvertible {
    public let level: Level
    public let place: Place?
    /// It can quote a secret, which the place cannot.
    public let text: String

    public enum Level: CaseIterable, Sendable {
        /// It may be deliberate.
        case advice
        /// Advice about an entry that has no effect. It fails `check-config --strict`, and nothing else.
        case ineffective
        /// An error, or the loss of a target or a check. People are told of it.
        case finding
    }

    public struct Place: Equatable, Sendable, CustomStringConvertible {
        /// A file, or words such as `the lists`.
        public let source: String
        /// From 1, or 0 for the source as a whole.
        private let line: UInt32
        private let column: UInt32

        public init(_ source: String, line: UInt32 = 0, column: UInt32 = 0) {
            (self.source, self.line, self.column) = (source, line, column)
        }

        /// `file:line:column`.
        public var position: String? { line == 0 ? nil : "\(source):\(line):\(column)" }
        public var description: String { position ?? source }
    }

    public init(_ level: Level, at place: Place? = nil, _ text: String) { (self.level, self.place, self.text) = (level, place, text) }

    public var description: String { place.map { "\($0): \(text)" } ?? text }
}
