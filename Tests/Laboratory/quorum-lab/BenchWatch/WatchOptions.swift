import CommandParsing

/// The command line.
struct WatchOptions: ParsableArguments {
    @Argument(help: "The quorum-exporter binary.") var binary: String
    @Option(help: "Deaths of each kind, 1 to 100.") var runs = 10
    @Option(help: "The length of each measurement of CPU time, 1 to 600.") var seconds = 20
    @Option(help: "The number of targets, 200 to 15,000. The goals are for the default.") var targets = 10_000
    @Option(help: "The parts to measure, separated by commas.") var only = CommaList(Part.allCases)
    @Option(name: "blackbox-with-cel", help: "A blackbox_exporter of version 0.28 or later, for the part json.")
    var blackboxWithCEL: String = "prometheus-blackbox-exporter"

    var parts: Set<Part> { Set(only.elements) }
    var duration: Duration { .seconds(seconds) }

    /// Each can be measured alone.
    enum Part: String, CaseIterable, ExpressibleByArgument {
        case cpu, json, cost, death, history

        var summary: String {
            switch self {
            case .cpu: "CPU time per TCP, HTTP and HTTPS probe"
            case .json: "CPU time and memory of JSON conditions"
            case .cost: "CPU time and memory with 10,000 targets"
            case .death: "seconds until a dead target is shown down"
            case .history: "memory, scrapes, the status page and snapshots with 90 days of outages"
            }
        }

        func measure(on stage: Stage) async throws -> [Comparison] {
            switch self {
            case .cpu: try await ProbeCost.measure(on: stage)
            case .json: try await ConditionCost.measure(on: stage)
            case .cost: try await Cost.measure(on: stage)
            case .death: try await Deaths.measure(on: stage)
            case .history: try await LongHistory.measure(on: stage)
            }
        }
    }

    func validate() throws {
        try require("--runs", runs, in: 1...100)
        try require("--seconds", seconds, in: 1...600)
        try require("--targets", targets, in: 200...15_000)
    }
}
