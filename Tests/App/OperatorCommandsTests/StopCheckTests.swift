import CommandFixtures
import StatusDocuments
import Testing

@testable import OperatorCommands

/// a leads the voters, and l is a learner.
@Suite struct StopCheckTests {
    private struct Cluster {
        var voters: [String] = ["a", "b", "c"]
        var asked: String = "a"
        var leader: String? = "a"
        /// The members to which the asked node has no connection.
        var unreached: [String] = []
        var down: [String] = []
        var isStale: Bool = false
        var tolerance: Int = 1
        /// Nil until the leader's first heartbeat.
        var lagging: [String]? = []
        var brokenLinks: [[String]] = []
        var isolated: [String] = []
        var targets: Int = 1

        var reasons: [StopVerdict.Reason] { voters.map { verdict(on: $0).reason } }

        func verdict(on name: String) -> StopVerdict {
            let names: [String] = voters + ["l"]
            var shown: StatusDocument = status(asked, leader: leader)
            shown.members = names.map { MemberDocument(member: $0, id: $0, role: $0 == "l" ? "learner" : "voter", address: "", webURL: "") }
            shown.peers = names.filter { $0 != asked }.map { PeerDocument(member: $0, id: $0, isLinkUp: !unreached.contains($0)) }
            var told: ToleranceDocument = ToleranceDocument(quorum: tolerance)
            told.lagging = lagging
            told.brokenLinks = brokenLinks
            shown.tolerance = lagging == nil ? nil : told
            var seen: ViewDocument = view(leader: "a", names.map { member($0, state: down.contains($0) ? "down" : "up") })
            seen.isStale = isStale
            seen.members[voters.count].role = "learner"
            for position in names.indices where isolated.contains(names[position]) { seen.members[position].proberTrouble = "isolated" }
            shown.targets = TargetsSummaryDocument(counts: TargetCountsDocument(up: targets))
            for from in voters where !down.contains(from) {
                for to in voters where to != from {
                    let isUp: Bool = !down.contains(to) && !brokenLinks.contains([from, to].sorted())
                    seen.links.append(LinkDocument(from: from, to: to, isUp: isUp))
                }
            }
            return StopCheck(status: shown, view: seen).verdict(on: name)
        }
    }

    private let all: [StopVerdict.Reason] = [.quorumHolds, .quorumHolds, .quorumHolds]
    private let onlyC: [StopVerdict.Reason] = [.needed, .needed, .quorumHolds]

    @Test func `a stop that leaves too few probers is allowed with a warning`() {
        func warned(_ cluster: Cluster) -> [String] { (cluster.voters + ["l"]).filter { cluster.verdict(on: $0).warning != nil } }
        let cluster: Cluster = Cluster(isolated: ["c"])
        #expect(cluster.reasons == all && warned(cluster) == ["a", "b"])
        #expect(cluster.verdict(on: "b").warning?.hasSuffix("prober c is isolated") == true)
        for quiet in [Cluster(), Cluster(isolated: ["c"], targets: 0), Cluster(voters: ["a", "b", "c", "d", "e"], isolated: ["c", "d"])] {
            #expect(warned(quiet) == [])
        }
    }

    @Test(arguments: [false, true]) func `only a voter that does not keep up can stop`(isNewLeader: Bool) {
        #expect(Cluster(lagging: isNewLeader ? nil : []).reasons == all)
        let cluster: Cluster = Cluster(down: ["c"], tolerance: 0, lagging: isNewLeader ? nil : ["c"])
        #expect(cluster.reasons == onlyC && cluster.verdict(on: "l").canStop)
        #expect(cluster.verdict(on: "b").message == "b cannot stop safely: the quorum needs it, because c does not keep up")
    }

    @Test(arguments: ["a", "b"], [false, true]) func `either end of a broken link can stop`(asked: String, isNewLeader: Bool) {
        let cluster: Cluster = Cluster(
            asked: asked, unreached: asked == "b" ? ["c"] : [], tolerance: isNewLeader ? 1 : 0, lagging: isNewLeader ? nil : [],
            brokenLinks: [["b", "c"]])
        #expect(cluster.reasons == [.needed, .quorumHolds, .quorumHolds])
        #expect(cluster.verdict(on: "a").message.hasSuffix("because b and c cannot reach each other"))
    }

    @Test func `a voter notices an exit before the leader does`() { #expect(Cluster(asked: "b", unreached: ["c"]).reasons == onlyC) }

    @Test func `a learner blames no voter for its own link`() { #expect(Cluster(asked: "l", unreached: ["b"]).reasons == all) }

    @Test func `a stale view under a new leader is no permission`() {
        #expect(Cluster(isStale: true, lagging: nil).verdict(on: "b").reason == .needed)
    }

    @Test func `other refusals have their own reasons`() {
        #expect(Cluster(voters: ["a", "b"], tolerance: 0).reasons == [.tooFewVoters, .tooFewVoters])
        #expect(Cluster(leader: nil).verdict(on: "b").reason == .noQuorum)
        #expect(Cluster(isStale: true, tolerance: 0, lagging: ["b", "c"]).verdict(on: "b").reason == .noQuorum)
        #expect(Cluster().verdict(on: "x").reason == .noSuchMember)
    }
}
