import ClusterHealth

/// Finds each target's series, so that response times follow the `Lineage` as the uptime does.
///
/// A node that was away may get a snapshot instead of the log entries, so this index goes by the rows' `Descent.origin`. A target that
/// continues no listed series gets that of its name, if one was removed in the last 30 days. Twins have one origin. When the second one is
/// added, both get a new slot and share the old one.
struct SeriesIndex: Sendable {
    /// The series of the last list.
    private(set) var listed: [Series] = []
    /// The IDs of `listed`. Empty until this process has seen a current list.
    private(set) var ids: [TargetID] = []
    /// Until then, the position in `listed` of each target whose name it has.
    private var recognised: [TargetID: Int] = [:]
    /// The series of removed targets, each with the `runningHours` of its removal.
    private var departed: [(series: Series, at: Int64)] = []
    /// The `TargetSet.lastID` of the last list. A list with a greater one is newer.
    private(set) var lastID: TargetID = TargetID(0)
    private var nextSlot: Slot = 0
    /// In how many hours this node has run. Series expire by this count, so that no wrong clock deletes one.
    private var runningHours: Int64 = 0
    private var lastHour: Int64 = 0
    /// The slots that were opened for twins in this hour. A further twin does not share them, so a target gains at most one slot an hour.
    private var freshSlots: Set<Slot> = []

    private typealias Keys = (name: UInt64, origin: UInt64)

    private static let departedHours: Int64 = UptimeWindow.month.days * 24
    private static let maximumDeparted: Int = 20_000

    init() {}

    /// An index for targets of which only the names are known. Each has its position as its slot.
    init(names: [String]) {
        listed = names.enumerated().map { Series(name: NameKey.of($1), origin: nil, slot: Slot($0)) }
        nextSlot = Slot(names.count)
    }

    func series(of id: TargetID) -> Series? { (ids.position(of: id) ?? recognised[id]).map { listed[$0] } }

    /// Takes a list that may be outdated. Its targets get the series with their names, and no history changes hands.
    mutating func recognise(_ targetSet: TargetSet) {
        let byName: [UInt64: Int] = positionsByName
        recognised = [:]
        for (row, target) in zip(targetSet.rows, targetSet.targets) { recognised[row.id] = byName[NameKey.of(target.name)] }
    }

    private var positionsByName: [UInt64: Int] { Dictionary(listed.indices.map { (listed[$0].name, $0) }) { first, _ in first } }

    mutating func begin(hour: Int64) {
        guard exchange(&lastHour, with: hour) != hour else { return }
        runningHours += 1
        freshSlots = []
        let oldest: Int64 = runningHours - (Hours.days + 1) * 24
        for index in listed.indices where listed[index].closed.first?.at ?? .max < oldest {
            listed[index].closed.removeAll { $0.at < oldest }
        }
        departed.removeAll { [runningHours] in runningHours - $0.at > Self.departedHours }
    }

    /// Takes a new list.
    ///
    /// - Complexity: O(n log n)
    mutating func follow(_ targetSet: TargetSet) {
        let keys: [Keys] = targetSet.targets.indices.map { (NameKey.of(targetSet.targets[$0].name), targetSet.origin(at: $0)) }
        let byName: [UInt64: Int] = positionsByName
        // For each target, the position of the series that it continues, among `listed` and then `departed`.
        var sources: [Int?] = zip(targetSet.rows, keys).map { row, keys in
            guard let namesake = byName[keys.name] else { return nil }
            let isSameRow: Bool = ids.indices.contains(namesake) && ids[namesake] == row.id
            return isSameRow || listed[namesake].origin ?? keys.origin == keys.origin ? namesake : nil
        }
        let staying: Set<Int> = Set(sources.compactMap(\.self))
        if sources.contains(nil) { findOthers(of: keys, &sources, byName: byName) }
        let former: [Series] = listed + departed.map(\.series)
        var heirs: [Int] = [Int](repeating: 0, count: former.count)
        for case let source? in sources { heirs[source] += 1 }
        let count: Int = listed.count
        departed = departed.indices.filter { heirs[count + $0] == 0 }.map { departed[$0] }
        depart(listed.indices.filter { heirs[$0] == 0 }.map { listed[$0] })
        let continued: [Series] = zip(keys, sources).map { keys, source in
            guard let source else { return Series(name: keys.name, origin: keys.origin, slot: takeSlot()) }
            var series: Series = former[source]
            let keepsSlot: Bool = staying.contains(source) && freshSlots.contains(series.slot)
            if heirs[source] > 1, !keepsSlot || series.name != keys.name {
                if !keepsSlot { series.closed.append(Series.ClosedSlot(slot: series.slot, at: runningHours)) }
                series.slot = takeSlot()
                freshSlots.insert(series.slot)
            }
            series.name = keys.name
            series.origin = keys.origin
            return series
        }
        listed = continued
        ids = targetSet.rows.map(\.id)
        lastID = targetSet.lastID
        recognised = [:]
    }

    /// Gives the targets without a source a series of their origin, or else one of their name.
    private func findOthers(of keys: [Keys], _ sources: inout [Int?], byName: [UInt64: Int]) {
        var taken: Set<Int> = Set(sources.compactMap(\.self))
        let byOrigin: [UInt64: [Int]] = Dictionary(grouping: listed.indices) { listed[$0].origin ?? listed[$0].name }
        let namesakes: [UInt64: Int] = Dictionary(departed.indices.lazy.map { (departed[$0].series.name, $0) }) { $1 }
        var newcomers: [Int] = []
        for position in keys.indices where sources[position] == nil {
            sources[position] = byOrigin[keys[position].origin]?.first { !taken.contains($0) }
            if let source = sources[position] { taken.insert(source) } else { newcomers.append(position) }
        }
        for position in newcomers {
            let twin: Int? = byOrigin[keys[position].origin]?.first
            sources[position] = byName[keys[position].name].flatMap { taken.contains($0) ? nil : $0 } ?? twin
            guard let namesake = namesakes[keys[position].name] else { continue }
            // As for the uptime, the longer history wins.
            if departed[namesake].series.firstSlot < sources[position].map({ listed[$0].firstSlot }) ?? .max {
                sources[position] = listed.count + namesake
            }
        }
    }

    /// Beyond the limit, this drops the series with the shortest histories, so that short-lived targets push out no long-lived one.
    private mutating func depart(_ leaving: [Series]) {
        let names: Set<UInt64> = Set(leaving.lazy.map(\.name))
        departed.removeAll { names.contains($0.series.name) }
        departed += leaving.map { ($0, runningHours) }
        guard departed.count > Self.maximumDeparted else { return }
        departed = Array(departed.sorted { $0.series.firstSlot < $1.series.firstSlot }.prefix(Self.maximumDeparted))
    }

    private mutating func takeSlot() -> Slot {
        defer { nextSlot &+= 1 }
        return nextSlot
    }

    // MARK: Packing

    init?(packed: [UInt8]) {
        var reader: PackedReader = PackedReader(packed)
        lastID = TargetID(UInt32(reader.number(atMost: Int64(UInt32.max))))
        nextSlot = Slot(reader.number(atMost: Int64(Slot.max)))
        runningHours = reader.number()
        lastHour = reader.number()
        listed = (0..<reader.count()).map { _ in Series(from: &reader) }
        departed = (0..<reader.count()).map { _ in (Series(from: &reader), reader.number()) }
        if !reader.isAtEnd {
            for index in listed.indices { listed[index].origin = reader.number(atMost: 1) == 1 ? reader.word() : nil }
        }
        guard !reader.isDamaged else { return nil }
    }

    var packed: [UInt8] {
        var bytes: [UInt8] = []
        for number in [Int64(lastID.rawValue), Int64(nextSlot), runningHours, lastHour, Int64(listed.count)] { bytes.pack(number) }
        for series in listed { series.pack(into: &bytes) }
        bytes.pack(Int64(departed.count))
        for (series, at) in departed {
            series.pack(into: &bytes)
            bytes.pack(at)
        }
        for series in listed {
            bytes.pack(series.origin == nil ? 0 : 1)
            if let origin = series.origin { bytes.pack(word: origin) }
        }
        return bytes
    }
}
