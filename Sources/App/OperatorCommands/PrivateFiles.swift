import ExporterConfiguration
import Foundation
package import Glibc
import SystemIO

/// Small files that may hold secrets.
package enum PrivateFiles {
    /// The text of a file.
    ///
    /// - Parameter missing: a hint for the error message if the file does not exist.
    static func read(_ path: String, missing: String?) throws(CommandFailure) -> String {
        do throws(FileProblem) {
            return String(decoding: try ConfigurationFiles.system.read(path), as: UTF8.self)
        } catch {
            let hint = missing.flatMap { FileManager.default.fileExists(atPath: path) ? nil : ": \($0)" } ?? ""
            throw CommandFailure(description: "\(path): \(error.text)\(hint)")
        }
    }

    /// Writes each file atomically, so that a reader never sees half of one. Creates missing directories.
    ///
    /// - Parameter replacing: whether existing files are replaced. If false and one of the files exists, nothing is written.
    package static func write(_ files: [(path: String, text: String, mode: mode_t)], replacing: Bool) throws(CommandFailure) {
        for file in files where !replacing && FileManager.default.fileExists(atPath: file.path) {
            throw CommandFailure(description: "\(file.path) exists already; --force replaces it")
        }
        for file in files {
            try makeFolder(of: file.path)
            try write(Array(file.text.utf8), to: file.path, mode: file.mode)
        }
    }

    /// Replaces the content of a file atomically. The file keeps its owner and mode, and a symbolic link to it stays. A new file is
    /// private, unless root creates it in a directory that is limited to a group. That group may then read it.
    static func replace(_ path: String, by bytes: [UInt8]) throws(CommandFailure) {
        var former: stat = stat()
        guard unsafe stat(path, &former) == 0 else {
            // An example of such a directory is /etc/quorum-exporter, which only root and the node's group may enter.
            let folder: String = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
            let exists: Bool = unsafe stat(folder, &former) == 0
            let isForGroup: Bool = exists && geteuid() == 0 && former.st_mode & 0o017 == 0o010
            former.st_mode = 0o640
            return try write(bytes, to: path, mode: 0o600, like: isForGroup ? former : nil)
        }
        guard former.st_mode & S_IFMT == S_IFREG else { throw CommandFailure(description: "\(path): is not a regular file") }
        try write(bytes, to: URL(filePath: path).resolvingSymlinksInPath().path, mode: 0o600, like: former)
    }

    /// Writes a file atomically, by writing and syncing `PATH.new` and then renaming it.
    ///
    /// The directory must exist, because a missing one may be on a share that is not mounted.
    ///
    /// - Parameter former: a file whose owner and mode the new one gets.
    package static func write(_ bytes: [UInt8], to path: String, mode: mode_t, like former: stat? = nil) throws(CommandFailure) {
        let new = path + ".new"
        _ = unsafe unlink(new)
        let descriptor = unsafe open(new, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
        guard descriptor >= 0 else {
            throw errno == ENOENT ? CommandFailure(description: "\(path): cannot be written: its directory does not exist") : failure(new)
        }
        let isOwned: Bool =
            former.map { fchown(descriptor, $0.st_uid, $0.st_gid) == 0 && fchmod(descriptor, $0.st_mode & 0o777) == 0 } ?? true
        let isWritten = isOwned && SystemCalls.write(bytes, to: descriptor) && fsync(descriptor) == 0
        let problem = isWritten ? nil : failure(new)
        close(descriptor)
        if let problem {
            _ = unsafe unlink(new)
            throw problem
        }
        guard unsafe rename(new, path) == 0 else {
            let problem = failure(path)
            _ = unsafe unlink(new)
            throw problem
        }
        // Sync the directory to make the rename durable. Skip that if the directory cannot be opened, or its file system does not support
        // it.
        let folder = unsafe open(path.lastIndex(of: "/").map { String(path[...$0]) } ?? ".", O_RDONLY | O_CLOEXEC)
        guard folder >= 0 else { return }
        defer { close(folder) }
        guard fsync(folder) == 0 || errno == EINVAL else { throw failure(path) }
    }

    /// Creates the missing directories above `path`, for their owner only.
    package static func makeFolder(of path: String) throws(CommandFailure) {
        guard let slash = path.lastIndex(of: "/"), slash > path.startIndex else { return }
        let folder = String(path[..<slash])
        guard !FileManager.default.fileExists(atPath: folder) else { return }
        do {
            try FileManager.default.createDirectory(
                atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        } catch {
            throw CommandFailure(description: "\(folder): the directory cannot be made")
        }
    }

    private static func failure(_ path: String) -> CommandFailure {
        CommandFailure(description: "\(path): cannot be written: \(fileReason(errno))")
    }
}
