import Foundation
import NameResolution
import TestSupport
import Testing

/// The resolver with c-ares and real name servers. `make test-versions` runs these with a later version.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct ResolverTests {
    private let serverFailure = Resolution.unavailable("the DNS resolver responded with SERVFAIL")

    @Test func aSilentResolverIsUnhealthyAndAMissingNameIsNot() async throws {
        let test = try Fixture(["*": .silence])
        let silent = Resolution.unavailable("the DNS resolver does not respond")
        try await test.expect("db.test", silent)
        #expect(test.resolver.health.isFailing)
        test.server.serve([:])
        try await test.expect("db.test", from: silent, to: .notFound)
        #expect(!test.resolver.health.isFailing)
    }

    @Test func oneBrokenZoneIsNotABrokenResolver() async throws {
        let test = try Fixture(["db.test": .records(["127.0.0.2"]), "*": .serverFailure])
        try await test.expect("db.test", found("127.0.0.2"))
        try await test.expect("broken.test", serverFailure)
        try await test.until { !test.resolver.health.isFailing }
        test.server.serve(["*": .serverFailure])
        try await test.until {
            #expect(await test.resolve("broken.test") == serverFailure)
            return test.resolver.health.isFailing
        }
        try await test.expect("db.test", found("127.0.0.2"))
    }

    @Test func aFailureOfOneFamilyOrDomainHidesNoOther() async throws {
        let test = try Fixture(
            [
                "quiet.test A": .records(["127.0.0.2"]), "quiet.test": .silence, "gone.test AAAA": .silence,
                "gone.test.a.test": .serverFailure, "db.a.test": .serverFailure, "db.b.test": .records(["127.0.0.3"]),
                "unsure.a.test": .serverFailure, "half.test A": .serverFailure, "half.test": .records([]),
                "far.test A": .serverFailure, "far.test": .records([unroutable]), "both.test": .records([unroutable, "127.0.0.4"]),
            ], options: "search a.test b.test")
        let cases: [(String, Resolution)] = [
            ("quiet.test", found("127.0.0.2")), ("gone.test", .notFound), ("db", found("127.0.0.3")), ("db.", .notFound),
            ("unsure", serverFailure), ("half.test", serverFailure), ("far.test", serverFailure), ("a..test", .notFound),
            ("both.test", found("127.0.0.4", unroutable)),
        ]
        for (host, expected) in cases { try await test.expect(host, expected) }
        #expect(await test.resolve("db", .only(.v6)) == .notFound)
    }

    @Test func aFailingDomainDoesNotLeadToANamesakeInTheNext() async throws {
        let test = try Fixture(["db.a.test": .records(["127.0.0.2"], cnameTTL: 1)], options: "search a.test b.test")
        try await test.expect("db", found("127.0.0.2"))
        let before = test.resolver.health.lookups
        test.server.serve(["db.a.test": .serverFailure, "*": .records(["127.0.0.9"])])
        try await test.until {
            #expect(await test.resolve("db") == found("127.0.0.2"))
            return test.resolver.health.lookups > before + 1
        }
        try await test.expect("db", found("127.0.0.2"))
    }

    @Test func theShortestTTLCountsAndAFailedProbeOverridesIt() async throws {
        let test = try Fixture(["alias.test": .records(["127.0.0.2"], cnameTTL: 1), "*": .records(["127.0.0.2"])])
        for host in ["alias.test", "db.test"] { try await test.expect(host, found("127.0.0.2")) }
        test.server.serve(["*": .records(["127.0.0.3"])])
        try await test.expect("alias.test", from: found("127.0.0.2"), to: found("127.0.0.3"))
        test.resolver.doubt("db.test")
        try await test.expect("db.test", from: found("127.0.0.2"), to: found("127.0.0.3"))
    }

    @Test func aSlowResponseCountsAfterManyFastOnes() async throws {
        let test = try Fixture(["slow.test": .records(["127.0.0.3"], afterMilliseconds: 4_000), "*": .records(["127.0.0.2"])])
        for index in 0..<200 { try await test.expect("fast\(index).test", found("127.0.0.2")) }
        try await test.expect("slow.test", found("127.0.0.3"))
    }

    @Test func theNextServerHelpsOutAndNewServersAreNoticed() async throws {
        let second = try ScriptedNameServer(["*": .records(["127.0.0.2"])])
        defer { second.stop() }
        let test = try Fixture(["quiet.test": .silence, "broken.test": .serverFailure], options: "nameserver \(second.address)")
        for host in ["quiet.test", "broken.test"] { try await test.expect(host, found("127.0.0.2")) }
        try test.write("resolv.conf", "nameserver nonsense\nnameserver \(second.address)")
        // The first server knows no such name.
        try await test.expect("other.test", from: .notFound, to: found("127.0.0.2"))
    }

    @Test func aSecondServerThatRefusesDoesNotHideAServerFailure() async throws {
        let second = try ScriptedNameServer(["*": .refused])
        defer { second.stop() }
        let test = try Fixture(["*": .serverFailure], options: "nameserver \(second.address)")
        try await test.expect("broken.test", serverFailure)
    }

    @Test func aSlowFirstServerKeepsItsInnerNames() async throws {
        let second = try ScriptedNameServer(["empty.test": .records([])])
        defer { second.stop() }
        let slow = ScriptedNameServer.Response.records(["127.0.0.2"], cnameTTL: 1, afterMilliseconds: 1_300)
        let test = try Fixture(["*": slow], options: "nameserver \(second.address)")
        for host in ["inner.test", "empty.test"] { try await test.expect(host, found("127.0.0.2")) }
        second.serve(["*": .records(["127.0.0.9"])])
        let before = test.resolver.health.lookups
        try await test.until {
            #expect(await test.resolve("inner.test") == found("127.0.0.2"))
            return test.resolver.health.lookups > before
        }
        try await test.expect("inner.test", found("127.0.0.2"))
    }

    @Test func aZoneThatTheFirstServerIgnoresDoesNotCostItsOtherNames() async throws {
        let second = try ScriptedNameServer([:])
        defer { second.stop() }
        let test = try Fixture(
            ["inner.test": .records(["127.0.0.2"], cnameTTL: 1, afterMilliseconds: 400), "*": .silence],
            options: "nameserver \(second.address)")
        try await test.expect("inner.test", found("127.0.0.2"))
        try await test.until { await test.resolve("inner.test", .only(.v6)) == .notFound }
        try await test.expect("broken.test", .notFound)
        try await test.expect("inner.test", found("127.0.0.2"))
    }

    /// A wait for it in each domain would take longer than `resolve` allows.
    @Test func aDeadFirstServerIsNotAwaitedInEachSearchDomain() async throws {
        let second = try ScriptedNameServer(["db.d15.test": .records(["127.0.0.2"])])
        defer { second.stop() }
        let domains = (0...15).map { "d\($0).test" }.joined(separator: " ")
        let test = try Fixture(["*": .silence], options: "nameserver \(second.address)\nsearch \(domains)")
        try await test.expect("db", found("127.0.0.2"))
    }

    @Test func aLargeHostsFileKeepsItsLinesApartAndIsFollowed() async throws {
        let test = try Fixture(["host0": .records(["127.0.0.3"])])
        let lines = (0..<10_000).map { (address: "127.1.\($0 / 250).\($0 % 250)", name: "host\($0)") }
        try test.write("hosts", lines.map { "\($0.address) \($0.name) shared\n" }.joined())
        for line in lines { _ = test.resolver.resolve(line.name, .any, timeout: .seconds(60)) { _ in } }
        for line in lines.reversed() { try await test.expect(line.name, found(line.address)) }
        #expect(test.server.count("host0 A") == 0)
        try test.write("hosts", "127.0.0.2 host0 host1")
        try await test.expect("host0", from: found("127.1.0.0"), to: found("127.0.0.2"))
        try test.write("nsswitch.conf", "hosts: dns files")
        try await test.expect("host0", from: found("127.0.0.2"), to: found("127.0.0.3"))
        try await test.expect("host1", found("127.0.0.2"))
    }

    @Test func threadsShareOneLookupAndStoppingWakesThoseWhoWait() async throws {
        let test = try Fixture(["db.test": .records(["127.0.0.2"]), "*": .silence])
        await withDiscardingTaskGroup { group in
            for _ in 0..<200 { group.addTask { _ = await test.resolve("db.test") } }
        }
        try await test.until { test.resolver.health.lookups > 0 }
        #expect(test.resolver.health.lookups == 1)
        async let waiting = test.resolve("quiet.test")
        try await test.until { test.server.count("quiet.test A") > 0 }
        test.resolver.stop()
        #expect(await "\(waiting)".hasPrefix("unavailable"))
    }
}

/// Link-local without a scope, so no machine has a route to it.
let unroutable = "fe80::1"

func found(_ addresses: String...) -> Resolution { .addresses(addresses.compactMap(NetworkAddress.init(numeric:))) }

private final class Fixture: Sendable {
    let server: ScriptedNameServer
    let resolver: Resolver
    private let directory = FileManager.default.temporaryDirectory.appending(path: "resolver-\(UUID())")

    init(_ zone: [String: ScriptedNameServer.Response], options: String = "") throws {
        server = try ScriptedNameServer(zone)
        resolver = Resolver(ResolverSettings(directory: directory.path))
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        try write("resolv.conf", "nameserver \(server.address)\nsearch .\n\(options)")
    }

    deinit {
        resolver.stop()
        server.stop()
        do { try FileManager.default.removeItem(at: directory) } catch { Issue.record(error) }
    }

    func write(_ file: String, _ text: String) throws { try Data(text.utf8).write(to: directory.appending(path: file), options: .atomic) }

    func resolve(_ host: String, _ choice: AddressChoice = .any) async -> Resolution {
        await withCheckedContinuation { continuation in
            let known = resolver.resolve(host, choice, timeout: .seconds(60)) { continuation.resume(returning: $0) }
            if let known { continuation.resume(returning: known) }
        }
    }

    func expect(_ host: String, _ expected: Resolution, at location: SourceLocation = #_sourceLocation) async throws {
        let resolution = await resolve(host)
        try #require(resolution == expected, "\(host)", sourceLocation: location)
    }

    /// For a change of the zone or the files, which takes effect later. Until then, only the former result is right.
    func expect(_ host: String, from former: Resolution, to expected: Resolution, at location: SourceLocation = #_sourceLocation)
        async throws
    {
        var last = former
        try await until("\(host) does not change", at: location) {
            last = await resolve(host)
            return last != former
        }
        try #require(last == expected, "\(host)", sourceLocation: location)
    }

    func until(_ comment: @autoclosure () -> Comment? = nil, at location: SourceLocation = #_sourceLocation, _ holds: () async -> Bool)
        async throws
    {
        let deadline = ContinuousClock.now + .seconds(90)
        while await !holds() {
            try #require(ContinuousClock.now < deadline, comment(), sourceLocation: location)
            try await Task.sleep(for: .milliseconds(50))
        }
    }
}
