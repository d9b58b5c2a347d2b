import FoundationEssentials
import Testing
import Zlib

@testable import EventRecord

struct ReleasedRecordTests {
    /// The node that wrote the fixture was killed, so the events are in the write-ahead log.
    private func unpack(_ commit: String) throws -> URL {
        let directory: URL = FileManager.default.temporaryDirectory.appending(path: "record-\(UUID())")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        for suffix in ["", "-wal"] {
            let fixture: URL = URL(filePath: #filePath).deletingLastPathComponent().appending(
                path: "Fixtures/events\(suffix)-\(commit).gz.txt")
            let packed: Data = try #require(Data(base64Encoded: try Data(contentsOf: fixture), options: .ignoreUnknownCharacters))
            try Data(try gunzip([UInt8](packed), maximumCount: 1 << 20)).write(to: directory.appending(path: "events.sqlite" + suffix))
        }
        return directory
    }

    private func events(of commit: String, at now: Int64) throws -> [RecordedEvent] {
        let directory: URL = try unpack(commit)
        defer { try? FileManager.default.removeItem(at: directory) }
        var file: RecordFile = RecordFile(directory: directory.path, retentionMilliseconds: 1 << 40, maximumBytes: 4 << 20)
        file.write([], now: now)
        var (query, events): (EventQuery, [RecordedEvent]) = (EventQuery(), [])
        for _ in 0..<20 {
            let page: EventPage = file.page(query, names: nil)
            events += page.events
            guard let older = page.older else { break }
            query.until = older
        }
        #expect(file.problem == nil)
        return events
    }

    /// The code of release 0.5.0 wrote it.
    @Test func `a released record opens with all its events and responses`() throws {
        let events: [RecordedEvent] = try events(of: "55dd5ec", at: 1_798_618_600_000)
        #expect(events.count == 11)
        #expect(events.filter { $0.kind == .down }.map(\.summary).sorted() == ["down: connection refused", "down: status 503"])
        #expect(events.contains { $0.subjects == ["bad", "dead", "good"] })
        #expect(events.count { $0.response?.last == "frozen" } == 2)
    }

    /// Release 0.6.0 wrote it.
    @Test func `a released record opens with a changed cause and a recovery`() throws {
        let events: [RecordedEvent] = try events(of: "7f2a6357", at: 1_798_668_010_000)
        #expect(events.count == 14)
        #expect(events.filter { $0.subjects == ["changed"] }.map(\.summary).sorted() == ["down: status 503", "status 500", "status 503"])
        #expect(events.filter { $0.kind == .up }.map(\.detail) == [", after 5 s"])
        #expect(events.contains { $0.subjects == ["changed"] && $0.response?.last == "frozen" })
    }

    /// Release 0.7.0 wrote it.
    @Test func `a released record opens with the wait of a page`() throws {
        let events = try events(of: "fd7d1fee", at: 1_798_776_960_000)
        #expect(events.filter { $0.kind == .down }.flatMap(\.subjects).sorted() == ["asking", "behind", "gateway"])
        #expect(events.contains { $0.subjects == ["behind"] && $0.summary.contains("no page yet") })
    }

    /// Release 1.0.0 wrote it.
    @Test func `a released record opens with a dead member and the operator's commands`() throws {
        let events = try events(of: "17569685", at: 1_798_829_900_000)
        #expect(events.filter { $0.kind == .down }.flatMap(\.subjects).sorted() == ["c", "dead", "returned"])
        #expect(events.filter { $0.kind == .up }.map(\.detail) == [", after 8 s"])
        #expect(events.count { $0.summary.contains("leadership transferred") } == 2)
    }

    /// Release 1.1.0 wrote it.
    @Test func `a released record opens with a lost quorum and its missing voters`() throws {
        let events: [RecordedEvent] = try events(of: "abd95316", at: 1_798_882_600_000)
        #expect(events.filter { $0.kind == .down }.flatMap(\.subjects).sorted() == ["blocked", "c", "dead", "returned"])
        #expect(events.filter { $0.kind == .up }.map(\.detail) == [", after 1 min 48 s (plus 14 s without a quorum)"])
        #expect(events.filter { $0.summary.contains("not reached by a") }.flatMap(\.subjects).sorted() == ["b", "c"])
    }

    /// Release 1.2.0 wrote it.
    @Test func `a released record opens with a store that went back and healed`() throws {
        let events: [RecordedEvent] = try events(of: "06b0a91f", at: 1_798_934_200_000)
        #expect(events.filter { $0.kind == .down }.flatMap(\.subjects).sorted() == ["c", "dead", "returned"])
        #expect(events.contains { $0.summary.contains("the store of a went back") })
        #expect(events.contains { $0.summary.contains("the store of a has healed") })
    }

    /// Release 1.3.0 wrote it.
    @Test func `a released record opens with a store that healed beside a leader`() throws {
        let events: [RecordedEvent] = try events(of: "5b0d5d96", at: 1_798_992_080_000)
        #expect(events.filter { $0.kind == .down }.flatMap(\.subjects).sorted() == ["a", "c", "dead", "returned"])
        #expect(events.contains { $0.summary.contains("the store of a needs an election to heal") })
        #expect(events.contains { $0.summary.contains("not reached by a") })
    }

    /// Release 1.4.0 wrote it.
    @Test func `a released record opens with targets that have their own holds`() throws {
        let events: [RecordedEvent] = try events(of: "ec91297b", at: 1_799_037_716_000)
        #expect(events.filter { $0.kind == .down }.flatMap(\.subjects).sorted() == ["dead", "hasty", "patient"])
        #expect(events.contains { $0.summary == "started, with version 1.4.0" })
    }

    /// Release 1.5.0 wrote it.
    @Test func `a released record opens with databases and a token in a name`() throws {
        let events: [RecordedEvent] = try events(of: "c6657c6d", at: 1_799_168_293_000)
        let down: [String] = events.filter { $0.kind == .down }.flatMap(\.subjects)
        #expect(down.sorted() == ["http://127.0.0.1:8015/health?token=frozen", "loading", "orders", "shop"])
        #expect(events.contains { $0.subjects == ["loading"] && $0.summary == "down: starting up" })
        #expect(events.contains { $0.summary == "started, with version 1.5.0" })
    }

    /// Release 2.0.0 wrote it.
    @Test func `a released record opens with a masked token and a key in a path`() throws {
        let events: [RecordedEvent] = try events(of: "c6e35d3e", at: 1_799_429_322_000)
        let down: [String] = events.filter { $0.kind == .down }.flatMap(\.subjects)
        let site: String = "http://127.0.0.1:8020"
        #expect(down.sorted() == ["dead", "\(site)/health?token=xxxxx#8f5b", "\(site)/v3/0123456789abcdef0123456789abcdef", "returned"])
        #expect(events.contains { $0.kind == .up && $0.subjects == ["returned"] })
        #expect(events.contains { $0.summary == "started, with version 2.0.0" })
    }

    /// Release 2.1.0 wrote it.
    @Test func `a released record opens with a lookup and a masked path`() throws {
        let events: [RecordedEvent] = try events(of: "2.1.0", at: 1_799_535_765_000)
        let down: [String] = events.filter { $0.kind == .down }.flatMap(\.subjects)
        #expect(down.sorted() == ["dead", "http://127.0.0.1:8021/v3/xxxxx#1b62", "returned", "shop.example#MX#127.0.0.1:8053"])
        #expect(events.contains { $0.kind == .up && $0.subjects == ["returned"] })
        #expect(events.contains { $0.summary == "started, with version 2.1.0" })
    }

    @Test func `a released record keeps the last agreed time`() throws {
        let directory = try unpack("2.1.0")
        defer { try? FileManager.default.removeItem(at: directory) }
        #expect(try EventTable(path: directory.path + "/events.sqlite").agreedBeforeOpening == 1_799_535_753_725)
    }

    /// Stored events have no other sign of their meaning.
    @Test func `the words by which a timeline knows an event stay`() {
        let words: [String] = [RecordedEvent.noLeader, RecordedEvent.resolvedPrefix, RecordedEvent.alertResolved]
        #expect(words == ["no leader is known", "resolved: ", "resolved at Alertmanager"])
    }
}
