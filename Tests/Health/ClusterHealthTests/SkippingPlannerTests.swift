import RaftCore
import Testing

@testable import ClusterHealth

/// The planners that skip what cannot have changed get the same random reports and views as a full pass, and must agree at every step.
@Suite struct SkippingPlannerTests {
    @Test(arguments: 1...12 as ClosedRange<UInt64>) func `skipping changes no verdict, warning, note or extra probe`(seed: UInt64) throws {
        var world = World(seed: seed)
        var skipping = TargetVerdictPlanner(leadingSince: world.now)
        var thorough = skipping
        thorough.skipsSettled = false
        var outages = OutagePlanner()
        var probes = ExtraProbePlanner()
        var verdicts = 0
        for step in 0..<600 {
            let command = try world.advance()
            for report in world.reports() {
                skipping.received(report, at: world.now)
                thorough.received(report, at: world.now)
            }
            let view = world.view
            let planned = skipping.plan(view, time: world.time, at: world.now)
            let expected = thorough.plan(view, time: world.time, at: world.now)
            try #require(planned == expected, "step \(step)")
            try #require(skipping.tolerance == thorough.tolerance && skipping.nextDue == thorough.nextDue, "step \(step)")
            verdicts += planned?.verdicts.count ?? 0

            let reports = command == nil ? skipping.agedReports(at: world.now) : []
            let outlines = command == nil ? skipping.outlines(at: world.now) : []
            let round = outages.plan(after: view, holds: world.holds, reports: reports, outlines: outlines, at: world.time)
            try #require(round == OutageRound(after: view, holds: world.holds, reports: reports, at: world.time), "step \(step)")

            world.commit(command ?? planned, round)
            skipping.targetSetChanged(at: world.now)
            thorough.targetSetChanged(at: world.now)
            let extra = probes.plan(world.view, holds: world.holds)
            try #require(extra == ExtraProbes(of: world.view, holds: world.holds), "step \(step)")
        }
        #expect(verdicts > 20)
    }

    @Test func `a report that differs only in a time can prove a target independent of its parent`() throws {
        let child = Target(name: "host", address: "host:22", labels: [Target.Label(name: Dependencies.label, value: "gateway")])
        var cluster = TargetSetFixture(voters: 3, list: TargetList([Target(name: "gateway", address: "gateway:22"), child]))
        cluster.level = FeatureLevel.own
        func report(_ silences: [(name: String, tenths: UInt32)]) {
            cluster.reportAll(silences.map { cluster.lost($0.name, silence: $0.tenths) })
        }
        report([("gateway", 1_000)])
        cluster.decide()
        cluster.pass(seconds: 100)
        report([("gateway", 2_000), ("host", 2_000)])
        #expect(cluster.decide() == ["host"])
        // The responses end the inquiry, which would have the target examined in any case.
        var round = HealthRound(
            clusterTime: try #require(cluster.view.clusterTime), wallTime: try #require(cluster.view.wallTime), ruleVersion: 0,
            settings: VerdictSettings())
        round.outages = OutageRound(holds: PageHolds())
        round.outages?.responded = [cluster.id("host")]
        _ = cluster.view.apply(round)
        #expect(cluster.view.outage(ofTargetAt: 1)?.awaitsProbes == false)
        var planner = OutagePlanner()
        func independent(afterSilence tenths: UInt32) -> [TargetID] {
            report([("gateway", 2_000), ("host", tenths)])
            let reports = cluster.planner.agedReports(at: cluster.now)
            let outlines = cluster.planner.outlines(at: cluster.now)
            return planner.plan(after: cluster.view, holds: PageHolds(), reports: reports, outlines: outlines, at: round.clusterTime)
                .independent
        }
        #expect(independent(afterSilence: 2_000).isEmpty)
        #expect(independent(afterSilence: 100) == [cluster.id("host")])
    }

    @Test func `a steady outage leaves no target to judge`() {
        var cluster = TargetSetFixture(targets: 30)
        let lost = ["t1", "t2", "t3"].map { cluster.lost($0, silence: 1_000) }
        cluster.reportAll(lost)
        cluster.decide()
        func unsettled(_ exceptions: [TargetException]) -> [String] {
            let targetSet = cluster.view.targetSet
            let sorted = exceptions.sorted { $0.target < $1.target }
            let report = TargetReport(observer: cluster.voters[0], isFit: true, knownThrough: targetSet.lastID, exceptions: sorted)
            let sets = targetSet.proberSets(in: cluster.view.membership)
            let survey = ReportSurvey.of(report.outline, targetSet, sets: sets, timing: .standard, known: [])
            return survey.shares.flatMap(\.unsettled).map { targetSet.targets[$0].name }
        }
        #expect(unsettled(lost).isEmpty)
        #expect(unsettled(lost.dropFirst() + [cluster.failing("t7")]) == ["t1", "t7"])
    }

    @Test func `merging keeps each element once`() {
        #expect([1, 3, 5].merging([0, 3, 4, 9]) == [0, 1, 3, 4, 5, 9])
        #expect([].merging([2]) == [2] && [2].merging([]) == [2])
    }

    /// Twelve targets, whose probers change their minds rarely, so that most steps change nothing but the time.
    private struct World {
        private(set) var view = ClusterHealthView()
        private(set) var holds = PageHolds()
        private var random: RandomSource
        private var milliseconds: UInt64 = 1_000
        private var probers: [Prober]

        private struct Prober {
            var results = [Result](repeating: Result(), count: 12)
            var interval = 5
            var isSilent = false
            var isReady = true
            /// Whether the prober does not know the newest target yet, and skips the oldest one.
            var lags = false
        }

        private struct Result {
            var stage: TargetException.Stage?
            var problem = TargetProblem.silent
            var since: UInt64 = 0
            var recoveredAt: UInt64?
            var isFromMaintenance = false
            var opinion = WarningOpinion(clears: .all)
        }

        init(seed: UInt64) {
            random = RandomSource(seed: seed)
            probers = [Prober](repeating: Prober(), count: seed.isMultiple(of: 4) ? 5 : 3)
            seat(voters: probers.count)
        }

        var now: MonotonicInstant { MonotonicInstant(nanoseconds: Int64(milliseconds) * 1_000_000) }
        var time: ClusterTime { ClusterTime(milliseconds: milliseconds) }
        private var wall: WallTime { WallTime(milliseconds: Int64(milliseconds)) }

        private mutating func roll(_ count: Int) -> Int { Int(random.number(below: UInt64(count))) }

        private mutating func seat(voters: Int) {
            let members = probers.indices.map { number in
                Membership.Member(
                    id: NodeID(UInt64(number + 1)), name: "m\(number)", role: number < voters ? .voter : .learner, address: "", webURL: "")
            }
            view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
        }

        private mutating func list() -> TargetList {
            TargetList(
                (0..<12).map { number in
                    var labels: [Target.Label] = []
                    if number > 0, roll(3) > 0 { labels.append(.init(name: Dependencies.label, value: "t\(10 + roll(min(number, 3)))")) }
                    if roll(6) == 0 { labels.append(.init(name: Target.probersLabel, value: ["m0", "m0,m1", "m1,m2"][roll(3)])) }
                    var target = Target(name: "t\(10 + number)", address: "h\(number):\(roll(20) == 0 ? 80 : 22)", labels: labels)
                    target.intervalMilliseconds = [0, 0, 1_000, 60_000][roll(4)]
                    return target
                })
        }

        /// Lets time pass, and perhaps changes something. Returns the change of an operator's command.
        mutating func advance() throws -> TargetSetRound? {
            milliseconds += [250, 1_000, 1_000, 1_000, 2_500, 9_000][roll(6)]
            let prober = roll(probers.count)
            let target = roll(12)
            let some = roll(3) == 0 ? [prober] : Array(probers.indices)
            let problem = [TargetProblem.silent, .refused, TargetProblem(status: 503)][roll(3)]
            let failure = Result(stage: .lost, problem: problem, since: milliseconds - min(milliseconds, UInt64(roll(20_000))))
            let stage = TargetException.Stage.allCases[roll(4)]
            let opinion = WarningOpinion(raises: TargetWarnings(rawValue: 1 << UInt8(roll(7))), clears: roll(3) == 0 ? [] : .all)
            var command: TargetSetCommand?
            switch view.targetSet.rows.isEmpty ? 0 : roll(300) {
            case 0: command = .apply(list(), at: "m")
            case 1..<4:
                let end = milliseconds + UInt64(roll(100_000))
                command = .maintain(["t\(10 + target)"], Membership.Maintenance(endMilliseconds: end, reason: ""))
            case 4..<20: for number in some { probers[number].results[target] = failure }
            case 20..<36: for number in some { probers[number].results[target] = Result() }
            case 36..<42: for number in some { probers[number].results[target].stage = stage }
            case 42..<52: for number in some { probers[number].results[target].opinion = opinion }
            case 52..<58: for number in some { probers[number].results[target].recoveredAt = milliseconds }
            case 58..<61: for number in some { probers[number].results[target].isFromMaintenance.toggle() }
            case 61: for number in some { probers[number].results = [Result](repeating: failure, count: 12) }
            case 62: probers[prober].isSilent = true
            case 63: probers[prober].isReady = false
            case 64: probers[prober].lags = true
            case 65: probers[prober].interval = 1 + roll(30)
            case 66..<72: probers = probers.map { Prober(results: $0.results, interval: $0.interval) }
            case 72: holds = PageHolds(usual: .seconds(roll(60)))
            case 73, 74: seat(voters: probers.count - roll(2))
            default: break
            }
            guard let command, let change = try view.targetSet.change(for: command, members: view.membership, at: time, wallTime: wall)
            else { return nil }
            var part = TargetSetRound(change: change)
            part.requiredLevel = FeatureLevel.probers
            return part
        }

        mutating func reports() -> [TargetReport] {
            let responses = roll(10) == 0 ? view.wantedProbes : []
            // One prober is late now and then, so that the reports differ in age.
            let late = roll(3 * probers.count)
            return probers.indices.filter { !probers[$0].isSilent && $0 != late }.map { report(of: $0, responses: responses) }
        }

        private func report(of number: Int, responses: [WantedProbe]) -> TargetReport {
            let prober = probers[number]
            let targetSet = view.targetSet
            let known = TargetID(targetSet.lastID.rawValue - min(targetSet.lastID.rawValue, prober.lags ? 1 : 0))
            var report = TargetReport(observer: NodeID(UInt64(number + 1)), isFit: prober.isReady, knownThrough: known)
            guard prober.isReady else { return report }
            var opinions = WarningOpinions()
            for (position, row) in targetSet.rows.enumerated() where row.id <= known {
                guard targetSet.isProbed(at: position, by: "m\(number)"), !(prober.lags && position == 0) else {
                    report.skipped.append(row.id)
                    continue
                }
                let result = prober.results[(Int(targetSet.targets[position].name.dropFirst()) ?? 10) - 10]
                opinions.append(result.opinion, of: row.id)
                guard let stage = result.stage else { continue }
                let silence = UInt32((milliseconds - result.since) / 100)
                var exception = TargetException(target: row.id, stage: stage, problem: result.problem, silenceTenths: silence)
                // A recovery starts anew every 20 s, as that of a target that keeps failing does.
                exception.recoveryTenths = result.recoveredAt.map { Int32((milliseconds - $0) / 100 % 200) }
                exception.isFromMaintenance = result.isFromMaintenance
                report.exceptions.append(exception)
            }
            report.opinions = opinions
            report.responses = responses
            report.timing = ProberTiming(interval: .seconds(prober.interval), timeout: nil, modules: [])
            return report
        }

        mutating func commit(_ part: TargetSetRound?, _ outages: OutageRound) {
            var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
            round.targetSet = part
            round.outages = outages
            _ = view.apply(round)
        }
    }
}
