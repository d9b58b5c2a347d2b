import Certificates
import DocumentFiles

/// A generated file.
public struct SetupFile: Equatable, Sendable {
    /// The path, relative to the output directory.
    public let path: String
    public let bytes: [UInt8]
    /// The permission bits.
    public let mode: UInt32

    init(_ path: String, bytes: [UInt8], mode: UInt32 = 0o600) {
        self.path = path
        self.bytes = bytes
        self.mode = mode
    }

    init(_ path: String, _ text: String, mode: UInt32 = 0o600) {
        self.init(path, bytes: Array(text.utf8) + (text.utf8.last == 0x0A ? [] : [0x0A]), mode: mode)
    }

    /// Returns a certificate and its key as the files `PATH.pem` and `PATH.key`.
    static func pair(_ path: String, _ issued: IssuedCertificate) -> [SetupFile] {
        [SetupFile(path + ".pem", issued.certificate, mode: 0o644), SetupFile(path + ".key", issued.key)]
    }

    func moved(into directory: String) -> SetupFile { SetupFile(directory + "/" + path, bytes: bytes, mode: mode) }
}

/// The files of `rules/`, `grafana/` and `packaging/` that are compiled into the program.
enum Bundled {
    static var routes: String { EmbeddedFile("alertmanager.example.yml").text }
    static var template: String { EmbeddedFile("alertmanager.tmpl").text }
    static var rules: String { EmbeddedFile("quorum.rules.yml").text }
    static var clusterDashboard: String { EmbeddedFile("quorum-cluster.json").text }
    static var targetsDashboard: String { EmbeddedFile("quorum-targets.json").text }
    static var installer: String { EmbeddedFile("install-machine.sh").text }
    static var compose: String { EmbeddedFile("machine.yaml").text }
}

/// A YAML list on one line.
func yamlList(_ texts: [String]) -> String { "[" + texts.map(yamlText).joined(separator: ", ") + "]" }

/// A hash that shows whether a file has changed. Source: FNV-1a with 64 bits, draft-eastlake-fnv.
func fingerprint(_ bytes: [UInt8]) -> String {
    String(bytes.reduce(0xcbf2_9ce4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }, radix: 16)
}
