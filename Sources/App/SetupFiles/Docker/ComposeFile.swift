/// A machine's compose.yaml, which is `packaging/compose/machine.yaml` adapted to the set-up.
enum ComposeFile {
    static let name: String = "compose.yaml"
    static let nodeContainer: String = "quorum-node"

    private static let usualHealthCheck: String = "http://127.0.0.1:10310/-/healthy"
    private static let alertmanagerServices: [String] = ["alertmanager", "check-address", "check-alertmanager"]

    static func file(for machine: Machine, in plan: SetupPlan) -> SetupFile {
        let text: String = Bundled.compose.replacing(usualHealthCheck, with: healthCheck(plan.allSettings(machine)))
        return SetupFile(machine.name + "/" + name, plan.runsAlertmanager ? text : withoutAlertmanager(text))
    }

    /// Throws if the update would overwrite a compose.yaml that the user has written. An unedited copy of the bundled file may be replaced.
    static func refuseOwn(in directory: SetupDirectory, recorded: [String: String], generated: [SetupFile]) throws(SetupError) {
        var lines: [String] = []
        for file in generated where file.path.drop(while: { $0 != "/" }) == "/" + name && recorded[file.path] == nil {
            let known: [String] = [fingerprint(Array(Bundled.compose.utf8)), fingerprint(file.bytes)]
            if let bytes = try directory.read(file.path), !known.contains(fingerprint(bytes)) {
                lines.append("  " + directory.shown(file.path))
            }
        }
        guard !lines.isEmpty else { return }
        let advice: String = "Move your changes to compose.override.yaml beside each, and delete them. Nothing was written."
        throw SetupError((["these files have edits that an update would lose:"] + lines + [advice]).joined(separator: "\n"))
    }

    /// The address for the container's health check. If the web port may need TLS or a password, this is `host:port` instead of a URL, so
    /// that the check only opens a connection.
    private static func healthCheck(_ settings: NodeSettings) -> String {
        let listening: String = settings.elements("web.listen-address").first { !$0.isEmpty } ?? ":\(Port.web.rawValue)"
        let address: String = listening.replacing(/^(0\.0\.0\.0)?:/, with: "127.0.0.1:").replacing("[::]", with: "[::1]")
        return settings.texts("web.config.file").allSatisfy(\.isEmpty) ? "http://\(address)/-/healthy" : address
    }

    /// Removes Alertmanager's services, and the references to them, from the Compose file. Blank lines separate the services.
    private static func withoutAlertmanager(_ text: String) -> String {
        let paragraphs: [Substring] = text.split(separator: "\n\n").filter { paragraph in
            !alertmanagerServices.contains { paragraph.contains("  \($0):\n    ") }
        }
        let references: [String] = alertmanagerServices.map { "  \($0):" } + ["- ./etc/prometheus/"]
        return paragraphs.joined(separator: "\n\n").split(separator: "\n", omittingEmptySubsequences: false)
            .filter { line in !references.contains { line.contains($0) } }.joined(separator: "\n")
    }
}
