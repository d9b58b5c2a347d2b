public import ArgumentParser
import ClusterHealth
import DocumentFiles
import ExporterConfiguration
import StatusDocuments

/// `quorum-exporter maintenance …`.
public struct MaintenanceCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "maintenance",
        abstract: "Puts members and targets in maintenance while they are worked on, so that they raise no alert.",
        discussion: """
            A member keeps running. The state becomes "maintenance", and its alerts do not fire. Whether it is up stays visible. Run this \
            on any node.
            """,
        subcommands: [On.self, Off.self, List.self], defaultSubcommand: List.self)

    public init() {}
}

extension MaintenanceCommand {
    /// `maintenance on`.
    public struct On: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Puts a member, a target or a group of targets in maintenance for a time.",
            discussion: "It ends by itself, or by 'maintenance off'. Given again, the new time and reason replace the old ones.")

        @OptionGroup var chosen: Chosen
        @Option(name: .customLong("for"), help: ArgumentHelp("How long: 30m, 2h, 1d12h; at most 30d.", valueName: "duration"))
        var duration: String
        @Option(help: ArgumentHelp("What is done to it, for whoever sees it.", valueName: "text")) var reason: String
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func validate() throws {
            _ = try MaintenanceCommand.seconds(duration)
            guard !reason.isEmpty else { throw ValidationError("--reason: say what is done to the member") }
        }

        public func run() throws {
            let (seconds, query) = (try MaintenanceCommand.seconds(duration), try chosen.query())
            try Administration(node: options.node(), seconds: limit.timeout)
                .perform("POST", "/api/v1/members/maintenance", query + [("for", "\(seconds)"), ("reason", reason)])
        }
    }

    /// What a maintenance is about.
    struct Chosen: ParsableArguments {
        @Argument(help: "The name of the member or target.") var name: String?
        @Option(help: ArgumentHelp("All targets with this label instead. Can be repeated.", valueName: "name=value")) var label: [String] =
            []

        func validate() throws { _ = try label.map(WatchCommand.label) }

        /// Not in `validate`, which runs before an unknown flag is reported, and would take that flag's value for a name.
        func query() throws -> [(String, String?)] {
            guard (name == nil) != label.isEmpty else { throw ValidationError("give either a name or --label") }
            if let name { return [("member", name)] }
            return try label.map { ("label", try WatchCommand.label($0)) }
        }
    }

    /// `maintenance off`.
    public struct Off: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Ends the maintenance of a member or a target early.")

        @OptionGroup var chosen: Chosen
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func run() throws {
            let query: [(String, String?)] = try chosen.query()
            try Administration(node: options.node(), seconds: limit.timeout).perform("DELETE", "/api/v1/members/maintenance", query)
        }
    }

    /// `maintenance list`.
    public struct List: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Lists the members and targets in maintenance as a node has them.")

        @OptionGroup var options: NodeOptions
        @OptionGroup var output: OutputOptions

        public init() {}

        public func run() throws {
            let node = try options.node()
            let paths = ["/api/v1/status", "/api/v1/targets?state=maintenance&limit=\(output.isJSON ? TargetList.maximumTargets : 1_000)"]
            let outcomes = HTTPFetch.all(paths.map { node.request($0) }, within: StatusCommand.budgetSeconds)
            guard let status = DocumentReader.document(StatusDocument.self, outcomes[0]) else {
                throw StatusUnavailable(node: node, outcome: outcomes[0])
            }
            let found =
                switch outcomes[1] {
                // A version without targets.
                case .answered(404, _): TargetsDocument(total: 0, targets: [])
                case .answered, .failed: try Administration.document(TargetsDocument.self, outcomes[1], of: node)
                }
            let (targets, omitted) = (found.targets, found.total - found.targets.count)
            let more = omitted > 0 ? ["and \(Words.number(omitted)) more; --json shows all"] : []
            try output.write(MaintenanceCommand.items(status, targets), or: MaintenanceCommand.lines(status, targets) + more)
        }
    }

    /// The whole seconds that a duration says.
    static func seconds(_ text: String) throws(ValidationError) -> Int64 {
        guard let duration = DurationText.parse(text), (.seconds(1)...(.seconds(30 * 86_400))).contains(duration) else {
            throw ValidationError("--for: \"\(text.printable)\" is no duration from 1s to 30d, such as 30m or 2h")
        }
        return duration.components.seconds
    }

    private struct Item: Encodable {
        let name: String
        let until: Timestamp
        let reason: String
    }

    private static func items(_ status: StatusDocument, _ servers: [TargetDocument]) -> [Item] {
        let all = status.members.map { ($0.member, $0.maintenance) } + servers.map { ($0.name, $0.maintenance) }
        return all.compactMap { name, maintenance in maintenance.map { Item(name: name, until: $0.until, reason: $0.reason) } }
    }

    static func lines(_ status: StatusDocument, _ servers: [TargetDocument] = []) -> [String] {
        let titles: [String: String] = Dictionary(servers.map { ($0.name, $0.title ?? $0.name) }) { first, _ in first }
        let rows = items(status, servers).map { [titles[$0.name] ?? $0.name, $0.until.description, $0.reason].map(\.printable) }
        return rows.isEmpty ? ["nothing is in maintenance"] : TextColumns.lines([["NAME", "UNTIL", "REASON"]] + rows)
    }
}
