/// One entry of the log.
///
/// Source: Raft, extended version, §5.3.
public struct LogEntry: Equatable, Sendable {
    /// The entry's position in the log, starting at 1.
    public let index: LogIndex
    /// The term of the leader that created the entry, starting at 1.
    public let term: Term
    public let content: Content

    /// The payload of an entry. A command is opaque bytes, so the core needs no generic parameter for it. The bytes are never encoded
    /// again, which preserves their checksums and any fields that this version does not know.
    public enum Content: Equatable, Sendable {
        /// An empty entry. A new leader appends one first, so that it can commit the entries of earlier terms (§8).
        case noop
        /// A new cluster configuration. It takes effect as soon as the entry is appended (thesis §4.1).
        case membership(Membership)
        /// A command to the state machine.
        case command([UInt8])
    }

    public init(index: LogIndex, term: Term, content: Content) {
        self.index = index
        self.term = term
        self.content = content
    }

    /// The entry's size in bytes: its payload plus a fixed overhead. The size limits of messages and queues use this value.
    public var size: Int {
        switch content {
        case .noop: return LogEntry.overhead
        case .membership(let membership):
            return membership.members.reduce(LogEntry.overhead + 16) {
                $0 + 32 + $1.name.utf8.count + $1.address.utf8.count + $1.webURL.utf8.count + ($1.maintenance?.reason.utf8.count ?? 0)
            }
        case .command(let bytes): return LogEntry.overhead + bytes.count
        }
    }

    private static let overhead = 24
}
