import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import EventRecord

struct TimelineTests {
    private func failure(_ summary: String, of name: String = "db", at seconds: Int64) -> RecordedEvent {
        RecordedEvent(.probeFailed, of: [name], summary, at: seconds * 1_000)
    }

    private func lines(_ records: [String: [RecordedEvent]]) -> [String] {
        let pages: [(node: String, page: EventPage)] = records.map { node, events in
            var page: EventPage = EventPage()
            page.events = events.reversed()
            return (node, page)
        }
        return Timeline(pages).document(isOfOneSubject: false) { $0 }.events.filter { $0.routine != true }.map {
            "\($0.at.milliseconds / 1_000) \($0.nodes.joined()) \($0.text)"
        }
    }

    @Test func `probers share a line only where each keeps its own order`() {
        let found: [String] = lines([
            "a": [failure("x", at: 1), failure("y", at: 5)], "b": [failure("y", at: 6), failure("x", at: 7)],
            "c": [failure("x", at: 2), failure("y", at: 300)],
        ])
        #expect(found == ["1 ac db: x", "5 ab db: y", "7 b db: x", "300 c db: y"])
    }

    @Test(arguments: [RecordedEvent.Kind.probeFailed, .probeSucceeded, .addressFailed, .addressSucceeded])
    func `only results that are close in time share a line`(kind: RecordedEvent.Kind) {
        func found(_ seconds: [Int64]) -> [String] {
            let events = seconds.map { [RecordedEvent(kind, of: ["db"], "x", at: $0 * 1_000)] }
            return lines(Dictionary(uniqueKeysWithValues: zip(["a", "b", "c"], events)))
        }
        #expect(found([0, 16, 33]) == ["0 a db: x", "16 b db: x", "33 c db: x"])
        #expect(found([0, 4, 9]) == ["0 abc db: x"])
    }

    @Test func `nothing about a target is shown before the edit that added it`() {
        let events = [
            RecordedEvent(.list, of: ["a", "b", "c"], "removed", at: 1_000), RecordedEvent(.list, of: ["d"], "added", at: 4_000),
            RecordedEvent(.list, of: ["d"], "removed", at: 6_000),
        ]
        #expect(lines(["a": events]).map { $0.prefix(1) } == ["1", "4", "6"])
    }

    @Test func `a record that begins after a shown event is named`() {
        func missing(besides event: RecordedEvent) -> [String] {
            var (new, old) = (EventPage(), EventPage())
            new.begins = 100_000
            old.events = [event]
            return Timeline([("a", new), ("b", old)]).document(isOfOneSubject: false) { $0 }.missing.map(\.text)
        }
        let text = "The record of node a begins only at 1970-01-01 00:01:40 UTC, so its earlier events are missing."
        #expect(missing(besides: failure("x", at: 90)) == [text])
        #expect(missing(besides: failure("x", at: 99)) == [])
        #expect(missing(besides: RecordedEvent(.node, "started", at: 0)) == [])
    }

    @Test func `a rack is one line, and a later failure has its own time`() {
        let rack: [RecordedEvent] = (1...7).map { failure("x", of: "r\($0)", at: $0) } + [failure("x", at: 47)]
        #expect(lines(["a": rack, "b": Array(rack.dropFirst())]) == ["1 ab r1, r2, r3, r4, r5 and 2 more: x", "47 ab db: x"])
    }

    @Test(arguments: [8, 30]) func `parents come first, and share no line with the targets behind them`(count: Int) {
        func target(_ name: String, behind parent: String) -> Target {
            Target(name: name, address: "\(name):1", labels: [Target.Label(name: Dependencies.label, value: parent)])
        }
        var change: TargetSetChange = TargetSetChange()
        change.added =
            (0..<count).map { target("db\($0 + 10)", behind: "host\($0 % 4)") } + (0..<4).map { target("host\($0)", behind: "uplink") }
            + [target("uplink", behind: "")]
        var round: HealthRound = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = TargetSetRound(change: change)
        var view: ClusterHealthView = ClusterHealthView()
        _ = view.apply(round)
        var parents: Parents = Parents()
        let marked: [RecordedEvent] = parents.marking(
            change.added.map { RecordedEvent(.down, of: [$0.name], "down", at: 0) }, in: view.targetSet)
        let events: [RecordedEvent] = EventRow.rows(of: marked).map(\.event)
        let expected: [String] = [
            "0 ab uplink is down", "0 ab host0, host1, host2 and host3 are down",
            "0 ab db10, db11, db12, db13, db14 and \(count - 5) more are down",
        ]
        #expect(lines(["a": events, "b": events]) == expected)
    }

    @Test func `each node's start and stop has its own line, and only a handover hides the lack of a leader`() {
        func own(_ summary: String, at second: Int64) -> RecordedEvent { RecordedEvent(.node, summary, at: second * 1_000) }
        let shared: [RecordedEvent] = [(1, "handover"), (28, "timeout")].flatMap { (second: Int64, cause: String) in
            [
                own(RecordedEvent.noLeader, at: second),
                RecordedEvent(.leader, of: ["c"], cause, fields: ["cause": cause], at: second * 1_000 + 9),
            ]
        }
        let found: [String] = lines(["a": shared + [own("stopped", at: 30)], "b": shared.suffix(2) + [own("stopped", at: 30)]])
        #expect(found == ["1 a c is handover", "28 ab no leader is known", "28 ab c is timeout", "30 a stopped", "30 b stopped"])
    }

    @Test func `an alert is shown again only with news`() {
        let posts: [(id: String, state: String?)] = [
            ("1", "active"), ("2", "active"), ("1", "active"), ("1", "inhibited"), ("1", nil), ("1", "resolved"), ("1", "resolved"),
            ("1", nil),
        ]
        let events: [RecordedEvent] = posts.enumerated().map { number, post in
            RecordedEvent(
                .alert, post.state == "resolved" ? RecordedEvent.alertResolved : "accepted",
                fields: ["alert": "QuorumFinding", "alert_id": post.id, "state": post.state], at: Int64(number) * 1_000)
        }
        #expect(lines(["a": events]).map { $0.prefix(1) }.joined() == "01357")
    }

    @Test func `a finding is routine if it ended before any node could alert`() {
        func finding(brief: String?) -> [RecordedEvent] {
            [
                RecordedEvent(.finding, "slow", fields: ["finding": "slow"], at: 0),
                RecordedEvent(.finding, "resolved: slow", fields: ["finding": "slow", "brief": brief], at: 9_000),
            ]
        }
        #expect(lines(["a": finding(brief: "true"), "b": finding(brief: "true")]).isEmpty)
        #expect(lines(["a": finding(brief: "true"), "b": finding(brief: nil)]).count == 2)
    }

    @Test(arguments: [false, true]) func `a finding that nodes word differently, and see again after a restart, is routine`(wasDue: Bool) {
        func event(_ text: String, _ mark: String = "", at second: Int64) -> RecordedEvent {
            RecordedEvent(.finding, text, fields: ["finding": "peers", mark: "true"], at: second * 1_000)
        }
        let due: [RecordedEvent] = wasDue ? [event("due to alert: of a", "due", at: 30)] : []
        let found: [String] = lines([
            "a": [event("of a", at: 0)] + due + [event("of a and b", at: 100), event("resolved: of a", "brief", at: 200)],
            "b": [event("of b", at: 1), event("resolved: of b", "brief", at: 201), event("of b", at: 900)],
        ])
        #expect(found.map { $0.prefix { $0 != " " } } == (wasDue ? ["0", "1", "100", "200", "201", "900"] : ["900"]))
    }

    @Test func `a night of flapping is summarised, counts every change, and ends with the last`() {
        var (damper, kept): (FlapDamper, [RecordedEvent]) = (FlapDamper(), [])
        for second in stride(from: Int64(0), to: 28_800, by: 5) {
            let event: RecordedEvent = failure("cause \(second % 2)", at: second)
            if damper.admits(event, at: event.at) { kept.append(event) }
            kept += damper.release(at: event.at)
        }
        kept += damper.pending
        #expect(kept.count < 220 && kept.last?.at == 28_795_000)
        #expect(kept.reduce(0) { $0 + ($1.kind == .flapping ? Int($1.detail.split(separator: " ")[1]) ?? 0 : 1) } == 5_760)
        let others: [Bool] = [failure("x", of: "other", at: 0), RecordedEvent(.down, of: ["db"], "down", at: 0)].map {
            damper.admits($0, at: 28_800_000)
        }
        #expect(others == [true, true])
    }

    @Test func `a reply is capped, says where it ends, and has no error response`() throws {
        var (page, seed): (EventPage, UInt64) = (EventPage(), 1)
        for second in (Int64(0)..<200).reversed() {
            let noise: [String] = (0..<30).map { _ in
                seed = seed &* 6_364_136_223_846_793_005 &+ 1
                return String(seed, radix: 36)
            }
            page.events.append(failure(noise.joined(), at: second))
            page.events[page.events.count - 1].response = ["private"]
        }
        let packed: [UInt8] = try page.packed()
        let reply: EventPage = try EventPage(packed: packed)
        #expect(packed.count <= 16_384 && reply.events.count > 10 && reply.events.allSatisfy { $0.response == nil })
        #expect(reply.events.map(\.at) == page.events.map(\.at).filter { $0 >= reply.older ?? 0 })
    }
}
