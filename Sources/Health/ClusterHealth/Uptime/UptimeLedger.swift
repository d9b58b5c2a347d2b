import RaftCore

/// The histories of all targets, or of all nodes, keyed by the raw value of their IDs. An unknown ID has an empty history.
public struct UptimeLedger: Equatable, Sendable {
    var timeline = UptimeTimeline()
    /// One track per target or node, sorted by ID.
    var tracks: [UptimeTrack] = []
    var departed = DepartedTracks()
    /// The indexes of the tracks with an open outage, ascending.
    private(set) var open: [Int] = []
    /// The pages that have recently ended, oldest first.
    public internal(set) var closedPages: [ClosedPage] = []

    /// What the view says of a target or node.
    struct Reading {
        let id: UInt64
        let isUp: Bool?
        let isInMaintenance: Bool
    }

    init() {}

    init(from reader: inout PackedReader) {
        timeline = UptimeTimeline(from: &reader)
        for _ in 0..<reader.count() where !reader.isDamaged { tracks.append(UptimeTrack(from: &reader, now: timeline.now)) }
        open = tracks.indices.filter { tracks[$0].hasOutage }
    }

    func pack(into bytes: inout [UInt8]) {
        timeline.pack(into: &bytes)
        bytes.pack(Int64(tracks.count))
        for track in tracks { track.pack(into: &bytes) }
    }

    /// The totals for the period of `milliseconds` that ends at the last round. Time before the history began is not counted.
    public func totals(of id: UInt64, last milliseconds: Int64) -> UptimeTotals {
        guard let index = tracks.position(of: id, by: \.id) else { return UptimeTotals() }
        var sum = tracks[index].totals(since: timeline.position(ago: milliseconds), now: timeline.now)
        sum.noData += min(milliseconds, timeline.age(of: tracks[index].spans.start)) - sum.length
        return sum
    }

    /// The totals for each of the last 90 UTC days, oldest first.
    ///
    /// - Parameter wall: the wall-clock time of the last round.
    public func days(of id: UInt64, wall: WallTime) -> [(start: WallTime, totals: UptimeTotals)] {
        let day = UptimeWindow.day.milliseconds
        let now = wall.milliseconds.packable
        var later = UptimeTotals()
        return (0..<UptimeWindow.quarter.days).map { number in
            let age = now % day + number * day
            var sum = totals(of: id, last: age)
            sum -= later
            later += sum
            return (WallTime(milliseconds: now - age), sum)
        }.reversed()
    }

    /// The latest outages, newest first.
    public func outages(of id: UInt64) -> [Outage] { tracks.position(of: id, by: \.id).map { tracks[$0].outages(now: timeline.now) } ?? [] }

    var coverage: UInt64 { tracks.reduce(departed.coverage) { $0 &+ UInt64(timeline.now - $1.spans.start) } }

    /// What is left of the removed target that had this name.
    func departedEntry(named name: String) -> DepartedTracks.Entry? {
        departed.isEmpty ? nil : departed.entry(named: UptimeLedger.keys(of: name), now: timeline.now)
    }

    /// Records the states after a round.
    ///
    /// - Parameters:
    ///   - readings: the states of all targets or nodes, sorted by ID.
    ///   - name: returns the name for an index of `readings`.
    ///   - reason: returns why the target or node at an index is down.
    ///   - details: fills in the outage's details when a target or node goes down, or is still down when its maintenance ends.
    mutating func record(
        _ readings: [Reading], _ succession: Succession, at time: ClusterTime, wall: Int64, name: (Int) -> String,
        reason: (Int) -> String?, details: (Int, inout Outage.Details?, _ wasInMaintenance: Bool) -> Void
    ) {
        var boundaries: [Int64] = []
        func compact(_ track: inout UptimeTrack, on timeline: UptimeTimeline) {
            // The threshold varies by ID, so that targets that flap together do not all merge their spans in the same round.
            guard track.spans.count > UptimeSpans.maximumCount - Int(track.id % 64) else { return }
            if boundaries.isEmpty { boundaries = timeline.boundaries(wall: wall) }
            track.spans.merge(within: boundaries)
        }
        let timeline = timeline
        if !tracks.elementsEqual(readings, by: { $0.id == $1.id }) {
            departed.updateTracks { if timeline.now - $0.spans.end > Outage.Details.longestAbsenceMilliseconds { $0.details = nil } }
            let (gone, arrived): ([UptimeTrack], [UInt64]) = match(readings, succession, at: time, name: name)
            let leaving = gone.map { track in
                var track = track
                track.enter(.noData, isUp: nil, reason: "", on: timeline, wall: wall)
                compact(&track, on: timeline)
                let removed: Succession.Removed? = succession.removed(track.id)
                if succession.isPaired, let removed { track.id = removed.ownerKey }
                return DepartedTracks.Entry(track: track, maintenance: removed?.maintenance)
            }
            departed.update(adding: leaving, arrived: arrived, now: timeline.now)
        }
        for (index, reading) in readings.enumerated() {
            let state = UptimeTrack.State(isUp: reading.isUp, isInMaintenance: reading.isInMaintenance)
            guard tracks[index].isChanged(by: state, isUp: reading.isUp) else { continue }
            let wasInMaintenance: Bool = tracks[index].isInMaintenance
            if reading.isUp == true { closePage(of: tracks[index], at: time) }
            tracks[index].enter(state, isUp: reading.isUp, reason: reason(index) ?? "", on: timeline, wall: wall)
            if state == .down { details(index, &tracks[index].details, wasInMaintenance) }
            compact(&tracks[index], on: timeline)
        }
        open = tracks.indices.filter { tracks[$0].hasOutage }
    }

    /// Rebuilds `tracks` with one track for each of `readings`. A known ID keeps its track. A new ID continues the track of its
    /// predecessor, or that of its name in `departed`, or else gets an empty track. For nodes and in an entry that is not paired, a removed
    /// namesake comes before the predecessor.
    ///
    /// - Returns: the tracks that depart, and the result of `keys(of:)` for each name that leaves `departed`.
    private mutating func match(
        _ readings: [Reading], _ succession: Succession, at time: ClusterTime, name: (Int) -> String
    ) -> (gone: [UptimeTrack], arrived: [UInt64]) {
        var gone: [UptimeTrack] = tracks.filter { readings.position(of: $0.id, by: \.id) == nil }
        for index in gone.indices { gone[index].nameChecksum = succession.removed(gone[index].id)?.nameKey ?? gone[index].nameChecksum }
        gone.sort { $0.nameChecksum < $1.nameChecksum }
        var arrived: [UInt64] = []
        var moves: [(former: UInt64, new: UInt64)] = []
        var renames: [(former: UInt64, new: UInt64)] = []
        tracks = readings.enumerated().map { index, reading in
            if let own = tracks.position(of: reading.id, by: \.id) { return tracks[own] }
            let checksum: UInt64 = UptimeLedger.checksum(of: name(index))
            let keys: [UInt64] = UptimeLedger.keys(of: name(index))
            let twin = succession.predecessor(of: reading.id).flatMap { tracks.position(of: $0, by: \.id) }.map { tracks[$0] }
            let moved: UptimeTrack? =
                succession.isPaired
                ? twin.flatMap { succession.removed($0.id) == nil ? nil : $0 }
                : keys.compactMap { gone.position(of: $0, by: \.nameChecksum) }.first.map { gone[$0] }
            // If an entry only takes over the name of a deleted one, the deleted one may still return to its history.
            if moved == nil || !succession.isPaired { arrived += keys }
            let former = moved ?? predecessor(named: keys, or: twin)
            guard var track = former else { return UptimeTrack(id: reading.id, nameChecksum: checksum, at: timeline.now) }
            if moved != nil {
                moves.append((track.id, reading.id))
            } else if let twin, track.id == twin.id {
                renames.append((track.id, reading.id))
                track.details?.page = nil
                track.details?.twin = twin.id
            }
            track.id = reading.id
            track.nameChecksum = checksum
            return track
        }
        // The sort is stable, so `moves` stay ahead of `renames`. If a removed target has both kinds of successor, its page therefore goes
        // to the new target with the same name, not to its twin.
        handOnPages(of: &gone, successors: (moves + renames).sorted { $0.former < $1.former }, at: time)
        let continued: [UInt64] = succession.isPaired ? moves.map(\.former).sorted() : []
        return (gone.filter { continued.position(of: $0.id) == nil }, arrived)
    }

    /// Chooses whose history a new target continues: a removed target with the same name, or the new target's twin.
    ///
    /// The twin's history wins if it reaches back at least as far, because it also covers the time in which no target had this name. Both
    /// candidates exist when a target is renamed, and later renamed back.
    private func predecessor(named keys: [UInt64], or twin: UptimeTrack?) -> UptimeTrack? {
        guard let namesake = departed.entry(named: keys, now: timeline.now)?.track else { return twin }
        guard let twin, twin.spans.start <= max(namesake.spans.start, timeline.now - UptimeTimeline.retention) else { return namesake }
        return twin
    }

    /// The two keys under which `departed` may store the track of `name`. A removed target's track is stored under the name's `NameKey`. If
    /// the name is not available at the removal, as for a node, the track stays under `checksum(of:)`.
    private static func keys(of name: String) -> [UInt64] { [NameKey.of(name), checksum(of: name)] }

    /// The value of `UptimeTrack.nameChecksum` for a target or node that has not been removed. Similar names can have the same checksum,
    /// which `NameKey` avoids. This checksum is still used because stores have it.
    private static func checksum(of name: String) -> UInt64 {
        var checksum = WordChecksum(purpose: 0x7570_7469_6d65)
        checksum.add(Array(name.utf8))
        return checksum.value
    }
}
