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

    /// Whether the correction would put the rows before the last row of an earlier process. That happens if most machines have booted with
    /// an old date, and this one has not.
    private func wouldPrecedeLastRun(_ ids: ClosedRange<Int64>, by correction: Int64) throws -> Bool {
        func time(of condition: String, _ id: Int64) throws -> Int64? {
            try database.rows("SELECT at FROM events WHERE \(condition) LIMIT 1", [.integer(id)]).first?[0].integer?.plausible
        }
        guard let last = try time(of: "rowid < ? ORDER BY rowid DESC", provisional[0].ids.lowerBound),
            let first = try time(of: "rowid >= ? ORDER BY rowid", ids.lowerBound)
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
