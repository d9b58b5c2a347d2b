import ClusterHealth
import Logging
import NodeReplica
import RaftCore
import TestSupport
import Testing

@testable import ExporterNode

/// The line that people read about each event; steps on the way are left out.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct DriverLogTests {
    private static let b = Membership.Member(id: NodeID(8), name: "b", role: .learner, address: "b:1", webURL: "")
    private static let c = Membership.Member(
        id: NodeID(9), name: "c", role: .learner, address: "c:1", webURL: "", maintenance: .init(endMilliseconds: 9, reason: "new disk"))

    private static func membership(_ members: Membership.Member...) -> Membership {
        Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
    }

    /// Logs events at a node that knows `b` and does not run, and compares each line's beginning; nil stands for no line.
    private func expect<Event: Sendable>(
        _ table: [(event: Event, line: String?)], _ log: @Sendable (isolated NodeDriver, Event) -> Void
    ) async throws {
        let lines = LogLines()
        let members = LogEntry(
            index: LogIndex(1), term: Term(1), content: .membership(DriverLogTests.membership(testedNode, DriverLogTests.b)))
        try await withDriver(stored: [members], logger: lines.informed) { driver, _ in
            for (event, line) in table {
                let found = await driver.said(event, lines, log)
                #expect(found.count == (line == nil ? 0 : 1) && found.first?.hasPrefix(line ?? "") != false, "\(event): \(found)")
            }
        }
    }

    @Test func eachFactOfTheCoreHasItsLineAndLevel() async throws {
        let (b, term, position) = (DriverLogTests.b.id, Term(3), LogPosition(index: LogIndex(5), term: Term(3)))
        let ended = "this node no longer leads: "
        let table: [(event: RaftFact, line: String?)] = [
            (.startedElection(term: term), nil), (.becameFollower(term: term, leader: b), nil),
            (.becameLeader(term: term), "info this node leads the cluster"),
            (.steppedDown(term: term, reason: .higherTerm), "info \(ended)another node was elected"),
            (.steppedDown(term: term, reason: .lostQuorum), "warning \(ended)it has lost contact with the majority"),
            (.steppedDown(term: term, reason: .transferred), "info \(ended)it handed over"),
            (.steppedDown(term: term, reason: .removed), "info \(ended)it was removed from the cluster"),
            (.steppedDown(term: term, reason: .storageStalled), "warning \(ended)its disk does not keep up"),
            (.leaderChanged(term: term, leader: b), "info b leads the cluster"),
            (.leaderChanged(term: term, leader: testedNode.id), nil), (.leaderChanged(term: term, leader: nil), nil),
            (.logTruncated(from: LogIndex(5)), "info the leader's log replaced the entries from index 5 on"),
            (.snapshotSendingStarted(to: b, position: position), "info sends b a snapshot"),
            (.snapshotReceived(position: position), "info received a snapshot from the leader"),
            (.snapshotRefused(position: position), "warning received a damaged snapshot of 5 of term 3"),
            (.snapshotTooLarge(position: position, bytes: 7), "error cannot take a snapshot of 5 of term 3: 7 bytes are too many"),
            (
                .storeWentBack(b, acknowledged: LogIndex(9), last: LogIndex(5)),
                "error member b has lost entries that it had stored: its log reached entry 9 and now ends at 5."
            ),
            (.storageStalled(true), "error the disk is too slow"), (.storageStalled(false), "info the disk keeps up again"),
            (.malformedMessage(from: b, reason: "odd"), "warning ignores a message from b: odd"),
            (.membershipChanged(DriverLogTests.membership(testedNode)), nil),  // It only replays its log.
        ]
        try await expect(table) { $0.log($1) }
    }

    @Test func eachChangeOfAMemberHasItsLineAndLevel() async throws {
        let changes: [(from: MemberState, to: MemberState, reason: DownReason?, line: String?)] = [
            (.unknown, .up, nil, "info b is up"), (.down, .up, nil, "info b is up again"), (.suspect, .up, nil, nil),
            (.up, .suspect, nil, nil), (.up, .down, .silent, "warning b is down: it does not respond"),
            (.up, .down, .refused, "warning b is down: its machine responds, the process does not"),
            (.up, .down, .closed, "warning b is down: its connections have closed"),
            (.up, .down, .stopped, "warning b is down: it was stopped"), (.up, .down, nil, "warning b is down: the reason is unknown"),
            (.up, .degraded, nil, "warning b is degraded"), (.up, .maintenance, nil, "info b is in maintenance"),
            (.up, .unknown, nil, "info the state of b is unknown"),
            // After a relapse, only another kind of change is logged at once.
            (.up, .degraded, nil, "warning b is degraded"), (.degraded, .up, nil, "info b is up again"),
            (.up, .degraded, nil, "warning b is degraded"), (.degraded, .up, nil, nil), (.up, .degraded, nil, nil),
            (.degraded, .suspect, nil, nil), (.suspect, .degraded, nil, nil), (.degraded, .down, nil, "warning b is down"),
            (.down, .up, nil, "info b is up again"),
        ]
        let table = changes.map { change in
            let transition = ClusterHealthView.Transition(
                member: DriverLogTests.b.id, name: "b", from: change.from, to: change.to, reason: change.reason,
                clusterTime: ClusterTime(milliseconds: 0), wallTime: WallTime(milliseconds: 0))
            return (event: transition, line: change.line)
        }
        try await expect(table) { $0.log($1) }
        let gap = try #require(Unwatched(from: WallTime(milliseconds: 0), to: WallTime(milliseconds: 65_000)))
        let line = "warning nothing was monitored for 65 seconds, from 1970-01-01T00:00:00.000Z to 1970-01-01T00:01:05.000Z"
        try await expect([(event: gap, line: line)]) { $0.log($1) }
    }

    @Test func eachEventOfTargetsIsOneLine() async throws {
        /// An event keeps the first names only, however many servers it is about.
        func event(_ kind: TargetSetEvent.Kind, _ names: [String], _ labels: [String] = [], _ problem: TargetProblem? = nil)
            -> TargetSetEvent
        {
            TargetSetEvent(
                kind: kind, count: UInt32(names.count), names: Array(names.prefix(TargetSetEvent.maximumNames)),
                labels: labels.map { .init(name: $0, value: "1") }, problem: problem,
                clusterTime: ClusterTime(milliseconds: 0), wallTime: WallTime(milliseconds: 0))
        }
        let many = (1...1_000).map { "s\($0)" }
        let seven = Array(many.prefix(7))
        var mixed = event(.down, ["s1", "s2", "s3"], [], .refused)
        mixed.causes = [TargetSetEvent.Cause(reason: "refused", count: 1), TargetSetEvent.Cause(reason: "silent", count: 2)]
        let table: [(event: TargetSetEvent, line: String?)] = [
            (mixed, "warning 3 targets are down (s1, s2, s3): timed out (2), refused (1)"),
            (event(.down, ["s1"], ["rack"], .silent), "warning s1 is down: timed out"), (event(.up, ["s1"]), "info s1 is up"),
            (
                event(.down, seven, ["rack", "row"], .refused),
                "warning 7 targets are down (s1, s2, s3, s4, s5 and 2 more; rack=1, row=1): refused"
            ),
            (event(.up, ["s1", "s2"]), "info 2 targets are up (s1, s2)"),
            (event(.up, Array(seven.prefix(5)), ["rack"]), "info 5 targets are up (s1, s2, s3, s4, s5; rack=1)"),
            (event(.up, Array(seven.prefix(6))), "info 6 targets are up (s1, s2, s3, s4, s5 and 1 more)"),
            (
                event(.down, many, [], .silent),
                "warning 1000 targets are down (s1, s2, s3, s4, s5 and 995 more): timed out"
            ),
            (event(.down, ["s1", "s2"]), "warning 2 targets are down (s1, s2): the reason is unknown"),
            (event(.blind, []), "error the state of all targets is unknown"),
            (event(.sighted, []), "info enough probers are ready again"),
            (event(.list, seven), "info a list of 7 targets is active"),
        ]
        try await expect(table) { $0.log($1) }
    }

    @Test func eachDifferenceOfTheMembersIsTold() async throws {
        let (b, c, lines) = (DriverLogTests.b, DriverLogTests.c, LogLines())
        func changed(
            _ member: Membership.Member, role: Membership.Role = .learner, address: String? = nil,
            maintenance: Membership.Maintenance? = nil
        ) -> Membership.Member {
            Membership.Member(
                id: member.id, name: member.name, role: role, address: address ?? member.address, webURL: "", maintenance: maintenance)
        }
        let table: [(Membership, [String])] = [
            (DriverLogTests.membership(testedNode, b, c), []),
            (DriverLogTests.membership(testedNode, c), ["info the members of the cluster are now a, c"]),
            (DriverLogTests.membership(testedNode, changed(b, role: .voter), c), ["info b is now a voter"]),
            (DriverLogTests.membership(testedNode, changed(b, address: "d:2"), c), ["info b is now dialled at d:2"]),
            (DriverLogTests.membership(testedNode, changed(b, maintenance: c.maintenance), c), ["info b goes into maintenance: new disk"]),
            (DriverLogTests.membership(testedNode, b, changed(c)), ["info the maintenance of c was ended"]),
        ]
        try await withLonePages(others: [b, c], lines: lines) { pages in
            for (membership, expected) in table {
                #expect(await pages.driver.said(RaftFact.membershipChanged(membership), lines) { $0.log($1) } == expected)
            }
        }
    }
}

extension NodeDriver {
    /// The lines of one event. Nothing else is logged meanwhile.
    fileprivate func said<Event: Sendable>(
        _ event: Event, _ lines: LogLines, _ log: @Sendable (isolated NodeDriver, Event) -> Void
    ) -> [String] {
        let before = lines.all.count
        log(self, event)
        return Array(lines.all.dropFirst(before))
    }
}
