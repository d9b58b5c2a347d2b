/// Finds the mounts of single files whose source has been replaced.
///
/// Such a mount keeps the file that it began with. Most editors save by writing a new file, and delete or rename the old one. The kernel
/// then shows the mount's source as `NAME//deleted`, or under its new name. Source: mountinfo in proc(5).
struct StaleMounts {
    /// The file name that each mount's source had when the mount was first seen. The key is the mount's ID and its mount point.
    private var firstNames: [[String]: String] = [:]

    /// The mount points that are stale now.
    ///
    /// - Parameter table: the content of `/proc/self/mountinfo`.
    mutating func update(table: String) -> Set<String> {
        var names: [[String]: String] = [:]
        var stale: Set<String> = []
        for line in table.utf8.split(separator: UInt8(ascii: "\n")) {
            let fields: [String] = line.split(separator: UInt8(ascii: " "), maxSplits: 5).map { String(decoding: $0, as: UTF8.self) }
            guard fields.count > 4 else { continue }
            let source: String = fields[3]
            let point: String = Self.path(fields[4])
            let key: [String] = [fields[0], point]
            let name: String = String(source.split(separator: "/").last ?? "")
            let first: String = firstNames[key] ?? name
            names[key] = first
            // A later mount at the same point hides an earlier one.
            if source.hasSuffix("//deleted") || name != first { stale.insert(point) } else { stale.remove(point) }
        }
        firstNames = names
        return stale
    }

    /// Unescapes a path of `mountinfo`, which writes a space, a tab, a newline and a backslash in octal.
    private static func path(_ field: String) -> String {
        guard field.contains("\\") else { return field }
        return field.replacing("\\040", with: " ").replacing("\\011", with: "\t").replacing("\\012", with: "\n")
            .replacing("\\134", with: "\\")
    }
}
