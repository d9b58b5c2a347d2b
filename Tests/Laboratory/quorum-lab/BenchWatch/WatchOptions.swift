import CommandParsing

/// The command line.
struct WatchOptions: ParsableArguments {
    @Argument(help: "The quorum-exporter binary.") var binary: String
    @Option(help: "Deaths of each kind, 1 to 100.") var runs = 10
    @Option(help: "The length of the part lossy, 1 to 100.") var minutes = 5
    @Option(help: "The length of each measurement of CPU time, and of the part handshakes, 1 to 600.") var seconds = 20
    @Option(help: "Targets in the parts from cpu to history, 200 to 15,000. The goals are for the default.") var targets = 10_000
    @Option(help: "The parts to measure, separated by commas.") var only = CommaList(Part.allCases)
    @Option(name: "blackbox-with-cel", help: "A blackbox_exporter of version 0.28 or later, for the part json.")
    var blackboxWithCEL: String = "prometheus-blackbox-exporter"

    var parts: Set<Part> { Set(only.elements) }
    var duration: Duration { .seconds(seconds) }

    /// Each can be measured alone.
    enum Part: String, CaseIterable, ExpressibleByArgument {
        case cpu, json, overload, cost, spread, death, hanging, slow, churn, handshakes, history, quick, rack, lossy, restart, scrape

        var summary: String {
            switch self {
            case .cpu: "CPU time per TCP, HTTP and HTTPS probe"
            case .json: "CPU time and memory of JSON conditions"
            case .overload: "more HTTPS targets than a node can probe"
            case .cost: "CPU time and memory with 10,000 targets"
            case .spread: "CPU time of five nodes, with three probers for each target and with all"
            case .death: "seconds until a dead target is shown down"
            case .hanging: "the same, and memory, beside 1,000 targets that hang"
            case .slow: "the same, and elections, while all targets turn slow"
            case .churn: "the same, and replicated bytes, while targets from Prometheus change"
            case .handshakes: "memory and elections while 2,000 TLS handshakes hang"
            case .history: "memory, scrapes, the status page and snapshots with 90 days of outages"
            case .quick: "deaths among 1,000 targets that are probed every second"
            case .rack: "10 of 1,000 targets die together"
            case .lossy: "targets that lose packets, a prober that reaches only half, and leaders that are killed"
            case .restart: "all nodes are killed and started at once"
            case .scrape: "time and size of scrapes, and growth of the log"
            }
        }

        func measure(on stage: Stage) async throws -> [Comparison] {
            switch self {
            case .cpu: try await ProbeCost.measure(on: stage)
            case .json: try await ConditionCost.measure(on: stage)
            case .overload: try await Overload.measure(on: stage)
            case .cost: try await Cost.measure(on: stage)
            case .spread: try await Spread.measure(on: stage)
            case .death: try await Deaths.measure(on: stage)
            case .hanging: try await Deaths.measureBesideHanging(on: stage)
            case .slow: try await AllSlow.measure(on: stage)
            case .churn: try await Churn.measure(on: stage)
            case .handshakes: try await HungHandshakes.measure(on: stage)
            case .history: try await LongHistory.measure(on: stage)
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
        try require("--seconds", seconds, in: 1...600)
        try require("--targets", targets, in: 200...15_000)
        try require("--minutes", minutes, in: 1...100)
    }
}
