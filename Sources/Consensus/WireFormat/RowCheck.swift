public import RaftCore

/// Verifies that a store has exactly the rows that its `StateRow` says it must have, and that each row is unchanged.
///
/// Add the snapshot's rows and the log's, in either order, then call `finish`.
///
/// The check never repairs or drops a row. If one bit of the store has flipped, the check either returns the original entries, or throws an
/// error that names the row.
public struct RowCheck: Sendable {
    private let state: StateRow
    private var end: LogEnd
    private var clusterID: ClusterID?
    private var entries: [LogEntry] = []
    private var snapshot: SnapshotCheck?

    /// - Parameter state: the state row, which must have passed `StateRow.check(checksum:)`.
    public init(_ state: StateRow) {
        self.state = state
        end = state.start
        snapshot = state.snapshot.map { SnapshotCheck($0, incarnation: state.incarnation) }
    }

    /// Takes the next row of the stored snapshot, in ascending order of part.
    ///
    /// - Throws: `WireFormatError`: `wrongRows`, `checksum`, or what is wrong with its content.
    public mutating func add(_ row: SnapshotRow) throws(WireFormatError) {
        guard snapshot != nil else { throw .wrongRows(expected: .log(end.index.next.rawValue), found: .snapshot(part: row.part)) }
        try snapshot?.add(row)
    }

    /// Takes the next row of the log, in ascending order of index.
    ///
    /// - Throws: `WireFormatError`: `wrongRows`, `checksum`, `wrongTerm`, or what is wrong with its content.
    public mutating func add(_ row: LogRow) throws(WireFormatError) {
        let expected = end.index.next.rawValue
        guard row.index == expected, row.index <= state.end.index.rawValue else {
            throw .wrongRows(expected: .log(expected), found: .log(row.index))
        }
        guard row.chain == row.computedChain(after: end.chain) else { throw .checksum(row: .log(row.index)) }
        guard row.term > 0, row.term >= end.term.rawValue, row.term <= state.hardState.term.rawValue else {
            throw .wrongTerm(row: .log(row.index), term: row.term)
        }
        let entry = try row.entry()
        if case .membership(let membership) = entry.content { clusterID = membership.clusterID }
        entries.append(entry)
        end = LogEnd(after: row)
    }

    /// Runs the final checks and returns the store's content. Call it after all rows of the snapshot and the log have been added.
    ///
    /// - Throws: `WireFormatError`: `wrongRows` when rows are missing at the end, `checksum`, `wrongTerm` or `wrongCluster` when state row,
    ///   snapshot and log do not fit each other.
    public func finish() throws(WireFormatError) -> RecoveredState {
        guard end.index == state.end.index else { throw .wrongRows(expected: .log(end.index.next.rawValue), found: nil) }
        guard end == state.end else { throw .checksum(row: .state) }
        let found = try snapshot?.finish()
        if let found { try checkFit(of: found) }
        if let clusterID = clusterID ?? found?.membership.clusterID, clusterID != state.clusterID { throw .wrongCluster(row: .state) }
        let start = LogPosition(index: state.start.index, term: state.start.term)
        return RecoveredState(hardState: state.hardState, snapshot: found, start: start, entries: entries)
    }

    /// Checks that the snapshot's term equals the log's term at the snapshot's index, and does not exceed the stored term.
    private func checkFit(of snapshot: Snapshot) throws(WireFormatError) {
        let position = snapshot.position
        let distance = Int(position.index.rawValue - state.start.index.rawValue)
        let inLog = distance == 0 ? state.start.term : entries[distance - 1].term
        guard position.term == inLog, position.term <= state.hardState.term else {
            throw .wrongTerm(row: .snapshot(part: 0), term: position.term.rawValue)
        }
    }
}
