import Glibc
import SQLite

/// A node's record on disk. No call fails: the node goes on without the file, and `problem` says why. Every call may wait for the disk.
///
///     var file = RecordFile(directory: storage, retentionMilliseconds: month, maximumBytes: 64 << 20)
///     file.write(EventRow.rows(of: events), now: now)
///     file.page(query, names: ["orders"])
public struct RecordFile {
    /// Why nothing is recorded at present.
    public private(set) var problem: String?
    private let directory: String
    private let retentionMilliseconds: Int64
    private let maximumBytes: Int64
    private var table: EventTable?
    private var openedInode: ino_t?
    /// The inode and the time of change of a damaged file. It stays closed, for whoever wants to rescue it, until it is replaced.
    private var damaged: [Int]?

    /// The last free space is left to the store, because a node that cannot write that exits.
    private static let reservedBytes: UInt64 = 32 << 20
    private static let rowsPerTransaction: Int = 100

    public init(directory: String, retentionMilliseconds: Int64, maximumBytes: Int64) {
        (self.directory, self.retentionMilliseconds, self.maximumBytes) = (directory, retentionMilliseconds, maximumBytes)
    }

    public var path: String { directory + (directory.hasSuffix("/") ? "" : "/") + "events.sqlite" }

    /// Also opens the file, and deletes what is too old or too much. Without rows, it usually writes nothing.
    ///
    /// - Returns: whether the rows are in the record.
    @discardableResult
    public mutating func write(_ rows: [EventRow], now: Int64) -> Bool {
        guard damaged == nil || damaged != version else { return false }
        if status?.st_ino != openedInode { table = nil }
        do {
            let hasRoom: Bool = hasRoom
            if table == nil, hasRoom || status != nil { try open() }
            guard hasRoom, let table else {
                problem = "\(path): less than \(Self.reservedBytes >> 20) MiB are free"
                return false
            }
            // The rest is for the write-ahead log, and for the next transaction.
            let limit: Int64 = maximumBytes - max(1 << 20, maximumBytes / 16)
            try table.expire(before: now - retentionMilliseconds)
            try table.shrink(toBytes: limit)
            for start in stride(from: 0, to: rows.count, by: Self.rowsPerTransaction) {
                try table.append(rows[start...].prefix(Self.rowsPerTransaction))
                try table.shrink(toBytes: limit)
            }
            problem = nil
        } catch {
            fail(error)
        }
        return problem == nil
    }

    /// - Parameter names: as `EventQuery.names`.
    public mutating func page(_ query: EventQuery, names: Set<String>?) -> EventPage {
        var page: EventPage = EventPage()
        do { page = try table?.page(query, names: names) ?? page } catch { fail(error) }
        if problem != nil || table == nil { page.absence = .noRecord }
        return page
    }

    public mutating func close() { table = nil }

    private mutating func open() throws {
        // Error responses are only for those who may use the admin socket. If this fails, SQLite says why.
        let descriptor: Int32 = unsafe Glibc.open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 { Glibc.close(descriptor) }
        (table, openedInode, damaged) = (try EventTable(path: path), status?.st_ino, nil)
    }

    private mutating func fail(_ error: any Error) {
        table = nil
        let isDamage: Bool = error is EventTable.Damage || (error as? SQLiteError)?.cause == .content
        // SQLite's words about a damaged file can quote it.
        (damaged, problem) = isDamage ? (version, "\(path) is damaged") : (nil, "\(path): \(error)")
    }

    private var status: stat? {
        var found: stat = stat()
        return unsafe stat(path, &found) == 0 ? found : nil
    }

    private var version: [Int]? { status.map { [Int(truncatingIfNeeded: $0.st_ino), $0.st_mtim.tv_sec, $0.st_mtim.tv_nsec] } }

    private var hasRoom: Bool {
        var space: statvfs = statvfs()
        // Some filesystems tell no size.
        guard unsafe statvfs(directory, &space) == 0, space.f_blocks > 0, space.f_frsize > 0 else { return true }
        return UInt64(space.f_bavail) >= Self.reservedBytes / UInt64(space.f_frsize)
    }
}
