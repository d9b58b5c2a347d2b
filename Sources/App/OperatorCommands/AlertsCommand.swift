public import CommandParsing
import StatusDocuments

/// `quorum-exporter alerts`.
public struct AlertsCommand: ParsableCommand {
    public static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "alerts", abstract: "Silences alerts, and sends test alerts.",
        subcommands: [Silence.self, Unsilence.self, Test.self])

    public init() {}

    struct Test: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Sends a test alert to each Alertmanager of the running node.",
            discussion: """
                The alert is critical, so it pages, and resolves after a minute. The command prints each Alertmanager's receivers for the \
                test alert and for the heartbeat, and waits up to 90 s for the notification. It exits with 1 if an Alertmanager does not \
                list the test alert or the heartbeat, or has no receiver for the test alert. It also exits with 1 if the notification \
                fails, hangs or is not sent in that time.
                """)

        @OptionGroup var options: NodeOptions
        @Flag(help: "Print the result as JSON.") var json: Bool = false

        func run() throws {
            let node: AskedNode = try options.node()
            let outcome: HTTPOutcome = HTTPFetch.all([node.request("/api/v1/alerts/test", method: "POST")], within: 180)[0]
            let document: AlertingDocument = try Administration.document(AlertingDocument.self, outcome, of: node)
            let text: AlertTestText = AlertTestText(document: document)
            print(json ? try OutputOptions.json(document) : text.lines.joined(separator: "\n"))
            if !text.hasPassed { throw ExitCode.failure }
        }
    }
}
