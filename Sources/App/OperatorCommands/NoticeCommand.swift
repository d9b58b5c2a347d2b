import ClusterHealth
public import CommandParsing
import StatusDocuments

/// `quorum-exporter notice …`.
public struct NoticeCommand: ParsableCommand {
    public static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "notice", abstract: "Tells the readers of the public status page what is going on.",
        subcommands: [Add.self, List.self, End.self], defaultSubcommand: List.self)

    private static let path: String = "/api/v1/notices"

    public init() {}
}

extension NoticeCommand {
    struct Add: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Shows a text at the top of every node's public page. The text becomes public.")

        @Argument(help: "Plain text, in quotes.") var text: String
        @Option(
            name: "for", help: ArgumentHelp("How long: 30m, 2h; at most 30d. By default, until you end it.", valueName: "duration"))
        var duration: String?
        @Option(help: ArgumentHelp("The public target that it is about. The page shows its title.", valueName: "name")) var target: String?
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        func run() throws {
            guard text.utf8.count <= Notice.maximumTextBytes else {
                throw ValidationError("the text has \(text.utf8.count) bytes; allowed are \(Notice.maximumTextBytes)")
            }
            let seconds: String? = try duration.map { "\(try MaintenanceCommand.seconds($0))" }
            try Administration(node: options.node(), seconds: limit.timeout).perform(
                "POST", NoticeCommand.path, [("text", text), ("for", seconds), ("target", target)])
        }
    }

    struct List: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(abstract: "Lists the notices, newest first.")

        @OptionGroup var options: NodeOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            let node: AskedNode = try options.node()
            let outcome: HTTPOutcome = HTTPFetch.all([node.request(NoticeCommand.path)], within: StatusCommand.budgetSeconds)[0]
            let notices: [NoticeDocument] = try Administration.document([NoticeDocument].self, outcome, of: node)
            let rows: [[String]] = notices.map { notice in
                let times: [String] = [notice.start.description, notice.end?.description ?? "-"]
                return ["\(notice.id)", notice.isActive ? "active" : "ended"] + times
                    + [notice.target ?? "-", notice.text].map(\.printable)
            }
            let head: [String] = ["ID", "STATE", "START", "END", "TARGET", "TEXT"]
            try output.write(notices, or: rows.isEmpty ? ["there is no notice"] : TextColumns.lines([head] + rows))
        }
    }

    struct End: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Ends a notice. The public page keeps it among the past ones.")

        @Argument(help: "As 'notice list' shows it. Not needed when only one notice is active.") var id: UInt32?
        @Flag(name: "delete", help: "Removes the notice from the page altogether, even if it has already ended.") var deletes: Bool = false
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        func run() throws {
            try Administration(node: options.node(), seconds: limit.timeout).perform(
                "DELETE", NoticeCommand.path, [("id", id.map { "\($0)" }), ("delete", deletes ? "true" : nil)])
        }
    }
}
