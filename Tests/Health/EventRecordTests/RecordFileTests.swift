import FoundationEssentials
import Testing

@testable import EventRecord

final class RecordFileTests {
    private let directory: URL = FileManager.default.temporaryDirectory.appending(path: "record-\(UUID())")
    private var file: RecordFile

    init() throws {
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        file = RecordFile(directory: directory.path, retentionMilliseconds: 1 << 40, maximumBytes: 4 << 20)
    }

    deinit { try? FileManager.default.removeItem(at: directory) }

    private func write(_ events: [RecordedEvent]) {
        let isWritten: Bool = file.write(EventRow.rows(of: events), now: 0)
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
        #expect(events(of: ["db"]).count == 1)
    }
}
