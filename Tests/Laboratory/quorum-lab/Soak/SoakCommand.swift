import ClusterHarness
import CommandParsing
import FlippedStores
import Foundation

/// Breaks real clusters for some minutes, and says what came of it.
struct SoakCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "soak", abstract: "Injects faults into clusters in network namespaces, and checks every scrape. Needs root.",
        discussion: """
            Before that, it starts nodes on copies of a store, each with a flipped bit.

            Exit status 1: an invariant was violated, or too little was done (a run needs ten SIGKILLs a minute, or a hundred in all); \
            2: usage error; 3: the run itself failed.
            """)

    @OptionGroup var options: SoakOptions

    func run() async throws {
        guard NamespaceNetwork.isAvailable else {
            report("this needs root, network namespaces and nft")
            throw ExitCode(3)
        }
        // Should this process be ended, the harness's watchdog ends the nodes and removes namespaces, mounts and folders.
        throw ExitCode(await Self.run(options))
    }

    private static func run(_ options: SoakOptions) async -> Int32 {
        var summary = Summary(options)
        do {
            try await soak(options, &summary)
        } catch {
            print(summary.text)
            report("the run failed: \(error)")
            return 3
        }
        print(summary.text)
        return summary.violations.isEmpty && summary.shortfalls.isEmpty ? 0 : 1
    }

    /// How long one cluster lives: a member that goes up and down too often counts as flapping, and is called up later and later.
    private static let lifetime = Duration.seconds(150)

    private static func soak(_ options: SoakOptions, _ summary: inout Summary) async throws {
        let binary = URL(filePath: options.binary).path
        if options.flips > 0 {
            report("starting \(options.flips) copies of a store, each with a flipped bit")
            let began = ContinuousClock.now
            let flipped = try await FlippedStarts.run(binary: binary, copies: options.flips, seed: options.seed)
            summary.add(flipped, took: began.duration(to: .now))
        }
        let began = ContinuousClock.now
        let end = began + .seconds(options.minutes * 60)
        var plans = options.nodes.map { NemesisPlan(nodes: $0, seed: options.seed &+ UInt64($0), only: options.only) }
        var number = 0
        while ContinuousClock.now < end {
            let at = number % options.nodes.count
            let run = try NemesisRun(nodes: options.nodes[at], seed: options.seed &+ UInt64(number), binary: binary)
            report("cluster \(number + 1): \(run.nodes) nodes, seed \(options.seed)")
            let over = min(end, .now + lifetime)
            let outcome = try await run.perform(say: report) { ContinuousClock.now < over ? plans[at].next() : nil }
            summary.add(outcome)
            for violation in outcome.violations.prefix(20) { report("VIOLATION \(violation)") }
            number += 1
        }
        summary.lasted = began.duration(to: .now)
    }
}
