import DocumentFiles

/// Describes a directory of version 0.3, which has no setup.yml. An edit is either carried over, or stops the update.
struct Takeover {
    let directory: SetupDirectory
    /// Each machine's config.yml.
    private var configurations: [String: NodeSettings] = [:]
    var description: SetupDescription
    /// Without any change by the user.
    let plain: SetupPlan
    /// The machines that have a directory.
    let present: [Machine]
    var edits: LostEdits
    /// The paths of files that the user has added to the machines' directories.
    private var added: [String] = []

    private static let configuration: String = SetupPlan.nodeDirectory + "/config.yml"
    /// `quorum.rules.yml` is too large to keep. These are the fingerprints of all its lines, and of each that today's rules lack.
    private static let formerRules: String = "5c250ba49b997574"
    private static let droppedRuleLines: [String] = [
        "b0b9f7a39ee6c79e", "66f4e9f36736590e", "f81bfbaeb7d2da45", "c8ce341e1485625b", "a473f821e3593317", "b4678456fbe833a9",
        "9fda0e0e4ff0293b", "a11aaefa93d0306f", "bb4655649ab364bf", "f19399ddc4378bda", "d8497e767dd651a0", "3f4b5f04a5b5ea8b",
        "9c9c71dd4f6ffca", "77ba56381f9aca7b", "f643d50b01ce149f", "498c21ee46657d36", "348a90f3ec8bb44", "302f11b9b0659a07",
        "ade07115b6d7760b", "1b02d0ccd1ce9e59", "dc1f06fac357487b", "b87391efcc61a9f3", "80028065822d9873", "7420813ab23678d1",
        "43cf71b7daad2417", "57c34e1b613b12f0", "ae21f5045bbcc8c8", "32c5e2eb6726d545", "e2952d549c3fd6d5", "355b5f85dc450130",
        "303defd538a0aa54", "a6d2064e67f4bcaf", "b5e923b8329501d7", "a87ab92d3fa16c35", "1eda347bb96936bf", "4d96e17f28f99a35",
        "f1b54cf98d96478", "3637de8729573e2c", "a95181898cee73e9", "b89c30c4a7dae5fe", "ec000a0c73a9a418", "85147290aac3f6f4",
        "eff83bd0526a41fb",
    ]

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

    /// setup.yml, and the files that go beside it.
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
        try edits.compare("prometheus/quorum.rules.yml", with: Bundled.rules, former: (Takeover.formerRules, Takeover.droppedRuleLines))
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
        // What version 0.3 did not write.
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

    /// Whether version 0.3 wrote the file, or its installer. Notes the edits of those that setup.yml has no place for.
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
