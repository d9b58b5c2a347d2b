import Alerting
import ClusterHealth
import RaftCore
import TestSupport
import Testing

@Suite(.needs("amtool")) struct ChatMessageTests {
    private func messages(_ night: inout Night, isBare: Bool = false) throws -> [[String]] {
        try night.notify().map { try Claims.check($0, in: night, isBare: isBare).words }
    }

    /// Every fourth night has only the annotations of Prometheus.
    @Test(arguments: UInt64(1)...8) func eachClaimAboutOverlappingOutagesIsTrue(seed: UInt64) throws {
        var (night, random, count): (Night, RandomSource, Int) = (Night(), RandomSource(seed: seed), 0)
        func number(below limit: Int) -> Int { Int(random.next() % UInt64(limit)) }
        for step in 1...24 {
            let (one, rack): (Int, Int) = (number(below: 30), 6 * number(below: 5))
            let down: [Int] = night.servers.indices.filter { night.servers[$0].isDown }
            let some: [Int] = down.filter { _ in number(below: 3) == 0 }
            switch number(below: 12) {
            case 0...3: night.fail([one], Claims.reasons[number(below: 4)])
            case 4, 5: night.fail(rack..<rack + 6, Claims.reasons[2 + number(below: 2)])
            case 6, 7: night.repair(some)
            case 8: night.repair(down)
            case 9: for position in some { night.servers[position].isInMaintenance = true }
            case 10: for position in some { night.servers[position].isListed = false }
            default: night.changeLeader()
            }
            try night.wait(15)
            if step % 4 == 0 { count += try messages(&night, isBare: seed % 4 == 0).count }
        }
        #expect(count >= 3)
    }

    @Test func aTargetThatJoinsHasItsOwnStartAndAdviceAndTheRecoveredOneIsNamed() throws {
        var night: Night = Night()
        night.fail([0], "silent")
        try night.wait(40)
        _ = night.notify()
        night.fail([7], "refused")
        try night.wait(20)
        night.repair([0])
        try night.wait(10)
        #expect(
            try messages(&night) == [
                [
                    "t07 at t07:22 is down: connection refused", "Down since \(Night.time(40))", "Start the service.",
                    "Labels: rack r1, switch sw1", "t00 recovered after 1 min, at \(Night.time(60))",
                ]
            ])
        night.servers[7].isInMaintenance = true
        try night.wait(10)
        #expect(
            try messages(&night) == [["t07 is in maintenance, but still down", "Went down at \(Night.time(40)): connection refused"]])
    }

    @Test func aTitleBlamesALabelOnlyWhileMostOfItsTargetsAreDown() throws {
        var night: Night = Night()
        func title(after change: (inout Night) -> Void) throws -> String? {
            change(&night)
            try night.wait(30)
            return try messages(&night).last?.first
        }
        #expect(try title { $0.fail([0, 6, 12, 18, 19], "refused") } == "5 targets are down: t00, t06, t12 and 2 more")
        #expect(try title { $0.repair(0..<30) } == "5 targets recovered")
        #expect(try title { $0.fail([0, 1, 2, 6, 7, 8, 12, 13, 14, 18, 19, 20, 21], "silent") } == "13 targets are down: switch sw1")
        #expect(try title { $0.fail([29], "refused") } == "14 targets are down, 13 of them in switch sw1")
        #expect(try title { $0.repair([29]) } == "13 targets are down: switch sw1")
        #expect(try title { $0.repair(0..<18) } == "4 targets are down: rack r3")
        #expect(try title { $0.repair([18]) } == "3 targets are down: t19, t20, t21")
    }

    @Test func aTargetThatIsDownAgainOrHasOtherLabelsHasNotRecovered() throws {
        var night: Night = Night()
        night.fail([0, 1], "silent")
        try night.wait(30)
        _ = night.notify()
        night.repair([0])
        try night.wait(5)
        night.fail([0], "silent")
        try night.wait(30)
        #expect(try messages(&night).joined().allSatisfy { !$0.contains("recovered") })
        let former: [Alert] = night.rules.firing
        night.servers[1].labels["team"] = "db"
        night.repair([0])
        night.fail([0], "refused")
        night.changeLeader()
        try night.wait(5)
        let words: [String?] = former.map { ChatMessage.Item(night.rules.resolved($0), isFiring: false).annotations["resolution"] }
        #expect(words == ["t00 is down again", "t01 is still down, and now alerts with other labels"])
    }

    @Test func anAlertIsNotPostedAgainForEachTargetThatComesOrGoes() throws {
        var night: Night = Night()
        night.fail(0..<4, "silent")
        try night.wait(30)
        let former: [Alert] = night.rules.firing
        night.fail([5, 9], "silent")
        try night.wait(600)
        #expect(Array(night.rules.firing.prefix(4)) == former)
    }

    @Test(arguments: [true, false]) func namesAndLabelsStayText(isFiring: Bool) throws {
        var night: Night = Night()
        let text: String = "a\u{1B}[2J\r\nb\u{202E}c\u{2067}\u{200F}d\u{2028}\u{85}<!channel> ü"
        for number in 0..<4 { night.servers[number].labels = ["quorum_title": text, "room": text] }
        night.fail(0..<4, "silent")
        try night.wait(30)
        let items: [ChatMessage.Item] = night.rules.firing.map { ChatMessage.Item($0, isFiring: isFiring) }
        #expect(items[0].annotations["title"] == "a [2J b c d <!channel> ü")
        // Prometheus passes a title on as it is.
        var raw: ChatMessage.Item = items[0].bare
        raw.annotations.merge(["title": text, "summary": "\(text) is down: \(text)"]) { $1 }
        var warning: ChatMessage.Item = raw
        warning.labels["alertname"] = "QuorumServerSlow"
        for group in [items, [raw], [raw, items[1]], [raw] + items.dropFirst().map(\.bare), [warning, items[1]]] {
            let words: [String] = try ChatMessage(group).words.filter { $0.contains("[2J") }
            #expect(!words.isEmpty && words.allSatisfy { $0.contains(#/a \[2J +b c d < !channel> ü/#) }, "\(words)")
        }
    }

    @Test func anExpiredCertificateHasItsAgeWhichChangesOnceAMinuteAndNoLabel() throws {
        var night: Night = Night()
        night.certificateExpiry = -240
        night.fail([0], "certificate")
        try night.wait(60)
        let words: [String] = try ChatMessage(night.notify()[0]).words
        #expect(words.first == "t00 at t00:22 is down: its certificate expired 5 minutes ago" && words.contains("Renew it."))
        var changes: Int = 0
        for _ in 0..<36 {
            let former: [Alert] = night.rules.firing
            try night.wait(5)
            if night.rules.firing != former { changes += 1 }
        }
        #expect(changes == 3 && night.notify().isEmpty)
        night.certificateExpiry = 86_400
        try night.wait(5)
        let summary: String? = ChatMessage.Item(night.rules.firing[0], isFiring: true).annotations["summary"]
        #expect(summary == "t00 at t00:22 is down: its certificate is not valid")
    }

    @Test(arguments: [(MemberState.up, "Member b recovered after 1 min 30 s"), (.maintenance, "Member b is in maintenance")])
    func aMemberHasItsStartAndItsEnd(state: MemberState, title: String) throws {
        var night: Night = Night()
        night.member = (.down, 10)
        try night.wait(100)
        #expect(try ChatMessage(night.notify()[0]).words.prefix(2) == ["Member b of cluster c is down", "Down since \(Night.time(10))"])
        night.member = (state, 100)
        night.changeLeader()
        try night.wait(5)
        #expect(try ChatMessage(night.notify()[0]).words.prefix(2) == [title, "Went down at \(Night.time(10))"])
    }

    @Test func warningsThatHaveEndedAreNamedAfterThoseThatFire() throws {
        var night: Night = Night()
        for number in 0..<4 { night.servers[number].isSlow = true }
        for _ in 0..<2 { try night.wait(60) }
        _ = night.notify()
        (night.servers[0].isSlow, night.servers[1].isInMaintenance, night.servers[2].isListed) = (false, true, false)
        try night.wait(5)
        let words: [String] = try ChatMessage(night.notify()[0]).words
        #expect(words.first == "t03 is slow, since 00:00 UTC")
        #expect(words.suffix(3) == ["t00 is no longer slow", "t01 is in maintenance", "t02 was renamed, or removed from the targets"])
    }

    @Test func aParentCountsTheTargetsBehindIt() throws {
        var night: Night = Night()
        night.fail([0, 6], "refused")
        try night.wait(30)
        var items = night.rules.firing.map { ChatMessage.Item($0, isFiring: true) }
        for (index, count) in ["18", "1"].enumerated() { items[index].annotations["waiting_targets"] = count }
        items[0].annotations["waiting_names"] = "a, b and 16 more"
        let lines = try ChatMessage(items).lines
        #expect(lines.contains("18 targets are down behind t00, without a page of their own: a, b and 16 more."))
        #expect(lines.contains("1 target is down behind t06, without a page of its own."))
    }

    @Test func aTargetThatMovesToAnotherDeadAddressHasTheCauseOfThatOne() throws {
        var night: Night = Night()
        night.fail([0, 6, 12, 18, 24], "refused")
        try night.wait(30)
        _ = night.notify()
        (night.servers[0].port, night.servers[0].reason) = (23, "silent")
        try night.wait(5)
        #expect(night.notify().isEmpty)
        let message: ChatMessage = try Claims.check(
            night.rules.firing.map { ChatMessage.Item($0, isFiring: true) }, in: night, isBare: false)
        #expect(message.lines.contains("t00 at t00:23 is down: the probe timed out, since \(Night.time(0))"))
    }

    @Test(arguments: [1, 2, 5]) func aSecondAlertAboutOneOutageChangesNoWord(count: Int) throws {
        var night: Night = Night()
        night.fail(0..<count, "silent")
        try night.wait(30)
        let items: [ChatMessage.Item] = night.notify()[0]
        var twin: ChatMessage.Item = items[0]
        twin.labels["reason"] = "refused"
        let (plain, doubled): (ChatMessage, ChatMessage) = (try ChatMessage(items), try ChatMessage(items + [twin]))
        #expect(doubled.title == plain.title && doubled.lines == plain.lines)
    }

    @Test func anImportedTargetHasItsURLOnce() throws {
        var night: Night = Night()
        let url: String = "https://shop.example/health"
        night.servers[0].labels = ["quorum_title": url, "instance": url, "team": "web"]
        night.fail([0], "status 503")
        try night.wait(30)
        #expect(
            try ChatMessage(night.notify()[0]).words == [
                "\(url) is down: it responds with status 503", "Down since \(Night.time(0))", "The log of the service says why.",
                "Labels: team web",
            ])
    }
}
