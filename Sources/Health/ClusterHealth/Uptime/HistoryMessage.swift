public import RaftCore

/// A message between a leader and a follower about their `UptimeHistory`. The node whose history is less complete uses these messages to
/// fetch the other node's history.
public struct HistoryMessage: Equatable, Sendable {
    public var mark: Mark
    public var request: Request?
    public var part: Part?

    /// How complete the sender's history was after it had applied the log entry at `index`.
    public struct Mark: Equatable, Sendable {
        public var index: LogIndex
        /// The sender's `UptimeHistory.coverage` at that index.
        public var coverage: UInt64

        public init(index: LogIndex, coverage: UInt64) {
            self.index = index
            self.coverage = coverage
        }
    }

    /// Requests the receiver's `UptimeHistory.archive`, starting at byte `offset`. The archive must have been made at the log index
    /// `earliest` or later.
    public struct Request: Equatable, Sendable {
        public var earliest: LogIndex
        public var offset: Int

        public init(earliest: LogIndex, offset: Int) {
            self.earliest = earliest
            self.offset = offset
        }
    }

    /// A chunk of the `UptimeHistory.archive` that the sender made at the log index `index`.
    public struct Part: Equatable, Sendable {
        public var index: LogIndex
        public var offset: Int
        public var isLast: Bool
        public var bytes: [UInt8]

        public init(index: LogIndex, offset: Int, isLast: Bool, bytes: [UInt8]) {
            self.index = index
            self.offset = offset
            self.isLast = isLast
            self.bytes = bytes
        }
    }

    public init(mark: Mark, request: Request? = nil, part: Part? = nil) {
        self.mark = mark
        self.request = request
        self.part = part
    }
}
