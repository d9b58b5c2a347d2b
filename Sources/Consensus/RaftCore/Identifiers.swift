/// Identifies one node of a cluster permanently. This is the node's *incarnation*, a random number chosen when its store was created.
///
/// A machine that returns with a wiped disk gets a new ID, so it is never mistaken for the voter that it was before.
public struct NodeID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public static func < (lhs: NodeID, rhs: NodeID) -> Bool { lhs.rawValue < rhs.rawValue }

    public var description: String { String(rawValue, radix: 16) }
}

/// A term: the logical clock of leadership. A new node starts in term zero.
///
/// Source: Raft, extended version, §5.1.
public struct Term: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public static let zero = Term(0)

    public static func < (lhs: Term, rhs: Term) -> Bool { lhs.rawValue < rhs.rawValue }

    public var next: Term { Term(rawValue + 1) }

    public var description: String { String(rawValue) }
}

/// A position in the log. The first entry has index 1; 0 is the position before it.
///
/// Source: Raft, extended version, §5.3.
public struct LogIndex: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public static let zero = LogIndex(0)

    public static func < (lhs: LogIndex, rhs: LogIndex) -> Bool { lhs.rawValue < rhs.rawValue }

    public var next: LogIndex { LogIndex(rawValue + 1) }

    /// The index before this one; the index before 0 is 0.
    public var previous: LogIndex { LogIndex(rawValue == 0 ? 0 : rawValue - 1) }

    public var description: String { String(rawValue) }
}

/// The random 128-bit identity of a cluster, committed by its first entry.
public struct ClusterID: Hashable, Sendable, CustomStringConvertible {
    public let high: UInt64
    public let low: UInt64

    public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// 32 lower-case hexadecimal digits.
    public var description: String { high.hexadecimal + low.hexadecimal }
}

/// Identifies one run of a process. Each start chooses a new random ID.
public struct BootID: Hashable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    /// 16 lower-case hexadecimal digits.
    public var description: String { rawValue.hexadecimal }
}

/// The sequence number of one write of a `RaftNode`. The numbers ascend from 1, and are never reused within a process.
///
/// The store confirms writes by number, not by log index, because the entry at an index may be replaced while its write is in flight.
public struct WriteNumber: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public static func < (lhs: WriteNumber, rhs: WriteNumber) -> Bool { lhs.rawValue < rhs.rawValue }

    public var description: String { String(rawValue) }
}

/// Identifies one request for a leadership check (ReadIndex). The IDs ascend within a process.
public struct LeadershipCheckID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public static func < (lhs: LeadershipCheckID, rhs: LeadershipCheckID) -> Bool { lhs.rawValue < rhs.rawValue }

    public var description: String { String(rawValue) }
}

extension UInt64 {
    /// 16 lower-case hexadecimal digits.
    public var hexadecimal: String {
        let digits = String(self, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
