/// A chained checksum, which covers one row and every row before it in the same chain. The log and the snapshot have separate chains.
///
/// Each row stores its own value, and the state row repeats the last one. A changed or misplaced row therefore no longer matches its stored
/// value, or those of the later rows.
public struct RowChain: Equatable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public var description: String { String(rawValue, radix: 16) }
}
