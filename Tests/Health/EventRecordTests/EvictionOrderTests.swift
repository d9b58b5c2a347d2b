import Testing

@testable import EventRecord

struct EvictionOrderTests {
    @Test func `the verdicts of many noisy targets push out no command and no mass outage`() {
        let owners = Array(repeating: ["", EventRow.sharedPrefix + "down 9"], count: 20).joined() + (0..<6_000).map { "t\($0 % 1_000)" }
        let rows = owners.map { Eviction.Row(owner: $0, bytes: 200, isProbe: false, isCommand: $0.isEmpty, isRecent: true) }
        var eviction = Eviction()
        for row in rows { eviction.count(row) }
        eviction.decide(excess: 0.01)
        let lost = rows.filter { eviction.takes($0) }
        #expect(!lost.isEmpty && lost.allSatisfy { $0.owner.hasPrefix("t") })
    }
}
