import PublicPage
import RaftCore
import StatusDocuments
import Testing
import ViewDocuments

@Suite struct PublicFeedTests {
    private let day: Int64 = 86_400

    private func time(_ seconds: Int64) -> Timestamp { Timestamp(milliseconds: (1_800_000_000 + seconds) * 1_000) }

    private func entries(_ targets: [PublicDocument.Target], at now: Int64 = 100, cluster: UInt64 = 1) throws -> [AtomFeed.Entry] {
        let document = PublicDocument(updatedAt: time(now), isStale: false, staleAfter: .zero, targets: targets)
        return try #require(PublicFeed.feed(of: document, cluster: ClusterID(high: cluster, low: 2))).entries
    }

    private func down(_ title: String, from start: Int64 = 0, to end: Int64? = nil, seconds: Int64 = 5) -> PublicDocument.Target {
        var target = PublicDocument.Target(title: title, group: "", state: end == nil ? .down : .up)
        target.outages = [PublicDocument.Outage(start: time(start), end: end.map(time), downMilliseconds: seconds * 1_000)]
        return target
    }

    @Test func `targets that die together share an entry, which each recovery updates`() throws {
        let ends: [[Int64?]] = [[nil, nil], [60, nil], [60, 50]]
        let stages = try ends.flatMap { try entries([down("Mail", to: $0[0]), down("Shop", to: $0[1])]) }
        #expect(stages.map(\.title) == ["Mail and Shop are down", "Shop is down", "Mail and Shop are up again"])
        #expect(Set(stages.map(\.id)).count == 1)
        #expect(stages[0].updated < stages[1].updated && stages[1].updated < stages[2].updated)
        let many = try entries((0..<50).map { down("Shop \($0)") })
        #expect(many.map(\.title) == ["50 services are down"] && many[0].lines.count == 50)
        #expect(try Set(entries([down("Mail"), down("Shop", from: 1)]).map(\.id)).count == 2)
    }

    @Test func `an open outage stays the same, also in a recovered cluster`() throws {
        #expect(try entries([down("Shop")]) == entries([down("Shop", seconds: 900)], at: 1_000, cluster: 2))
    }

    @Test func `an outage without a length is still updated by its end`() throws {
        #expect(try entries([down("Shop", to: 0)]).map(\.updated) == [time(1)])
    }

    private func planned(_ title: String, announced: Int64?) -> PublicDocument.Target {
        var target = PublicDocument.Target(title: title, group: "", state: .up)
        target.plannedMaintenance = [PublicDocument.Planned(start: time(100 * day), end: time(101 * day), announced: announced.map(time))]
        return target
    }

    @Test func `a plan at short notice is dated when it was made, and a further plan updates its entry`() throws {
        let targets = [planned("Shop", announced: 98 * day), planned("Mail", announced: 99 * day)]
        let stages = try [1, 2].flatMap { try entries(Array(targets.prefix($0)), at: 99 * day) }
        #expect(stages.map(\.updated) == [time(98 * day), time(99 * day)] && stages.map(\.published) == [time(98 * day), time(98 * day)])
    }

    @Test func `an empty feed and a plan without a date are dated today`() throws {
        let document = PublicDocument(updatedAt: time(100), isStale: false, staleAfter: .zero, targets: [])
        let midnight = time(-8 * 3_600)
        #expect(PublicFeed.feed(of: document, cluster: ClusterID(high: 1, low: 2))?.updated == midnight)
        #expect(try entries([planned("Shop", announced: nil)]).map(\.updated) == [midnight])
    }

    @Test func `a plan keeps its ID, and is never dated in the future`() throws {
        let target = planned("Shop", announced: 0)
        let stages = try [0, 11, 92, 93, 99].flatMap { try entries([target], at: $0 * day) }
        #expect(stages.map(\.updated) == [0, 0, 0, 93, 93].map { time($0 * day) })
        #expect(Set(stages.map(\.id)).count == 1)
        #expect(try entries([target], cluster: 2)[0].id != stages[0].id)
    }

    @Test func `a stale document has no feed`() {
        let document = PublicDocument(updatedAt: time(0), isStale: true, staleAfter: .zero, targets: [down("Shop")])
        #expect(PublicFeed.feed(of: document, cluster: ClusterID(high: 1, low: 2)) == nil)
    }

    @Test func `no character that XML forbids is written`() {
        let text = String(String.UnicodeScalarView((Array<UInt32>(0..<0x100) + [0xFFFE, 0xFFFF]).compactMap { Unicode.Scalar($0) }))
        let entry = AtomFeed.Entry(id: "urn:a", title: text, lines: [text], published: nil, updated: time(0))
        let xml = AtomFeed(id: "urn:b", title: text, author: text, entries: [entry], dateIfEmpty: time(0)).xml
        #expect(xml.unicodeScalars.allSatisfy { $0 == "\n" || (0x20..<0xFFFE).contains($0.value) })
    }
}
