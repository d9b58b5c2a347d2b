public import StatusDocuments

extension TimelineDocument {
    /// A leader that hands over has a successor within this time.
    private static let handoverMilliseconds: Int64 = 3_000

    /// Marks the events that tell a reader nothing new. That depends on the other events, so call this again after joining pages.
    public mutating func markRoutine() {
        for position in repeatedPosts + briefFindings + handoverMoments { events[position].routine = true }
    }

    /// The positions of alert events that repeat an earlier one. Each new leader posts the firing and the recently resolved alerts again.
    private var repeatedPosts: [Int] {
        // `told` has the posts that are shown, by alert name and subject. `totals` counts their targets, by alert name and whether they are
        // resolved.
        var (told, totals): ([[String]: [Event]], [String: Int]) = ([:], [:])
        var repeated: [Int] = []
        for (position, event) in events.enumerated() where event.has(.alert) {
            let alert: String = event["alert"] ?? ""
            let (keys, sum): ([[String]], String) = (
                event.names.isEmpty ? [[alert]] : event.names.map { [alert, $0] }, "\(alert) \(event.isResolve)"
            )
            let isKnown: Bool = keys.allSatisfy { key in
                guard let former = told[key]?.last(where: { $0.agrees(with: event, in: "alert_id") }) else { return false }
                return former.isResolve == event.isResolve && (event["state"] == nil || event["state"] == former["state"] ?? "active")
            }
            // A mass event names only its first targets, so one with more targets than were shown so far is not a repeat.
            if isKnown, event.count <= totals[sum, default: 0] {
                repeated.append(position)
            } else {
                for key in keys { told[key, default: []].append(event) }
                totals[sum, default: 0] += event.count
            }
        }
        return repeated
    }

    /// The positions of all lines about a finding that ended before any node could alert. One finding can have several start and end lines,
    /// because each node words it by what it knows, and a node that restarts sees it begin again.
    private var briefFindings: [Int] {
        var episodes: [String: [[Int]]] = [:]
        for (position, event) in events.enumerated() where event.has(.finding) {
            guard let key = event["finding"] else { continue }
            let beginsAnother: Bool = episodes[key]?.last?.last.map { events[$0].endsFinding && !event.endsFinding } ?? true
            let former: [Int]? = beginsAnother ? nil : episodes[key]?.popLast()
            episodes[key, default: []].append((former ?? []) + [position])
        }
        return episodes.values.joined().flatMap { episode in
            let dues: [Int] = episode.filter { events[$0]["due"] != nil }
            let ends: [Event] = episode.map { events[$0] }.filter(\.endsFinding)
            let isBrief: Bool = dues.isEmpty && !ends.isEmpty && ends.allSatisfy { $0["brief"] != nil }
            return isBrief ? episode : dues
        }
    }

    private var handoverMoments: [Int] {
        let elections: [Event] = events.filter { $0.has(.leader) }
        return events.indices.filter { position in
            guard events[position].has(.node), events[position].text == RecordedEvent.noLeader else { return false }
            let time: Int64 = events[position].at.milliseconds
            // The election is dated by the new leader's clock, which may be a little behind.
            guard let next = elections.first(where: { $0.at.milliseconds >= time - 250 }) else { return false }
            return next["cause"] == "handover" && next.at.milliseconds - time <= Self.handoverMilliseconds
        }
    }
}

extension TimelineDocument.Event {
    fileprivate subscript(field: String) -> String? { fields.labels.first { $0.name == field }?.value }

    /// Whether the event is about a resolved alert. This checks the text, because version 0.5.0 records no `state`.
    fileprivate var isResolve: Bool { text.hasSuffix(RecordedEvent.alertResolved) }

    fileprivate var endsFinding: Bool { text.hasPrefix(RecordedEvent.resolvedPrefix) }

    fileprivate func has(_ kind: RecordedEvent.Kind) -> Bool { self.kind == kind.rawValue }

    fileprivate func agrees(with other: Self, in field: String) -> Bool {
        self[field] == nil || other[field] == nil || self[field] == other[field]
    }
}
