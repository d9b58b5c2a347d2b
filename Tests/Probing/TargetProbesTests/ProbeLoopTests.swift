import ClusterHealth
import Glibc
import ProbeKinds
import ProbeOptions
import RaftCore
import TestSupport
import Testing

@testable import ProbeRuntime
@testable import TargetProbes

/// Servers may do anything. Each gets its verdict, and none of them holds up the others.
@Suite(.idlePool, .timeLimit(.minutes(3))) struct ProbeLoopTests {
    static let page = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

    /// The verdict about a server, beside one that always answers.
    private func verdict(_ behaviour: TestServer.Behaviour, _ probe: Target.Probe) async throws -> TargetProblem? {
        let (server, neighbour) = (try TestServer(behaviour), try TestServer(.accepts))
        let prober = try TestProber()
        let scheme = probe == .http ? "http://" : ""
        prober.watch([(probe, "\(scheme)127.0.0.1:\(server.port)"), (.tcp, "127.0.0.1:\(neighbour.port)")])
        let verdict = try await prober.verdict()
        #expect(try await prober.verdict(2) == nil)
        return verdict
    }

    @Test func aServerThatAcceptsIsReached() async throws { #expect(try await verdict(.accepts, .tcp) == nil) }
    @Test func aServerThatHangsUpAtOnceWasThere() async throws { #expect(try await verdict(.resets, .tcp) == nil) }
    @Test func aPortWithoutAServerRefuses() async throws { #expect(try await verdict(.refuses, .tcp) == .refused) }
    @Test func aServerThatTakesNoConnectionIsSilent() async throws { #expect(try await verdict(.drops, .tcp) == .silent) }

    /// The first is what connecting gives where IPv6 is turned off. It must not keep the prober from judging all other targets.
    @Test func anAddressWithoutAWayToItSaysNothingOfThisMachine() {
        let cause: String = "this node has no IPv6 route to it (cannot assign requested address)"
        #expect(SocketError(EADDRNOTAVAIL, isIPv6: true) == .target(TargetProblem(.unreachable), cause, doubt: .noIPv6Route))
        #expect(SocketError(EADDRNOTAVAIL) == .prober(.shortage("Cannot assign requested address")))
    }

    @Test func aPageIsReached() async throws { #expect(try await verdict(.says(ProbeLoopTests.page), .http) == nil) }
    @Test func aServerThatRedirectsIsReached() async throws {
        #expect(try await verdict(.says("HTTP/1.1 301 Moved Permanently\r\nLocation: https://elsewhere.example/\r\n\r\n"), .http) == nil)
        #expect(try await verdict(.says("HTTP/1.1 304 Not Modified\r\n\r\n"), .http) == TargetProblem(status: 304))
    }

    @Test func anErrorOfTheServerIsNamed() async throws {
        #expect(try await verdict(.says("HTTP/1.1 503 Service Unavailable\r\n\r\n"), .http) == TargetProblem(status: 503))
    }
    @Test func anInterimAnswerIsFollowedByTheRealOne() async throws {
        #expect(try await verdict(.says("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + ProbeLoopTests.page), .http) == nil)
    }
    @Test func aServerThatSaysNothingIsSilent() async throws { #expect(try await verdict(.isSilent, .http) == .silent) }
    @Test func aServerThatDripsIsSilent() async throws {
        #expect(try await verdict(.drips("HTTP/1.1 200 " + String(repeating: "O", count: 1_000)), .http) == .silent)
    }
    @Test func aServerThatHangsUpHasClosed() async throws { #expect(try await verdict(.hangsUp, .http) == TargetProblem(.closed)) }
    @Test func aServerThatResetsHasClosed() async throws { #expect(try await verdict(.resets, .http) == TargetProblem(.closed)) }
    @Test func whatFollowsAWholeResponseIsNotRead() async throws { #expect(try await verdict(.floods(ProbeLoopTests.page), .http) == nil) }
    @Test func anEndlessHeadIsNoAnswer() async throws {
        #expect(try await verdict(.floods("HTTP/1.1 "), .http) == TargetProblem(.malformed))
    }
    @Test func anotherProtocolIsNoAnswer() async throws {
        #expect(try await verdict(.floods("SSH-2.0-OpenSSH_9.2\r\n"), .http) == TargetProblem(.malformed))
    }

    @Test func aServerThatDiesIsLostAndComesBack() async throws {
        let prober = try TestProber()
        var server: TestServer? = try TestServer(.accepts)
        let port = server?.port ?? 0
        prober.watch([(.tcp, "127.0.0.1:\(port)")])
        #expect(try await prober.verdict() == nil)
        server = nil
        let lost = try await prober.report { $0.exceptions.first?.stage == .lost }
        #expect(lost.observer == NodeID(7) && lost.exceptions.first?.problem == .refused)
        #expect(prober.loop.statistics.failed(.refused) >= 2 && prober.loop.statistics.responded >= 1)
        #expect(prober.loop.measurements.result(of: TargetID(1))?.detail == "127.0.0.1: connection refused")
    }

    private static let mayPing = [SOCK_DGRAM, SOCK_RAW].contains { type in
        let descriptor = socket(AF_INET, Int32(type.rawValue | SOCK_CLOEXEC.rawValue), Int32(IPPROTO_ICMP))
        return descriptor >= 0 && close(descriptor) == 0
    }

    @Test(.enabled(if: mayPing, "the kernel does not permit this user to ping")) func anEchoIsAnswered() async throws {
        let prober = try TestProber()
        prober.watch([(.icmp, "127.0.0.1")])
        #expect(try await prober.verdict() == nil)
        #expect(prober.loop.measurements.result(of: TargetID(1))?.phases.last?.name == "rtt")
    }

    @Test(.disabled(if: mayPing, "the kernel permits this user to ping")) func echoesThatAreNotPermittedHaveNoResult() async throws {
        let prober = try TestProber()
        prober.watch([(.icmp, "127.0.0.1"), (.icmp, "127.0.0.2")])
        let report = try await prober.report { $0.isFit }
        #expect(report.exceptions.map(\.stage) == [.unprobed, .unprobed])
        #expect(prober.notices == [.echoesNotPermitted], "said once")
    }

    @Test func aTargetFollowsItsModuleAndHasNoResultWithoutIt() async throws {
        let (server, prober) = (try TestServer(.says("pong\n")), try TestProber(interval: .seconds(1)))
        defer { withExtendedLifetime(server) {} }
        var target = Target(name: "1", address: "127.0.0.1:\(server.port)")
        target.module = "chat"
        prober.loop.watch([(TargetID(1), target)], knownThrough: TargetID(1), turn: 0, of: 1)
        _ = try await prober.report { _ in prober.notices.contains { $0.description.contains("chat") } }
        #expect(prober.loop.statistics.responded == 0)
        for (word, stages) in [("pong", []), ("other", [TargetException.Stage.lost])] {
            let text = "modules: {chat: {prober: tcp, tcp: {query_response: [{send: ping}, {expect_bytes: \(word)}]}}}"
            prober.loop.use(try ModuleSet(OptionFile(path: "modules"), text: text))
            _ = try await prober.report { $0.isFit && $0.exceptions.map(\.stage) == stages }
        }
        #expect(prober.loop.statistics.rejected > 0 && prober.loop.statistics.failed(.malformed) == 0)
    }

    @Test func anAddressThatMakesNoSenseIsNeverUp() async throws {
        let prober = try TestProber()
        prober.watch([(.tcp, "127.0.0.1"), (.http, "ftp://127.0.0.1/")])
        #expect(try await prober.verdict() == .invalidAddress)
        _ = try await prober.report { _ in prober.loop.measurements.result(of: TargetID(2))?.obstacle != nil }
    }
}
