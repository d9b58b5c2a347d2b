import ClusterHealth
public import CommandParsing
import DocumentFiles
import ExporterConfiguration
import Foundation
import MaintenanceCalendar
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
            discussion: """
                It ends by itself, or by 'maintenance off'. If you repeat the command, the new time and reason replace the old ones.

                With --at, the maintenance begins later, and --label selects the targets at that moment. A time without an offset is in \
                this machine's time zone, or in that of the variable TZ.
                """)

        @OptionGroup var chosen: Chosen
        @Option(name: "for", help: ArgumentHelp("How long: 30m, 2h, 1d12h; at most 30d.", valueName: "duration"))
        var duration: String
        @Option(help: ArgumentHelp("When it begins, if not now: 02:00, '2027-03-01 02:00' or RFC 3339.", valueName: "time")) var at: String?
        @Option(help: ArgumentHelp("The reason, which is shown to other people.", valueName: "text")) var reason: String
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func validate() throws {
            _ = try MaintenanceCommand.seconds(duration)
            // Check `--at` here, before the parser reports the second half of an unquoted date and time as an unexpected argument.
            _ = try at.map { try MaintenanceCommand.start($0, now: SystemCalls.wallMilliseconds() / 1_000) }
            guard !reason.isEmpty else { throw ValidationError("--reason: say what is done to the member") }
        }

        public func run() throws {
            let seconds = try MaintenanceCommand.seconds(duration)
            let query = try chosen.query()
            let parameters: [(String, String?)] = query + [("for", "\(seconds)"), ("reason", reason)]
            let administration: Administration = Administration(node: try options.node(), seconds: limit.timeout)
            guard let at else { return try administration.perform("POST", "/api/v1/members/maintenance", parameters) }
            let now: Int64 = administration.node.wallMilliseconds() / 1_000
            let start: (time: Timestamp, words: String) = try MaintenanceCommand.start(at, now: now)
            try administration.perform("POST", "/api/v1/maintenance/planned", parameters + [("at", start.time.description)])
            print(start.words)
        }
    }

    /// The arguments that select the member or targets of a maintenance.
    struct Chosen: ParsableArguments {
        @Argument(help: "The name of the member or target.") var name: String?
        @Option(help: ArgumentHelp("All targets with this label instead. Can be repeated.", valueName: "name=value")) var label: [String] =
            []

        func validate() throws { _ = try label.map(WatchCommand.label) }

        /// Returns the selection as query parameters. Throws unless exactly one of a name and `--label` is given.
        ///
        /// That check cannot be in `validate`, which runs before the parser reports an unknown flag. The check would mistake the unknown
        /// flag's value for a name, and show a misleading error.
        func query() throws -> [(String, String?)] {
            guard (name == nil) != label.isEmpty else {
                let cause: String? = name.map { ". \"\($0.printable)\" was taken for a name; a value with spaces needs quotes" }
                throw ValidationError("give either a name or --label" + (cause ?? ""))
            }
            if let name { return [("member", name)] }
            return try label.map { ("label", try WatchCommand.label($0)) }
        }
    }

    /// `maintenance off`.
    public struct Off: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Ends the maintenance of a member or a target early, or cancels a planned one.",
            discussion: "It ends a running maintenance, even one from a recurring window. A plan that has not begun stays, "
                + "unless you add --planned.")

        @OptionGroup var chosen: Chosen
        @Flag(name: "planned", help: "Cancels the plans that have not begun, and ends no running maintenance.") var isPlanned: Bool = false
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func run() throws {
            let query: [(String, String?)] = try chosen.query()
            let path: String = isPlanned ? "/api/v1/maintenance/planned" : "/api/v1/members/maintenance"
            try Administration(node: options.node(), seconds: limit.timeout).perform("DELETE", path, query)
        }
    }

    /// `maintenance list`.
    public struct List: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Lists the members and targets in maintenance, and the planned maintenance.")

        @OptionGroup var options: NodeOptions
        @OptionGroup var output: OutputOptions
        @Flag(name: "planned", help: "Lists only planned maintenance and windows. Without this flag, --json leaves those out.")
        var isPlanned: Bool = false

        public init() {}

        public func run() throws {
            let node = try options.node()
            let paths = ["/api/v1/status", "/api/v1/targets?state=maintenance&limit=\(output.isJSON ? TargetList.maximumTargets : 1_000)"]
            let outcomes = HTTPFetch.all(paths.map { node.request($0) }, within: StatusCommand.budgetSeconds)
            guard let status = DocumentReader.document(StatusDocument.self, outcomes[0]) else {
                throw StatusUnavailable(node: node, outcome: outcomes[0])
            }
            let found = try Administration.document(TargetsDocument.self, outcomes[1], of: node)
            let targets = found.targets
            let omitted = found.total - found.targets.count
            let more = omitted > 0 ? ["and \(Words.number(omitted)) more; --json shows all"] : []
            let unmatched: [String] = output.isJSON ? [] : MaintenanceCommand.unmatched(status.plannedMaintenance ?? [], at: node)
            guard isPlanned else {
                let planned: [String] = MaintenanceCommand.lines(status.plannedMaintenance ?? []) + unmatched
                let text: [String] = MaintenanceCommand.lines(status, targets) + more + (planned.isEmpty ? [] : [""] + planned)
                return try output.write(MaintenanceCommand.items(status, targets), or: text)
            }
            let planned: [PlannedMaintenanceDocument] = status.plannedMaintenance ?? []
            try output.write(planned, or: planned.isEmpty ? ["no maintenance is planned"] : MaintenanceCommand.lines(planned) + unmatched)
        }
    }

    /// Parses the value of `--for` into whole seconds.
    static func seconds(_ text: String) throws(ValidationError) -> Int64 {
        guard let duration = DurationText.parse(text), (.seconds(1)...(.seconds(30 * 86_400))).contains(duration) else {
            throw ValidationError("--for: \"\(text.printable)\" is no duration from 1s to 30d, such as 30m or 2h")
        }
        return duration.components.seconds
    }

    private static var zone: ZoneRules? { ZoneRules.local(environment: ProcessInfo.processInfo.environment) }

    /// Parses `--at`, and returns the start time with a line that confirms it to the user.
    private static func start(_ text: String, now: Int64) throws(ValidationError) -> (time: Timestamp, words: String) {
        let zone: ZoneRules? = zone
        do throws(StartTime.Refusal) {
            let start: Int64 = try StartTime.parse(text, zone: zone, now: now)
            let words: String = "it starts \((zone ?? .utc).text(of: start)), in \(Words.span(seconds: Double(start - now)))"
            return (Timestamp(milliseconds: start * 1_000), words)
        } catch {
            throw ValidationError("--at: \"\(text.printable)\" \(error.text)")
        }
    }

    private static func lines(_ planned: [PlannedMaintenanceDocument]) -> [String] {
        let zone: ZoneRules = zone ?? .utc
        let rows: [[String]] = planned.map { plan in
            let length: String = Words.span(seconds: Double(plan.end.milliseconds - plan.start.milliseconds) / 1_000)
            let state: String = plan.hasNoTarget == true ? " (matches no target)" : plan.hasBegun ? " (has begun)" : ""
            let reason: String = plan.reason + (plan.isRecurring ? " (recurring)" : "") + state
            return [plan.title, zone.text(of: plan.start.milliseconds / 1_000), length, reason].map(\.printable)
        }
        return rows.isEmpty ? [] : TextColumns.lines([["PLANNED", "START", "FOR", "REASON"]] + rows)
    }

    /// Warnings about the plans and windows whose labels select no target. Only the next 20 sets of labels are checked.
    private static func unmatched(_ planned: [PlannedMaintenanceDocument], at node: AskedNode) -> [String] {
        var asked: [(title: String, request: HTTPRequest)] = []
        for plan in planned where asked.count < 20 && !plan.hasBegun && !asked.contains(where: { $0.title == plan.title }) {
            guard let labels = plan.labels?.labels, !labels.isEmpty else { continue }
            let query: String = Administration.query([("limit", "1")] + labels.map { ("label", "\($0.name):\($0.value)") })
            asked.append((plan.title, node.request("/api/v1/targets" + query)))
        }
        guard !asked.isEmpty else { return [] }
        return zip(asked, HTTPFetch.all(asked.map(\.request), within: StatusCommand.budgetSeconds)).compactMap { plan, outcome in
            DocumentReader.document(TargetsDocument.self, outcome)?.total == 0 ? "warning: there are no \(plan.title)".printable : nil
        }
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
