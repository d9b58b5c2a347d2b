import Testing

@testable import NameResolution

/// Fewer queries can cost freshness, and freshness can cost queries. So each situation checks both, with one name and with fifty.
///
/// `check_names.py` has the same situations on real nodes, and those with mDNS and Docker. `bench_names.py` measures them there.
struct NameTableTests {
    struct Situation: Sendable, CustomTestStringConvertible {
        let testDescription: String
        /// The records of each name before and during the outage, by search domain.
        var healthy: [String: [String]] = ["lan": ["127.0.0.2"]]
        var failing: [String: [String]] = ["lan": ["127.0.0.9"]]
        var prepare: @Sendable (SimulatedNames) -> Void = { _ in }
        /// Of each probe from 5 s after the outage has begun.
        var succeeds: Bool = false
        /// The most queries of fifty names, in the outage's first minute and in each later one.
        var limits: (first: Int, later: Int) = (1_000, 850)
        /// Within how many seconds fifty names see their repair. One name sees it at its next probe.
        var repairSeconds: Int64 = 5
    }

    static let table: [Situation] = [
        Situation(testDescription: "the service refuses"),
        Situation(testDescription: "the host times out", prepare: { $0.failureTakes = 1_250 }),
        Situation(testDescription: "the route is gone", failing: ["lan": ["127.0.0.2"]], prepare: { $0.hasRoutes = false }),
        Situation(testDescription: "the name vanishes", failing: [:], limits: (1_000, 600), repairSeconds: 10),
        // Such a name needs two queries for each probe also while it is healthy.
        Situation(
            testDescription: "one family vanishes", healthy: ["lan": ["127.0.0.2", "::9"]], failing: ["lan": ["::9"]],
            limits: (1_600, 1_400)),
        // Each probe asks in both domains, and the first lookup is a whole search too.
        Situation(
            testDescription: "a later domain takes over", healthy: ["a.test": ["127.0.0.2"], "lan": ["127.0.0.9"]],
            limits: (1_650, 1_400)),
        Situation(testDescription: "the name server fails", prepare: { $0.fault = .serverFailure }, succeeds: true, limits: (500, 300)),
    ]

    @Test(arguments: table, [1, 50]) func anOutageIsSeenByTheNextProbeAndCostsFewQueries(situation: Situation, count: Int) {
        let (names, hosts) = start(count, with: situation.healthy)
        fail(hosts, of: names, in: situation)
        var queries: [Int] = [names.pass(seconds: 5)]
        #expect(names.results(of: hosts) == hosts.map { _ in situation.succeeds })
        queries[0] += names.pass(seconds: 55)
        queries += (1..<12).map { _ in names.pass(seconds: 60) }
        #expect(names.results(of: hosts) == hosts.map { _ in situation.succeeds })
        // A single name gets a whole search for each probe.
        let limits: (first: Int, later: Int) = count == 1 ? (90, 80) : situation.limits
        #expect(queries[0] <= limits.first && queries.dropFirst().allSatisfy { $0 <= limits.later }, "\(queries)")
    }

    @Test(arguments: table, [1, 50]) func aRepairWithinTheHoldIsSeenAtOnce(situation: Situation, count: Int) {
        for seconds: Int64 in [8, 21, 100, 280] {
            let (names, hosts) = start(count, with: situation.healthy)
            fail(hosts, of: names, in: situation)
            names.pass(seconds: seconds)
            (names.fault, names.hasRoutes) = (nil, true)
            serve(situation.healthy, for: hosts, on: names)
            names.pass(seconds: count == 1 ? 5 : situation.repairSeconds)
            #expect(names.results(of: hosts) == hosts.map { _ in true }, "after \(seconds) s")
        }
    }

    /// Only a whole search finds a record that the name has never had.
    @Test(arguments: [["a.test": ["127.0.0.2"], "lan": ["127.0.0.9"]], ["lan": ["127.0.0.9", "::2"]]], [0, 50])
    func aNewRecordIsSeenByTheNextProbeBesideNamesThatHaveLongBeenDead(records: [String: [String]], dead: Int) {
        let (names, hosts) = start(dead + 1, with: ["lan": ["127.0.0.2"]])
        let own: [String] = [hosts[0]]
        serve(["lan": ["127.0.0.9"]], for: Array(hosts.dropFirst()), on: names)
        names.pass(seconds: 600)
        serve(["lan": ["127.0.0.9"]], for: own, on: names)
        names.pass(seconds: 20)
        #expect(names.results(of: own) == [false])
        serve(records, for: own, on: names)
        names.pass(seconds: 5)
        #expect(names.results(of: own) == [true])
    }

    /// The searches before the verdicts use up the budget, so an early repair is found by the searches before the pages.
    @Test(arguments: [["a.test": ["127.0.0.2"]], ["lan": ["::2"]]], [[:], ["lan": ["127.0.0.9"]]])
    func fiftyNamesThatGetNewRecordsDuringTheirOutageAreFoundTogether(records: [String: [String]], failing: [String: [String]]) {
        for seconds: Int64 in [8, 14, 21, 100] {
            let (names, hosts) = start(50, with: ["lan": ["127.0.0.2"]])
            serve(failing, for: hosts, on: names)
            names.pass(seconds: seconds)
            serve(failing.merging(records, uniquingKeysWith: +), for: hosts, on: names)
            names.pass(seconds: max(30 - seconds, 15))
            #expect(names.results(of: hosts).count { $0 == true } == 50, "after \(seconds) s")
        }
    }

    @Test(arguments: [["a.test": ["127.0.0.2"]], ["lan": ["::2"]], ["lan": ["127.0.0.2"]]], [[:], ["lan": ["127.0.0.9"]]])
    func aFewRepairsAmongAHundredFailuresAreSeenBeforeThePage(records: [String: [String]], failing: [String: [String]]) {
        for hold: Int64 in [30, 120, 300] {
            let (names, hosts) = start(100, with: ["lan": ["127.0.0.2"]])
            let repaired: [String] = [hosts[3], hosts[41], hosts[97]]
            names.holdSeconds = hold
            serve(failing, for: hosts, on: names)
            names.pass(seconds: hold - 6)
            serve(failing.merging(records, uniquingKeysWith: +), for: repaired, on: names)
            names.pass(seconds: 6)
            #expect(names.results(of: repaired) == [true, true, true], "with a hold of \(hold) s")
        }
    }

    @Test(arguments: [8, 33, 62, 100, 280]) func oneOfFiftyVanishedNamesThatReturnsIsSeenWithin35Seconds(after seconds: Int64) {
        let (names, hosts) = start(50, with: ["lan": ["127.0.0.2"]])
        serve([:], for: hosts, on: names)
        names.pass(seconds: seconds)
        serve(["lan": ["127.0.0.2"]], for: [hosts[17]], on: names)
        names.pass(seconds: 35)
        #expect(names.results(of: [hosts[17]]) == [true])
    }

    @Test func aVanishedNameKeepsItsResultIfTheSearchBeforeItsPageIsRefused() {
        let (names, hosts) = start(1, with: ["lan": ["127.0.0.2"]])
        serve([:], for: hosts, on: names)
        names.pass(seconds: 27)
        names.fault = .failed("the DNS resolver responded with REFUSED")
        names.pass(seconds: 5)
        #expect(names.results(of: hosts) == [false])
        names.pass(seconds: 40)
        #expect(names.results(of: hosts) == [nil])
    }

    @Test(arguments: [nil, "a.test"]) func aNameThatReturnsJustAfterTheSearchBeforeItsPageIsSeenByTheNextProbe(hanging: String?) {
        let (names, hosts) = start(50, with: ["lan": ["127.0.0.2"]])
        serve([:], for: hosts, on: names)
        names.pass(seconds: 24)
        names.hangingDomain = hanging
        names.pass(seconds: 4)
        serve(["lan": ["127.0.0.2"]], for: [hosts[17]], on: names)
        names.pass(seconds: 5)
        #expect(names.results(of: [hosts[17]]) == [true])
    }

    /// The searches before the pages begin between the outage's 25th and 30th second, so the repair comes before or during each.
    @Test(arguments: [24, 30]) func aSearchDomainThatHangsBeforeThePageDoesNotHideARepair(after seconds: Int64) {
        let (names, hosts) = start(50, with: ["lan": ["127.0.0.2"]])
        serve(["lan": ["127.0.0.9"]], for: hosts, on: names)
        names.pass(seconds: 24)
        names.hangingDomain = "a.test"
        names.pass(seconds: seconds - 24)
        serve(["lan": ["127.0.0.2"]], for: hosts, on: names)
        names.pass(seconds: 35 - seconds)
        #expect(names.results(of: hosts).count { $0 == true } == 50)
    }

    /// One query for each probe, and the rest of a whole search once a minute.
    @Test func aHealthyNameInTheSecondSearchDomainCostsFifteenQueriesAMinute() {
        let (names, _) = start(50, with: ["lan": ["127.0.0.2"]])
        #expect(names.pass(seconds: 60) == 50 * 15)
    }

    @Test(arguments: [("lan", 1_100), ("a.test", 1_200)]) func fiftyVanishedNamesThatReturnCostFewQueries(domain: String, limit: Int) {
        let (names, hosts) = start(50, with: ["lan": ["127.0.0.2"]])
        serve([:], for: hosts, on: names)
        let duringOutage: Int = names.pass(seconds: 20)
        serve([domain: ["127.0.0.2"]], for: hosts, on: names)
        let queries: [Int] = [duringOutage + names.pass(seconds: 40), names.pass(seconds: 60)]
        #expect(queries[0] <= limit && queries[1] <= 850, "\(queries)")
    }

    @Test func fiveHundredNamesThatFailOverAreSeenByTheirNextProbes() {
        let (names, hosts) = start(500, with: ["lan": ["127.0.0.2"]])
        serve(["lan": ["127.0.0.9"]], for: hosts, on: names)
        let duringOutage: Int = names.pass(seconds: 20)
        serve(["lan": ["127.0.0.2"]], for: hosts, on: names)
        let duringRepair: Int = names.pass(seconds: 5)
        #expect(names.results(of: hosts).count { $0 == true } == 500)
        #expect(duringOutage + duringRepair + names.pass(seconds: 35) <= 10_000)
    }

    @Test func fiftyHostsThatMoveToAnEarlierDomainFailOnlyOneProbe() {
        let (names, hosts) = start(50, with: ["lan": ["127.0.0.2"]])
        serve(["a.test": ["127.0.0.2"], "lan": ["127.0.0.9"]], for: hosts, on: names)
        names.pass(seconds: 8)
        #expect(names.results(of: hosts) == hosts.map { _ in true })
    }

    @Test func aVanishedNameOfFiftyTargetsCostsFewQueriesAndItsReturnIsSeenSoon() {
        let hosts: [String] = Array(repeating: "host", count: 50)
        let names: SimulatedNames = SimulatedNames(hosts)
        serve(["lan": ["127.0.0.2"]], for: hosts, on: names)
        names.pass(seconds: 90)
        serve([:], for: hosts, on: names)
        let queries: [Int] = (0..<3).map { _ in names.pass(seconds: 60) }
        #expect(queries.allSatisfy { $0 <= 150 }, "\(queries)")
        serve(["lan": ["127.0.0.2"]], for: hosts, on: names)
        names.pass(seconds: 8)
        #expect(names.results(of: hosts) == hosts.map { _ in true })
    }

    /// Pi-hole refuses a client until its queries are below the limit of 1,000 a minute again.
    @Test func aNameServerThatRefusesDuringAnOutageIsNotKeptAboveItsLimit() {
        let (names, hosts) = start(50, with: ["lan": ["127.0.0.2"]])
        serve(["lan": ["127.0.0.9"]], for: hosts, on: names)
        names.pass(seconds: 30)
        names.fault = .failed("the DNS resolver responded with REFUSED")
        let queries: [Int] = (0..<3).map { _ in names.pass(seconds: 60) }
        #expect(queries.allSatisfy { $0 <= 850 }, "\(queries)")
        #expect(names.results(of: hosts) == hosts.map { _ in false })
    }

    private func start(_ count: Int, with records: [String: [String]]) -> (SimulatedNames, [String]) {
        let hosts: [String] = (0..<count).map { "host\($0)" }
        let names: SimulatedNames = SimulatedNames(hosts)
        serve(records, for: hosts, on: names)
        names.pass(seconds: 90)
        #expect(names.results(of: hosts) == hosts.map { _ in true })
        return (names, hosts)
    }

    private func fail(_ hosts: [String], of names: SimulatedNames, in situation: Situation) {
        serve(situation.failing, for: hosts, on: names)
        situation.prepare(names)
    }

    private func serve(_ records: [String: [String]], for hosts: [String], on names: SimulatedNames) {
        for host in hosts {
            for domain in ["a.test", "lan"] { names.zone["\(host).\(domain)"] = records[domain] }
        }
    }
}
