import ClusterHealth
import LogStorage
import RaftCore
import SQLite
import Testing
import WireFormat

/// A program that does not know targets must not open a store with them, and must open any other.
@Suite struct TargetsFormatTests {
    let temporary: TemporaryFolder
    let path: String

    init() throws {
        temporary = try TemporaryFolder()
        path = temporary.folder("a")
    }

    /// - Parameter targetSet: nil for a round that is only about members.
    private func round(_ targetSet: TargetSetRound?) -> HealthRound {
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: 9), wallTime: WallTime(milliseconds: 9), ruleVersion: 2, settings: VerdictSettings())
        round.samples[NodeID(1)] = HealthSample(measuredAt: WallTime(milliseconds: 9), version: "1")
        round.targetSet = targetSet
        return round
    }

    private func entry(_ index: UInt64, _ round: HealthRound) -> LogEntry {
        LogEntry(index: LogIndex(index), term: Term(1), content: .command(HealthRoundCoding.encode(round)))
    }

    private func snapshot(of round: HealthRound) -> Snapshot {
        var view = ClusterHealthView()
        view.apply(exampleMembership)
        _ = view.apply(round)
        return Snapshot(
            position: LogPosition(index: LogIndex(5), term: Term(1)), membership: exampleMembership, membershipIndex: LogIndex(1),
            bytes: SnapshotCoding.encode(view))
    }

    /// Writes, and opens the store once more.
    ///
    /// - Returns: the format that a program compares with those it knows.
    private func format(after writes: [StorageWrite]) async throws -> Int? {
        let (store, _) = try openStore(path)
        for write in writes { try await store.write([write]) }
        try store.close()
        let (again, recovered) = try openStore(path)
        #expect(recovered.entries == writes.flatMap(\.entries))
        try again.close()
        let db = try SQLiteConnection(path: path + "/" + storeName)
        defer { #expect(throws: Never.self) { try db.close() } }
        return try db.value("PRAGMA user_version")?.integer.map { Int($0) }
    }

    private func write(_ index: UInt64, _ round: HealthRound) -> StorageWrite {
        StorageWrite(number: WriteNumber(index), hardState: HardState(term: Term(1)), entries: [entry(index, round)])
    }

    @Test func aStoreWithoutTargetsKeepsTheFormerFormat() async throws {
        #expect(try await format(after: [write(1, round(nil)), write(2, round(nil))]) == 2)
    }

    @Test func anEntryAboutTargetsGivesTheStoreALaterFormat() async throws {
        #expect(try await format(after: [write(1, round(nil)), write(2, round(TargetSetRound(isBlind: true))), write(3, round(nil))]) == 3)
    }

    private static let withModules: TargetSetRound = {
        var part = TargetSetRound()
        part.requiredLevel = FeatureLevel.modules
        return part
    }()

    @Test func anEntryThatNeedsPlansRaisesItAgain() async throws {
        var part = TargetSetRound()
        part.requiredLevel = FeatureLevel.plans
        #expect(try await format(after: [write(1, round(part)), write(2, round(Self.withModules))]) == 5)
    }

    @Test(arguments: [(FeatureLevel.probers, 6), (FeatureLevel.checks, 7), (FeatureLevel.requests, 8)])
    func anEntryThatNeedsNamedProbersOrChecksRaisesItOnceMore(level: UInt32, expected: Int) async throws {
        var part = TargetSetRound()
        part.requiredLevel = level
        #expect(try await format(after: [write(1, round(Self.withModules)), write(2, round(part))]) == expected)
    }

    @Test func anEntryThatNeedsModulesRaisesItForGood() async throws {
        let plain = round(TargetSetRound(isBlind: true))
        #expect(try await format(after: [write(1, plain), write(2, round(Self.withModules)), write(3, plain)]) == 4)
    }

    @Test(arguments: [(nil, 2), (TargetSetRound(isBlind: true), 3), (withModules, 4)])
    func soDoesASnapshotFromTheLeader(targetSet: TargetSetRound?, expected: Int) async throws {
        let received = snapshotWrite(snapshot(of: round(targetSet)), .replace, hardState: HardState(term: Term(1)))
        #expect(try await format(after: [received]) == expected)
    }
}
