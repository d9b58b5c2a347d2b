import CommandParsing
import Glibc

/// `quorum-lab`: its commands, and those of the child processes that they start.
@main
struct QuorumLab: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "quorum-lab", abstract: "Benchmarks, soak test and upgrade test of quorum-exporter.",
        subcommands: [
            BenchCommand.self, BenchWatchCommand.self, SoakCommand.self, UpgradeCommand.self, WatchInsideCommand.self,
            WatchListenerCommand.self,
        ])

    @MainActor static func main() async {
        do {
            try await parseAsRoot(Array(CommandLine.arguments.dropFirst())).execute()
        } catch {
            let end: CommandExit = CommandExit(error)
            if let text = end.standardOutput { print(text) }
            if let text = end.standardError { report(text) }
            exit(end.status)
        }
    }
}
