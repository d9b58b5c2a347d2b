import ArgumentParser
import ExporterConfiguration
import ExporterNode
import Foundation

/// `quorum-exporter check-config`: finds the mistakes that `serve` would end with.
struct CheckConfig: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check-config", abstract: "Checks the configuration without starting a node.",
        usage: "quorum-exporter check-config [--flag=value …]",
        discussion: """
            Takes the same flags, variables and configuration file as 'serve', and also checks the certificates, the store, the module \
            file and the target lists.

            Prints every error, and then exits with 2. It does not check whether the ports are free, and can be used beside a \
            running node.
            """)

    @Argument(parsing: .captureForPassthrough, help: .hidden)
    var flags: [String] = []

    func run() throws {
        if flags.contains("--help") || flags.contains("-h") { throw CleanExit.helpRequest(self) }
        do throws(ConfigurationMistakes) {
            let configuration = try Exporter.readToCheck(arguments: flags, environment: ProcessInfo.processInfo.environment)
            let start = try Exporter.check(configuration)
            print("ok: member \(configuration.cluster.member) of \(configuration.cluster.name) \(start)")
        } catch {
            StandardError.write(error.description)
            throw ExitCode(ConfigurationMistakes.exitStatus)
        }
    }
}
