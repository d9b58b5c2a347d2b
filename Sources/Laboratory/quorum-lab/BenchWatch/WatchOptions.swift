import ArgumentParser

/// The command line.
struct WatchOptions: ParsableArguments {
    @Argument(help: "The quorum-exporter binary.") var binary: String
    @Option(help: "Deaths of each kind, 1 to 100.") var runs = 10
    @Option(help: "The length of the part lossy, 1 to 100.") var minutes = 5
    @Option(help: "The parts to measure, separated by commas.") var only = CommaList(Part.allCases)

    var parts: Set<Part> { Set(only.elements) }

    /// Each can be measured alone.
    enum Part: String, CaseIterable, ExpressibleByArgument {
        case cost, death, quick, rack, lossy, restart, scrape

        var summary: String {
            switch self {
            case .cost: "CPU time and memory with 10,000 targets"
            case .death: "seconds until a dead target is shown down"
            case .quick: "the same with 1,000 targets that are probed every second"
            case .rack: "10 of 1,000 targets die together"
            case .lossy: "targets that lose packets, a prober that reaches only half, and leaders that are killed"
            case .restart: "all nodes are killed and started at once"
            case .scrape: "time and size of scrapes, and growth of the log"
            }
        }

        func measure(on stage: Stage) async throws -> [Comparison] {
            switch self {
            case .cost: try await Cost.measure(on: stage)
            case .death: try await Deaths.measure(on: stage)
            case .quick: try await Deaths.measureQuick(on: stage)
            case .rack: try await Rack.measure(on: stage)
            case .lossy: try await Lossy.measure(on: stage)
            case .restart: try await Restart.measure(on: stage)
            case .scrape: try await TargetScrapes.measure(on: stage)
            }
        }
    }

    func validate() throws {
        try require("--runs", runs, in: 1...100)
        try require("--minutes", minutes, in: 1...100)
    }
}
