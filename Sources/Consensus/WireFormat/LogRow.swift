public import RaftCore

/// One log entry as a row of the store, with its encoded content and its chained checksum.
public struct LogRow: Equatable, Sendable {
    public var index: UInt64
    public var term: UInt64
    /// The raw value of an `EntryCoding.Kind`.
    public var kind: UInt64
    public var content: [UInt8]
    /// The checksum of this row and of all rows before it.
    public var chain: RowChain

    /// A row as it was read; nothing is checked yet.
    public init(index: UInt64, term: UInt64, kind: UInt64, content: [UInt8], chain: RowChain) {
        self.index = index
        self.term = term
        self.kind = kind
        self.content = content
        self.chain = chain
    }

    /// The row for an entry.
    ///
    /// - Parameter chain: the chained checksum of the previous row.
    public init(_ entry: LogEntry, after chain: RowChain) {
        let (kind, bytes) = EntryCoding.encode(entry.content)
        index = entry.index.rawValue
        term = entry.term.rawValue
        self.kind = UInt64(kind.rawValue)
        content = bytes
        self.chain = RowChain(0)
        self.chain = computedChain(after: chain)
    }

    /// The chained checksum that this row must have if the previous row's is `previous`.
    public func computedChain(after previous: RowChain) -> RowChain {
        var checksum = WordChecksum(purpose: 1)
        checksum.add(previous.rawValue)
        checksum.add(index)
        checksum.add(term)
        checksum.add(kind)
        checksum.add(content)
        return RowChain(checksum.value)
    }

    /// Decodes the row's log entry.
    ///
    /// - Throws: `WireFormatError` if the kind or the content is invalid.
    func entry() throws(WireFormatError) -> LogEntry {
        guard let raw = UInt8(exactly: kind), let kind = EntryCoding.Kind(rawValue: raw) else {
            throw .outOfRange(field: "log row \(index).kind", value: kind)
        }
        return LogEntry(index: LogIndex(index), term: Term(term), content: try EntryCoding.decode(kind, content))
    }
}

/// The end or the start of the stored log: an entry's position, with the chained checksum through that entry.
public struct LogEnd: Equatable, Sendable {
    public var index: LogIndex
    public var term: Term
    public var chain: RowChain

    public init(index: LogIndex, term: Term, chain: RowChain) {
        self.index = index
        self.term = term
        self.chain = chain
    }

    /// The end of a log whose last row is `row`.
    public init(after row: LogRow) { self.init(index: LogIndex(row.index), term: Term(row.term), chain: row.chain) }

    /// The position before a log's first entry. The checksum chain starts from the node's ID, so rows from another store are detected.
    public static func origin(of incarnation: NodeID) -> LogEnd {
        var checksum = WordChecksum(purpose: 2)
        checksum.add(incarnation.rawValue)
        return LogEnd(index: .zero, term: .zero, chain: RowChain(checksum.value))
    }
}
