import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// What a replica holds back, and how long it waits, on links that are long or narrow.
@Suite struct SlowLinkTests {
    private var replica: Replica
    private let leader: NodeID
    private var now: MonotonicInstant

    init() throws { try self.init(voters: 3) }

    /// A follower of a settled cluster, which hears only what a test hands in.
    private init(voters: UInt64) throws {
        var cluster = try VirtualCluster(count: voters)
        _ = cluster.run(for: .seconds(4))
        let leader = try #require(cluster.leader)
        replica = try #require(cluster.nodes.first { $0.id != leader }?.value.replica)
        self.leader = leader
        now = cluster.now
    }

    @discardableResult
    private mutating func take(_ input: ReplicaInput, after milliseconds: Int = 1) -> [ReplicaEffect] {
        now = now + .milliseconds(milliseconds)
        return replica.handle(input, at: Moment(monotonic: now, wall: WallTime(milliseconds: 1)))
    }

    private mutating func heartbeat() -> [ReplicaEffect] {
        let message = Message(term: replica.raft.currentTerm, body: .heartbeat(Heartbeat(commit: .zero, round: 1)))
        return take(.received(message, health: nil, from: leader))
    }

    /// Whether a new report leaves with the next reply.
    private mutating func reports(exceptions count: UInt32) -> Bool {
        let exceptions = (1...count).map { TargetException(target: TargetID($0), stage: .lost) }
        take(.targetsObserved(TargetReport(observer: replica.id, isFit: true, knownThrough: TargetID(count), exceptions: exceptions)))
        return heartbeat().contains { if case .send(_, let health, _) = $0 { health?.targets != nil } else { false } }
    }

    @Test mutating func aLargeReportLeavesOnlyWhenTheOneBeforeHasArrived() {
        let (small, large, next) = (reports(exceptions: 10), reports(exceptions: 5_000), reports(exceptions: 5_000))
        #expect(small && large && !next)
        take(.contact(leader, roundTrip: .milliseconds(300)), after: 200)
        let afterEarlierPing = reports(exceptions: 5_000)
        take(.contact(leader, roundTrip: .milliseconds(300)), after: 200)
        let afterLaterPing = reports(exceptions: 5_000)
        #expect(!afterEarlierPing && afterLaterPing)
    }

    @Test(arguments: [(10, false), (200, true)])
    mutating func onlyARoundTripThatStaysLongStretchesTheTimeout(pings: Int, isStretched: Bool) {
        for _ in 0..<pings { take(.contact(leader, roundTrip: .milliseconds(300))) }
        _ = heartbeat()
        take(.deadline, after: 2_000)
        #expect((replica.raft.currentLeader == leader) == isStretched)
    }

    @Test(arguments: [(3, true), (5, false)] as [(UInt64, Bool)])
    mutating func oneFarVoterCountsOnlyWhereAMajorityMayNeedIt(voters: UInt64, isStretched: Bool) throws {
        self = try SlowLinkTests(voters: voters)
        let far = try #require(replica.membership?.voters.first { $0 != leader && $0 != replica.id })
        for _ in 0..<200 { take(.contact(far, roundTrip: .milliseconds(300))) }
        _ = heartbeat()
        take(.deadline, after: 2_000)
        #expect((replica.raft.currentLeader == leader) == isStretched)
    }

    @Test func aPartOfAHistoryIsAskedForAgainOnlyWhenALaterPingHasItsAnswer() {
        var exchange = HistoryExchange(heartbeatInterval: .milliseconds(100))
        let (view, index) = (ClusterHealthView(), LogIndex(8))
        exchange.mark(view, at: index)
        exchange.received(HistoryMessage(mark: HistoryMessage.Mark(index: index, coverage: 9)), from: leader, view, at: index, now: now)
        let asks = [(0, 0), (400, 3_000), (500, 3_100)].map { responded, passed in
            exchange.message(for: leader, respondedThrough: now + .milliseconds(responded), at: now + .milliseconds(passed))?.request != nil
        }
        #expect(asks == [true, false, true])
    }

    @Test func theLeaderHearsOfProgress() throws {
        let other = Membership.Member(id: NodeID(8), name: "b", role: .voter, address: "b:1", webURL: "")
        var node = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own, other])])
        let connection = node.meet(Guests.hello("b", incarnation: 8, clusterID: TestedNode.clusterID))
        node.take(
            .network(.frame(.raft(Message(term: Term(1), body: .heartbeat(Heartbeat(commit: .zero, round: 1))), nil), on: connection)))
        let isTold = node.take(.network(.progress(connection, nil))).contains { if case .send = $0 { true } else { false } }
        #expect(isTold)
    }
}
