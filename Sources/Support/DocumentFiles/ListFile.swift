import FoundationEssentials
import Glibc
import SystemIO

/// The metadata of a file that shows whether its content may have changed.
public struct FileStamp: Equatable, Sendable {
    public let path: String
    /// The error's number when the file cannot be found, otherwise 0.
    private let problem: Int32
    private let inode: UInt64
    private let size: Int64
    /// The file's ctime, which changes with each write, even if the modification time is set back.
    private let changeSeconds: Int
    private let changeNanoseconds: Int

    public init(path: String) {
        var status = stat()
        let found = unsafe stat(path, &status) == 0
        self.init(path: path, problem: found ? 0 : errno, status)
    }

    /// Reads the metadata of an open file.
    init(path: String, descriptor: Int32) {
        var status = stat()
        let found = unsafe fstat(descriptor, &status) == 0
        self.init(path: path, problem: found ? 0 : errno, status)
    }

    private init(path: String, problem: Int32, _ status: stat) {
        self.path = path
        self.problem = problem
        inode = UInt64(status.st_ino)
        size = Int64(status.st_size)
        changeSeconds = status.st_ctim.tv_sec
        changeNanoseconds = status.st_ctim.tv_nsec
    }
}

/// Reads files with a size limit, and decodes their text.
public enum ListFile {
    /// The size limit for all files of a target list together.
    public static let maximumBytes = 64 << 20

    /// The content as UTF-8, without a byte-order mark.
    public static func read(_ path: String, maximumBytes: Int = maximumBytes) throws(ListProblem) -> [UInt8] {
        try decoded(bytes(path, maximumBytes: maximumBytes))
    }

    /// Returns the file's content without decoding it.
    ///
    /// - Parameter usedBytes: how much of `maximumBytes` other files have taken.
    public static func bytes(_ path: String, maximumBytes: Int = maximumBytes, usedBytes: Int = 0) throws(ListProblem) -> [UInt8] {
        // `O_NONBLOCK` keeps `open` from blocking forever on a pipe that has no writer.
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)
        guard descriptor >= 0 else { throw ListProblem(text: "cannot be read: \(fileReason(errno))") }
        defer { close(descriptor) }
        var status = stat()
        guard unsafe fstat(descriptor, &status) == 0 else { throw ListProblem(text: "cannot be read: \(fileReason(errno))") }
        switch status.st_mode & S_IFMT {
        case S_IFREG: break
        case S_IFDIR: throw ListProblem(text: "is a directory; allowed: a file, or a pattern such as \(path)/*.yml")
        default: throw ListProblem(text: "is a pipe or a device; allowed: a file")
        }
        let before = FileStamp(path: path, descriptor: descriptor)
        let content = try read(descriptor, atMost: maximumBytes, used: usedBytes, expected: Int(status.st_size))
        guard before == FileStamp(path: path, descriptor: descriptor) else {
            throw ListProblem(text: "is being written. It is read again soon")
        }
        return content
    }

    private static func read(_ descriptor: Int32, atMost maximum: Int, used: Int, expected: Int) throws(ListProblem) -> [UInt8] {
        do {
            return try readToEnd(descriptor, maximumBytes: maximum - used, expectedBytes: expected)
        } catch {
            switch error {
            case .failed(let code): throw ListProblem(text: "cannot be read: \(fileReason(code))")
            case .tooLarge: throw tooLarge(maximum: maximum, used: used)
            }
        }
    }

    static func tooLarge(maximum: Int, used: Int) -> ListProblem {
        ListProblem(text: "is too large: the limit is \(maximum) bytes" + (used > 0 ? " for all files together" : ""))
    }

    /// Checks that a file's content is UTF-8 text, and drops a byte-order mark. No text has a zero byte, but UTF-16 has many.
    public static func decoded(_ bytes: [UInt8]) throws(ListProblem) -> [UInt8] {
        let isText: Bool = bytes.reduce(UInt8.max, min) > 0
        if isText, bytes.reduce(0, |) < 0x80 { return bytes }
        if isText, let text = String(bytes: bytes, encoding: .utf8) { return Array(text.utf8) }
        var line: UInt32 = 1
        var column: UInt32 = 1
        _ = transcode(bytes.lazy.prefix { $0 != 0 }.makeIterator(), from: UTF8.self, to: UTF32.self, stoppingOnError: true) { scalar in
            line += scalar == 0x0A ? 1 : 0
            column = scalar == 0x0A ? 1 : column + (scalar == 0xFEFF ? 0 : 1)
        }
        let found: String = !isText ? "is no text, as in a damaged file or in UTF-16" : "is a character that is not UTF-8"
        throw ListProblem(place: TextPlace(line: line, column: column), text: found + "; save the file as UTF-8")
    }
}

/// Finds the files that a pattern names.
public enum FilePattern {
    /// Returns the matching paths, sorted. A file that has exactly the pattern's name is the only match.
    public static func matches(_ pattern: String) -> [String] {
        var status = stat()
        if unsafe lstat(pattern, &status) == 0 { return [pattern] }
        var found = unsafe glob_t()
        defer { unsafe globfree(&found) }
        guard unsafe glob(pattern, 0, nil, &found) == 0, let paths = unsafe found.gl_pathv else { return [] }
        return unsafe UnsafeBufferPointer(start: paths, count: Int(found.gl_pathc)).compactMap { path in
            unsafe path.map { unsafe String(cString: $0) }
        }
    }

    /// Whether the file is known not to exist. That is not known if its directory cannot be read.
    public static func isGone(_ path: String) -> Bool {
        var status = stat()
        return unsafe lstat(path, &status) != 0 && (errno == ENOENT || errno == ENOTDIR)
    }

    /// Explains a pattern without matches, if a directory on its path denies access to this process. Otherwise returns nil.
    public static func denial(of pattern: String) -> String? {
        var directory: String = pattern.hasPrefix("/") ? "/" : "./"
        for name in pattern.split(separator: "/") {
            let needed: Int32 = name.contains(where: "*?[".contains) ? R_OK | X_OK : X_OK
            for path in matches(directory) where unsafe access(path + "/", needed) != 0 && errno == EACCES {
                return "a directory on this path cannot be read: \(fileReason(EACCES))"
            }
            directory += directory.hasSuffix("/") ? String(name) : "/\(name)"
        }
        return nil
    }
}
