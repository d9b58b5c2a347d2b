import ArgumentParser
import ClusterHealth
import FoundationEssentials
import StatusDocuments

extension WatchCommand {
    /// `watch show`.
    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Shows a target's state, what each prober sees, its uptime and its latest outages.")

        @Argument(help: "The name of a target, or of a node.") var target: String
        @OptionGroup var source: DocumentSource
        @OptionGroup var output: OutputOptions

        func run() throws {
            let detail = try source.get(TargetDetailDocument.self, "/api/v1/target" + Administration.query([("name", target)]))
            let text = TargetDetailText(
                detail: detail, colour: .standard(ProcessInfo.processInfo.environment), nowMilliseconds: SystemCalls.wallMilliseconds())
            try output.write(detail, or: text.lines)
        }
    }

    /// `watch uptime`.
    struct Uptime: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Lists the uptime of targets and nodes, worst first.",
            discussion: "Maintenance and time without data count as neither up nor down.")
        private static let windows = UptimeWindow.allCases.map(\.rawValue).joined(separator: ", ")

        @Option(name: .customLong("for"), help: ArgumentHelp("One of \(windows).", valueName: "period"))
        var window = UptimeWindow.month.rawValue
        @Option(help: ArgumentHelp("Adds up the targets for each value of a label, such as team.", valueName: "label"))
        var group: String?
        @Option(help: ArgumentHelp("Only targets whose name, address or labels contain these words.", valueName: "text"))
        var search: String?
        @Option(help: ArgumentHelp("Only targets with this label. Can be repeated.", valueName: "name=value"))
        var label: [String] = []
        @Option(help: ArgumentHelp("The most to list.", valueName: "number")) var limit = 100
        @OptionGroup var source: DocumentSource
        @OptionGroup var output: OutputOptions

        func validate() throws {
            _ = try label.map(WatchCommand.label)
            if UptimeWindow(rawValue: window) == nil {
                throw ValidationError("--for: \"\(window.printable)\" is not one of \(Uptime.windows)")
            }
        }

        func run() throws {
            let labels = try label.map { (name: "label", value: Optional(try WatchCommand.label($0))) }
            let query = Administration.query([("for", window), ("group", group), ("search", search), ("limit", "\(limit)")] + labels)
            let found = try source.get(UptimeDocument.self, "/api/v1/uptime" + query)
            try output.write(found, or: UptimeText.lines(found))
        }
    }
}

/// The node that a command reads from, by its socket or its web port.
struct DocumentSource: ParsableArguments {
    @OptionGroup var options: NodeOptions
    @OptionGroup var web: WebOptions

    func get<Document: Decodable>(_ type: Document.Type, _ path: String) throws -> Document {
        let node = try web.node() ?? options.node()
        return try Administration.document(type, HTTPFetch.all([node.request(path)], within: StatusCommand.budgetSeconds)[0], of: node)
    }
}
