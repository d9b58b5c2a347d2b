import DocumentFiles
import Glibc

/// Reads the directory of a set-up. All paths are relative to it.
public struct SetupDirectory: Sendable {
    let path: String
    /// Files that are not on disk yet, but that `has` and `read` treat as existing.
    var pending: [SetupFile] = []
    /// Whether nothing will be written, so that secret files may be absent.
    let isOnlyChecked: Bool
    /// Returns those of the given paths that git tracks or would add. Returns nil outside a repository.
    let askGit: @Sendable ([String]) -> [String]?

    private static let maximumBytes: Int = 32 << 20
    private static let maximumDepth: Int = 8

    public init(path: String, isOnlyChecked: Bool = false, askGit: @escaping @Sendable ([String]) -> [String]? = { _ in nil }) {
        self.path = path
        self.isOnlyChecked = isOnlyChecked
        self.askGit = askGit
    }

    /// The path of a file as messages show it.
    func shown(_ file: String) -> String { path == "." ? file : path + "/" + file }

    func has(_ file: String) -> Bool { pending.contains { $0.path == file } || !matches(file).isEmpty }

    /// Reads a file, or returns nil if it does not exist.
    func read(_ file: String) throws(SetupError) -> [UInt8]? {
        if let written = pending.first(where: { $0.path == file }) { return written.bytes }
        guard has(file) else { return nil }
        do throws(ListProblem) {
            return try ListFile.bytes(path + "/" + file, maximumBytes: SetupDirectory.maximumBytes)
        } catch {
            throw SetupError("\(shown(file)) \(error.text.prefix { $0 != ";" })")
        }
    }

    /// The permission bits of a regular file. Nil for anything else, and for a path that passes through a symbolic link.
    func mode(_ file: String) -> UInt32? {
        var status: stat = stat()
        let names: [Substring] = file.split(separator: "/")
        for last in names.indices {
            let part: String = names[...last].joined(separator: "/")
            let type: mode_t = last == names.count - 1 ? S_IFREG : S_IFDIR
            guard unsafe lstat(path + "/" + part, &status) == 0, status.st_mode & S_IFMT == type else { return nil }
        }
        return status.st_mode & 0o777
    }

    func text(_ file: String) throws(SetupError) -> String? { try read(file).map { String(decoding: $0, as: UTF8.self) } }

    /// Reads a file that people edit, which must be UTF-8.
    func decodedText(_ file: String) throws(SetupError) -> String? {
        guard let bytes = try read(file) else { return nil }
        do throws(ListProblem) {
            return String(decoding: try ListFile.decoded(bytes), as: UTF8.self)
        } catch {
            throw SetupError("\(shown(file)):\((error.place ?? .start).line): \(error.text)")
        }
    }

    func yaml(_ file: String) throws(SetupError) -> YAMLValue? {
        guard let bytes = try read(file) else { return nil }
        return try YAMLValue.read(bytes, path: shown(file))
    }

    /// The paths that fit a shell's pattern, ascending.
    func matches(_ pattern: String) -> [String] {
        let literal: String = path.map { #"\*?["#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
        return FilePattern.matches(literal + "/" + pattern).map { String(decoding: $0.utf8.dropFirst(path.utf8.count + 1), as: UTF8.self) }
    }

    /// The paths of the files in a directory and its subdirectories, without hidden files.
    func files(below directory: String) -> [String] {
        (1...SetupDirectory.maximumDepth).flatMap { depth -> [String] in
            let pattern: String = directory + String(repeating: "/*", count: depth)
            let directories: [String] = matches(pattern + "/")
            return matches(pattern).filter { !directories.contains($0 + "/") && !directories.contains($0) }
        }
    }
}
