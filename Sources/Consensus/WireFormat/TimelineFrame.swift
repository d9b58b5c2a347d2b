/// A request for a member's own data, such as its recorded events, or the reply. Its content is opaque to the consensus modules.
public struct TimelineFrame: Equatable, Sendable {
    /// The request's number, which the reply repeats.
    public let sequence: UInt64
    public let isReply: Bool
    /// The payload, of at most `maximumBytes`. An empty reply means that the member is busy.
    public let content: [UInt8]
    /// Which data the request is about.
    public let topic: UInt32

    public static let maximumBytes: Int = 16 << 10

    public init(sequence: UInt64, isReply: Bool, content: [UInt8], topic: UInt32 = 0) {
        self.sequence = sequence
        self.isReply = isReply
        self.content = content
        self.topic = topic
    }
}
