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
        var prefix: [UInt8] = [10, 0, 0]
        var seconds: Int64 = 0
        var visits: [UInt8] = []

        /// - Returns: each change of the opinion.
        mutating func run(_ span: Int64, every interval: Int64 = 15) -> [Bool?] {
            var opinions: [Bool?] = []
            for _ in 0..<span / interval {
                let now = MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
                let all = addresses.compactMap { NetworkAddress(octets: prefix + [$0]) }
                let trial = survey.takeTrial(besides: [Hop(host: nil, address: all[0])], at: now)
                survey.keep(all, of: nil, at: now)
                var verdict = ProbeResult(outcome: .success)
                (verdict.ended, verdict.address) = (now, all[0])
                if let trial {
                    var result = verdict
                    verdict.isTrial = trial.hop.map { all.contains($0.address) } ?? true
                    if verdict.isTrial {
                        let key: UInt8 = trial.hop?.address.octets.last ?? 0
                        result.address = trial.hop?.address
                        if let problem = problems[key] { result.outcome = .failure(problem) }
                        if let hop = trial.hop, let context = survey.context {
                            let site = IPv6Watch.Site(name: context.name, hop: hop)
                            if result.isSuccess { context.ipv6.responded(site, at: now) } else { context.ipv6.fellSilent(hop.address) }
                        }
                        visits.append(key)
                    }
                    survey.record(trial: result, of: trial, verdict: verdict)
                }
                survey.conclude(verdict, avoidsGzip: problems[0] != nil)
                if opinions.last != .some(survey.needsFallback) { opinions.append(survey.needsFallback) }
                seconds += interval
            }
            return opinions
        }
    }

    @Test(arguments: [0, 2] as [UInt8], [TargetProblem(status: 503), TargetProblem(.certificate), TargetProblem(reason: "body mismatch")])
    func `a wrong response counts after three visits, and its return is told`(alternative: UInt8, problem: TargetProblem) {
        var site = Site(addresses: alternative == 0 ? [1] : [1, 2], problems: [alternative: problem])
        #expect(site.run(180) == [nil])
        #expect(site.run(15) == [true])
        #expect(site.visits == [alternative, alternative, alternative])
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
        #expect(site.run(840) == [true])
        #expect(site.run(45).last == false)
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
        #expect(site.survey.needsFallback == false && site.survey.entries.count <= 31)
    }

    @Test(arguments: [(3, 4), (8, 10)] as [(Int, UInt8)], 0..<10 as Range<UInt64>)
    func `a pool that DNS gives in parts warns once`(pool: (given: Int, size: UInt8), seed: UInt64) {
        var site = Site(problems: [pool.size: TargetProblem(status: 503)])
        var random = RandomSource(seed: seed)
        var opinions: [Bool?] = []
        for _ in 0..<240 {
            site.addresses = Array(1...pool.size)
            while site.addresses.count > pool.given {
                site.addresses.remove(at: 1 + Int(random.number(below: UInt64(site.addresses.count - 1))))
            }
            opinions += site.run(15)
        }
        #expect(opinions.dropFirst(60).allSatisfy { $0 == true })
    }

    @Test func `an address in every other answer is visited`() {
        var site = Site(problems: [3: TargetProblem(status: 503), 4: TargetProblem(status: 503)])
        for turn in UInt8(0)..<40 {
            site.addresses = [1, 3 + turn % 2]
            _ = site.run(15)
        }
        #expect(site.survey.entries.count(where: \.isFailing) == 2)
    }

    @Test func `a name that is back to one address has no survey`() {
        var site = Site()
        _ = site.run(120)
        site.addresses = [1]
        _ = site.run(900)
        #expect(site.survey.entries.isEmpty)
    }

    private func site(_ name: String, network: UInt8, _ watch: IPv6Watch) -> Site {
        var site = Site(prefix: [0x20, 1, 0x0D, 0xB8, network] + Array(repeating: 0, count: 10))
        site.survey.context = (name, watch)
        return site
    }

    @Test func `a brief return of IPv6 makes no site warn`() {
        let watch = IPv6Watch()
        var sites = (0..<4).map { site("site-\($0)", network: $0, watch) }
        for minute in 0..<20 {
            for at in sites.indices {
                sites[at].problems = minute < 2 || (minute == 10 && at == 0) ? [:] : [2: .silent]
                let opinions = sites[at].run(60)
                #expect(!opinions.contains(true), "site \(at) in minute \(minute)")
            }
        }
    }

    @Test(arguments: [("a", 1), ("b", 0)] as [(String, UInt8)])
    func `silent sites with one name or one address warn, and the prober is not blamed`(name: String, network: UInt8) {
        let watch = IPv6Watch()
        var sites = [site("a", network: 0, watch), site(name, network: network, watch)]
        for minute in 0..<6 {
            for at in sites.indices {
                sites[at].problems = minute < 2 ? [:] : [2: .silent]
                _ = sites[at].run(60)
            }
        }
        #expect(sites.map(\.survey.needsFallback) == [true, true])
        #expect(!watch.isLost(at: MonotonicInstant(nanoseconds: sites[0].seconds * 1_000_000_000)))
    }

    @Test func `a lost IPv6 stays lost while two sites take turns at the same two addresses`() throws {
        let watch = IPv6Watch()
        let now = MonotonicInstant(nanoseconds: 0)
        var results: [Bool] = []
        for (name, address) in [("a", "2001:db8::1"), ("b", "2001:db8::2"), ("a", "2001:db8::2"), ("b", "2001:db8::1")] {
            let site = IPv6Watch.Site(name: name, hop: Hop(host: nil, address: try #require(NetworkAddress(numeric: address))))
            _ = watch.judgeSilence(of: site, since: now, pause: .seconds(60), hasWarned: false, at: now)
            results.append(watch.isLost(at: now))
        }
        #expect(results == [false, true, true, true])
    }

    @Test func `a name and the host to which it redirects are one site`() throws {
        let watch = IPv6Watch()
        let now = MonotonicInstant(nanoseconds: 0)
        for (name, host, address) in [("bare", "www", "2001:db8::1"), ("www", nil, "2001:db8::2")] {
            let site = IPv6Watch.Site(name: name, hop: Hop(host: host, address: try #require(NetworkAddress(numeric: address))))
            #expect(watch.judgeSilence(of: site, since: now, pause: .seconds(60), hasWarned: false, at: now) == .target)
        }
    }

    @Test func `a site that is down and redirects to ever new names has a bounded survey`() {
        var survey = FallbackSurvey(at: MonotonicInstant(nanoseconds: 0))
        let addresses = [1, 2].compactMap { NetworkAddress(octets: [10, 0, 0, $0]) }
        var verdict = ProbeResult(outcome: .failure(TargetProblem(status: 503)))
        for number in 0..<200 {
            verdict.redirectedRoute = [Hop(host: nil, address: addresses[0]), Hop(host: "host-\(number)", address: addresses[0])]
            survey.keep(addresses, of: "host-\(number)", at: verdict.ended)
            survey.conclude(verdict, avoidsGzip: false)
        }
        #expect(survey.entries.count < 100)
    }

    @Test(arguments: [1, 2, 3]) func `silence over IPv6 is the prober's only while no other name responds`(silent: Int) {
        let watch: IPv6Watch = IPv6Watch()
        var sites: [Site] = (0..<3).map { site("site-\($0)", network: $0, watch) }
        /// - Returns: the sites that have raised the warning.
        func run(minutes: Int) -> [Int] {
            var raised: [Int] = []
            for _ in 0..<4 * minutes { raised += sites.indices.filter { sites[$0].run(15) == [true] } }
            return sites.indices.filter(raised.contains)
        }
        var isLost: Bool { watch.isLost(at: MonotonicInstant(nanoseconds: sites[0].seconds * 1_000_000_000)) }
        #expect(run(minutes: 2).isEmpty)
        for position in 0..<silent { sites[position].problems = [2: .silent] }
        #expect(run(minutes: 30) == (silent == 3 ? [] : Array(0..<silent)))
        #expect(isLost == (silent == 3))
        for position in 1..<3 { sites[position].problems = [:] }
        _ = run(minutes: 1)
        #expect(run(minutes: 4) == [0])
        #expect(!isLost)
    }

    @Test func `silence over IPv6 warns after ten minutes if the other names are no longer probed`() {
        let watch: IPv6Watch = IPv6Watch()
        var sites: [Site] = (0..<2).map { site("site-\($0)", network: $0, watch) }
        for at in sites.indices { _ = sites[at].run(120) }
        sites[0].problems = [2: .silent]
        #expect(sites[0].run(600) == [nil])
        #expect(sites[0].run(120).last == true)
    }

    @Test func `a failure counts against the last address that the successful run has avoided`() {
        func result(_ outcome: ProbeResult.Outcome, _ route: [(String?, UInt8)]) -> ProbeResult {
            var result: ProbeResult = ProbeResult(outcome: outcome)
            result.redirectedRoute = route.compactMap { host, last in
                NetworkAddress(octets: [10, 0, 0, last]).map { Hop(host: host, address: $0) }
            }
            return result
        }
        let cases: [(route: [(String?, UInt8)], blamed: [UInt8])] = [
            ([(nil, 2)], [2]), ([(nil, 2), ("www", 4)], [4]), ([(nil, 2), ("www", 3)], [2]), ([(nil, 2), ("old", 9)], [2]),
            ([(nil, 1), ("www", 3)], []),
        ]
        for (route, blamed) in cases {
            let hops: [Hop] = result(.failure(.silent), route).judgedHops(beside: result(.success, [(nil, 1), ("www", 3)]))
            #expect(hops.map { $0.address.octets[3] } == blamed)
        }
    }

    @Test func `all addresses get their turn, and a long interval keeps ordinary probes`() {
        var site = Site(addresses: [1, 2, 3, 4])
        _ = site.run(8 * 3_600, every: 3_600)
        #expect(site.visits == [2, 3, 4, 2])
    }
}
