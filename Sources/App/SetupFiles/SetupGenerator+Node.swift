import Diagnostics
import ExporterConfiguration

extension SetupGenerator {
    /// The options that name a YAML file, which can name further files.
    private static let documentKeys: [String] = [
        "web.config.file", "probe.config-file", "maintenance.file", "watch.prometheus-config-file", "alert.alertmanager-config-file",
    ]

    static let pings: String = "# Permits ping sockets, for the ICMP probes of quorum-exporter.\nnet.ipv4.ping_group_range = 0 2147483647"

    mutating func nodeFiles(_ machine: Machine) throws -> [SetupFile] {
        let folder: String = machine.name + SetupPlan.nodeDirectory
        var files: [SetupFile] = [try certificateAuthorities.trusted(.cluster, as: "\(folder)/authority.pem")]
        files += try certificateAuthorities.pair("\(folder)/member", by: .cluster, for: .both, name: machine.name, hosts: [machine.host])
        if plan.runsAlertmanager {
            files += try certificateAuthorities.pair("\(folder)/alertmanager-client", by: .alertmanager, for: .client, name: machine.name)
            files.append(try certificateAuthorities.trusted(.alertmanager, as: "\(folder)/alertmanager-authority.pem"))
            files.append(SetupFile("\(folder)/alertmanager-client.yml", SetupGenerator.client))
        }
        var generated: [String] = ["config.yml", "targets.yml"] + files.map { String($0.path.dropFirst(folder.count + 1)) }
        if passwordHash != nil { generated.append(WebPassword.webFile) }
        var attachments: Attachments = Attachments(
            in: directory, to: SetupPlan.nodeDirectory, generated: generated, machines: plan.machines)
        let settings: NodeSettings = try settings(machine, attaching: &attachments)
        note(attachments)
        if let web = settings.texts("web.config.file").first.flatMap(attachments.file) {
            webFiles[machine.name] = try YAMLValue.read(web.bytes, path: directory.shown(web.path))
        }
        let protected: SetupFile? = try protect(machine, settings: settings, attachments: attachments)?.moved(into: folder)
        let logo: SetupFile? = settings.texts("web.public-logo").first.flatMap(attachments.file)
        files += attachments.files.map { $0.moved(into: folder) }
        files.append(SetupFile("\(folder)/config.yml", configuration(settings, web: webFiles[machine.name], logo: logo)))
        // Check the user's web configuration as it was written, so that an error has the user's line.
        try check(machine, files)
        if let protected { files = files.filter { $0.path != protected.path } + [protected] }
        return files + [SetupFile("\(machine.name)/etc/sysctl.d/60-quorum-exporter.conf", SetupGenerator.pings)]
    }

    /// Returns a node's settings with the paths that their files have on the machine, and adds those files to `attachments`.
    private func settings(_ machine: Machine, attaching attachments: inout Attachments) throws(SetupError) -> NodeSettings {
        var settings: NodeSettings = plan.allSettings(machine)
        settings.values["setup.version"] = .text(version)
        for key in SetupGenerator.documentKeys + ["web.public-logo"] {
            guard let value = settings.values[key], let written = value.text, !written.isEmpty else { continue }
            let path: String = try attachments.add(written, at: "\(plan.path):\(value.line)")
            settings.values[key] = .text(path)
            if key != "web.public-logo" { try attachments.addFiles(namedIn: path, allowsRelative: key != "probe.config-file") }
        }
        let isRelative: (String) -> Bool = { !$0.hasPrefix("/") && !$0.contains("=/") }
        if let value = settings.values["watch.file"], settings.texts("watch.file").contains(where: isRelative) {
            throw SetupError(
                "\(plan.path):\(value.line): target files stay on their machine; allowed in watch.file: absolute paths. "
                    + "For a list beside setup.yml, write watch.file: [] and deploy the list with 'watch apply'")
        }
        return settings
    }

    /// Adds the password to a machine's entry in `webFiles`, and returns that web configuration as a file. Nil if there is no password.
    private mutating func protect(_ machine: Machine, settings: NodeSettings, attachments: Attachments) throws(SetupError) -> SetupFile? {
        guard let passwordHash else { return nil }
        let name: String = String((settings.texts("web.config.file").first ?? "").trimmingPrefix(SetupPlan.nodeDirectory + "/"))
        // A checkout may lack the file, because git ignores it.
        let isAbsent: Bool = attachments.skipped.contains(name) || attachments.absent.contains(SetupPlan.nodeDirectory + "/" + name)
        let isMissingInCheck: Bool = directory.isOnlyChecked && isAbsent
        guard name == WebPassword.webFile || webFiles[machine.name] != nil || isMissingInCheck else {
            throw SetupError(
                "\(plan.path): \(WebPassword.key) cannot be added to the web.config.file of \(machine.name), because that is no file "
                    + "beside setup.yml. Put the file there, or remove \(WebPassword.key)")
        }
        var web: YAMLValue = webFiles[machine.name] ?? .nothing
        var users: YAMLValue = web["basic_auth_users"] ?? .nothing
        if let own = users[WebPassword.user] {
            throw SetupError(
                "\(directory.shown(name)):\(own.line): \(WebPassword.key) in setup.yml already makes the user \(WebPassword.user). "
                    + "Remove one of the two")
        }
        users[WebPassword.user] = .text(passwordHash)
        web["basic_auth_users"] = users
        webFiles[machine.name] = web
        return SetupFile(name, web.lines.joined(separator: "\n"))
    }

    private func configuration(_ settings: NodeSettings, web: YAMLValue?, logo: SetupFile?) -> String {
        let fixed: [String?] = [
            web?.hasTLS == true ? "TLS" : nil, web?["basic_auth_users"]?.isEmpty == false ? "passwords" : nil,
            logo.map { "logo " + fingerprint($0.bytes) },
        ]
        var lines: [String] = ["# Written by `quorum-exporter init`. To change it, edit setup.yml, run `init --update`, and install again."]
        if fixed.contains(where: { $0 != nil }) {
            lines.append("#: The installer restarts the node when this changes: " + fixed.compactMap(\.self).joined(separator: ", "))
        }
        return (lines + settings.entries.filter { !$0.value.isEmpty }.map { "\($0.key): \($0.value.flow)" }).joined(separator: "\n")
    }

    /// Validates a node's configuration as `serve` would. Files that exist only on the machine are left to the installer's check.
    private func check(_ machine: Machine, _ files: [SetupFile]) throws(SetupError) {
        let elsewhere: String = "is only on the machine"
        let system: ConfigurationFiles = ConfigurationFiles(
            read: { path throws(FileProblem) in
                guard let file = files.first(where: { $0.path == machine.name + path }) else { throw FileProblem(elsewhere) }
                return file.bytes
            }, folderProblem: { _ in nil })
        let arguments: [String] = ["--config.file=\(SetupPlan.nodeDirectory)/config.yml"]
        do throws(ConfigurationErrors) {
            _ = try NodeConfiguration.load(arguments: arguments, environment: [:], files: system, hostName: machine.name)
        } catch {
            let lines: [String] = error.remarks.filter { !$0.text.contains(elsewhere) }.map { remark in
                let isGenerated: Bool = remark.place?.source == SetupPlan.nodeDirectory + "/config.yml"
                return (isGenerated ? "\(plan.path): the settings of \(machine.name): \(remark.text)" : remark.description)
                    .replacing(SetupPlan.nodeDirectory + "/", with: directory.shown(""))
            }
            guard lines.isEmpty else { throw SetupError(lines.joined(separator: "\n")) }
        }
    }

    static let client: String = """
        # How the node and amtool authenticate to Alertmanager. The paths are absolute, because amtool 0.25 misplaces relative ones.
        tls_config:
          ca_file: \(SetupPlan.nodeDirectory)/alertmanager-authority.pem
          cert_file: \(SetupPlan.nodeDirectory)/alertmanager-client.pem
          key_file: \(SetupPlan.nodeDirectory)/alertmanager-client.key
        """
}

extension YAMLValue {
    /// Whether this value, the content of a `--web.config.file`, turns on TLS.
    var hasTLS: Bool { ["cert_file", "cert"].contains { self["tls_server_config"]?[$0]?.text?.isEmpty == false } }
}
