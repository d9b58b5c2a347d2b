import RaftCore
import Testing

@testable import NodeReplica

struct HeartbeatTableTests {
    @Test func aDistantPeerHasItsRoundTripAndFailsOnlyWhenItIsSilent() {
        var (table, counters, peer) = (HeartbeatTable(), ReplicaCounters(), NodeID(2))
        func failures(from first: Int64, responds: Bool) -> UInt64 {
            let before = counters.heartbeatFailures[peer] ?? 0
            for round in first..<first + 20 {
                let now = MonotonicInstant(nanoseconds: round * 100_000_000)
                table.sent(round: UInt64(round), to: peer, at: now, interval: .milliseconds(100), counters: &counters)
                // The replies come in pairs.
                guard responds, round % 2 == 0, round > 4 else { continue }
                for earlier in [4, 3] { table.responded(round: UInt64(round) - UInt64(earlier), by: peer, at: now, counters: &counters) }
            }
            return (counters.heartbeatFailures[peer] ?? 0) - before
        }
        _ = failures(from: 1, responds: true)
        #expect(failures(from: 21, responds: true) == 0)
        #expect(counters.heartbeatRoundTrip[peer] == .milliseconds(300))
        #expect(failures(from: 41, responds: false) == 14)
    }
}
