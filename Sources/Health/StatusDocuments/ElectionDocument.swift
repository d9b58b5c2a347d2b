/// Why the leader last changed.
public struct ElectionDocument: Codable, Equatable, Sendable {
    /// `start`, `leader_exited`, `timeout`, `handover` or `slow_link`.
    public var cause: String
    /// The cause as a sentence.
    public var text: String

    public init(cause: String, text: String) {
        self.cause = cause
        self.text = text
    }
}
