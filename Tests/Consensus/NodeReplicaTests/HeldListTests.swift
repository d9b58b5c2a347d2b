import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// With `--watch.protect`, only an edit of the active list replaces it.
@Suite struct HeldListTests {
    private static func list(_ numbers: Range<Int>) -> TargetList {
        TargetList(numbers.map { Target(name: "t\($0)", address: "t\($0):80") })
    }

    private struct Lone {
        var tested: TestedNode
        var active: TargetList { TargetList(tested.node.published.view.targetSet.targets) }

        init(protects: Bool = true) throws {
            tested = try TestedNode(
                stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])], protectsList: protects)
            tested.take(.sample(HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test")))
            tested.pass(.seconds(3))
        }

        /// - Returns: how often the log has said that it is held.
        @discardableResult
        mutating func write(_ numbers: Range<Int>) -> Int {
            (tested.take(.ownList(list(numbers))) + tested.pass(.seconds(7))).count {
                if case .tell(.warning, let line) = $0 { line.contains("is held") } else { false }
            }
        }

        mutating func apply(_ numbers: Range<Int>) {
            tested.take(.command(.changeTargetSet(.apply(list(numbers), at: "a")), ticket: 1, within: .seconds(5)))
            tested.pass(.seconds(7))
        }
    }

    @Test func aFirstListAndItsEditsTakeEffect() throws {
        var node: Lone = try Lone()
        for numbers in [0..<3, 0..<4, 2..<3] {
            let holds: Int = node.write(numbers)
            #expect(holds == 0 && node.active == Self.list(numbers))
        }
    }

    @Test(arguments: [true, false], [true, false]) func anotherReadingReplacesOnlyTheFilesOwnList(protects: Bool, hasNewer: Bool) throws {
        var node: Lone = try Lone(protects: protects)
        node.write(0..<1)
        if hasNewer { node.apply(0..<60) }
        node.tested.take(.ownList(Self.list(1..<2), formerReadings: [Self.list(0..<1).digest]))
        node.tested.pass(.seconds(7))
        #expect(node.active == Self.list(hasNewer ? 0..<60 : 1..<2) && node.tested.node.heldList == nil)
    }

    @Test(arguments: [true, false]) func eachEditOfAStaleFileIsHeld(wasAccepted: Bool) throws {
        var node: Lone = try Lone()
        if wasAccepted { node.write(0..<1) }
        node.apply(0..<60)
        #expect(node.tested.node.heldList == nil, "an unchanged file does no harm")
        for numbers in [0..<0, 60..<61, 60..<62] {
            let holds: Int = node.write(numbers)
            #expect(holds == 1 && node.tested.node.heldList == Self.list(numbers) && node.active == Self.list(0..<60))
        }
    }

    @Test(arguments: [true, false]) func editsTakeEffectAgainOnceTheFileIsTheActiveList(byExport: Bool) throws {
        var node: Lone = try Lone()
        node.apply(0..<60)
        node.write(60..<61)
        if byExport { node.write(0..<60) } else { node.apply(60..<61) }
        #expect(node.tested.node.heldList == nil)
        node.write(0..<61)
        #expect(node.active == Self.list(0..<61))
    }

    @Test func withoutTheFlagTheLaterListWinsAndItsEventCountsTheLoss() throws {
        var node: Lone = try Lone(protects: false)
        node.write(0..<0)
        node.apply(0..<60)
        node.write(59..<61)
        #expect(node.active == Self.list(59..<61))
        #expect(node.tested.node.published.view.targetSet.events.filter { $0.kind == .list }.map(\.removed) == [0, 0, 59])
    }

    @Test(arguments: [true, false]) func aFollowerThatIsBehindKeepsItsListToItself(isBehind: Bool) throws {
        let leader: Membership.Member = Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: "")
        let members: Membership = Membership(clusterID: TestedNode.clusterID, members: [leader, TestedNode.own])
        var tested: TestedNode = try TestedNode(stored: [members], protectsList: true)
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
        let sent: [Frame] = tested.take(.ownList(Self.list(0..<1))).frames(to: leader.id)
        #expect(sent.contains { if case .operatorRequest = $0 { true } else { false } } == !isBehind)
    }
}
