/// The directory that holds a store's files. Only one owner at a time can lock it. It is either a directory on disk or a simulated one. In
/// both cases, SQLite's default file system (VFS) must be able to open the files by their paths.
///
/// Each function throws a `LogStorageError` that names the file.
public protocol StoreFolder: Sendable {
    var path: String { get }
    /// Releases the directory's lock. Further calls have no effect.
    func release()
    /// Syncs the directory, so that created, renamed and removed files are durable.
    func synchronize() throws(LogStorageError)
    /// Whether a file exists. A broken symbolic link counts as existing.
    func exists(_ file: String) throws(LogStorageError) -> Bool
    /// The size of a file, or 0 if it does not exist.
    func bytes(of file: String) -> UInt64
    /// A value that distinguishes a file from any later file with the same name. Nil if the file does not exist.
    func identity(of file: String) -> FileIdentity?
    /// The first byte of an existing file, or nil if the file is empty.
    func firstByte(of file: String) throws(LogStorageError) -> UInt8?
    /// Throws if this process may not write to the file.
    func checkWritable(_ file: String) throws(LogStorageError)
    /// Restricts a file's permissions to its owner, and creates the file if it is missing.
    func makePrivate(_ file: String) throws(LogStorageError)
    /// Removes a file, if it is there.
    func remove(_ file: String) throws(LogStorageError)
    /// Renames a file atomically.
    func rename(_ file: String, to name: String) throws(LogStorageError)
}

/// A file's device and inode numbers. No other file can get the same numbers while a process has this one open.
public struct FileIdentity: Equatable, Sendable {
    public let device: UInt64
    public let number: UInt64

    public init(device: UInt64, number: UInt64) {
        self.device = device
        self.number = number
    }
}

extension StoreFolder {
    /// The default is a constant identity, which is enough where no other process can replace the files.
    public func identity(of file: String) -> FileIdentity? { FileIdentity(device: 0, number: 0) }

    /// The default does nothing, which is enough where no other user can access the files.
    public func makePrivate(_ file: String) throws(LogStorageError) {}
}

/// The paths of the store, of its journal, and of a store that is being created.
extension StoreFolder {
    var storeFile: String { Self.storeFile(in: path) }
    var journalFile: String { storeFile + "-journal" }
    var newStoreFile: String { storeFile + ".new" }

    static func storeFile(in path: String) -> String { path + (path.hasSuffix("/") ? "" : "/") + "quorum.sqlite" }

    /// The total size of the store and its journal.
    func fileBytes() -> UInt64 { bytes(of: storeFile) + bytes(of: journalFile) }

    /// Whether a killed process has left a transaction to roll back. The journal's first byte is not zero in that case.
    func hasHotJournal() throws(LogStorageError) -> Bool {
        guard try exists(journalFile), let first = try firstByte(of: journalFile) else { return false }
        return first != 0
    }
}
