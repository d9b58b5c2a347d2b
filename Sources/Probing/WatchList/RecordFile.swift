import Diagnostics
import DocumentFiles
import FoundationEssentials
import Glibc
import JSONText
import SystemIO

/// A file in the storage path, in which a node keeps something about its target files. Both methods block on the disk.
struct RecordFile<Value: Codable> {
    let path: String
    let maximumBytes: Int

    /// Nil if the file is missing or damaged.
    func read() -> Value? {
        do {
            return try JSONDecoder().decode(Value.self, from: Data(try ListFile.bytes(path, maximumBytes: maximumBytes)))
        } catch {
            return nil
        }
    }

    /// Replaces the file atomically.
    func write(_ value: Value) throws {
        let bytes: [UInt8] = try JSONText.encode(value)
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
}
