/// The steps for machines with Docker. docs/docker.md has the same commands as loops.
extension SetupChange {
    static let inNodeContainer: String = "docker exec \(ComposeFile.nodeContainer) quorum-exporter"
    static let inNewContainer: String = #"docker run --rm --user "$(id -u):$(id -g)" --volume "$PWD:/mnt" --workdir /mnt quorum-exporter"#

    var firstDockerSteps: [String] {
        let first: Machine = plan.machines[0]
        let list: String = directory.shown(first.name + SetupPlan.targetsPath)
        return deploying + [
            "Add your targets to \(list), and copy it:\n"
                + "     scp \(shellWord(list)) \(destination(first))\(first.name)\(SetupPlan.nodeDirectory)/",
            "Send a test page: ssh root@\(first.host) \(Self.inNodeContainer) alerts test",
        ]
    }

    var deploying: [String] {
        let addresses: [String] = environment.unresolved.map { machine in
            "\(machine.host) has no usable IP address here. Fill in ADDRESS in \(directory.shown(EnvironmentFiles.path(of: machine.name)))."
        }
        guard !changedMachines.isEmpty else { return addresses }
        let commands: String = changedMachines.flatMap(commands).map { "     " + $0 }.joined(separator: " &&\n")
        return addresses + fetchingLists + ["Copy, check and start one machine after the other. This stops at a failure:\n" + commands]
    }

    /// The copy of a new, empty list would remove all targets of a running cluster.
    private var fetchingLists: [String] {
        guard let source = plan.machines.first(where: isStaying) else { return [] }
        return written.filter { $0.path.hasSuffix(SetupPlan.targetsPath) }.map { list in
            "The target list is empty, so first fetch that of the cluster:\n"
                + "     ssh root@\(source.host) \(Self.inNodeContainer) watch export >\(shellWord(directory.shown(list.path)))"
        }
    }

    private func commands(for machine: Machine) -> [String] {
        let ssh: String = "ssh root@\(machine.host)"
        let mustKeepQuorum: Bool = isStaying(machine) && plan.machines.count > 1
        var commands: [String] = ["docker save quorum-exporter | \(ssh) docker load"]
        if mustKeepQuorum { commands.append("\(ssh) \(Self.inNodeContainer) members can-stop \(machine.name) --wait 2m") }
        return commands + [
            "scp -r \(shellWord(directory.shown(machine.name))) \(destination(machine))",
            "\(ssh) 'cd \(machine.name) && docker compose up --attach-dependencies check",
            "    { docker compose up --detach --wait --force-recreate || { docker compose logs --tail 10; false; }; }'",
        ]
    }
}
