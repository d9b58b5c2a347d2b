import ClusterHealth
import NameResolution
import ProbeKinds
import RaftCore
import Synchronization
import TestSupport
import Testing

@testable import ProbeRuntime

/// A visit that is due, against servers on loopback.
@Suite(.idlePool, .timeLimit(.minutes(3))) struct TrialProbeTests {
    private static let cases: [(TestServer.Behaviour, TargetProblem?)] = [
        (.drips("SSH-2.0-b\r\n"), nil), (.refuses, .refused), (.isSilent, .silent),
    ]

    @Test(arguments: cases.indices) func `a visit changes neither the verdict nor the winner, and runs to its own end`(index: Int)
        async throws
    {
        let names = try TestNameServer(["two.example": ["127.0.0.1", "127.0.0.9"]])
        let good = try TestServer(.drips("SSH-2.0-a\r\n"))
        let other = try TestServer(Self.cases[index].0, address: "127.0.0.9", port: good.port)
        let probes = OneOffProbes(ProbeSettings(userAgent: "", certificateAuthorities: nil, nameServer: names.address))
        defer { withExtendedLifetime((names, good, other)) { probes.stop() } }
        let request = ProbeRequest(address: "two.example:\(good.port)", timeout: .seconds(10), isBuiltIn: true, isScheduled: true) {
            TCPProbe.sshBanner.start($0)
        }
        let all = ["127.0.0.1", "127.0.0.9"].compactMap { NetworkAddress(numeric: $0) }
        let former = ProbeResult(outcome: .success)
        let hops: [Hop] = all.map { Hop(host: nil, address: $0) }
        var survey: FallbackSurvey = FallbackSurvey(at: MonotonicInstant(nanoseconds: former.ended.nanoseconds - 60_000_000_000))
        survey.keep(all, of: nil, at: former.ended)
        request.lessons.withLock { [survey] in ($0.survey, $0.lastWinners) = (survey, [hops[0]]) }
        _ = request.survey(after: former)

        let verdict = await probes.run(request)
        #expect(verdict.isSuccess && verdict.isTrial)
        func visited() -> FallbackSurvey.Entry? { request.survey(after: verdict)?.entries.first { $0.alternative == .address(hops[1]) } }
        while visited()?.ended == nil { try await Task.sleep(for: .milliseconds(100)) }
        let winners = request.lessons.withLock { $0.lastWinners }
        #expect(visited()?.problem == Self.cases[index].1 && winners == [hops[0]])
    }
}
