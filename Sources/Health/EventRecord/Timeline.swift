public import StatusDocuments

/// Merges the event pages of all nodes. An event that several nodes have recorded becomes one line, and so does an event that hit many
/// targets at once.
public struct Timeline {
    private let pages: [(node: String, page: EventPage)]
    /// The time from which all nodes' pages are complete, or nil if no page was cut off. The timeline starts at this time. A line for an
    /// earlier event would not list a node whose page was cut off, and so would wrongly suggest that this node did not record the event.
    private let older: Int64?

    private struct Line {
        var event: RecordedEvent
        var nodes: [String]
    }

    /// If at least this many subjects have the same event within `crowdMilliseconds`, they share one line. Fewer subjects keep their own
    /// lines and times.
    private static let crowd: Int = 4
    private static let crowdMilliseconds: Int64 = 10_000
    /// How far apart two nodes' records of the same event may be.
    private static let agreementMilliseconds: Int64 = 60_000
    /// The same for the results of probes. Probers take turns, so they see one change some seconds apart. A line has only its first time,
    /// so results that are further apart would make separate failures look like one outage.
    private static let resultMilliseconds: Int64 = 10_000
    /// How much the nodes' clocks may differ before an event counts as older than another node's record.
    private static let skewMilliseconds: Int64 = 2_000

    public init(_ pages: [(node: String, page: EventPage)]) {
        self.pages = pages.sorted { $0.node < $1.node }
        older = pages.compactMap(\.page.older).max()
    }

    /// - Parameters:
    ///   - isOfOneSubject: whether the timeline is about one subject, so that its lines need not repeat the name.
    ///   - title: returns the display title for a name.
    public func document(isOfOneSubject: Bool, title: (String) -> String) -> TimelineDocument {
        let lines: [Line] = lines
        let events: [TimelineDocument.Event] = lines.map { line in
            let event: RecordedEvent = line.event
            var item: TimelineDocument.Event = TimelineDocument.Event(
                at: Timestamp(milliseconds: event.at), kind: event.kind.rawValue,
                text: event.text(isOfOneSubject: isOfOneSubject, title: title),
                fields: LabelsDocument(event.fields.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }))
            item.names = event.subjects
            item.count = event.count
            item.response = event.response
            item.nodes = line.nodes.sorted()
            item.isObservation = event.kind.isObservation
            return item
        }
        // A node's start and its findings while it waits for the others precede the others' records in every new cluster.
        let oldest: Int64? = lines.first { $0.event.kind != .node && $0.event.kind != .finding }?.event.at
        let missing: [TimelineDocument.Missing] = pages.compactMap { Self.missing($0.node, $0.page, from: oldest) }
        var document: TimelineDocument = TimelineDocument(
            events: events, missing: missing, older: older.map { Timestamp(milliseconds: $0) })
        let starts: [Int64?] = pages.filter { $0.page.absence == nil }.map(\.page.begins)
        document.begins = starts.contains(nil) ? nil : starts.compactMap(\.self).min().map { Timestamp(milliseconds: $0) }
        document.thinned = pages.compactMap(\.page.thinned).max().map { Timestamp(milliseconds: $0) }
        document.markRoutine()
        return document
    }

    /// Says why a node may be absent from some lines.
    ///
    /// - Parameter oldest: the time of the first line that the node could have shared.
    private static func missing(_ node: String, _ page: EventPage, from oldest: Int64?) -> TimelineDocument.Missing? {
        if let absence = page.absence {
            return TimelineDocument.Missing(node: node, reason: absence.rawValue, text: "Node \(node) \(absence.words).")
        }
        guard let begins = page.begins, let oldest, oldest < begins - skewMilliseconds else { return nil }
        let start: String = Timestamp(milliseconds: begins).utcText
        let text: String = "The record of node \(node) begins only at \(start), so its earlier events are missing."
        return TimelineDocument.Missing(node: node, reason: EventPage.Absence.noRecord.rawValue, text: text)
    }

    private var lines: [Line] {
        let all: [(node: String, event: RecordedEvent)] = pages.flatMap { node, page in
            Self.folded(page.events.reversed().filter { $0.at >= older ?? .min }).map { (node, $0) }
        }
        var lines: [Line] = []
        // Both dictionaries hold indices into `lines`. `byContent` finds the latest line with a given content. `observed` finds the line of
        // a node's latest observation of a subject.
        var byContent: [[String]: Int] = [:]
        var observed: [[String]: Int] = [:]
        for (node, event) in all.sorted(by: { $0.event.at < $1.event.at }) {
            // Ignore the detail of an "up" event, because old records word it differently.
            let detail: String = event.kind == .up ? "" : event.detail
            // Ignore the subjects of an event about many targets, because each prober sees those targets in a different order.
            let content: [String] = event.count >= Self.crowd ? [event.crowdLikeness] : [event.likeness, detail] + event.subjects
            let track: [String] = [node] + event.subjects
            let known: Int? = byContent[content].flatMap { position in
                let isNear: Bool = event.at - lines[position].event.at < Self.agreement(about: event)
                let keepsOrder: Bool = !event.kind.isObservation || position > observed[track] ?? -1
                let isSameCrowd: Bool = event.count < Self.crowd || event.subjects.contains(where: lines[position].event.subjects.contains)
                return isNear && keepsOrder && isSameCrowd && !lines[position].nodes.contains(node) ? position : nil
            }
            let position: Int = known ?? lines.count
            if known == nil { lines.append(Line(event: event, nodes: [])) }
            lines[position].nodes.append(node)
            lines[position].event.count = max(lines[position].event.count, event.count)
            lines[position].event.response = lines[position].event.response ?? event.response
            if event.fields["brief"] == nil { lines[position].event.fields["brief"] = nil }
            byContent[content] = position
            if event.kind.isObservation { observed[track] = position }
        }
        return lines
    }

    /// Within how many milliseconds a similar event from another node counts as the same event.
    private static func agreement(about event: RecordedEvent) -> Int64 {
        switch event.kind {
        case .node: event.summary == RecordedEvent.noLeader ? 1_000 : 0
        // All nodes record the same time for a verdict, because it comes from the log. An event about many targets gets more slack, because
        // the nodes may split it into rows differently.
        case .down, .up: event.count >= crowd ? crowdMilliseconds : 1_000
        case .probeFailed, .probeSucceeded, .addressFailed, .addressSucceeded: resultMilliseconds
        default: agreementMilliseconds
        }
    }

    /// - Parameter events: the events of one node, oldest first.
    private static func folded(_ events: [RecordedEvent]) -> [RecordedEvent] {
        var groups: [[Int]] = []
        var open: [String: Int] = [:]
        // The group of each subject's latest change of the list. A later change must not join an earlier line.
        var listed: [String: Int] = [:]
        for (position, event) in events.enumerated() {
            let group: Int? = open[event.crowdLikeness].flatMap { group in
                let isNear: Bool = event.at - events[groups[group][0]].at <= crowdMilliseconds
                let keepsOrder: Bool = event.subjects.allSatisfy { group >= listed[$0] ?? 0 }
                return isNear && keepsOrder && !groups[group].contains { events[$0].subjects == event.subjects } ? group : nil
            }
            let standsAlone: Bool = event.response != nil || event.fields["of"] == "member"
            if let group, !standsAlone {
                groups[group].append(position)
            } else {
                open[event.crowdLikeness] = standsAlone ? nil : groups.count
                groups.append([position])
            }
            for subject in event.kind == .list ? event.subjects : [] { listed[subject] = group ?? groups.count - 1 }
        }
        let parts: [[Int]] = groups.flatMap { group in group.reduce(0) { $0 + events[$1].count } >= crowd ? [group] : group.map { [$0] } }
        return parts.sorted { $0[0] < $1[0] }.map { events[$0[0]].joined(with: $0.dropFirst().map { events[$0] }) }
    }
}
