import Glibc

// Where the service may write. Source: `ProtectSystem=` in systemd.exec(5).
extension InstalledService {
    /// The commands and the installer of `init` expect the store in the unit's state directory, and systemd waits for a mount there.
    public static let otherDiskAdvice: String =
        "To use another disk, keep the storage path /var/lib/quorum-exporter, and mount the disk there (docs/installing.md#another-disk)"

    private static let ownDirectories: KeyValuePairs<String, String> = [
        "StateDirectory": "/var/lib/", "RuntimeDirectory": "/run/", "CacheDirectory": "/var/cache/", "LogsDirectory": "/var/log/",
    ]
    private static let openingKeys: [String] = ["ReadWritePaths", "ReadWriteDirectories", "BindPaths", "TemporaryFileSystem"]

    /// The file system with the limits of the unit's sandbox.
    ///
    /// - Parameter isInside: whether this process runs in the sandbox. The unit then only explains a problem that `files` has.
    public func sandboxing(_ files: ConfigurationFiles, isInside: Bool) -> ConfigurationFiles {
        @Sendable func problem(_ path: String, found: String?, advice: String) -> String? {
            guard found != nil || !isInside, forbidsWriting(path) else { return found }
            return "cannot be written in the sandbox of the systemd service. " + advice
        }
        return ConfigurationFiles(
            read: files.read, folderProblem: { problem($0, found: files.folderProblem($0), advice: Self.otherDiskAdvice) },
            fileProblem: { problem($0, found: files.fileProblem($0, $1), advice: "Put the file into the storage path") })
    }

    /// False in doubt, such as for a relative path or a unit with specifiers.
    private func forbidsWriting(_ path: String) -> Bool {
        func entries(_ key: String) -> [String] {
            all(key).flatMap(SystemdText.words).flatMap { $0.drop(while: "-+".contains).split(separator: ":") }.map(String.init)
        }
        var writable: [String] = ["/dev", "/tmp", "/var/tmp"] + Self.openingKeys.flatMap(entries)
        for (key, parent) in Self.ownDirectories { writable += entries(key).map { parent + $0 } }
        guard all("ProtectSystem").last == "strict", path.hasPrefix("/"), !writable.joined().contains("%") else { return false }
        return !writable.contains { Self.resolved(path).starts(with: Self.resolved($0)) }
    }

    /// The names of an absolute path, without links in the part that exists.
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
