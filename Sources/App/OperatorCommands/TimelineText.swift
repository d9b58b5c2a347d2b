import FoundationEssentials
import MaintenanceCalendar
package import StatusDocuments

/// A timeline for a terminal, in local time.
package enum TimelineText {
    private static let zone: ZoneRules = ZoneRules.local(environment: ProcessInfo.processInfo.environment) ?? .utc

    static func period(from start: Timestamp, to end: Timestamp?) -> String { "From \(moment(start)) until \(end.map(moment) ?? "now")" }

    /// Formats the events, followed by notes about what is missing. A heading gives the date and the time zone, and is repeated whenever
    /// either changes.
    package static func lines(_ timeline: TimelineDocument, showsRoutine: Bool = false) -> [String] {
        let events: [TimelineDocument.Event] = timeline.events.filter { showsRoutine || $0.routine != true }
        let observers: [String] = events.map { $0.isObservation ? $0.nodes.joined(separator: " ").printable : "" }
        let width: Int = observers.map(\.count).max() ?? 0
        var lines: [String] = []
        var heading: String = ""
        for (event, nodes) in zip(events, observers) {
            let time: LocalTime = local(event.at)
            let day: String = "\(time.date) (\(time.zone))"
            if day != heading { lines.append(day) }
            heading = day
            let lead: String =
                "\(time.clock)  \(nodes)" + String(repeating: " ", count: width == 0 ? 0 : width - nodes.count + 2)
            lines.append(lead + event.text)
            lines += (event.response ?? []).map { String(repeating: " ", count: lead.count) + ($0.isEmpty ? "|" : "| \($0)") }
        }
        if timeline.events.isEmpty {
            lines = [timeline.begins == nil ? "No events in this period." : "No events are recorded for this period."]
        }
        let routine: Int = timeline.events.count - events.count
        let hints: [String?] = [
            timeline.older.map { "For older events, use --until \($0) or a higher --limit." }
                ?? timeline.begins.map { "The record begins at \(moment($0))." },
            timeline.thinned.map { "A full record has deleted some events up to \(moment($0)); --events.max-mib sets its size." },
            timeline.note,
            routine == 0
                ? nil : "\(Words.number(routine)) routine \(routine == 1 ? "event is" : "events are") left out; --all shows everything.",
        ]
        let notes: [String] = timeline.missing.map(\.text) + hints.compactMap(\.self)
        return (lines + (notes.isEmpty ? [] : [""] + notes)).map(\.printable)
    }

    private typealias LocalTime = (date: Substring, clock: Substring, zone: String)

    private static func local(_ time: Timestamp) -> LocalTime {
        let offset: ZoneRules.Offset = zone.offset(at: time.milliseconds / 1_000)
        let text: String = Timestamp(milliseconds: time.milliseconds + offset.seconds * 1_000).description
        return (text.prefix(10), text.dropFirst(11).prefix(8), offset.abbreviation)
    }

    private static func moment(_ time: Timestamp) -> String {
        let parts: LocalTime = local(time)
        return "\(parts.date) \(parts.clock) \(parts.zone)"
    }
}
