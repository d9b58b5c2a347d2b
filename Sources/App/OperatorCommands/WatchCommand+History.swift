import ClusterHealth
import CommandParsing
import FoundationEssentials
import Glibc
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
                detail: detail, colour: .standard(ProcessInfo.processInfo.environment), nowMilliseconds: try source.wallMilliseconds())
            try output.write(detail, or: text.lines)
        }
    }

    /// `watch uptime`.
    struct Uptime: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Lists the uptime of targets and nodes, worst first, and the longest outages.",
            discussion: "Maintenance and time without data count as neither up nor down.")
        private static let windows = UptimeWindow.allCases.map(\.rawValue).joined(separator: ", ")

        @Option(name: "for", help: ArgumentHelp("One of \(windows), until now. The default is 30d.", valueName: "period"))
        var window: String?
        @Option(help: ArgumentHelp("A calendar month in UTC, such as 2026-11.", valueName: "month")) var month: String?
        @Option(help: ArgumentHelp("The first UTC day, such as 2026-11-01.", valueName: "day")) var from: String?
        @Option(help: ArgumentHelp("The last UTC day, which is included. The default is today.", valueName: "day")) var to: String?
        @Option(help: ArgumentHelp("One row for each value of a label, such as team.", valueName: "label"))
        var group: String?
        @Option(help: ArgumentHelp("Only targets whose name, address or labels contain these words.", valueName: "text"))
        var search: String?
        @Option(help: ArgumentHelp("Only targets with this label. Can be repeated.", valueName: "name=value"))
        var label: [String] = []
        @Option(help: ArgumentHelp("The most to list. The default is 100, and all with --csv.", valueName: "number")) var limit: Int?
        @Flag(name: "csv", help: "Prints CSV for a spreadsheet.") var isCSV: Bool = false
        @OptionGroup var source: DocumentSource
        @OptionGroup var output: OutputOptions

        func validate() throws {
            _ = try label.map(WatchCommand.label)
            if let window, UptimeWindow(rawValue: window) == nil {
                throw ValidationError("--for: \"\(window.printable)\" is not one of \(Uptime.windows)")
            }
            if isCSV, output.isJSON { throw ValidationError("give either --csv or --json") }
            let days: ReportDays?
            do {
                days = try ReportDays(month: month, from: from, to: to, prefix: "--")
            } catch {
                throw ValidationError(error.text)
            }
            if days != nil, window != nil { throw ValidationError("--for ends now, so it excludes --month, --from and --to") }
        }

        func run() throws {
            let labels = try label.map { (name: "label", value: Optional(try WatchCommand.label($0))) }
            let most: Int = limit ?? (isCSV ? TargetList.maximumTargets : 100)
            let query = Administration.query(
                [("for", window), ("month", month), ("from", from), ("to", to), ("group", group), ("search", search), ("limit", "\(most)")]
                    + labels + [("outages", isCSV ? nil : "true")])
            let found = try source.get(UptimeDocument.self, "/api/v1/uptime" + query)
            try output.write(found, or: isCSV ? UptimeCSV.lines(found, withNodes: label.isEmpty && search == nil) : UptimeText.lines(found))
            if isCSV { for note in UptimeText.notes(found) { _ = SystemCalls.write(note + "\n", to: STDERR_FILENO) } }
        }
    }
}

/// The node that a command reads from, by its socket or its web port.
struct DocumentSource: ParsableArguments {
    @OptionGroup var options: NodeOptions
    @OptionGroup var web: WebOptions

    func wallMilliseconds() throws -> Int64 { try (web.node() ?? options.node()).wallMilliseconds() }

    func get<Document: Decodable>(_ type: Document.Type, _ path: String) throws -> Document {
        let (outcome, node): (HTTPOutcome, AskedNode) = try fetch(path)
        return try Administration.document(type, outcome, of: node)
    }

    /// The response as the node has sent it. Throws as `get` does, unless it is a document of this type.
    func body(_ path: String, of type: (some Decodable).Type) throws -> [UInt8] {
        let (outcome, node): (HTTPOutcome, AskedNode) = try fetch(path)
        _ = try Administration.document(type, outcome, of: node)
        return try Administration.body(outcome, of: node)
    }

    private func fetch(_ path: String) throws -> (HTTPOutcome, AskedNode) {
        let node: AskedNode = try web.node() ?? options.node()
        return (HTTPFetch.all([node.request(path)], within: StatusCommand.budgetSeconds)[0], node)
    }
}
