import WatchList

extension SetupPlan {
    static let nodeDirectory: String = "/etc/quorum-exporter"
    static let listName: String = "targets.yml"
    static let targetsPath: String = nodeDirectory + "/" + listName

    /// The settings that a node has unless setup.yml overrides them.
    func generatedSettings(_ machine: Machine) -> NodeSettings {
        let directory: String = SetupPlan.nodeDirectory
        var settings: NodeSettings = NodeSettings()
        settings.values = [
            "storage.path": .text("/var/lib/quorum-exporter"), "cluster.name": .text(cluster), "cluster.member": .text(machine.name),
            // Without a host, the cluster port listens only on IPv4. The installer adds a host if a name has only IPv6 addresses.
            "cluster.listen-address": .text((machine.host.contains(":") ? "[::]" : "") + ":\(Port.cluster.rawValue)"),
            "cluster.tls-certificate": .text("\(directory)/member.pem"), "cluster.tls-key": .text("\(directory)/member.key"),
            "cluster.tls-authority": .text("\(directory)/authority.pem"), "watch.protect": .text("true"),
            "alert.alertmanager": .texts(alertmanagerURLs), "alert.label": .texts(SetupPlan.alertLabels(cluster: cluster)),
            "alert.warnings": .text("true"),
        ]
        if bootstraps {
            settings.values["cluster.initial-members"] = .texts(machines.map { "\($0.name)=\(clusterAddress($0))" })
        } else {
            settings.values["cluster.advertise-address"] = .text(clusterAddress(machine))
        }
        if machines.count > 1 { settings.values["cluster.join"] = .texts(machines.map(clusterAddress)) }
        // Only the first machine has a target file. The cluster replicates the list, and copies on other machines would go stale.
        if machine == machines.first { settings.values["watch.file"] = .text(SetupPlan.targetsPath) }
        if webPassword != nil { settings.values["web.config.file"] = .text("\(directory)/\(WebPassword.webFile)") }
        if runsAlertmanager {
            settings.values["alert.alertmanager-config-file"] = .text("\(directory)/alertmanager-client.yml")
            let names: [String] = machines.count == 1 ? ["api"] : ["api", "gossip", "gossip-authority"]
            settings.values["setup.certificate"] = .texts(names.map { "\(SetupGenerator.tlsDirectory)/\($0).pem" })
        }
        return settings
    }

    static func alertLabels(cluster: String) -> [String] { ["job=quorum", "cluster=" + cluster] }

    /// A node's final settings.
    /// Labels and certificates in setup.yml are added to the generated ones, and any other value replaces the generated one.
    func allSettings(_ machine: Machine) -> NodeSettings {
        let generated: NodeSettings = generatedSettings(machine)
        let own: NodeSettings = settings[machine.name] ?? NodeSettings()
        var all: NodeSettings = generated.overridden(by: own)
        for key in ["alert.label", "setup.certificate"] {
            let names: [Substring] = own.elements(key).map { $0.prefix { $0 != "=" } }
            let kept: [String] = generated.texts(key).filter { !names.contains($0.prefix { $0 != "=" }) }
            if !names.isEmpty { all.values[key] = .texts(kept + own.elements(key)) }
        }
        return all
    }

    /// The address at which the others dial a node. Settings can change only the port, because the node's certificate names the host.
    func clusterAddress(_ machine: Machine) -> String {
        let own: NodeSettings? = settings[machine.name]
        return machine.address(port: own?.port("cluster.advertise-address") ?? own?.port("cluster.listen-address") ?? Port.cluster.rawValue)
    }

    func hasTargets(_ machine: Machine) -> Bool { allSettings(machine).texts("watch.file").contains(SetupPlan.targetsPath) }

    /// The machines that have a `watch.file`. If there are none, the target list comes from `watch apply`.
    var machinesWithTargetFiles: [Machine] { machines.filter { !allSettings($0).texts("watch.file").isEmpty } }

    /// The initial target file. It has only comments, so that nothing is probed unasked. The installer and `isTargetsTemplate`
    /// recognise the file by its bytes, so they must also know each former text.
    static let targetsTemplate: String = """
        \(WatchFiles.templateStart) reaches the whole cluster, without a restart.
        #
        # - targets: ["https://www.example.com/"]
        #   labels: {module: http_2xx}
        # - targets: ["db1.example:5432", "db2.example:5432"]
        #   labels: {module: postgres_ping, team: db}
        # - targets: ["router.example"]
        #   labels: {module: icmp}
        """

    /// Whether a file has the unedited template. On a machine that was set up long ago, it has `tcp_connect` for the databases.
    static func isTargetsTemplate(_ text: String?) -> Bool {
        text?.replacing("module: tcp_connect,", with: "module: postgres_ping,") == targetsTemplate + "\n"
    }

    /// A text for the user that lists the open ports, and who can use each.
    var ports: String {
        let isSecured: Bool = machines.allSatisfy { !allSettings($0).texts("web.config.file").isEmpty }
        let secured: String = webPassword == nil ? "read-only, as web.config.file permits" : "read-only, with a password"
        let readers: String = isSecured ? secured : "open to anyone who reaches it: read-only, without TLS or a password"
        func numbers(_ key: String, _ usual: Port) -> String {
            Set(machines.map { allSettings($0).port(key) ?? usual.rawValue }).sorted().map { String($0) }.joined(separator: ", ")
        }
        var lines: [String] = [
            "These TCP ports listen on all addresses:", "  \(numbers("web.listen-address", .web))  status page and metrics   \(readers)",
            "  \(numbers("cluster.listen-address", .cluster))  cluster                   only members, by mutual TLS",
        ]
        if runsAlertmanager {
            lines.append(
                "  \(Port.alertmanager.rawValue)   Alertmanager's API        only certificates of Alertmanager's own CA, by mutual TLS")
        }
        guard machines.count > 1 else { return lines.joined(separator: "\n") }
        if runsAlertmanager { lines.append("  \(Port.gossip.rawValue)   Alertmanager's gossip     only its peers, by mutual TLS") }
        return (lines + ["The machines must reach each other on all of them."]).joined(separator: "\n")
    }
}
