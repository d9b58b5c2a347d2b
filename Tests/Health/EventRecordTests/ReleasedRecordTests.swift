import FoundationEssentials
import Testing
import Zlib

@testable import EventRecord

struct ReleasedRecordTests {
    /// The code of release 0.5.0 wrote it and was killed, so the events are in the write-ahead log.
    @Test func `a released record opens with all its events and responses`() throws {
        let directory: URL = FileManager.default.temporaryDirectory.appending(path: "record-\(UUID())")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        for suffix in ["", "-wal"] {
            let fixture: URL = URL(filePath: #filePath).deletingLastPathComponent().appending(
                path: "Fixtures/events\(suffix)-55dd5ec.gz.txt")
            let packed: Data = try #require(Data(base64Encoded: try Data(contentsOf: fixture), options: .ignoreUnknownCharacters))
            try Data(try gunzip([UInt8](packed), maximumCount: 1 << 20)).write(to: directory.appending(path: "events.sqlite" + suffix))
        }
        var file: RecordFile = RecordFile(directory: directory.path, retentionMilliseconds: 1 << 40, maximumBytes: 4 << 20)
        file.write([], now: 1_798_618_600_000)
        var (query, events): (EventQuery, [RecordedEvent]) = (EventQuery(), [])
        for _ in 0..<20 {
            let page: EventPage = file.page(query, names: nil)
            events += page.events
            guard let older = page.older else { break }
            query.until = older
        }
        #expect(file.problem == nil && events.count == 11)
        #expect(events.filter { $0.kind == .down }.map(\.summary).sorted() == ["down: connection refused", "down: status 503"])
        #expect(events.contains { $0.subjects == ["bad", "dead", "good"] })
        #expect(events.count { $0.response?.last == "frozen" } == 2)
    }

    /// Stored events have no other sign of their meaning.
    @Test func `the words by which a timeline knows an event stay`() {
        let words: [String] = [RecordedEvent.noLeader, RecordedEvent.resolvedPrefix, RecordedEvent.alertResolved]
        #expect(words == ["no leader is known", "resolved: ", "resolved at Alertmanager"])
    }
}
