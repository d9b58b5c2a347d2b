import CommandParsing
import Foundation

/// Rolls a cluster from a former program to a new one and back while it is scraped, and prints what went wrong.
struct UpgradeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade", abstract: "Rolls three nodes to a new binary, back and forward again, and checks every scrape.",
        discussion: """
            If the former binary lacks targets or modules, the cluster then uses them and must refuse that binary.

            Exit status 1: the scrapes show an error; 2: usage error; 3: a step failed, for example a node did not start.
            """)

    @Argument(help: "The quorum-exporter binary to start with.") var former: String
    @Argument(help: "The quorum-exporter binary to upgrade to.") var new: String

    func validate() throws {
        for path in [former, new] where !FileManager.default.isExecutableFile(atPath: path) {
            throw ValidationError("\(path) is not executable")
        }
    }

    func run() async throws {
        let run: UpgradeRun
        do { run = try await UpgradeRun.perform(former: URL(filePath: former).path, new: URL(filePath: new).path) } catch {
            report("the run failed: \(error)")
            throw ExitCode(3)
        }
        let broken = run.broken
        print((run.figures + ["violations: \(broken.count)"] + broken.prefix(20).map { "  \($0)" }).joined(separator: "\n"))
        guard broken.isEmpty else { throw ExitCode.failure }
    }
}
