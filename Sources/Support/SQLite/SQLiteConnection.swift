import CSQLite

/// An open database file, for one thread at a time.
///
///     let db = try SQLiteConnection(path: file)
///     try db.transaction(.write) { try db.run("INSERT INTO log VALUES (?)", [.integer(7)]) }
///     let last = try db.value("SELECT max(number) FROM log")?.integer
///     try db.close()
///
/// Every call may block on disk I/O. A call that meets another connection's lock fails at once instead of waiting.
@safe public final class SQLiteConnection {
    /// SQLite's connection handle; nil after `close`.
    private var handle: OpaquePointer?
    /// The cache of compiled statements, by their SQL. A statement is removed from it while it runs.
    private var compiled: [String: Statement] = [:]
    private static let maximumCompiled: Int = 32

    public enum Access: Sendable {
        case read, write
    }

    /// The version of the loaded SQLite library, such as "3.40.1".
    public static var libraryVersion: String { unsafe String(cString: sqlite3_libversion()) }

    /// Opens a file and reads its schema. With `.write`, it creates a missing file, and rolls back what a killed process left half done.
    ///
    /// - Parameter settings: pragmas without the word `PRAGMA`, which take effect before the schema is read.
    public init(path: String, access: Access = .write, settings: [String] = []) throws(SQLiteError) {
        let flags = access == .read ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
        // A failed call leaves a handle too, which `deinit` closes.
        try check(unsafe sqlite3_open_v2(path, &handle, flags | SQLITE_OPEN_NOMUTEX, nil))
        unsafe quorum_sqlite_strict_quotes(handle)
        for setting in settings { try run(script: "PRAGMA \(setting)") }
        // Force SQLite to read the schema, because opening the file reads nothing.
        try run(script: "SELECT * FROM sqlite_master LIMIT 1")
    }

    deinit {
        compiled.removeAll()
        unsafe sqlite3_close_v2(handle)
    }

    /// Commits all that `body` did, or rolls it back and throws the first error. `.write` takes its lock before `body` runs.
    public func transaction<Value>(_ access: Access, _ body: () throws -> Value) throws -> Value {
        try run(access == .write ? "BEGIN IMMEDIATE" : "BEGIN", [])
        do {
            let value = try body()
            try run("COMMIT", [])
            return value
        } catch {
            // After an I/O error, SQLite may have rolled back by itself. If the rollback fails, the next opening finishes it.
            if unsafe handle != nil && sqlite3_get_autocommit(handle) == 0 { unsafe sqlite3_exec(handle, "ROLLBACK", nil, nil, nil) }
            throw error
        }
    }

    /// Runs any number of statements without parameters, and compiles them each time.
    public func run(script: String) throws(SQLiteError) { try check(unsafe sqlite3_exec(try openHandle(), script, nil, nil, nil)) }

    /// Runs one statement, with one argument for each `?`.
    public func run(_ sql: String, _ arguments: [SQLiteValue]) throws { try forEachRow(sql, arguments) { _ in } }

    /// The first column of the first row; nil without a row.
    public func value(_ sql: String) throws -> SQLiteValue? { try withStatement(sql, []) { try $0.nextRow()?.first } }

    public func rows(_ sql: String, _ arguments: [SQLiteValue] = []) throws -> [[SQLiteValue]] {
        var rows: [[SQLiteValue]] = []
        try forEachRow(sql, arguments) { rows.append($0) }
        return rows
    }

    /// Calls `body` for each result row, with only one row in memory at a time.
    public func forEachRow(_ sql: String, _ arguments: [SQLiteValue] = [], _ body: ([SQLiteValue]) throws -> Void) throws {
        try withStatement(sql, arguments) { statement in
            while let row = try statement.nextRow() { try body(row) }
        }
    }

    /// Closes the file and releases its locks. Closing again does nothing, and any other call then fails with the cause `.closed`.
    public func close() throws(SQLiteError) {
        compiled.removeAll()
        try check(unsafe sqlite3_close(handle))
        unsafe handle = nil
    }

    private func withStatement<Value>(_ sql: String, _ arguments: [SQLiteValue], _ body: (Statement) throws -> Value) throws -> Value {
        // Take the statement out of the cache while it runs, so that `body` may run the same SQL.
        let statement = try unsafe compiled.removeValue(forKey: sql) ?? Statement(sql, connection: openHandle())
        defer {
            statement.reset()
            if compiled.count < Self.maximumCompiled { compiled[sql] = statement }
        }
        try statement.bind(arguments)
        return try body(statement)
    }

    private func openHandle() throws(SQLiteError) -> OpaquePointer {
        guard let open = unsafe handle else { throw SQLiteError(code: SQLITE_MISUSE, description: "the connection is closed") }
        return unsafe open
    }

    private func check(_ code: Int32) throws(SQLiteError) { try unsafe SQLiteError.check(code, of: handle) }
}
