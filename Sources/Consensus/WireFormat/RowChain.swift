/// A chained checksum, which covers one row and every row before it in the same chain. The log and the snapshot have separate chains.
///
/// Each row stores its own chained checksum, and the state row repeats that of the last row. If a row is changed or misplaced, the
/// recomputed checksum differs from the stored one, at that row or at a later one.
public struct RowChain: Equatable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public var description: String { String(rawValue, radix: 16) }
}
