public import Foundation

/// The project's files, found from where this file was compiled.
public enum Repository {
    /// The top folder.
    public static let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../..").standardizedFileURL

    /// A file of the project, by its path from the top folder.
    public static func url(_ path: String) -> URL { root.appending(path: path) }

    /// The whole text of a file.
    public static func text(_ path: String) throws -> String { try String(contentsOf: url(path), encoding: .utf8) }

    /// The paths of all files below a folder whose names end so, sorted; none when the folder is missing.
    public static func paths(below folder: String, ending suffix: String = "") -> [String] {
        guard let found = FileManager.default.enumerator(atPath: url(folder).path) else { return [] }
        var paths: [String] = []
        for case let path as String in found where path.hasSuffix(suffix) {
            let full = folder.isEmpty ? path : folder + "/" + path
            if found.fileAttributes?[.type] as? FileAttributeType == .typeRegular { paths.append(full) }
        }
        return paths.sorted()
    }
}
