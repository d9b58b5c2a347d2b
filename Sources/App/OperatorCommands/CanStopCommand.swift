import ClusterHealth
import CommandParsing
import Glibc
import StatusDocuments

extension MembersCommand {
    /// `members can-stop`.
    struct CanStop: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "can-stop", abstract: "Says whether the cluster keeps its quorum if a member stops.",
            discussion: """
                Exits with 0 if it does. Otherwise it says why not, and exits with 1, also when the node does not respond. It takes no \
                lock, so stop one member at a time. If the stop would leave targets without a verdict, it warns, and still exits with 0.
                """)

        @Argument(help: "The member's name.") var member: String
        @Option(help: ArgumentHelp("Asks again for up to this long, until the member can stop: 30s, 5m.", valueName: "duration"))
        var wait: String?
        @OptionGroup var options: NodeOptions
        @OptionGroup var web: WebOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            let deadline: Double = try SystemCalls.monotonicSeconds() + waitSeconds()
            guard web.url == nil || !options.isGiven else { throw ValidationError("--url and a socket are two ways to the node; give one") }
            let node: AskedNode = try web.node() ?? options.node()
            var verdict: StopVerdict = ask(node)
            while !verdict.canStop, verdict.reason != .noSuchMember, SystemCalls.monotonicSeconds() < deadline {
                usleep(250_000)
                verdict = ask(node)
            }
            guard verdict.canStop || output.isJSON else { throw CommandFailure(description: verdict.message.printable) }
            try output.write(verdict, or: [verdict.message.printable])
            if let warning = verdict.warning, !output.isJSON { WatchCommand.warn(warning) }
            if !verdict.canStop { throw ExitCode.failure }
        }

        private func waitSeconds() throws(ValidationError) -> Double {
            guard let wait else { return 0 }
            guard let duration = DurationText.parse(wait), duration >= .zero, duration <= .seconds(86_400) else {
                throw ValidationError("--wait: \"\(wait.printable)\" is no duration from 0s to 1d, such as 30s or 5m")
            }
            return duration / .seconds(1)
        }

        /// Asks the node whether the member can stop.
        private func ask(_ node: AskedNode) -> StopVerdict {
            let requests: [HTTPRequest] = ["/api/v1/status", "/api/v1/view?proven=false"].map { node.request($0) }
            let outcomes: [HTTPOutcome] = HTTPFetch.all(requests, within: StatusCommand.budgetSeconds)
            let status: StatusDocument? = DocumentReader.document(StatusDocument.self, outcomes[0])
            guard let status, let view = DocumentReader.document(ViewDocument.self, outcomes[1]) else {
                let failure: StatusUnavailable = StatusUnavailable(node: node, outcome: outcomes[status == nil ? 0 : 1])
                return StopVerdict(member, .noResponse, "it is unknown whether \(member) can stop: \(failure)")
            }
            return StopCheck(status: status, view: view).verdict(on: member)
        }
    }
}
