import EventLoops
import Testing

@testable import NameResolution

/// A name whose zone is broken must go down, and no trouble of the resolver may look like that. `check_broken_zones.py` has real nodes.
struct BrokenZoneTests {
    private static let refused: Reply = .failed("the DNS resolver responded with REFUSED")
    private static let zoneFailures: [Reply] = [.serverFailure, .silence]

    /// The phase moves the failure against the checks of the resolver.
    @Test(arguments: zoneFailures, [0, 20, 40, 58]) func aNameIsDownAfterTwoToThreeMinutes(reply: Reply, phase: Int64) {
        let (names, hosts) = start(1)
        names.pass(seconds: phase)
        names.override = zone(reply)
        names.pass(seconds: 119)
        #expect(names.everFailed.isEmpty)
        names.pass(seconds: 61)
        #expect(names.results(of: hosts) == [false])
    }

    @Test(arguments: zoneFailures, ["", ".shop.example"]) func fiftyNamesGoDownAndReturnWithFewQueries(reply: Reply, suffix: String) {
        let (names, hosts) = start(50, suffix: suffix)
        names.override = zone(reply)
        var queries: [Int] = (0..<3).map { _ in names.pass(seconds: 60) }
        #expect(names.results(of: hosts) == hosts.map { _ in false })
        queries += (0..<9).map { _ in names.pass(seconds: 60) }
        #expect(names.results(of: hosts) == hosts.map { _ in false })
        #expect(queries.allSatisfy { $0 <= 600 }, "\(queries)")
        // Two or three checks, and none once the names are down.
        #expect((4...6).contains(names.controlQueries.count))
        #expect(names.staleHosts.isEmpty)
        names.override = { _, _ in nil }
        names.pass(seconds: 42)
        #expect(names.results(of: hosts) == hosts.map { _ in true })
    }

    @Test func theTwoMinutesBeginWhenTheTTLEnds() {
        let (names, hosts) = start(1, ttl: 600)
        // A failed probe causes a lookup long before that.
        names.override = zone(.serverFailure)
        names.hasRoutes = false
        names.pass(seconds: 5)
        names.hasRoutes = true
        names.pass(seconds: 600 + 119 - 90)
        #expect(names.results(of: hosts) == [true])
        names.pass(seconds: 60)
        #expect(names.results(of: hosts) == [false])
    }

    @Test(arguments: zoneFailures) func gapsOfLessThanTwoMinutesDoNotAddUp(reply: Reply) {
        let (names, _) = start(50)
        for _ in 0..<4 {
            names.override = zone(reply)
            names.pass(seconds: 115)
            names.override = { _, _ in nil }
            names.pass(seconds: 45)
        }
        #expect(names.everFailed.isEmpty)
    }

    @Test(arguments: zoneFailures, ["host", "host.shop.example"]) func aNodeThatStartsMeanwhileAgrees(reply: Reply, host: String) {
        let names = SimulatedNames([host])
        names.override = zone(reply)
        names.pass(seconds: 120)
        #expect(names.results(of: [host]) == [nil])
        names.pass(seconds: 90)
        #expect(names.results(of: [host]) == [false])
    }

    /// The resolver still denies names by itself in `denied`: a LAN domain, or one whose NSEC records it has cached.
    @Test(arguments: zoneFailures + [refused], ["nothing", "lan", "example", "com"])
    func aFailingResolverTakesNothingDownAndCausesAWarning(reply: Reply, denied: String) {
        let (names, hosts) = start(hosts: ["host0", "host1.shop.example", "host2.shop.example"])
        names.override = { name, _ in name.hasPrefix("quorum-") && name.hasSuffix(denied) ? .noName : reply }
        names.pass(seconds: 170)
        #expect(names.staleHosts.isEmpty)
        names.pass(seconds: 730)
        #expect(names.staleHosts == hosts)
        // One query a minute for each of `lan`, `example` and `com`.
        #expect(names.controlQueries.count <= 3 * 15)
        names.override = { _, _ in nil }
        names.pass(seconds: 45)
        #expect(names.staleHosts.isEmpty)
        #expect(names.everFailed.isEmpty)
    }

    @Test func refusedNeverCounts() {
        let (names, hosts) = start(1)
        names.override = zone(Self.refused)
        names.pass(seconds: 600)
        #expect(names.staleHosts == hosts)
        #expect(names.controlQueries.isEmpty)
        names.override = zone(.serverFailure)
        names.pass(seconds: 119)
        #expect(names.everFailed.isEmpty)
    }

    @Test func aRefusedQueryNowAndThenDoesNotKeepANameUp() {
        let (names, hosts) = start(1)
        for _ in 0..<4 {
            names.override = zone(.silence)
            names.pass(seconds: 110)
            names.override = zone(Self.refused)
            names.pass(seconds: 35)
        }
        #expect(names.results(of: hosts) == [false])
    }

    /// All names are in their backoff when the resolver returns, and it needs a while for their zone.
    @Test(arguments: [0, 15, 29, 31, 45]) func aResolverThatReturnsTakesNothingDown(phase: Int64) {
        let (names, _) = start(50)
        names.override = { _, _ in .serverFailure }
        names.pass(seconds: 600 + phase)
        names.override = zone(.serverFailure)
        names.pass(seconds: 55)
        names.override = { _, _ in nil }
        names.pass(seconds: 120)
        #expect(names.everFailed.isEmpty)
    }

    /// As Unbound does, the resolver goes on failing for the zone after its uplink has returned.
    @Test(arguments: zoneFailures, [0, 20, 40, 59]) func aResolverThatAvoidsAZoneAfterItsOutageTakesNothingDown(reply: Reply, phase: Int64)
    {
        let (names, hosts) = start(phase == 0 ? 50 : 1, suffix: ".shop.example")
        loseUplink(of: names, seconds: 450 + phase, reply: reply)
        names.override = zone(.serverFailure)
        let queries: [Int] = (0..<15).map { _ in names.pass(seconds: 60) }
        #expect(queries.allSatisfy { $0 <= 600 }, "\(queries)")
        #expect(names.staleHosts == hosts.sorted())
        names.override = { _, _ in nil }
        names.pass(seconds: 240)
        #expect(names.everFailed.isEmpty && names.staleHosts.isEmpty)
    }

    @Test(arguments: [5, 900]) func aZoneThatIsBrokenAfterAnOutageIsDownSixteenMinutesLater(interval: Int64) {
        let (names, hosts) = start(1)
        names.intervalSeconds = interval
        loseUplink(of: names, seconds: 270)
        names.override = zone(.serverFailure)
        names.pass(seconds: 955)
        #expect(names.everFailed.isEmpty)
        // A target that is rarely probed fails its next probe.
        names.pass(seconds: interval == 5 ? 45 : 600)
        #expect(names.results(of: hosts) == [false])
    }

    @Test(arguments: [1, 5]) func aNameThatHasResolvedSinceAnOutageIsDownAsSoonAsEver(interval: Int64) {
        let (names, hosts) = start(2)
        names.intervalSeconds = interval
        loseUplink(of: names, seconds: 480)
        names.override = { [broken = zone(.serverFailure)] name, family in name.hasPrefix("host0") ? broken(name, family) : nil }
        names.pass(seconds: 45)
        names.override = zone(.serverFailure)
        names.pass(seconds: 185)
        #expect(names.results(of: hosts) == [true, false])
    }

    /// The probes fail while the uplink is gone, and so look the second name up, which the resolver still has in its cache.
    @Test func aNameWhoseTTLEndsOnlyAfterAnOutageIsNotBlamedEither() {
        let (names, hosts) = start(2, suffix: ".shop.example")
        let end: Int64 = names.now + 540 * MonotonicClock.second
        let cached: [NetworkAddress] = [NetworkAddress(numeric: "127.0.0.2")].compactMap(\.self)
        func respond(_ name: String, _ family: AddressChoice.Family, hasUplink: Bool) -> Reply? {
            guard name == hosts[1], names.now < end else { return hasUplink ? zone(.serverFailure)(name, family) : .serverFailure }
            return family == .v4 ? .found(cached, ttlSeconds: UInt32((end - names.now) / MonotonicClock.second)) : .noData
        }
        names.override = { respond($0, $1, hasUplink: false) }
        names.pass(seconds: 5)
        names.hasRoutes = false
        names.pass(seconds: 475)
        names.override = { respond($0, $1, hasUplink: true) }
        names.pass(seconds: 10)
        names.hasRoutes = true
        names.pass(seconds: 600)
        #expect(names.results(of: [hosts[1]]) == [true])
    }

    @Test func aDeadServerOfAPrivateDomainIsNoOutageOfTheResolver() {
        let (names, hosts) = start(hosts: ["nas", "host.shop.example"])
        names.override = { name, _ in name.hasSuffix(".lan") ? .silence : nil }
        names.pass(seconds: 300)
        names.override = { name, _ in name.hasSuffix(".lan") ? .silence : name == hosts[1] ? .serverFailure : nil }
        names.pass(seconds: 195)
        #expect(names.results(of: hosts) == [true, false])
    }

    /// The first check of each failure is lost, and no check runs between the failures.
    @Test func aLostCheckIsNoOutageOfTheResolver() {
        let (names, hosts) = start(1)
        loseUplink(of: names, seconds: 60)
        names.override = { _, _ in nil }
        names.pass(seconds: 120)
        loseUplink(of: names, seconds: 60)
        #expect(names.controlQueries.count { $0.hasSuffix(".com") } == 2)
        names.override = zone(.serverFailure)
        names.pass(seconds: 130)
        #expect(names.results(of: hosts) == [false])
    }

    /// As dnsmasq does while many queries wait for a dead server, the resolver refuses the control queries too.
    @Test func refusedChecksAreNoOutageOfTheResolver() {
        let (names, hosts) = start(1, suffix: ".shop.example")
        names.override = { name, _ in name == hosts[0] ? .silence : .refusal }
        names.pass(seconds: 200)
        #expect(names.controlQueries.count { $0.hasSuffix(".com") } >= 2)
        names.override = zone(.silence)
        names.pass(seconds: 195)
        #expect(names.results(of: hosts) == [false])
    }

    @Test func aRateLimitThatLetsEachCheckPassTakesNothingDown() {
        let (names, _) = start(50)
        names.override = { [unowned names] _, _ in names.now % ResolverCheck.period == 0 ? nil : .silence }
        names.pass(seconds: 900)
        #expect(names.controlQueries.count > 20)
        #expect(names.everFailed.isEmpty)
    }

    @Test func aBrokenNameStaysDownWhileTheResolverFailsToo() {
        let (names, hosts) = start(1)
        names.override = zone(.serverFailure)
        names.pass(seconds: 180)
        for reply in [.silence, Self.refused] {
            names.override = { _, _ in reply }
            names.pass(seconds: 300)
            #expect(names.results(of: hosts) == [false])
        }
    }

    @Test(arguments: [5, 15, 24]) func aRepairWithinTheHoldIsSeenBeforeThePage(after seconds: Int64) {
        let (names, hosts) = start(1)
        names.override = zone(.serverFailure)
        for _ in 0..<180 where names.everFailed.isEmpty { names.pass(seconds: 1) }
        #expect(names.results(of: hosts) == [false])
        names.pass(seconds: seconds)
        names.override = { _, _ in nil }
        names.pass(seconds: 30 - seconds)
        #expect(names.results(of: hosts) == [true])
    }

    @Test(arguments: [
        (["127.0.0.2"], AddressChoice.Family.v6, true), (["127.0.0.2"], .v4, false), (["::2"], .v6, false),
        (["127.0.0.2", "::2"], .v4, true), (["127.0.0.2", "::2"], .v6, true), (["127.0.0.2", "::9"], .v4, false),
    ]) func onlyTheFailingFamilyLosesItsAddresses(addresses: [String], failing: AddressChoice.Family, succeeds: Bool) {
        let names = SimulatedNames(["host"])
        names.zone["host.lan"] = addresses
        names.pass(seconds: 90)
        names.override = { name, family in name == "host.lan" && family == failing ? .serverFailure : nil }
        names.pass(seconds: 600)
        #expect(names.results(of: ["host"]) == [succeeds])
        #expect(names.everFailed.isEmpty == succeeds)
        #expect(names.staleHosts.isEmpty)
    }

    @Test func aNameThatIsRarelyProbedIsDownAtItsNextProbe() {
        let (names, hosts) = start(1)
        names.intervalSeconds = 900
        names.override = zone(.serverFailure)
        names.pass(seconds: 910)
        #expect(names.results(of: hosts) == [false])
    }

    @Test func theWarningAboutANameThatIsRarelyProbedLastsBetweenItsProbes() {
        let (names, hosts) = start(1)
        names.intervalSeconds = 900
        names.override = { _, _ in .serverFailure }
        names.pass(seconds: 890)
        #expect(names.staleHosts.isEmpty)
        names.pass(seconds: 890)
        #expect(names.staleHosts == hosts)
    }

    @Test func aHostThatIsOffAndSoSilentByMulticastCausesNoCheckAndNoWarning() {
        let (names, _) = start(1, suffix: ".local")
        names.override = zone(.silence)
        names.pass(seconds: 600)
        #expect(names.controlQueries.isEmpty && names.staleHosts.isEmpty)
    }

    @Test(arguments: [("www.Shop.SE.", "se"), ("db.lan", "lan"), ("db", ""), ("db.", "")])
    func theControlQueryGoesBelowTheLastLabel(name: String, domain: String) { #expect(ResolverCheck.topLevelDomain(of: name) == domain) }

    /// Fails for the hosts in every domain but the first search domain.
    private func zone(_ reply: Reply) -> (String, AddressChoice.Family) -> Reply? {
        { name, _ in name.hasPrefix("host") && name.contains(".") && !name.hasSuffix("a.test") ? reply : nil }
    }

    private func loseUplink(of names: SimulatedNames, seconds: Int64, reply: Reply = .serverFailure) {
        names.override = { _, _ in reply }
        names.pass(seconds: seconds)
    }

    private func start(_ count: Int, suffix: String = "", ttl: UInt32 = 0) -> (SimulatedNames, [String]) {
        start(hosts: (0..<count).map { "host\($0)\(suffix)" }, ttl: ttl)
    }

    private func start(hosts: [String], ttl: UInt32 = 0) -> (SimulatedNames, [String]) {
        let names = SimulatedNames(hosts)
        names.ttlSeconds = ttl
        for host in hosts { names.zone[host.contains(".") ? host : host + ".lan"] = ["127.0.0.2"] }
        names.pass(seconds: 90)
        #expect(names.results(of: hosts) == hosts.map { _ in true })
        return (names, hosts)
    }
}
