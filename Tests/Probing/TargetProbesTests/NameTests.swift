import ClusterHealth
import TargetProbes
import TestSupport
import Testing

/// Targets with names, asked of a name server of the test.
@Suite(.idlePool, .timeLimit(.minutes(3))) struct NameTests {
    @Test func aNameLeadsToItsServerByAnyOfItsAddresses() async throws {
        let names = try TestNameServer(["one.example": ["127.0.0.1"], "two.example": ["127.0.0.9", "127.0.0.1"]])
        let server = try TestServer(.accepts)
        let prober = try TestProber(nameServer: names.address)
        prober.watch([(.tcp, "one.example:\(server.port)"), (.tcp, "two.example:\(server.port)")])
        #expect(try await prober.verdict() == nil)
        _ = try await prober.report { $0.isFit && $0.exceptions.isEmpty }
    }

    @Test func aNameThatNobodyKnowsIsNotFound() async throws {
        let names = try TestNameServer([:])
        let prober = try TestProber(nameServer: names.address)
        prober.watch([(.tcp, "none.example:80")])
        #expect(try await prober.verdict() == TargetProblem(.nameNotFound))
    }

    @Test func aSilentNameServerGivesNoResultAndHoldsUpNoOtherTarget() async throws {
        let names = try TestNameServer([:], isSilent: true)
        let server = try TestServer(.accepts)
        let prober = try TestProber(nameServer: names.address)
        prober.watch([(.tcp, "one.example:\(server.port)"), (.tcp, "127.0.0.1:\(server.port)")])
        let report = try await prober.report { $0.exceptions.first.map { $0.target == TargetID(1) && $0.silenceTenths > 0 } ?? false }
        #expect(report.exceptions.first?.stage == .unprobed)
        #expect(prober.notices.contains { "\($0)".contains("resolver") })
        #expect(try await prober.verdict(2) == nil)
    }

    @Test func theLastAddressesStayInUseWhenNameServersFail() async throws {
        let names = try TestNameServer(["one.example": ["127.0.0.1"]])
        let server = try TestServer(.accepts)
        let prober = try TestProber(interval: .seconds(1), nameServer: names.address)
        prober.watch([(.tcp, "one.example:\(server.port)")])
        #expect(try await prober.verdict() == nil)
        // The addresses have outlived their time, and each probe succeeds all the same.
        for fail in [names.fallSilent, names.breakDown, names.breakDownPartly] {
            fail()
            let (questions, responded) = (names.questions, prober.loop.statistics.responded)
            _ = try await prober.report { report in
                #expect(!report.exceptions.contains { $0.stage == .lost })
                return names.questions >= questions + 2 && prober.loop.statistics.responded >= responded + 4
            }
        }
    }

    @Test func aNameThatIsDeletedIsNotFoundAnyMore() async throws {
        let names = try TestNameServer(["one.example": ["127.0.0.1"]])
        let server = try TestServer(.accepts)
        let prober = try TestProber(interval: .seconds(1), nameServer: names.address)
        prober.watch([(.tcp, "one.example:\(server.port)")])
        #expect(try await prober.verdict() == nil)
        names.delete("one.example")
        let lost = try await prober.report { $0.exceptions.first?.stage == .lost }
        #expect(lost.exceptions.first?.problem == TargetProblem(.nameNotFound))
    }

    @Test func aServerThatMovedIsFoundBeforeItsFormerAddressHasExpired() async throws {
        let names = try TestNameServer(["one.example": ["127.0.0.9"]], answersHoldSeconds: 250)
        let server = try TestServer(.accepts)
        let prober = try TestProber(interval: .seconds(1), nameServer: names.address)
        prober.watch([(.tcp, "one.example:\(server.port)")])
        #expect(try await prober.verdict() == .refused)
        names.move("one.example", to: "127.0.0.1")
        _ = try await prober.report { $0.exceptions.isEmpty }
    }

    @Test func aDeadAddressIsNotTriedAgainWhenTheNameServerRotatesItsAnswers() async throws {
        let names = try TestNameServer(["one.example": ["127.0.0.9", "127.0.0.1"]], rotates: true)
        let server = try TestServer(.says(ProbeLoopTests.page))
        // It accepts, so that it can count its probes.
        let dead = try TestServer(.hangsUp, address: "127.0.0.9", port: server.port)
        let prober = try TestProber(interval: .seconds(1), nameServer: names.address)
        prober.watch([(.http, "http://one.example:\(server.port)")])
        _ = try await prober.report { _ in prober.loop.statistics.responded >= 13 }
        #expect(names.questions >= 4, "the order has changed")
        // The first probe may try it, and so may one that a busy machine delays. Without a memory, half of them would.
        #expect(dead.connections <= 2)
    }

    @Test func aNameIsLookedUpOnceForAllItsTargets() async throws {
        let names = try TestNameServer(["one.example": ["127.0.0.1"]], answersHoldSeconds: 250)
        let server = try TestServer(.accepts)
        let prober = try TestProber(interval: .seconds(20), nameServer: names.address)
        prober.watch((0..<200).map { _ in (.tcp, "one.example:\(server.port)") })
        _ = try await prober.report { _ in prober.loop.statistics.responded >= 50 }
        // A question without an answer is asked three times, a second apart. The test's own server may be that slow on a busy machine.
        #expect((1...3).contains(names.questions), "\(names.questions) questions for 200 targets")
    }
}
