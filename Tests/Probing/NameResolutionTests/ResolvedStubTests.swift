import Testing

@testable import NameResolution

/// The stub of systemd-resolved refuses names that it passes on to no server. `check_mdns.py` has the real one.
struct ResolvedStubTests {
    private static let stub: String = "nameserver 127.0.0.53\nsearch .\n"

    @Test(
        arguments: [
            ("webapp", stub, Reply.refusal, false), ("webapp", stub, .serverFailure, false),
            ("webapp.", stub + "search lan", .refusal, false),
            ("webapp", stub + "search lan", .refusal, false), ("webapp", stub + "search lan\noptions ndots:0", .refusal, false),
            ("web.shop.svc.cluster.local", stub, .refusal, false), ("web.shop.svc.cluster.local", stub, .serverFailure, nil),
            ("nas.local", stub, .refusal, nil), ("shop.example", stub, .refusal, nil), ("webapp", stub, .silence, nil),
            ("webapp", "nameserver 10.0.0.1", .refusal, nil),
        ] as [(String, String, Reply, Bool?)])
    func onlyARefusalOfTheStubItselfMeansNotFound(host: String, resolver: String, reply: Reply, succeeds: Bool?) {
        let names = SimulatedNames([host], resolver: resolver)
        names.override = { name, _ in name == host ? reply : nil }
        names.pass(seconds: 20)
        #expect(names.results(of: [host]) == [succeeds])
    }

    @Test(arguments: [Reply.refusal, .serverFailure, .silence]) func aStubWithoutAWorkingServerTakesNothingDown(reply: Reply) {
        let names = SimulatedNames(["webapp"], resolver: Self.stub)
        names.override = { name, _ in name == "webapp" ? .refusal : reply }
        names.pass(seconds: 600)
        #expect(names.everFailed.isEmpty)
    }

    @Test func aNameThatTheStubHasPassedOnKeepsItsAddresses() {
        let names = SimulatedNames(["nas"], resolver: Self.stub)
        names.zone["nas"] = ["127.0.0.2"]
        names.pass(seconds: 10)
        names.override = { name, _ in name == "nas" ? .refusal : nil }
        names.pass(seconds: 600)
        #expect(names.results(of: ["nas"]) == [true] && names.everFailed.isEmpty)
    }

    /// The limits are those of names that vanish, in `NameTableTests`.
    @Test func fiftyRefusedNamesStayDownWithFewQueries() {
        let hosts: [String] = (0..<50).map { "host\($0)" }
        let names = SimulatedNames(hosts, resolver: Self.stub)
        names.override = { name, _ in name.contains(".") ? nil : .refusal }
        for minute in 0..<12 {
            let queries: Int = names.pass(seconds: 60)
            #expect(queries <= (minute == 0 ? 1_000 : 600))
            #expect(names.results(of: hosts) == hosts.map { _ in false })
        }
    }
}
