import ClusterHealth
import NodeReplica
import RaftCore
import Testing
import WireFormat

@testable import ClusterSimulator

/// The checkers of targets: each objects to what was made for it, and to nothing that comes close.
@Suite struct TargetCheckerTests {
    @Test func aRackThatIsSplitIsFound() throws {
        /// Two targets go down, in milliseconds after the start of the first one's incident.
        func die(every interval: UInt32, at first: UInt64, and second: UInt64, isJoined: Bool) throws -> String? {
            let rows: [TargetRow] = [(UInt32(1), first, 0), (2, second, isJoined ? 0 : Int64(second))].map { id, time, incident in
                TargetRow(
                    id: TargetID(id), isUp: false, problem: .silent, since: ClusterTime(milliseconds: time),
                    sinceWall: WallTime(milliseconds: Int64(time)), timesUp: 1, timesDown: 1, changeWeight: 0,
                    changedAt: ClusterTime(milliseconds: 0), incident: WallTime(milliseconds: incident))
            }
            var target: Target = Target(name: "s00", address: "s00:80", labels: [])
            target.intervalMilliseconds = interval
            return try objection { try WholeRack.check(rows.reversed(), TargetTiming(of: target, defaults: .standard)) }
        }
        #expect(try die(every: 5_000, at: 7, and: 7, isJoined: true) == nil)
        #expect(try die(every: 5_000, at: 7, and: 8, isJoined: true) == "target-rack")
        #expect(try die(every: 5_001, at: 7, and: 8, isJoined: true) == nil)
        #expect(try die(every: 120_000, at: 0, and: 60_000, isJoined: false) == "target-rack")
        #expect(try die(every: 120_000, at: 0, and: 60_001, isJoined: false) == nil, "it has closed after a quiet minute")
        #expect(try die(every: 120_000, at: 299_000, and: 300_000, isJoined: false) == "target-rack")
        #expect(try die(every: 120_000, at: 299_000, and: 300_001, isJoined: false) == nil, "it has closed at its age")
    }

    private let one = TargetID(1)
    private let two = TargetID(2)
    private let plain = TargetSetTiming.standard.ofPlainTarget
    private func second(_ count: Int64) -> MonotonicInstant { MonotonicInstant(nanoseconds: count * RunPlan.second) }

    private func report(
        _ observer: NodeID, _ exceptions: [TargetException] = [], isFit: Bool = true, knownThrough: UInt32 = 2
    ) -> TargetReport {
        TargetReport(observer: observer, isFit: isFit, knownThrough: TargetID(knownThrough), exceptions: exceptions)
    }

    // MARK: What probers say

    /// A prober that has probed two targets: the second one has failed so often in a row.
    private func prober(failures: Int64) -> TargetHonesty {
        var checker = TargetHonesty()
        checker.started(0)
        checker.watches([one, two], timings: [plain, plain], from: 0, at: second(0))
        for (target, isAnswered) in [(one, true), (two, true)] {
            checker.began(target, from: 0, at: second(1))
            checker.ended(target, isAnswered: isAnswered, from: 0, at: second(1))
        }
        for count in 0..<failures { checker.ended(two, isAnswered: false, from: 0, at: second(2 + count)) }
        return checker
    }

    private func proberObjection(of checker: TargetHonesty, to report: TargetReport, at time: Int64 = 10) throws -> String? {
        var checker = checker
        return try objection { try checker.said(report, from: 0, Forged.a, at: second(time)) }
    }

    @Test func aProberThatSaysOtherThanItsProbesIsFound() throws {
        let lost = [TargetException(target: two, stage: .lost, silenceTenths: 90)]
        let failing = [TargetException(target: two, stage: .failing, silenceTenths: 90)]
        #expect(try proberObjection(of: prober(failures: 2), to: report(Forged.a, lost)) == nil)
        #expect(try proberObjection(of: prober(failures: 1), to: report(Forged.a, failing)) == nil)
        #expect(try proberObjection(of: prober(failures: 0), to: report(Forged.a)) == nil)
        #expect(try proberObjection(of: prober(failures: 1), to: report(Forged.a, lost)) == "target-honesty", "one failure")
        #expect(try proberObjection(of: prober(failures: 0), to: report(Forged.a, failing)) == "target-honesty", "none")
        #expect(try proberObjection(of: prober(failures: 2), to: report(Forged.a)) == "target-honesty", "left out")
        #expect(try proberObjection(of: prober(failures: 2), to: report(Forged.b, lost)) == "target-honesty", "another's report")
        let longer = [TargetException(target: two, stage: .lost, silenceTenths: 91)]
        #expect(try proberObjection(of: prober(failures: 2), to: report(Forged.a, longer)) == "target-honesty", "it answered later")
    }

    @Test(arguments: [15, 16]) func anUnsteadyTargetMayBeLostUntilSixteenAnswersInARow(answers: Int) throws {
        var checker = prober(failures: 2)
        for isAnswered in [true, true, false, false, true, false] + Array(repeating: true, count: answers) {
            checker.ended(two, isAnswered: isAnswered, from: 0, at: second(9))
        }
        let lost = report(Forged.a, [TargetException(target: two, stage: .lost)])
        #expect(try proberObjection(of: checker, to: lost) == (answers < 16 ? nil : "target-honesty"))
    }

    @Test func aProberThatJudgesTooEarlyIsFound() throws {
        var checker = prober(failures: 0)
        _ = checker.stoodStill(0, from: second(1), to: second(9))
        #expect(try proberObjection(of: checker, to: report(Forged.a, isFit: false)) == nil)
        #expect(try proberObjection(of: checker, to: report(Forged.a)) == "target-honesty")
        let unprobed = TargetException(target: one, stage: .unprobed)
        #expect(try proberObjection(of: checker, to: report(Forged.a, [unprobed], isFit: false)) == "target-honesty")
    }

    @Test func aProberThatLeavesATargetUnprobedIsFound() throws {
        var checker = prober(failures: 0)
        let unprobed = report(Forged.a, [TargetException(target: one, stage: .unprobed)])
        #expect(try proberObjection(of: checker, to: unprobed, at: 20) == "target-honesty")
        checker.endedWithoutResult(one, from: 0)
        #expect(try proberObjection(of: checker, to: unprobed, at: 20) == nil)
        #expect(try proberObjection(of: checker, to: report(Forged.a), at: 20) == "target-honesty")
    }

    @Test func aProberThatWasDeafAndGoesOnIsFound() throws {
        let ids = (UInt32(1)...10).map { TargetID($0) }
        func report(afterSight failures: Int) throws -> String? {
            var checker = TargetHonesty()
            checker.started(0)
            checker.watches(ids, timings: ids.map { _ in plain }, from: 0, at: second(0))
            for id in ids {
                checker.began(id, from: 0, at: second(1))
                for time in Int64(1)...2 { checker.ended(id, isAnswered: false, from: 0, at: second(time)) }
            }
            checker.ended(one, isAnswered: true, from: 0, at: second(3))
            for _ in 0..<failures { for id in ids.dropFirst() { checker.ended(id, isAnswered: false, from: 0, at: second(4)) } }
            let exceptions = ids.map { TargetException(target: $0, stage: $0 == one ? .wavering : .lost) }
            return try proberObjection(of: checker, to: self.report(Forged.a, Array(exceptions.dropFirst()), knownThrough: 10))
        }
        #expect(try report(afterSight: 2) == nil)
        #expect(try report(afterSight: 0) == "target-honesty")
    }

    @Test(arguments: [false, true]) func deafnessIsCountedForEachSetOfProbers(isPrivate: Bool) throws {
        let ids: [TargetID] = (UInt32(1)...20).map { TargetID($0) }
        let (silent, reached): ([TargetID], [TargetID]) = (Array(ids[..<10]), Array(ids[10...]))
        var checker: TargetHonesty = TargetHonesty()
        checker.started(0)
        checker.watches(ids, timings: ids.map { _ in plain }, named: [(isPrivate ? silent : reached, 2)], from: 0, at: second(0))
        func probeTwice(_ targets: some Sequence<TargetID>, isAnswered: Bool) {
            for id in targets { for _ in 0..<2 { checker.ended(id, isAnswered: isAnswered, from: 0, at: second(1)) } }
        }
        func objection(toLosing lost: some Sequence<TargetID>) throws -> String? {
            try proberObjection(of: checker, to: report(Forged.a, lost.map { TargetException(target: $0, stage: .lost) }, knownThrough: 20))
        }
        probeTwice(reached, isAnswered: true)
        probeTwice(silent, isAnswered: false)
        #expect(try objection(toLosing: silent) == (isPrivate ? nil : "target-honesty"), "only the widest set makes it unfit")
        probeTwice([reached[0]], isAnswered: false)
        probeTwice([one], isAnswered: true)
        #expect(try objection(toLosing: ids[1...10]) == "target-honesty", "its failures are from the deaf time")
        probeTwice(silent.dropFirst(), isAnswered: false)
        #expect(try objection(toLosing: ids[1...10]) == nil, "the other set's failures still count")
    }

    // MARK: What leaders decide

    /// A target set with two targets, and the second one is down.
    private func targetSet() throws -> TargetSet {
        func row(_ id: TargetID, isUp: Bool) -> TargetRow {
            TargetRow(
                id: id, isUp: isUp, problem: isUp ? nil : .silent, since: ClusterTime(milliseconds: 1),
                sinceWall: WallTime(milliseconds: 1),
                timesUp: 1, timesDown: 0, changeWeight: 0, changedAt: ClusterTime(milliseconds: 1))
        }
        return try #require(
            TargetSet(
                rows: [row(one, isUp: true), row(two, isUp: false)],
                targets: [Target(name: "s00", address: "s00:80"), Target(name: "s01", address: "s01:80")], lastID: two, list: nil,
                files: NodeMap(), maintained: [], isBlind: false, events: [], revision: 3, chain: 1))
    }

    /// What the checker says to a round of a leader that has heard these reports.
    private func roundObjection(to part: TargetSetRound, after reports: [TargetReport], voters: Int = 3) throws -> String? {
        let nodes = Array([Forged.a, Forged.b, Forged.c].prefix(voters))
        var checker = TargetEvidence()
        checker.led(Forged.a, Term(2), local: second(1))
        for report in reports {
            let reply = Message(term: Term(2), body: .heartbeatReply(HeartbeatReply(round: 1)))
            var health = HealthAttachment()
            health.targets = report
            if report.observer == Forged.a {
                checker.observed(report, by: Forged.a, leading: Term(2), local: second(2))
            } else {
                checker.delivered(reply, health, from: report.observer, to: Forged.a, term: Term(2), local: second(2))
            }
        }
        return try objection {
            try checker.proposed(part, in: Forged.entry(9, 2), by: Forged.a, targetSet(), voters: nodes, local: second(3))
        }
    }

    @Test func aVerdictWithoutItsMajorityIsFound() throws {
        let down = TargetSetRound(fit: 7, verdicts: [TargetVerdict(target: one, problem: .silent, probers: 3)])
        let lost = [TargetException(target: one, stage: .lost)]
        #expect(try roundObjection(to: down, after: [report(Forged.a, lost), report(Forged.b, lost), report(Forged.c)]) == nil)
        #expect(try roundObjection(to: down, after: [report(Forged.a, lost), report(Forged.b, lost)]) == nil)
        #expect(try roundObjection(to: down, after: [report(Forged.a, lost), report(Forged.b)]) == "target-evidence", "one of two")
        let blind = [report(Forged.a, lost), report(Forged.b, isFit: false), report(Forged.c, isFit: false)]
        #expect(try roundObjection(to: down, after: blind) == "target-evidence", "only one prober can judge")
        #expect(try roundObjection(to: down, after: [report(Forged.a, lost)], voters: 1) == nil)
        #expect(try roundObjection(to: down, after: [report(Forged.a, lost)]) == "target-evidence", "no majority has reported")
    }

    @Test func anEntryThatChangesNothingIsFound() throws {
        let reports = [report(Forged.a), report(Forged.b)]
        func up(_ target: TargetID) -> TargetSetRound {
            TargetSetRound(fit: 3, verdicts: [TargetVerdict(target: target, problem: nil, probers: 3)])
        }
        #expect(try roundObjection(to: up(two), after: reports) == nil)
        #expect(try roundObjection(to: up(one), after: reports) == "log-growth")
        #expect(try roundObjection(to: TargetSetRound(), after: reports) == "log-growth")
        #expect(try roundObjection(to: TargetSetRound(change: TargetSetChange()), after: reports) == "log-growth")
        #expect(try roundObjection(to: TargetSetRound(isBlind: false), after: reports) == "log-growth")
    }

    @Test func aLeaderThatGivesUpTooEarlyIsFound() throws {
        func giveUp(at time: Int64) throws -> String? {
            var checker = TargetEvidence()
            checker.blindAfter = .seconds(3)
            checker.led(Forged.a, Term(2), local: second(1))
            checker.observed(report(Forged.a), by: Forged.a, leading: Term(2), local: second(2))
            checker.looked(by: Forged.a, in: Term(2), try targetSet(), voters: [Forged.a], local: second(3))
            checker.observed(report(Forged.a, isFit: false), by: Forged.a, leading: Term(2), local: second(4))
            let blind = TargetSetRound(isBlind: true)
            return try objection {
                try checker.proposed(blind, in: Forged.entry(9, 2), by: Forged.a, targetSet(), voters: [Forged.a], local: second(time))
            }
        }
        #expect(try giveUp(at: 6) == nil)
        #expect(try giveUp(at: 5) == "target-evidence")
    }

    @Test func aServerThatNobodySetAsideIsFound() throws {
        func show(_ reason: String) throws -> String? {
            var checker = TargetLists()
            checker.asked(toSetAside: ["s01"], Membership.Maintenance(endMilliseconds: 9, reason: "disk"), ticket: 1)
            let known = try targetSet()
            let item = TargetSetChange.Maintained(target: two, maintenance: Membership.Maintenance(endMilliseconds: 9, reason: reason))
            let shown = try #require(
                TargetSet(
                    rows: known.rows, targets: known.targets, lastID: two, list: nil, files: NodeMap(), maintained: [item], isBlind: false,
                    events: [], revision: 4, chain: 1))
            return try objection { try checker.shows(shown, at: 4) }
        }
        #expect(try show("disk") == nil)
        #expect(try show("switch") == "request")
    }

    // MARK: Lists

    private let older = TargetList([Target(name: "s00", address: "s00:80")])
    private let newer = TargetList([Target(name: "s01", address: "s01:80")])

    private func change(_ list: TargetList, of node: NodeID, takesEffect: Bool) -> TargetSetChange {
        var change = TargetSetChange()
        change.file = TargetSetChange.File(node: node, digest: list.digest)
        guard takesEffect else { return change }
        change.list = TargetSetChange.ListMark(digest: list.digest, source: "a", isByHand: false, wallTime: WallTime(milliseconds: 1))
        return change
    }

    /// What the checker says once these changes are committed.
    private func listObjection(to changes: [TargetSetChange]) throws -> String? {
        var checker = TargetLists()
        for node in [Forged.a, Forged.b] { for list in [older, newer] { checker.wrote(list, node) } }
        var ledger = Ledger(bootstrapping: Forged.membership([Forged.a, Forged.b]))
        return try objection {
            for (position, change) in changes.enumerated() {
                let entry = Forged.entry(UInt64(position + 1), 1)
                checker.proposed(change, in: entry)
                try ledger.commit(entry, in: Term(1))
                try checker.committed(ledger)
            }
        }
    }

    @Test func anOldCopyThatUndoesANewerListIsFound() throws {
        let bootstrapping = [change(older, of: Forged.a, takesEffect: true), change(newer, of: Forged.a, takesEffect: true)]
        #expect(try listObjection(to: bootstrapping + [change(older, of: Forged.b, takesEffect: false)]) == nil)
        #expect(try listObjection(to: bootstrapping + [change(older, of: Forged.b, takesEffect: true)]) == "list-in-force")
        #expect(try listObjection(to: [change(older, of: Forged.a, takesEffect: false)]) == "list-in-force", "no list is in force")
        #expect(try listObjection(to: [change(older, of: Forged.c, takesEffect: true)]) == "list-in-force", "it has no such file")
    }
}
