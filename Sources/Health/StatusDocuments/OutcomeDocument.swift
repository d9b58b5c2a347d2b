/// The response to an administrative command that has succeeded.
public struct OutcomeDocument: Codable, Equatable, Sendable {
    /// The outcome in one sentence, for people.
    public var message: String
    /// The log index at which the change was committed. Absent if no entry was needed.
    public var index: UInt64?
    /// How a new target list differs from the one before. Only the response to a target list has it.
    public var changes: TargetChangesDocument?

    enum CodingKeys: String, CodingKey { case message, index, changes }

    public init(message: String, index: UInt64? = nil, changes: TargetChangesDocument? = nil) {
        self.message = message
        self.index = index
        self.changes = changes
    }
}
