import ClusterHealth
import FoundationEssentials
import RaftCore
import Testing

@testable import EventRecord

private let day: Int64 = 86_400_000

final class RecordFileTests {
    private let directory: URL = FileManager.default.temporaryDirectory.appending(path: "record-\(UUID())")
    private var file: RecordFile

    init() throws {
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        file = RecordFile(directory: directory.path, retentionMilliseconds: 30 * day, maximumBytes: 4 << 20)
    }

    private func restart() {
        file = RecordFile(directory: directory.path, retentionMilliseconds: 30 * day, maximumBytes: 4 << 20, node: "a", isExpected: true)
    }

    deinit { try? FileManager.default.removeItem(at: directory) }

    private func write(_ events: [RecordedEvent], now: Int64 = 0, by source: RecordFile.TimeSource = .majority) {
        let isWritten: Bool = file.write(EventRow.rows(of: events), now: now, by: source)
        #expect(isWritten, "\(file.problem ?? "")")
    }

    /// Those of all pages. On a busy machine, a page may end after each moment.
    private func events(of names: Set<String>?) -> [RecordedEvent] {
        var (query, found): (EventQuery, [RecordedEvent]) = (EventQuery(), [])
        for _ in 0..<1_000 {
            let page: EventPage = file.page(query, names: names)
            found += page.events
            guard let older = page.older else { break }
            query.until = older
        }
        return found
    }

    @Test func `a mass outage is one row, in which each target finds its own part`() {
        write((0..<500).map { RecordedEvent(.probeFailed, of: ["dü\($0)"], "refused", detail: " by host\($0)", at: 1_000) })
        #expect(file.page(EventQuery(), names: nil).events.map(\.count) == [500])
        #expect(events(of: ["dü4"]).map { $0.subjects + [$0.detail] } == [["dü4", " by host4"]])
        #expect(events(of: ["dü4", "dü499", "other"]).map(\.subjects) == [["dü4", "dü499"]])
        #expect(events(of: ["dü"]).isEmpty)
    }

    @Test func `events of the own clock move to the cluster's time, and those of log entries stay`() {
        func own(_ name: String, second: Int64, bootTime: Int64) -> RecordedEvent {
            var event = RecordedEvent(.probeFailed, of: [name], "\"at\":0 ü", at: bootTime + second * 1_000)
            event.bootTime = bootTime
            return event
        }
        func seconds() -> [Int64] { events(of: ["a"]).map { ($0.at - 9 * day) / 1_000 } }
        restart()
        for second in 1...250 { write([own("a", second: Int64(second), bootTime: day)], now: 2 * day) }
        write([RecordedEvent(.down, of: ["a"], "down", at: 9 * day - 7_000), own("a", second: 300, bootTime: 3 * day)], now: 4 * day)
        file.correctDates(bootTime: 5 * day, isGuess: true)
        file.correctDates(bootTime: 9 * day, isGuess: false)
        file.correctDates(bootTime: 20 * day, isGuess: false)
        // The gap before the new record is at the first second.
        #expect(seconds().sorted() == [-7, 1] + (1...250) + [300])
        #expect(events(of: ["a"]).count { $0.summary == "\"at\":0 ü" } == 251)
    }

    @Test func `a right clock keeps its dates while most machines have booted with an old one`() {
        write([RecordedEvent(.node, "stopped", at: 9 * day)], now: 9 * day)
        restart()
        var start = RecordedEvent(.node, "started", at: 10 * day)
        start.bootTime = 10 * day
        write([start], now: 10 * day, by: .ownClock)
        file.correctDates(bootTime: 8 * day, isGuess: false)
        #expect(events(of: nil).map(\.at) == [10 * day, 9 * day])
        file.correctDates(bootTime: 10 * day - 9_000, isGuess: false)
        #expect(events(of: nil).map(\.at) == [10 * day - 9_000, 9 * day])
    }

    @Test(arguments: [RecordFile.TimeSource.ownClock, .guess])
    func `a run with a wrong time does not keep the next one from being corrected`(source: RecordFile.TimeSource) {
        write([RecordedEvent(.node, "stopped", at: 9 * day)], now: 9 * day)
        restart()
        write([RecordedEvent(.node, "stopped", at: 20 * day)], now: 20 * day, by: source)
        restart()
        var start = RecordedEvent(.node, "started", at: 21 * day)
        start.bootTime = 21 * day
        write([start], now: 21 * day, by: .ownClock)
        file.correctDates(bootTime: 10 * day, isGuess: false)
        #expect(events(of: nil).map(\.at) == [20 * day, 10 * day, 9 * day])
    }

    @Test func `the damper moves what it holds to the cluster's time`() {
        var damper = FlapDamper()
        for second in 0..<30 as Range<Int64> {
            var event = RecordedEvent(.probeFailed, of: ["a"], "refused", at: second * 1_000)
            event.bootTime = 0
            _ = damper.admits(event, at: 0)
        }
        damper.correctDates(bootTime: day)
        #expect(damper.pending.map(\.at) == [day + 20_000, day + 29_000])
    }

    @Test func `mass outages and a noisy target push out only their own past`() throws {
        write((0..<10).map { RecordedEvent(.down, of: ["quiet"], "down", at: $0) })
        write((0..<40).map { RecordedEvent(.down, of: ["rack\($0)"], "down", at: 20) })
        let crowd: [String] = (0..<400).map { "\($0)" + String(repeating: "x", count: 200) }
        var (mass, noise) = (
            RecordedEvent(.down, of: crowd, "down", at: 0), RecordedEvent(.probeFailed, of: ["noisy"], "status 500", at: 0)
        )
        noise.response = [String(repeating: "x", count: 50_000)]
        for round in Int64(1)...80 {
            (mass.at, noise.at) = (round * 10_000, round * 10_000)
            write([mass, noise])
            let sizes: [Int] = try FileManager.default.contentsOfDirectory(atPath: directory.path).map {
                try Data(contentsOf: directory.appending(path: $0)).count
            }
            #expect(sizes.reduce(0, +) <= 4 << 20)
        }
        #expect(events(of: ["quiet"]).count == 10)
        #expect(events(of: ["rack7"]).count == 1)
        for name in ["noisy", crowd[7]] {
            let times: [Int64] = events(of: [name]).map(\.at)
            #expect(times.first == 800_000 && (10..<40).contains(times.count))
        }
    }

    @Test(arguments: [1] as [UInt64]) func `10,000 noisy targets push out no recent verdict or command`(seed: UInt64) {
        var (random, kept): (RandomSource, [Int64]) = (RandomSource(seed: seed), [])
        let names: [String] = (0..<10_000).map { "server-\($0)" }
        func some(_ count: Int) -> [String] { Array(names[Int(random.number(below: UInt64(10_001 - count)))...].prefix(count)) }
        for batch in Int64(0)..<200 {
            // The noise after the last verdict would fill the record by itself.
            let now: Int64 = (batch < 40 ? 0 : 10 * day) + batch * day / 100
            var events: [RecordedEvent] = (Int64(0)..<100).map { step in
                let kind: RecordedEvent.Kind = batch < 40 && random.number(below: 2) == 0 ? .state : .probeFailed
                return RecordedEvent(kind, of: [names[Int(batch * 100 + step) % 10_000]], "timed out", at: now + step * 2_000)
            }
            events.append(RecordedEvent(.probeFailed, of: some(500), "refused", at: now))
            for step in Int64(1)...4 where (40..<60).contains(batch) {
                let size: Int = [0, 1, 300][Int(random.number(below: 3))]
                events.append(RecordedEvent(size == 0 || step == 1 ? .command : .down, of: some(size), "kept", at: now + step))
                kept.append(now + step)
            }
            write(events, now: now)
        }
        #expect(events(of: nil).filter { $0.summary == "kept" }.map(\.at) == kept.reversed())
        #expect(file.page(EventQuery(), names: []).thinned != nil)
    }

    @Test func `a lost record is not dated by a clock that nobody has confirmed`() throws {
        restart()
        file.write([], now: 100 * day, by: .ownClock)
        write([RecordedEvent(.node, "started", at: day)], now: day + 2_000)
        #expect(events(of: nil).map(\.at) == [day, day])
    }

    @Test func `nothing expires for seven running days after a jump of the clock, also across a restart`() {
        write([RecordedEvent(.command, "old", at: day)], now: day)
        for now in [41 * day, day + 20_000, 41 * day] { write([RecordedEvent(.node, "new", at: now)], now: now) }
        restart()
        // The node is off for twelve hours, which do not count.
        for hour in Int64(0)..<179 where !(30..<41).contains(hour) { write([], now: 41 * day + hour * 3_600_000) }
        #expect(events(of: nil).count == 4 && file.page(EventQuery(), names: nil).begins == day)
        for hour in Int64(179)...180 { write([], now: 41 * day + hour * 3_600_000) }
        #expect(events(of: nil).count == 2 && file.page(EventQuery(), names: nil).begins == 18 * day + day / 2)
        restart()
        write([], now: 99 * day)
        #expect(events(of: nil).count == 2)
    }

    @Test(arguments: [nil, 5, 100] as [Int?]) func `a flipped bit after a crash costs only the last minute, and is a gap`(offset: Int?)
        throws
    {
        write([RecordedEvent(.down, of: ["db"], "down", at: 0)])
        write([], now: 50_000)
        write([RecordedEvent(.up, of: ["db"], "up", at: 60_000)], now: 60_000)
        let paths: [URL] = ["events.sqlite", "events.sqlite-wal"].map { directory.appending(path: $0) }
        var contents: [Data] = try paths.map { try Data(contentsOf: $0) }
        if let offset { contents[1][offset] ^= 1 }
        restart()
        for (path, content) in zip(paths, contents) { try content.write(to: path) }
        write([], now: 70_000)
        #expect(events(of: ["db"]).map(\.kind) == [offset == nil ? .up : .gap, .down])
    }

    @Test func `the record knows the last entry that it has, unless another program wrote later`() {
        for told in [LogIndex(7), nil] {
            file.write(EventRow.rows(of: [RecordedEvent(.node, "stopped", at: 0)]), toldThrough: told, now: 0)
            restart()
            write([])
            #expect(file.toldThrough == told)
        }
    }

    @Test(arguments: [1, 30]) func `a timeline follows renames, but not the next holder of a name`(count: Int) {
        func add(_ kind: RecordedEvent.Kind, _ name: String, from former: String? = nil, at time: Int64) {
            var events: [RecordedEvent] = (0..<count).map { RecordedEvent(kind, of: ["\(name)\($0)"], "", at: time) }
            for number in 0..<count { events[number].formerName = former.map { "\($0)\(number)" } }
            write(events)
        }
        add(.down, "a", at: 1)
        add(.list, "b", from: "a", at: 2)
        add(.list, "c", from: "b", at: 3)
        add(.down, "b", at: 4)
        add(.alert, "a", at: 5)
        #expect(events(of: ["c0"]).map(\.subjects) == [["a0"], ["c0"], ["b0"], ["a0"]])
        #expect(events(of: Set((0..<count).map { "c\($0)" })).map(\.count) == [count, count, count, count])
        #expect(file.page(EventQuery(), names: ["c0"], listed: [Target(name: "a0", address: "a:1", labels: [])]).events.first?.at != 5)
    }

    @Test(arguments: [nil, ["db"], ["db", "other"]] as [Set<String>?])
    func `pages give each event once`(names: Set<String>?) {
        write((0..<700).map { RecordedEvent(.command, of: ["db"], "\($0)", at: $0 / 7) })
        #expect(events(of: names).map(\.summary) == (0..<700).reversed().map { "\($0)" })
    }

    @Test func `damage anywhere in the file ends in a problem or in events, and a new file works`() throws {
        write((0..<150).map { RecordedEvent(.down, of: ["db\($0 % 9)"], "down", at: $0) })
        file.close()
        let path: URL = directory.appending(path: "events.sqlite")
        let whole: Data = try Data(contentsOf: path)
        var problems: Int = 0
        for offset in stride(from: 0, to: whole.count - 16, by: 1_024) {
            var bytes: Data = whole
            for position in offset..<offset + 16 { bytes[position] ^= 0x5A }
            try bytes.write(to: path, options: .atomic)
            file.write([], now: 0)
            let page: EventPage = file.page(EventQuery(), names: nil)
            #expect((page.absence == .noRecord) == (file.problem != nil))
            _ = events(of: nil)
            if file.problem != nil { problems += 1 }
            file.close()
        }
        #expect(problems > 5)
        try FileManager.default.removeItem(at: path)
        write([RecordedEvent(.up, of: ["db"], "up", at: 1)])
        #expect(events(of: ["db"]).map(\.kind) == [.up, .gap])
    }
}
