import RaftCore
import Testing

@testable import NodeReplica

/// A follower of three nodes waits for a large frame.
@Suite struct LeaderLinkTests {
    /// Rates are in bytes a second: of the frame, and of the link to the other follower. Stalls are in tenths of a second.
    private func abandonedAfter(length: Int, rate: Int, otherRate: Int, stalled: Range<Int> = 0..<0, otherStalled: Range<Int> = 0..<0) -> (
        seconds: Double?, padding: Int
    ) {
        let start = MonotonicInstant(nanoseconds: 0)
        var link = LeaderLink(PartialFrame(received: 0, length: length), on: ConnectionID(1), term: Term(1), at: start)
        var (padding, queued, received) = (0, 0, 0)
        for tenth in 1..<length * 10 / rate {
            if !otherStalled.contains(tenth) { queued = max(0, queued - otherRate / 10) }
            guard !stalled.contains(tenth) else { continue }
            received += rate / 10
            let step = link.received(
                PartialFrame(received: received, length: length), followers: 2, electionTimeout: .seconds(1),
                at: start + .milliseconds(100 * tenth)
            ) { [queued] _ in queued == 0 }
            if case .pad(let bytes) = step { (padding, queued) = (padding + bytes, queued + bytes) }
            if step == .abandon { return (Double(tenth) / 10, padding) }
        }
        return (nil, padding)
    }

    @Test(arguments: [200_000, 1_000_000, 10_000_000]) func `it leaves a leader whose link alone is narrow`(length: Int) throws {
        #expect(try #require(abandonedAfter(length: length, rate: 12_500, otherRate: 1_000_000).seconds) < 3)
    }

    /// The leader's uplink carries the frame twice.
    @Test(arguments: [12_500, 25_000, 40_000]) func `it stays where all links are narrow, and compares them at most three times`(
        otherRate: Int
    ) {
        let outcome = abandonedAfter(length: 1_000_000, rate: 12_500, otherRate: otherRate)
        #expect(outcome.seconds == nil && (1...750_000).contains(outcome.padding))
    }

    @Test func `a stall of equal links is no reason`() {
        #expect(abandonedAfter(length: 350_000, rate: 125_000, otherRate: 250_000, stalled: 2..<22).seconds == nil)
    }

    @Test func `padding that is held up once gets another chance`() throws {
        #expect(try #require(abandonedAfter(length: 1_000_000, rate: 12_500, otherRate: 1_000_000, otherStalled: 20..<45).seconds) < 6)
    }

    @Test func `a short wait is better than an election`() {
        let outcome = abandonedAfter(length: 80_000, rate: 12_500, otherRate: 1_000_000)
        #expect(outcome.seconds == nil && outcome.padding == 0)
    }
}
