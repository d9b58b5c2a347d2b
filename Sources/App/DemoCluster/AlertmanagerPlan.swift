import FoundationEssentials
import Glibc

/// How the demo runs an Alertmanager with the bundled example as its configuration.
struct AlertmanagerPlan: Equatable {
    let executable: String
    let configurationPath: String
    let dataFolder: String
    let port: UInt16

    var arguments: [String] {
        [
            "--config.file=\(configurationPath)", "--storage.path=\(dataFolder)", "--web.listen-address=127.0.0.1:\(port)",
            "--cluster.listen-address=", "--log.level=warn",
        ]
    }

    /// Finds Alertmanager on the `PATH`, and writes its configuration.
    ///
    /// - Parameters:
    ///   - home: the directory with the bundled `prometheus.yml`, if there is one.
    ///   - folder: the directory for Alertmanager's data and configuration.
    ///   - receiverPort: where notifications go.
    ///   - path: the `PATH`.
    /// - Returns: nil when Alertmanager is not installed, or the example is not there.
    init?(home: String?, folder: String, port: UInt16, receiverPort: UInt16, path: String) throws(DemoError) {
        // Debian's package names the executable `prometheus-alertmanager`.
        let candidates = path.split(separator: ":").flatMap { ["\($0)/alertmanager", "\($0)/prometheus-alertmanager"] }
        guard let executable = candidates.first(where: { unsafe access($0, X_OK) == 0 }), let home,
            let example = FileManager.default.contents(atPath: home + "/rules/alertmanager.example.yml")
        else { return nil }
        self.executable = executable
        self.port = port
        configurationPath = folder + "/alertmanager.yml"
        dataFolder = folder + "/alertmanager"
        let text = AlertmanagerPlan.filledIn(String(decoding: example, as: UTF8.self), home: home, receiverPort: receiverPort)
        try PrometheusPlan.write(text, to: configurationPath)
    }

    /// Returns the example configuration, with a Slack receiver that posts to the demo for everything but the watchdog.
    static func filledIn(_ example: String, home: String, receiverPort: UInt16) -> String {
        let chat = """
                slack_configs:
                  - api_url: http://127.0.0.1:\(receiverPort)/
                    channel: demo
                    send_resolved: true
                    title: '{{ template "quorum.title" . }}'
                    text: '{{ template "quorum.text" . }}'

            """
        return ["pager", "tickets"].reduce(example.replacing("- alertmanager.tmpl", with: "- \(home)/rules/alertmanager.tmpl")) {
            $0.replacing("  - name: \($1)\n", with: "  - name: \($1)\n" + chat)
        }
    }
}
