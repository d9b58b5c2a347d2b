import RaftCore
import Testing

@testable import ClusterHealth

@Suite struct TargetVerdictRuleTests {
    @Test func targetsAreUpOnceTwoProbersReachThem() {
        var cluster = TargetSetFixture(targets: 3)
        #expect(cluster.isUp("t1") == nil)
        cluster.report(0)
        #expect(cluster.decide().isEmpty)
        cluster.report(1)
        #expect(cluster.decide() == ["t1", "t2", "t3"])
        #expect(cluster.isUp("t1") == true)
        #expect(cluster.decide().isEmpty)
    }

    @Test func oneProberThatHasLostATargetDecidesNothing() {
        var cluster = TargetSetFixture(targets: 3)
        cluster.reportAll()
        cluster.decide()
        cluster.report(0, [cluster.lost("t2")])
        #expect(cluster.decide().isEmpty)
        cluster.report(1, [cluster.lost("t2", .silent, silence: 160)])
        #expect(cluster.decide() == ["t2"])
        let row = cluster.view.targetSet.rows[1]
        #expect(row.isUp == false)
        // An answer tells more than silence.
        #expect(row.problem == .refused)
        #expect(row.timesDown == 1)
    }

    @Test func reportsOfThousandsOfFailuresShareOneLookThatLaterOnesDoNotPutOff() {
        var cluster: TargetSetFixture = TargetSetFixture(targets: 4_000)
        cluster.reportAll()
        cluster.decide()
        cluster.decide()
        let failures: [TargetException] = cluster.view.targetSet.rows.map {
            TargetException(target: $0.id, stage: .lost, problem: .refused, silenceTenths: 75)
        }
        var verdicts: [Int] = []
        for _ in 0..<4 {
            cluster.reportAll(failures)
            verdicts.append(cluster.decide().count)
            cluster.pass(seconds: 0.04)
        }
        #expect(verdicts == [0, 0, 0, 4_000])
    }

    @Test func aTargetIsUpAgainOnceAMajorityReachesIt() {
        var cluster = TargetSetFixture(targets: 3)
        cluster.reportAll()
        cluster.decide()
        cluster.reportAll([cluster.lost("t1")])
        #expect(cluster.decide() == ["t1"])
        cluster.pass(seconds: 1)
        cluster.report(0)
        #expect(cluster.decide().isEmpty)
        cluster.report(2)
        #expect(cluster.decide() == ["t1"])
        #expect(cluster.isUp("t1") == true)
        #expect(cluster.view.targetSet.rows[0].timesUp == 2)
    }

    @Test func aProberThatIsNotFitHasNoVoice() {
        var cluster = TargetSetFixture(targets: 3)
        cluster.reportAll()
        cluster.decide()
        cluster.report(0, [cluster.lost("t1")])
        cluster.report(1, isFit: false, [cluster.lost("t1"), cluster.lost("t2"), cluster.lost("t3")])
        #expect(cluster.decide().isEmpty)
        // Two probers are left, and both have to agree.
        cluster.report(2, [cluster.lost("t1")])
        #expect(cluster.decide() == ["t1"])
    }

    @Test func aReportThatIsTooOldHasNoVoice() {
        var cluster = TargetSetFixture(targets: 1)
        cluster.reportAll()
        cluster.decide()
        cluster.report(0, [cluster.lost("t1")])
        cluster.pass(seconds: 3.1)
        cluster.report(1, [cluster.lost("t1")])
        cluster.report(2)
        #expect(cluster.decide().isEmpty)
        #expect(cluster.isUp("t1") == true)
    }

    @Test func aProberThatDoesNotKnowATargetYetSaysNothingOfIt() {
        var cluster = TargetSetFixture(targets: 1)
        cluster.reportAll()
        cluster.decide()
        let known = cluster.view.targetSet.lastID
        cluster.put(TargetSetFixture.list(2), from: "a")
        for prober in 0...2 {
            let report = TargetReport(observer: cluster.voters[prober], isFit: true, knownThrough: known)
            cluster.planner.received(report, at: cluster.now)
        }
        #expect(cluster.decide().isEmpty)
        #expect(cluster.isUp("t2") == nil)
    }

    @Test func targetsThatDieTogetherGoDownInOneRound() {
        var cluster = TargetSetFixture(targets: 20)
        cluster.reportAll()
        cluster.decide()
        cluster.reportAll([cluster.lost("t1"), cluster.failing("t2"), cluster.failing("t3")])
        #expect(cluster.decide().isEmpty)
        cluster.reportAll([cluster.lost("t1"), cluster.lost("t2"), cluster.failing("t3")])
        #expect(cluster.decide().isEmpty)
        cluster.reportAll([cluster.lost("t1"), cluster.lost("t2"), cluster.lost("t3")])
        #expect(cluster.decide() == ["t1", "t2", "t3"])
        #expect(cluster.view.targetSet.events.last?.names == ["t1", "t2", "t3"])
        #expect(cluster.view.targetSet.events.last?.count == 3)
        #expect(cluster.view.targetSet.events.last?.labels == [Target.Label(name: "rack", value: "r0")])
    }

    @Test func aTargetThatAlwaysFailsHoldsOthersUpForALimitedTime() {
        var cluster = TargetSetFixture(targets: 20)
        cluster.reportAll()
        cluster.decide()
        let longest = TargetSetFixture.longestSilenceTenths
        cluster.reportAll([cluster.lost("t1", silence: longest - 10), cluster.failing("t3")])
        #expect(cluster.decide().isEmpty)
        #expect(cluster.planner.nextDue == cluster.now + .seconds(1))
        cluster.pass(seconds: 1)
        #expect(cluster.decide() == ["t1"])
    }

    /// A prober that has had no way to a rack for long would otherwise have the rack's death told server by server.
    @Test func theWaitCountsTheSilenceThatAMajorityShares() {
        var cluster = TargetSetFixture(targets: 20)
        cluster.reportAll()
        cluster.decide()
        cluster.report(0, [cluster.lost("t1", silence: 36_000), cluster.lost("t3", silence: 36_000)])
        cluster.report(1, [cluster.lost("t1", silence: 75), cluster.failing("t3")])
        #expect(cluster.decide().isEmpty)
        cluster.report(1, [cluster.lost("t1", silence: 80), cluster.lost("t3", silence: 75)])
        #expect(cluster.decide() == ["t1", "t3"])
    }

    @Test func aNewLeaderDoesNotStartTheWaitAnew() {
        var cluster = TargetSetFixture(targets: 20)
        cluster.reportAll()
        cluster.decide()
        cluster.planner = TargetVerdictPlanner(leadingSince: cluster.now)
        cluster.reportAll([cluster.lost("t1", silence: TargetSetFixture.longestSilenceTenths), cluster.failing("t3")])
        #expect(cluster.decide() == ["t1"])
    }

    @Test func aTargetThatFailsNowAndThenHoldsNobodyUp() {
        var cluster = TargetSetFixture(targets: 20)
        cluster.reportAll()
        cluster.decide()
        let wavering = TargetException(target: cluster.id("t3"), stage: .wavering)
        cluster.reportAll([cluster.lost("t1"), wavering])
        #expect(cluster.decide() == ["t1"])
    }

    @Test func recoveriesDoNotWaitForOthers() {
        var cluster = TargetSetFixture(targets: 20)
        cluster.reportAll([cluster.lost("t2")])
        cluster.decide()
        cluster.reportAll([cluster.lost("t1"), cluster.failing("t3")])
        #expect(cluster.decide() == ["t2"])
        #expect(cluster.isUp("t1") == true)
    }

    @Test func targetsThatReturnOneAfterAnotherAreOneEventAndOneRoundASecond() {
        var cluster = TargetSetFixture(targets: 5)
        cluster.reportAll()
        cluster.decide()
        cluster.pass(seconds: 11)
        cluster.reportAll(["t1", "t2", "t3"].map { cluster.lost($0) })
        cluster.decide()
        let before = cluster.view.targetSet.events.count
        // Their incident closes.
        cluster.pass(seconds: 61)
        cluster.reportAll(["t2", "t3"].map { cluster.lost($0) })
        #expect(cluster.decide() == ["t1"])
        cluster.pass(seconds: 0.4)
        cluster.reportAll([cluster.lost("t3")])
        #expect(cluster.decide().isEmpty)
        #expect(cluster.planner.nextDue == cluster.now + .milliseconds(600))
        // A death does not wait, and takes the others with it.
        cluster.reportAll([cluster.lost("t3"), cluster.lost("t4")])
        #expect(cluster.decide() == ["t2", "t4"])
        cluster.pass(seconds: 1)
        cluster.reportAll()
        #expect(cluster.decide() == ["t3", "t4"])
        #expect(cluster.view.targetSet.events.dropFirst(before).map(\.kind) == [.up, .down, .up])
        #expect(cluster.view.targetSet.events.last?.names == ["t2", "t3", "t4"])
    }

    @Test func theStatesAreUnknownAfterALongTimeWithTooFewFitProbers() {
        var cluster = TargetSetFixture(targets: 3)
        cluster.reportAll()
        cluster.decide()
        for _ in 0..<15 {
            cluster.report(0, [cluster.lost("t1"), cluster.lost("t2"), cluster.lost("t3")])
            cluster.report(1, isFit: false)
            cluster.report(2, isFit: false)
            cluster.decide()
            #expect(!cluster.view.targetSet.isBlind)
            cluster.pass(seconds: 1)
        }
        cluster.report(0)
        cluster.report(1, isFit: false)
        cluster.decide()
        #expect(cluster.view.targetSet.isBlind)
        #expect(cluster.view.targetSet.events.last?.kind == .blind)
        // Underneath, nothing has changed.
        #expect(cluster.isUp("t1") == true)
        cluster.report(2)
        cluster.decide()
        #expect(!cluster.view.targetSet.isBlind)
    }

    @Test func theStatesAreUnknownAlsoWhenMostProbersSendNoReports() {
        var cluster = TargetSetFixture(targets: 3)
        cluster.reportAll()
        cluster.decide()
        cluster.planner = TargetVerdictPlanner(leadingSince: cluster.now)
        for second in 0...19 {
            cluster.report(0)
            cluster.decide()
            // Three seconds in which the others may still be heard, and three intervals.
            #expect(cluster.view.targetSet.isBlind == (second >= 18), "after \(second) s")
            cluster.pass(seconds: 1)
        }
    }

    @Test func theOnlyProberOfAClusterOfOneDecides() {
        var cluster = TargetSetFixture(voters: 1, targets: 2)
        cluster.report(0, [cluster.lost("t2")])
        #expect(cluster.decide() == ["t1", "t2"])
        #expect(cluster.isUp("t1") == true)
        #expect(cluster.isUp("t2") == false)
    }

    @Test(arguments: [(1, 1, 1), (1, 3, 2), (2, 3, 2), (3, 3, 2), (3, 5, 2), (4, 5, 3), (5, 5, 3), (7, 7, 4)])
    func aStrictMajorityOfTheFitProbersDecidesAndAtLeastTwo(fit: Int, voters: Int, needed: Int) {
        #expect(ProberSet(names: nil, in: TargetSetFixture(voters: voters, targets: 1).view.membership).needed(voting: fit) == needed)
    }

    @Test func aVerdictWithoutEnoughEvidenceIsADivergence() {
        var cluster = TargetSetFixture(targets: 1)
        let id = cluster.id("t1")
        let tooFew = TargetSetRound(fit: 0b111, verdicts: [TargetVerdict(target: id, problem: .refused, probers: 0b001)])
        #expect(cluster.apply(tooFew).divergence != nil)
        let unfit = TargetSetRound(fit: 0b001, verdicts: [TargetVerdict(target: id, problem: .refused, probers: 0b110)])
        #expect(cluster.apply(unfit).divergence != nil)
        let sound = TargetSetRound(fit: 0b111, verdicts: [TargetVerdict(target: id, problem: .refused, probers: 0b101)])
        #expect(cluster.apply(sound).divergence == nil)
    }
}
