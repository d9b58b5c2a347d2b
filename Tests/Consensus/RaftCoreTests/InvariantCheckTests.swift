import Testing

@testable import RaftCore

@Suite struct InvariantCheckTests {
    /// A healing node acts on messages that it does not admit, and can even raise its term for one.
    @Test func theInvariantsAreCheckedAfterAnInputThatEndsEarly() {
        let inputs: KeyValuePairs<String, (inout Bench) -> Void> = [
            "a heartbeat": { $0.receive(.heartbeat(Heartbeat(commit: .zero, round: 1)), term: 3, from: 2) },
            "its own message": { $0.receive(.timeoutNow, term: 2, from: 1) },
            "a proposal": { _ = try? $0.propose() },
            "a leadership check": { _ = try? $0.node.requestLeadershipCheck(now: .start) },
            "a transfer": { try? $0.node.transferLeadership(to: nil, now: .start) },
            "a slow leader": { $0.node.abandonLeader(now: .start) },
        ]
        for (name, input) in inputs {
            var bench = Bench(term: 2, terms: [2])
            bench.greeted(by: 2, floor: StoreFloor(index: index(5), term: term(2)))
            bench.node.checked = CheckedState()
            input(&bench)
            #expect(bench.node.checked.hardState.term == term(2), "\(name)")
        }
    }
}
