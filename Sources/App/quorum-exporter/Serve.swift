import CProcessStart
import CommandParsing
import ExporterConfiguration
import ExporterNode
import Foundation
import OperatorCommands

/// `quorum-exporter serve`: runs a node until it is told to stop.
struct Serve: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Runs a node.",
        usage: "quorum-exporter serve [--flag=value …]",
        discussion: """
            Without flags the node is a cluster of its own and shows the health of this machine.

            Each flag is also an environment variable and a key of the file that --config.file names: --log.level is QUORUM_LOG_LEVEL \
            and log.level. A flag takes precedence over a variable, and a variable over the file.

            \(OptionTable.helpText(width: 78))
            """)

    @Argument(passingThrough: OptionTable.summaries)
    var flags: [String]

    /// Checks the system before any thread is started, because the threading library terminates the process if /proc is missing.
    func validate() throws {
        do throws(ConfigurationErrors) {
            try Exporter.checkSystem()
        } catch {
            StandardError.write(error.description)
            throw ExitCode(ConfigurationErrors.exitStatus)
        }
        if let error = Exporter.descriptorError { throw CommandFailure(description: error) }
        guard process_can_start_threads() else {
            throw CommandFailure(description: "a node needs at least \(PROCESS_MINIMUM_THREADS) threads, and cannot start that many")
        }
    }

    func run() async throws { try await Self.run(flags: flags) }

    static func run(flags: [String]) async throws {
        if flags.contains("--version") { return print(BuildInfo.version) }
        let environment = ProcessInfo.processInfo.environment
        let exitStatus: Int32
        do {
            exitStatus = try await Exporter.run { () throws(ConfigurationErrors) in
                try NodeConfiguration.load(arguments: flags, environment: environment, files: files(environment))
            }
        } catch {
            StandardError.write(error.description)
            exitStatus = ConfigurationErrors.exitStatus
        }
        guard exitStatus == 0 else { throw ExitCode(exitStatus) }
    }

    /// The file access for loading the configuration, which allows for the sandbox if this process is the installed service. systemd sets
    /// `STATE_DIRECTORY`, which distinguishes that service from a node that was started beside it.
    private static func files(_ environment: [String: String]) -> ConfigurationFiles {
        guard let directory = environment["STATE_DIRECTORY"],
            case .success(let service?) = Result(catching: InstalledService.onThisMachine), service.stateDirectory == directory
        else { return .serving }
        return service.sandboxing(.serving, isInside: true)
    }
}

/// `quorum-exporter demo-node`: like `serve`, but exits when its standard input is closed. The demo starts its nodes this way, so that they
/// exit even if the demo is killed.
struct DemoNode: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "A node of the demo.", shouldDisplay: false)

    @Argument(passingThrough: [])
    var flags: [String]

    func run() async throws {
        InputWatch.start()
        try await Serve.run(flags: flags)
    }
}
