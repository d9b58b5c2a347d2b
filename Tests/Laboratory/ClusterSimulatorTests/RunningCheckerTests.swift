import ClusterHealth
import NodeReplica
import RaftCore
import Testing
import WireFormat

@testable import ClusterSimulator

/// What checkers see in a running simulator, put before them by hand.
@Suite struct RunningCheckerTests {
    @Test func whoTakesLeadershipFromAnUndisturbedLeaderIsFound() throws {
        func lead(undisturbed: NodeID?) throws -> String? {
            var simulator = try Forged.simulator()
            // Its election is another checker's matter.
            simulator.machines[0].node = nil
            simulator.undisturbedLeader = undisturbed
            return try objection { try simulator.carryOut([.log(.becameLeader(term: Term(2)))], on: 0) }
        }
        #expect(try lead(undisturbed: nil) == nil)
        #expect(try lead(undisturbed: Forged.b) == "disturbed-leader")
    }

    /// A process that was frozen has as much time again, and one that has ended owes nothing.
    @Test func aScrapeAndACommandThatHaveNoAnswerInTimeAreFound() throws {
        func wait(_ prepare: (inout Simulator) -> Void = { _ in }) throws -> [String?] {
            var simulator = try Forged.simulator()
            simulator.now = 100
            simulator.checkers.scrapes.asked(ticket: 1, simulator.checkers.ledger)
            simulator.checkers.requests.asked(ticket: 2, .transfer)
            let boot = simulator.machines[0].boot
            prepare(&simulator)
            return [
                try objection { try simulator.scrapeWaited(0, boot, 1, askedAt: 50) },
                try objection { try simulator.commandWaited(0, boot, 2, askedAt: 50) },
            ]
        }
        #expect(try wait() == ["unanswered", "unanswered"])
        #expect(try wait { $0.machines[0].thawedAt = 60 } == [nil, nil])
        #expect(try wait { $0.machines[0].boot += 1 } == [nil, nil])
    }

    @Test func aNodeThatEndsWithAWholeOrRecentStoreIsFound() throws {
        func end(lost: UInt64?) throws -> String? {
            var simulator = try Forged.simulator()
            simulator.machines[0].rollback = lost.map { Rollback(formerLastIndex: $0) }
            return try objection { try simulator.carryOut([.end(.storeWentBack("m0", .leaderWorks))], on: 0) }
        }
        #expect(try end(lost: 31) == nil)
        #expect(try end(lost: 30) == "store-went-back")
        #expect(try end(lost: nil) == "store-went-back")
    }

    /// A process that was paused takes a command from its backlog before the news that its write is done.
    @Test func aLeaderMayBeOverloadedUntilItIsToldOfItsWrite() throws {
        var checkers = try Forged.simulator().checkers
        let node = try ForgedReplica([Forged.entry(1, 1)], Forged.membership([Forged.a, Forged.b, Forged.c]))
        let level = Forged.leading(1, last: 1, commit: 1)
        func step(_ input: ReplicaInput, _ effects: [ReplicaEffect]) throws -> String? {
            try objection {
                try checkers.responded(
                    input, effects, by: Forged.a, to: level, node, local: MonotonicInstant(nanoseconds: 0), writing: nil)
            }
        }
        func refuse() throws -> String? {
            try step(.changeMembership(.remove(Forged.b), ticket: 1), [.respondToRequest(ticket: 1, .membershipRefused(.overloaded))])
        }
        #expect(try refuse() == "refusal")
        #expect(try step(.leadershipCheckRequested(ticket: 2), [.write(StorageBatch(number: WriteNumber(1), writes: []))]) == nil)
        #expect(try refuse() == nil)
        #expect(try step(.written(WriteNumber(1), duration: .zero), []) == nil)
        #expect(try refuse() == "refusal")
    }

    @Test func electionsOfOneProcessAreCounted() throws {
        var simulator = try Forged.simulator()
        func start(on slot: Int) throws -> String? {
            try objection { try simulator.carryOut([.log(.startedElection(term: Term(2)))], on: slot) }
        }
        var found: String?
        for _ in 1...1_000 where found == nil { found = try start(on: 0) }
        #expect(found == "election-rate")
        #expect(try start(on: 1) == nil)
    }

    @Test func aMessageThatNoCorrectNodeSendsIsFound() throws {
        var simulator = try Forged.simulator()
        let fine = RaftFact.preVoteRefused(by: Forged.b, reason: .logBehind)
        #expect(try objection { try simulator.carryOut([.log(fine)], on: 0) } == nil)
        let malformed = RaftFact.malformedMessage(from: Forged.b, reason: "a hole")
        #expect(try objection { try simulator.carryOut([.log(malformed)], on: 0) } == "malformed-message")
    }

    @Test func aFrameThatCannotBeReadIsFound() throws {
        var simulator = try Forged.simulator()
        let sender = simulator.machines[0].identity
        let at = simulator.position(0, 1)
        simulator.links[at].open(
            acceptor: Link.Seen(identity: simulator.machines[1].identity, boot: 1), dialer: Link.Seen(identity: sender, boot: 1))
        func arrive(_ bytes: [UInt8]) throws -> String? {
            let delivery = Delivery(
                from: 0, sender: sender.id, to: 1, connection: simulator.links[at].connection, content: .bytes(bytes))
            return try objection { try simulator.arrived(delivery) }
        }
        let frame = FrameCoding.encode(.raft(Message(term: Term(1), body: .preVoteReply(VoteReply())), nil))
        #expect(try arrive(frame) == nil)
        #expect(try arrive(frame.dropLast()) == "wire-format")
    }

    @Test func whatALaterVersionWouldGarbleIsFound() throws {
        func send(_ body: Message.Body) throws -> String? {
            var simulator = try Forged.simulator()
            simulator.machines[0].isLater = true
            let (sender, peer) = (simulator.machines[0].identity, simulator.machines[1].identity)
            simulator.links[simulator.position(0, 1)].open(
                acceptor: Link.Seen(identity: peer, boot: 1), dialer: Link.Seen(identity: sender, boot: 1))
            return try objection { try simulator.send(.raft(Message(term: Term(2), body: body), nil), from: 0, to: peer.id) }
        }
        func append(_ entries: [LogEntry]) -> Message.Body {
            .append(AppendRequest(previousIndex: .zero, previousTerm: .zero, entries: entries, commit: .zero))
        }
        func reply(_ bytes: Int) -> Message.Body {
            .snapshotReply(SnapshotReply(position: .origin, checksum: 1, receivedBytes: bytes))
        }
        #expect(try send(append([Forged.entry(1, 1), Forged.entry(2, 2)])) == nil)
        #expect(try send(append([Forged.entry(1, 1), Forged.entry(3, 2)])) == "later-version", "it cannot be read")
        #expect(try send(reply(1)) == nil)
        #expect(try send(reply(-1)) == "later-version", "it reads otherwise")
    }
}
