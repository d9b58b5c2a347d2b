import Glibc

// What the service may read and write. Source: `ProtectSystem=` and `ProtectHome=` in systemd.exec(5).
extension InstalledService {
    /// Advice for a user who has changed the storage path. The store should stay in the unit's state directory, because the commands and
    /// `init`'s installer expect it there, and systemd waits for a disk that is mounted there.
    public static let otherDiskAdvice: String =
        "To use another disk, keep the storage path /var/lib/quorum-exporter, and mount the disk there (docs/installing.md#another-disk)"

    private static let ownDirectories: KeyValuePairs<String, String> = [
        "StateDirectory": "/var/lib/", "RuntimeDirectory": "/run/", "CacheDirectory": "/var/cache/", "LogsDirectory": "/var/log/",
    ]
    private static let openingKeys: [String] = ["ReadWritePaths", "ReadWriteDirectories", "BindPaths", "TemporaryFileSystem"]
    private static let homes: [String] = ["/home", "/root", "/run/user"]
    private static let hiddenText: String = "is hidden from the systemd service by ProtectHome=. Put the file into /etc/quorum-exporter"

    /// The access to `homes` that `ProtectHome=` allows. `ProtectSystem=` does not affect these directories.
    private enum HomeAccess { case open, readOnly, emptied, inaccessible }

    /// Wraps `files` so that it reports the paths that the unit's sandbox hides or makes read-only.
    ///
    /// - Parameter isInside: whether this process already runs in the sandbox. If so, `files` decides whether a path is usable, and the
    ///   unit's settings only improve the error message.
    public func sandboxing(_ files: ConfigurationFiles, isInside: Bool) -> ConfigurationFiles {
        @Sendable func read(_ path: String) throws(FileProblem) -> [UInt8] {
            guard hides(path) else { return try files.read(path) }
            if isInside, case .success(let content) = Result(catching: { try files.read(path) }) { return content }
            throw FileProblem(Self.hiddenText)
        }
        @Sendable func problem(_ path: String, found: String?, advice: String) -> String? {
            guard found != nil || !isInside, forbidsWriting(path) else { return found }
            return "cannot be written in the sandbox of the systemd service. " + advice
        }
        return ConfigurationFiles(
            read: read, folderProblem: { problem($0, found: files.folderProblem($0), advice: Self.otherDiskAdvice) },
            fileProblem: { problem($0, found: files.fileProblem($0, $1), advice: "Put the file into the storage path") })
    }

    /// Throws if the sandbox hides a file that the node will read later, such as a target list.
    public func checkInputs(of configuration: NodeConfiguration) throws(ConfigurationErrors) {
        let lines: [String] = MissingFiles.inputs.flatMap { option in
            (configuration.given[option.key] ?? []).filter { hides(MissingFiles.parts(of: $0).path) }
                .map { "--\(option.key): \(ErrorText.quoted($0)) \(Self.hiddenText)" }
        }
        guard lines.isEmpty else { throw ConfigurationErrors(lines: lines) }
    }

    private var homeAccess: HomeAccess {
        switch all("ProtectHome").last {
        case "yes", "true", "on", "1": .inaccessible
        case "tmpfs": .emptied
        case "read-only": .readOnly
        default: .open
        }
    }

    /// Whether `ProtectHome=` hides the path from the service. Returns false in doubt, such as for a relative path or a unit with
    /// specifiers.
    private func hides(_ path: String) -> Bool {
        guard path.hasPrefix("/"), Self.isHome(path) else { return false }
        switch homeAccess {
        case .open, .readOnly: return false
        case .emptied: return Self.isOutside(["BindPaths", "BindReadOnlyPaths"].flatMap(entries), path)
        case .inaccessible: return true
        }
    }

    /// Whether the sandbox keeps the service from writing to the path. Returns false in doubt, such as for a relative path.
    private func forbidsWriting(_ path: String) -> Bool {
        guard path.hasPrefix("/") else { return false }
        var writable: [String] = ["/dev", "/tmp", "/var/tmp"] + Self.openingKeys.flatMap(entries)
        for (key, parent) in Self.ownDirectories { writable += entries(key).map { parent + $0 } }
        guard Self.isHome(path) else { return all("ProtectSystem").last == "strict" && Self.isOutside(writable, path) }
        switch homeAccess {
        case .open: return false
        case .readOnly: return Self.isOutside(writable, path)
        case .emptied: return Self.isOutside(["BindPaths", "TemporaryFileSystem"].flatMap(entries), path)
        case .inaccessible: return true
        }
    }

    private func entries(_ key: String) -> [String] {
        all(key).flatMap(SystemdText.words).flatMap { $0.drop(while: "-+".contains).split(separator: ":") }.map(String.init)
    }

    /// Whether the path is in one of `homes`, either as written or after resolving symbolic links.
    private static func isHome(_ path: String) -> Bool { !isOutside(homes, path) || homes.contains { (path + "/").hasPrefix($0 + "/") } }

    private static func isOutside(_ directories: [String], _ path: String) -> Bool {
        !directories.contains { $0.contains("%") || resolved(path).starts(with: resolved($0)) }
    }

    /// Splits an absolute path into its components, and resolves symbolic links in the part that exists.
    private static func resolved(_ path: String) -> [Substring] {
        let names: [Substring] = path.split(separator: "/")
        for last in names.indices.reversed() {
            guard let real = unsafe realpath("/" + names[...last].joined(separator: "/"), nil) else { continue }
            defer { unsafe free(real) }
            let existing: String = unsafe String(cString: real)
            return existing.split(separator: "/") + names.dropFirst(last + 1)
        }
        return names
    }
}
