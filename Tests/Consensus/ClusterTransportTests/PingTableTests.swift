import NodeReplica
import Testing

@testable import ClusterTransport

struct PingTableTests {
    @Test func `a round trip is measured by what was sent, whatever comes back`() {
        var pings = PingTable()
        let first = pings.begin(at: 1_000)
        let second = pings.begin(at: 2_000)
        #expect(pings.end(0, at: 5_000) == nil)
        #expect(pings.end(.max, at: 5_000) == nil)
        #expect(pings.end(second, at: 5_000) == .nanoseconds(3_000))
        #expect(pings.end(second, at: 6_000) == nil, "an answer counts once")
        #expect(pings.end(first, at: 6_000) == nil, "one that was overtaken measures nothing")
    }

    @Test func `pings without an answer are forgotten, the oldest first`() {
        var pings = PingTable()
        let first = pings.begin(at: 0)
        let second = pings.begin(at: 1)
        for at in 2..<Int64(PingTable.maximumPending + 1) { _ = pings.begin(at: at) }
        #expect(pings.end(first, at: 100) == nil)
        #expect(pings.end(second, at: 100) == .nanoseconds(99))
    }

    @Test func `a long silence costs the pings in it, and none after it`() {
        var pings = PingTable()
        let silent = (0..<1_000).map { pings.begin(at: $0) }
        #expect(zip(silent, silent.dropFirst()).allSatisfy { $0 < $1 }, "each has a number of its own")
        #expect(pings.end(silent[999 - PingTable.maximumPending], at: 5_000) == nil)
        #expect(pings.end(silent[1_000 - PingTable.maximumPending], at: 5_000) == .nanoseconds(4_000 + PingTable.maximumPending))
        #expect(pings.end(silent[999], at: 5_000) == .nanoseconds(4_001), "the last one")
        // As many as before may wait again.
        let later = (0..<Int64(PingTable.maximumPending)).map { pings.begin(at: 6_000 + $0) }
        for (number, sequence) in later.enumerated() {
            #expect(pings.end(sequence, at: 7_000) == .nanoseconds(1_000 - number), "answers in the order of the pings")
        }
        let last = pings.begin(at: 8_000)
        #expect(pings.end(last, at: 7_999) == .zero, "never less than nothing")
    }
}
