import ClusterHealth
import EventRecord
import Findings
import NodeReplica
import RaftCore
import StatusDocuments
import Testing
import ViewDocuments

@testable import Alerting
@testable import ExporterNode
@testable import OperatorCommands

/// Every outlet of `a` tells the same about `c`. `test_standing.py` does so with real nodes, and with the status page in a browser.
@Suite struct MemberStandingTests {
    enum Condition: CaseIterable {
        case healthy, dead, frozen, flapping, joining, unpromoted, healing

        var responds: Bool { self != .dead && self != .frozen }
        var isDown: Bool { !responds || self == .flapping }
        var isVoter: Bool { self != .joining && self != .unpromoted }
        var keepsUp: Bool { self == .healthy || self == .flapping }
    }

    @Test(arguments: Condition.allCases, [3, 5]) func withAQuorum(condition: Condition, nodes: Int) throws {
        let scene: Scene = Scene(condition, nodes: nodes)
        let tolerance: Int = nodes / 2 - (condition.keepsUp ? 0 : 1)
        let text: String = scene.text
        #expect(scene.standing.tolerance == tolerance && scene.standing["c"]?.counts == condition.keepsUp)
        let figures: [String] =
            tolerance == 0 ? ["o failure tolerance"] : ["\(tolerance) more voter", "\(tolerance) of them may fail"]
        #expect(figures.contains { text.contains($0) }, "\(text)")
        #expect(scene.stop("b").canStop == (tolerance > 0) && scene.stop("c").canStop)
        #expect(scene.stop("b").message.contains("c does not respond") == (tolerance == 0 && !condition.responds))
        #expect(text.contains("is down: c.") == condition.isDown && text.contains("No alert yet") == condition.isDown)
        #expect(text.contains("c 250 µs") == condition.responds && scene.unresponsive == (condition.responds ? [] : ["c"]))
        #expect(text.contains("members promote c") == (condition == .unpromoted && nodes == 3))
        #expect((scene.status.headline?.level == "ok") == (condition == .healthy || nodes == 5 && condition.looksWell))
        #expect(scene.timeline == [] && scene.standing.viewWithContacts == scene.view)

        var rules: AlertRules = AlertRules(scene.sender)
        rules.evaluate(ViewReading(scene.snapshot.view), standing: scene.standing)
        let alert: String? = rules.firing.first { $0.name == .nodeDown }?.annotations["description"]
        #expect((alert != nil) == condition.isDown)
        guard let alert else { return }
        #expect(alert.contains(tolerance == 0 ? "tolerance is 0" : "\(tolerance) more voter"))
        #expect(alert.contains("systemctl restart") == !condition.responds)
    }

    /// So many others are killed that a majority lacks one voter. A healing voter responds, and makes it wait for one.
    @Test(arguments: Condition.allCases, [3, 5]) func withoutAQuorum(condition: Condition, nodes: Int) {
        let helps: Bool = condition.responds && condition.isVoter
        let killed: [String] = nodes == 3 ? ["b"] : helps ? ["b", "d", "e"] : ["d", "e"]
        let scene: Scene = Scene(condition, nodes: nodes, killed: killed)
        let missing: [String] = (killed + (condition.responds ? [] : ["c"])).sorted()
        // As with split votes.
        let reachesMajority: Bool = nodes == 3 && helps
        let cause: String =
            condition == .healing
            ? "the store of c went back, and cannot heal without \(Words.list(missing))"
            : reachesMajority ? "a reaches enough members" : "a does not reach \(Words.list(missing))"
        let text: String = scene.text
        #expect(scene.status.headline?.title.hasSuffix(cause + ".") == true, "\(text)")
        #expect(scene.unresponsive == missing && scene.timeline == (reachesMajority ? [] : missing))
        #expect(scene.status.headline?.concerns.filter { $0.level == "critical" }.map(\.member) == missing)
        #expect(text.contains("c 250 µs") == condition.responds)
        for claim in ["NAT", "No alert yet", "promote", "may fail"] { #expect(!text.contains(claim), "\(text)") }
        #expect(scene.view.members.allSatisfy { $0.page?.text == nil } && scene.standing.members.allSatisfy { $0.verdict == nil })
        #expect(scene.stop("c").reason == .noQuorum)
        #expect(scene.standing.viewWithContacts.members.filter { $0.contact != "responds" }.map(\.member) == missing)

        let alert: Alert = scene.sender.noLeader(
            unreached: scene.standing.unreached.map(\.name), reachesMajority: scene.standing.shortfall == 0, healing: scene.status.healing,
            canRead: true)
        #expect(alert.annotations["description"].contains("a does not reach \(Words.list(missing))."))
        #expect(alert.annotations["summary"].contains("no majority") == (!reachesMajority && condition != .healing))
    }

    @Test func theAlertDoesNotAdviseRestartingANodeThatRunsOnAnEmptiedDisk() throws {
        var scene: Scene = Scene(.dead, nodes: 3)
        scene.emptied = [NodeID(3)]
        var rules: AlertRules = AlertRules(scene.sender)
        rules.evaluate(ViewReading(scene.snapshot.view), standing: scene.standing)
        let alert: Alert = try #require(rules.firing.first { $0.name == .nodeDown })
        let description: String = alert.annotations["description"]
        #expect(description.contains("its disk is mounted.\nOnly if the store is gone, run `quorum-exporter members remove c`"))
        #expect(!description.contains("systemctl"))
    }

    @Test func aFrozenMemberStaysSilentWhileTheObserverWithdrawsItsOpinion() {
        var scene: Scene = Scene(.frozen, nodes: 5, killed: ["d", "e"])
        scene.snapshot.observations[NodeID(3)] = .noOpinion
        #expect(scene.unresponsive == ["c", "d", "e"] && scene.timeline == scene.unresponsive)
    }
}

extension MemberStandingTests.Condition {
    /// Beside a leader, a voter whose store went back is up, and only lowers the tolerance.
    fileprivate var looksWell: Bool { self == .unpromoted || self == .healing }
}

/// The state of node `a`, and its outlets. It leads, unless some members were killed after its last round.
private struct Scene {
    var snapshot: ReplicaSnapshot
    var sender: AlertSender = AlertSender(clusterName: "test", clusterID: "1f", member: "a", url: "")
    var emptied: [NodeID] = []
    private let documents: Documents
    private let now: Moment

    private static let subject: NodeID = NodeID(3)

    init(_ condition: MemberStandingTests.Condition, nodes: Int, killed: [String] = []) {
        let members: [Membership.Member] = zip(UInt64(1)..., "abcde".prefix(nodes)).map { id, name in
            Membership.Member(
                id: NodeID(id), name: "\(name)", role: name != "c" || condition.isVoter ? .voter : .learner, address: "\(name):1",
                webURL: "")
        }
        let membership: Membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
        let leads: Bool = killed.isEmpty
        let lagging: [NodeID] = condition.isVoter && !condition.keepsUp ? [Self.subject] : []
        let reach: QuorumReach = QuorumReach(voters: membership.voters, faults: VoterFaults(lagging: lagging))
        let gone: [NodeID] = members.filter { killed.contains($0.name) }.map(\.id)
        let raft: RaftStatus = RaftStatus(
            id: NodeID(1), term: Term(1), role: leads ? .leader : .follower, leader: leads ? NodeID(1) : nil, commitIndex: LogIndex(9),
            lastLogIndex: LogIndex(9), firstLogIndex: LogIndex(1), snapshotIndex: .zero, membership: membership,
            failureTolerance: leads ? reach.tolerance : nil, counters: RaftStatus.Counters(), proposalsPending: 0, progress: NodeMap(),
            healing: condition == .healing && !leads ? HealingStatus(healing: [Self.subject], awaited: gone, newest: NodeID(1)) : nil)
        let start: Moment = Moment(monotonic: MonotonicInstant(nanoseconds: 0), wall: WallTime(milliseconds: 0))
        snapshot = ReplicaSnapshot(
            status: raft, appliedIndex: LogIndex(9), appliedTerm: Term(1), view: Self.view(of: membership, condition), caughtUp: true,
            lastRoundAt: start.monotonic)
        snapshot.tolerance = leads ? FailureTolerance(ofQuorum: reach.tolerance, faults: reach.faults) : nil
        for id in members.dropFirst().map(\.id) {
            let own: MemberStandingTests.Condition = gone.contains(id) ? .dead : id == Self.subject ? condition : .healthy
            snapshot.peers[id] = ReplicaSnapshot.PeerLink(isUp: own != .dead, roundTrip: .microseconds(250))
            snapshot.observations[id] = own.responds ? .reaching : .lostBySilence
        }
        now = Moment(monotonic: start.monotonic + .seconds(leads ? 1 : 60), wall: start.wall)
        documents = Documents(
            own: members[0], clusterName: "test", version: "1",
            freshness: ViewFreshness(startedAt: start, staleAfter: .seconds(3), startTimeout: .seconds(10)), explainer: nil)
        sender.isImmediate = true
    }

    var standing: ClusterStanding { documents.standing(snapshot, emptied: emptied, at: now) }
    var view: ViewDocument { documents.replicatedView(snapshot, at: now) }

    var status: StatusDocument {
        var status: StatusDocument = documents.status(snapshot, versions: [:], isReady: true, isServing: snapshot.status.leader != nil)
        // A frozen process does not dial again.
        if snapshot.peers[Self.subject]?.isUp == true, snapshot.observations[Self.subject] != .reaching {
            status.peers[1].lacksInbound = true
        }
        status.conclude(FindingTracker(hold: .seconds(30)), view: view, isStarting: false)
        return status
    }

    /// What `status` prints.
    var text: String {
        ClusterText(status: status, view: view, colour: TextColour(isOn: false), nowMilliseconds: 0).summary.joined(separator: "\n")
    }

    var unresponsive: [String] { status.peers.filter { $0.responds != true }.map(\.member) }

    /// The members that it calls not reached.
    var timeline: [String] {
        var missing: MissingVoters = MissingVoters()
        return (missing.events(of: snapshot, standing: standing, at: 0) + missing.due(at: 60_000)).flatMap(\.subjects)
    }

    func stop(_ member: String) -> StopVerdict { StopCheck(status: status, view: view).verdict(on: member) }

    /// After a round in which all were up, one in which a member that is down was lost, and one with its present contacts.
    private static func view(of membership: Membership, _ condition: MemberStandingTests.Condition) -> ClusterHealthView {
        var view: ClusterHealthView = ClusterHealthView()
        view.apply(membership)
        for (time, isLost) in [(1_000, false), (2_000, condition.isDown), (3_000, !condition.responds)] {
            var round: HealthRound = HealthRound(
                clusterTime: ClusterTime(milliseconds: UInt64(time)), wallTime: WallTime(milliseconds: Int64(time)), ruleVersion: 0,
                settings: VerdictSettings())
            round.outages = OutageRound(holds: PageHolds())
            for id in membership.members.map(\.id) where id != subject || !isLost && condition != .joining {
                var report: ObserverReport = ObserverReport(observer: id)
                for other in membership.members {
                    report.observations[other.id] = other.id == subject && isLost ? .lostBySilence : .reaching
                }
                round.reports[id] = report
                round.samples[id] = HealthSample(measuredAt: round.wallTime, version: "1")
            }
            round.decisions = VerdictRule.decide(
                view: view, clusterTime: round.clusterTime, settings: round.settings, reports: round.reports, samples: round.samples)
            if condition == .flapping, time > 1_000 { round.decisions[subject] = .init(state: .down, downReason: .silent, flapping: true) }
            _ = view.apply(round)
        }
        return view
    }
}
