import Certificates
import EmbeddedFiles

/// A generated file.
public struct SetupFile: Equatable, Sendable {
    /// Relative to the output directory.
    public let path: String
    public let text: String
    /// The permission bits.
    public let mode: UInt32

    init(_ path: String, _ text: String, mode: UInt32 = 0o600) {
        self.path = path
        self.text = text.hasSuffix("\n") ? text : text + "\n"
        self.mode = mode
    }

    /// `PATH.pem` and `PATH.key`.
    static func pair(_ path: String, _ issued: IssuedCertificate) -> [SetupFile] {
        [SetupFile(path + ".pem", issued.certificate, mode: 0o644), SetupFile(path + ".key", issued.key)]
    }

    func moved(into directory: String) -> SetupFile { SetupFile(directory + "/" + path, text, mode: mode) }
}

/// The files of `rules/`, `grafana/` and `packaging/` that are compiled into the program.
enum Bundled {
    static var routes: String { EmbeddedFile("alertmanager.example.yml").text }
    static var template: String { EmbeddedFile("alertmanager.tmpl").text }
    static var rules: String { EmbeddedFile("quorum.rules.yml").text }
    static var clusterDashboard: String { EmbeddedFile("quorum-cluster.json").text }
    static var targetsDashboard: String { EmbeddedFile("quorum-targets.json").text }
    static var installer: String { EmbeddedFile("install-machine.sh").text }
}

/// A YAML list of texts that contain neither a double quote nor a backslash.
func yamlList(_ texts: [String]) -> String { "[" + texts.map { "\"\($0)\"" }.joined(separator: ", ") + "]" }
