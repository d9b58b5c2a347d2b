import CommandFixtures
import Foundation
import StatusDocuments
import Testing

@testable import OperatorCommands

@Suite struct ClusterTextTests {
    /// Seen from b, which leads a; c is down.
    private var oneDown: ClusterText {
        var shown = status("b", role: "leader")
        shown.members = ["a", "b", "c"].map {
            MemberDocument(member: $0, id: $0, role: "voter", address: "\($0).example:10311", webURL: "http://\($0)")
        }
        shown.peers = [
            PeerDocument(member: "a", id: "a", isLinkUp: true, roundTripSeconds: 0.000_25),
            PeerDocument(member: "c", id: "c", isLinkUp: false),
        ]
        var seen = view(
            leader: "b", [member("a", since: 0), member("b", since: 0), member("c", state: "down", reason: "refused", since: 60_000)])
        seen.ageSeconds = 0.4
        seen.isStale = false
        shown.headline = Headline(shown, seen, isStarting: false).document(adding: [])
        return text(shown, view: seen)
    }

    @Test func `a status begins with the headline and has the worst member first`() {
        #expect(
            oneDown.summary == [
                "1 of 3 members is down: c. No failure tolerance left.", "",
                "MEMBER  STATE             ROLE          NOTE",
                "c       down for 5 s      voter         Its machine responds, the process does not. Address: c.example:10311",
                "a       up for 1 min 5 s  voter",
                "b       up for 1 min 5 s  voter, leads", "",
                "Seen from b of cluster demo, version 1.2.3. Its view is 1 s old.", "Leader: b",
                "What to do: http://127.0.0.1:2/runbooks#quorumnodedown",
                "Raft: leader in term 3, log applied up to 118 of 120", "Connections: a 250 µs, c none",
            ])
    }

    @Test func `the list has a word in each column that programs read`() {
        #expect(
            oneDown.list == [
                "1 of 3 members is down: c. No failure tolerance left.", "",
                "MEMBER  ROLE          STATE  ADDRESS          WEB       ID",
                "c       voter         down   c.example:10311  http://c  c",
                "a       voter         up     a.example:10311  http://a  a",
                "b       voter, leads  up     b.example:10311  http://b  b",
            ])
    }

    @Test func `the list says how the members are, also below a line about something else`() {
        var shown: StatusDocument = oneDown.status
        shown.peers = ["a", "c"].map { PeerDocument(member: $0, id: $0, isLinkUp: true) }
        var seen: ViewDocument = view(leader: "b", ["a", "b", "c"].map { member($0, since: 0) })
        seen.isStale = false
        let titles: [String] = ["1 of 2 targets is in maintenance.", "Another row."]
        let rows: [FindingDocument] = titles.map { FindingDocument(level: "notice", title: $0) }
        shown.headline = Headline(shown, seen, isStarting: false).document(adding: rows)
        let lines: [String] = text(shown, view: seen).list
        #expect(lines[0] == rows[0].title && lines[1].hasPrefix("All 3 members are up.") && lines[2].isEmpty, "\(lines)")
    }

    @Test func `who leads is marked, whoever was asked`() {
        var status = oneDown.status
        status.leader?.id = "a"
        let text = ClusterText(status: status, view: oneDown.view, colour: oneDown.colour, nowMilliseconds: 0)
        for lines in [text.list, text.summary] {
            #expect(lines.filter { $0.contains("voter, leads") }.map { $0.prefix(2) } == ["a "], "\(lines)")
        }
    }

    @Test func `an old view tells no states`() {
        var stale = oneDown.view
        stale?.isStale = true
        for old in [nil, stale] {
            let text = ClusterText(status: oneDown.status, view: old, colour: oneDown.colour, nowMilliseconds: 0)
            for lines in [text.list, text.summary] { #expect(lines[3..<6].allSatisfy { $0.contains(" unknown ") }, "\(lines)") }
        }
        var lonely = status("a", leader: nil)
        lonely.headline = nil
        #expect(text(lonely, view: nil).summary.contains("It knows of no leader."))
    }

    @Test func `colours stand around whole lines`() {
        let coloured = ClusterText(
            status: oneDown.status, view: oneDown.view, colour: TextColour(isOn: true), nowMilliseconds: 65_000
        ).list
        #expect(coloured[0] == "\u{1B}[1m\u{1B}[31m1 of 3 members is down: c. No failure tolerance left.\u{1B}[0m\u{1B}[0m")
        #expect(coloured[3].hasPrefix("\u{1B}[31mc ") && coloured[4].hasPrefix("a "))
    }

    @Test func `each member in trouble has a note, and one put aside is still known to be down`() throws {
        var (shown, seen) = (oneDown.status, try #require(oneDown.view))
        shown.members[0].maintenance = MaintenanceDocument(until: Timestamp(milliseconds: 0), reason: "new disk")
        (seen.members[0].state, seen.members[0].isUp, seen.members[0].downReason) = ("maintenance", false, "stopped")
        (seen.members[1].state, seen.members[1].since) = ("suspect", nil)
        shown.headline = Headline(shown, seen, isStarting: false).document(adding: [])
        let lines = ClusterText(status: shown, view: seen, colour: TextColour(isOn: true), nowMilliseconds: 65_000).summary
        #expect(lines[1].contains("1 of 3 members may be down: b.") && lines[2].contains("1 of 3 members is in maintenance: a."))
        #expect(
            lines[5..<8] == [
                "\u{1B}[31mc       down for 5 s               voter         Its machine responds, the process does not. "
                    + "Address: c.example:10311\u{1B}[0m",
                "\u{1B}[33mb       suspect                    voter, leads  Only 2 of 2 other members reach it.\u{1B}[0m",
                "\u{1B}[34ma       maintenance for 1 min 5 s  voter         Until 1970-01-01T00:00:00.000Z: new disk. It is down. "
                    + "It was stopped on purpose. If it was started since, see its log.\u{1B}[0m",
            ])
    }

    @Test func `a node that waits for its cluster says what it knows`() {
        var shown = status("a", leader: nil)
        (shown.isReady, shown.node.webURL) = (false, "")
        shown.headline = HeadlineDocument(level: "unknown", title: "a waits.", runbook: "QuorumNoLeader")
        shown.peers = [PeerDocument(member: "z", id: "9", isLinkUp: true, version: "1.2.4")]
        let lines = [
            "a waits.", "", "Seen from a of cluster demo, version 1.2.3.", "It knows of no leader.",
            "Raft: follower in term 3, log applied up to 118 of 120, not caught up yet", "Connections: z up (version 1.2.4)",
        ]
        #expect(text(shown, view: nil).summary == lines)
        shown.leader = LeaderDocument(member: nil, id: "7", webURL: "http://b")
        #expect(text(shown, view: nil).summary[3] == "Leader: 7, http://b")
    }

    @Test func `a node is asked for its status, its view and the servers in trouble`() throws {
        let (listener, encoder) = (try Listener(), JSONEncoder())
        let servers = TargetsDocument(total: 7, targets: [])
        let answers = [
            "status": try encoder.encode(oneDown.status), "view": try encoder.encode(oneDown.view), "targets": try encoder.encode(servers),
        ].mapValues { "HTTP/1.1 200 OK\r\n\r\n" + String(decoding: $0, as: UTF8.self) }
        Thread.detachNewThread {
            for _ in answers {
                listener.answerOnce { request in answers.first { request.hasPrefix("GET /api/v1/\($0.key)") }?.value ?? "" }
            }
        }
        let found = try ClusterText.asked(of: try AskedNode.at(url: "http://127.0.0.1:\(listener.port)"))
        #expect(found.status == oneDown.status && found.view == oneDown.view && found.targets == servers)
        #expect(abs(Double(found.nowMilliseconds) / 1_000 - Date().timeIntervalSince1970) < 60)
        let timeouts = listener.request.matches(of: /Timeout-Seconds: (\S+)/).map { $0.1 }
        #expect(timeouts == ["5.0", "5.0", "5.0"], "a node may be far away, or busy")
    }

    @Test func `colours are for a terminal at standard output, unless they are not wanted`() {
        func isOn(_ terminal: CInt, _ environment: [String: String] = [:]) -> Bool {
            TextColour.standard(environment) { $0 == terminal ? 1 : 0 }.isOn
        }
        #expect(isOn(1) && !isOn(0) && !isOn(2))
        #expect(isOn(1, ["NO_COLOR": ""]) && !isOn(1, ["NO_COLOR": "1"]))
        for (level, code) in [("ok", "32"), ("notice", "34"), ("warning", "33"), ("critical", "31")] {
            #expect(TextColour(isOn: true).text("x", level: level) == "\u{1B}[\(code)mx\u{1B}[0m")
        }
    }
}
