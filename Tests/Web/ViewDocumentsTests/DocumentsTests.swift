import ClusterHealth
import NodeReplica
import RaftCore
import StatusDocuments
import Testing

@testable import ViewDocuments

/// The cluster in the API, as the leader `a` has it. `b` is down and in maintenance, and `c` is a learner.
@Suite struct DocumentsTests {
    private let documents = Documents(
        own: testedNode, clusterName: "test", version: testedVersion,
        freshness: ViewFreshness(
            startedAt: Moment(monotonic: MonotonicInstant(nanoseconds: 0), wall: WallTime(milliseconds: 1_000)), staleAfter: .seconds(3),
            startTimeout: .seconds(10)), explainer: nil)

    /// - Parameter own: the asked node as the cluster has it.
    private func snapshot(own: Membership.Member = testedNode) -> ReplicaSnapshot {
        let maintenance = Membership.Maintenance(endMilliseconds: 62_000, reason: "new disk")
        let (b, c) = (NodeID(3), NodeID(1))
        let membership = Membership(
            clusterID: ClusterID(high: 1, low: 2),
            members: [
                own, .init(id: b, name: "b", role: .voter, address: "b:1", webURL: "http://b:2", maintenance: maintenance),
                .init(id: c, name: "c", role: .learner, address: "c:1", webURL: "http://c:2"),
            ])
        var sample = HealthSample(measuredAt: WallTime(milliseconds: 4_000), version: "1.2", stopping: true, degradedReasons: ["storage"])
        sample.raft = .init(term: 11, electionsStarted: 4, electionsWon: 3, appliedIndex: 49)
        sample.resources.cpuUsageMillionths = 250_000
        sample.resources.load1Thousandths = 1_500
        (sample.resources.memoryTotalBytes, sample.resources.memoryAvailableBytes) = (8, 6)
        sample.resources.bootTime = WallTime(milliseconds: 2_000)
        sample.resources.filesystems = [.init(mountpoint: "/", sizeBytes: 5, availableBytes: 4)]
        var rows = NodeMap<MemberRow>()
        for (id, state, isUp) in [(testedNode.id, MemberState.degraded, true), (b, .maintenance, false)] {
            var row = MemberRow(name: "", role: .voter, address: "", webURL: "")
            (row.state, row.isUp, row.sample, row.observersReaching) = (state, isUp, sample, isUp ? 1 : 0)
            (row.downReason, row.flapping, row.transitionsTo) = (isUp ? nil : .silent, !isUp, [0, 1, 2, 3, 4, 5])
            row.sinceWall = WallTime(milliseconds: 3_000)
            rows[id] = row
        }
        var links = NodeMap<ObserverReport>()
        for (observer, observations) in [(testedNode.id, [(b, Observation.lostByRefusal), (c, .reaching)]), (c, [(b, .noOpinion)])] {
            var report = ObserverReport(observer: observer)
            for (member, observation) in observations { report.observations[member] = observation }
            links[observer] = report
        }
        let view = ClusterHealthView(
            membership: membership, rows: rows, clusterTime: ClusterTime(milliseconds: 2_000), wallTime: WallTime(milliseconds: 5_000),
            transitions: [], links: links)
        var progress = NodeMap<RaftStatus.PeerProgress>()
        for (id, index) in [(b, UInt64(30)), (c, 40)] {
            progress[id] = .init(matchIndex: LogIndex(index), nextIndex: LogIndex(50), lagEntries: 0, lag: .zero, lastContact: nil)
        }
        let status = RaftStatus(
            id: testedNode.id, term: Term(12), role: .leader, leader: testedNode.id, commitIndex: LogIndex(51), lastLogIndex: LogIndex(52),
            firstLogIndex: LogIndex(1), snapshotIndex: .zero, membership: membership, failureTolerance: 0,
            counters: RaftStatus.Counters(), proposalsPending: 0, progress: progress)
        var peers = NodeMap<ReplicaSnapshot.PeerLink>()
        peers[c] = .init(isUp: true, roundTrip: .milliseconds(250))
        return ReplicaSnapshot(status: status, appliedIndex: LogIndex(50), appliedTerm: Term(11), view: view, peers: peers)
    }

    @Test func theViewHasEachValueInItsPlace() throws {
        let view = documents.view(snapshot())
        #expect(view.term == 11 && view.index == 50 && view.members.map(\.member) == ["a", "b", "c"])
        #expect(view.members.map(\.matchIndex) == [52, nil, 40], "a member that is down has no present")
        #expect(view.members.map { $0.sample == nil } == [false, true, true])
        #expect(view.links == [.init(from: "a", to: "b", isUp: false, reason: "refused"), .init(from: "a", to: "c", isUp: true)])
        let (a, b) = (view.members[0], view.members[1])
        #expect(a.state == "degraded" && a.isUp == true && !a.isFlapping && a.observersReaching == 1 && a.maintenance == nil)
        #expect(b.downReason == "silent" && b.isFlapping && b.since == Timestamp(milliseconds: 3_000))
        #expect(b.maintenance == .init(until: Timestamp(milliseconds: 65_000), reason: "new disk"))
        #expect(documents.document(Membership.Maintenance(endMilliseconds: 2_000, reason: "over"), snapshot().view) == nil)
        #expect(a.transitions.map(\.to) == ["unknown", "up", "suspect", "degraded", "down", "maintenance"])
        #expect(a.transitions.map(\.count) == [0, 1, 2, 3, 4, 5])
        let sample = try #require(a.sample)
        #expect(sample.cpuUsageRatio == 0.25 && sample.load1 == 1.5 && sample.isStopping && sample.degradedReasons == ["storage"])
        #expect(sample.memoryTotalBytes == 8 && sample.memoryAvailableBytes == 6 && sample.bootedAt == Timestamp(milliseconds: 2_000))
        #expect(sample.filesystems.map(\.sizeBytes) == [5] && sample.filesystems.map(\.availableBytes) == [4])
        #expect(sample.measuredAt == Timestamp(milliseconds: 4_000) && sample.version == "1.2" && sample.filesystems[0].mountpoint == "/")
        #expect(sample.raft == .init(term: 11, electionsStarted: 4, electionsWon: 3, appliedIndex: 49))
        #expect(view.cluster == .init(name: "test", id: ClusterID(high: 1, low: 2).description))
        #expect(view.leader == .init(member: "a", id: "7", webURL: "http://a.example:1") && view.roundAt == Timestamp(milliseconds: 5_000))
        #expect(view.isConfirmed == nil && view.ageSeconds == nil && view.isStale == nil)
        let c = view.members[2]
        #expect(c.role == "learner" && c.address == "c:1" && c.webURL == "http://c:2" && c.id == "1")
        #expect(c.state == "unknown" && c.isUp == nil && c.sample == nil, "nothing is known of it yet")
    }

    @Test func onlyALeaderKnowsHowFarTheOthersAre() {
        var snapshot = snapshot()
        snapshot.status.role = .follower
        #expect(documents.view(snapshot).members.map(\.matchIndex) == [nil, nil, nil])
    }

    /// It may have become a learner or been put aside since it started.
    @Test func theAskedNodeIsShownAsTheClusterHasIt() {
        let own = Membership.Member(
            id: testedNode.id, name: "a", role: .learner, address: "elsewhere:1", webURL: "http://elsewhere:2",
            maintenance: .init(endMilliseconds: 32_000, reason: "new fan"))
        var snapshot = snapshot(own: own)
        let status = documents.status(snapshot, versions: [:], isReady: false, isServing: true)
        let maintenance = MaintenanceDocument(until: Timestamp(milliseconds: 35_000), reason: "new fan")
        let expected = MemberDocument(
            member: "a", id: "7", role: "learner", address: "elsewhere:1", webURL: "http://elsewhere:2", maintenance: maintenance)
        #expect(status.node == expected && status.members.first == expected && !status.isReady && status.isServing)
        #expect(status.peers.map(\.version) == [nil, nil])

        snapshot.status.membership = nil
        let outside = documents.status(snapshot, versions: [:], isReady: false, isServing: false)
        #expect(outside.node.member == "a" && outside.node.address == testedNode.address && outside.members.isEmpty)
        #expect(outside.cluster == ClusterDocument(name: "test"))
    }

    @Test func theEventsAreThoseOfTheView() {
        let states = [MemberState.up, .down, .up]
        let transitions = (0...1).map { number in
            ClusterHealthView.Transition(
                member: NodeID(3), name: "b", from: states[number], to: states[number + 1], reason: number == 0 ? .closed : nil,
                clusterTime: ClusterTime(milliseconds: 0), wallTime: WallTime(milliseconds: Int64(number) + 1))
        }
        let gap = Unwatched(from: WallTime(milliseconds: 5), to: WallTime(milliseconds: 9))
        var snapshot = snapshot()
        snapshot.view = ClusterHealthView(
            membership: snapshot.status.membership, rows: NodeMap(), clusterTime: nil, wallTime: nil, transitions: transitions,
            unwatched: [gap].compactMap { $0 })
        let events = documents.events(snapshot)
        #expect(
            events.events == [
                .init(member: "b", id: "3", from: "up", to: "down", reason: "closed", at: Timestamp(milliseconds: 1)),
                .init(member: "b", id: "3", from: "down", to: "up", at: Timestamp(milliseconds: 2)),
            ])
        #expect(events.unwatched == [.init(from: Timestamp(milliseconds: 5), to: Timestamp(milliseconds: 9))] && events.targets == nil)
    }

    @Test func aRefusalSaysWhyAndNamesTheLeader() {
        var snapshot = snapshot()
        for (failure, words) in [
            (LeadershipCheckFailure.notLeader, "does not lead"), (.leadershipLost, "stopped leading"), (.noRound, "no health round"),
            (.stale, "too old"), (.timeout, "no majority responded"),
        ] {
            let error = documents.error(failure, snapshot)
            #expect(error.error == failure.rawValue && error.message.contains(words) && error.leader?.member == "a", "\(error)")
        }
        snapshot.status.leader = NodeID(3)
        #expect(documents.error(.notLeader, snapshot).leader == .init(member: "b", id: "3", webURL: "http://b:2"))
        // It has only just been taken in.
        snapshot.status.leader = NodeID(255)
        #expect(documents.leader(snapshot.status) == .init(member: nil, id: "ff", webURL: nil))
        snapshot.status.leader = nil
        #expect(documents.error(.notLeader, snapshot).leader == nil)
        #expect(documents.replicatedView(snapshot, at: testedMoment).leader == nil)
    }

    /// After ten seconds without a leader, there is more to say than that the node has just started.
    @Test func aStartDoesNotLastForEver() {
        var snapshot = snapshot()
        for (second, isStarting) in [(Int64(0), true), (9, true), (11, false), (3_600, false)] {
            let moment = Moment(monotonic: MonotonicInstant(nanoseconds: second * 1_000_000_000), wall: WallTime(milliseconds: 0))
            snapshot.caughtUp = false
            #expect(documents.freshness.isStarting(snapshot, at: moment) == isStarting, "after \(second) s")
            snapshot.caughtUp = true
            #expect(!documents.freshness.isStarting(snapshot, at: moment), "after \(second) s")
        }
    }

    @Test func theStatusHasEachValueInItsPlace() {
        let status = documents.status(snapshot(), versions: [NodeID(1): "1.3"], isReady: true, isServing: false)
        #expect(status.term == 12 && status.commitIndex == 51 && status.appliedIndex == 50 && status.lastLogIndex == 52)
        #expect(status.isReady && !status.isServing && status.startedAt == Timestamp(milliseconds: 1_000))
        #expect(status.role == "leader" && status.leader?.member == "a" && status.failureTolerance == 0)
        #expect(status.version == testedVersion)
        #expect(status.roundAt == Timestamp(milliseconds: 5_000) && status.cluster.name == "test" && status.targets == nil)
        #expect(status.members.map(\.member) == ["a", "b", "c"] && status.members.map(\.role) == ["voter", "voter", "learner"])
        #expect(status.members.map { $0.maintenance?.reason } == [nil, "new disk", nil])
        #expect(
            status.peers == [
                .init(member: "b", id: "3", isLinkUp: false, responds: false),
                .init(member: "c", id: "1", isLinkUp: true, responds: true, version: "1.3", roundTripSeconds: 0.25),
            ])
    }

    /// The round was proposed at second 5. The node started at second 1.
    @Test(arguments: [
        (caughtUp: true, arrived: Int64(2), now: Int64(4), age: 2.0, isStale: false), (true, 2, 6, 4, true), (true, 4, 2, 0, false),
        (false, 5, 6, 2, false), (false, 8, 9, 5, true), (false, 2, 1, 0, false),
        // These arrived before their proposal, so the clock is behind.
        (false, 2, 6, 4, true), (false, 0, 4, 4, true),
    ])
    func aViewGetsOldFromItsArrivalOnAndBeforeTheNodeHasCaughtUpFromItsProposalOn(
        caughtUp: Bool, arrived: Int64, now: Int64, age: Double, isStale: Bool
    ) {
        var snapshot = snapshot()
        snapshot.caughtUp = caughtUp
        snapshot.lastRoundAt = MonotonicInstant(nanoseconds: arrived * 1_000_000_000)
        let moment = Moment(monotonic: MonotonicInstant(nanoseconds: now * 1_000_000_000), wall: WallTime(milliseconds: (now + 1) * 1_000))
        let view = documents.replicatedView(snapshot, at: moment)
        #expect(view.ageSeconds == age && view.isStale == isStale && view.isConfirmed == false)
        #expect(documents.freshness.isStarting(snapshot, at: moment) == !caughtUp)
    }
}
