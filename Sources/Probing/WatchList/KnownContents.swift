public import ClusterHealth
import FoundationEssentials
public import RaftCore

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
        /// Only version 2.0 has written this. See `endsWithheld`.
        var isWithheld: Bool?

        var list: ListDigest { ListDigest(checksum: checksum, sha256: sha256.map { Array($0) }) }
    }

    /// How many recent entries of `readings` are kept, besides those of the list that the cluster has accepted. They are kept because the
    /// cluster may still accept one of their lists.
    private static let recentReadings: Int = 8
    private static let maximumBytes: Int = 64 << 10

    public init() {}

    /// Loads the record. A missing or damaged file gives an empty record, as after an upgrade.
    public init(storagePath: String) { readings = Self.file(in: storagePath).read() ?? [] }

    /// Whether version 2.0 has held back the last reading, because it was a template or an edit of one.
    public var endsWithheld: Bool { readings.last?.isWithheld == true }

    /// The list that a node with these files reports to the cluster.
    ///
    /// A store can hold the list that an earlier version has made of the files. The present list would rename or add targets, so it waits
    /// for an edit or for `watch apply`. Until then the node reports the former list, so that its files count as unchanged, and their next
    /// edit is not taken for stale.
    public func list(from reading: LoadedTargets, of node: NodeID, in targetSet: TargetSet) -> TargetList {
        guard let active = targetSet.list?.digest, active.differs(from: reading.list.digest) else { return reading.list }
        let stored: TargetList? = reading.formerLists.first { former in
            guard targetSet.files[node]?.differs(from: former.digest) == false else { return !active.differs(from: former.digest) }
            // An edit can leave the former list as it is, for example if it only repeats an address for another team.
            return readings.last { $0.list == former.digest }.map { $0.content == Data(reading.content) } ?? true
        }
        return stored ?? reading.list
    }

    /// Records which list the files' current content has produced. If nothing is recorded yet, this may read the files again, which blocks
    /// on the disk.
    ///
    /// - Parameters:
    ///   - reading: the files' current content.
    ///   - list: the digest of the list that the node reports for `reading`.
    ///   - accepted: the digest of the list that the cluster last accepted from these files.
    /// - Returns: the other lists that the same content has given.
    public mutating func record(_ reading: LoadedTargets, as list: ListDigest, accepted: ListDigest?) -> [ListDigest] {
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
        let older: [Reading] = readings.dropLast(Self.recentReadings).filter { accepted?.differs(from: $0.list) == false }
        readings = Array(older.suffix(Self.recentReadings) + readings.suffix(Self.recentReadings))
        return readings.filter { $0.content == content && $0.list != list }.map(\.list)
    }

    /// Saves this value in the storage path. This blocks on the disk.
    public func write(storagePath: String) throws { try Self.file(in: storagePath).write(readings) }

    private static func file(in storagePath: String) -> RecordFile<[Reading]> {
        RecordFile(path: storagePath + "/target-digests", maximumBytes: maximumBytes)
    }

    private mutating func add(_ list: ListDigest, of content: Data) {
        let reading: Reading = Reading(content: content, checksum: list.checksum, sha256: list.sha256.map { Data($0) })
        readings = readings.filter { $0 != reading } + [reading]
    }
}
