public import ClusterHealth
import Glibc
import SQLite

/// One prober's history of response times. No method throws: after an error the node goes on without the file, and `problem` says why.
/// Every call may block on the disk.
///
///     var file = ResponseFile(directory: storage, tally: tally) { true }
///     file.follow(targets, ids: ids, lastID: lastID, isCurrent: true)
///     file.writeEndedHours()
///     file.reply(to: query)
///     file.flush()
///
/// The file is open only during a call, so it costs no memory, and a user may delete it at any time. A damaged file is set aside, and a new
/// history begins.
public struct ResponseFile: Sendable {
    public let path: String
    private let tally: ResponseTally
    private let hasRoom: @Sendable () -> Bool
    /// Nil until the file has been read.
    private var index: SeriesIndex?
    /// The list that waits for `index`.
    private var waitingList: List?
    /// The counts that have left the tally and are not in the file yet, oldest hour first.
    private var unwritten: [(hour: Int64, counts: [Slot: ResponseCounts])] = []
    private var failure: String?
    private var isWriteOwed: Bool = false

    private struct List {
        let targetSet: TargetSet
        let isCurrent: Bool
    }

    public static let name: String = "response-times.sqlite"
    /// For how many targets the sums are in memory at once.
    private static let batchSize: Int = 128

    /// - Parameter hasRoom: whether the file may grow.
    public init(directory: String, tally: ResponseTally, hasRoom: @escaping @Sendable () -> Bool) {
        path = directory + (directory.hasSuffix("/") ? "" : "/") + Self.name
        self.tally = tally
        self.hasRoom = hasRoom
    }

    /// What is wrong with the history, or nil.
    public var problem: Problem? {
        if let failure { return .failing(failure) }
        return unsafe access(damagedPath, F_OK) == 0 ? .damaged("\(path) was damaged, and is now \(damagedPath)") : nil
    }

    public enum Problem: Equatable, Sendable {
        /// The file cannot be read or written at present.
        case failing(String)
        /// A damaged file was set aside, and the user has not deleted it yet.
        case damaged(String)
    }

    private var damagedPath: String { path + ".damaged" }

    /// Takes the node's list of targets.
    ///
    /// - Parameter isCurrent: false while the node replays its log after a start. The list may then be older than the one that the file
    ///   knows.
    public mutating func follow(_ targetSet: TargetSet, isCurrent: Bool) {
        waitingList = List(targetSet: targetSet, isCurrent: isCurrent)
        load()
    }

    public mutating func writeEndedHours() {
        guard index != nil else { return }
        if tally.hasClosedHour {
            setAside(tally.takeHours(withPresent: false))
            isWriteOwed = true
        }
        if isWriteOwed, failure == nil { write() }
        if let hour = tally.knownHour { index?.begin(hour: hour) }
    }

    /// Tries again what has failed.
    public mutating func retry() {
        guard failure != nil else { return }
        failure = nil
        load()
        if isWriteOwed { write() }
    }

    /// Writes all counts so far.
    public mutating func flush() {
        load()
        guard index != nil else { return }
        setAside(tally.takeHours(withPresent: true))
        write()
    }

    // MARK: Reading

    public mutating func reply(to query: ResponseQuery) -> ResponseReply {
        guard let index else { return ResponseReply(figures: nil) }
        let series: [Series?] = query.targets.map(index.series)
        return read { [self] in try reply(to: query, series: series, from: $0) } ?? ResponseReply(figures: nil)
    }

    private func reply(to query: ResponseQuery, series: [Series?], from table: ResponseTable?) throws -> ResponseReply {
        var cells: [ResponseFigures?] = [ResponseFigures?](repeating: nil, count: series.count * query.ranges.count)
        // Neighbouring slots share their rows, so each batch reads few rows.
        let order: [Int] = series.indices.sorted { series[$0]?.firstSlot ?? 0 < series[$1]?.firstSlot ?? 0 }
        for start in stride(from: 0, to: order.count, by: Self.batchSize) {
            let batch: [Int] = Array(order[start...].prefix(Self.batchSize))
            let slots: [[Slot]] = batch.map { series[$0]?.slots ?? [] }
            for (number, hours) in query.ranges.enumerated() {
                let stored: [Slot: ResponseCounts] = try table?.sums(of: slots.flatMap(\.self), during: hours) ?? [:]
                let sources: [[Slot: ResponseCounts]] = [stored] + unwritten.filter { hours.range.contains($0.hour) }.map(\.counts)
                for (position, own) in zip(batch, slots) {
                    var sum: ResponseCounts = tally.counts(of: query.targets[position], during: hours)
                    for source in sources { for slot in own { if let counts = source[slot] { sum.add(counts) } } }
                    cells[position * query.ranges.count + number] = sum.figures
                }
            }
        }
        var example: PackedReader = PackedReader(try table?.content(of: .exampleEnd) ?? [0])
        let exampleEnd: Int64 = example.number()
        var reply: ResponseReply = ResponseReply(figures: cells)
        reply.isExample = query.ranges.contains { !$0.range.isEmpty && $0.range.lowerBound < exampleEnd }
        reply.firstDay = try table?.firstDay
        return reply
    }

    /// Runs `body` on the file, or on nil if there is none.
    private mutating func read<Value>(_ body: (ResponseTable?) throws -> Value) -> Value? {
        attempt { path in
            guard unsafe access(path, F_OK) == 0 || errno != ENOENT else { return try body(nil) }
            let table: ResponseTable = try ResponseTable(path: path)
            return try table.reading { try body(table.hasContent ? table : nil) }
        }
    }

    // MARK: Writing

    private mutating func load() {
        if index == nil {
            index = read { table in
                guard let packed = try table?.content(of: .index) else { return SeriesIndex() }
                guard let stored = SeriesIndex(packed: packed) else { throw ResponseTable.Damage() }
                return stored
            }
        }
        guard let former = index, let list = waitingList.take() else { return }
        let mayBeOlder: Bool = !list.isCurrent && list.targetSet.lastID <= former.lastID && former.ids.isEmpty
        guard !mayBeOlder else {
            index?.recognise(list.targetSet)
            return
        }
        if !former.ids.isEmpty, tally.hasClosedHour { writeEndedHours() }
        index?.follow(list.targetSet)
        // The counts of a removed target, and those that a new twin shares, stay in the former slot.
        let moved: [TargetID] = zip(former.ids, former.listed).compactMap { index?.series(of: $0)?.slot != $1.slot ? $0 : nil }
        setAside([tally.take(moved)], by: former)
    }

    private mutating func setAside(_ hours: [ResponseTally.Hour], by former: SeriesIndex? = nil) {
        guard let index = former ?? index else { return }
        for (hour, all) in hours {
            for (id, counts) in all {
                guard let slot = index.series(of: id)?.slot else { continue }
                if unwritten.last?.hour != hour { unwritten = unwritten.suffix(ResponseTally.maximumWaitingHours - 1) + [(hour, [:])] }
                unwritten[unwritten.count - 1].counts[slot, default: ResponseCounts()].add(counts)
            }
        }
    }

    private mutating func write() {
        isWriteOwed = !unwritten.isEmpty
        guard let index, isWriteOwed else { return }
        guard hasRoom() else { return failure = "the disk of \(path) is almost full" }
        let written: Void? = attempt { [unwritten] path in
            let table: ResponseTable = try ResponseTable(path: path)
            try table.write {
                try table.set(.index, to: index.packed)
                for (hour, counts) in unwritten { try table.add(counts, to: hour) }
            }
        }
        guard written != nil else { return }
        unwritten = []
        isWriteOwed = false
        failure = nil
    }

    /// Runs `body` with the file's path. If the file is damaged, this sets it aside and runs `body` again.
    private mutating func attempt<Value>(_ body: (String) throws -> Value) -> Value? {
        do {
            do {
                return try body(path)
            } catch let error where error is ResponseTable.Damage || (error as? SQLiteError)?.cause == .content {
                // Leave out SQLite's message, because it can quote the file's content.
                guard unsafe rename(path, damagedPath) == 0 else {
                    failure = "\(path) is damaged"
                    return nil
                }
                return try body(path)
            }
        } catch {
            failure = "\(path): \(error)"
            return nil
        }
    }
}

extension ResponseTable {
    /// The sum of each slot that has counts.
    fileprivate func sums(of slots: [Slot], during hours: Hours) throws -> [Slot: ResponseCounts] {
        let wanted: Set<Slot> = Set(slots)
        var sums: [Slot: ResponseCounts] = [:]
        let periods: [Period] = hours.periods
        for row in Set(slots.lazy.map { $0 / Self.slotsPerRow }).sorted() {
            let first: Slot = row * Self.slotsPerRow
            var all: [ResponseCounts] = [ResponseCounts](repeating: ResponseCounts(), count: Int(Self.slotsPerRow))
            for period in periods { try add(row: row, of: period, to: &all) }
            for (slot, sum) in zip(first..., all) where wanted.contains(slot) { sums[slot] = sum }
        }
        return sums
    }
}

extension ResponseFile {
    /// Writes a history that is marked as an example, for a node that has not started yet.
    ///
    /// - Parameters:
    ///   - names: the targets that will continue it.
    ///   - counts: returns the counts of the target at a position in `names`, for an hour since 1970.
    public static func writeExample(in directory: String, names: [String], hours: Hours, counts: (Int, Int64) -> ResponseCounts) throws {
        let table: ResponseTable = try ResponseTable(path: directory + "/" + name)
        try table.write {
            var end: [UInt8] = []
            end.pack(hours.range.upperBound)
            try table.set(.exampleEnd, to: end)
            try table.set(.index, to: SeriesIndex(names: names).packed)
            for hour in hours.range {
                try table.add(Dictionary(uniqueKeysWithValues: names.indices.map { (Slot($0), counts($0, hour)) }), to: hour)
            }
        }
    }
}
