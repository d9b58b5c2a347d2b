import SQLite

extension EventTable {
    /// A row that is to be deleted.
    struct Doomed {
        let id: Int64
        let at: Int64
        let bytes: Int64
    }

    /// Small transactions keep the write-ahead log small.
    private static let rowsPerDeletion: Int = 32
    private static let bytesPerDeletion: Int64 = 128 << 10

    func expire(before time: Int64) throws {
        let sql: String = "SELECT rowid, at, bytes FROM events WHERE at < ? ORDER BY at LIMIT \(Self.rowsPerDeletion)"
        while case var rows = try database.rows(sql, [.integer(time)]).map(Self.doomed(_:))[...], !rows.isEmpty {
            // If none of the selected rows could be deleted, the file is damaged. Without this check, an index that lists a missing row
            // would keep this loop going for ever.
            guard try deleteSome(&rows, raising: .expired, to: time) else { throw Damage() }
        }
    }

    /// Deletes rows until the file is within `limit`. If an `Eviction` has chosen more rows than that takes, the rest stay in `evicted`,
    /// and the next call deletes them first.
    func shrink(toBytes limit: Int64, now: Int64) throws {
        while case let size = try fileBytes(), size > limit {
            let isFresh: Bool = evicted.isEmpty
            if isFresh { evicted = try evict(excess: 1 - Double(limit) / Double(size), now: now)[...] }
            if evicted.isEmpty { return }
            // Treat missing rows as damage only if they were chosen just now. Rows that an earlier call chose may have expired since.
            guard try deleteSome(&evicted, raising: .thinned, to: nil) || !isFresh else { throw Damage() }
        }
    }

    private func evict(excess: Double, now: Int64) throws -> [Doomed] {
        // Each pattern includes its quotes, so it matches only a whole JSON string, such as the event's kind. Quotes inside a text are
        // escaped.
        let sql: String = """
            SELECT rowid, at, bytes, owner, instr(event, '"probe_failed"') OR instr(event, '"probe_succeeded"') OR instr(event, '"flapping"')
                OR instr(event, '"address_failed"') OR instr(event, '"address_succeeded"'),
                instr(event, '"command"') > 0
            FROM events ORDER BY rowid
            """
        func forEachRow(_ body: (Doomed, Eviction.Row) -> Void) throws {
            try database.forEachRow(sql) { values in
                let row: Doomed = try Self.doomed(values)
                let isProbe: Bool = values[4].integer == 1
                let isRecent: Bool = row.at > now - Eviction.recentMilliseconds
                body(
                    row,
                    Eviction.Row(
                        owner: values[3].text ?? "", bytes: row.bytes, isProbe: isProbe, isCommand: values[5].integer == 1,
                        isRecent: isRecent))
            }
        }
        var eviction: Eviction = Eviction()
        var rows: [Doomed] = []
        try forEachRow { eviction.count($1) }
        eviction.decide(excess: excess)
        try forEachRow { if eviction.takes($1) { rows.append($0) } }
        return rows
    }

    /// Deletes the first few of `rows`. Then advances the stored time `mark` to `time`, or to the time of the newest deleted row if `time`
    /// is nil.
    ///
    /// - Returns: whether any of these rows existed.
    private func deleteSome(_ rows: inout ArraySlice<Doomed>, raising mark: Mark, to time: Int64?) throws -> Bool {
        try write {
            var freed: Int64 = 0
            var latest: Int64 = try value(of: mark) ?? 0
            for _ in 0..<Self.rowsPerDeletion where freed < Self.bytesPerDeletion {
                guard let row = rows.popFirst() else { break }
                try database.run("DELETE FROM events WHERE rowid = ? AND at = ?", [.integer(row.id), .integer(row.at)])
                if try database.value("SELECT changes()") == .integer(1) { freed += row.bytes }
                latest = max(latest, time ?? row.at)
            }
            if freed > 0 { try set(mark, to: latest) }
            return freed > 0
        }
    }

    private func fileBytes() throws -> Int64 { try (database.value("PRAGMA page_count")?.integer ?? 0) * pageBytes }

    private static func doomed(_ values: [SQLiteValue]) throws -> Doomed {
        guard let id = values[0].integer, let at = values[1].integer else { throw Damage() }
        return Doomed(id: id, at: at, bytes: min(max(1, values[2].integer ?? 1), 1 << 36))
    }
}
