import ClusterHealth
import Glibc
import SQLite
import Zlib

/// The open file of response times. Every call may wait for the disk.
///
/// A row of `counts` has one period's counts for up to 32 neighbouring slots, because a row for each target would double the file and slow
/// the reports. Each item of the row is the slot's position among the 32, and then its `ResponseCounts`. Each write adds to the hour and to
/// its day.
final class ResponseTable {
    private let database: SQLiteConnection

    /// SQLite does not notice damage inside a row, so each row has a checksum.
    struct Damage: Error {}

    /// The file comes from a later version.
    struct LaterFormat: Error, CustomStringConvertible {
        let description: String = "a later version has written it"
    }

    /// The rows of `counts` that are not counts. Their keys are stored.
    enum Mark: Int64 {
        /// The `SeriesIndex`.
        case index = -1
        /// The hour before which the counts are the demo's example.
        case exampleEnd = -2
    }

    static let slotsPerRow: Slot = 32
    private static let format: Int64 = 1
    /// The rollback journal is enough for one write an hour. Large pages waste little space beside rows of a kilobyte or two.
    private static let settings: [String] = ["page_size=16384", "secure_delete=OFF", "cache_size=-1024", "cell_size_check=ON"]
    private static let schema: String = """
        CREATE TABLE IF NOT EXISTS counts (key INTEGER PRIMARY KEY, checksum INTEGER NOT NULL, content BLOB NOT NULL);
        CREATE TABLE IF NOT EXISTS periods (written INTEGER PRIMARY KEY, number INTEGER NOT NULL UNIQUE);
        PRAGMA user_version = \(format);
        """

    /// Opens the file, and creates it for its owner alone if it is missing.
    init(path: String) throws {
        // SQLite reports an error of this call when it opens the file.
        let descriptor: Int32 = unsafe Glibc.open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 { Glibc.close(descriptor) }
        database = try SQLiteConnection(path: path, settings: Self.settings)
        guard try database.value("PRAGMA user_version")?.integer ?? 0 <= Self.format else { throw LaterFormat() }
    }

    /// Whether a write has completed.
    var hasContent: Bool { get throws { try database.value("PRAGMA user_version")?.integer != 0 } }

    /// The earliest day with counts, counted since 1970.
    var firstDay: Int64? {
        get throws {
            try database.value("SELECT min(number) - \(Period.firstDay) FROM periods WHERE number >= \(Period.firstDay)")?.integer
        }
    }

    func reading<Value>(_ body: () throws -> Value) throws -> Value { try database.transaction(.read, body) }

    /// Stores all that `body` writes or nothing, and deletes the periods that are no longer kept.
    func write(_ body: () throws -> Void) throws {
        try database.transaction(.write) {
            try database.run(script: Self.schema)
            try body()
            try keep(Hours.hourlyDays * 24 + 1, of: 0..<Period.firstDay)
            try keep(Hours.days + 1, of: Period.firstDay..<2 * Period.firstDay)
        }
    }

    func content(of mark: Mark) throws -> [UInt8]? { try content(mark.rawValue) }

    func set(_ mark: Mark, to content: [UInt8]) throws { try set(mark.rawValue, to: content) }

    /// Adds the counts of a row to `sums`, which has one item for each of the row's slots.
    ///
    /// - Parameter row: a slot divided by `slotsPerRow`.
    func add(row: Slot, of period: Period, to sums: inout [ResponseCounts]) throws {
        var reader: PackedReader = PackedReader(try content(Self.key(row, period)) ?? [])
        while !reader.isAtEnd {
            let position: Int = Int(reader.number(atMost: Int64(Self.slotsPerRow - 1)))
            sums[position].add(from: &reader)
            guard !reader.isDamaged else { throw Damage() }
        }
    }

    func add(_ counts: [Slot: ResponseCounts], to hour: Int64) throws {
        let rows: [Slot] = Set(counts.keys.lazy.map { $0 / Self.slotsPerRow }).sorted()
        for period in [Period.hour(hour), .day(hour / 24)] where !rows.isEmpty {
            try database.run("INSERT OR REPLACE INTO periods (number) VALUES (?)", [.integer(period.number)])
            for row in rows {
                var sums: [ResponseCounts] = (0..<Self.slotsPerRow).map { counts[row * Self.slotsPerRow + $0] ?? ResponseCounts() }
                try add(row: row, of: period, to: &sums)
                var bytes: [UInt8] = []
                for position in sums.indices where !sums[position].isEmpty {
                    bytes.pack(Int64(position))
                    sums[position].pack(into: &bytes)
                }
                try set(Self.key(row, period), to: bytes)
            }
        }
    }

    /// Keeps the periods that were written last. Their dates play no part, so no wrong clock can delete the history.
    private func keep(_ count: Int64, of numbers: Range<Int64>) throws {
        let expired: [[SQLiteValue]] = try database.rows(
            "SELECT number FROM periods WHERE number >= ? AND number < ? ORDER BY written DESC LIMIT -1 OFFSET ?",
            [.integer(numbers.lowerBound), .integer(numbers.upperBound), .integer(count)])
        for number in expired {
            try database.run("DELETE FROM counts WHERE key >= ?1 << 32 AND key < (?1 + 1) << 32", number)
            try database.run("DELETE FROM periods WHERE number = ?", number)
        }
    }

    private func content(_ key: Int64) throws -> [UInt8]? {
        guard let row = try database.rows("SELECT checksum, content FROM counts WHERE key = ?", [.integer(key)]).first else { return nil }
        guard case .blob(let bytes) = row[1], row[0].integer == Self.checksum(key, bytes) else { throw Damage() }
        return bytes
    }

    private func set(_ key: Int64, to bytes: [UInt8]) throws {
        try database.run(
            "INSERT INTO counts VALUES (?1, ?2, ?3) ON CONFLICT (key) DO UPDATE SET checksum = ?2, content = ?3",
            [.integer(key), .integer(Self.checksum(key, bytes)), .blob(bytes)])
    }

    private static func key(_ row: Slot, _ period: Period) -> Int64 { period.number << 32 | Int64(row) }

    private static func checksum(_ key: Int64, _ bytes: [UInt8]) -> Int64 {
        Int64(crc32(bytes, seed: UInt32(truncatingIfNeeded: key &+ (key >> 32) << 16)))
    }
}
