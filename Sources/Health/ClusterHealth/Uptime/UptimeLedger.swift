import RaftCore

/// The histories of all targets, or of all nodes, by the raw value of their IDs. An unknown ID has an empty one.
public struct UptimeLedger: Equatable, Sendable {
    var timeline = UptimeTimeline()
    /// Ascending by ID.
    private(set) var tracks: [UptimeTrack] = []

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
    }

    func pack(into bytes: inout [UInt8]) {
        timeline.pack(into: &bytes)
        bytes.pack(Int64(tracks.count))
        for track in tracks { track.pack(into: &bytes) }
    }

    /// The totals of the milliseconds before the last round. The time before the history began is in none of them.
    public func totals(of id: UInt64, last milliseconds: Int64) -> UptimeTotals {
        guard let index = tracks.position(of: id, by: \.id) else { return UptimeTotals() }
        var sum = tracks[index].totals(since: timeline.position(ago: milliseconds), now: timeline.now)
        sum.noData += min(milliseconds, timeline.age(of: tracks[index].spans.start)) - sum.length
        return sum
    }

    /// The last 90 UTC days, oldest first.
    ///
    /// - Parameter wall: of the last round.
    public func days(of id: UInt64, wall: WallTime) -> [(start: WallTime, totals: UptimeTotals)] {
        let (day, now) = (UptimeWindow.day.milliseconds, wall.milliseconds.packable)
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

    /// Takes the states after a round.
    ///
    /// - Parameters:
    ///   - readings: of all, ascending by ID.
    ///   - name: of the one at an index of `readings`.
    ///   - reason: why that one is down.
    mutating func record(_ readings: [Reading], wall: Int64, name: (Int) -> String, reason: (Int) -> String?) {
        if !tracks.elementsEqual(readings, by: { $0.id == $1.id }) { match(readings, name: name) }
        var boundaries: [Int64] = []
        for (index, reading) in readings.enumerated() {
            let state = UptimeTrack.State(isUp: reading.isUp, isInMaintenance: reading.isInMaintenance)
            guard tracks[index].isChanged(by: state, isUp: reading.isUp) else { continue }
            tracks[index].enter(state, isUp: reading.isUp, reason: reason(index) ?? "", at: timeline.now, wall: wall)
            // Staggered, so that targets that flap together do not all merge in one round.
            guard tracks[index].spans.count > UptimeSpans.maximumCount - Int(reading.id % 64) else { continue }
            if boundaries.isEmpty { boundaries = timeline.boundaries(wall: wall) }
            tracks[index].spans.merge(within: boundaries)
        }
    }

    mutating func forgetEndedOutages() { for index in tracks.indices { tracks[index].forgetEndedOutages() } }

    /// Gives each reading its track: its own, that of a predecessor of the same name, or a new one.
    private mutating func match(_ readings: [Reading], name: (Int) -> String) {
        let gone = tracks.filter { readings.position(of: $0.id, by: \.id) == nil }.sorted { $0.nameChecksum < $1.nameChecksum }
        tracks = readings.enumerated().map { index, reading in
            if let own = tracks.position(of: reading.id, by: \.id) { return tracks[own] }
            var checksum = WordChecksum(purpose: 0x7570_7469_6d65)
            checksum.add(Array(name(index).utf8))
            guard var track = gone.position(of: checksum.value, by: \.nameChecksum).map({ gone[$0] }) else {
                return UptimeTrack(id: reading.id, nameChecksum: checksum.value, at: timeline.now)
            }
            track.id = reading.id
            return track
        }
    }
}
