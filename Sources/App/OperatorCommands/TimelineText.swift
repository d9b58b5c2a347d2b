import FoundationEssentials
import MaintenanceCalendar
package import StatusDocuments

/// A timeline for a terminal, in local time.
package enum TimelineText {
    /// A heading names the day and the zone, and is repeated whenever one of them changes.
    package static func lines(_ timeline: TimelineDocument) -> [String] {
        let zone: ZoneRules = ZoneRules.local(environment: ProcessInfo.processInfo.environment) ?? .utc
        let observers: [String] = timeline.events.map { $0.isObservation ? $0.nodes.joined(separator: " ").printable : "" }
        let width: Int = observers.map(\.count).max() ?? 0
        var (lines, heading): ([String], String) = ([], "")
        for (event, nodes) in zip(timeline.events, observers) {
            let offset: ZoneRules.Offset = zone.offset(at: event.at.milliseconds / 1_000)
            let local: String = Timestamp(milliseconds: event.at.milliseconds + offset.seconds * 1_000).description
            let day: String = "\(local.prefix(10)) (\(offset.abbreviation))"
            if day != heading { lines.append(day) }
            heading = day
            let lead: String =
                "\(local.dropFirst(11).prefix(8))  \(nodes)" + String(repeating: " ", count: width == 0 ? 0 : width - nodes.count + 2)
            lines.append(lead + event.text)
            lines += (event.response ?? []).map { String(repeating: " ", count: lead.count) + ($0.isEmpty ? "|" : "| \($0)") }
        }
        if lines.isEmpty { lines = ["No events in this period."] }
        let hints: [String?] = [timeline.older.map { "For older events, use --until \($0) or a higher --limit." }, timeline.note]
        let notes: [String] = timeline.missing.map(\.text) + hints.compactMap(\.self)
        return (lines + (notes.isEmpty ? [] : [""] + notes)).map(\.printable)
    }
}
