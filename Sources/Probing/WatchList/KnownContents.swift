public import ClusterHealth
import Diagnostics
import DocumentFiles
import FoundationEssentials
import Glibc
public import RaftCore
import SystemIO

/// Records which lists the recent contents of a node's target files have produced. An unchanged file can produce another list when the
/// modules change, and that must not count as an edit.
///
/// A file can hold secrets that are in no list, and a digest would let others guess them. So this record stays in the node's storage path,
/// outside the store and its backups.
public struct KnownContents: Equatable, Sendable {
    /// Pairs of digests, oldest first: the files' content, and the target list that this content has produced.
    private var readings: [Reading] = []

    private struct Reading: Codable, Equatable {
        let content: Data
        let checksum: UInt64
        let sha256: Data?
        /// True for the newest reading if the node keeps that reading from the cluster.
        var isWithheld: Bool?

        var list: ListDigest { ListDigest(checksum: checksum, sha256: sha256.map { Array($0) }) }
    }

    /// How many recent entries of `readings` are kept, besides those of the list that the cluster has accepted. They are kept because the
    /// cluster may still accept one of their lists.
    private static let recentReadings: Int = 8
    private static let maximumBytes: Int = 64 << 10

    public init() {}

    /// Loads the record. A missing or damaged file gives an empty record, as after an upgrade.
    public init(storagePath: String) {
        do {
            let bytes: [UInt8] = try ListFile.bytes(Self.path(in: storagePath), maximumBytes: Self.maximumBytes)
            readings = try JSONDecoder().decode([Reading].self, from: Data(bytes))
        } catch {
            readings = []
        }
    }

    /// Whether the node must not report the list, although the cluster would take it for an edit. That is so for the template of `init`,
    /// which would remove all targets. With `--watch.protect`, it is also so for each edit that follows, until the files are the active list
    /// again. The cluster cannot hold these edits back, because it has never heard of the template. An edit may replace a single target,
    /// because the guides have each user add one for a test, and delete it again.
    public func withholds(_ list: ListDigest, from reading: LoadedTargets, of node: NodeID, in targetSet: TargetSet, isProtected: Bool)
        -> Bool
    {
        guard targetSet.files[node]?.differs(from: list) == true, targetSet.list?.digest.differs(from: list) == true else { return false }
        if reading.isTemplate { return !targetSet.listedTargets.isEmpty }
        return isProtected && readings.last?.isWithheld == true && targetSet.listedTargets.count > 1
    }

    /// Records which list the files' current content has produced. If nothing is recorded yet, this may read the files again, which blocks
    /// on the disk.
    ///
    /// - Parameters:
    ///   - reading: the files' current content.
    ///   - list: the digest of the list that the node reports for `reading`.
    ///   - accepted: the digest of the list that the cluster last accepted from these files.
    ///   - isWithheld: the result of `withholds`.
    /// - Returns: the other lists that the same content has given.
    public mutating func record(_ reading: LoadedTargets, as list: ListDigest, accepted: ListDigest?, isWithheld: Bool = false)
        -> [ListDigest]
    {
        if !readings.isEmpty { readings[readings.count - 1].isWithheld = nil }
        let content: Data = Data(reading.content)
        if readings.isEmpty, let accepted, accepted.differs(from: list), let former = reading.likeliestFormerList() {
            add(former, of: content)
        }
        // A change that leaves the list as it is, such as a new order of the targets, does not count as an edit.
        if let last = readings.last, last.list == list {
            for former in readings where former.content == last.content { add(former.list, of: content) }
        }
        add(list, of: content)
        if isWithheld { readings[readings.count - 1].isWithheld = true }
        let older: [Reading] = readings.dropLast(Self.recentReadings).filter { accepted?.differs(from: $0.list) == false }
        readings = Array(older.suffix(Self.recentReadings) + readings.suffix(Self.recentReadings))
        return readings.filter { $0.content == content && $0.list != list }.map(\.list)
    }

    /// Saves this value in the storage path, replacing its file atomically. This blocks on the disk.
    public func write(storagePath: String) throws {
        let path: String = Self.path(in: storagePath)
        let bytes: [UInt8] = Array(try JSONEncoder().encode(readings))
        func failure() -> WatchListErrors {
            WatchListErrors(remarks: [Remark(.finding, "\(path) cannot be written: \(fileReason(errno))")])
        }
        let descriptor: Int32 = unsafe open(path + ".new", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0o600)
        guard descriptor >= 0 else { throw failure() }
        defer { close(descriptor) }
        // Preset `errno`, because a short write does not set it.
        errno = ENOSPC
        guard unsafe Glibc.write(descriptor, bytes, bytes.count) == bytes.count, fsync(descriptor) == 0,
            unsafe rename(path + ".new", path) == 0
        else { throw failure() }
    }

    private static func path(in storagePath: String) -> String { storagePath + "/target-digests" }

    private mutating func add(_ list: ListDigest, of content: Data) {
        let reading: Reading = Reading(content: content, checksum: list.checksum, sha256: list.sha256.map { Data($0) })
        readings = readings.filter { $0 != reading } + [reading]
    }
}
