import ClusterHealth
import Foundation
import RaftCore
import TestSupport
import Testing
import WireFormat

/// A backup that commit ace37b2 made of three nodes with a module, a source, a maintenance and two outages.
@Suite struct BackupTests {
    private let bytes: [UInt8]

    init() throws { bytes = try Self.fixture("backup-ace37b2.txt") }

    private static func fixture(_ name: String) throws -> [UInt8] {
        let text = try Repository.text("Tests/Consensus/LogStorageTests/Fixtures/\(name)")
        return Array(try #require(Data(base64Encoded: text, options: .ignoreUnknownCharacters)))
    }

    private func expectWhole(_ view: ClusterHealthView) throws {
        let (targetSet, now, history) = (view.targetSet, try #require(view.clusterTime), try #require(view.uptime))
        let targets = zip(targetSet.targets, targetSet.rows).map { target, row in
            let outages = history.targets.outages(of: UInt64(row.id.rawValue)).map { "\($0.reason) \($0.downMilliseconds / 1_000) s" }
            return [target.name, target.module, row.problem?.label ?? "up", targetSet.maintenance(of: row.id, at: now)?.reason ?? ""]
                + outages
        }
        #expect(
            targets == [
                ["dead", "", "refused", "", "refused 25 s"], ["returned", "", "up", "", "refused 7 s"], ["serviced", "", "up", "new disk"],
                ["steady", "port", "up", ""], ["127.0.29.4:9000#port", "port", "up", ""],
            ])
        #expect(targetSet.sources.map(\.name) == ["http://127.0.29.9:44787"])
        let totals = history.targets.totals(of: UInt64(targetSet.rows[1].id.rawValue), last: UptimeWindow.day.milliseconds)
        #expect(totals.down == 7_005 && totals.outages == 1 && totals.ratio.map { Int($0 * 100) } == 72)
    }

    @Test func aReleasedBackupOpensWithItsHistory() throws {
        let state = try BackupFile.decode(bytes)
        #expect(state.clusterName == "default" && state.memberName == "a" && state.position.index == LogIndex(140))
        try expectWhole(state.view)
        #expect(try BackupFile.decode(BackupFile.encode(state)) == state)
    }

    /// Commit 69e8d82 made it while a window and a plan were running.
    @Test func aReleasedBackupOpensWithItsPlansAndWindows() throws {
        let state = try BackupFile.decode(Self.fixture("backup-69e8d82.txt"))
        let (targetSet, now) = (state.view.targetSet, try #require(state.view.clusterTime))
        #expect(targetSet.schedule.plans.map(\.reason) == ["patching", "move", "patching", "upgrade", "new disk"])
        #expect(targetSet.schedule.plans.map(\.isRecurring) == [true, false, true, false, false])
        #expect(targetSet.schedule.upcoming.map(\.start.milliseconds) == [1_798_952_400_000, 1_803_866_400_000, 1_803_952_800_000])
        #expect(targetSet.rows.map { targetSet.maintenance(of: $0.id, at: now)?.reason } == [nil, "move", "patching"])
        #expect(try BackupFile.decode(BackupFile.encode(state)) == state)
    }

    /// Release 0.3.0 made it.
    @Test func aReleasedBackupOpensWithItsNoticeAndNamedProbersAndEncodesAsItWas() throws {
        let released = try Self.fixture("backup-f565eb9.txt")
        let state = try BackupFile.decode(released)
        let targetSet = state.view.targetSet
        #expect(state.clusterName == "bars" && state.memberName == "n0" && state.position.index == LogIndex(282))
        #expect(targetSet.targets.count == 5 && targetSet.proberGroups.compactMap(\.names) == [["n0", "n1"]])
        #expect(targetSet.schedule.plans.map(\.reason) == ["frozen plan"])
        #expect(targetSet.notices.kept(at: try #require(state.view.wallTime)).map(\.text) == ["frozen notice"])
        #expect(BackupFile.encode(state) == released)
    }

    /// Release 0.4.0 made it.
    @Test func aReleasedBackupOpensWithItsChecksAndCauses() throws {
        let view: ClusterHealthView = try BackupFile.decode(try Self.fixture("backup-93d83ac.txt")).view
        #expect(view.targetSet.targets.flatMap(\.labels).map(\.name).sorted() == ["quorum_body", "quorum_status"])
        #expect(view.targetSet.events.flatMap(\.causes).map(\.reason) == ["refused", "body mismatch"] && view.handovers == 1)
    }

    /// The code of release 0.5.0 made it.
    @Test func aReleasedBackupOpensWithItsFailover() throws {
        let view: ClusterHealthView = try BackupFile.decode(try Self.fixture("backup-55dd5ec.txt")).view
        #expect(view.targetSet.rows.map { $0.problem?.label ?? "up" }.sorted() == ["refused", "status 503", "up"])
        #expect(view.unplannedElections == 1 && view.electionCause(in: Term(3)) == .leaderExited && view.uptime != nil)
    }

    /// Release 0.6.0 made it.
    @Test func aReleasedBackupOpensWithTheDetailsOfItsOutages() throws {
        let view: ClusterHealthView = try BackupFile.decode(try Self.fixture("backup-7f2a6357.txt")).view
        let outages: [String] = OpenOutages(undecided: view).targets.map {
            "\(view.targetSet.targets[$0.position].name) \($0.details.wait?.rawValue ?? "pages"): \($0.details.lastReason ?? "")"
        }
        #expect(outages.sorted() == ["behind dependency: refused", "changed pages: status 500", "gateway pages: refused"])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
    }

    /// Release 0.7.0 made it.
    @Test func aReleasedBackupOpensWithTheProbesThatItsPagesWaitFor() throws {
        let view = try BackupFile.decode(try Self.fixture("backup-fd7d1fee.txt")).view
        let wanted = view.wantedProbes.compactMap { view.targetSet.position(of: $0.target) }.map { view.targetSet.targets[$0].name }
        #expect(wanted.sorted() == ["gateway", "hourly"] && OpenOutages(undecided: view).targets.count == 3)
    }

    /// Release 1.0.0 made it.
    @Test func aReleasedBackupOpensWithADeadMemberAndItsHandovers() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-17569685.txt"))
        let view = state.view
        #expect(state.position.index == LogIndex(142) && view.handovers == 2)
        #expect(view.rows.filter { $0.value.state == .down }.map { $0.value.name } == ["c"])
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name } == ["dead"])
    }

    /// Release 1.1.0 made it.
    @Test func aReleasedBackupOpensWithABlockedName() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-abd95316.txt"))
        let view: ClusterHealthView = state.view
        #expect(state.position.index == LogIndex(126))
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name }.sorted() == ["blocked", "dead"])
    }

    /// Release 1.2.0 made it.
    @Test func aReleasedBackupOpensAfterAHealing() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-06b0a91f.txt"))
        let view: ClusterHealthView = state.view
        #expect(state.position.index == LogIndex(194))
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name } == ["dead"])
    }

    /// Release 1.3.0 made it with `backup --stored`.
    @Test func aReleasedBackupOpensFromANodeWithoutAQuorum() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-5b0d5d96.txt"))
        let view: ClusterHealthView = state.view
        #expect(state.position.index == LogIndex(171))
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name } == ["dead"])
    }

    /// Release 1.4.0 made it.
    @Test func aReleasedBackupOpensWithTheTargetsOwnHolds() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-ec91297b.txt"))
        let view: ClusterHealthView = state.view
        #expect(state.position.index == LogIndex(123))
        let down: [OpenOutages.Item] = OpenOutages(undecided: view).targets
        #expect(down.map { view.targetSet.targets[$0.position].name } == ["dead", "hasty", "patient"])
        #expect(down.map { view.targetSet.ownHolds.milliseconds(at: $0.position) } == [nil, 1_000, 3_600_000])
        #expect(down.map { $0.details.page != nil } == [true, true, false])
    }

    /// Release 1.5.0 made it.
    @Test func aReleasedBackupOpensWithDatabasesAndATokenInAName() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-c6657c6d.txt"))
        let view: ClusterHealthView = state.view
        #expect(state.position.index == LogIndex(118))
        let down: [String] = OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name }
        #expect(down.sorted() == ["http://127.0.0.1:8015/health?token=frozen", "loading", "orders", "shop"])
        let databases: [String] = view.targetSet.targets.compactMap { $0.database?.rawValue }
        #expect(databases.sorted() == ["mysql_ping", "postgres_ping", "redis_ping", "redis_ping"])
    }

    /// Release 2.0.0 made it.
    @Test func aReleasedBackupOpensWithAMaskedTokenAndAKeyInAPath() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-c6e35d3e.txt"))
        let view: ClusterHealthView = state.view
        #expect(state.position.index == LogIndex(137))
        let down: [String] = OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name }
        let site: String = "http://127.0.0.1:8020"
        #expect(down.sorted() == ["dead", "\(site)/health?token=xxxxx#8f5b", "\(site)/v3/0123456789abcdef0123456789abcdef"])
        #expect(view.targetSet.targets.first { $0.name == "dead" }?.labels.map(\.value) == ["db"])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
        #expect(view.targetSet.targetsInMaintenance(at: try #require(view.clusterTime)).count == 1)
        #expect(view.targetSet.schedule.plans.map(\.reason) == ["move"])
        #expect(view.targetSet.notices.kept(at: try #require(view.wallTime)).map(\.text) == ["frozen notice"])
    }

    /// Release 2.1.0 made it.
    @Test func aReleasedBackupOpensWithARequestAndALookup() throws {
        let state = try BackupFile.decode(try Self.fixture("backup-2.1.0.txt"))
        let view: ClusterHealthView = state.view
        #expect(state.position.index == LogIndex(116))
        let down: [String] = OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name }
        #expect(down.sorted() == ["dead", "http://127.0.0.1:8021/v3/xxxxx#1b62", "shop.example#MX#127.0.0.1:8053"])
        let posted: Target = try #require(view.targetSet.targets.first { $0.name == "posted" })
        #expect(posted.labels.map(\.value) == ["Authorization: Bearer frozen\nAccept: text/plain", "POST", "one\ntwo"])
        #expect(view.targetSet.targets.first(where: \.isDNSLookup)?.label("quorum_dns_answer") == "10 mail.shop.example")
        #expect(view.targetSet.targets.first { $0.name == "timed" }?.label("quorum_histogram") == "100ms,1s")
        #expect(view.targetSet.requiredLevel == FeatureLevel.requests)
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
        #expect(view.targetSet.targetsInMaintenance(at: try #require(view.clusterTime)).count == 1)
        #expect(view.targetSet.schedule.plans.map(\.reason) == ["move"])
        #expect(view.targetSet.notices.kept(at: try #require(view.wallTime)).map(\.text) == ["frozen notice"])
    }

    @Test func aRecoveredClusterHasOneVoterANewIdentityAndAllData() throws {
        let state = try BackupFile.decode(bytes)
        let former = try #require(state.view.membership)
        let (survivor, identity) = (try #require(former.members.first { $0.name == "b" }), ClusterID(high: 1, low: 2))
        let snapshot = state.snapshot(for: survivor, at: "new.example:1", clusterID: identity)
        let view = try SnapshotCoding.decode(snapshot.bytes)
        #expect(view.membership == snapshot.membership && snapshot.membership.clusterID == identity)
        #expect(snapshot.membership.voters == [survivor.id] && snapshot.membership.members.map(\.address) == ["new.example:1"])
        #expect(snapshot.position.index > state.position.index && snapshot.position.term > state.position.term)
        try expectWhole(view)
    }

    @Test func anyChangedByteOrMissingEndIsRefused() {
        for position in bytes.indices {
            var changed = bytes
            changed[position] ^= 1 << UInt8(position % 8)
            #expect(throws: RecoveryError.self) { try BackupFile.decode(changed) }
            #expect(throws: RecoveryError.self) { try BackupFile.decode(Array(bytes[..<position])) }
        }
    }
}
