import Diagnostics

/// Prepares the input of `amtool check-config`, and turns its output into a warning.
public struct AmtoolCheck {
    /// The configuration to check, which contains the receivers' secrets.
    public let configuration: [UInt8]
    private let plan: SetupPlan
    private let values: [String]

    init?(of files: [SetupFile], plan: SetupPlan) throws(SetupError) {
        let path: String = plan.runsAlertmanager ? plan.machines[0].name + "/etc/prometheus/alertmanager.yml" : "alertmanager/routes.yml"
        guard plan.routes.hasOwnSyntax || !plan.routeChanges.document.isEmpty, let file = files.first(where: { $0.path == path }) else {
            return nil
        }
        var whole: YAMLValue = try YAMLValue.read(file.bytes, path: path)
        // Leave out the templates, because their files are not at those paths on this machine.
        whole["templates"] = nil
        // For an existing Alertmanager, check a dummy route, because the real routes may name receivers that only the user's configuration
        // has.
        if !plan.runsAlertmanager { whole["route"] = .map([YAMLValue.Entry(key: "receiver", value: .text("quorum-nobody"))]) }
        values = Self.texts(in: whole)
        configuration = Array(whole.lines.joined(separator: "\n").utf8)
        self.plan = plan
    }

    /// Returns a warning if amtool has refused the configuration. It is not an error, because the machines may have a later Alertmanager.
    public func warning(from output: String) -> String? {
        guard let start = output.firstRange(of: "FAILED: ") else { return nil }
        let lines: [Substring] = Redaction.message(String(output[start.upperBound...]), about: values).split(separator: "\n")
            .prefix { !$0.hasPrefix("amtool:") }
        var seen: Set<String> = []
        let verdict: String = lines.map(readable).filter { seen.insert($0).inserted }.joined(separator: " ")
        // The user's own Alertmanager may have the global setting that a receiver lacks.
        guard plan.runsAlertmanager || !verdict.contains("no global") else { return nil }
        return "Warning: amtool refuses what \(plan.path) gives Alertmanager, so an Alertmanager of its version will too: \(verdict)"
    }

    private static func texts(in value: YAMLValue) -> [String] {
        value.text.map { [$0] } ?? (value.isMap ? value.entries.map(\.value) : value.items).flatMap(texts)
    }

    /// Rewrites a line of amtool's output: replaces a line number by the key on that line, and masks the quoted values.
    private func readable(_ line: Substring) -> String {
        let masked: String = String(line.drop { $0 == " " }).replacing(/`.*`/, with: "xxxxx")
            .replacing(/(receiver |interval )?"(?:[^"\\]|\\.)*"/) { $0.output.1 == nil ? "xxxxx" : String($0.output.0) }
        let written: [Substring] = String(decoding: configuration, as: UTF8.self).split(separator: "\n")
        guard let match = masked.prefixMatch(of: /line (\d+)/), let number = Int(match.1), written.indices.contains(number - 1),
            let key = written[number - 1].prefixMatch(of: /[ \-]*([a-z_0-9]+):/)
        else { return masked }
        return "\(key.1)\(masked[match.range.upperBound...])"
    }
}
