import EventLoops
import Glibc
import Streams
import Synchronization
import SystemIO

/// Manages the file of a Unix socket: replaces a stale one, restricts its permissions, and removes it on shutdown.
final class SocketFile: Sendable {
    let path: String
    let address: SocketAddress
    /// The device and inode of the bound file, so that `remove` never deletes another file.
    private let bound = Mutex<(device: dev_t, number: ino_t)?>(nil)
    /// The process's original umask, saved while the socket file is being created.
    private let mask = Mutex<mode_t?>(nil)

    /// The longest path the system takes, in bytes.
    static let maximumPathBytes = 107

    /// Validates the path, without creating the file.
    ///
    /// - Throws: `MetricsServerError.invalidSocketPath`.
    init(_ path: String) throws(MetricsServerError) {
        guard !path.isEmpty, !path.utf8.contains(0), let address = SocketAddress(socketPath: path) else {
            throw .invalidSocketPath(path, reason: "has \(path.utf8.count) bytes, the system takes 1 to \(SocketFile.maximumPathBytes)")
        }
        self.path = path
        self.address = address
    }

    /// Prepares for binding. Removes a socket that a dead process has left, but no other file. Sets the umask so that only the owner can
    /// access the new socket from its creation on.
    ///
    /// - Throws: `MetricsServerError.cannotListen` naming what is in the way.
    func prepare() throws(MetricsServerError) {
        if let kind = try kindOfFile() {
            guard kind == S_IFSOCK else { throw .cannotListen(path, reason: "there is a file that is no socket") }
            guard !mayHaveListener else { throw .cannotListen(path, reason: "another process listens there") }
            guard unsafe unlink(path) == 0 || errno == ENOENT else {
                throw .cannotListen(path, reason: "the socket of a dead process cannot be removed: \(systemReason(errno))")
            }
        }
        mask.withLock { if $0 == nil { $0 = umask(0o077) } }
    }

    /// After binding, restores the process's umask and lets only the owner read and write the socket.
    func restrict() throws(MetricsServerError) {
        restoreMask()
        var status = stat()
        guard unsafe chmod(path, 0o600) == 0, unsafe lstat(path, &status) == 0 else {
            throw .cannotListen(path, reason: systemReason(errno))
        }
        bound.withLock { $0 = (status.st_dev, status.st_ino) }
    }

    /// Removes the file, unless somebody has put another one there.
    func remove() {
        restoreMask()
        guard let own = bound.withLock({ $0 }) else { return }
        var status = stat()
        guard unsafe lstat(path, &status) == 0, status.st_dev == own.device, status.st_ino == own.number else { return }
        _ = unsafe unlink(path)
    }

    private func restoreMask() {
        mask.withLock { previous in
            if let mode = previous { umask(mode) }
            previous = nil
        }
    }

    private func kindOfFile() throws(MetricsServerError) -> mode_t? {
        var status = stat()
        if unsafe lstat(path, &status) == 0 { return status.st_mode & S_IFMT }
        guard errno == ENOENT else { throw .cannotListen(path, reason: systemReason(errno)) }
        return nil
    }

    /// Whether a process may be listening on the socket. Only a refused connection shows that the process is gone.
    private var mayHaveListener: Bool {
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_NONBLOCK.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return true }
        defer { close(descriptor) }
        return unsafe address.withRaw { unsafe connect(descriptor, $0, $1) == 0 || errno != ECONNREFUSED }
    }
}
