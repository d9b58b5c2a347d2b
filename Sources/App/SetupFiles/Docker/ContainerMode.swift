/// The mode of a file or a directory that a machine with Docker gets.
///
/// A copy to the machine may change any file's owner and group, and may bring its mode along. So all that the containers mount is readable
/// by any user, and the private directories above it protect the secrets.
public struct ContainerMode: Sendable {
    /// The path, relative to the output directory.
    public let path: String
    public let mode: UInt32

    /// The modes of a machine's directories and generated `files`. The private directories come first, so that no secret is ever exposed.
    static func all(for machine: Machine, in plan: SetupPlan, of files: [SetupFile], stored: SetupDirectory) -> [ContainerMode] {
        // A machine may run Docker even if setup.yml lacks `docker`, because the user may have copied the Compose file by hand.
        guard plan.usesDocker || stored.has(machine.name + "/" + ComposeFile.name) else { return [] }
        let etc: String = machine.name + "/etc"
        let mounted: [String] = files.map(\.path).filter { $0.hasPrefix(etc + "/") }
        let parents: [String] = mounted.flatMap { path in path.indices.filter { path[$0] == "/" }.map { String(path[..<$0]) } }
        let directories: [String] = Set(parents).filter { $0.hasPrefix(etc + "/") }.sorted()
        // Leave out symbolic links, because the private directories do not protect the files that they point at.
        let regular: [String] = mounted.filter { !stored.has($0) || stored.mode($0) != nil }
        var modes: [ContainerMode] = [machine.name, etc].map { ContainerMode(path: $0, mode: 0o700) }
        modes += directories.map { ContainerMode(path: $0, mode: 0o755) }
        if plan.usesDocker { modes += regular.map { ContainerMode(path: $0, mode: 0o644) } }
        return modes
    }
}
