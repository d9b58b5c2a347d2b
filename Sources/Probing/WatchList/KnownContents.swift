public import ClusterHealth
import DocumentFiles
import FileErrors
import FoundationEssentials
import Glibc
import Remarks

/// Which lists the recent contents of a node's target files have given. An unchanged file gives another list beside other modules, and
/// that must not count as an edit.
///
/// A file can hold secrets that are in no list, and a digest would let others guess them. So this record stays in the node's storage path,
/// outside the store and its backups.
public struct KnownContents: Equatable, Sendable {
    /// Oldest first.
    private var readings: [Reading] = []

    private struct Reading: Codable, Equatable {
        let content: Data
        let checksum: UInt64
        let sha256: Data?

        var list: ListDigest { ListDigest(checksum: checksum, sha256: sha256.map { Array($0) }) }
    }

    /// The cluster may still accept one of the latest readings, so they stay beside the accepted one.
    private static let recentReadings: Int = 8
    private static let maximumBytes: Int = 64 << 10

    public init() {}

    /// A record that is missing or damaged is an empty one, as after an upgrade.
    public init(storagePath: String) {
        do {
            let bytes: [UInt8] = try ListFile.bytes(Self.path(in: storagePath), maximumBytes: Self.maximumBytes)
            readings = try JSONDecoder().decode([Reading].self, from: Data(bytes))
        } catch {
            readings = []
        }
    }

    /// Records a reading. An empty record may read the files once more, which waits for the disk.
    ///
    /// - Parameter accepted: what the cluster last took for the content of these files.
    /// - Returns: the other lists that the same content has given.
    public mutating func record(_ reading: WatchedServers, accepted: ListDigest?) -> [ListDigest] {
        let (content, list): (Data, ListDigest) = (Data(reading.content), reading.list.digest)
        if readings.isEmpty, let accepted, accepted.differs(from: list), let former = reading.likeliestFormerList() {
            add(former, of: content)
        }
        // An edit that leaves the list as it is, such as a new order of the targets, is no edit.
        if let last = readings.last, last.list == list {
            for former in readings where former.content == last.content { add(former.list, of: content) }
        }
        add(list, of: content)
        let older: [Reading] = readings.dropLast(Self.recentReadings).filter { accepted?.differs(from: $0.list) == false }
        readings = Array(older.suffix(Self.recentReadings) + readings.suffix(Self.recentReadings))
        return readings.filter { $0.content == content && $0.list != list }.map(\.list)
    }

    /// Replaces the record in one step, and waits for the disk.
    public func write(storagePath: String) throws {
        let (path, bytes): (String, [UInt8]) = (Self.path(in: storagePath), Array(try JSONEncoder().encode(readings)))
        func failure() -> WatchMistakes {
            WatchMistakes(remarks: [Remark(.finding, "\(path) cannot be written: \(fileReason(errno))")])
        }
        let descriptor: Int32 = unsafe open(path + ".new", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0o600)
        guard descriptor >= 0 else { throw failure() }
        defer { close(descriptor) }
        // A short write sets no error.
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
