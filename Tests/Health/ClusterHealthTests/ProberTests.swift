import ClusterHealth
import HealthFixtures
import ProbeScheduling
import RaftCore
import Testing

/// One prober's schedule, and when it can judge.
@Suite struct ProberTests {
    private func seconds(_ instant: MonotonicInstant) -> Double { Double(instant.nanoseconds) / 1e9 }

    /// How many probes began in each tenth of the interval.
    private func tenths(_ world: ProbedWorld, from start: Double, to end: Double) -> [Int] {
        var counts = [Int](repeating: 0, count: 10)
        for probe in world.begun where (start..<end).contains(seconds(probe.at)) {
            counts[Int(seconds(probe.at).truncatingRemainder(dividingBy: 5) * 2) % 10] += 1
        }
        return counts
    }

    @Test func probesAreSpreadEvenlyOverTheInterval() {
        var world = ProbedWorld(count: 1_000)
        world.run(seconds: 50)
        #expect((9_999...10_001).contains(world.begun.count))
        #expect(tenths(world, from: 0, to: 50).allSatisfy { (990...1_010).contains($0) })
        #expect(world.report.isFit && world.report.exceptions.isEmpty && world.report.knownThrough == TargetID(1_000))
        #expect(world.report.opinions?.runs.count == 1, "the report is short")
    }

    @Test func probersAskEachTargetOneAfterAnother() {
        var first: [Double] = []
        for turn in 0..<3 {
            var world = ProbedWorld(count: 30, turn: turn, of: 3)
            // Each prober has started at another time.
            world.wallOffset += Int64(turn) * 777
            world.watch(count: 30, turn: turn, of: 3)
            world.run(seconds: 60)
            let last = world.begun.last { $0.target == TargetID(7) }
            first.append((seconds(last?.at ?? .never) + Double(turn) * 0.777).truncatingRemainder(dividingBy: 5))
        }
        for (one, other) in [(0, 1), (1, 2), (2, 0)] {
            let distance = (first[other] - first[one] + 5).truncatingRemainder(dividingBy: 5)
            #expect(abs(distance - 5.0 / 3) < 0.01, "\(first)")
        }
    }

    @Test(arguments: [-3_600_000, -2_500, -700, 1_250, 2_499, 86_400_123] as [Int64])
    func aWallClockThatJumpsNeitherStopsNorBunchesProbes(jump: Int64) {
        var world = ProbedWorld(count: 1_000)
        world.run(seconds: 20)
        world.wallOffset += jump
        for _ in 0..<20 {
            let before = world.begun.count
            world.run(seconds: 5)
            #expect((850...1_150).contains(world.begun.count - before))
        }
        #expect(tenths(world, from: 20, to: 60).allSatisfy { $0 <= 1_600 })
        #expect(tenths(world, from: 70, to: 120).allSatisfy { (950...1_050).contains($0) }, "each target is back at its slot")
        #expect(world.report.isFit)
        #expect(world.prober.lateProbes == 0)
    }

    @Test func aServerThatDiesIsLostAfterItsSecondFailure() {
        var world = ProbedWorld(count: 20)
        world.run(seconds: 20)
        let died = world.now
        world.answer = { target, _ in target == TargetID(7) ? (.silent, 1_250) : (nil, 1) }
        var stages: [TargetException.Stage?] = []
        world.run(seconds: 20) { world in
            if stages.last != .some(world.stage(7)) { stages.append(world.stage(7)) }
            return true
        }
        #expect(stages == [nil, .failing, .lost])
        let probes = world.begun.filter { $0.target == TargetID(7) && $0.at > died }.map { seconds($0.at) }
        #expect(abs(probes[1] - probes[0] - 2.5) < 0.001, "the second one is half an interval after the first one began")
        #expect(abs(probes[2] - probes[0] - 5) < 0.001 && abs(probes[3] - probes[0] - 10) < 0.001, "then the rhythm goes on")
        let silence = world.report.exceptions.first?.silenceTenths ?? 0
        #expect((200...250).contains(silence))
    }

    @Test func aServerThatRestartsIsBackAfterTwoAnswers() {
        var world = ProbedWorld(count: 20)
        world.answer = { target, at in
            target == TargetID(7) && (20..<80).contains(at.nanoseconds / 1_000_000_000) ? (.refused, 1) : (nil, 1)
        }
        world.run(seconds: 80)
        #expect(world.stage(7) == .lost)
        #expect(world.report.exceptions.first?.problem == .refused)
        let revision = world.prober.revision
        world.run(seconds: 20) { $0.stage(7) != nil }
        let answers = world.begun.filter { $0.target == TargetID(7) && seconds($0.at) >= 80 }.map { seconds($0.at) }
        #expect(answers.count == 2 && abs(answers[1] - answers[0] - 2.5) < 0.001)
        #expect(world.prober.revision == revision + 1)
    }

    @Test func aProberCannotJudgeBeforeItHasProbedAllTargets() {
        var world = ProbedWorld(count: 100)
        #expect(!world.report.isFit)
        world.run(seconds: 4.9)
        #expect(!world.report.isFit)
        world.run(seconds: 0.2)
        #expect(world.report.isFit)
        // Another target on the list does not take the sight of the others.
        world.watch(count: 101)
        #expect(world.report.isFit && world.stage(101) == .unprobed)
        world.run(seconds: 5.1)
        #expect(world.report.exceptions.isEmpty)
    }

    @Test func aProberThatCannotJudgeYetSaysSoOnceAndNamesNoTarget() {
        var world = ProbedWorld(count: 1_000)
        let revision = world.prober.revision
        world.run(seconds: 4.9) { world in
            #expect(!world.report.isFit && world.report.exceptions.isEmpty)
            return true
        }
        #expect(world.prober.revision == revision, "a thousand first answers are no thousand reports")
    }

    @Test func aProberThatStoodStillBeginsAnew() {
        var world = ProbedWorld(count: 100)
        world.answer = { _, _ in (nil, 400) }
        world.run(seconds: 20)
        #expect(world.report.isFit)
        world.freeze(seconds: 30)
        #expect(!world.report.isFit, "before anything else has run")
        let woke = seconds(world.now)
        world.run(seconds: 4.8) { world in
            #expect(!world.report.isFit && !world.report.exceptions.contains { $0.stage == .lost || $0.stage == .failing })
            return true
        }
        world.run(seconds: 6)
        #expect(world.report.isFit && world.report.exceptions.isEmpty)
        #expect(tenths(world, from: woke, to: woke + 5).allSatisfy { $0 <= 14 }, "what was missed is not probed all at once")
    }

    @Test func aProberThatReachesAlmostNothingReportsProvisionally() {
        var world = ProbedWorld(count: 100)
        world.run(seconds: 20)
        world.answer = { target, _ in target.rawValue <= 9 ? (nil, 1) : (.silent, 1_250) }
        world.run(seconds: 10)
        #expect(!world.report.isFit && world.report.isProvisional && world.report.exceptions.count == 91)
        // Sight is back. No target is called lost because of the time without it.
        world.answer = { _, _ in (nil, 1) }
        world.run(seconds: 20) { world in
            #expect(!world.report.isFit || world.report.exceptions.isEmpty)
            return true
        }
        #expect(world.report.isFit)
    }

    @Test func serversThatRefuseAreSeen() {
        var world = ProbedWorld(count: 100)
        world.answer = { _, _ in (.refused, 1) }
        world.run(seconds: 20)
        #expect(world.report.isFit && world.report.exceptions.count { $0.stage == .lost } == 100)
    }

    @Test func aProberWithFewTargetsMayLoseThemAll() {
        var world = ProbedWorld(count: 9)
        world.answer = { _, _ in (.silent, 1_250) }
        world.run(seconds: 20)
        #expect(world.report.isFit && world.report.exceptions.count { $0.stage == .lost } == 9)
    }

    @Test func aLackOfDescriptorsSaysNothingAboutTargets() {
        var world = ProbedWorld(count: 20)
        world.run(seconds: 20)
        let soon = world.now.moved(byNanoseconds: 1_000_000_000)
        let targets = world.prober.takeDue(at: soon, wall: world.wall)
        #expect(!targets.isEmpty)
        for target in targets { world.prober.endedWithoutResult(target, isShortage: true, at: soon) }
        #expect(!world.report.isFit && world.report.isProvisional)
        #expect(world.report.exceptions == targets.sorted().map { TargetException(target: $0, stage: .unprobed) })
        world.run(seconds: 12)
        #expect(world.report.isFit && world.report.exceptions.isEmpty)
    }

    @Test func aProbeThatIsNotPermittedGivesNoOpinion() {
        var prober = Prober(timing: .standard, startedAt: MonotonicInstant(nanoseconds: 0))
        let wall = WallTime(milliseconds: 0)
        prober.watch([TargetID(3)], knownThrough: TargetID(3), turn: 0, of: 1, at: MonotonicInstant(nanoseconds: 0), wall: wall)
        for second in 0..<20 {
            let now = MonotonicInstant(nanoseconds: Int64(second) * 1_000_000_000)
            for target in prober.takeDue(at: now, wall: wall) { prober.endedWithoutResult(target, at: now) }
        }
        let report = prober.report(observer: Fixture.a, at: MonotonicInstant(nanoseconds: 19_000_000_000))
        #expect(report.isFit && report.exceptions == [TargetException(target: TargetID(3), stage: .unprobed, silenceTenths: 190)])
    }

    /// An administrator permits echo requests, or installs certificates of authorities, while the program runs.
    @Test func aServerIsJudgedAsSoonAsItsProbesArePermitted() {
        var world = ProbedWorld(count: 20)
        world.isPermitted = { target, at in target != TargetID(7) || at.nanoseconds >= 30_000_000_000 }
        world.run(seconds: 30)
        #expect(world.report.isFit && world.report.exceptions.count == 1 && world.stage(7) == .unprobed)
        let attempts = world.begun.filter { $0.target == TargetID(7) }.map { seconds($0.at) }
        #expect(attempts.count == 6 && zip(attempts, attempts.dropFirst()).allSatisfy { abs($1 - $0 - 5) < 0.001 }, "\(attempts)")
        world.run(seconds: 5)
        #expect(world.report.isFit && world.report.exceptions.isEmpty)
        world.answer = { target, _ in target == TargetID(7) ? (.refused, 1) : (nil, 1) }
        world.run(seconds: 10)
        #expect(world.stage(7) == .lost)
    }

    @Test func probesThatDoNotFitAreLateAndNotLost() {
        var prober = Prober(timing: .standard, startedAt: MonotonicInstant(nanoseconds: 0), maximumAtOnce: 10)
        let ids = (1...100).map { TargetID($0) }
        let wall = WallTime(milliseconds: 0)
        prober.watch(ids, knownThrough: TargetID(100), turn: 0, of: 1, at: MonotonicInstant(nanoseconds: 0), wall: wall)
        let now = MonotonicInstant(nanoseconds: 2_000_000_000)
        #expect(prober.takeDue(at: now, wall: wall).count == 10)
        #expect(prober.takeDue(at: now, wall: wall).isEmpty && prober.nextDue > now)
        prober.ended(TargetID(1), nil, at: now)
        #expect(prober.takeDue(at: now, wall: wall).count == 1)
        #expect(prober.overruns == 0)
        #expect(prober.takeDue(at: now + .seconds(3), wall: wall).isEmpty && prober.overruns == 1)
    }

    @Test func theLongestListMayHangAllAtOnce() {
        let start = MonotonicInstant(nanoseconds: 0)
        var prober = Prober(timing: .standard, startedAt: start)
        let ids = (1...20_000).map { TargetID($0) }
        prober.watch(ids, knownThrough: TargetID(20_000), turn: 0, of: 1, at: start, wall: WallTime(milliseconds: 0))
        var begun = 0
        for time in stride(from: Int64(0), to: 9_500, by: 10) {
            begun += prober.takeDue(at: start + .milliseconds(time), wall: WallTime(milliseconds: time)).count
        }
        #expect(begun == TargetList.maximumTargets && prober.overruns == 0)
    }
}
