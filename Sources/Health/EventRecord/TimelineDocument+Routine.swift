public import StatusDocuments

extension TimelineDocument {
    /// A leader that hands over has a successor within this time.
    private static let handoverMilliseconds: Int64 = 3_000

    /// Sets `routine` on the events that tell a reader nothing new. Whether an event is routine depends on the other events, so call this
    /// again after joining several pages of a timeline.
    public mutating func markRoutine() {
        for position in repeatedPosts + briefFindings + handoverMoments { events[position].routine = true }
    }

    /// The positions of alert events that repeat an earlier one. Each new leader posts the firing and the recently resolved alerts again.
    private var repeatedPosts: [Int] {
        // `told` has the alert events so far that are not repeats, by alert name and subject. `totals` counts the targets of those events,
        // by alert name and by whether the alert was resolved.
        var told: [[String]: [Event]] = [:]
        var totals: [String: Int] = [:]
        var repeated: [Int] = []
        for (position, event) in events.enumerated() where event.has(.alert) {
            let alert: String = event["alert"] ?? ""
            let keys: [[String]] = event.names.isEmpty ? [[alert]] : event.names.map { [alert, $0] }
            let sum: String = "\(alert) \(event.isResolve)"
            let isKnown: Bool = keys.allSatisfy { key in
                guard let former = told[key]?.last(where: { $0.agrees(with: event, in: "alert_id") }) else { return false }
                return former.isResolve == event.isResolve && (event["state"] == nil || event["state"] == former["state"] ?? "active")
            }
            // An event about many targets names only the first few, so known names do not prove a repeat. It must also be about no more
            // targets than were shown so far.
            if isKnown, event.count <= totals[sum, default: 0] {
                repeated.append(position)
            } else {
                for key in keys { told[key, default: []].append(event) }
                totals[sum, default: 0] += event.count
            }
        }
        return repeated
    }

    /// The positions of the routine events about findings. If a finding ended before any node could alert, these are all its events.
    /// Otherwise they are only the events that say that it became due. One finding can have several start and end events, because each node
    /// words it by what it knows, and a node that restarts sees it begin again.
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
            // Allow the election to be dated 250 ms too early, because the new leader's clock may be a little behind.
            guard let next = elections.first(where: { $0.at.milliseconds >= time - 250 }) else { return false }
            return next["cause"] == "handover" && next.at.milliseconds - time <= Self.handoverMilliseconds
        }
    }
}

extension TimelineDocument.Event {
    fileprivate subscript(field: String) -> String? { fields.labels.first { $0.name == field }?.value }

    /// Whether the event is about a resolved alert. This checks the text, because old records have no `state`.
    fileprivate var isResolve: Bool { text.hasSuffix(RecordedEvent.alertResolved) }

    fileprivate var endsFinding: Bool { text.hasPrefix(RecordedEvent.resolvedPrefix) }

    fileprivate func has(_ kind: RecordedEvent.Kind) -> Bool { self.kind == kind.rawValue }

    fileprivate func agrees(with other: Self, in field: String) -> Bool {
        self[field] == nil || other[field] == nil || self[field] == other[field]
    }
}
