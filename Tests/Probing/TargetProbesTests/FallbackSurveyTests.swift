import ClusterHealth
import NameResolution
import RaftCore
import Testing

@testable import ProbeRuntime

/// One prober at an interval of 15 s. Address 1 has won the race, and always works.
struct FallbackSurveyTests {
    private struct Site {
        var survey = FallbackSurvey(at: MonotonicInstant(nanoseconds: 0))
        var addresses: [UInt8] = [1, 2]
        /// By address, and at 0 for gzip.
        var problems: [UInt8: TargetProblem] = [:]
        var seconds: Int64 = 0
        var visits: [UInt8] = []

        /// - Returns: each change of the opinion.
        mutating func run(_ span: Int64, every interval: Int64 = 15) -> [Bool?] {
            var opinions: [Bool?] = []
            for _ in 0..<span / interval {
                let now = MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
                let all = addresses.compactMap { NetworkAddress(octets: [10, 0, 0, $0]) }
                let visit = survey.takeVisit(besides: all[0], at: now)
                survey.keep(all, at: now)
                var verdict = ProbeResult(outcome: .success)
                (verdict.ended, verdict.isVisit) = (now, visit != nil)
                survey.record(verdict, of: .address(all[0]), isUp: true)
                if let visit {
                    var (result, key) = (verdict, UInt8(0))
                    if let address = visit.address { key = address.octets[3] }
                    if let problem = problems[key] { result.outcome = .failure(problem) }
                    survey.record(result, of: visit, isUp: true, isVisit: true)
                    visits.append(key)
                }
                survey.conclude(verdict, avoidsGzip: problems[0] != nil)
                if opinions.last != .some(survey.needsFallback) { opinions.append(survey.needsFallback) }
                seconds += interval
            }
            return opinions
        }
    }

    @Test(arguments: [0, 2] as [UInt8], [TargetProblem(status: 503), TargetProblem(.certificate), TargetProblem(reason: "body mismatch")])
    func `a wrong response counts after three visits, and its return is told`(way: UInt8, problem: TargetProblem) {
        var site = Site(addresses: way == 0 ? [1] : [1, 2], problems: [way: problem])
        #expect(site.run(180) == [nil])
        #expect(site.run(15) == [true])
        #expect(site.visits == [way, way, way])
        site.problems = [:]
        #expect(site.run(60).last == false)
        #expect(site.survey.changes.map(\.result.isSuccess) == [false, true])
    }

    @Test(arguments: [TargetProblem.refused, .silent, TargetProblem(.closed)])
    func `an address that does not respond counts for a day after it has worked`(problem: TargetProblem) {
        var site = Site()
        #expect(site.run(120) == [nil, false])
        site.problems = [2: problem]
        #expect(site.run(300) == [nil, true])
        #expect(site.run(85_800, every: 300) == [true])
        #expect(site.run(600) == [true, false])

        var restarted = Site(problems: site.problems)
        #expect(restarted.run(86_400, every: 300) == [nil])
        #expect(restarted.run(120).last == false)
        #expect(restarted.survey.changes.isEmpty)
    }

    @Test func `a standby does not keep the warning about another address`() {
        var site = Site(addresses: [1, 2, 3], problems: [2: .refused, 3: TargetProblem(status: 503)])
        #expect(site.run(300) == [nil, true])
        site.addresses = [1, 2]
        #expect(site.run(15) == [false])
    }

    @Test func `a stream that compression holds back is no failure`() {
        var site = Site(addresses: [1], problems: [0: .silent])
        #expect(site.run(600) == [nil, false])
    }

    @Test func `neither a rolling deployment nor changing addresses warn`() {
        var site = Site(addresses: [1, 2, 3, 4])
        for turn in UInt8(0)..<60 {
            if turn < 30 {
                site.problems = [2 + turn % 3: TargetProblem(status: 503)]
            } else {
                site.addresses = [1, turn / 2, 100 + turn / 2]
            }
            let opinions = site.run(30)
            #expect(!opinions.contains(true))
        }
        #expect(site.survey.needsFallback == false && site.survey.entries.count == 3)
    }

    @Test func `all addresses get their turn, and a long interval keeps ordinary probes`() {
        var site = Site(addresses: [1, 2, 3, 4])
        _ = site.run(8 * 3_600, every: 3_600)
        #expect(site.visits == [2, 3, 4, 2])
    }
}
