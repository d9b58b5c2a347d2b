public import ClusterHealth
public import RaftCore

/// All that a node remembers about its target files. It is kept in the storage path, outside the store and its backups.
public struct FileRecords: Equatable, Sendable {
    private var known: KnownContents = KnownContents()
    private var memory: FileMemory = FileMemory()

    /// The limit for a stored `FileMemory`. It has up to four contents of 20,000 targets, and takes about 42 bytes for each digest.
    private static let maximumMemoryBytes: Int = 16 << 20

    public init() {}

    /// Loads the records. A missing or damaged one is empty, as after an upgrade. This blocks on the disk.
    public init(storagePath: String) {
        known = KnownContents(storagePath: storagePath)
        memory = Self.memoryFile(in: storagePath).read() ?? FileMemory()
    }

    /// The list that the next edit of the files is compared with, also if the cluster has never heard of it. Nil if it is unknown.
    public var formerList: ListDigest? { memory.formerList }

    /// The list that the node reports for its files (see `KnownContents.list`).
    public func list(from loaded: LoadedTargets, of node: NodeID, in targetSet: TargetSet) -> TargetList {
        known.list(from: loaded, of: node, in: targetSet)
    }

    /// Records the files' content, and returns it with the list that the node reports for it. This may block on the disk.
    public mutating func record(_ loaded: LoadedTargets, of node: NodeID, in targetSet: TargetSet) -> FileReading {
        let list: TargetList = self.list(from: loaded, of: node, in: targetSet)
        return loaded.reading(of: list, formerReadings: known.record(loaded, as: list.digest, accepted: targetSet.files[node]))
    }

    /// Records the files' content, and decides what it does with `--watch.protect`. This may block on the disk.
    public mutating func decide(about loaded: LoadedTargets, _ situation: FileSituation, _ targetSet: TargetSet) -> FileMemory.Decision {
        let followsTemplate: Bool = known.endsWithheld
        let reading: FileReading = record(loaded, of: situation.node, in: targetSet)
        return memory.decide(about: reading, situation, targetSet, followsTemplate: followsTemplate)
    }

    /// Saves the records that differ from `stored`. This blocks on the disk.
    public func write(storagePath: String, replacing stored: FileRecords) throws {
        // The memory comes first, because it has taken over `KnownContents.endsWithheld`.
        if memory != stored.memory { try Self.memoryFile(in: storagePath).write(memory) }
        if known != stored.known { try known.write(storagePath: storagePath) }
    }

    private static func memoryFile(in storagePath: String) -> RecordFile<FileMemory> {
        RecordFile(path: storagePath + "/target-memory", maximumBytes: maximumMemoryBytes)
    }
}
