import ClusterHealth
import Foundation
import Testing

@testable import ResponseHistory

/// A node's history in a directory of its own, with a clock and a list that the test changes.
private final class Node: @unchecked Sendable {
    let directory = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
    private(set) var tally = ResponseTally()
    lazy var file = open()
    private(set) var hour: Int64 = 500_004
    var hasRoom = true
    var hangs = false
    private var view = ClusterHealthView()
    private var listed: [(id: TargetID, target: Target)] { zip(view.targetSet.rows, view.targetSet.targets).map { ($0.id, $1) } }

    init(_ targets: [Target] = [site("a")]) throws {
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        list(targets)
        wait(hours: 0)
    }

    deinit { try? FileManager.default.removeItem(at: directory) }

    var now: WallTime { WallTime(milliseconds: hour * Hours.milliseconds + 1) }

    private func open() -> ResponseFile { ResponseFile(directory: directory.path, tally: tally) { [unowned self] in hasRoom } }

    func list(_ targets: [Target], isRunning: Bool = true) {
        view.list(targets)
        if isRunning { tell(isCurrent: true) }
    }

    private func tell(isCurrent: Bool) { file.follow(view.targetSet, isCurrent: isCurrent) }

    func wait(hours: Int64) {
        hour += hours
        tally.advance(to: now, isKnown: true)
        if !hangs { file.writeEndedHours() }
    }

    func probe(times: Int = 1) { for (id, _) in listed { for _ in 0..<times { tally.add(.success(.milliseconds(20)), of: id) } } }

    func restart(
        isClean: Bool, isTimeKnown: Bool = true, catchesUp: Bool = true, replaying: [Target] = [], meanwhile: () throws -> Void = {}
    ) throws {
        if isClean { file.flush() }
        try meanwhile()
        tally = ResponseTally()
        file = open()
        var older = ClusterHealthView()
        older.list(replaying)
        file.follow(older.targetSet, isCurrent: false)
        tell(isCurrent: catchesUp)
        tally.advance(to: isTimeKnown ? now : WallTime(milliseconds: 0), isKnown: isTimeKnown)
    }

    func reply(_ ranges: [Hours]) -> ResponseReply { file.reply(to: ResponseQuery(targets: listed.map(\.id), ranges: ranges)) }

    /// How many probes each target has, by its name.
    func probes(_ window: UptimeWindow = .quarter) -> [String: Int64] {
        let figures = reply([Hours(last: window, at: now)]).figures ?? []
        return Dictionary(uniqueKeysWithValues: zip(listed, figures).map { ($0.target.name, $1?.probes ?? 0) })
    }
}

private func site(_ name: String, _ address: String? = nil, status: String? = nil) -> Target {
    Target(
        name: name, address: address ?? "https://\(name).example", probe: .http,
        labels: status.map { [Target.Label(name: "quorum_status", value: $0)] } ?? [])
}

@Suite struct ResponseFileTests {
    @Test func `hours are kept for eight days, and days for ninety`() throws {
        let node = try Node()
        for step in Array(repeating: 24, count: 100) + Array(repeating: 1, count: 24 * 9) as [Int64] {
            node.wait(hours: step)
            node.probe()
        }
        #expect(node.probes(.day) == ["a": 24] && node.probes(.week) == ["a": 168] && node.probes(.quarter) == ["a": 216 + 81])
        let hours = node.reply([8 * 24 - 1, 8 * 24 + 2].map { Hours(node.hour - $0..<node.hour - $0 + 1) }).figures
        #expect(hours?.map { $0?.probes } == [1, nil])
        let days = node.reply([89, 92].map { Hours((node.hour / 24 - $0) * 24..<(node.hour / 24 - $0 + 1) * 24) }).figures
        #expect(days?.map { $0?.probes } == [1, nil])
    }

    @Test func `a crash loses the present hour, and a clean stop nothing`() throws {
        let node = try Node()
        node.probe(times: 5)
        node.wait(hours: 1)
        node.probe()
        try node.restart(isClean: false)
        #expect(node.probes() == ["a": 5])
        for _ in 0..<2 {
            node.probe()
            try node.restart(isClean: true)
        }
        #expect(node.probes() == ["a": 7] && node.probes(.day) == ["a": 7] && node.file.problem == nil)
    }

    @Test func `clocks that visit next year delete nothing, and a node's own wrong clock dates nothing`() throws {
        let node = try Node([site("a"), site("gone")])
        node.probe()
        node.list([site("a")])
        for step in [365 * 24, 1, 1, -365 * 24] as [Int64] {
            node.wait(hours: step)
            node.probe()
        }
        try node.restart(isClean: true, isTimeKnown: false)
        node.probe(times: 10)
        node.wait(hours: 0)
        node.list([site("a"), site("gone")])
        #expect(node.probes(.day) == ["a": 12, "gone": 1])
    }

    @Test(arguments: [true, false]) func `the history follows a target as its uptime does`(isRunning: Bool) throws {
        let hook = "https://h.example/?token="
        let before = [site("a"), site("moved"), site("checked", status: "200"), site(hook + "xxxxx#1a", hook + "one"), site("gone")]
        let node = try Node(before + (0..<50).map { site("old\($0)", "https://\($0).example") })
        node.probe(times: 3)
        let after =
            [
                site("b", "https://a.example"), site("moved", "https://elsewhere.example"),
                site("rechecked", "https://checked.example", status: "204"), site(hook + "xxxxx#2b", hook + "two"),
            ] + (0..<50).map { site("new\($0)", "https://\($0).example") }
        if isRunning {
            node.list(after + [site("other")])
        } else {
            try node.restart(isClean: true) { node.list(after + [site("other")], isRunning: false) }
        }
        node.probe()
        #expect(node.probes() == Dictionary(uniqueKeysWithValues: after.map { ($0.name, 4) } + [("other", 1)]))
        try node.restart(isClean: true)
        node.list(before)
        #expect(node.probes().values.sorted() == [3, 4, 4, 4, 4])
    }

    @Test(arguments: [true, false]) func `an entry keeps its own history when it gets the name of another`(isRunning: Bool) throws {
        func entry(_ name: String, _ team: String) -> Target {
            Target(name: name, address: "db:80", labels: [Target.Label(name: "team", value: team)])
        }
        let both = [entry("db:80", "lab"), entry("db:80#shop", "shop")]
        let node = try Node([both[0]])
        node.probe(times: 10)
        node.list(both)
        node.probe()
        let alone = [entry("db:80", "shop")]
        if isRunning { node.list(alone) } else { try node.restart(isClean: true) { node.list(alone, isRunning: false) } }
        node.probe()
        #expect(node.probes() == ["db:80": 2])
        try node.restart(isClean: true)
        node.list(both)
        #expect(node.probes() == ["db:80": 11, "db:80#shop": 2])
    }

    @Test func `a node that is away for several edits follows them all`() throws {
        let node = try Node([site("main", "https://x.example")])
        node.probe(times: 10)
        try node.restart(isClean: true) {
            node.list([site("main", "https://y.example")], isRunning: false)
            node.list([site("main", "https://y.example"), site("next", "https://y.example")], isRunning: false)
            node.list([site("next", "https://y.example")], isRunning: false)
            node.list([site("next", "https://y.example"), site("main", "https://z.example")], isRunning: false)
        }
        #expect(node.probes() == ["next": 10, "main": 0])
    }

    @Test func `an older list in the log changes no history at a restart`() throws {
        let node = try Node([site("web", "https://x.example")])
        node.probe(times: 10)
        node.list([site("web", "https://y.example")])
        node.list([site("web", "https://y.example"), site("legacy", "https://x.example")])
        node.probe()
        try node.restart(isClean: true, replaying: [site("web", "https://x.example")])
        #expect(node.probes() == ["web": 11, "legacy": 1])
    }

    @Test func `a node that never catches up keeps the counts of targets that are newer than its file`() throws {
        let node = try Node([site("a"), site("old")])
        node.probe(times: 10)
        try node.restart(isClean: true)
        node.list([site("a"), site("renamed", "https://old.example"), site("new")])
        for isClean in [false, true] {
            try node.restart(isClean: isClean, catchesUp: false)
            node.probe()
        }
        try node.restart(isClean: true)
        #expect(node.probes() == ["a": 12, "renamed": 12, "new": 2])
    }

    @Test func `a hung disk moves no probe to another hour`() throws {
        let node = try Node()
        node.hangs = true
        for times in 1...4 {
            node.probe(times: times)
            node.wait(hours: 1)
        }
        node.hangs = false
        node.wait(hours: 0)
        try node.restart(isClean: false)
        #expect(node.reply(Hours.steps(of: .day, at: node.now)).figures?.suffix(5).map { $0?.probes } == [nil, nil, 3, 4, nil])
    }

    @Test func `twins share the past and not the future`() throws {
        let node = try Node()
        node.probe(times: 10)
        node.list([site("a"), site("b", "https://a.example")])
        node.probe()
        node.list([site("a"), site("b", "https://a.example"), site("c", "https://a.example")])
        node.probe()
        #expect(node.probes() == ["a": 12, "b": 12, "c": 11])
        node.list([site("b", "https://a.example")])
        node.probe()
        try node.restart(isClean: true)
        #expect(node.probes() == ["b": 13])
    }

    @Test func `the file does not grow without room, and catches up when there is room`() throws {
        let node = try Node()
        node.hasRoom = false
        for _ in 0..<5 {
            node.probe()
            node.wait(hours: 1)
        }
        #expect(!FileManager.default.fileExists(atPath: node.file.path) && node.probes() == ["a": 2])
        node.file.retry()
        #expect(node.file.problem == .failing("the disk of \(node.file.path) is almost full"))
        node.hasRoom = true
        node.file.retry()
        #expect(node.file.problem == nil)
        try node.restart(isClean: false)
        #expect(node.probes() == ["a": 2])
    }

    @Test(arguments: 1...40) func `a damaged file gives no wrong figure, and a new history begins`(seed: Int) throws {
        let node = try Node()
        node.probe(times: 7)
        let url = URL(filePath: node.file.path)
        try node.restart(isClean: true) {
            var bytes = try Data(contentsOf: url)
            // The rows are at the end of the second page.
            if seed == 1 { bytes = Data("no database".utf8) } else { bytes[2 * 16_384 - seed] ^= 4 }
            try bytes.write(to: url)
        }
        let (probes, problem) = (node.probes()["a"], node.file.problem)
        #expect(problem == nil ? probes == 7 : probes == 0)
        node.probe()
        try node.restart(isClean: true)
        guard case .damaged = node.file.problem else { return #expect(seed > 1 && node.probes() == ["a": 8]) }
        try FileManager.default.removeItem(atPath: node.file.path + ".damaged")
        #expect(node.file.problem == nil && node.probes()["a"] ?? 0 <= 1)
    }

    @Test func `an example is marked until it has left the period`() throws {
        let node = try Node()
        try node.restart(isClean: false) {
            try ResponseFile.writeExample(in: node.directory.path, names: ["b", "a"], hours: Hours(node.hour - 48..<node.hour)) {
                position, _ in
                counts(Array(repeating: .failure, count: position + 1))
            }
        }
        #expect(node.probes() == ["a": 96] && node.reply([Hours(last: .day, at: node.now)]).isExample)
        node.wait(hours: 24)
        #expect(!node.reply([Hours(last: .day, at: node.now)]).isExample)
    }
}
