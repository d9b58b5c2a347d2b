public import CommandParsing
import Foundation
import SetupFiles
import StatusDocuments

/// `quorum-exporter init`.
public struct InitCommand: ParsableCommand {
    public static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "init", abstract: "Writes the files of a new cluster, with an installer for each machine.",
        discussion: """
              quorum-exporter init a.example b.example c.example --notify URL

            Each machine gets a directory with the configuration and certificates of its node and its Alertmanager, and the script \
            'install', which puts them in place and starts both. Beside them are the CAs' keys, and optional files for Prometheus. \
            The command overwrites nothing, contacts nobody, and needs no root.
            """)

    @Argument(
        help: ArgumentHelp(
            "1, 3, 5 or 7 host names or IP addresses, at which the machines reach each other. NAME=HOST also names the member.",
            valueName: "machine"))
    var machines: [String]

    @Option(
        help: ArgumentHelp(
            "Who is notified; repeat it for several. The URL of Slack, Discord, Teams, ntfy or a webhook, "
                + "'smtp://USER:PASSWORD@HOST:587?from=ADDRESS&to=ADDRESS', "
                + "'https://api.telegram.org/botTOKEN/sendMessage?chat_id=NUMBER' or 'pagerduty:KEY'.", valueName: "url"))
    var notify: [String] = []

    @Option(
        help: ArgumentHelp(
            "For a URL whose host does not tell: slack, discord, teams, ntfy, telegram, pagerduty or webhook, which is the default. "
                + "It can also precede its URL, as in ntfy+https://HOST/TOPIC.", valueName: "format"))
    var notifyFormat: [String] = []

    @Option(help: ArgumentHelp("A dead man's switch, which gets a request every minute while the cluster works.", valueName: "url"))
    var heartbeat: String?

    @Option(
        help: ArgumentHelp("An Alertmanager that you run already; repeat it for each peer. Writes routes to merge.", valueName: "url"))
    var alertmanager: [String] = []

    @Option(name: "cluster.name", help: ArgumentHelp("The name of the cluster.", valueName: "name"))
    var cluster: String = "default"

    @Option(help: ArgumentHelp("Where to write. It must be new or empty.", valueName: "directory"))
    var output: String = "setup"

    public init() {}

    public func run() throws {
        let plan: SetupPlan = try plan()
        let directory: String = try emptyDirectory()
        let files: [SetupFile] = try plan.files(now: SystemCalls.wallMilliseconds() / 1_000)
        try PrivateFiles.write(files.map { (directory + "/" + $0.path, $0.text, $0.mode) }, replacing: false)
        print(plan.nextSteps(in: directory.printable))
    }

    private func plan() throws -> SetupPlan {
        do throws(SetupError) {
            return try SetupPlan(
                machines: machines, cluster: cluster, notify: notify, formats: notifyFormat, heartbeat: heartbeat,
                alertmanagers: alertmanager)
        } catch {
            throw ValidationError(error.description)
        }
    }

    /// `--output` without a final slash. Files of two runs must not mix, because each run has its own CAs.
    private func emptyDirectory() throws -> String {
        guard !output.isEmpty else { throw ValidationError("--output is empty; allowed: the path of a directory") }
        if FileManager.default.fileExists(atPath: output), !isEmptyDirectory {
            throw CommandFailure(description: "\(output.printable) exists, and init overwrites nothing. Give another --output")
        }
        return output.count > 1 && output.hasSuffix("/") ? String(output.dropLast()) : output
    }

    private var isEmptyDirectory: Bool {
        do {
            return try FileManager.default.contentsOfDirectory(atPath: output).isEmpty
        } catch {
            // A file, or a directory that may hold anything.
            return false
        }
    }
}
