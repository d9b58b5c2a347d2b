/// The history of one target or node. The track's spans change only when the state of that target or node changes.
struct UptimeTrack: Equatable, Sendable {
    /// The `TargetID` or `NodeID`.
    var id: UInt64
    /// A checksum of the name. A new target or node with the same name uses it to find and continue this track.
    var nameChecksum: UInt64
    var spans: UptimeSpans
    /// The state since the end of `spans`.
    private var state = State.noData
    private var beganOutage = false
    private var open: OpenOutage = .none
    /// The latest outages that have ended, as packed blocks, oldest first.
    private var ended: [UInt8] = []

    /// The state that a span of time is counted as. The raw values are stored.
    enum State: Int64, Sendable {
        case noData = 0
        case up = 1
        case down = 2
        case maintenance = 3

        init(isUp: Bool?, isInMaintenance: Bool) { self = isInMaintenance ? .maintenance : isUp.map { $0 ? .up : .down } ?? .noData }
    }

    /// An optional outage that is stored on the heap. Most tracks have no open outage, and so need no space for one.
    private enum OpenOutage: Equatable, Sendable {
        case none
        indirect case some(Outage)
    }

    init(id: UInt64, nameChecksum: UInt64, at position: Int64) {
        self.id = id
        self.nameChecksum = nameChecksum
        spans = UptimeSpans(at: position)
    }

    init(from reader: inout PackedReader, now: Int64) {
        id = reader.word()
        nameChecksum = reader.word()
        spans = UptimeSpans(from: &reader, now: now)
        state = State(rawValue: reader.number(atMost: State.maintenance.rawValue)) ?? .noData
        beganOutage = reader.number(atMost: 1) == 1
        let open = reader.block(atMost: Outage.maximumBytes)
        outage = open.isEmpty ? nil : Outage(packed: open)
        ended = Array(reader.block(atMost: Outage.maximumListed * Outage.maximumBytes))
    }

    func pack(into bytes: inout [UInt8]) {
        bytes.pack(word: id)
        bytes.pack(word: nameChecksum)
        spans.pack(into: &bytes)
        bytes.pack(state.rawValue)
        bytes.pack(beganOutage ? 1 : 0)
        bytes.pack(block: outage?.packed ?? [])
        bytes.pack(block: ended)
    }

    var isDown: Bool { state == .down }
    var isInMaintenance: Bool { state == .maintenance }
    var hasOutage: Bool { if case .some = open { true } else { false } }

    /// The details of the open outage. Setting them has no effect if no outage is open.
    var details: Outage.Details? {
        get { outage?.details }
        set { outage?.details = newValue }
    }

    /// - Parameter isUp: whether the target or node is up, regardless of maintenance. If it is true, an open outage ends even during
    ///   maintenance.
    func isChanged(by newState: State, isUp: Bool?) -> Bool { newState != state || (isUp == true && hasOutage) }

    mutating func enter(_ newState: State, isUp: Bool?, reason: String, on timeline: UptimeTimeline, wall: Int64) {
        // If the target has recovered, backdate the new state, so that the time spent confirming the recovery counts as uptime.
        let recoveredAt: Int64? = newState != .up ? nil : isUnconfirmed ? spans.end : details?.recoveredAt
        let position: Int64 = min(max(spans.end, recoveredAt ?? .max), timeline.now)
        let span = currentSpan(at: position)
        if isUnconfirmed, beganOutage { outage = nil }
        details?.isUnconfirmed = false
        details?.recoveredAt = nil
        spans.append(span)
        spans.removeExpired()
        outage?.downMilliseconds += span.down
        state = newState
        beganOutage = newState == .down && outage == nil
        if beganOutage { outage = Outage(start: wall, reason: reason) }
        guard isUp == true, var last = outage else { return }
        // The end is at least the start plus the downtime, because the wall clock may have been set back meanwhile.
        last.end = WallTime(milliseconds: max(wall - timeline.age(of: position), last.start.milliseconds + last.downMilliseconds))
        outage = nil
        if let oldest = endedBlocks.dropLast(Outage.maximumListed - 1).last { ended = Array(ended[oldest.endIndex...]) }
        ended.pack(block: last.packed)
    }

    func totals(since position: Int64, now: Int64) -> UptimeTotals {
        var sum = currentSpan(at: now)
        if position > spans.end { sum -= sum.prefix(position - spans.end) } else { sum += spans.totals(since: position) }
        return sum
    }

    /// The latest outages, including an open one, newest first.
    func outages(now: Int64) -> [Outage] {
        var all = endedBlocks.map(Outage.init(packed:))
        if let outage = openOutage(now: now) { all.append(outage) }
        return all.suffix(Outage.maximumListed).reversed()
    }

    /// The open outage, with its downtime so far. If the outage began at the end of a maintenance, the result is nil until a probe has
    /// failed after that maintenance.
    func openOutage(now: Int64) -> Outage? {
        guard var outage, !(isUnconfirmed && beganOutage) else { return nil }
        outage.downMilliseconds += currentSpan(at: now).down
        return outage
    }

    private var outage: Outage? {
        get { if case .some(let outage) = open { outage } else { nil } }
        set { open = newValue.map(OpenOutage.some) ?? .none }
    }

    private var isUnconfirmed: Bool { details?.isUnconfirmed ?? false }

    private var endedBlocks: [ArraySlice<UInt8>] {
        var reader = PackedReader(ended)
        var blocks: [ArraySlice<UInt8>] = []
        while !reader.isAtEnd { blocks.append(reader.block(atMost: Outage.maximumBytes)) }
        return blocks
    }

    private func currentSpan(at position: Int64) -> UptimeTotals {
        let length = position - spans.end
        switch state {
        case .noData: return UptimeTotals(noData: length)
        case .up: return UptimeTotals(up: length)
        case .down where isUnconfirmed: return UptimeTotals(noData: length)
        case .down: return UptimeTotals(down: length, outages: beganOutage ? 1 : 0)
        case .maintenance: return UptimeTotals(maintenance: length)
        }
    }
}
