public import RaftCore

/// One row of the stored snapshot. The first row (the head) has the metadata, and the following rows have the snapshot's bytes in order.
public struct SnapshotRow: Equatable, Sendable {
    /// The row's number: 0 for the head, and then counting up.
    public var part: UInt64
    public var content: [UInt8]
    /// The checksum of this row and of all rows before it.
    public var chain: RowChain

    /// A row as it was read; nothing is checked yet.
    public init(part: UInt64, content: [UInt8], chain: RowChain) {
        self.part = part
        self.content = content
        self.chain = chain
    }

    private init(part: UInt64, content: [UInt8], after chain: RowChain) {
        self.init(part: part, content: content, chain: RowChain(0))
        self.chain = computedChain(after: chain)
    }

    /// The chained checksum that this row must have if the previous row's is `previous`.
    public func computedChain(after previous: RowChain) -> RowChain {
        var checksum = WordChecksum(purpose: 6)
        checksum.add(previous.rawValue)
        checksum.add(part)
        checksum.add(content)
        return RowChain(checksum.value)
    }

    /// The start of the checksum chain. It depends on the node's ID, so rows from another store are detected.
    public static func origin(of incarnation: NodeID) -> RowChain {
        var checksum = WordChecksum(purpose: 7)
        checksum.add(incarnation.rawValue)
        return RowChain(checksum.value)
    }

    /// How many bytes of the snapshot this version writes into one row.
    public static let partBytes = 256 << 10

    /// Splits a snapshot into rows, and calls `body` with each in order.
    ///
    /// - Parameters:
    ///   - incarnation: the ID of the node whose store gets the rows.
    ///   - partBytes: how many bytes of the snapshot go into one row. It must be positive.
    /// - Returns: the description of these rows that the state row must store.
    public static func forEach(
        of snapshot: Snapshot, in incarnation: NodeID, partBytes: Int = SnapshotRow.partBytes, _ body: (SnapshotRow) throws -> Void
    ) rethrows -> SnapshotMark {
        let count = snapshot.bytes.count
        var row = SnapshotRow(part: 0, content: head(of: snapshot), after: origin(of: incarnation))
        try body(row)
        for offset in stride(from: 0, to: count, by: partBytes) {
            let content = Array(snapshot.bytes[offset..<min(offset + partBytes, count)])
            row = SnapshotRow(part: row.part + 1, content: content, after: row.chain)
            try body(row)
        }
        return SnapshotMark(position: snapshot.position, bytes: UInt64(count), chain: row.chain)
    }

    /// The content of the head row: the snapshot's position, membership and checksum, encoded as a chunk without bytes.
    private static func head(of snapshot: Snapshot) -> [UInt8] {
        let chunk = SnapshotChunk(
            position: snapshot.position, membership: snapshot.membership, membershipIndex: snapshot.membershipIndex,
            checksum: snapshot.checksum, totalBytes: snapshot.bytes.count, offset: 0, bytes: [])
        return serialized(wireChunk(chunk))
    }
}

/// The description of the stored snapshot that `StateRow` keeps. The snapshot's rows are verified against it.
public struct SnapshotMark: Equatable, Sendable {
    public var position: LogPosition
    /// The size of the snapshot's state, without the head row.
    public var bytes: UInt64
    /// The chained checksum of the snapshot's last row.
    public var chain: RowChain

    public init(position: LogPosition, bytes: UInt64, chain: RowChain) {
        self.position = position
        self.bytes = bytes
        self.chain = chain
    }
}
