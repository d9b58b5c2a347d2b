import ClusterHealth
import RaftCore
import Testing

@testable import ClusterSimulator

@Suite struct WallTruthTests {
    /// The first node leads, and dates a round `error` milliseconds off.
    private func isAccepted(clocks: [Int64], error: Int64, isGuess: Bool = false) -> Bool {
        var checker = WallTruth(hasTrueRates: true)
        let voters = clocks.indices.map { NodeID(UInt64($0 + 1)) }
        for (id, clock) in zip(voters, clocks).reversed() {
            checker.read(
                WallTime(milliseconds: VirtualClock.trueWall(at: 0) + clock), by: id, isLeader: id == voters[0], voters: voters, at: 0)
        }
        let round = HealthRound(
            clusterTime: ClusterTime(milliseconds: 0), wallTime: WallTime(milliseconds: VirtualClock.trueWall(at: 0) + error),
            ruleVersion: 0,
            settings: VerdictSettings())
        return (try? checker.proposed(round, by: voters[0], voters: voters, isGuess: isGuess, at: 0)) != nil
    }

    @Test func `a leader that goes by its own wrong clock is found`() {
        #expect(!isAccepted(clocks: [900_000, 0, 0], error: 900_000))
        #expect(!isAccepted(clocks: [900_000, 0, 0], error: 900_000, isGuess: true))
        #expect(!isAccepted(clocks: [-900_000, 0, 0], error: -900_000))
        #expect(!isAccepted(clocks: [0, 0, 0], error: 1))
        #expect(isAccepted(clocks: [900_000, 0, 0], error: 0))
        #expect(isAccepted(clocks: [-900_000, 0, 0], error: -900_000, isGuess: true))
    }

    @Test func `a majority may be wrong, and a single voter trusts its clock`() {
        #expect(isAccepted(clocks: [900_000, 900_000, 0], error: 900_000))
        #expect(isAccepted(clocks: [900_000], error: 900_000))
        #expect(!isAccepted(clocks: [900_000], error: 0))
    }
}
