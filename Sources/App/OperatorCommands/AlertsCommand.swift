public import ArgumentParser
import StatusDocuments

/// `quorum-exporter alerts`.
public struct AlertsCommand: ParsableCommand {
    public static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "alerts", abstract: "Tests the way of alerts to Alertmanager.", subcommands: [Test.self])

    public init() {}

    struct Test: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Sends a test alert to each Alertmanager of the running node.",
            discussion: """
                The alert is critical, so it pages, and resolves after a minute. Prints where each Alertmanager routes it and the \
                leader's heartbeat. Exits with 1 if one does not accept it, or lacks the heartbeat.
                """)

        @OptionGroup var options: NodeOptions
        @Flag(help: "Print the result as JSON.") var json: Bool = false

        func run() throws {
            let node: AskedNode = try options.node()
            let outcome: HTTPOutcome = HTTPFetch.all([node.request("/api/v1/alerts/test", method: "POST")], within: 30)[0]
            let document: AlertingDocument = try Administration.document(AlertingDocument.self, outcome, of: node)
            print(json ? try OutputOptions.json(document) : Self.lines(document).joined(separator: "\n"))
            if document.alertmanagers.contains(where: { $0.error != nil || $0.heartbeatReceivers == nil }) { throw ExitCode.failure }
        }

        static func lines(_ document: AlertingDocument) -> [String] {
            let rows: [[String]] = document.alertmanagers.map { one in
                let heartbeat: String = one.heartbeatReceivers?.joined(separator: ",") ?? (one.error == nil ? "missing" : "-")
                return [one.url, one.testReceivers?.joined(separator: ",") ?? "-", heartbeat, one.error ?? "accepted"].map(\.printable)
            }
            let table: [String] = TextColumns.lines([["ALERTMANAGER", "TEST GOES TO", "HEARTBEAT GOES TO", "RESULT"]] + rows)
            if document.alertmanagers.contains(where: { $0.error == nil && $0.heartbeatReceivers == nil }) {
                return table + [
                    "", "Where the heartbeat is missing, no leader posts: there is none, or it lacks the flag or a connection.",
                ]
            }
            return table + (document.settingsDiffer ? ["", "The leader does not send alerts with this node's settings."] : [])
        }
    }
}
