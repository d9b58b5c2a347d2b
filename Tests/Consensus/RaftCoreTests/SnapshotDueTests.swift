import Testing

@testable import RaftCore

/// When the next snapshot is due. Each one costs the encoding of the whole state.
@Suite struct SnapshotDueTests {
    private let configuration = raftConfiguration {
        $0.compactBytes = 2_000
        $0.tailEntries = 8
    }

    /// An entry with this command counts 100 bytes.
    private let bytes = [UInt8](repeating: 1, count: 76)

    /// A process that has run for a year takes them no more often than one that has just started.
    @Test func equallyManyEntriesLieBetweenAnyTwoSnapshots() throws {
        var bench = Bench(voters: 1, configuration: configuration)
        bench.lead(with: [])
        var distances: [UInt64] = []
        var covered = LogIndex.zero
        for _ in 0..<200 {
            let last = try bench.propose(bytes)
            bench.confirm()
            guard bench.node.isSnapshotDue else { continue }
            bench.compact(at: last)
            bench.confirm()
            #expect(!bench.node.isSnapshotDue)
            distances.append(last.rawValue - covered.rawValue)
            covered = last
        }
        #expect(distances.count > 10)
        // Eight entries stay in the log each time, so that twelve more make 2,000 bytes.
        #expect(distances.dropFirst().allSatisfy { $0 == 12 }, "\(distances)")
    }

    /// Leaders that fail one after another may each replace the entries of the one before.
    @Test func entriesThatWereReplacedBringNoSnapshotForward() {
        var bench = Bench(configuration: configuration)
        func append(_ indices: ClosedRange<UInt64>, of leaderTerm: UInt64, after previousTerm: UInt64, commit: UInt64 = 0) {
            let entries = indices.map { LogEntry(index: index($0), term: term(leaderTerm), content: .command(bytes)) }
            let request = AppendRequest(
                previousIndex: index(indices.lowerBound - 1), previousTerm: term(previousTerm), entries: entries, commit: index(commit))
            bench.receive(.append(request), term: leaderTerm, from: 2 + leaderTerm % 2)
            bench.confirm()
        }
        for leaderTerm in 2...8 as ClosedRange<UInt64> { append(2...11, of: leaderTerm, after: 1) }
        append(2...11, of: 9, after: 1, commit: 11)
        #expect(bench.node.commitIndex == index(11))
        #expect(!bench.node.isSnapshotDue)
        append(12...21, of: 9, after: 9, commit: 21)
        #expect(bench.node.isSnapshotDue)
    }
}
