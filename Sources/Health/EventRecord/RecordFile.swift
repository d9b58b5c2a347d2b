public import ClusterHealth
import Glibc
public import RaftCore
import SQLite

/// A node's record on disk. No call fails: the node goes on without the file, and `problem` says why. Every call may wait for the disk.
///
///     var file = RecordFile(directory: storage, retentionMilliseconds: month, maximumBytes: 64 << 20, node: "a")
///     file.write(EventRow.rows(of: events), now: now)
///     file.page(query, names: ["orders"])
public struct RecordFile {
    /// Why nothing is recorded at present.
    public private(set) var problem: String?
    /// As `ViewStory.toldThrough`, when the file was opened. Nil if another version or `recover` wrote the last event.
    public private(set) var toldThrough: LogIndex?
    private let node: String
    private var isExpected: Bool
    private let directory: String
    private let retentionMilliseconds: Int64
    private let maximumBytes: Int64
    private var table: EventTable?
    private var openedInode: ino_t?
    /// The inode and the time of change of a damaged file. It stays closed, for whoever wants to rescue it, until it is replaced.
    private var damaged: [Int]?
    /// Gaps that the next write records.
    private var losses: [RecordedEvent] = []
    /// The clock at the last call of `write`.
    private var lastTime: Int64?
    /// Since when there are events that only the write-ahead log has.
    private var loggedSince: Int64?

    /// The last free space is left to the store, because a node that cannot write that exits.
    private static let reservedBytes: UInt64 = 32 << 20
    private static let rowsPerTransaction: Int = 100
    /// A clock that moves further between two writes may be wrong, and gets a day to be corrected.
    private static let jumpMilliseconds: Int64 = 3_600_000
    private static let distrustMilliseconds: Int64 = 86_400_000
    /// One flipped bit costs the rest of the write-ahead log. With a write every 10 s, that is less than a minute.
    private static let checkpointMilliseconds: Int64 = 45_000

    /// - Parameter isExpected: whether a missing file means that a record was lost.
    public init(directory: String, retentionMilliseconds: Int64, maximumBytes: Int64, node: String = "", isExpected: Bool = false) {
        (self.node, self.isExpected) = (node, isExpected)
        (self.directory, self.retentionMilliseconds, self.maximumBytes) = (directory, retentionMilliseconds, maximumBytes)
    }

    public var path: String { directory + (directory.hasSuffix("/") ? "" : "/") + "events.sqlite" }

    /// Also opens the file, and deletes what is too old or too much. Without rows, it usually writes nothing.
    ///
    /// - Returns: whether the rows are in the record.
    @discardableResult
    public mutating func write(_ rows: [EventRow], toldThrough: LogIndex? = nil, now: Int64) -> Bool {
        guard damaged == nil || damaged != version else { return false }
        if status?.st_ino != openedInode { table = nil }
        do {
            let hasRoom: Bool = hasRoom
            if table == nil, hasRoom || status != nil { try open(now: now) }
            if let table {
                // The rest is for the write-ahead log, and for the next transaction.
                let limit: Int64 = maximumBytes - max(1 << 20, maximumBytes / 16)
                if try trustsClock(now, table) { try table.expire(before: now - retentionMilliseconds) }
                try table.shrink(toBytes: limit, now: now)
                let all: [EventRow] = hasRoom ? EventRow.rows(of: losses) + rows : []
                for start in stride(from: 0, to: all.count, by: Self.rowsPerTransaction) {
                    let told: Int64? = toldThrough.map { Int64(clamping: $0.rawValue) }
                    try table.append(all[start...].prefix(Self.rowsPerTransaction), told: told, now: now)
                    losses = []
                    try table.shrink(toBytes: limit, now: now)
                }
                try checkpointIfDue(table, isUrgent: (status?.st_size ?? 0) > maximumBytes, now: now)
            }
            problem = hasRoom ? nil : "\(path): less than \(Self.reservedBytes >> 20) MiB are free"
        } catch {
            fail(error)
        }
        return problem == nil
    }

    /// - Parameters:
    ///   - names: as `EventQuery.names`.
    ///   - listed: the present targets.
    ///   - unwritten: events that the file does not have yet.
    public mutating func page(_ query: EventQuery, names: Set<String>?, listed: [Target] = [], unwritten: [RecordedEvent] = []) -> EventPage
    {
        var page: EventPage = EventPage()
        do {
            let lineage: Lineage? = try names.map { try Lineage($0, listed: listed) { try table?.renames(to: $0) ?? [] } }
            page = try table?.page(query, of: lineage) ?? page
            page.add(unwritten: unwritten, query, of: lineage)
        } catch {
            fail(error)
        }
        if problem != nil || table == nil { page.absence = .noRecord }
        return page
    }

    public mutating func close() { table = nil }

    private mutating func open(now: Int64) throws {
        // Error responses are only for those who may use the admin socket. If this fails, SQLite says why.
        let descriptor: Int32 = unsafe Glibc.open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 { Glibc.close(descriptor) }
        let opened: EventTable = try EventTable(path: path)
        (table, openedInode, damaged) = (opened, status?.st_ino, nil)
        toldThrough = try opened.value(of: .told).map { LogIndex(UInt64($0)) }
        if opened.hasLostWrites { losses = [RecordedEvent(.gap, "node \(node) may have lost its last events before a crash", at: now)] }
        if opened.isNew, isExpected { losses = [RecordedEvent(.gap, "node \(node) has no record of the time before this", at: now)] }
        isExpected = true
        try opened.checkpoint()
    }

    /// The file remembers a jump, because a node may restart while its clock is wrong.
    private mutating func trustsClock(_ now: Int64, _ table: EventTable) throws -> Bool {
        let before: Int64? = try lastTime ?? [table.value(of: .written), table.newestTime()].compactMap(\.self).min()
        if let before, abs(now - before) > Self.jumpMilliseconds { try table.set(.jumped, to: now) }
        lastTime = now
        return try table.value(of: .jumped).map { now - $0 >= Self.distrustMilliseconds } ?? true
    }

    /// - Parameter isUrgent: the file shrinks only at a checkpoint.
    private mutating func checkpointIfDue(_ table: EventTable, isUrgent: Bool, now: Int64) throws {
        loggedSince = table.logBytes == 0 ? nil : loggedSince ?? now
        guard let since = loggedSince, isUrgent || abs(now - since) >= Self.checkpointMilliseconds else { return }
        try table.checkpoint()
        loggedSince = nil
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
