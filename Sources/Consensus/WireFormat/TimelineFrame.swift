/// A request for a member's recorded events, or the reply. Consensus does not look into it.
public struct TimelineFrame: Equatable, Sendable {
    /// A reply has that of its request.
    public let sequence: UInt64
    public let isReply: Bool
    /// At most `maximumBytes`. An empty reply says that the member is busy.
    public let content: [UInt8]

    public static let maximumBytes: Int = 16 << 10

    public init(sequence: UInt64, isReply: Bool, content: [UInt8]) {
        (self.sequence, self.isReply, self.content) = (sequence, isReply, content)
    }
}
