/// The steps for machines with Docker. docs/docker.md has the same commands as loops.
extension SetupChange {
    static let inNodeContainer: String = "docker exec \(ComposeFile.nodeContainer) quorum-exporter"
    static let inNewContainer: String = #"docker run --rm --user "$(id -u):$(id -g)" --volume "$PWD:/mnt" --workdir /mnt quorum-exporter"#

    var firstDockerSteps: [String] {
        let first: Machine = plan.machines[0]
        return deploying + [
            "Add your targets to ~root/\(first.name)\(SetupPlan.targetsPath) on \(first.host).",
            "Send a test page: ssh root@\(first.host) \(Self.inNodeContainer) alerts test",
        ]
    }

    var deploying: [String] {
        let addresses: [String] = environment.unresolved.map { machine in
            "\(machine.host) has no usable IP address here. Fill in ADDRESS in \(directory.shown(EnvironmentFiles.path(of: machine.name)))."
        }
        guard !changedMachines.isEmpty else { return addresses }
        // List all machines, not only the changed ones, because the previous update's deployment may have stopped halfway.
        let machines: [Machine] = plan.machines.filter { !isStaying($0) } + plan.machines.filter(isStaying)
        // End with `can-stop` for the first machine, which succeeds only once the other machines have a quorum without it.
        let all: [String] = machines.flatMap(commands) + (machines.count > 1 ? [canStop(machines[0])] : [])
        var lines: [String] = [
            "Copy, check and start one machine after the other. This stops at a failure:",
            all.map { "     " + $0 }.joined(separator: " &&\n"),
        ]
        if occasion == .update {
            lines.append("   Correct a failed check at once, because that machine would not restart with the copied files.")
            if machines.count > 1 {
                lines.append("   Leave out a machine's can-stop if its node does not run, or no cluster has formed yet.")
            }
        }
        return addresses + [lines.joined(separator: "\n")]
    }

    /// Throws if a machine's directory has a target list, which each copy of that directory would put in place of the machine's list. An
    /// unedited template is no obstacle, because the update removes it.
    static func refuseLists(of machines: [Machine], in directory: SetupDirectory) throws(SetupError) {
        for machine in machines {
            let path: String = machine.name + SetupPlan.targetsPath
            guard let text = try directory.text(path), !SetupPlan.isTargetsTemplate(text) else { continue }
            throw SetupError(
                """
                \(directory.shown(path)) would replace the target list on \(machine.host) in each upgrade.
                Edit the list only on that machine, in ~root/\(path). If this copy has edits that the machine lacks, make them there.
                Then move this copy out of \(directory.shown(machine.name)), and run the command again. Nothing was written.
                """)
        }
    }

    private func canStop(_ machine: Machine) -> String {
        "ssh root@\(machine.host) \(Self.inNodeContainer) members can-stop \(machine.name) --wait 2m"
    }

    private func commands(for machine: Machine) -> [String] {
        let ssh: String = "ssh root@\(machine.host)"
        let mustKeepQuorum: Bool = isStaying(machine) && plan.machines.count > 1
        var commands: [String] = ["docker save quorum-exporter | \(ssh) docker load"]
        if mustKeepQuorum { commands.append(canStop(machine)) }
        return commands + [
            "scp -r \(shellWord(directory.shown(machine.name))) \(destination(machine))",
            "\(ssh) 'cd \(machine.name) && docker compose up --attach-dependencies check",
            "    { docker compose up --detach --wait --force-recreate || { docker compose logs --tail 10; false; }; }'",
        ]
    }
}
