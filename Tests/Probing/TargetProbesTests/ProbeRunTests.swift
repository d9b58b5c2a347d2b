import CProbeTLS
import ClusterHealth
import Dispatch
import EventLoops
import Glibc
import NameResolution
import ProbeKinds
import ProbeOptions
import TestSupport
import Testing

@testable import ProbeRuntime

/// Single probes against servers on loopback.
@Suite(.idlePool, .timeLimit(.minutes(3))) struct ProbeRunTests {
    /// A busy machine may leave a probe with a short timeout without a result, so that one is repeated.
    private func probe(_ options: String, _ behaviour: TestServer.Behaviour, timeout: Duration = .seconds(60)) async throws -> ProbeResult {
        let (server, probes) = (try TestServer(behaviour), OneOffProbes())
        defer { withExtendedLifetime(server) { probes.stop() } }
        let request = ProbeRequest(try TCPProbe(OptionSection.parse(options)), address: "127.0.0.1:\(server.port)", timeout: timeout)
        while true {
            try Task.checkCancellation()
            let result = await probes.run(request)
            if result.obstacle != .overloaded { return result }
        }
    }

    private static let hanging: [(String, TestServer.Behaviour, String)] = [
        ("{}", .drops, "connect"), ("{tls: true, tls_config: {insecure_skip_verify: true}}", .isSilent, "tls"),
        ("query_response: [{expect: x}]", .isSilent, "query_response"),
    ]

    @Test(arguments: hanging) func aTimeoutNamesItsPhase(options: String, server: TestServer.Behaviour, phase: String) async throws {
        let result = try await probe(options, server, timeout: .milliseconds(1_500))
        #expect(result.problem == .silent && result.detail == "timed out after 1.5 s in the \(phase) phase")
    }

    private static let dialogues: [(String, TestServer.Behaviour, String)] = [
        ("{expect: ^b$}, {expect_bytes: cd}, {expect: ^e$}", .drips("a\nb\r\ncde"), ""),
        ("{send: a}, {expect: ^end}", .says(String(repeating: "-\n", count: 1_000) + "end\n"), ""),
        ("{expect: x}", .drips("\u{1b}[m\n"), #"step 1: no line matched expect; got "\x1b[m""#),
        ("{send: hunter2}, {expect_bytes: ok}", .says("hunter2?\n"), "step 2: the response differs from expect_bytes"),
        ("{expect: x}", .floods("a"), "step 1: a line is longer than 64 KiB"),
        ("{expect_bytes: abc}", .drips("ab"), "step 1: the server closed the connection before the expected response"),
        ("{expect: x}", .resets, "127.0.0.1: connection reset by peer"),
    ]

    @Test(arguments: dialogues.indices) func aDialogueSaysWhereItFailed(index: Int) async throws {
        let (steps, server, detail) = Self.dialogues[index]
        let result = try await probe("query_response: [\(steps)]", server)
        #expect(result.detail == detail)
        #expect(result.isSuccess == detail.isEmpty)
    }

    @Test func whatWasMatchedBecomesALabel() async throws {
        let result = try await probe("query_response: [{expect: 'v(.)', labels: [{name: version, value: '${1}.0'}]}]", .drips("v7\n"))
        #expect(result.samples.first { $0.name == "probe_expect_info" }?.labels == [Target.Label(name: "version", value: "7.0")])
    }

    @Test(arguments: ["source_ip_address: 192.0.2.1", "{tls: true, tls_config: {ca: no}}", "{tls: true, tls_config: {cert: a, key: b}}"])
    func optionsThatThisMachineCannotUseGiveNoResult(options: String) async throws {
        #expect(try await probe(options, .isSilent).obstacle != nil)
    }

    @Test func aTimeoutThatTheProberHasUsedUpIsNoResult() async {
        let (probes, gate) = (OneOffProbes(), DispatchSemaphore(value: 0))
        defer { probes.stop() }
        let stalled = await probes.run(ProbeRequest(address: "", timeout: .milliseconds(100)) { _ in usleep(100_000) })
        let computing = await probes.run(ProbeRequest(address: "", timeout: .milliseconds(100)) { $0.offload({ gate.wait() }, then: {}) })
        gate.signal()
        #expect([stalled.obstacle, computing.obstacle] == [.overloaded, .overloaded])
    }

    @Test func probesBeyondTheLimitAreRefusedAndStoppingEndsTheRest() async {
        let probes = OneOffProbes(maximumInFlight: 100)
        let (results, sink) = AsyncStream<ProbeObstacle?>.makeStream()
        for _ in 0..<101 { probes.run(ProbeRequest(address: "", timeout: .seconds(600)) { _ in }) { sink.yield($0.obstacle) } }
        probes.stop()
        sink.finish()
        let expected: [ProbeObstacle?] = [.overloaded] + Array(repeating: .stopped, count: 100)
        let seen: [ProbeObstacle?] = await results.reduce(into: []) { $0.append($1) }
        #expect(seen == expected)
    }

    @Test func aFloodIsReadInSlicesAndLeavesNothingBehind() throws {
        let (server, loop) = (try TestServer(.floods("a")), try IOLoop())
        let worker = ProbeWorker(loop, ProbeEnvironment(ProbeSettings(), maximumSockets: 1))
        let addresses = ["127.0.0.1"].compactMap { NetworkAddress(numeric: $0) }
        let request = ProbeRequest(address: "", timeout: .seconds(60)) { $0.connect(to: addresses, port: server.port) { _ in } }
        var (outcomes, turns) = ([ProbeResult.Outcome](), [0])
        weak let run = worker.makeRun(request) { outcomes.append($0.outcome) }
        run?.connect(to: addresses, port: server.port) { [run] in
            $0.receive({ turns[turns.count - 1] += $0.count }, end: { run?.giveUp("ended") })
        }
        worker.start(request) { outcomes.append($0.outcome) }
        while turns.reduce(0, +) < 4 << 20 {
            loop.turn()
            turns.append(0)
        }
        run?.succeed()
        loop.later {}
        loop.turn()
        #expect(turns.allSatisfy { $0 <= 65_536 })
        #expect(outcomes == [.noResult(.overloaded), .success], "there is one socket")
        #expect(run == nil && worker.environment.sockets.take())
    }

    @Test func aDetailIsOneShortLineWithoutSecrets() async {
        let probes = OneOffProbes()
        defer { probes.stop() }
        let text = "hunter22\r\n\u{202e}http://me:pw@db1/ " + String(repeating: "\u{301}", count: 9_999)
        let result = await probes.run(ProbeRequest(address: "", timeout: .seconds(99), secrets: [Secret("hunter22")]) { $0.giveUp(text) })
        #expect(result.detail.hasPrefix("xxxxx   http://xxxxx@db1/"))
        #expect(result.detail.unicodeScalars.count == ProbeResult.maximumDetail)
    }

    @Test func anAcceptedChainHoldsOnlyForItsHostAndUntilItExpires() {
        let cache = ChainCache()
        func subject(_ host: String) -> ChainCache.Subject { ChainCache.Subject(host: host, acceptsCommonName: false) }
        let terms = [30, 20].map { quorum_term(expiry: $0, warning_time: 0, warned_expiry: $0) }
        _ = cache.add(
            CertificateChain(unsafe CertificateFields { _, _ in }, earliestExpiry: 30, leafTerm: terms[0], verifiedTerm: terms[1]), .one,
            for: subject("a"), at: 10)
        let asked: [(ChainCache.Digest, String, Int64)] = [
            (.one, "a", 19), (.one, "a", 20), (.one, "a", 9), (.one, "b", 19), (.zero, "a", 19),
        ]
        #expect(asked.map { cache.accepted($0, for: subject($1), at: $2) != nil } == [true, false, false, false, false])
    }

    @Test func aFailedSearchIsNotRepeatedForFiveMinutes() {
        let cache = ChainCache()
        cache.noteNoPath(.one, at: 10)
        #expect([9, 10, 309, 310].map { cache.hasNoPath(.one, at: $0) } == [false, true, true, false] && !cache.hasNoPath(.zero, at: 10))
    }

    @Test func everyShortAddressIsRefusedOrReadsBackTheSame() {
        var texts = [""]
        for _ in 0..<5 { texts = [""] + texts.flatMap { text in "a1:[ ".map { text + String($0) } } }
        let parsed = (texts + texts.map { "[a]" + $0 }).compactMap { try? HostPort($0, allowed: "") }
        let changed = parsed.filter {
            (try? HostPort(($0.host.contains(":") ? "[\($0.host)]" : $0.host) + ($0.port.map { ":\($0)" } ?? ""), allowed: "")) != $0
                || $0.host.contains(" ")
        }
        #expect(changed.isEmpty && parsed.contains(HostPort(host: "a", port: 11)))
    }
}
