import CommandParsing
import Glibc

/// Measures three real nodes on loopback and prints one table.
///
/// Medians in milliseconds depend on the disk, because each transaction costs four syncs. They vary by a factor of two between runs.
struct BenchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench", abstract: "Measures failover, commits, memory and scrapes of three nodes on loopback.",
        discussion: """
            Exit status 1: a run missed its deadline, or a healthy member was shown down; 2: usage error; 3: no cluster to measure.
            """)

    @OptionGroup var options: BenchOptions

    func run() async {
        let obeyed = Interruption.isObeyed()
        let status = await Self.status(options)
        withExtendedLifetime(obeyed) { Glibc.exit(status) }
    }

    /// Measures, prints and judges.
    private static func status(_ options: BenchOptions) async -> Int32 {
        var run = Run(options)
        do {
            let result = try await run.measure()
            print(result.text)
            for failure in result.failures { report(failure) }
            return result.failures.isEmpty ? 0 : 1
        } catch {
            report("\(error)")
            return 3
        }
    }
}
