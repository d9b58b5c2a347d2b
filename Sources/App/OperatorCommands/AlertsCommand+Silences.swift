import CommandParsing
import FoundationEssentials
import StatusDocuments

extension AlertsCommand {
    /// `alerts silence`.
    struct Silence: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Silences the alerts that fire now for a member, a target or a group of targets.",
            discussion: """
                It creates a silence in Alertmanager. The name may also be that of an alert, such as QuorumNoLeader. State and uptime do \
                not change, and the next outage pages again. Alertmanager sends no resolved notification for a silenced alert. If you \
                repeat the command, the new time and reason replace the old ones. Run this on any node. Exits with 1 if an Alertmanager \
                fails.
                """)

        @OptionGroup var silenced: Silenced
        @Option(name: "for", help: ArgumentHelp("How long: 30m, 2h, 1d12h; at most 30d.", valueName: "duration"))
        var duration: String
        @Option(help: ArgumentHelp("The reason, which is shown to other people.", valueName: "text")) var reason: String
        @Option(help: ArgumentHelp("Who silences it; by default the user who ran sudo, or this one.", valueName: "name")) var author:
            String?
        @OptionGroup var options: NodeOptions

        func validate() throws { _ = try MaintenanceCommand.seconds(duration) }

        func run() throws {
            let seconds: Int64 = try MaintenanceCommand.seconds(duration)
            try silenced.perform(
                "POST", [("for", "\(seconds)"), ("reason", reason), ("author", author ?? Administration.user)], on: options)
        }
    }

    /// `alerts unsilence`.
    struct Unsilence: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Ends the silence of a member, a target or a group of targets.",
            discussion: """
                The other targets of a group stay silenced. A silence that was made in Alertmanager ends only if it covers no other \
                targets. Exits with 1 if a silence remains, or an Alertmanager fails.
                """)

        @OptionGroup var silenced: Silenced
        @OptionGroup var options: NodeOptions

        func run() throws { try silenced.perform("DELETE", [], on: options) }
    }

    /// The arguments that select the member, targets or alert of a silence.
    struct Silenced: ParsableArguments {
        @OptionGroup var chosen: MaintenanceCommand.Chosen
        @Flag(help: "All targets instead.") var all: Bool = false

        func perform(_ method: String, _ parameters: [(String, String?)], on options: NodeOptions) throws {
            guard [chosen.name != nil, !chosen.label.isEmpty, all].count(where: { $0 }) == 1 else {
                throw ValidationError("give one of a name, --label and --all")
            }
            let query: String = Administration.query((all ? [("all", "true")] : try chosen.query()) + parameters)
            let node: AskedNode = try options.node()
            let outcome: HTTPOutcome = HTTPFetch.all([node.request("/api/v1/alerts/silences" + query, method: method)], within: 60)[0]
            let done: SilenceOutcomeDocument = try Administration.document(
                SilenceOutcomeDocument.self, outcome, of: node, otherwise: "; " + Administration.unknown)
            for line in [done.message] + done.notes { print(line.printable) }
            guard done.errors.isEmpty else { throw CommandFailure(description: done.errors.map(\.printable).joined(separator: "\n")) }
        }
    }
}
