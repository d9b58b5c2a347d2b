/// Makes all files of a plan. Below a machine's `etc/`, they have the paths that they get on the machine.
struct SetupGenerator {
    let plan: SetupPlan
    let directory: SetupDirectory
    /// The version of this program.
    let version: String
    var certificateAuthorities: CertificateAuthorities
    /// Paths that the settings name, and that the directory has no file for.
    var absent: Set<String> = []
    /// The files beside setup.yml that are copied to the machines. `skipped` has the missing ones that `--check` skips.
    var attached: Set<String> = []
    var skipped: Set<String> = []
    /// The lines with secrets in the `attached` files, in the form of `Attachments.secrets`.
    var attachedSecrets: [String: [Int]] = [:]
    /// The content of each machine's `--web.config.file`, from which Prometheus's scrape settings are derived. A file that only the machine
    /// has is left out.
    var webFiles: [String: YAMLValue] = [:]
    /// The bcrypt hash of the plan's `webPassword`.
    let passwordHash: String?

    /// Creates a generator, and loads or creates the plan's CAs.
    ///
    /// - Parameter now: seconds since 1970.
    init(_ plan: SetupPlan, in directory: SetupDirectory, version: String, now: Int64) throws {
        self.plan = plan
        self.directory = directory
        self.version = version
        certificateAuthorities = try CertificateAuthorities(for: plan, in: directory, now: now)
        let seed: [UInt8] = try certificateAuthorities.trusted(.cluster, as: "").bytes
        passwordHash = try plan.webPassword?.hash(seed: seed)
    }

    /// Generates all files except the CAs and the target list, which are written only once.
    mutating func files() throws -> [SetupFile] {
        var files: [SetupFile] = []
        for machine in plan.machines {
            var own: [SetupFile] = try nodeFiles(machine)
            if plan.runsAlertmanager { own += try alertmanagerFiles(machine) }
            files += own + [installer(machine, of: own)]
            if plan.usesDocker { files += dockerFiles(machine, beside: own) }
        }
        if !plan.runsAlertmanager {
            files.append(SetupFile("alertmanager/routes.yml", try SeparateReceivers.applied(to: plan.routes.toMerge, prefix: "quorum-")))
            files.append(SetupFile(RouteAddition.path, try RouteAddition(from: plan.routes).text))
            files.append(SetupFile("alertmanager/" + AlertmanagerRoutes.mergedTemplateName, Bundled.template, mode: 0o644))
        }
        return files + (try prometheusFiles())
    }

    /// All missing files and directories that `--check` skips.
    var allSkipped: [String] { certificateAuthorities.skipped + plan.secrets.skipped + skipped.sorted() }

    mutating func note(_ attachments: Attachments) {
        absent.formUnion(attachments.absent)
        attached.formUnion(attachments.files.map(\.path))
        skipped.formUnion(attachments.skipped)
        attachedSecrets.merge(attachments.secrets) { first, _ in first }
    }

    /// The files that a machine with Docker needs in addition to its `own`.
    private func dockerFiles(_ machine: Machine, beside own: [SetupFile]) -> [SetupFile] {
        // The node watches when Alertmanager's certificates expire. It mounts copies of them, so that it cannot read their keys.
        let tls: String = machine.name + SetupGenerator.tlsDirectory
        let certificates: [SetupFile] = own.filter { $0.path.hasPrefix(tls + "/") && $0.path.hasSuffix(".pem") && $0.mode == 0o644 }
            .map { SetupFile(tls + "/public" + $0.path.dropFirst(tls.count), bytes: $0.bytes) }
        let template: SetupFile = SetupFile(machine.name + "/etc/targets.template", SetupPlan.targetsTemplate)
        return [ComposeFile.file(for: machine, in: plan)] + certificates + (plan.hasTargets(machine) ? [template] : [])
    }

    private func installer(_ machine: Machine, of files: [SetupFile]) -> SetupFile {
        let values: [String: String] = [
            "VERSION": version, "HOST": machine.host, "MEMBER": machine.name, "MEMBERS": plan.machines.map(\.name).joined(separator: " "),
            "PEER": plan.machines.first { $0 != machine }?.host ?? "",
            "LIST_HOST": ([machine] + plan.machines).first(where: plan.hasTargets)?.host ?? "",
            "LEAST_ALERTMANAGER": plan.routes.requirement.version, "TOO_OLD": plan.routes.requirement.reason,
            "FILES": files.map { $0.path.dropFirst(machine.name.count) }.sorted().joined(separator: "\n"),
            "TEMPLATE": SetupPlan.targetsTemplate, "PORTS": plan.ports,
        ]
        let parts: [String] = Bundled.installer.utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        var script: String = parts[0]
        for (previous, part) in zip(parts, parts.dropFirst()) { script += values[part] ?? (values[previous] == nil ? "@" + part : part) }
        return SetupFile(machine.name + "/install", script, mode: 0o700)
    }
}
