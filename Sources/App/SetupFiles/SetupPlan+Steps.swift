extension SetupPlan {
    /// What to do with the files, for a terminal.
    ///
    /// - Parameter directory: where they are, without control characters.
    public func nextSteps(in directory: String) -> String {
        let numbered: [String] = steps(in: directory).enumerated().map { "\($0.offset + 1). \($0.element)" }
        var notes: [String] = [
            "\(directory)/ca has the keys that sign certificates. Keep all of \(directory) safe, and off the nodes once they run.",
            "The certificates are valid for ten years.",
            "\(directory)/prometheus has a scrape job, rules and two dashboards to import into Grafana. Pages do not need them.",
        ]
        if heartbeat == nil {
            notes.append("Without --heartbeat, nobody is told when \(machines.count == 1 ? "the machine dies" : "all machines die").")
        }
        let head: String = "Wrote \(directory), for \(machines.map(\.name).joined(separator: ", ")). Next, as root:"
        return [head, numbered.joined(separator: "\n"), ports, notes.joined(separator: "\n")].joined(separator: "\n\n")
    }

    var targetsStep: String { "Add your targets to \(SetupPlan.nodeDirectory)/targets.yml on \(machines[0].host)." }

    /// Which ports are open to whom.
    var ports: String {
        var lines: [String] = [
            "These TCP ports listen on all addresses:",
            "  \(Port.web.rawValue)  status page and metrics   open to anyone who reaches it: read-only, without TLS or a password",
            "  \(Port.cluster.rawValue)  cluster                   only members, by mutual TLS",
        ]
        if runsAlertmanager {
            lines.append(
                "  \(Port.alertmanager.rawValue)   Alertmanager's API        only certificates of Alertmanager's own CA, by mutual TLS")
        }
        guard machines.count > 1 else { return lines.joined(separator: "\n") }
        if runsAlertmanager { lines.append("  \(Port.gossip.rawValue)   Alertmanager's gossip     the same") }
        return (lines + ["The machines must reach each other on all of them."]).joined(separator: "\n")
    }

    private func steps(in directory: String) -> [String] {
        var steps: [String] = []
        if notify.isEmpty {
            let file: String = runsAlertmanager ? "*/etc/prometheus/alertmanager.yml" : "alertmanager/routes.yml"
            steps.append("Nobody is notified yet, because there is no --notify. Fill in the receivers in \(directory)/\(file).")
        }
        if routes.requirement > .base { steps.append(routes.requirement.reason) }
        if !runsAlertmanager {
            steps.append("Merge \(directory)/alertmanager/routes.yml into the configuration of each Alertmanager, and reload it.")
        }
        let packages: String = "apt install ./quorum-exporter_*.deb" + (runsAlertmanager ? " prometheus-alertmanager" : "")
        steps.append("Where the packages are missing: " + packages)
        if machines.count == 1 {
            steps.append("On \(machines[0].host): " + shellWord("\(directory)/\(machines[0].name)/install"))
        } else {
            let commands: [String] = machines.map { machine in
                let host: String = machine.host.contains(":") ? shellWord("root@[\(machine.host)]:") : "root@\(machine.host):"
                return
                    "     scp -r \(shellWord("\(directory)/\(machine.name)")) \(host) && ssh root@\(machine.host) ./\(machine.name)/install"
            }
            steps.append((["Copy each machine's directory to it, and install it:"] + commands).joined(separator: "\n"))
        }
        return steps + [targetsStep, "Send a test page: quorum-exporter alerts test"]
    }

    private func shellWord(_ text: String) -> String {
        let isPlain: Bool = text.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        return isPlain ? text : "'" + text.replacing("'", with: #"'\''"#) + "'"
    }
}
