import CommandParsing
import ExporterNode
import Foundation
import OperatorCommands
import SetupFiles
import StatusDocuments

/// `quorum-exporter init`.
struct InitCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "init", abstract: "Writes the files of a cluster, with an installer for each machine.",
        discussion: """
              quorum-exporter init a.example b.example c.example --notify URL
              quorum-exporter init --update
              quorum-exporter init --update --check

            Each machine gets a directory with the configuration and certificates of its node and its Alertmanager, and the script \
            'install', which puts them in place and starts both. The output also has setup.yml, the CAs' keys, and optional files for \
            Prometheus. The command contacts no machine, and needs no root.

            To change anything later, edit setup.yml, run 'init --update', and install again. The directory has a .gitignore that \
            keeps its secrets out of git.
            """)

    @Argument(
        help: ArgumentHelp(
            "1, 3, 5 or 7 host names or IP addresses, at which the machines reach each other. NAME=HOST also names the member.",
            valueName: "machine"))
    var machines: [String] = []

    @Option(
        help: ArgumentHelp(
            "Who is notified; repeat it for several. The URL of Slack, Discord, Teams, ntfy or a webhook, "
                + "'smtp://USER:PASSWORD@HOST:587?from=ADDRESS&to=ADDRESS', "
                + "'https://api.telegram.org/botTOKEN/sendMessage?chat_id=NUMBER' or 'pagerduty:KEY'.", valueName: "url"))
    var notify: [String] = []

    @Option(
        help: ArgumentHelp(
            "The service, if the URL's host does not show it: slack, discord, teams, ntfy, telegram, pagerduty or webhook, which is the "
                + "default. You can also put it before the URL, as in ntfy+https://HOST/TOPIC.", valueName: "format"))
    var notifyFormat: [String] = []

    @Option(help: ArgumentHelp("A dead man's switch, which gets a request every minute while the cluster works.", valueName: "url"))
    var heartbeat: String?

    @Option(
        help: ArgumentHelp(
            "An Alertmanager that you run already; repeat it for each peer. The command then writes routes for you to add to it.",
            valueName: "url"))
    var alertmanager: [String] = []

    @Option(name: "cluster.name", help: ArgumentHelp("The name of the cluster. Default: 'default'.", valueName: "name"))
    var cluster: String?

    @Flag(
        help: ArgumentHelp(
            """
            The machines run Docker. Also writes compose.yaml and .env for each, with the IP address that its name has here, and prints \
            the steps for Docker. setup.yml remembers this option.
            """))
    var docker: Bool = false

    @Flag(help: ArgumentHelp("Leaves the status page and the metrics open to anyone. By default, they get a generated password."))
    var noPassword: Bool = false

    @Option(help: ArgumentHelp("Where to write. Without --update, it must be new or empty.", valueName: "directory"))
    var output: String = "setup"

    @Flag(
        help: ArgumentHelp(
            """
            Writes the machines' directories again, from setup.yml. It keeps the CAs, and issues the certificates that are missing or \
            expire soon.
            """))
    var update: Bool = false

    @Flag(
        help: ArgumentHelp(
            """
            With --update: only checks setup.yml, the files that it names, and targets.yml. Exits with 2 for an error or an entry without \
            effect. Missing secret files are skipped. If none is missing, it also says which machines would change.
            """))
    var check: Bool = false

    func validate() throws {
        guard !output.isEmpty else { throw ValidationError("--output is empty; allowed: the path of a directory") }
        guard update || !check else { throw ValidationError("--check needs --update") }
        guard !docker || !check else { throw ValidationError("--docker changes setup.yml, so --check does not take it") }
        guard update || !machines.isEmpty else { throw ValidationError("Missing expected argument '<machine> ...'") }
        guard !update || !noPassword else {
            throw ValidationError("--update does not take --no-password. To turn the password off, remove web-password from setup.yml")
        }
        guard !update || ((machines + notify + notifyFormat + alertmanager).isEmpty && heartbeat == nil && cluster == nil) else {
            throw ValidationError("--update takes only --check, --docker and --output DIRECTORY. Machines and receivers are in setup.yml")
        }
    }

    func run() throws {
        let now: Int64 = SystemCalls.wallMilliseconds() / 1_000
        guard !check else { return try SetupCheck(path: path, now: now).report() }
        let directory: SetupDirectory = SetupDirectory(path: path, askGit: Git(directory: path).taken)
        let change: SetupChange =
            update
            ? try SetupChange(updating: directory, addsDocker: docker, version: BuildInfo.release, now: now, lookUp: Exporter.addresses)
            : try firstChange(directory, now: now)
        // Write `change.record` after all other files, so that an interrupted run can be repeated.
        for file in change.written { try write(file) }
        for file in change.removed { try remove(file) }
        // Ignore a failure of `chmod`, because some filesystems do not support permissions.
        for entry in change.containerModes { _ = unsafe chmod(path + "/" + entry.path, entry.mode) }
        try write(change.record)
        let lines: [String] = change.nextSteps.split(separator: "\n", omittingEmptySubsequences: false).map { String($0) }
        print((lines + restore(change.lostModes) + change.outsideWarnings(in: path)).map(\.printable).joined(separator: "\n"))
    }

    /// The set-up's directory: `--output` without a trailing slash. The directory is `.` if `--update` is run from inside a set-up, and
    /// `--output` is the default `setup`, which does not exist there.
    private var path: String {
        let manager: FileManager = FileManager.default
        let isInside: Bool = ["setup.yml", "ca/cluster"].contains { manager.fileExists(atPath: $0) }
        if update, output == "setup", !manager.fileExists(atPath: output), isInside { return "." }
        return output.count > 1 && output.hasSuffix("/") ? String(output.dropLast()) : output
    }

    private func firstChange(_ directory: SetupDirectory, now: Int64) throws -> SetupChange {
        var description: SetupDescription
        do throws(SetupError) {
            description = try SetupDescription(
                machines: machines, cluster: cluster ?? "default", notify: notify, formats: notifyFormat, heartbeat: heartbeat,
                alertmanagers: alertmanager)
        } catch {
            throw ValidationError(error.description)
        }
        description.usesDocker = docker
        if !noPassword { description.addWebPassword() }
        // Files of two runs must not mix, because each run has its own CAs.
        if FileManager.default.fileExists(atPath: output), !isEmptyDirectory(output, besides: [".git"]) {
            throw CommandFailure(
                description: "\(output.printable) exists, and init overwrites nothing. "
                    + "Give another --output, or change that set-up with 'init --update'")
        }
        return try SetupChange(creating: description, in: directory, version: BuildInfo.release, now: now, lookUp: Exporter.addresses)
    }

    private func write(_ file: SetupFile) throws {
        let destination: String = path + "/" + file.path
        try PrivateFiles.makeFolder(of: destination)
        try PrivateFiles.write(file.bytes, to: destination, mode: file.mode)
    }

    /// Restores the permissions of private files, and returns the lines to print. A failure is only a warning, because some filesystems do
    /// not support permissions.
    private func restore(_ modes: [String: UInt32]) -> [String] {
        guard !modes.isEmpty else { return [] }
        let failed: [String] = modes.filter { unsafe chmod(path + "/" + $0.key, $0.value) != 0 }.keys.sorted()
        guard let first = failed.first else {
            return ["Restored the \(modes.count == 1 ? "mode of 1 private file" : "modes of \(modes.count) private files")."]
        }
        return ["Warning: files such as \(path)/\(first) have wrong modes, which cannot be changed."]
    }

    /// Removes a file, and the directories that become empty as a result.
    private func remove(_ file: String) throws {
        var parts: [Substring] = file.split(separator: "/")
        repeat {
            try FileManager.default.removeItem(atPath: path + "/" + parts.joined(separator: "/"))
            parts.removeLast()
        } while !parts.isEmpty && isEmptyDirectory(path + "/" + parts.joined(separator: "/"))
    }

    private func isEmptyDirectory(_ path: String, besides harmless: [String] = []) -> Bool {
        do {
            return try FileManager.default.contentsOfDirectory(atPath: path).allSatisfy(harmless.contains)
        } catch {
            // The path is a file, or an unreadable directory that may hold anything.
            return false
        }
    }
}
