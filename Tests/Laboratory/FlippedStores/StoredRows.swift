import SQLite

/// What a store that nobody has open holds, as SQLite reads it, whatever the program makes of it.
///
/// A transaction that a killed process left half done is rolled back by reading: read copies.
struct StoredRows: Sendable {
    /// By index, ascending.
    let log: [LogRow]
    /// The parts of the snapshot, in their order; empty without one.
    let snapshot: [[SQLiteValue]]

    /// A row of the log; no two rows of different contents are equal.
    struct LogRow: Equatable, Sendable {
        let index: Int64
        let columns: [SQLiteValue]
    }

    /// - Throws: SQLite's error.
    init(of folder: String) throws {
        let db = try SQLiteConnection(path: folder + "/quorum.sqlite")
        (log, snapshot) = try db.transaction(.read) {
            let rows = try db.rows("SELECT log_index, term, kind, content, chain FROM log ORDER BY log_index")
            let parts = try db.rows("SELECT content FROM snapshot ORDER BY part")
            // The index is the row ID, so it is always an integer.
            return (rows.map { LogRow(index: $0[0].integer ?? 0, columns: $0) }, parts)
        }
        try db.close()
    }

    /// The highest index; 0 of an empty log.
    var lastIndex: Int { Int(log.last?.index ?? 0) }

    /// What of the other store's snapshot and log is not here as it is there, in words; nil when all of it is.
    func lacks(_ other: StoredRows) -> String? {
        guard snapshot == other.snapshot else { return "holds another snapshot" }
        let level = zip(log, other.log).prefix { $0 == $1 }.count
        guard level < other.log.count else { return nil }
        let missing = other.log[level].index
        return log.count > level ? "holds another entry \(missing)" : "holds no entry \(missing), of \(other.lastIndex)"
    }
}
