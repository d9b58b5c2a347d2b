import DocumentFiles
import FoundationEssentials
import Glibc
import JSONText

/// The files that each pattern of `--watch.file` matched when the node last read a valid list.
///
/// A pattern also loses its files when their directory is unmounted, and that must not remove their targets. A mount is likeliest to be
/// missing after a boot, so the node keeps this value in its storage path.
public struct MatchedFiles: Codable, Equatable, Sendable {
    /// The paths by pattern.
    private(set) var paths: [String: [String]] = [:]
    /// The inode of each directory on those paths. The device is left out, because its number can change with a boot.
    private var inodes: [String: UInt64] = [:]

    public init() {}

    /// This blocks on the disk.
    init(paths: [String: [String]]) {
        self.paths = paths
        for directory in Set(paths.values.joined().flatMap(Self.directories(above:))) { inodes[directory] = Self.inode(of: directory) }
    }

    /// Loads the value. A missing or damaged file gives an empty value, as after an upgrade.
    public init(storagePath: String) {
        do {
            self = try JSONDecoder().decode(MatchedFiles.self, from: Data(ListFile.bytes(Self.path(in: storagePath))))
        } catch {
            self = MatchedFiles()
        }
    }

    /// Saves the value in the storage path, replacing its file atomically. This blocks on the disk.
    public func write(storagePath: String) throws {
        try Data(JSONText.encode(self)).write(to: URL(filePath: Self.path(in: storagePath)), options: .atomic)
    }

    /// Whether a file that is gone may be on a disk that is no longer mounted. What is left of its path then ends in another directory than
    /// before, which is empty. A deletion leaves the same directories, and a deployment new ones with files. This blocks on the disk.
    func mayBeUnmounted(_ path: String) -> Bool {
        guard let directory = Self.directories(above: path).last(where: { !FilePattern.isGone($0) }) else { return false }
        guard inodes[directory] != Self.inode(of: directory) else { return false }
        do { return try FileManager.default.contentsOfDirectory(atPath: directory).isEmpty } catch { return true }
    }

    /// For `a/b/c.yml`, these are `a` and `a/b`.
    private static func directories(above path: String) -> [String] {
        path.indices.dropFirst().filter { path[$0] == "/" }.map { String(path[..<$0]) }
    }

    private static func inode(of path: String) -> UInt64? {
        var status: stat = stat()
        return unsafe stat(path, &status) == 0 ? UInt64(status.st_ino) : nil
    }

    private static func path(in storagePath: String) -> String { storagePath + "/target-files" }
}
