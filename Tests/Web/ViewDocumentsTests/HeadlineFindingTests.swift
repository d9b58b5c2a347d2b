import ClusterHealth
import Findings
import NodeReplica
import RaftCore
import StatusDocuments
import Testing
import ViewDocuments

/// The headline and the findings of one view of five voters, a to e, whose IDs are 1 to 5.
@Suite struct HeadlineFindingTests {
    private var rows: NodeMap<MemberRow> = NodeMap()
    private var lost: [(observer: UInt64, member: UInt64)] = []

    init() {
        for (id, name) in zip(UInt64(1)...5, ["a", "b", "c", "d", "e"]) {
            var row: MemberRow = MemberRow(name: name, role: .voter, address: "\(name):1", webURL: "")
            (row.state, row.isUp, row.sinceWall) = (.up, true, WallTime(milliseconds: 1))
            rows[NodeID(id)] = row
        }
    }

    @Test mutating func aFindingIsDroppedOnlyForTheMemberThatTheHeadlineNames() {
        rows[NodeID(2)]?.flapping = true
        rows[NodeID(3)]?.flapping = true
        rows[NodeID(3)]?.state = .degraded
        #expect(shown().titles == ["1 of 5 members is flapping: b.", "1 of 5 members is degraded: c.", "The state of c is flapping."])
    }

    @Test mutating func aLinkShowsAtOnceAndOnlyOnce() {
        lost = [(2, 3), (3, 2)]
        let titles: [String] = ["c cannot reach b at b:1."]
        #expect(shown(afterSeconds: 0).titles == titles && shown(afterSeconds: 0).subjects == [])
        #expect(shown().titles == titles && shown().subjects == ["b,c"])
    }

    @Test mutating func oneLinkDoesNotHideAnother() {
        lost = [(2, 3), (4, 5)]
        // The headline waits a moment after a member's state has changed.
        rows[NodeID(5)]?.sinceWall = testedMoment.wall
        #expect(shown().titles == ["c cannot reach b at b:1.", "The voters d and e cannot reach each other."])
    }

    @Test mutating func neitherBlamesTheLinksOfAMemberThatNobodyHears() {
        lost = [(1, 5), (2, 5), (3, 5), (4, 5)]
        #expect(shown().titles == [] && shown().subjects == [])
    }

    @Test func aMemberThatTheLeaderFindsBehindIsBehindInTheHeadline() {
        #expect(shown([Finding(.memberBehind, of: "b")]).titles == ["1 of 5 members lacks recent data: b."])
    }

    @Test func aMemberIsBehindByEntriesOrByTime() {
        #expect([799, 800, 1_001].map { LogLag.estimated(applied: $0, of: 1_000).isBehind } == [true, false, false])
        #expect(LogLag.measured(.seconds(61)).isBehind && !LogLag.measured(.seconds(60)).isBehind)
    }

    /// The titles of the headline's problems, and the subjects of the findings.
    private func shown(_ detected: [Finding] = [], afterSeconds seconds: UInt64 = 100) -> (titles: [String], subjects: [String?]) {
        let members = rows.map { Membership.Member(id: $0, name: $1.name, role: .voter, address: $1.address, webURL: "") }
        let membership: Membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
        var links: NodeMap<ObserverReport> = NodeMap()
        for observer in members.map(\.id) {
            var report: ObserverReport = ObserverReport(observer: observer)
            for member in members.map(\.id) where member != observer {
                report.observations[member] = lost.contains { $0 == (observer.rawValue, member.rawValue) } ? .lostByRefusal : .reaching
            }
            links[observer] = report
        }
        let view: ClusterHealthView = ClusterHealthView(
            membership: membership, rows: rows, clusterTime: ClusterTime(milliseconds: 1), wallTime: testedMoment.wall, transitions: [],
            links: links)
        let raft: RaftStatus = RaftStatus(
            id: NodeID(1), term: Term(1), role: .leader, leader: NodeID(1), commitIndex: LogIndex(9), lastLogIndex: LogIndex(9),
            firstLogIndex: LogIndex(1), snapshotIndex: .zero, membership: membership, failureTolerance: 1,
            counters: RaftStatus.Counters(), proposalsPending: 0, progress: NodeMap())
        var snapshot = ReplicaSnapshot(status: raft, appliedIndex: LogIndex(9), appliedTerm: Term(1), view: view)
        for member in members { snapshot.peers[member.id] = ReplicaSnapshot.PeerLink(isUp: true) }
        var tracker: FindingTracker = FindingTracker(hold: .seconds(30))
        for time in [0, seconds] { tracker.update(view, own: (NodeID(1), detected), atMilliseconds: time * 1_000) }
        let freshness: ViewFreshness = ViewFreshness(startedAt: testedMoment, staleAfter: .seconds(3), startTimeout: .seconds(10))
        let documents: Documents = Documents(
            own: members[0], clusterName: "test", version: testedVersion, freshness: freshness, explainer: nil)
        var status: StatusDocument = documents.status(snapshot, versions: [:], isReady: true, isServing: true)
        status.conclude(tracker, view: documents.view(snapshot), isStarting: false)
        let first: [String] = status.headline.map { $0.level == "ok" ? [] : [$0.title] } ?? []
        let others: [String] = (status.headline?.others ?? []).filter { $0.level != "ok" }.map(\.title)
        return (first + others, (status.findings ?? []).map(\.subject))
    }
}
