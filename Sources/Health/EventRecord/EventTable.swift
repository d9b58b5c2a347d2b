import FoundationEssentials
import SQLite

/// The record's open database. Every call may wait for the disk.
struct EventTable {
    private let database: SQLiteConnection

    /// A row that SQLite returns, and that is no event.
    struct Damage: Error, CustomStringConvertible {
        let description: String = "a row is damaged"
    }

    /// Unlike the store, the record may lose its last seconds. So it has a write-ahead log, whose commits cost Raft's disk no sync. With an
    /// exclusive lock SQLite maps no file, which would kill the process at an I/O error.
    private static let settings: [String] = [
        "locking_mode=EXCLUSIVE", "auto_vacuum=FULL", "journal_mode=WAL", "synchronous=NORMAL", "wal_autocheckpoint=64",
        "journal_size_limit=262144", "cache_size=-256", "cell_size_check=ON",
    ]
    private static let schema: String = """
        CREATE TABLE IF NOT EXISTS events (
            at INTEGER NOT NULL, owner TEXT NOT NULL, bytes INTEGER NOT NULL, event TEXT NOT NULL, response TEXT, subjects TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS events_by_time ON events (at);
        CREATE INDEX IF NOT EXISTS events_by_owner ON events (owner, at, bytes);
        """
    /// Small transactions keep the write-ahead log small.
    private static let rowsPerDeletion: Int = 32
    /// A longer search ends with what it has, and says where to go on.
    private static let searchTime: Duration = .milliseconds(700)

    init(path: String) throws {
        database = try SQLiteConnection(path: path, settings: Self.settings)
        try database.run(script: Self.schema)
    }

    func append(_ rows: ArraySlice<EventRow>) throws {
        let encoder: JSONEncoder = JSONEncoder()
        try database.transaction(.write) {
            for row in rows {
                let event: String = String(decoding: try encoder.encode(row.event), as: UTF8.self)
                let response: String? = row.event.response?.joined(separator: "\n")
                let bytes: Int = [event, response ?? "", row.subjects, row.owner].reduce(0) { $0 + $1.utf8.count }
                try database.run(
                    "INSERT INTO events (at, owner, bytes, event, response, subjects) VALUES (?, ?, ?, ?, ?, ?)",
                    [
                        .integer(row.event.at), .text(row.owner), .integer(Int64(bytes)), .text(event), response.map { .text($0) } ?? .null,
                        .text(row.subjects),
                    ])
            }
        }
    }

    // MARK: Reading

    /// - Parameter names: as `EventQuery.names`.
    func page(_ query: EventQuery, names: Set<String>?) throws -> EventPage {
        struct Enough: Error {}
        let (decoder, deadline): (JSONDecoder, ContinuousClock.Instant) = (JSONDecoder(), .now + Self.searchTime)
        let (sql, arguments): (String, [SQLiteValue]) = Self.selection(query, names: names)
        var (page, previous): (EventPage, Int64?) = (EventPage(), nil)
        do {
            try database.forEachRow(sql, arguments) { row in
                guard let at = row[1].integer, let owner = row[2].text else { throw Damage() }
                if let previous, at < previous, ContinuousClock.now > deadline { page.older = previous }
                guard page.older == nil, page.events.count <= EventPage.maximumEvents else { throw Enough() }
                previous = at
                if let event = try event(row[0], owner: owner, names: names, decoder) { page.events.append(event) }
            }
        } catch is Enough {}
        page.cut(to: EventPage.maximumEvents)
        return page
    }

    private static let gapOwner: String = EventRow.sharedPrefix + RecordedEvent.Kind.gap.rawValue

    private static func selection(_ query: EventQuery, names: Set<String>?) -> (sql: String, arguments: [SQLiteValue]) {
        let (order, period): (String, [SQLiteValue]) = ("ORDER BY 2 DESC, 1 DESC", [.integer(query.since), .integer(query.until)])
        func rows(by index: String) -> String { "SELECT rowid, at, owner FROM events INDEXED BY \(index) WHERE at >= ?1 AND at < ?2" }
        guard names?.count == 1, let name = names?.first else { return ("\(rows(by: "events_by_time")) \(order)", period) }
        // A large row is searched only once, when it is read.
        let sql: String = """
            \(rows(by: "events_by_owner")) AND owner IN (?3, ?4) UNION
            \(rows(by: "events_by_owner")) AND owner > char(9) AND owner < char(10)
            AND (bytes > 8192 OR instr(CAST(subjects AS BLOB), ?5)) \(order)
            """
        return (sql, period + [.text(name), .text(gapOwner), .blob(Array("\n\(name)\t".utf8))])
    }

    /// A row as far as it is about these names; nil if it is about none of them.
    private func event(_ id: SQLiteValue, owner: String, names: Set<String>?, _ decoder: JSONDecoder) throws -> RecordedEvent? {
        var matches: [(name: String, detail: String)] = []
        if let names, owner != Self.gapOwner, !names.contains(owner) {
            if owner.hasPrefix(EventRow.sharedPrefix) { matches = try subjects(of: id, among: names) }
            if matches.isEmpty { return nil }
        }
        guard let row = try database.rows("SELECT event, response FROM events WHERE rowid = ?", [id]).first, let text = row[0].text else {
            throw Damage()
        }
        var event: RecordedEvent
        do { event = try decoder.decode(RecordedEvent.self, from: Data(text.utf8)) } catch { throw Damage() }
        guard event.isPlausible else { throw Damage() }
        event.response = row[1].text?.split(separator: "\n", omittingEmptySubsequences: false).map { String($0) }
        if !matches.isEmpty {
            (event.subjects, event.count) = (Array(matches.map(\.name).sorted().prefix(RecordedEvent.maximumNames)), matches.count)
        }
        if matches.count == 1 { event.detail += matches[0].detail }
        return event
    }

    private func subjects(of id: SQLiteValue, among names: Set<String>) throws -> [(name: String, detail: String)] {
        // SQLite finds one name among thousands much faster than splitting them all would.
        let only: String? = names.count == 1 ? names.first : nil
        let sql: String = """
            SELECT CAST(substr(CAST(subjects AS BLOB), instr(CAST(subjects AS BLOB), CAST(? AS BLOB)), ?) AS TEXT)
            FROM events WHERE rowid = ?
            """
        let length: Int = only.map { $0.utf8.count + 2_500 } ?? 1 << 30
        let text: String =
            try database.rows(sql, [.text(only.map { "\n\($0)\t" } ?? "\n"), .integer(Int64(length)), id]).first?[0].text ?? ""
        return text.utf8.split(separator: UInt8(ascii: "\n")).prefix(only == nil ? .max : 1).compactMap { line in
            let name: String = String(decoding: line.prefix { $0 != UInt8(ascii: "\t") }, as: UTF8.self)
            return names.contains(name) ? (name, String(decoding: line.dropFirst(name.utf8.count + 1), as: UTF8.self)) : nil
        }
    }

    // MARK: Making room

    func expire(before time: Int64) throws {
        while try deleteSome("at < ?", [.integer(time)], bytes: .max) > 0 {}
    }

    /// Deletes the oldest events of those owners that have most, so that a noisy target pushes out only its own past.
    func shrink(toBytes limit: Int64) throws {
        while try fileBytes() > limit {
            let shares: [(owner: SQLiteValue, bytes: Int64)] =
                try database.rows("SELECT owner, sum(bytes) FROM events GROUP BY owner ORDER BY 2 DESC").map { ($0[0], Self.size($0[1])) }
            // A twentieth at a time, so that the sums above are rarely needed.
            let goal: Int64 = shares.reduce(0) { $0 + $1.bytes } / 20 + 1
            let level: Int64 = Self.level(of: shares.map(\.bytes), freeing: goal)
            var freed: Int64 = 0
            for share in shares where freed < goal {
                var excess: Int64 = share.bytes - level
                while excess > 0, case let step = try deleteSome("owner = ?", [share.owner], bytes: excess), step > 0 {
                    (excess, freed) = (excess - step, freed + step)
                }
            }
            if freed == 0 { return }
        }
    }

    /// The size to which the largest shares have to be cut.
    ///
    /// - Parameter shares: descending.
    private static func level(of shares: [Int64], freeing goal: Int64) -> Int64 {
        var sum: Int64 = 0
        for (position, next) in (shares.dropFirst() + [0]).enumerated() where position < shares.count {
            sum += shares[position]
            let level: Int64 = (sum - goal) / Int64(position + 1)
            if level >= next { return level }
        }
        return 0
    }

    /// Deletes the oldest few rows that meet a condition, and stops early at so many bytes. Returns their bytes.
    private func deleteSome(_ condition: String, _ arguments: [SQLiteValue], bytes: Int64) throws -> Int64 {
        let sql: String = "SELECT rowid, bytes FROM events WHERE \(condition) ORDER BY at LIMIT \(Self.rowsPerDeletion)"
        let rows: [[SQLiteValue]] = try database.rows(sql, arguments)
        guard !rows.isEmpty else { return 0 }
        return try database.transaction(.write) {
            var freed: Int64 = 0
            for row in rows where freed < min(bytes, 128 << 10) {
                try database.run("DELETE FROM events WHERE rowid = ?", [row[0]])
                // An index that lists a missing row would keep the caller's loop going.
                guard try database.value("SELECT changes()") == .integer(1) else { throw Damage() }
                freed += Self.size(row[1])
            }
            return freed
        }
    }

    private func fileBytes() throws -> Int64 {
        try (database.value("PRAGMA page_count")?.integer ?? 0) * (database.value("PRAGMA page_size")?.integer ?? 0)
    }

    private static func size(_ value: SQLiteValue) -> Int64 { min(max(1, value.integer ?? 1), 1 << 36) }
}
