extension SetupPlan {
    /// Warnings about the values in setup.yml that replace a generated value on which other files depend.
    var overrideWarnings: [String] {
        var seen: Set<String> = []
        return (machines.flatMap(losses) + lostPorts).filter { seen.insert($0).inserted }.map { "Warning: " + $0 }
    }

    private func losses(on machine: Machine) -> [String] {
        let generated: NodeSettings = generatedSettings(machine)
        let all: NodeSettings = allSettings(machine)
        let effects: [(key: String, effect: String)] = [
            ("alert.label", "Silences and inhibit rules need the same job and cluster on Prometheus's alerts"),
            ("alert.alertmanager", "No alert is posted there"),
            ("alert.alertmanager-config-file", "Alertmanager admits only the client certificate that this file names"),
            ("setup.certificate", "Nobody is told before they expire"), ("watch.file", "That file is not read on \(machine.name)"),
        ]
        return effects.compactMap { key, effect in
            guard key != "watch.file" || !all.texts(key).isEmpty else { return nil }
            let lost: [String] = generated.elements(key).filter { value in
                !all.elements(key).contains { $0 == value || $0.hasSuffix("=" + value) }
            }
            return lost.isEmpty ? nil : "\(key) in \(path) replaces the generated \(lost.joined(separator: ", ")). \(effect)."
        }
    }

    private var lostPorts: [String] {
        let dialled: [(flag: String, port: Port, by: String)] =
            [("--web.listen-address", .alertmanager, "The nodes and install")]
            + (machines.count > 1 ? [("--cluster.listen-address", .gossip, "Its peers")] : [])
        return dialled.compactMap { flag, port, dialler in
            let given: [String] = alertmanagerFlags.filter { $0.hasPrefix(flag + "=") }
            guard !given.isEmpty, !given.contains(where: { $0.hasSuffix(":\(port.rawValue)") }) else { return nil }
            return "\(flag) in \(path) takes Alertmanager off port \(port.rawValue). \(dialler) still dial that port."
        }
    }
}
