/// A position in the log: an index and the term of the entry there. The position before the first entry has index 0 and term 0.
public struct LogPosition: Equatable, Sendable, CustomStringConvertible {
    public var index: LogIndex
    public var term: Term

    public init(index: LogIndex, term: Term) {
        self.index = index
        self.term = term
    }

    /// The position before the first entry.
    public static let origin = LogPosition(index: .zero, term: .zero)

    public var description: String { "\(index) of term \(term)" }
}

/// The state machine's state at a log position. It replaces all entries through that position.
///
/// Source: Raft, extended version, §7; thesis §5.1.
public struct Snapshot: Equatable, Sendable {
    /// The position of the last entry that the snapshot covers.
    public let position: LogPosition
    /// The configuration in effect at `position`.
    public let membership: Membership
    /// The log index of the entry that held `membership`. It is at most `position.index`.
    public let membershipIndex: LogIndex
    /// The encoded state, which the Raft core does not interpret.
    public let bytes: [UInt8]
    /// The checksum of `position`, `membershipIndex` and `bytes`. It detects corruption in transit and on disk.
    public let checksum: UInt64

    /// Makes a snapshot and computes its checksum.
    public init(position: LogPosition, membership: Membership, membershipIndex: LogIndex, bytes: [UInt8]) {
        self.position = position
        self.membership = membership
        self.membershipIndex = membershipIndex
        self.bytes = bytes
        checksum = Snapshot.checksum(of: bytes, position: position, membershipIndex: membershipIndex)
    }

    /// Computes the checksum of a snapshot with these bytes, position and configuration index.
    public static func checksum(of bytes: [UInt8], position: LogPosition, membershipIndex: LogIndex) -> UInt64 {
        var checksum = WordChecksum(purpose: 4)
        checksum.add(position.index.rawValue)
        checksum.add(position.term.rawValue)
        checksum.add(membershipIndex.rawValue)
        checksum.add(bytes)
        return checksum.value
    }
}

/// A snapshot to store, with its effect on the stored log. The store must make both changes in the same transaction as the rest of the
/// enclosing `StorageWrite`.
public struct SnapshotWrite: Equatable, Sendable {
    /// The snapshot that replaces the stored one.
    public var snapshot: Snapshot
    public var log: Log

    /// What becomes of the rows of the log.
    public enum Log: Equatable, Sendable {
        /// For a snapshot taken on this node: the rows through this index are deleted. The index is at most the snapshot's.
        case keep(after: LogIndex)
        /// For a snapshot received from a leader: all rows are deleted, and the log restarts after the snapshot's position.
        case replace
    }

    public init(snapshot: Snapshot, log: Log) {
        self.snapshot = snapshot
        self.log = log
    }
}

/// What a node's store held when the process started.
public struct RecoveredState: Equatable, Sendable {
    public var hardState: HardState
    public var snapshot: Snapshot?
    /// The position before the first entry. It is at most the snapshot's position, and `origin` without a snapshot.
    public var start: LogPosition
    /// The contiguous entries after `start`. They reach at least the snapshot's position.
    public var entries: [LogEntry]

    /// The empty state of a first start.
    public init() { self.init(hardState: HardState(), entries: []) }

    public init(hardState: HardState, snapshot: Snapshot? = nil, start: LogPosition = .origin, entries: [LogEntry]) {
        self.hardState = hardState
        self.snapshot = snapshot
        self.start = start
        self.entries = entries
    }
}
