import Testing

@testable import RaftCore

/// A follower has committed entries 1 to 4, of terms 1, 2, 2 and 3. Its new leader may have another history.
@Suite struct ForkTests {
    @Test(
        arguments: [
            (4, 3, false), (5, 3, false), (9, 5, false), (2, 2, false), (4, 2, true), (4, 5, true), (2, 5, true), (9, 2, true),
        ] as [(UInt64, UInt64, Bool)], [false, true])
    func anEntryThatContradictsTheCommittedLogIsReported(entry: (index: UInt64, term: UInt64, forks: Bool), isCompacted: Bool) {
        let position = LogPosition(index: index(entry.index), term: term(entry.term))
        var bodies: [Message.Body] = [
            .append(AppendRequest(previousIndex: position.index, previousTerm: position.term, entries: [], commit: .zero)),
            .snapshotChunk(
                SnapshotChunk(
                    position: position, membership: membership(voters: 3), membershipIndex: index(1), checksum: 1, totalBytes: 8, offset: 0,
                    bytes: [1])),
        ]
        if entry.index == 2 {
            bodies.append(
                .append(AppendRequest(previousIndex: index(1), previousTerm: term(1), entries: [noop(2, entry.term)], commit: .zero)))
        }
        for body in bodies {
            var bench = Bench(term: 3, terms: [2, 2, 3], configuration: raftConfiguration { $0.tailEntries = 0 })
            bench.hear(2, term: 3, commit: 4)
            if isCompacted { bench.compact(at: index(4)) }
            let before = bench.node.log
            bench.receive(body, term: 5, from: 3)
            bench.confirm()
            let isReported = bench.facts.contains { if case .forked(position, _) = $0 { true } else { false } }
            #expect(isReported == entry.forks && bench.sent.isEmpty == entry.forks && bench.node.log == before, "\(body)")
        }
    }

    @Test func aDeposedLeaderMayHaveOtherEntries() {
        var bench = Bench(term: 3, terms: [2, 2, 3])
        bench.hear(2, term: 3, commit: 4)
        bench.receive(.append(AppendRequest(previousIndex: index(4), previousTerm: term(2), entries: [], commit: .zero)), term: 2, from: 3)
        #expect(bench.facts == [])
    }
}
