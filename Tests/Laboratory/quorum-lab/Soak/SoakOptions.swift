import ClusterHarness
import CommandParsing

/// What the command line asked for.
struct SoakOptions: ParsableArguments {
    @Argument(help: "The quorum-exporter binary.") var binary: String
    @Option(help: "How long to inject faults, 0 to 1000.") var minutes = 10.0
    @Option(help: "Determines the faults.") var seed: UInt64 = 1
    @Option(name: "nodes", help: "The sizes of the clusters, used in turn: 3 to 7, separated by commas.")
    var sizes = CommaList([3, 5])
    @Option(name: "flips", help: "Stores with a flipped bit, 0 to 100000. Default: 100 a minute, at most 1000.")
    var givenFlips: Int?
    @Option(help: "Only faults whose name contains this text, such as 'ruin the store' or 'leader'.") var only = ""

    /// Copies of a store with a flipped bit: a thousand in ten minutes or more and fewer in a shorter run, or what the command line says.
    var flips: Int { givenFlips ?? SoakOptions.share(of: 1_000, in: minutes) }
    /// How many processes must be killed for the run to show anything.
    var kills: Int { SoakOptions.share(of: 100, in: minutes) }
    /// How many nodes the clusters have, one after the other and again.
    var nodes: [Int] { sizes.elements }

    func validate() throws {
        try require("--minutes", minutes, in: 0...1_000)
        try require("--flips", flips, in: 0...100_000)
        for count in nodes { try require("--nodes", count, in: 3...7) }
        for count in nodes where NemesisPlan(nodes: count, seed: seed, only: only).isEmpty {
            throw ValidationError("--only \(only): no fault of \(count) nodes has that in its name")
        }
    }

    /// Of what ten minutes are to bring, what a run of so many minutes is.
    private static func share(of whole: Int, in minutes: Double) -> Int { Int(Double(whole) * min(1, minutes / 10)) }
}
