import ProbeScheduling
import RaftCore
import Testing

@testable import ClusterHealth

/// Targets with the label `quorum_probers`.
@Suite struct NamedProbersTests {
    // MARK: The label

    @Test func orderBlanksAndRepetitionsDoNotCount() {
        var random: RandomSource = RandomSource(seed: 47)
        let pieces: [String] = ["a", "b", "é", ",", ",", " ", "\t"]
        for _ in 0..<500 {
            let value: String = (0..<random.next() % 9).map { _ in pieces[Int(random.next() % 7)] }.joined()
            let words: [String] = value.split(separator: ",").map { word in
                String(word.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
            }
            let expected: [String] = Set(words).subtracting([""]).sorted()
            #expect(Target.proberNames(in: value) == (expected.isEmpty ? nil : expected), "\(value)")
        }
    }

    @Test(arguments: [
        ("m1", 1, 1), ("m1,m1", 1, 1), ("m1,x", 1, 2), ("x", 0, 1), ("m1,m2", 2, 2), ("m1,m2,m3,m4", 4, 3), ("m1,m2,x,y", 2, 2),
    ])
    func moreThanHalfDecideAndOneOnlyIfItIsTheOnlyName(label: String, voters: Int, needed: Int) {
        let set: ProberSet = TargetSetFixture(voters: 5, list: Sites.list([("p", 1, label)])).view.probers(ofTargetAt: 0)
        #expect(set.voters.count == voters && set.needed(voting: voters) == needed && !set.isAll)
    }

    @Test func aLabelThatNamesEveryVoterIsTheSetOfAll() {
        let view: ClusterHealthView = TargetSetFixture(voters: 3, list: Sites.list([("p", 2, "m3,m2,m1"), ("w", 2, nil)])).view
        #expect(view.targetSet.proberSets(in: view.membership).map(\.positions) == [[0, 1, 2, 3]])
    }

    // MARK: Verdicts

    @Test func onlyNamedProbersProbeAndDecide() {
        var sites: Sites = Sites(voters: 4, [("p", 2, "m1,m2"), ("q", 2, "m3")])
        #expect((1...4).map(sites.probed) == [["p"], ["p"], ["q"], []] && sites.states("") == [.up])
        sites.dead = ["p1", "q1"]
        sites.cuts = [(1, "p2")]
        sites.run(seconds: 30)
        #expect(["p1", "p2", "q1", "q2"].map(sites.states) == [[.down], [.up], [.down], [.up]])
        #expect(sites.leader.view.targetSet.warnings.probers.isEmpty, "m4 has nothing to probe, and is ready")
    }

    @Test func aVerdictByAnotherVoterIsADivergence() {
        var cluster: TargetSetFixture = TargetSetFixture(voters: 4, list: Sites.list([("p", 1, "m1,m2,m3")]))
        func diverges(probers: UInt8, abstaining: UInt8 = 0) -> Bool {
            let verdict: TargetVerdict = TargetVerdict(target: TargetID(1), problem: .refused, probers: probers, abstaining: abstaining)
            return cluster.apply(TargetSetRound(fit: 0b1111, verdicts: [verdict])).divergence != nil
        }
        let found: [Bool] = [diverges(probers: 0b0011), diverges(probers: 0b1001), diverges(probers: 0b0011, abstaining: 0b0001)]
        #expect(found == [false, true, true])
    }

    @Test func theProbersOfASetTakeTurns() throws {
        let sites: Sites = Sites([("p", 7, "m2"), ("q", 4, "m2,m3"), ("r", 3, "m3")])
        let times: [Int64] = try [1, 2].map { number in
            try #require(sites.probers[number].begun.last { $0.target == sites.leader.id("q3") }).at.nanoseconds
        }
        #expect(abs(times[0] - times[1]) == 2_500_000_000)
    }

    @Test func aSingleProberRaisesAWarningAndOneOfTwoDoesNot() {
        var cluster: TargetSetFixture = TargetSetFixture(voters: 3, list: Sites.list([("p", 1, "m1"), ("q", 1, "m1,m2"), ("r", 1, "m2")]))
        for voter in cluster.voters {
            var report: TargetReport = TargetReport(observer: voter, isFit: true, knownThrough: TargetID(3))
            report.opinions = WarningOpinions()
            report.opinions?.append(WarningOpinion(raises: voter == NodeID(2) ? [] : .certificate), of: TargetID(1))
            cluster.planner.received(report, at: cluster.now)
        }
        #expect(cluster.plan()?.warnings?.targets.map(\.target) == [cluster.id("p1")])
    }

    // MARK: Isolation

    @Test func privateTargetsDoNotHideALostUplink() {
        var sites: Sites = Sites([("p", 12, "m1,m2"), ("w", 4, nil)])
        sites.cuts = [(1, "w"), (2, "w")]
        sites.run(seconds: 40)
        #expect(sites.states("w") == [.unknown] && sites.probers.map(\.prober.isIsolated) == [true, true, false])
        sites.cuts = []
        sites.run(seconds: 20)
        #expect(sites.states("") == [.up] && sites.everShown[.down] == nil && sites.everShown[.unknown] == ["w"])
    }

    @Test func aSetTooSmallToShowALostUplinkGoesByTheTargetsOfAllVoters() {
        var sites: Sites = Sites(voters: 5, [("p", 1, "m1,m2,m3"), ("w", 8, nil)])
        sites.cuts = [(1, ""), (2, "")]
        sites.run(seconds: 40)
        sites.cuts = []
        sites.run(seconds: 20)
        #expect(sites.everShown[.down] == nil)
        sites.cuts = [(1, "p"), (2, "p")]
        sites.run(seconds: 30)
        #expect(sites.states("p") == [.down])
    }

    @Test func aDeadPrivateNetworkSilencesNoVoteOnOtherTargets() {
        var sites: Sites = Sites([("p", 30, "m1,m2"), ("q", 30, "m3"), ("w", 2, nil)])
        sites.dead = ["p"]
        sites.run(seconds: 15)
        #expect(sites.states("p") == [.down] && sites.probers.allSatisfy { !$0.prober.isIsolated && $0.report.isFit })
        sites.dead.append("w1")
        sites.run(seconds: 12)
        #expect(sites.states("w1") == [.down])
        sites.dead = ["w1"]
        for _ in 0..<30 {
            sites.run(seconds: 0.5)
            #expect(sites.probers[0].stage(sites.leader.id("w1").rawValue) == .lost, "it begins anew only in the private network")
        }
        #expect(sites.states("p") == [.up] && sites.everShown[.unknown] == nil)
    }

    @Test func aProberAbstainsInOneSetAndVotesInAnother() {
        var sites: Sites = Sites(voters: 5, [("p", 4, "m1,m2,m3,m4"), ("w", 4, nil)])
        sites.cuts = [(1, "p"), (2, "p1"), (3, "p1")]
        sites.run(seconds: 30)
        #expect(sites.states("p1") == [.down] && sites.states("p2") == [.up], "two of the three that vote")
        #expect(sites.leader.view.targetSet.warnings.probers.nodes == [NodeID(1)])
    }

    // MARK: Too few probers

    @Test func targetsWithTooFewProbersAreUnknownAndNoOthers() {
        var sites: Sites = Sites([("p", 3, "m2,m3"), ("q", 3, "m3"), ("r", 3, "m1"), ("w", 3, nil)])
        sites.dead = ["q1"]
        sites.run(seconds: 15)
        sites.stopped = [3]
        sites.run(seconds: 17)
        #expect(sites.everShown[.unknown] == nil, "a restart is no loss")
        sites.run(seconds: 2)
        #expect(sites.states("p") == [.unknown] && sites.states("q") == [.unknown] && !sites.leader.view.targetSet.isBlind)
        sites.stopped = []
        sites.run(seconds: 2)
        #expect(sites.everShown[.unknown] == ["p", "q"] && sites.states("q") == [.up, .down] && sites.states("p") == [.up])
        #expect(sites.leader.view.targetSet.rows.allSatisfy { $0.timesUp == 1 })
    }

    @Test(arguments: ["nobody", "m1,nobody"])
    func aNameThatIsNoVoterIsAnAbsentProber(label: String) {
        var sites: Sites = Sites([("p", 1, "m1"), ("w", 1, nil)])
        sites.edit([("p", 1, label), ("w", 1, nil)])
        sites.run(seconds: 17)
        #expect(sites.states("p") == [.unknown] && sites.states("w") == [.up])
        #expect(sites.leader.view.proberCoverage.filter(\.isLacking).map(\.lost) == [["nobody"]])
    }

    @Test func allTargetsAreUnknownOnlyWhileEverySetLacksProbers() {
        var sites: Sites = Sites(voters: 5, [("p", 1, "m4"), ("q", 1, "m5")])
        sites.stopped = [4, 5]
        sites.run(seconds: 20)
        #expect(sites.leader.view.targetSet.isBlind)
        sites.leader.planner = TargetVerdictPlanner(leadingSince: sites.leader.now, lastView: sites.leader.now)
        sites.stopped = [5]
        sites.run(seconds: 0.5)
        #expect(sites.states("p") == [.up] && sites.states("q") == [.unknown])
    }

    @Test func aNewLeaderHearsAMajorityOfASetFirst() {
        var cluster: TargetSetFixture = TargetSetFixture(voters: 7, list: Sites.list([("p", 1, "m1,m2,m5,m6,m7")]))
        for expected in [[], [], ["p1"]] {
            for prober in 0..<4 { cluster.report(prober, [cluster.lost("p1")]) }
            let decided: [String] = cluster.decide()
            #expect(decided == expected)
            cluster.pass(seconds: 1.5)
        }
    }

    // MARK: Edits

    @Test func anEditKeepsTheRowAndTheMaintenance() throws {
        var sites: Sites = Sites([("p", 2, nil)])
        sites.dead = ["p1"]
        sites.run(seconds: 15)
        try sites.leader.change(.maintain(["p2"], Membership.Maintenance(endMilliseconds: 1 << 40, reason: "")))
        let before: TargetSet = sites.leader.view.targetSet
        for label in ["m1", "m2,m3", nil] {
            sites.edit([("p", 2, label)])
            sites.run(seconds: 20)
            #expect(sites.leader.view.targetSet.rows == before.rows && sites.leader.view.targetSet.maintained == before.maintained)
        }
        #expect(sites.states("p1") == [.down] && sites.everShown[.unknown] == nil)
    }

    @Test func aNewlyNamedProberHasNoVoteUntilItHasProbed() {
        var sites: Sites = Sites([("p", 1, "m1"), ("w", 1, nil)])
        sites.dead = ["p"]
        sites.run(seconds: 15)
        sites.lagging = [2]
        sites.edit([("p", 1, "m2"), ("w", 1, nil)])
        sites.run(seconds: 14)
        #expect(sites.states("p") == [.down], "its report has no exception for a target that it does not probe")
        sites.run(seconds: 3)
        #expect(sites.states("p") == [.unknown])
        sites.lagging = []
        sites.tellProbers()
        sites.run(seconds: 12)
        #expect(sites.states("p") == [.down] && sites.leader.view.targetSet.rows[0].timesUp == 1)
    }
}
