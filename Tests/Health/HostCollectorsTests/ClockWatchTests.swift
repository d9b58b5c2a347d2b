import ClusterHealth
import Findings
import RaftCore
import Testing

@Suite struct ClockWatchTests {
    /// The members that are named at any time in ten minutes. `clock` gives the time in a member's sample at each second.
    private func named(among count: Int = 3, interval: Int = 1, from start: Int = 0, clock: (_ member: Int, _ second: Int) -> Int) -> Set<
        String
    > {
        var watch: ClockWatch = ClockWatch(interval: .seconds(interval))
        var names: Set<String> = []
        for second in stride(from: 0, to: 600, by: interval) {
            var rows: NodeMap<MemberRow> = NodeMap()
            for member in 0..<count {
                var row: MemberRow = MemberRow(name: "m\(member)", role: .voter, address: "m\(member):1", webURL: "")
                row.sample = HealthSample(measuredAt: WallTime(milliseconds: Int64(clock(member, second)) * 1_000), version: "")
                rows[NodeID(UInt64(member + 1))] = row
            }
            let members: [Membership.Member] = rows.map { .init(id: $0, name: $1.name, role: .voter, address: $1.address, webURL: "") }
            let view: ClusterHealthView = ClusterHealthView(
                membership: Membership(clusterID: ClusterID(high: 1, low: 1), members: members), rows: rows,
                clusterTime: ClusterTime(milliseconds: 1), wallTime: WallTime(milliseconds: 1), transitions: [])
            if second == start { names = [] }
            names.formUnion(watch.findings(in: view, at: MonotonicInstant(nanoseconds: Int64(second) * 1_000_000_000)).map(\.subject))
        }
        return names
    }

    @Test(arguments: [
        ([7_200, 0, 0], ["m0"]), ([0, -65, 0], ["m1"]), ([0, 59, 0], []), ([-50, 0, 50], []), ([7_200], []), ([0, 90], ["m0", "m1"]),
        ([90, 90, 0, 0, 0], ["m0", "m1"]),
    ]) func `A clock that is over a minute from most others is named`(offsets: [Int], expected: [String]) {
        let found: Set<String> = named(among: offsets.count) { member, second in second - (second + member * 5) % 15 + offsets[member] }
        #expect(found == Set(expected))
    }

    @Test func `An old sample is no wrong clock`() {
        let stored: Set<String> = named { member, second in member == 0 && second < 300 ? -86_400 : second }
        let frozen: Set<String> = named { member, second in member == 0 ? second : min(second, 100) }
        let late: Set<String> = named { member, second in member == 0 && (100..<400).contains(second) ? 100 + second / 300 : second }
        let slow: Set<String> = named(interval: 60) { member, second in member == 0 ? second - 110 : second }
        #expect([stored, frozen, late, slow] == [[], [], [], []])
    }

    @Test(arguments: [(600, ["m0"]), (400, [])]) func `While a member is away, only a repair ends the finding`(
        repair: Int, expected: [String]
    ) {
        let found: Set<String> = named(from: 500) { member, second in
            [second + (second < repair ? 7_200 : 0), second, min(second, 100)][member]
        }
        #expect(found == Set(expected))
    }

    @Test func `The loss of a member does not put the blame on the right clock`() {
        let found: Set<String> = named { member, second in [second + 7_200, second, min(second, 100)][member] }
        #expect(found == ["m0"])
    }
}
