/// What `quorum-exporter init` writes and removes. Creating this value changes nothing on disk.
///
///     let change = try SetupChange(updating: SetupDirectory(path: "setup"), version: "2.0.0", now: now)
///     print(change.nextSteps)
public struct SetupChange {
    /// The files to write, in order. Files that the directory already has with the same content are left out.
    public let written: [SetupFile]
    /// Generated files that the set-up no longer has.
    public let removed: [String]
    /// The fingerprint of each generated file, so that the next update notices an edit.
    public let record: SetupFile
    /// The modes to restore, by path, for unchanged private files that have lost their mode, as in a copy from an archive.
    public let lostModes: [String: UInt32]
    /// The modes to set for the machines that run Docker, in order.
    public let containerModes: [ContainerMode]
    /// The check to run with `amtool check-config`; nil if the user has written nothing in Alertmanager's own syntax.
    public let amtoolCheck: AmtoolCheck?
    let occasion: Occasion
    let generator: SetupGenerator
    /// The names of the machines that had a directory.
    let formerMachines: [String]
    /// The names of the `formerMachines` whose address changes.
    let movedMachines: [String]
    /// The paths of the generated files that differ from the last update's, whether or not the directory still has the old files.
    let differing: [String]
    let ignore: GitIgnore
    let environment: EnvironmentFiles

    /// Resolves a host to its IP addresses. Returns an empty list if it has none.
    public typealias Lookup = (_ host: String) -> [String]

    enum Occasion { case creation, update }

    static let recordName: String = ".generated"

    /// Plans the files of a new set-up.
    ///
    /// - Parameter now: seconds since 1970.
    public init(creating description: SetupDescription, in directory: SetupDirectory, version: String, now: Int64, lookUp: Lookup) throws {
        try self.init(.creation, directory, adding: description.secrets + [description.file], version: version, now: now, lookUp: lookUp)
    }

    public init(
        updating directory: SetupDirectory, addsDocker: Bool = false, version: String, now: Int64, lookUp: Lookup = { _ in [] }
    ) throws {
        guard directory.has(SetupDescription.fileName) else {
            throw SetupError("\(directory.path) has no setup.yml. Name the set-up with --output")
        }
        let edited: SetupFile? = addsDocker ? try SetupDescription.addingDocker(in: directory) : nil
        try self.init(.update, directory, adding: edited.map { [$0] } ?? [], version: version, now: now, lookUp: lookUp)
    }

    private init(_ occasion: Occasion, _ stored: SetupDirectory, adding sources: [SetupFile], version: String, now: Int64, lookUp: Lookup)
        throws
    {
        var directory: SetupDirectory = stored
        directory.pending = sources
        let name: String = SetupDescription.fileName
        let document: YAMLValue = try directory.yaml(name) ?? .nothing
        let plan: SetupPlan = try SetupPlan(document, path: directory.shown(name), secrets: SecretFiles(namedIn: document, in: directory))
        let ignoring: [SetupFile] =
            directory.has(GitIgnore.fileName) ? [] : [GitIgnore.file(hasSecretsInSetup: !plan.secrets.linesWithSecrets.isEmpty)]
        directory.pending += ignoring
        ignore = try GitIgnore(in: directory)
        let recorded: [String: String] = try SetupChange.recorded(in: directory)
        // Find the machines of the previous update by their installer or their certificate. In a fresh checkout, the user may have restored
        // only the certificates, and a checkout for `--check` may have neither.
        let signs: [String] = directory.matches("*/install") + directory.matches("*\(SetupPlan.nodeDirectory)/member.pem")
        formerMachines = Set(signs.map { String($0.prefix { $0 != "/" }) }).sorted()
            .filter { recorded.isEmpty || recorded[$0 + "/install"] != nil }
        movedMachines = plan.machines.filter { SetupChange.hasMoved($0, in: plan, from: stored) }.map(\.name)
        let knowsMachines: Bool = !directory.isOnlyChecked || !formerMachines.isEmpty
        if knowsMachines, let only = plan.machines.first, plan.machines.count == 1,
            !(plan.initialMembers + formerMachines).contains(only.name)
        {
            throw SetupError(
                "\(plan.path): \(only.name) would have no machine to join. To move a single machine, keep its name and restore a backup. "
                    + "If no cluster runs yet, name it in initial-members")
        }
        var generator: SetupGenerator = try SetupGenerator(plan, in: directory, version: version, now: now)
        let files: [SetupFile] = try generator.files()
        if generator.allSkipped.isEmpty {
            try SetupChange.refuseEdits(in: directory, recorded: recorded, generated: files)
            try ComposeFile.refuseOwn(in: directory, recorded: recorded, generated: files)
            if occasion == .update, recorded.isEmpty { try SetupChange.refuseUnrecorded(in: directory, generated: files) }
        }
        // An existing target list in a machine's directory is never overwritten. It belongs to the user, and is for the first install.
        // With Docker, the directory has no list, because each copy to the machine would replace the list there.
        let readers: [Machine] = plan.machines.filter(plan.hasTargets)
        if plan.usesDocker, !stored.isOnlyChecked { try SetupChange.refuseLists(of: readers, in: directory) }
        let lists: [SetupFile] =
            plan.usesDocker ? [] : readers.map { SetupFile($0.name + SetupPlan.targetsPath, SetupPlan.targetsTemplate) }
        let formerLists: [String] = try formerMachines.map { $0 + SetupPlan.targetsPath }.filter { path in
            try !lists.contains { $0.path == path } && SetupPlan.isTargetsTemplate(directory.text(path))
        }
        environment = try EnvironmentFiles(for: plan, in: directory, moved: movedMachines, lookUp: lookUp)
        let gone: [String] = formerMachines.filter { name in !plan.machines.contains { $0.name == name } }
        let formerEnvironments: [String] = plan.usesDocker ? gone.map(EnvironmentFiles.path) : []
        containerModes = plan.machines.flatMap { ContainerMode.all(for: $0, in: plan, of: files, stored: stored) }
        let certificateAuthorities: CertificateAuthorities = generator.certificateAuthorities
        let isRecorded: Bool = certificateAuthorities.recorded?.file == certificateAuthorities.fingerprints.file
        let rewritten: [SetupFile] = try files.filter { try directory.read($0.path) != $0.bytes }
        let dropped: [String] = Set(recorded.keys).subtracting(files.map(\.path)).sorted()
        // Write `.gitignore` first, so that git ignores the secrets before they exist.
        let inputs: [SetupFile] =
            ignoring + sources + certificateAuthorities.created + (isRecorded ? [] : [certificateAuthorities.fingerprints.file])
        written = inputs + lists.filter { !directory.has($0.path) } + environment.written + rewritten
        removed = (dropped + formerEnvironments).filter(directory.has) + formerLists
        differing = rewritten.filter { recorded[$0.path] != fingerprint($0.bytes) }.map(\.path) + dropped
        record = SetupFile(SetupChange.recordName, files.map { "\(fingerprint($0.bytes)) \($0.path)" }.joined(separator: "\n"))
        var modes: [String: UInt32] = [:]
        for path in directory.matches("ca/*/*.key") + Array(plan.secrets.contents.keys) { modes[path] = 0o600 }
        for file in files where file.mode & 0o077 == 0 && !rewritten.contains(file) { modes[file.path] = file.mode }
        for entry in containerModes { modes[entry.path] = nil }
        // Ignore the owner's write bit and the group's bits, because a file may be read-only or shared with a group on purpose.
        lostModes = modes.filter { path, mode in stored.mode(path).map { $0 & 0o507 != mode & 0o507 } ?? false }
        amtoolCheck = try AmtoolCheck(of: files, plan: plan)
        self.occasion = occasion
        self.generator = generator
    }

    /// Whether the machine's cluster address has changed since its config.yml was generated. Returns false if that file cannot be read,
    /// because `refuseEdits` reports that problem.
    private static func hasMoved(_ machine: Machine, in plan: SetupPlan, from directory: SetupDirectory) -> Bool {
        let path: String = machine.name + SetupPlan.nodeDirectory + "/config.yml"
        guard let former = try? NodeSettings(directory.yaml(path) ?? .nothing, path: path).texts("cluster.join") else { return false }
        return !former.isEmpty && !former.contains(plan.clusterAddress(machine))
    }

    /// The fingerprints that the last update has recorded in `.generated`, by path.
    private static func recorded(in directory: SetupDirectory) throws(SetupError) -> [String: String] {
        let rows: [[Substring]] = (try directory.text(recordName) ?? "").split(whereSeparator: \.isNewline).map { $0.split(separator: " ") }
        // An update removes these paths, so none may lead out of the directory.
        let safe: [[Substring]] = rows.filter { row in
            row.count == 2 && row[1].contains("/") && !row[1].split(separator: "/").contains("..")
                && !row[1].contains { "*?[".contains($0) }
        }
        return Dictionary(safe.map { (String($0[1]), String($0[0])) }) { $1 }
    }

    /// Throws if the update would change an existing file. Without the record in `.generated`, any such file may have been edited.
    private static func refuseUnrecorded(in directory: SetupDirectory, generated: [SetupFile]) throws(SetupError) {
        var lines: [String] = []
        for file in generated where !["/install", ".pem", ".key"].contains(where: { file.path.hasSuffix($0) }) {
            if let bytes = try directory.read(file.path), bytes != file.bytes { lines.append("  " + directory.shown(file.path)) }
        }
        guard !lines.isEmpty else { return }
        let heading: String = "\(directory.shown(recordName)) is missing, so these files may have edits that an update would lose:"
        throw SetupError(([heading] + lines + ["Put it back, or delete them. Nothing was written."]).joined(separator: "\n"))
    }

    private static func refuseEdits(in directory: SetupDirectory, recorded: [String: String], generated: [SetupFile]) throws(SetupError) {
        var lines: [String] = []
        for (path, former) in recorded.sorted(by: { $0.key < $1.key }) {
            guard let bytes = try directory.read(path), fingerprint(bytes) != former else { continue }
            // A changed certificate or key does not count as an edit.
            // A good one that the user has issued stays, and a bad one is issued again.
            let isIssued: Bool = recorded[path.dropLast(4) + ".pem"] != nil && recorded[path.dropLast(4) + ".key"] != nil
            if !isIssued, !generated.contains(where: { $0.path == path && $0.bytes == bytes }) { lines.append(directory.shown(path)) }
        }
        for machine in Set(recorded.keys.filter { $0.hasSuffix("/install") }.map { String($0.dropLast(8)) }).sorted() {
            let known: [String] = [machine + SetupPlan.targetsPath] + generated.map(\.path)
            lines += directory.files(below: machine + "/etc").filter { recorded[$0] == nil && !known.contains($0) && !$0.hasSuffix("~") }
                .map(directory.shown)
        }
        guard !lines.isEmpty else { return }
        let composeFiles: Int = lines.count { $0.hasSuffix("/" + ComposeFile.name) }
        var destinations: [String] = []
        if composeFiles < lines.count { destinations.append(directory.shown(SetupDescription.fileName)) }
        if composeFiles > 0 { destinations.append("compose.override.yaml beside each \(ComposeFile.name)") }
        throw SetupError(
            (["these files were edited or added after init wrote their directory:"] + lines.map { "  " + $0 } + [
                "Move what you want to keep to \(destinations.joined(separator: " or to ")), and delete them. Nothing was written."
            ]).joined(separator: "\n"))
    }
}
