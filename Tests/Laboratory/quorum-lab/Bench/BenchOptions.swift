import CommandParsing

/// What the command line asked for.
struct BenchOptions: ParsableArguments {
    @Argument(help: "The quorum-exporter binary.") var binary: String
    @Option(help: "Disturbances of each kind, 1 to 1000.") var runs = 30
    @Option(help: "The parts to measure, separated by commas.") var only = CommaList(Part.allCases)

    var parts: Set<Part> { Set(only.elements) }

    /// What can be measured alone.
    enum Part: String, CaseIterable, ExpressibleByArgument {
        case failover, freeze, stop, member, commit, memory, scrape

        /// Whether it disturbs the cluster, once a run.
        var isDisturbance: Bool {
            switch self {
            case .failover, .freeze, .stop, .member: true
            case .commit, .memory, .scrape: false
            }
        }
    }

    func validate() throws { try require("--runs", runs, in: 1...1_000) }
}
