import Glibc
import LogStorage
import SystemIO
import WireFormat

/// A node or a backup has no target list yet.
struct NoTargetList: Error, CustomStringConvertible {
    let description: String
}

extension HTTPOutcome {
    /// Whether the socket is missing, or was left by a node that has exited.
    var foundNoListener: Bool {
        guard case .failed(let reason) = self else { return false }
        return [ENOENT, ECONNREFUSED].contains { systemReason($0) == reason }
    }
}

// Reads the cluster's data from a backup, a running node, or the store of a stopped node.
extension SavedState {
    /// Reads a backup from a file, or from standard input if `path` is `-`.
    init(backup path: String) throws {
        self = try BackupFile.decode(path == "-" ? Self.read(from: STDIN_FILENO, name: "standard input") : Self.read(path))
    }

    /// Reads the data in a stopped node's store. Returns nil if there is no store.
    init?(in store: StoppedStore) throws {
        guard let found = try store.read() else { return nil }
        try self.init(clusterName: found.cluster, memberName: found.member, stored: found.state)
    }

    /// Fetches the data from a running node, which needs no quorum. Returns nil if no node listens.
    init?(of node: AskedNode, within seconds: Double) throws {
        var request: HTTPRequest = node.request("/api/v1/backup?stored=true")
        request.responseLimit = BackupFile.maximumBytes
        let outcome: HTTPOutcome = HTTPFetch.all([request], within: seconds)[0]
        if outcome.foundNoListener { return nil }
        if case .responded(503, _) = outcome {
            throw NoTargetList(description: "this node knows no target list yet, because it has not caught up with its cluster")
        }
        self = try BackupFile.decode(try Administration.body(outcome, of: node))
    }

    /// Reads the store of a stopped node. Returns nil if there is no store.
    init?(storagePath: String) throws {
        // Check first, because opening the store would create the directory.
        guard unsafe access(storagePath, F_OK) == 0 else { return nil }
        try self.init(in: try StoppedStore(path: storagePath))
    }

    /// Reads to the end, but stops early if the bytes do not begin like a backup. `BackupFile.decode` then refuses them.
    private static func read(from descriptor: Int32, name: String) throws -> [UInt8] {
        do {
            return try readToEnd(descriptor, maximumBytes: BackupFile.maximumBytes) { zip($0, BackupFile.signature.utf8).allSatisfy(==) }
        } catch {
            switch error {
            case .failed(let code): throw CommandFailure(description: "\(name) cannot be read: \(systemReason(code))")
            case .tooLarge: throw CommandFailure(description: "\(name) is too large for a backup")
            }
        }
    }

    private static func read(_ path: String) throws -> [UInt8] {
        // `O_NONBLOCK` keeps `open` from waiting for the writer of a pipe.
        let descriptor: Int32 = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw CommandFailure(description: "\(path): cannot be read: \(fileReason(errno))") }
        defer { close(descriptor) }
        var file = stat()
        guard unsafe fstat(descriptor, &file) == 0, file.st_mode & S_IFMT == S_IFREG, file.st_size <= BackupFile.maximumBytes else {
            throw CommandFailure(description: "\(path): is not a regular file, or too large for a backup")
        }
        return try read(from: descriptor, name: path + ":")
    }
}
