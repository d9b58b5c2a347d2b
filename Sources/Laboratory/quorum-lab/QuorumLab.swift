import ArgumentParser
import Glibc

/// `quorum-lab`: its commands, and those of the child processes that they start.
@main
struct QuorumLab: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "quorum-lab", abstract: "Benchmarks, soak test and upgrade test of quorum-exporter.",
        subcommands: [
            BenchCommand.self, BenchCommitsCommand.self, BenchScrapesCommand.self, BenchWatchCommand.self, BenchWarningsCommand.self,
            SoakCommand.self, UpgradeCommand.self, CommitFollowerCommand.self, WatchInsideCommand.self, WatchListenerCommand.self,
        ])

    /// Differs from ArgumentParser's own in that a usage error exits with 2, not 64.
    @MainActor static func main() async {
        do {
            var command = try parseAsRoot()
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
        } catch {
            guard exitCode(for: error) == .validationFailure else { exit(withError: error) }
            report(fullMessage(for: error))
            Glibc.exit(2)
        }
    }
}
