import RaftCore
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

/// When a node keeps its list to itself. `FileMemoryTests` has the rules of `--watch.protect`.
@Suite struct HeldListTests {
    private static func list(_ numbers: Range<Int>) -> TargetList {
        TargetList(numbers.map { Target(name: "t\($0)", address: "t\($0):80") })
    }

    private struct Lone {
        var tested: TestedNode
        var active: TargetList { TargetList(tested.node.published.view.targetSet.targets) }

        init() throws {
            tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])])
            tested.take(.sample(HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test")))
            tested.pass(.seconds(3))
        }

        mutating func write(_ numbers: Range<Int>) {
            tested.take(.ownList(list(numbers)))
            tested.pass(.seconds(7))
        }

        mutating func apply(_ numbers: Range<Int>) {
            tested.take(.command(.changeTargetSet(.apply(list(numbers), at: "a")), ticket: 1, within: .seconds(5)))
            tested.pass(.seconds(7))
        }
    }

    @Test func aFirstListAndItsEditsTakeEffect() throws {
        var node: Lone = try Lone()
        for numbers in [0..<3, 0..<4, 2..<3] {
            node.write(numbers)
            #expect(node.active == Self.list(numbers))
        }
    }

    @Test(arguments: [true, false]) func anotherReadingReplacesOnlyTheFilesOwnList(hasNewer: Bool) throws {
        var node: Lone = try Lone()
        node.write(0..<1)
        if hasNewer { node.apply(0..<60) }
        node.tested.take(.ownList(Self.list(1..<2), formerReadings: [Self.list(0..<1).digest]))
        node.tested.pass(.seconds(7))
        #expect(node.active == Self.list(hasNewer ? 0..<60 : 1..<2))
    }

    @Test func withoutTheFlagTheLaterListWinsAndItsEventCountsTheLoss() throws {
        var node: Lone = try Lone()
        node.write(0..<0)
        node.apply(0..<60)
        node.write(59..<61)
        #expect(node.active == Self.list(59..<61))
        #expect(node.tested.node.published.view.targetSet.events.filter { $0.kind == .list }.map(\.removed) == [0, 0, 59])
    }

    /// What a follower sends for an edit that makes a list other than its files active.
    private func commands(isBehind: Bool) throws -> [TargetSetCommand] {
        let leader: Membership.Member = Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: "")
        let members: Membership = Membership(clusterID: TestedNode.clusterID, members: [leader, TestedNode.own])
        var tested: TestedNode = try TestedNode(stored: [members])
        let connection: ConnectionID = tested.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        var round: HealthRound = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), ruleVersion: 0, settings: VerdictSettings())
        round.samples[leader.id] = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "")
        let entry: LogEntry = LogEntry(index: LogIndex(2), term: Term(2), content: .command(HealthRoundCoding.encode(round)))
        let append: AppendRequest = AppendRequest(previousIndex: LogIndex(1), previousTerm: Term(1), entries: [entry], commit: LogIndex(2))
        tested.take(.network(.frame(.raft(Message(term: Term(2), body: .append(append)), nil), on: connection)))
        let health: HealthAttachment = HealthAttachment(digest: ViewDigest(index: LogIndex(isBehind ? 80 : 0), format: 1, value: 1))
        let heartbeat: Message = Message(term: Term(2), body: .heartbeat(Heartbeat(commit: LogIndex(2), round: 1)))
        tested.take(.network(.frame(.raft(heartbeat, health), on: connection)))
        let list: TargetList = Self.list(0..<1)
        let file = TargetSetChange.File(node: TestedNode.own.id, digest: Self.list(0..<2).digest)
        let basis: UInt64 = tested.node.published.view.targetSet.basis(for: file.node)
        let edit: ListEdit = ListEdit(file: file, name: "a", basis: basis, result: list.digest, list: list)
        return tested.take(.ownEdit(edit)).frames(to: leader.id).compactMap {
            if case .operatorRequest(let request) = $0, case .changeTargetSet(let command) = request.command { command } else { nil }
        }
    }

    @Test(arguments: [true, false]) func aFollowerThatIsBehindKeepsItsListToItself(isBehind: Bool) throws {
        let sent: [TargetSetCommand] = try commands(isBehind: isBehind)
        #expect(sent.map { if case .edit(let edit) = $0 { edit.list == nil } else { false } } == (isBehind ? [] : [true]))
    }
}
