import ClusterHealth
import NameResolution
import Synchronization
import TestSupport
import Testing

@testable import ProbeRuntime

@Suite(.idlePool, .timeLimit(.minutes(3))) struct AddressRaceTests {
    /// The first address of `www` fails, and is the only one in the next answer.
    @Test func `a run keeps its address when DNS gives another part of the pool meanwhile`() async throws {
        let names = try TestNameServer(["bare.example": ["127.0.0.1"], "www.example": ["127.0.0.8", "127.0.0.9"]])
        let probes = OneOffProbes(ProbeSettings(userAgent: "", certificateAuthorities: nil, nameServer: names.address))
        defer { withExtendedLifetime(names) { probes.stop() } }
        let broken = Mutex<NetworkAddress?>(nil)
        let request = ProbeRequest(address: "bare.example", timeout: .seconds(60), isBuiltIn: true) { run in
            run.resolve(HostPort(host: "bare.example", port: nil), .any) { _ in
                // The second run waits until the first answer has expired.
                run.schedule(after: broken.withLock { $0 == nil } ? 0 : 1_500_000_000) {
                    run.resolve(HostPort(host: "www.example", port: nil), .any) { found in
                        let bad = broken.withLock { $0 ?? found[0] }
                        broken.withLock { $0 = bad }
                        names.move("www.example", to: "\(bad)")
                        if found[0] == bad { run.fail(TargetProblem(status: 503), "") } else { run.succeed() }
                    }
                }
            }
        }
        #expect(await probes.run(request).isSuccess)
    }
}
