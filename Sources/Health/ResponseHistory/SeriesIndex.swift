import ClusterHealth

/// Decides whose history each target continues, so that response times follow a rename as the uptime does.
///
/// The uptime history decides that from each log entry (`Succession`). A node that was away may get a snapshot instead of those entries, so
/// this index compares the list with the last one that the node has seen. A target continues, in this order:
///
/// 1. the target with its name;
/// 2. its twin, which is probed in the same way, or a target with its name that was removed in the last 30 days, whichever has the longer
///    history;
/// 3. a removed target that differs only in its secrets, or only in its name and checks, if exactly one such target goes and one comes.
///
/// If the twin stays on the list, both get a new slot and share the old one.
struct SeriesIndex: Sendable {
    /// The series of the last list.
    private(set) var listed: [Series] = []
    /// The IDs and the targets of `listed`. Both are empty until this process has seen a current list.
    private(set) var ids: [TargetID] = []
    private var targets: [Target] = []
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

    private static let departedHours: Int64 = UptimeWindow.month.days * 24
    private static let maximumDeparted: Int = 20_000

    init() {}

    /// An index for targets of which only the names are known. Each has its position as its slot.
    init(names: [String]) {
        listed = names.enumerated().map { Series(keys: Series.Keys(name: $1), slot: Slot($0)) }
        nextSlot = Slot(names.count)
    }

    func series(of id: TargetID) -> Series? { (ids.position(of: id) ?? recognised[id]).map { listed[$0] } }

    /// Takes a list that may be outdated. Its targets get the series with their names, and no history changes hands.
    mutating func recognise(_ targets: [Target], ids: [TargetID]) {
        let byName: [UInt64: Int] = positionsByName
        recognised = [:]
        for (id, target) in zip(ids, targets) { recognised[id] = byName[NameKey.of(target.name)] }
    }

    private var positionsByName: [UInt64: Int] { Dictionary(listed.indices.map { (listed[$0].keys.name, $0) }) { first, _ in first } }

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
    /// - Parameter newIDs: ascending.
    /// - Complexity: O(n log n)
    mutating func follow(_ newTargets: [Target], ids newIDs: [TargetID], lastID newLastID: TargetID) {
        let keys: [Series.Keys] = zip(newIDs, newTargets).map { id, target in
            ids.position(of: id).flatMap { targets[$0] == target ? listed[$0].keys : nil } ?? Series.Keys(target)
        }
        let byName: [UInt64: Int] = positionsByName
        // For each target, the position of the series that it continues, among `listed` and then `departed`.
        var sources: [Int?] = keys.map { byName[$0.name] }
        let staying: Set<Int> = Set(sources.compactMap(\.self))
        if sources.contains(nil) {
            findTwins(of: keys, &sources, staying: staying)
            pair(keys, &sources, by: \.outline)
            pair(keys, &sources, by: \.unchecked)
        }
        let former: [Series] = listed + departed.map(\.series)
        var heirs: [Int] = [Int](repeating: 0, count: former.count)
        for case let source? in sources { heirs[source] += 1 }
        depart(listed.indices.filter { heirs[$0] == 0 }.map { listed[$0] }, arriving: keys)
        let continued: [Series] = zip(keys, sources).map { keys, source in
            guard let source else { return Series(keys: keys, slot: takeSlot()) }
            var series: Series = former[source]
            let keepsSlot: Bool = staying.contains(source) && freshSlots.contains(series.slot)
            if heirs[source] > 1, !keepsSlot || series.keys.name != keys.name {
                if !keepsSlot { series.closed.append(Series.ClosedSlot(slot: series.slot, at: runningHours)) }
                series.slot = takeSlot()
                freshSlots.insert(series.slot)
            }
            series.keys = keys
            return series
        }
        listed = continued
        ids = newIDs
        lastID = newLastID
        recognised = [:]
        targets = newTargets
    }

    /// Of several twins, this takes the newest that is being removed, and otherwise the oldest.
    private func findTwins(of keys: [Series.Keys], _ sources: inout [Int?], staying: Set<Int>) {
        let twins: [UInt64: Int] = Dictionary(listed.indices.lazy.map { (listed[$0].keys.probe, $0) }) { staying.contains($1) ? $0 : $1 }
        let namesakes: [UInt64: Int] = Dictionary(departed.indices.lazy.map { (departed[$0].series.keys.name, $0) }) { $1 }
        for position in keys.indices where sources[position] == nil {
            let twin: Int? = twins[keys[position].probe]
            sources[position] = twin
            guard let namesake = namesakes[keys[position].name] else { continue }
            if departed[namesake].series.firstSlot < twin.map({ listed[$0].firstSlot }) ?? .max {
                sources[position] = listed.count + namesake
            }
        }
    }

    /// Pairs a new target with a removed one if no other new or removed target has their key.
    private func pair(_ keys: [Series.Keys], _ sources: inout [Int?], by key: (Series.Keys) -> UInt64) {
        let taken: Set<Int> = Set(sources.compactMap(\.self))
        let going: [UInt64: [Int]] = Dictionary(grouping: listed.indices.filter { !taken.contains($0) }) { key(listed[$0].keys) }
        guard !going.isEmpty else { return }
        for (shared, coming) in Dictionary(grouping: keys.indices.filter { sources[$0] == nil }, by: { key(keys[$0]) }) where shared != 0 {
            if coming.count == 1, let gone = going[shared], gone.count == 1 { sources[coming[0]] = gone[0] }
        }
    }

    /// Beyond the limit, this drops the series with the shortest histories, so that short-lived targets push out no long-lived one.
    private mutating func depart(_ leaving: [Series], arriving: [Series.Keys]) {
        if !departed.isEmpty {
            let names: Set<UInt64> = Set(arriving.lazy.map(\.name))
            departed.removeAll { names.contains($0.series.keys.name) }
        }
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
        return bytes
    }
}
