import RaftCore
import Testing

@testable import ClusterHealth
@testable import NodeReplica

@Suite struct SnapshotTests {
    private func tiny() -> RaftConfiguration.Limits {
        var limits = RaftConfiguration.Limits()
        limits.compactEntries = 5
        limits.tailEntries = 2
        limits.snapshotChunkBytes = 64
        limits.snapshotChunksInFlight = 2
        return limits
    }

    @Test func theLogStaysShortAndEveryoneRestartsFromASnapshot() throws {
        var cluster = try VirtualCluster(count: 3, limits: tiny())
        _ = cluster.run(for: .seconds(40))
        for (id, node) in cluster.nodes {
            #expect(node.snapshot.status.snapshotIndex > LogIndex(5), "\(id)")
            #expect(node.stored.state.entries.count < 20, "\(id) stores \(node.stored.state.entries.count) entries")
            #expect(node.snapshot.status.counters.snapshotsTaken > 2)
        }
        let before = try #require(cluster.nodes[NodeID(1)]?.snapshot.appliedIndex)
        for member in cluster.members.map(\.id) { cluster.kill(member) }
        for member in cluster.members.map(\.id) { try cluster.restart(member, number: 2) }
        #expect(cluster.nodes.values.allSatisfy { $0.replica.appliedIndex > .zero }, "the snapshot's state is there at once")
        #expect(cluster.run(for: .seconds(6)) { $0.everyoneIsUp && ($0.nodes[NodeID(1)]?.snapshot.appliedIndex ?? .zero) > before })
        #expect(cluster.divergences.isEmpty)
    }

    @Test func aSnapshotThatCouldNotBeTakenHasNoTime() throws {
        var limits = tiny()
        limits.snapshotBytes = 10
        var cluster = try VirtualCluster(count: 1, limits: limits)
        _ = cluster.run(for: .seconds(20))
        let snapshot = try #require(cluster.nodes[NodeID(1)]?.snapshot)
        #expect(snapshot.status.counters.snapshotsTakenFailed > 0)
        #expect(snapshot.snapshotTakenAt == nil)
    }

    /// The state may be smaller by then, because members have left.
    @Test func aSnapshotThatWasTooLargeIsTriedAgain() throws {
        var limits = tiny()
        limits.snapshotBytes = 10
        var cluster = try VirtualCluster(count: 1, limits: limits)
        #expect(cluster.run(for: .seconds(300)) { $0.nodes[NodeID(1)]?.snapshot.status.counters.snapshotsTakenFailed ?? 0 > 2 })
    }

    /// A follower that was far behind still encodes its own state when the newer one of the leader arrives.
    @Test func aFollowerGoesOnToCompactItsLogAfterALeadersSnapshotHasOvertakenItsOwn() throws {
        var follower = try Follower(limits: tiny())
        let own = try #require(follower.append(2...7).first)
        #expect(own.position.index == LogIndex(7))
        #expect(follower.append(8...14).isEmpty, "never two at once")
        #expect(follower.install(at: 40).isEmpty)
        #expect(follower.take(.snapshotEncoded(own.encoded())).isEmpty)
        #expect(follower.replica.currentSnapshot.status.snapshotIndex == LogIndex(40), "the older one does not replace it")
        #expect(follower.append(41...46).map(\.position.index) == [LogIndex(46)])
    }

    @Test func aFollowerThatMissedMoreThanTheLogHoldsGetsASnapshotInChunks() throws {
        var cluster = try VirtualCluster(count: 3, limits: tiny())
        #expect(cluster.run(for: .seconds(5)) { $0.everyoneIsUp })
        let leader = try #require(cluster.leader)
        let follower = try #require(cluster.members.map(\.id).last { $0 != leader })
        cluster.kill(follower)
        _ = cluster.run(for: .seconds(40))
        try cluster.restart(follower, number: 2)
        #expect(
            cluster.run(for: .seconds(5)) { cluster in
                cluster.everyoneIsUp && cluster.nodes[follower]?.snapshot.status.counters.snapshotsReceived == 1
            }, "\(cluster.states)")
        #expect(cluster.nodes[leader]?.snapshot.status.counters.snapshotsSent == 1)
        #expect(cluster.run(for: .seconds(1)) { $0.nodes[leader]?.snapshot.view == $0.nodes[follower]?.snapshot.view })
        #expect(cluster.divergences.isEmpty)
        cluster.kill(follower)
        try cluster.restart(follower, number: 3)
        #expect(cluster.run(for: .seconds(5)) { $0.everyoneIsUp })
    }

    @Test func aViewThatDiffersFromTheMajoritysStopsItsNode() throws {
        for victim in 1...3 {
            var cluster = try VirtualCluster(count: 3, limits: tiny())
            #expect(cluster.run(for: .seconds(5)) { $0.everyoneIsUp })
            cluster.damageView(of: NodeID(UInt64(victim))) { view in
                view.rows.updateEach { _, row in row.transitionsTo[1] += 1 }
            }
            #expect(cluster.run(for: .seconds(20)) { !$0.divergences.isEmpty })
            #expect(cluster.divergences.first?.contains("not the one that a majority") == true, "\(cluster.divergences)")
        }
    }
}

/// A follower of node 2 in term 1. Its disk is fast, and its snapshots are encoded only when the test says so.
private struct Follower {
    private(set) var replica: Replica
    private let moment: Moment
    private let membership: Membership

    init(limits: RaftConfiguration.Limits) throws {
        let members = ([1, 2] as [UInt64]).map {
            Membership.Member(id: NodeID($0), name: "m\($0)", role: .voter, address: "m\($0):1", webURL: "")
        }
        membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
        moment = Moment(monotonic: MonotonicInstant(nanoseconds: 1_000_000_000), wall: WallTime(milliseconds: 1_700_000_000_000))
        let first = LogEntry(index: LogIndex(1), term: Term(1), content: .membership(membership))
        let raft = try RaftConfiguration(heartbeatInterval: .milliseconds(100), electionTimeout: .seconds(1), limits: limits)
        replica = try Replica(
            id: NodeID(1),
            configuration: ReplicaConfiguration(raft: raft, observer: .standard, rounds: .standard, verdict: VerdictSettings()),
            recovered: RecoveredState(hardState: HardState(term: Term(1)), entries: [first]), seed: 1, at: moment)
        _ = replica.start(at: moment)
    }

    /// Hands in an input, and confirms the writes that follow.
    ///
    /// - Returns: the snapshots to encode.
    mutating func take(_ input: ReplicaInput) -> [SnapshotRequest] {
        var requests: [SnapshotRequest] = []
        for effect in replica.handle(input, at: moment) {
            switch effect {
            case .write(let batch): requests += take(.written(batch.number, duration: .zero))
            case .encodeSnapshot(let request): requests.append(request)
            default: break
            }
        }
        return requests
    }

    /// The leader sends entries that are committed already.
    mutating func append(_ indices: ClosedRange<UInt64>) -> [SnapshotRequest] {
        let entries = indices.map { LogEntry(index: LogIndex($0), term: Term(1), content: .noop) }
        let request = AppendRequest(
            previousIndex: LogIndex(indices.lowerBound - 1), previousTerm: Term(1), entries: entries, commit: LogIndex(indices.upperBound))
        return receive(.append(request))
    }

    /// The leader sends a snapshot in one piece.
    mutating func install(at index: UInt64) -> [SnapshotRequest] {
        var view = ClusterHealthView()
        view.apply(membership)
        let snapshot = SnapshotRequest(
            position: LogPosition(index: LogIndex(index), term: Term(1)), membership: membership, membershipIndex: LogIndex(1), view: view
        ).encoded()
        let chunk = SnapshotChunk(
            position: snapshot.position, membership: membership, membershipIndex: snapshot.membershipIndex, checksum: snapshot.checksum,
            totalBytes: snapshot.bytes.count, offset: 0, bytes: snapshot.bytes)
        return receive(.snapshotChunk(chunk))
    }

    private mutating func receive(_ body: Message.Body) -> [SnapshotRequest] {
        take(.received(Message(term: Term(1), body: body), health: nil, from: NodeID(2)))
    }
}
