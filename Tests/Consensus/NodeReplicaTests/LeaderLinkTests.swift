import RaftCore
import Testing

@testable import NodeReplica

/// A follower of three nodes waits for a large frame.
@Suite struct LeaderLinkTests {
    /// Rates are in bytes a second: of the frame, and of the link to the other follower.
    private func abandonedAfter(length: Int, rate: Int, otherRate: Int) -> (seconds: Double?, padding: Int) {
        let start = MonotonicInstant(nanoseconds: 0)
        var link = LeaderLink(PartialFrame(received: 0, length: length), on: ConnectionID(1), term: Term(1), at: start)
        var padding = 0
        for tenth in 1..<length * 10 / rate {
            let now = start + .milliseconds(100 * tenth)
            let step = link.received(
                PartialFrame(received: rate * tenth / 10, length: length), followers: 2, electionTimeout: .seconds(1), at: now
            ) { [padding] in now >= $0 + .seconds(padding) / otherRate }
            if case .pad(let bytes) = step { padding += bytes }
            if step == .abandon { return (Double(tenth) / 10, padding) }
        }
        return (nil, padding)
    }

    @Test(arguments: [200_000, 1_000_000, 10_000_000]) func `it leaves a leader whose link alone is narrow`(length: Int) throws {
        #expect(try #require(abandonedAfter(length: length, rate: 12_500, otherRate: 1_000_000).seconds) < 3)
    }

    /// The leader's uplink carries the frame twice.
    @Test(arguments: [12_500, 25_000, 40_000]) func `it stays where all links are narrow, and compares them once`(otherRate: Int) {
        let outcome = abandonedAfter(length: 1_000_000, rate: 12_500, otherRate: otherRate)
        #expect(outcome.seconds == nil && (1...250_000).contains(outcome.padding))
    }

    @Test func `a short wait is better than an election`() {
        let outcome = abandonedAfter(length: 80_000, rate: 12_500, otherRate: 1_000_000)
        #expect(outcome.seconds == nil && outcome.padding == 0)
    }
}
