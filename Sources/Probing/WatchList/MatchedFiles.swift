import DocumentFiles
import FoundationEssentials
import JSONText

/// The files that each pattern of `--watch.file` matched when the node last read a valid list.
///
/// A pattern also loses its files when their directory is unmounted, and that must not remove their targets. A mount is likeliest to be
/// missing after a boot, so the node keeps this value in its storage path.
public struct MatchedFiles: Equatable, Sendable {
    /// The paths by pattern.
    var paths: [String: [String]] = [:]

    public init() {}

    /// Loads the value. A missing or damaged file gives an empty value, as after an upgrade.
    public init(storagePath: String) {
        do {
            paths = try JSONDecoder().decode([String: [String]].self, from: Data(ListFile.bytes(Self.path(in: storagePath))))
        } catch {
            paths = [:]
        }
    }

    /// Saves the value in the storage path, replacing its file atomically. This blocks on the disk.
    public func write(storagePath: String) throws {
        try Data(JSONText.encode(paths)).write(to: URL(filePath: Self.path(in: storagePath)), options: .atomic)
    }

    private static func path(in storagePath: String) -> String { storagePath + "/target-files" }
}
