public import ExporterConfiguration

/// What `init --update --check` needs. The `SetupDirectory` must have `isOnlyChecked` set.
extension SetupChange {
    /// A node's settings, with the paths of its target, module and maintenance files pointing into the set-up's directory.
    public struct NodeFiles {
        public let configuration: NodeConfiguration
        /// Whether the settings name a module file that only the machine has, or that is secret.
        public let lacksModuleFile: Bool
    }

    /// A message for each entry of setup.yml that will not have its intended effect.
    public var ineffective: [String] {
        (generator.plan.routes.ineffective + [listProblem].compactMap(\.self)).map { "\(generator.plan.path): \($0)" }
    }

    public var machineNames: [String] { generator.plan.machines.map(\.name) }

    /// The lines that `--check` prints: advice, the skipped files, and the machines that an update would change.
    public var checkNotes: [String] {
        let plan: SetupPlan = generator.plan
        let directory: SetupDirectory = generator.directory
        var advice: [String] = plan.routes.notes + plan.overrideWarnings + generator.certificateAuthorities.warnings
        advice += plan.doubts + nobodyIsNotified.map { "Warning: " + $0 }
        if !lostModes.isEmpty { advice.append("An update would restore the modes of private files.") }
        if generator.certificateAuthorities.recorded == nil {
            advice.append(
                "Warning: \(directory.shown(CAFingerprints.fileName)) is missing or empty, so a checkout without ca makes new CAs.")
        }
        let own: [String] = generator.absent.sorted().map { "Not checked, because each machine has its own copy: \($0)" }
        guard generator.allSkipped.isEmpty else {
            return advice + own + [
                "Skipped, because these secret files are absent: " + generator.allSkipped.map(directory.shown).joined(separator: ", "),
                "Without them, it is unknown which machines would change.",
            ]
        }
        let parts: Set<String> = Set(differing.map { String($0.prefix { $0 != "/" }) })
        let changed: [String] = machineNames.filter(parts.contains)
        let gone: [String] = formerMachines.filter { !machineNames.contains($0) }
        let others: [String] = ["alertmanager", "prometheus"].filter(parts.contains)
        // Without the casts, Swift 6.2 gives up on the types of this sum.
        return advice + own
            + ([changed.isEmpty ? "No machine would change." : "These machines would change: " + changed.joined(separator: ", ")]
                as [String])
            + ((gone.isEmpty ? [] : ["These machines would leave: " + gone.joined(separator: ", ")]) as [String])
            + (others.map { "The files in \(directory.shown($0)) would change." } as [String])
    }

    /// Returns one `NodeFiles` for each group of machines that read their files with the same settings.
    public func nodeFiles() throws(ConfigurationErrors) -> [NodeFiles] {
        let unread: ConfigurationFiles = ConfigurationFiles(read: { _ in [] }, folderProblem: { _ in nil })
        var seen: Set<[String]> = []
        var all: [NodeFiles] = []
        for machine in generator.plan.machines {
            let settings: NodeSettings = generator.plan.allSettings(machine)
            let modules: String? = settings.texts("probe.config-file").first { !$0.isEmpty }
            let flags: [String] = flags(of: settings)
            guard seen.insert(flags).inserted else { continue }
            let configuration: NodeConfiguration = try NodeConfiguration.load(
                arguments: flags, environment: [:], files: unread, hostName: machine.name)
            all.append(NodeFiles(configuration: configuration, lacksModuleFile: modules != nil && modules.flatMap(pathHere) == nil))
        }
        return all
    }

    private func flags(of settings: NodeSettings) -> [String] {
        var own: NodeSettings = NodeSettings()
        own.values = settings.values.filter { $0.key.hasPrefix("watch.") && !$0.key.hasSuffix("file") }
        own.values["watch.file"] = pathHere(SetupPlan.listName).map(YAMLValue.text)
        own.values["maintenance.file"] = settings.texts("maintenance.file").first.flatMap(pathHere).map(YAMLValue.text)
        // Keep the option even if the module file is absent, because it means that the target list may use modules defined there.
        own.values["probe.config-file"] = settings.texts("probe.config-file").first { !$0.isEmpty }.map { .text(pathHere($0) ?? $0) }
        return own.entries.flatMap { entry in own.texts(entry.key).map { "--\(entry.key)=\($0)" } }
    }

    /// The local path of a file that a setting names, or nil if the set-up's directory lacks the file.
    private func pathHere(_ written: String) -> String? {
        let name: String = String(written.trimmingPrefix(SetupPlan.nodeDirectory + "/"))
        return !name.isEmpty && !name.hasPrefix("/") && generator.directory.has(name) ? generator.directory.shown(name) : nil
    }
}
