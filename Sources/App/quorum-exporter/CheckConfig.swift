import ArgumentParser
import ExporterConfiguration
import ExporterNode
import Foundation
import OperatorCommands

/// `quorum-exporter check-config`: finds the mistakes that `serve` would end with.
struct CheckConfig: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check-config", abstract: "Checks the configuration without starting a node.",
        usage: "quorum-exporter check-config [--json] [--flag=value …]",
        discussion: """
            Takes the same flags, variables and configuration file as 'serve', and also checks the certificates, the store, the module \
            file, the target lists and the maintenance file. It prints the next three occurrences of each maintenance window.

            Prints every error, and then exits with 2. It does not check whether the ports are free, and can be used beside a \
            running node.
            """)

    @Argument(parsing: .captureForPassthrough, help: .hidden)
    var flags: [String] = []

    /// What `--json` prints.
    private struct Outcome: Encodable {
        let ok: Bool
        var summary: String?
        var errors: [String] = []
    }

    func run() throws {
        if flags.contains("--help") || flags.contains("-h") { throw CleanExit.helpRequest(self) }
        let (isJSON, flags) = (flags.contains("--json"), flags.filter { $0 != "--json" })
        do {
            let configuration = try Exporter.readToCheck(arguments: flags, environment: ProcessInfo.processInfo.environment)
            let start = try Exporter.check(configuration)
            let summary = "member \(configuration.cluster.member) of \(configuration.cluster.name) \(start)"
            print(isJSON ? try OutputOptions.json(Outcome(ok: true, summary: summary)) : "ok: " + summary)
        } catch let error as ConfigurationMistakes {
            if isJSON { print(try OutputOptions.json(Outcome(ok: false, errors: error.lines))) }
            StandardError.write(error.description)
            throw ExitCode(ConfigurationMistakes.exitStatus)
        }
    }
}
