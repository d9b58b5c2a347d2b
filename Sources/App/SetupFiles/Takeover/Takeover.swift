import DocumentFiles

/// Derives a setup.yml from a directory of version 0.3, which has none. Each edit by the user is carried over, or stops the update.
struct Takeover {
    let directory: SetupDirectory
    /// Each machine's config.yml.
    private var configurations: [String: NodeSettings] = [:]
    var description: SetupDescription
    /// The plan for these machines without any of the user's edits.
    let plain: SetupPlan
    /// The machines that have a directory.
    let present: [Machine]
    var edits: LostEdits
    /// The paths of files that the user has added to the machines' directories.
    private var added: [String] = []

    private static let configuration: String = SetupPlan.nodeDirectory + "/config.yml"
    /// The fingerprint of version 0.3's `quorum.rules.yml`, which is too large to embed. `Bundled` has the fingerprint of each line.
    private static let formerRules: String = "5c250ba49b997574"

    init(of directory: SetupDirectory) throws(SetupError) {
        (self.directory, edits) = (directory, LostEdits(directory: directory))
        var hosts: [(name: String, address: String)] = []
        var found: [NodeSettings] = []
        for path in directory.matches("*" + Takeover.configuration) {
            let settings: NodeSettings = try NodeSettings(try directory.yaml(path) ?? .nothing, path: directory.shown(path))
            configurations[String(path.prefix { $0 != "/" })] = settings
            found.append(settings)
            for entry in Takeover.initialMembers(settings) where !hosts.contains(where: { $0.name == entry.name }) { hosts.append(entry) }
        }
        guard let first = found.first else {
            throw SetupError("\(directory.path) has neither setup.yml nor a machine's directory. Name the set-up with --output")
        }
        let initial: [String] = hosts.map(\.name)
        for (name, settings) in configurations.sorted(by: { $0.key < $1.key }) where !initial.contains(name) {
            hosts.append((name, settings.texts("cluster.advertise-address").first ?? name + ":0"))
        }
        let machines: [Machine] = try Machine.all(
            hosts.map { "\($0.name)=\($0.address[..<($0.address.lastIndex(of: ":") ?? $0.address.endIndex)])" })
        description = SetupDescription(cluster: first.texts("cluster.name").first ?? "default", machines: machines)
        description.initialMembers = initial
        if !directory.has("*/etc/prometheus/alertmanager.yml") {
            description.parts["existing-alertmanagers"] = first.values["alert.alertmanager"]
        }
        plain = try SetupPlan(try YAMLValue.read(description.file.bytes, path: directory.path), path: directory.path)
        present = machines.filter { directory.has($0.name + Takeover.configuration) }
    }

    /// Returns the new setup.yml, and the user's files to put beside it.
    mutating func files() throws(SetupError) -> [SetupFile] {
        carrySettings()
        try carryRoutes()
        var beside: [SetupFile] = []
        for machine in present {
            for path in directory.files(below: machine.name + "/etc") where try !isKnown(path, of: machine) {
                added.append(path)
                let name: String = path.split(separator: "/").dropFirst(3).joined(separator: "/")
                guard !name.isEmpty, !directory.has(name), !beside.contains(where: { $0.path == name }) else { continue }
                beside.append(SetupFile(name, bytes: try directory.read(path) ?? []))
            }
        }
        try edits.refuse()
        return beside + [description.file]
    }

    /// Refuses if the new files would lack something that the user has added.
    mutating func check(_ generated: [SetupFile], _ generator: SetupGenerator) throws(SetupError) {
        for path in added {
            let carried: SetupFile? = generated.first { $0.path == path }
            if carried == nil {
                edits.add(path, "no setting names this file, or it is a target list. Delete it here; the machine keeps its copy")
            } else if try directory.read(path) != carried?.bytes {
                edits.add(path, "another file of this name differs from it")
            }
        }
        var unsecured: SetupGenerator = generator
        unsecured.webFiles = [:]
        let scraping: YAMLValue? = try directory.yaml("prometheus/prometheus.yml")
        if try scraping != YAMLValue.read(Array(generator.prometheusConfiguration.utf8), path: "prometheus.yml") {
            try edits.compare("prometheus/prometheus.yml", with: unsecured.prometheusConfiguration)
        }
        try edits.compare("prometheus/quorum.rules.yml", with: Bundled.rules, former: (Takeover.formerRules, Bundled.formerRuleLines))
        try edits.refuse()
    }

    private static func initialMembers(_ settings: NodeSettings) -> [(name: String, address: String)] {
        settings.texts("cluster.initial-members").flatMap { $0.split(separator: ",") }.map { entry in
            let parts: [Substring] = entry.filter { $0 != " " }.split(separator: "=", maxSplits: 1)
            return (String(parts.first ?? ""), String(parts.last ?? ""))
        }
    }

    private mutating func carrySettings() {
        let differences: [NodeSettings] = present.map { difference(of: $0) }
        let common: [YAMLValue.Entry] = differences[0].entries.filter { entry in
            differences.allSatisfy { $0.values[entry.key] == entry.value }
        }
        description.parts["settings"] = .map(common)
        let own: [YAMLValue.Entry] = zip(present, differences).map { machine, settings in
            YAMLValue.Entry(key: machine.name, value: .map(settings.entries.filter { entry in !common.contains { $0.key == entry.key } }))
        }
        description.parts["machine-settings"] = .map(own.filter { !$0.value.isEmpty })
    }

    private mutating func difference(of machine: Machine) -> NodeSettings {
        let actual: NodeSettings = configurations[machine.name] ?? NodeSettings()
        var expected: NodeSettings = plain.generatedSettings(machine)
        // Undo the generated settings that version 0.3 did not write.
        expected.values["cluster.listen-address"] = .text(":\(Port.cluster.rawValue)")
        for key in ["watch.protect", "setup.certificate", "cluster.advertise-address"] { expected.values[key] = nil }
        var result: NodeSettings = NodeSettings()
        for key in Set(actual.values.keys).union(expected.values.keys).sorted() {
            let value: YAMLValue = actual.values[key] ?? .list([])
            guard value.items != expected.values[key]?.items ?? [] else { continue }
            switch key {
            case "cluster.advertise-address" where value.text == machine.address(.cluster): break
            case "cluster.initial-members", "cluster.join":
                let known: [String] = plain.machines.flatMap { [$0.address(.cluster), "\($0.name)=\($0.address(.cluster))"] }
                let entries: [String] = actual.texts(key).flatMap { $0.split(separator: ",") }.map { $0.filter { $0 != " " } }
                if !entries.allSatisfy(known.contains) { edits.add(machine.name + Takeover.configuration, line: value.line) }
            case _ where NodeSettings.generatedKeys.contains(key):
                edits.add(machine.name + Takeover.configuration, line: value.line, orElse: "\(key) was removed")
            default: result.values[key] = value
            }
        }
        return result
    }

    /// Whether version 0.3 or its installer wrote the file. If setup.yml cannot express edits to that file, they are added to `edits`.
    private mutating func isKnown(_ path: String, of machine: Machine) throws(SetupError) -> Bool {
        let (node, tls): (String, String) = (SetupPlan.nodeDirectory, SetupGenerator.tlsDirectory)
        let file: String = String(path.dropFirst(machine.name.count))
        let fixed: [String: String] = [
            "\(node)/alertmanager-client.yml": SetupGenerator.client, "/etc/sysctl.d/60-quorum-exporter.conf": SetupGenerator.pings,
            "\(tls)/api.yml": SetupGenerator.api, "\(tls)/gossip.yml": SetupGenerator.gossip(authority: "authority.pem"),
            "/etc/prometheus/amtool.yml": SetupGenerator.amtool, "/etc/prometheus/alertmanager.tmpl": Bundled.formerTemplate,
        ]
        let authorities: [String: Authorities.Kind] = [
            "\(node)/authority.pem": .cluster, "\(node)/alertmanager-authority.pem": .alertmanager, "\(tls)/authority.pem": .alertmanager,
        ]
        if let text = fixed[file] {
            try edits.compare(path, with: text)
        } else if let kind = authorities[file] {
            if let own = try directory.read(kind.path + ".pem"), try directory.read(path) != own {
                edits.add(path, "differs from \(directory.shown(kind.path)).pem")
            }
        } else {
            let pairs: [String] = ["\(node)/member", "\(node)/alertmanager-client", "\(tls)/api", "\(tls)/gossip"]
            let others: [String] = [
                Takeover.configuration, SetupPlan.targetsPath, "\(node)/installed.md5", "/etc/prometheus/alertmanager.yml",
                "/etc/default/prometheus-alertmanager",
            ]
            return (others + pairs.flatMap { [$0 + ".pem", $0 + ".key"] }).contains(file)
        }
        return true
    }
}
