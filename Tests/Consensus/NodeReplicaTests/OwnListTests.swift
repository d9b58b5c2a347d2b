import RaftCore
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

/// A node's own list of servers to watch, on its way to the leader.
@Suite struct OwnListTests {
    private let one = TargetList([Target(name: "t1", address: "t1:80")])
    private let two = TargetList([Target(name: "t1", address: "t1:80"), Target(name: "t2", address: "t2:80")])

    /// A cluster of one, which leads itself.
    private func loneNode() throws -> TestedNode {
        var tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])])
        tested.take(.sample(HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test")))
        tested.pass(.seconds(3))
        #expect(tested.node.published.status.role == .leader)
        return tested
    }

    private func watched(_ effects: [NodeEffect]) -> [WatchOrder] {
        effects.compactMap { if case .watch(let order) = $0 { order } else { nil } }
    }

    @Test func theListOfALeaderIsInForceAndItsServersAreProbed() throws {
        var tested = try loneNode()
        let effects = tested.take(.ownList(one)) + tested.pass(.seconds(1))
        #expect(tested.node.published.view.targetSet.list?.digest == one.digest)
        #expect(watched(effects).map(\.targetSet.targets) == [one.targets])
        #expect(watched(effects).first?.proberCount == 1)
    }

    @Test func theProberLearnsWhenMaintenanceBeginsAndExpires() throws {
        var tested = try loneNode()
        tested.take(.ownList(one))
        tested.pass(.seconds(1))
        let end: UInt64 = try #require(tested.node.published.view.clusterTime).milliseconds + 5_000
        let command: TargetSetCommand = .maintain(one.targets.map(\.name), Membership.Maintenance(endMilliseconds: end, reason: ""))
        let effects: [NodeEffect] =
            tested.take(.command(.changeTargetSet(command), ticket: 1, within: .seconds(5))) + tested.pass(.seconds(10))
        #expect(watched(effects).map(\.maintained) == [[TargetID(1)], []])
    }

    @Test func aListIsToldOnceAndAgainWhenItChanges() throws {
        var tested = try loneNode()
        tested.take(.ownList(one))
        tested.pass(.seconds(20))
        let revision = tested.node.published.view.targetSet.revision
        tested.take(.ownList(one))
        tested.pass(.seconds(20))
        #expect(tested.node.published.view.targetSet.revision == revision)
        #expect(tested.node.ownList.confirmed == nil, "the leader was told of a list that it had already")
        let effects = tested.take(.ownList(two)) + tested.pass(.seconds(1))
        #expect(tested.node.published.view.targetSet.targets == two.targets)
        #expect(watched(effects).map(\.targetSet.rows.count) == [2])
    }

    @Test func aListThatIsRefusedIsNamedOnceAndTriedAgain() throws {
        var tested = try loneNode()
        let wrong = TargetList([Target(name: "a", address: "a:80")])
        var effects = tested.take(.ownList(wrong)) + tested.pass(.seconds(1))
        let firstPause = tested.node.ownList.pause
        effects += tested.pass(.seconds(30))
        #expect(tested.node.ownList.pause > firstPause, "only another refusal lengthens the pause")
        let lines = effects.compactMap { if case .tell(.error, let line) = $0 { line } else { nil } }
        #expect(lines.count == 1)
        #expect(lines.first?.contains("the list has a target named a, which is the name of a member") == true)
        tested.take(.ownList(one))
        tested.pass(.seconds(1))
        #expect(tested.node.published.view.targetSet.targets == one.targets)
    }

    /// Such a leader ignores the command, so that the outcome would be unknown.
    @Test func aListIsNotSentToALeaderWithAnOlderProgram() throws {
        let leader = Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: "")
        var tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [leader, TestedNode.own])])
        let connection = tested.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 0, settings: VerdictSettings())
        round.samples[leader.id] = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "older")
        let entry = LogEntry(index: LogIndex(2), term: Term(2), content: .command(HealthRoundCoding.encode(round)))
        let append = AppendRequest(previousIndex: LogIndex(1), previousTerm: Term(1), entries: [entry], commit: LogIndex(2))
        tested.take(.network(.frame(.raft(Message(term: Term(2), body: .append(append)), nil), on: connection)))
        #expect(tested.node.published.status.leader == leader.id)
        var later = one
        later.awaitedLevel = FeatureLevel.own + 1
        let effects = tested.take(.command(.changeTargetSet(.apply(later, at: "a")), ticket: 1, within: .seconds(60)))
        let reason = "the program of member b is too old for this change. Install this version there first"
        #expect(effects == [.respondToCommand(ticket: 1, .refused(reason))])
    }

    /// The view has the list's checksum, and no SHA-256.
    @Test func aListInAnOldStoreIsToldOnce() throws {
        let leader = Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: "")
        var tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [leader, TestedNode.own])])
        let connection = tested.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 0, settings: VerdictSettings())
        round.samples[leader.id] = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "")
        round.targetSet = TargetSetRound(change: TargetSetChange())
        round.targetSet?.change?.file = TargetSetChange.File(node: TestedNode.own.id, digest: ListDigest(checksum: one.digest.checksum))
        let entry = LogEntry(index: LogIndex(2), term: Term(2), content: .command(HealthRoundCoding.encode(round)))
        let append = AppendRequest(previousIndex: LogIndex(1), previousTerm: Term(1), entries: [entry], commit: LogIndex(2))
        var (effects, told) = (tested.take(.ownList(one)), 0)
        for _ in 0..<100 {
            effects += tested.take(.network(.frame(.raft(Message(term: Term(2), body: .append(append)), nil), on: connection)))
            for case .send(.operatorRequest(let request), _) in effects {
                #expect(request.command == .changeTargetSet(.offer(one.digest, of: TestedNode.own.id)))
                told += 1
                let reply = OperatorReply(sequence: request.sequence, refusal: nil, index: .zero)
                tested.take(.network(.frame(.operatorReply(reply), on: connection)))
            }
            effects = tested.pass(.milliseconds(200))
        }
        #expect(told == 1)
    }

    @Test func aListThatIsRefusedAgainIsSentLessAndLessOften() throws {
        var list = OwnList(of: try loneNode().node.own)
        func refusals(_ reasons: String...) -> [Duration] {
            reasons.map { reason in
                _ = list.responded(.refused(reason), hasUploadTurn: false)
                return list.pause
            }
        }
        #expect(refusals("a", "a", "a", "a", "a", "a").map { $0 / .seconds(1) } == [5, 10, 20, 40, 60, 60])
        #expect(refusals("b", "b").map { $0 / .seconds(1) } == [5, 10])
        list.received(one, formerReadings: [])
        #expect(list.pause == .seconds(5))
        let step = list.responded(.refused("b"), hasUploadTurn: false)
        let error = "this node's target list does not take effect: b"
        #expect(step == .wait(.seconds(5), error: error), "the log tells the refusal of another content, too")
    }

    @Test func aFirstListBesideOneInForceIsSaidToHaveNoEffect() throws {
        var tested = try loneNode()
        tested.take(.command(.changeTargetSet(.apply(one, at: "a")), ticket: 1, within: .seconds(5)))
        tested.pass(.seconds(1))
        func warnings(_ effects: [NodeEffect]) -> Int {
            effects.count { if case .tell(.warning, let line) = $0 { line.contains("another one is active") } else { false } }
        }
        #expect(warnings(tested.take(.ownList(two)) + tested.pass(.seconds(60))) == 1)
        #expect(tested.node.published.view.targetSet.targets == one.targets)
        // Another content takes effect.
        let three = TargetList([Target(name: "t3", address: "t3:80")])
        #expect(warnings(tested.take(.ownList(three)) + tested.pass(.seconds(60))) == 0)
        #expect(tested.node.published.view.targetSet.targets == three.targets)
    }

    @Test func anOrderToProbeIsRepeatedOnlyWhenServersOrTurnsChange() throws {
        var tested = try loneNode()
        tested.take(.ownList(one))
        tested.pass(.seconds(1))
        let targetSet = tested.node.published.view.targetSet
        let order = WatchOrder(targetSet: targetSet, turn: 0, proberCount: 1)
        #expect(order.isSame(as: order))
        #expect(!order.isSame(as: WatchOrder(targetSet: TargetSet(), turn: 0, proberCount: 1)))
        #expect(!order.isSame(as: WatchOrder(targetSet: targetSet, turn: 1, proberCount: 3)))
    }
}
