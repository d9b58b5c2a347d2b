import FoundationEssentials
import Glibc
import JSONText
import SQLite

/// The record's open database. Every call may wait for the disk.
final class EventTable {
    let database: SQLiteConnection
    let pageBytes: Int64
    /// Whether the database was empty when it was opened.
    let isNew: Bool
    /// Whether SQLite has dropped the end of a damaged write-ahead log, which it does without an error.
    let hasLostWrites: Bool
    /// The rows that are deleted next when space is needed.
    var evicted: ArraySlice<Doomed> = []
    /// The rows that were appended with a `RecordedEvent.bootTime`.
    var provisional: [ProvisionalRows] = []
    /// The mark `agreed` as an earlier process has left it. A record of version 2.0 has none.
    private(set) var agreedBeforeOpening: Int64?
    private let logPath: String

    /// The keys of the table `marks`, in which the record stores values about itself. Do not rename a case, because its raw value is in the
    /// file.
    enum Mark: String {
        /// The last log index whose events are recorded. See `ViewStory.toldThrough`.
        case told
        /// The wall-clock time of the last write, and when the last day begins for which `RecordFile` distrusts a clock that has jumped.
        case written, jumped
        /// The time of the last write at which a majority of the clocks agreed.
        case agreed
        /// The time up to which events were deleted because of their age (`expired`), or for lack of space (`thinned`).
        case expired, thinned
    }

    /// SQLite has returned a row that is not a valid event.
    struct Damage: Error, CustomStringConvertible {
        let description: String = "a row is damaged"
    }

    /// Unlike the store, the record can afford to lose its last seconds in a crash. So it uses a write-ahead log, whose commits do not sync
    /// the disk that Raft also uses. The exclusive lock keeps SQLite from memory-mapping the index of the write-ahead log. An I/O error in
    /// a mapped file would kill the process.
    private static let settings: [String] = [
        "locking_mode=EXCLUSIVE", "auto_vacuum=FULL", "journal_mode=WAL", "synchronous=NORMAL", "wal_autocheckpoint=0",
        "cache_size=-256", "cell_size_check=ON",
    ]
    /// The triggers keep `marks` and `renames` consistent with `events`, which is the only table of an old record.
    private static let schema: String = """
        CREATE TABLE IF NOT EXISTS events (
            at INTEGER NOT NULL, owner TEXT NOT NULL, bytes INTEGER NOT NULL, event TEXT NOT NULL, response TEXT, subjects TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS events_by_time ON events (at);
        CREATE INDEX IF NOT EXISTS events_by_owner ON events (owner, at, bytes);
        CREATE TABLE IF NOT EXISTS marks (name TEXT PRIMARY KEY, value INTEGER NOT NULL) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS renames (event INTEGER NOT NULL, at INTEGER NOT NULL, name TEXT NOT NULL, former TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS renames_by_event ON renames (event);
        CREATE INDEX IF NOT EXISTS renames_by_name ON renames (name);
        CREATE TRIGGER IF NOT EXISTS event_added AFTER INSERT ON events BEGIN DELETE FROM marks WHERE name = 'told'; END;
        CREATE TRIGGER IF NOT EXISTS event_deleted AFTER DELETE ON events BEGIN DELETE FROM renames WHERE event = old.rowid; END;
        """
    private static let maximumLogBytes: Int64 = 256 << 10
    /// A query with at most this many names looks up each name separately.
    private static let fewNames: Int = 8
    /// The time limit of a search. A longer search returns what it has found, and says where to continue.
    private static let searchTime: Duration = .milliseconds(700)

    init(path: String) throws {
        logPath = path + "-wal"
        let foundBytes: Int64 = Self.size(of: logPath)
        database = try SQLiteConnection(path: path, settings: Self.settings)
        pageBytes = try database.value("PRAGMA page_size")?.integer ?? 0
        // `checkpoint()` truncates the write-ahead log, so the file should hold nothing but valid frames. If it is larger than those
        // frames, SQLite has dropped a damaged end. The file has a header of 32 bytes, and each frame has a header of 24.
        let frames: Int64 = try database.rows("PRAGMA wal_checkpoint(PASSIVE)").first?[1].integer ?? 0
        hasLostWrites = foundBytes > 32 + max(0, frames) * (24 + pageBytes)
        isNew = try database.value("SELECT 1 FROM sqlite_master") == nil
        try checkpoint()
        try write { try database.run(script: Self.schema) }
        agreedBeforeOpening = try value(of: .agreed)
    }

    /// The size of the write-ahead log, which holds the writes since the last checkpoint.
    var logBytes: Int64 { Self.size(of: logPath) }

    func checkpoint() throws { try database.run(script: "PRAGMA wal_checkpoint(TRUNCATE)") }

    /// Runs `body` in one write transaction.
    func write<Value>(_ body: () throws -> Value) throws -> Value {
        let value: Value = try database.transaction(.write, body)
        if logBytes > Self.maximumLogBytes { try checkpoint() }
        return value
    }

    func value(of mark: Mark) throws -> Int64? {
        try database.rows("SELECT value FROM marks WHERE name = ?", [.text(mark.rawValue)]).first?[0].integer?.plausible
    }

    func set(_ mark: Mark, to value: Int64) throws {
        try database.run("INSERT OR REPLACE INTO marks VALUES (?, ?)", [.text(mark.rawValue), .integer(value)])
    }

    func newestTime() throws -> Int64? { try database.value("SELECT max(at) FROM events")?.integer?.plausible }

    func append(_ rows: ArraySlice<EventRow>, told: Int64?, now: Int64, isAgreed: Bool) throws {
        try write {
            for row in rows {
                let event: String = String(decoding: try JSONText.encode(row.event), as: UTF8.self)
                let response: String? = row.event.response?.joined(separator: "\n")
                let texts: [String] = [event, response ?? "", row.subjects, row.owner] + row.renames.flatMap { [$0.name, $0.former] }
                let bytes: Int = texts.reduce(0) { $0 + $1.utf8.count }
                try database.run(
                    "INSERT INTO events (at, owner, bytes, event, response, subjects) VALUES (?, ?, ?, ?, ?, ?)",
                    [
                        .integer(row.event.at), .text(row.owner), .integer(Int64(bytes)), .text(event), response.map { .text($0) } ?? .null,
                        .text(row.subjects),
                    ])
                if let bootTime = row.event.bootTime { try noteLastRow(bootTime: bootTime) }
                for (name, former) in row.renames {
                    try database.run(
                        "INSERT INTO renames SELECT max(rowid), ?, ?, ? FROM events", [.integer(row.event.at), .text(name), .text(former)])
                }
            }
            try set(.written, to: now)
            if isAgreed { try set(.agreed, to: now) }
            if let told { try set(.told, to: told) }
        }
    }

    private static func size(of path: String) -> Int64 {
        var found: stat = stat()
        return unsafe stat(path, &found) == 0 ? Int64(found.st_size) : 0
    }

    // MARK: Reading

    func renames(to name: String) throws -> [(former: String, at: Int64)] {
        try database.rows("SELECT former, at FROM renames WHERE name = ?", [.text(name)]).map { ($0[0].text ?? "", $0[1].integer ?? 0) }
    }

    /// - Parameter lineage: the names whose events are wanted, or nil for all events.
    func page(_ query: EventQuery, of lineage: Lineage?) throws -> EventPage {
        struct Enough: Error {}
        let decoder: JSONDecoder = JSONDecoder()
        let deadline: ContinuousClock.Instant = .now + Self.searchTime
        let (sql, arguments): (String, [SQLiteValue]) = Self.selection(query, of: lineage)
        var page: EventPage = EventPage()
        var previous: Int64? = nil
        do {
            try database.forEachRow(sql, arguments) { row in
                guard let at = row[1].integer, let owner = row[2].text else { throw Damage() }
                if let previous, at < previous, ContinuousClock.now > deadline { page.older = previous }
                guard page.older == nil, page.events.count <= EventPage.maximumEvents else { throw Enough() }
                previous = at
                if let event = try event(row[0], owner: owner, of: lineage, decoder) { page.events.append(event) }
            }
        } catch is Enough {}
        page.cut(to: EventPage.maximumEvents)
        let starts: [Int64?] = [try database.value("SELECT min(at) FROM events")?.integer?.plausible, try value(of: .expired)]
        page.begins = starts.compactMap(\.self).min().flatMap { $0 > query.since ? $0 : nil }
        page.thinned = try value(of: .thinned).flatMap { $0 >= max(query.since, starts[1] ?? 0) ? $0 : nil }
        return page
    }

    private static let gapOwner: String = EventRow.sharedPrefix + RecordedEvent.Kind.gap.rawValue

    private static func selection(_ query: EventQuery, of lineage: Lineage?) -> (sql: String, arguments: [SQLiteValue]) {
        let order: String = "ORDER BY 2 DESC, 1 DESC"
        let period: [SQLiteValue] = [.integer(query.since), .integer(query.until)]
        func rows(by index: String) -> String { "SELECT rowid, at, owner FROM events INDEXED BY \(index) WHERE at >= ?1 AND at < ?2" }
        guard let names = lineage?.ends.keys, (1...fewNames).contains(names.count) else {
            return ("\(rows(by: "events_by_time")) \(order)", period)
        }
        let places: [String] = (0..<names.count).map { "?\($0 + 4)" }
        let searches: [String] = places.map { "instr(CAST(subjects AS BLOB), CAST(char(10) || \($0) || char(9) AS BLOB))" }
        // Select every large shared row without searching its subjects for the names. `event(_:owner:of:_:)` searches them anyway.
        let sql: String = """
            \(rows(by: "events_by_owner")) AND owner IN (?3, \(places.joined(separator: ", "))) UNION
            \(rows(by: "events_by_owner")) AND owner > char(9) AND owner < char(10)
            AND (bytes > 8192 OR \(searches.joined(separator: " OR "))) \(order)
            """
        return (sql, period + ([gapOwner] + names).map(SQLiteValue.text))
    }

    /// Reads a row's event, reduced to the subjects in `lineage`. Nil if the row is about none of them.
    private func event(_ id: SQLiteValue, owner: String, of lineage: Lineage?, _ decoder: JSONDecoder) throws -> RecordedEvent? {
        var matches: [(name: String, detail: String)] = []
        let lineage: Lineage? = owner == Self.gapOwner ? nil : lineage
        if let names = lineage?.ends {
            if names[owner] != nil { matches = [(owner, "")] }
            if owner.hasPrefix(EventRow.sharedPrefix) {
                // For a few names, let SQLite search for each one. That is much faster than splitting a list of thousands of subjects.
                let searches: [String?] = names.count <= Self.fewNames ? names.keys.map { $0 } : [nil]
                matches = try searches.flatMap { try subjects(of: id, only: $0, among: names) }
            }
            if matches.isEmpty { return nil }
        }
        guard let row = try database.rows("SELECT event, response FROM events WHERE rowid = ?", [id]).first, let text = row[0].text else {
            throw Damage()
        }
        var event: RecordedEvent
        do { event = try decoder.decode(RecordedEvent.self, from: Data(text.utf8)) } catch { throw Damage() }
        guard event.isPlausible else { throw Damage() }
        event.response = row[1].text?.split(separator: "\n", omittingEmptySubsequences: false).map { String($0) }
        if let lineage {
            matches.removeAll { !lineage.includes(event, of: $0.name) }
            if matches.isEmpty { return nil }
            event.subjects = Array(matches.map(\.name).sorted().prefix(RecordedEvent.maximumNames))
            event.count = matches.count
        }
        if matches.count == 1 { event.detail += matches[0].detail }
        return event
    }

    private func subjects(of id: SQLiteValue, only: String?, among names: [String: Int64]) throws -> [(name: String, detail: String)] {
        let sql: String = """
            SELECT CAST(substr(CAST(subjects AS BLOB), instr(CAST(subjects AS BLOB), CAST(? AS BLOB)), ?) AS TEXT)
            FROM events WHERE rowid = ?
            """
        let length: Int = only.map { $0.utf8.count + 2_500 } ?? 1 << 30
        let text: String =
            try database.rows(sql, [.text(only.map { "\n\($0)\t" } ?? "\n"), .integer(Int64(length)), id]).first?[0].text ?? ""
        return text.utf8.split(separator: UInt8(ascii: "\n")).prefix(only == nil ? .max : 1).compactMap { line in
            let name: String = String(decoding: line.prefix { $0 != UInt8(ascii: "\t") }, as: UTF8.self)
            return names[name] != nil && name == only ?? name
                ? (name, String(decoding: line.dropFirst(name.utf8.count + 1), as: UTF8.self)) : nil
        }
    }
}
