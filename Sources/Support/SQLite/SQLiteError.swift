import CSQLite

/// A call that SQLite refused or could not finish.
public struct SQLiteError: Error, CustomStringConvertible {
    public let cause: Cause
    /// SQLite's error message. It may have several lines, and may quote a damaged file.
    public let description: String

    public enum Cause: Sendable {
        /// Another connection holds a lock.
        case locked
        /// The connection was used after `close`.
        case closed
        case diskFull
        /// An I/O error, a missing file or permission, or no memory. The file's content may be intact.
        case system
        /// Any other error, such as a damaged file, or a statement that does not match the file's schema.
        case content
    }

    init(code: Int32, description: String) {
        self.description = description
        // The higher bits of an extended code only add detail.
        switch code & 0xff {
        case SQLITE_BUSY, SQLITE_LOCKED: cause = .locked
        case SQLITE_MISUSE: cause = .closed
        case SQLITE_FULL: cause = .diskFull
        case SQLITE_IOERR, SQLITE_READONLY, SQLITE_PERM, SQLITE_CANTOPEN, SQLITE_NOMEM, SQLITE_AUTH: cause = .system
        default: cause = .content
        }
    }

    /// Throws unless `code` is `SQLITE_OK`. Check right after each SQLite call, because the connection's next call replaces the error
    /// message.
    static func check(_ code: Int32, of connection: OpaquePointer?) throws(SQLiteError) {
        guard code != SQLITE_OK else { return }
        throw SQLiteError(code: code, description: unsafe String(cString: sqlite3_errmsg(connection)))
    }
}
