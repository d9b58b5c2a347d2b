import ClusterHealth
public import CommandParsing
import DocumentFiles
import EventRecord
import FoundationEssentials
import MaintenanceCalendar
import RaftCore
import StatusDocuments

/// `quorum-exporter events`.
public struct EventsCommand: ParsableCommand {
    public static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "events", abstract: "Shows what happened: what each prober saw, verdicts, alerts and commands.",
        discussion: """
            Merges the records of all nodes that respond, and needs no quorum. A time is a duration before now, such as 12h or "2 hours \
            ago", or 03:00, yesterday, "yesterday 22:00", 2027-03-01, "2027-03-01 03:00" or RFC 3339. A time of day in --until means its \
            first occurrence after --since. If --since is a duration of a day or more, it means that time today. Local time is that of \
            this machine, or of TZ.
            """)

    @Option(help: ArgumentHelp("Only this target or node. A removed target needs its exact name.", valueName: "name")) var target: String?
    @Option(help: ArgumentHelp("Only targets that have this label now. Can be repeated.", valueName: "name=value")) var label: [String] = []
    @Option(help: ArgumentHelp("The start. The default is 24 hours before the end.", valueName: "time")) var since: String?
    @Option(help: ArgumentHelp("The end. The default is now.", valueName: "time")) var until: String?
    @Option(help: ArgumentHelp("The most events to show; the newest are kept.", valueName: "number")) var limit: Int = 1_000
    @Flag(name: "responses", help: "Also shows the error responses that this node has kept. Needs its admin socket.") var showsResponses:
        Bool = false
    @Flag(name: "all", help: "Also shows routine events, such as repeated posts of an alert.") var showsRoutine: Bool = false
    @OptionGroup var source: DocumentSource
    @OptionGroup var output: OutputOptions

    private static let maximumLimit: Int = 100_000
    private static let maximumRequests: Int = 2_000

    public init() {}

    public func validate() throws {
        _ = try label.map(WatchCommand.label)
        _ = try period(now: SystemCalls.wallMilliseconds())
        guard (1...Self.maximumLimit).contains(limit) else {
            throw ValidationError("--limit: \(limit) is not from 1 to \(Self.maximumLimit)")
        }
        if showsResponses, source.web.url != nil {
            throw ValidationError("--responses needs the node's admin socket, so it excludes --url")
        }
    }

    public func run() throws {
        let (start, end): (Timestamp, Timestamp?) = try period(now: source.wallMilliseconds())
        var timeline: TimelineDocument = try page(from: start, to: end)
        for _ in 1..<Self.maximumRequests {
            guard let older = timeline.older, timeline.events.count < limit else { break }
            let next: TimelineDocument = try page(from: start, to: older)
            timeline.events = next.events + timeline.events
            timeline.older = next.older
            timeline.missing += next.missing.filter { [known = timeline.missing] in !known.contains($0) }
        }
        if let cut = timeline.events.dropLast(limit).last {
            timeline.events = timeline.events.suffix(limit)
            timeline.older = Timestamp(milliseconds: cut.at.milliseconds + 1)
        }
        timeline.markRoutine()
        try output.write(
            timeline, or: [TimelineText.period(from: start, to: end)] + TimelineText.lines(timeline, showsRoutine: showsRoutine))
    }

    private func page(from start: Timestamp, to end: Timestamp?) throws -> TimelineDocument {
        let labels: [(name: String, value: String?)] = try label.map { ("label", try WatchCommand.label($0)) }
        let query: String = Administration.query([("target", target), ("since", start.description), ("until", end?.description)] + labels)
        return try source.get(TimelineDocument.self, "/api/v1/timeline" + (showsResponses ? "/responses" : "") + query)
    }

    private func period(now: Int64) throws -> (start: Timestamp, end: Timestamp?) {
        let given: Timestamp? = try since.map { try Self.time($0, of: "--since", now: now) }
        // A time of day in `--until` usually means its first occurrence after `--since`. But if `--since` is a duration of a day or more,
        // such as `3d`, the user has named no particular day, so the time means today.
        let spansDays: Bool = since.flatMap(Self.duration).map { $0 >= .seconds(86_400) } ?? false
        let end: Timestamp? = try until.map { text in
            let isTimeOfDay: Bool = text.contains(":") && text.allSatisfy { $0.isNumber || $0 == ":" }
            return try Self.time(spansDays && isTimeOfDay ? "today \(text)" : text, of: "--until", now: now, ending: given)
        }
        let start: Timestamp = given ?? Timestamp(milliseconds: (end?.milliseconds ?? now) - 86_400_000)
        if let end, end <= start { throw ValidationError("--since is not before --until") }
        return (start, end)
    }

    private static func duration(_ text: String) -> Duration? {
        DurationText.parse(text) ?? StartTime.secondsAgo(text).map { .seconds($0) }
    }

    private static func time(_ text: String, of flag: String, now: Int64, ending start: Timestamp? = nil) throws -> Timestamp {
        if let exact = Timestamp(text) { return exact }
        if let ago = duration(text) {
            return Timestamp(milliseconds: now - Int64(min(ago / .milliseconds(1), Double(now))))
        }
        do throws(StartTime.Refusal) {
            let zone: ZoneRules? = ZoneRules.local(environment: ProcessInfo.processInfo.environment)
            let seconds: Int64 = try StartTime.parsePast(text, zone: zone, now: now / 1_000, ending: start.map { $0.milliseconds / 1_000 })
            return Timestamp(milliseconds: seconds * 1_000)
        } catch {
            throw ValidationError("\(flag): \(text.quoted) is no duration such as 12h, and \(error.text)")
        }
    }
}
