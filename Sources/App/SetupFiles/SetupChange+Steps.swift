extension SetupChange {
    /// The instructions that `init` prints after it has written the files.
    public var nextSteps: String {
        let steps: [String] = occasion == .creation ? firstSteps : laterSteps
        let numbered: [String] = steps.enumerated().map { "\($0.offset + 1). \($0.element)" }
        let paragraphs: [[String]] =
            occasion == .creation
            ? [[heading], numbered, requirement, [plan.ports], passwordNotes, secretNotes, firstNotes, plan.routes.notes, plan.doubts]
            : [
                [heading], numbered, requirement, written.isEmpty ? [] : secretNotes, notes,
                plan.routes.notes + plan.overrideWarnings + (listProblem.map { ["Warning: " + $0] } ?? []), plan.doubts,
            ]
        return paragraphs.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }

    /// A warning if the target list beside setup.yml would not be used, or if the set-up has no source of targets at all.
    var listProblem: String? {
        let list: String = directory.shown(SetupPlan.listName)
        switch (directory.has(SetupPlan.listName), plan.machinesWithTargetFiles.first) {
        case (true, let reader?):
            return "install does not copy \(list), and \(reader.name) reads a target file of its own. "
                + "Write watch.file: [] under settings, and deploy the list with 'quorum-exporter watch apply'."
        case (false, nil) where plan.machines.allSatisfy({ plan.allSettings($0).texts("watch.prometheus").isEmpty }):
            return "no machine reads a target file or a Prometheus, and \(list) does not exist. Put the target list there."
        case (true, nil), (false, _): return nil
        }
    }

    var plan: SetupPlan { generator.plan }
    var directory: SetupDirectory { generator.directory }

    private func hasChanged(_ name: String) -> Bool { (written.map(\.path) + removed).contains { $0.hasPrefix(name + "/") } }

    /// The machines whose files change, in the order of installation. New and moved machines come first, so that the cluster keeps its
    /// quorum while the others restart.
    var changedMachines: [Machine] {
        let changed: [Machine] = plan.machines.filter { hasChanged($0.name) }
        return changed.filter { !isStaying($0) } + changed.filter(isStaying)
    }

    func isStaying(_ machine: Machine) -> Bool { formerMachines.contains(machine.name) && !movedMachines.contains(machine.name) }

    private var heading: String {
        let names: String = plan.machines.map(\.name).filter(hasChanged).joined(separator: ", ")
        let next: String = plan.usesDocker ? "Next:" : "Next, as root:"
        switch occasion {
        case .creation: return "Wrote \(directory.path), for \(names). \(next)"
        case .update where names.isEmpty && plan.usesDocker:
            return "The machines' directories are up to date. The upgrade in docs/docker.md copies them to the machines."
        case .update where names.isEmpty: return "The machines' directories are up to date. Each one's install shows if its machine is."
        case .update: return "Updated \(names). \(next)"
        }
    }

    private var packages: String { "apt install ./quorum-exporter_*.deb" + (plan.runsAlertmanager ? " prometheus-alertmanager" : "") }

    /// A note if setup.yml names no receiver of pages. Empty with the user's own Alertmanager, whose routes can decide who is notified.
    var nobodyIsNotified: [String] {
        guard !plan.notifiesSomebody, plan.runsAlertmanager else { return [] }
        return ["Nobody is notified yet. Fill in notify in \(plan.path), and run: " + updateCommand]
    }

    private var updateCommand: String {
        // Suggest `docker run` only for a set-up inside the working directory, because the container mounts nothing else.
        let isMounted: Bool = plan.usesDocker && !directory.path.hasPrefix("/") && !directory.path.hasPrefix("..")
        return (isMounted ? Self.inNewContainer : "quorum-exporter") + " init --update"
            + (directory.path == "setup" ? "" : " --output " + shellWord(directory.path))
    }

    private var firstSteps: [String] {
        guard !plan.usesDocker else { return nobodyIsNotified + merging + firstDockerSteps }
        return nobodyIsNotified + merging + ["Where the packages are missing: " + packages] + installing + [
            "Add your targets to \(SetupPlan.targetsPath) on \(plan.machines[0].host).", "Send a test page: quorum-exporter alerts test",
        ]
    }

    private var laterSteps: [String] {
        var steps: [String] = formerMachines.filter { name in !plan.machines.contains { $0.name == name } }.map { name in
            "On a machine that stays: \(plan.usesDocker ? Self.inNodeContainer : "quorum-exporter") members remove \(name)"
        }
        if !steps.isEmpty, plan.usesDocker {
            steps[0] += "\n     Without a quorum, start the other voters first. If too few can run, restore a backup (docs/docker.md)."
        } else if !steps.isEmpty {
            steps[0] +=
                "\n     Without a quorum, start the other voters first. If too few of them can run, stop all nodes, and run"
                + "\n     'quorum-exporter recover' on the one with the newest data (docs/recovery.md)."
        }
        let added: [String] = plan.machines.filter { !formerMachines.contains($0.name) }.map(\.host)
        if !added.isEmpty, !plan.usesDocker {
            steps.append("On \(added.joined(separator: ", ")): " + packages)
        }
        if hasChanged("prometheus") {
            let password: String =
                generator.scrapingUser.map { " It reads the password of \($0) from \(SetupGenerator.passwordFile), beside them." } ?? ""
            steps.append("If you use Prometheus, give it the new files in \(directory.shown("prometheus"))." + password)
        }
        return steps + merging + (plan.usesDocker ? deploying : installing)
    }

    private var merging: [String] {
        guard !plan.runsAlertmanager, hasChanged("alertmanager") else { return [] }
        let unfilled: String = plan.notifiesSomebody ? "" : ". It notifies nobody until you fill in notify in \(plan.path)"
        return [
            """
            Merge one of these files into the configuration of each Alertmanager, and reload it:
                 \(directory.shown(RouteAddition.path)) lets your own routes decide who is paged.
                 \(directory.shown("alertmanager/routes.yml")) has routes of its own, which bypass yours\(unfilled).
            """
                + (plan.notifiesSomebody
                    ? "\n     Its receivers do not use your global http_config, so copy a proxy or a CA into them." : "")
        ]
    }

    private var requirement: [String] { plan.routes.requirement > .base ? [plan.routes.requirement.reason] : [] }

    private var installing: [String] {
        guard let first = changedMachines.first else { return [] }
        guard plan.machines.count > 1 else { return ["On \(first.host): " + shellWord("\(directory.path)/\(first.name)/install")] }
        let commands: [String] = changedMachines.map { machine in
            let host: String = destination(machine)
            return "     scp -r \(shellWord(directory.shown(machine.name))) \(host) && ssh root@\(machine.host) ./\(machine.name)/install"
        }
        return [(["Copy each machine's directory to it, and install it, one after the other:"] + commands).joined(separator: "\n")]
    }

    private var passwordNotes: [String] {
        guard let password = plan.webPassword else { return [] }
        return [
            "The status page and the metrics need the user \(WebPassword.user), with the password in \(directory.shown(password.path)).",
            "Without TLS on that port, the password travels in clear text. \"A password\" in docs/changing.md shows how to add TLS.",
        ]
    }

    private var firstNotes: [String] {
        var notes: [String] = [
            "To change anything later, edit \(plan.path), and run: " + updateCommand,
            "The CAs and their certificates are valid for ten years.",
            "\(directory.shown("prometheus")) has a scrape job, rules and two dashboards to import into Grafana. Pages do not need them.",
        ]
        if !plan.hasHeartbeat {
            notes.append("Without --heartbeat, nobody is told when \(plan.machines.count == 1 ? "the machine dies" : "all machines die").")
        }
        return notes
    }

    private var notes: [String] {
        var notes: [String] = generator.certificateAuthorities.warnings + nobodyIsNotified
        notes += generator.certificateAuthorities.created.filter { $0.path.hasSuffix(".pem") }.map {
            "Created the CA \(directory.shown($0.path))."
        }
        for machine in plan.machines
        where occasion == .update && written.contains(where: { $0.path == machine.name + SetupPlan.targetsPath }) {
            notes.append("Edit \(SetupPlan.targetsPath) on \(machine.host). If it is missing there, install fills it from the cluster.")
        }
        if !plan.usesDocker, !containerModes.isEmpty, !removed.contains(where: { $0.hasSuffix("/" + ComposeFile.name) }) {
            notes.append("If these machines run Docker, repeat this update with --docker, which also updates their \(ComposeFile.name).")
        }
        let issued: [String] = generator.certificateAuthorities.issued
        if !issued.isEmpty { notes.append("Issued \(issued.count == 1 ? directory.shown(issued[0]) : "\(issued.count) certificates").") }
        if !plan.bootstraps, Set(formerMachines) != Set(plan.machines.map(\.name)) {
            notes.append("These machines only join the cluster that runs. If none runs yet, name them all in initial-members.")
        }
        return notes + generator.absent.sorted().map { "\($0) is not part of the set-up, so each machine needs its own copy." }
    }

    /// Root's home directory on a machine, for scp.
    func destination(_ machine: Machine) -> String {
        machine.host.contains(":") ? shellWord("root@[\(machine.host)]:") : "root@\(machine.host):"
    }

    func shellWord(_ text: String) -> String {
        let isPlain: Bool = text.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        return isPlain ? text : "'" + text.replacing("'", with: #"'\''"#) + "'"
    }
}
