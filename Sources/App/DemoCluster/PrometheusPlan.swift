import FoundationEssentials
import Glibc
import OperatorCommands
import SystemIO

/// How the demo runs a Prometheus.
struct PrometheusPlan: Equatable {
    let executable: String
    let configurationPath: String
    let dataFolder: String
    let port: UInt16
    /// Tells the user which configuration Prometheus runs with.
    let note: String

    /// Where Prometheus listens unless told otherwise.
    static let standardPort = 9_090

    /// Prometheus's arguments. The retention is short, because the data is deleted when the demo exits.
    var arguments: [String] {
        [
            "--config.file=\(configurationPath)", "--storage.tsdb.path=\(dataFolder)", "--storage.tsdb.retention.time=6h",
            "--web.listen-address=127.0.0.1:\(port)", "--log.level=warn",
        ]
    }

    /// Finds Prometheus on the `PATH`, and chooses or writes its configuration.
    ///
    /// - Parameters:
    ///   - plan: the members whose web ports are scraped.
    ///   - folder: the directory for Prometheus's data and, where needed, for a configuration with these ports.
    ///   - path: the `PATH`.
    ///   - home: the directory with the bundled `prometheus.yml`, if there is one.
    ///   - alertmanagerPort: where alerts go, if anywhere.
    /// - Throws: `DemoError.noPrometheus`, `.cannotMakeFolder`.
    init(
        plan: DemoPlan, folder: String, port: UInt16, path: String, home: String?, alertmanagerPort: UInt16? = nil
    ) throws(DemoError) {
        let candidates = path.split(separator: ":").map { String($0) + "/prometheus" }
        guard let executable = candidates.first(where: { unsafe access($0, X_OK) == 0 }) else { throw .noPrometheus }
        self.executable = executable
        self.port = port
        dataFolder = folder + "/prometheus"
        if let home {
            (configurationPath, note) = try Self.adapt(home: home, plan, folder, alertmanagerPort)
        } else {
            configurationPath = folder + "/prometheus.yml"
            note = "without alerts: no prometheus.yml with rules was found here; start the demo in the project's directory for them"
            try Self.write(Self.minimal(plan), to: configurationPath)
        }
    }

    /// The directories to search for the bundled `prometheus.yml`: the current one, and those above the executable, because
    /// `.build/debug/quorum-exporter` lies inside the project. `/usr/bin/quorum-exporter` also searches `/usr/share/quorum-exporter`.
    static func searchedFolders(executable: String) -> [String] {
        var folders = [FileManager.default.currentDirectoryPath]
        if executable.hasSuffix("/bin/quorum-exporter") {
            folders.append(String(executable.dropLast("bin/quorum-exporter".count)) + "share/quorum-exporter")
        }
        var parts = executable.split(separator: "/").dropLast()
        while !parts.isEmpty, folders.count < 8 {
            folders.append("/" + parts.joined(separator: "/"))
            parts = parts.dropLast()
        }
        return folders
    }

    /// The first of the directories that holds the bundled `prometheus.yml`.
    static func home(among folders: [String]) -> String? { folders.first(where: isHome) }

    private static func isHome(_ folder: String) -> Bool {
        guard let data = FileManager.default.contents(atPath: folder + "/prometheus.yml"), data.count < 1 << 20 else { return false }
        return String(decoding: data, as: UTF8.self).contains("127.0.0.1:\(DemoPlan.standardBasePort)")
    }

    /// Chooses the bundled `prometheus.yml` if the demo has the default ports and no Alertmanager. Otherwise writes a copy with the demo's
    /// ports and its Alertmanager.
    private static func adapt(
        home: String, _ plan: DemoPlan, _ folder: String, _ alertmanagerPort: UInt16?
    ) throws(DemoError) -> (path: String, note: String) {
        let bundled = home + "/prometheus.yml"
        let standard = DemoPlan()
        guard plan != standard || alertmanagerPort != nil, let data = FileManager.default.contents(atPath: bundled) else {
            return (bundled, "with \(bundled)")
        }
        var text = String(decoding: data, as: UTF8.self).replacing("- rules/", with: "- \(home)/rules/")
        for (own, other) in zip(plan.members, standard.members) {
            text = text.replacing("127.0.0.1:\(other.webPort)", with: "127.0.0.1:#\(own.webPort)")
        }
        if let alertmanagerPort, !text.contains("\nalerting:") {
            text += "\nalerting: {alertmanagers: [{static_configs: [{targets: [\"127.0.0.1:\(alertmanagerPort)\"]}]}]}\n"
        }
        let copy = folder + "/prometheus.yml"
        try write(text.replacing("127.0.0.1:#", with: "127.0.0.1:"), to: copy)
        return (copy, "with \(bundled)" + (plan == standard ? "" : " and the ports of this demo"))
    }

    private static func minimal(_ plan: DemoPlan) -> String {
        let targets = plan.members.map { "\"127.0.0.1:\($0.webPort)\"" }.joined(separator: ", ")
        return """
            global: {scrape_interval: 5s, scrape_timeout: 4s}
            scrape_configs:
              - job_name: quorum
                static_configs:
                  - targets: [\(targets)]
                    labels: {cluster: demo}

            """
    }

    static func write(_ text: String, to path: String) throws(DemoError) {
        guard FileManager.default.createFile(atPath: path, contents: Data(text.utf8)) else {
            throw .cannotMakeFolder(path, reason: systemReason(errno))
        }
    }
}
