import Foundation
import TestSupport
import Testing

@testable import SQLite

/// `FaultyFileSystemTests` has the cases in which the disk fails.
@Suite struct SQLiteConnectionTests {
    private struct Refusal: Error {}

    @Test(arguments: [
        SQLiteValue.null, .integer(.min), .integer(.max), .real(0.5), .text(""), .text("7"), .text("ö\0b"), .blob([]), .blob([0, 255]),
    ])
    func `A value keeps its type and all its bytes`(value: SQLiteValue) throws {
        #expect(try SQLiteConnection(path: ":memory:").rows("SELECT ?", [value]) == [[value]])
    }

    @Test func `A transaction that throws is rolled back, and the next one works`() throws {
        try withTable { db, _ throws in
            #expect(throws: Refusal.self) {
                try db.transaction(.write) {
                    try db.run(script: "DELETE FROM t")
                    throw Refusal()
                }
            }
            #expect(try db.transaction(.read) { try db.rows("SELECT v FROM t").count } == 2)
        }
    }

    @Test func `The first error is reported when SQLite has rolled back by itself`() throws {
        try withTable { db, _ throws in
            let error = #expect(throws: SQLiteError.self) {
                try db.transaction(.write) { try db.run("INSERT OR ROLLBACK INTO t VALUES (?)", [.integer(1)]) }
            }
            #expect(error?.description == "UNIQUE constraint failed: t.v")
        }
    }

    @Test func `A commit that fails is reported and rolled back`() throws {
        try withTable { db, path throws in
            try SQLiteConnection(path: path).forEachRow("SELECT v FROM t") { _ in
                #expect(cause { try db.transaction(.write) { try db.run(script: "DELETE FROM t") } } == .locked)
            }
            #expect(try db.rows("SELECT v FROM t").count == 2)
        }
    }

    @Test func `A write transaction has its lock before its first statement`() throws {
        try withTable { db, path throws in
            let other = try SQLiteConnection(path: path)
            #expect(try db.transaction(.write) { cause { try other.run(script: "DELETE FROM t") } } == .locked)
        }
    }

    @Test func `No call waits for a lock`() throws {
        #expect(try SQLiteConnection(path: ":memory:").value("PRAGMA busy_timeout") == .integer(0))
    }

    @Test func `A statement that is left early holds no lock, and starts again`() throws {
        try withTable { db, path throws in
            #expect(try db.value("SELECT v FROM t") == .integer(1))
            #expect(cause { try SQLiteConnection(path: path).run(script: "INSERT INTO t VALUES (3)") } == nil)
            #expect(try db.value("SELECT v FROM t") == .integer(1))
        }
    }

    @Test(arguments: [true, false])
    func `Closing or dropping a connection unlocks the file, though statements were compiled`(closes: Bool) throws {
        try withTable { other, path in
            var db: SQLiteConnection? = try SQLiteConnection(path: path, settings: ["locking_mode = EXCLUSIVE"])
            try db?.run("INSERT INTO t VALUES (?)", [.integer(3)])
            #expect(cause { try other.rows("SELECT v FROM t") } == .locked)
            if closes { try db?.close() } else { db = nil }
            withExtendedLifetime(db) { #expect(cause { try other.rows("SELECT v FROM t") } == nil) }
        }
    }

    @Test func `A closed connection says so`() throws {
        let db = try SQLiteConnection(path: ":memory:")
        _ = try db.value("SELECT 1")
        try db.close()
        try db.close()
        #expect(cause { try db.value("SELECT 1") } == .closed)
        #expect(cause { try db.run(script: "SELECT 1") } == .closed)
        #expect(cause { try db.transaction(.write) {} } == .closed)
    }

    @Test func `Opening refuses a damaged schema`() throws {
        try withTable { db, path throws in
            try db.run(script: "PRAGMA writable_schema = ON; UPDATE sqlite_master SET sql = 'CREATE TABEL t (v)'")
            #expect(cause { try SQLiteConnection(path: path, access: .read) } == .content)
        }
    }

    @Test(arguments: [#"SELECT "w" FROM t"#, #"CREATE TABLE u (v CHECK (v != "w"))"#])
    func `An unknown name in double quotes is an error, not a text`(sql: String) throws {
        try withTable { db, _ in #expect(cause { try db.run(script: sql) } == .content) }
    }

    @Test func `A connection for reading creates and changes nothing`() throws {
        try withTable { _, path in
            #expect(cause { try SQLiteConnection(path: path + "2", access: .read) } == .system)
            #expect(cause { try SQLiteConnection(path: path, access: .read).run(script: "DELETE FROM t") } == .system)
        }
    }

    @Test func `An extended result code has the cause of its primary one`() {
        let (failedSync, busyRecovery): (Int32, Int32) = (1034, 261)
        #expect(SQLiteError(code: failedSync, description: "").cause == .system)
        #expect(SQLiteError(code: busyRecovery, description: "").cause == .locked)
    }

    private func withTable(_ body: (SQLiteConnection, _ path: String) throws -> Void) throws {
        try withTemporaryFolder { folder in
            let path = folder.path + "/db"
            let db = try SQLiteConnection(path: path, settings: ["synchronous = OFF"])
            try db.run(script: "CREATE TABLE t (v INTEGER PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
            try body(db, path)
        }
    }

    /// Nil when nothing is thrown.
    private func cause<Value>(_ body: () throws -> Value) -> SQLiteError.Cause? {
        do {
            _ = try body()
        } catch let error as SQLiteError {
            return error.cause
        } catch {
            Issue.record(error)
        }
        return nil
    }
}
