public import RaftCore

/// What a leader and a follower tell each other, so that the one with less history gets the other's.
public struct HistoryMessage: Equatable, Sendable {
    public var mark: Mark
    public var request: Request?
    public var part: Part?

    /// How much history the sender had when it had applied an index.
    public struct Mark: Equatable, Sendable {
        public var index: LogIndex
        /// The sender's `UptimeHistory.coverage` at that index.
        public var coverage: UInt64

        public init(index: LogIndex, coverage: UInt64) {
            self.index = index
            self.coverage = coverage
        }
    }

    /// Requests the bytes from `offset` on of a history as of the index `earliest` or later.
    public struct Request: Equatable, Sendable {
        public var earliest: LogIndex
        public var offset: Int

        public init(earliest: LogIndex, offset: Int) {
            self.earliest = earliest
            self.offset = offset
        }
    }

    /// Bytes of `UptimeHistory.archive` as of an index.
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
