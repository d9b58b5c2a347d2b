public import ClusterHealth
import Glibc
public import RaftCore
import SQLite

/// A node's record of events on disk. No method throws: after an error the node continues without the file, and `problem` says why. Every
/// call may block on the disk.
///
///     var file = RecordFile(directory: storage, retentionMilliseconds: month, maximumBytes: 64 << 20, node: "a")
///     file.write(EventRow.rows(of: events), now: now)
///     file.page(query, names: ["orders"])
public struct RecordFile {
    /// Where a time comes from.
    public enum TimeSource: Sendable {
        /// This machine's clock, because the node has heard no leader.
        case ownClock
        /// A leader, whose time no majority of the clocks supports.
        case guess
        case majority
    }

    /// Why nothing is recorded at present.
    public private(set) var problem: String?
    /// The value of `ViewStory.toldThrough` that the file had when it was opened. Nil if the last event was written without that value, as
    /// in an old record, or by the command `recover`.
    public private(set) var toldThrough: LogIndex?
    private let node: String
    private var isExpected: Bool
    private let directory: String
    private let retentionMilliseconds: Int64
    private let maximumBytes: Int64
    private var table: EventTable?
    private var openedInode: ino_t?
    /// The inode and modification time of a damaged file. Such a file stays closed until it is replaced, so that somebody can rescue it.
    private var damaged: [Int]?
    /// The texts of the events about lost data that the next write will add.
    private var losses: [String] = []
    /// The wall-clock time at the last call of `write`.
    private var lastTime: Int64?
    /// Since when the write-ahead log has had events that no checkpoint has copied yet.
    private var loggedSince: Int64?

    /// Below this much free space, no events are written. The rest is left to the store, because a node that cannot write its store exits.
    private static let reservedBytes: UInt64 = 32 << 20
    private static let rowsPerTransaction: Int = 100
    /// If the wall clock moves by more than this between two writes, it may be wrong. No events expire for a day after such a jump, which
    /// leaves time to correct the clock.
    private static let jumpMilliseconds: Int64 = 3_600_000
    private static let distrustMilliseconds: Int64 = 86_400_000
    /// After a jump of more than `distrustMilliseconds`, no events expire for this much longer, which makes seven days.
    private static let furtherDistrustMilliseconds: Int64 = 6 * 86_400_000
    /// The time between checkpoints. If one bit of the write-ahead log flips, SQLite drops everything after it. With a write every 10 s,
    /// this interval limits such a loss to under a minute of events.
    private static let checkpointMilliseconds: Int64 = 45_000

    /// - Parameter isExpected: whether the file should already exist. If it is missing then, a `gap` event records the loss.
    public init(directory: String, retentionMilliseconds: Int64, maximumBytes: Int64, node: String = "", isExpected: Bool = false) {
        self.node = node
        self.isExpected = isExpected
        self.directory = directory
        self.retentionMilliseconds = retentionMilliseconds
        self.maximumBytes = maximumBytes
    }

    public var path: String { directory + (directory.hasSuffix("/") ? "" : "/") + "events.sqlite" }

    /// Writes `rows`, opening the file if needed, and deletes events that are too old or exceed the size limit. Without rows, it usually
    /// writes nothing.
    ///
    /// - Parameter source: where `now` comes from. With `ownClock`, the events about lost data wait for the first rows.
    /// - Returns: whether the rows are in the record.
    @discardableResult
    public mutating func write(_ rows: [EventRow], toldThrough: LogIndex? = nil, now: Int64, by source: TimeSource = .ownClock) -> Bool {
        guard damaged == nil || damaged != version else { return false }
        if status?.st_ino != openedInode { table = nil }
        do {
            let hasRoom: Bool = hasRoom
            if table == nil, hasRoom || status != nil { try open() }
            if let table {
                // Leave room for the write-ahead log and for the next transaction.
                let limit: Int64 = maximumBytes - max(1 << 20, maximumBytes / 16)
                if try trustsClock(now, table) { try table.expire(before: now - retentionMilliseconds) }
                try table.shrink(toBytes: limit, now: now)
                let gaps: [RecordedEvent] = losses.map { Self.gap($0, before: rows, now: now) }
                let all: [EventRow] = hasRoom && (source != .ownClock || !rows.isEmpty) ? EventRow.rows(of: gaps) + rows : []
                for start in stride(from: 0, to: all.count, by: Self.rowsPerTransaction) {
                    let told: Int64? = toldThrough.map { Int64(clamping: $0.rawValue) }
                    try table.append(all[start...].prefix(Self.rowsPerTransaction), told: told, now: now, isAgreed: source == .majority)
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

    /// Moves the events that were written with a `RecordedEvent.bootTime` to the cluster's time.
    ///
    /// - Parameters:
    ///   - bootTime: when the machine booted, by the cluster's time.
    ///   - isGuess: whether no majority of the clocks supports that time, so that a later call may move the events again.
    public mutating func correctDates(bootTime: Int64, isGuess: Bool) {
        do {
            if try table?.correctDates(bootTime: bootTime) == true, !isGuess { table?.provisional = [] }
        } catch {
            fail(error)
        }
    }

    /// - Parameters:
    ///   - names: the subjects that the query selects, from `EventQuery.names`.
    ///   - listed: the current targets.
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

    private static func gap(_ text: String, before rows: [EventRow], now: Int64) -> RecordedEvent {
        let first: RecordedEvent? = rows.map(\.event).filter { $0.at <= now }.min { $0.at < $1.at }
        var gap: RecordedEvent = RecordedEvent(.gap, text, at: first?.at ?? now)
        gap.bootTime = first?.bootTime
        return gap
    }

    private mutating func open() throws {
        // Create the file with access for its owner only, because the targets' error responses in it are meant only for users of the admin
        // socket. An error is ignored here, because SQLite reports it when it opens the file.
        let descriptor: Int32 = unsafe Glibc.open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 { Glibc.close(descriptor) }
        let opened: EventTable = try EventTable(path: path)
        table = opened
        openedInode = status?.st_ino
        damaged = nil
        toldThrough = try opened.value(of: .told).map { LogIndex(UInt64($0)) }
        if opened.hasLostWrites { losses = ["node \(node) may have lost its last events before a crash"] }
        if opened.isNew, isExpected { losses = ["node \(node) has no record of the time before this"] }
        isExpected = true
        try opened.checkpoint()
    }

    /// Whether the wall clock can be trusted to decide which events have expired. The time of the clock's last jump is stored in the file,
    /// because the node may restart while its clock is still wrong.
    private mutating func trustsClock(_ now: Int64, _ table: EventTable) throws -> Bool {
        let before: Int64? = try lastTime ?? [table.value(of: .written), table.newestTime()].compactMap(\.self).min()
        let jump: Int64 = abs(now - (before ?? now))
        if jump > Self.distrustMilliseconds {
            try table.set(.jumped, to: now + Self.furtherDistrustMilliseconds)
        } else if let before, jump > Self.jumpMilliseconds {
            // A smaller jump, such as a night without power, does not use up a longer wait.
            try table.set(.jumped, to: now + max(0, (try table.value(of: .jumped) ?? before) - before))
        }
        lastTime = now
        return try table.value(of: .jumped).map { now - $0 >= Self.distrustMilliseconds } ?? true
    }

    /// - Parameter isUrgent: whether the file is too large. That needs a checkpoint now, because the file shrinks only at a checkpoint.
    private mutating func checkpointIfDue(_ table: EventTable, isUrgent: Bool, now: Int64) throws {
        loggedSince = table.logBytes == 0 ? nil : loggedSince ?? now
        guard let since = loggedSince, isUrgent || abs(now - since) >= Self.checkpointMilliseconds else { return }
        try table.checkpoint()
        loggedSince = nil
    }

    private mutating func fail(_ error: any Error) {
        table = nil
        let isDamage: Bool = error is EventTable.Damage || (error as? SQLiteError)?.cause == .content
        // Leave out SQLite's message about a damaged file, because it can quote the file's content.
        damaged = isDamage ? version : nil
        problem = isDamage ? "\(path) is damaged" : "\(path): \(error)"
    }

    private var status: stat? {
        var found: stat = stat()
        return unsafe stat(path, &found) == 0 ? found : nil
    }

    private var version: [Int]? { status.map { [Int(truncatingIfNeeded: $0.st_ino), $0.st_mtim.tv_sec, $0.st_mtim.tv_nsec] } }

    private var hasRoom: Bool {
        var space: statvfs = statvfs()
        // Some filesystems report no size. Assume that they have room.
        guard unsafe statvfs(directory, &space) == 0, space.f_blocks > 0, space.f_frsize > 0 else { return true }
        return UInt64(space.f_bavail) >= Self.reservedBytes / UInt64(space.f_frsize)
    }
}
