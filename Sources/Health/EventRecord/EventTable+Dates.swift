import ClusterHealth
import SQLite

extension EventTable {
    /// Consecutive rows that the same clock has dated.
    struct ProvisionalRows {
        var ids: ClosedRange<Int64>
        var bootTime: Int64
    }

    /// Small transactions keep the write-ahead log small.
    private static let rowsPerCorrection: Int64 = 100

    func noteLastRow(bootTime: Int64) throws {
        guard let id = try database.value("SELECT last_insert_rowid()")?.integer else { throw Damage() }
        if let last = provisional.last, last.ids.upperBound == id - 1, RecordedEvent.correction(from: last.bootTime, to: bootTime) == 0 {
            provisional[provisional.count - 1].ids = last.ids.lowerBound...id
        } else {
            provisional.append(ProvisionalRows(ids: id...id, bootTime: bootTime))
        }
    }

    /// Moves the `provisional` rows to the clock by which the machine booted at `bootTime`.
    ///
    /// - Returns: false if some rows have stayed, because that clock cannot be right.
    func correctDates(bootTime: Int64) throws -> Bool {
        var hasMovedAll: Bool = true
        for (index, rows) in provisional.enumerated() {
            let correction: Int64 = RecordedEvent.correction(from: rows.bootTime, to: bootTime)
            guard correction != 0 else { continue }
            if try wouldPrecedeLastRun(rows.ids, by: correction) {
                hasMovedAll = false
            } else {
                try move(rows.ids, by: correction)
                provisional[index].bootTime = bootTime
            }
        }
        return hasMovedAll
    }

    /// Whether the correction would put the rows before a time on which the cluster had already agreed. That happens if most machines have
    /// booted with an old date, and this one has not. The earlier rows cannot tell, because a wrong clock may have dated them too.
    private func wouldPrecedeLastRun(_ ids: ClosedRange<Int64>, by correction: Int64) throws -> Bool {
        let sql: String = "SELECT at FROM events WHERE rowid >= ? ORDER BY rowid LIMIT 1"
        guard let last = agreedBeforeOpening, let first = try database.rows(sql, [.integer(ids.lowerBound)]).first?[0].integer?.plausible
        else { return false }
        return first >= last && first + correction < last - MajorityClock.toleranceMilliseconds
    }

    private func move(_ ids: ClosedRange<Int64>, by correction: Int64) throws {
        // A date before 1970 would count as damage.
        let sql: String = """
            UPDATE events SET at = max(0, at + ?1), event = json_set(event, '$.at', max(0, at + ?1)) WHERE rowid BETWEEN ?2 AND ?3
            """
        for first in stride(from: ids.lowerBound, through: ids.upperBound, by: Int(Self.rowsPerCorrection)) {
            let last: Int64 = min(first + Self.rowsPerCorrection - 1, ids.upperBound)
            try write { try database.run(sql, [.integer(correction), .integer(first), .integer(last)]) }
        }
    }
}
