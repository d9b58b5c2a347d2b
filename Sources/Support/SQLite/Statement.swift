import CSQLite

/// A compiled statement. Its connection cannot close while it lives.
@safe final class Statement {
    private var handle: OpaquePointer?

    init(_ sql: String, connection: OpaquePointer) throws(SQLiteError) {
        try unsafe SQLiteError.check(sqlite3_prepare_v2(connection, sql, -1, &handle, nil), of: connection)
    }

    deinit { unsafe sqlite3_finalize(handle) }

    func bind(_ arguments: [SQLiteValue]) throws(SQLiteError) {
        // SQLite would take a missing argument for NULL.
        let count = unsafe sqlite3_bind_parameter_count(handle)
        precondition(arguments.count == count, "a statement needs one argument for each parameter")
        for (position, argument) in zip(Int32(1)..., arguments) { try check(bind(argument, at: position)) }
    }

    /// Returns the next result row, or nil when the statement has finished.
    func nextRow() throws(SQLiteError) -> [SQLiteValue]? {
        let code = unsafe sqlite3_step(handle)
        guard code == SQLITE_ROW else {
            if code != SQLITE_DONE { try check(code) }
            return nil
        }
        let count = unsafe sqlite3_column_count(handle)
        return (0..<count).map(value)
    }

    /// Releases the statement's locks, and its copies of the arguments.
    func reset() {
        unsafe sqlite3_reset(handle)
        unsafe sqlite3_clear_bindings(handle)
    }

    private func bind(_ value: SQLiteValue, at position: Int32) -> Int32 {
        switch value {
        case .null: unsafe sqlite3_bind_null(handle, position)
        case .integer(let number): unsafe sqlite3_bind_int64(handle, position, number)
        case .real(let number): unsafe sqlite3_bind_double(handle, position, number)
        case .text(let text):
            unsafe sqlite3_bind_text64(handle, position, text, UInt64(text.utf8.count), quorum_sqlite_transient(), UInt8(SQLITE_UTF8))
        // An empty array may have a null pointer, which would bind NULL.
        case .blob([]): unsafe sqlite3_bind_zeroblob(handle, position, 0)
        case .blob(let bytes): unsafe sqlite3_bind_blob64(handle, position, bytes, UInt64(bytes.count), quorum_sqlite_transient())
        }
    }

    private func value(_ column: Int32) -> SQLiteValue {
        switch unsafe sqlite3_column_type(handle, column) {
        case SQLITE_INTEGER: .integer(unsafe sqlite3_column_int64(handle, column))
        case SQLITE_FLOAT: .real(unsafe sqlite3_column_double(handle, column))
        case SQLITE_TEXT: .text(String(decoding: unsafe bytes(column, at: sqlite3_column_text(handle, column)), as: UTF8.self))
        case SQLITE_BLOB: .blob(unsafe bytes(column, at: sqlite3_column_blob(handle, column)))
        default: .null
        }
    }

    /// Copies a column's bytes. The pointer must be fetched before the length, because fetching the pointer may make SQLite convert a text.
    private func bytes(_ column: Int32, at start: UnsafeRawPointer?) -> [UInt8] {
        guard unsafe start != nil else { return [] }
        return unsafe [UInt8](UnsafeRawBufferPointer(start: start, count: Int(sqlite3_column_bytes(handle, column))))
    }

    private func check(_ code: Int32) throws(SQLiteError) { try unsafe SQLiteError.check(code, of: sqlite3_db_handle(handle)) }
}
