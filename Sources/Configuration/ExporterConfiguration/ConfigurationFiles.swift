import Glibc
import SystemIO

/// The file system as the configuration needs it, so that tests can pass one of their own.
public struct ConfigurationFiles: Sendable {
    /// Reads a file of at most `maximumBytes`, or throws the reason why it cannot.
    public let read: @Sendable (_ path: String) throws(FileProblem) -> [UInt8]
    /// Returns why a directory can be neither written nor created, or nil if it is usable.
    public let folderProblem: @Sendable (_ path: String) -> String?
    /// Why the node cannot make a file of its own at a path; nil when it can.
    public let fileProblem: @Sendable (_ path: String, _ kind: OwnFile) -> String?

    /// A file that the node makes.
    public enum OwnFile: Sendable { case regular, socket }

    /// The size limit of a file that `read` accepts.
    public static let maximumBytes = 1 << 20

    public init(
        read: @escaping @Sendable (_ path: String) throws(FileProblem) -> [UInt8],
        folderProblem: @escaping @Sendable (_ path: String) -> String?,
        fileProblem: @escaping @Sendable (_ path: String, _ kind: OwnFile) -> String? = { _, _ in nil }
    ) {
        self.read = read
        self.folderProblem = folderProblem
        self.fileProblem = fileProblem
    }

    /// The real file system of this machine.
    public static let system = ConfigurationFiles(
        read: SystemFiles.read, folderProblem: SystemFiles.folderProblem, fileProblem: SystemFiles.fileProblem)

    /// The real file system, for a running node. A read-only disk is not a configuration error here: like a full disk, it makes the first
    /// write fail.
    public static let serving: ConfigurationFiles = ConfigurationFiles(
        read: SystemFiles.read,
        folderProblem: { path in SystemFiles.folderProblem(path).flatMap { SystemFiles.isOnReadOnlyDisk(path) ? nil : $0 } },
        fileProblem: { path, kind in SystemFiles.fileProblem(path, kind).flatMap { SystemFiles.isOnReadOnlyDisk(path) ? nil : $0 } })
}

/// Why a file cannot be used, such as `cannot be read: No such file or directory`.
public struct FileProblem: Error, Equatable, Sendable {
    public let text: String

    public init(_ text: String) { self.text = text }
}

/// The host name, for the default member name.
public enum HostName {
    /// What the system calls this machine; empty when it does not say.
    public static func current() -> String {
        // The last byte stays zero, so that a truncated name is still terminated.
        var name = [CChar](repeating: 0, count: 256)
        guard unsafe gethostname(&name, name.count - 1) == 0 else { return "" }
        return String(decoding: name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}

private enum SystemFiles {
    static func read(_ path: String) throws(FileProblem) -> [UInt8] {
        // `O_NONBLOCK` keeps `open` from blocking on a pipe that has no writer.
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw FileProblem("cannot be read: \(fileReason(errno))") }
        defer { close(descriptor) }
        do {
            return try readToEnd(descriptor, maximumBytes: ConfigurationFiles.maximumBytes, waitMilliseconds: 5_000)
        } catch {
            switch error {
            case .failed(EAGAIN): throw FileProblem("is a pipe that brings nothing")
            case .failed(let code): throw FileProblem("cannot be read: \(fileReason(code))")
            case .tooLarge: throw FileProblem("is larger than \(ConfigurationFiles.maximumBytes) bytes")
            }
        }
    }

    /// Checks the directory, or its nearest existing ancestor if the directory is missing.
    static func folderProblem(_ path: String) -> String? {
        var candidate = path
        while true {
            var status = stat()
            if unsafe stat(candidate, &status) == 0 {
                guard status.st_mode & S_IFMT == S_IFDIR else { return "cannot be a directory: \(candidate) is a file" }
                guard unsafe access(candidate, W_OK | X_OK) == 0 else {
                    return "cannot be written: \(candidate): \(fileReason(errno))"
                }
                return candidate == path ? nil : newFolderProblem(in: candidate)
            }
            guard errno == ENOENT else { return "cannot be used: \(candidate): \(fileReason(errno))" }
            candidate = parent(of: candidate)
        }
    }

    /// Tests `folder` by creating and removing a directory in it, because permissions can mislead: `/proc` seems to be writable.
    private static func newFolderProblem(in folder: String) -> String? {
        var attempt = Array((folder + "/.quorum-XXXXXX").utf8CString)
        guard unsafe mkdtemp(&attempt) != nil else {
            return "cannot be created in \(folder): " + (errno == ENOENT ? "it allows no new directories" : fileReason(errno))
        }
        _ = unsafe rmdir(attempt)
        return nil
    }

    static func fileProblem(_ path: String, _ kind: ConfigurationFiles.OwnFile) -> String? {
        var status = stat()
        if unsafe stat(path, &status) == 0 {
            switch kind {
            case .regular where status.st_mode & S_IFMT != S_IFREG: return "exists and is not a regular file"
            case .socket where status.st_mode & S_IFMT != S_IFSOCK: return "exists and is not a socket"
            case .regular, .socket: break
            }
        }
        let folder = parent(of: path)
        guard unsafe stat(folder, &status) == 0 else {
            return errno == ENOENT ? "is in a directory that does not exist" : "cannot be used: \(folder): \(fileReason(errno))"
        }
        guard status.st_mode & S_IFMT == S_IFDIR else { return "cannot be used: \(folder) is a file" }
        return unsafe access(folder, W_OK | X_OK) == 0 ? nil : "cannot be written: \(folder): \(fileReason(errno))"
    }

    /// Whether the path's file system is itself read-only. A read-only mount of a writable file system, as in a sandbox, does not count.
    /// Source: mountinfo and fdinfo in proc(5).
    static func isOnReadOnlyDisk(_ path: String) -> Bool {
        let descriptor: CInt = unsafe open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { return errno != EACCES && parent(of: path) != path && isOnReadOnlyDisk(parent(of: path)) }
        defer { close(descriptor) }
        guard let mount = lastWord(in: "/proc/self/fdinfo/\(descriptor)", after: "mnt_id:"),
            let options = lastWord(in: "/proc/self/mountinfo", after: mount)
        else { return false }
        return options.split(separator: ",").contains { $0 == "ro" || $0 == "emergency_ro" }
    }

    /// Returns the last word of the line in `file` that begins with the word `first`.
    private static func lastWord(in file: String, after first: Substring) -> Substring? {
        guard case .success(let bytes) = Result(catching: { try read(file) }) else { return nil }
        let lines: [Substring] = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        return lines.map { $0.split(whereSeparator: \.isWhitespace) }.first { $0.first == first }?.last
    }

    private static func parent(of path: String) -> String {
        var path = Substring(path)
        while path.count > 1, path.hasSuffix("/") { path = path.dropLast() }
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }
}
