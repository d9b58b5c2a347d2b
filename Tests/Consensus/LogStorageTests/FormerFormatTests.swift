import ClusterHealth
import Foundation
import LogStorage
import RaftCore
import Testing
import WireFormat
import Zlib

/// Stores that released builds made, kept as files: every later build opens them with everything in them.
///
/// `QUORUM_WRITE_FIXTURES=VERSION swift test …` writes one by the present build, once for each format.
@Suite struct FormerFormatTests {
    let temporary: TemporaryFolder

    init() throws { temporary = try TemporaryFolder() }

    @Test func aStoreOfTheFirstFormatOpensWithEverythingInIt() throws {
        let path = temporary.folder("a")
        try write([storeName: try FormerFormatTests.fixture("store-0.1.0.txt")], to: path)
        let (store, recovered) = try openStore(path)
        #expect(recovered.incarnation == NodeID(0xfeed_0000_0000_0001))
        #expect(recovered.clusterID == exampleMembership.clusterID)
        #expect(recovered.hardState == formerHardState)
        #expect(recovered.entries == formerEntries)
        #expect(!recovered.firstStart)
        try store.close()
    }

    /// The store of a node that ran for half a minute. It led three members; `gamma` was killed and came back, then `gamma` and `beta` were
    /// removed. The snapshot is of index 200.
    @Test func aStoreWithASnapshotOpensAndItsViewIsReadable() throws {
        let path = temporary.folder("a")
        let packed = try FormerFormatTests.fixture("store-format-2.gz.txt")
        try write([storeName: Data(try gunzip([UInt8](packed), maximumCount: 1 << 20))], to: path)
        let (store, recovered) = try openStore(path, cluster: "production", member: "alpha")
        #expect(recovered.incarnation == NodeID(0x65d_be14_692a_2b43))
        #expect(recovered.hardState == HardState(term: Term(2), votedFor: recovered.incarnation))
        #expect(recovered.state.start == LogPosition(index: LogIndex(180), term: Term(2)))
        #expect(recovered.entries.map(\.index.rawValue) == Array(181...270))
        for entry in recovered.entries {
            guard case .command(let bytes) = entry.content else { continue }
            #expect(try HealthRoundCoding.decode(bytes).wallTime.milliseconds > 1_797_000_000_000)
        }
        let snapshot = try #require(recovered.state.snapshot)
        #expect(snapshot.position == LogPosition(index: LogIndex(200), term: Term(2)))
        #expect(snapshot.membership.members.map(\.name) == ["alpha"])
        let view = try SnapshotCoding.decode(snapshot.bytes)
        #expect(view.rows.map { $0.value.name } == ["alpha"] && view.rows.allSatisfy { $0.value.state == .up })
        #expect(
            view.transitions.map { "\($0.name) \($0.to.label)" } == [
                "alpha up", "gamma up", "beta up", "gamma suspect", "gamma down", "gamma up",
            ])
        try store.close()
    }

    /// The store of a node that watched `web` and `db`, which were up, and `cache`, which was down and in maintenance. After the snapshot,
    /// `late` was added, `db` died, and `web` went into maintenance.
    @Test func aStoreWithTargetsOpensWithTheirStatesAndMaintenance() throws {
        let path = temporary.folder("a")
        let packed = try FormerFormatTests.fixture("store-format-3.gz.txt")
        try write([storeName: Data(try gunzip([UInt8](packed), maximumCount: 1 << 20))], to: path)
        let (store, recovered) = try openStore(path, cluster: "production", member: "alpha")
        let snapshot = try #require(recovered.state.snapshot)
        var view = try SnapshotCoding.decode(snapshot.bytes)
        func targets() throws -> [String] {
            let (targetSet, now) = (view.targetSet, try #require(view.clusterTime))
            return zip(targetSet.targets, targetSet.rows).map { target, row in
                let state = row.isUp == true ? "up" : row.problem?.label ?? "unknown"
                let labels = target.labels.map { "\($0.name)=\($0.value)" }.joined()
                return "\(target.name) \(target.address) \(labels) \(state) \(targetSet.maintenance(of: row.id, at: now)?.reason ?? "-")"
            }
        }
        let cache = "cache 127.83.0.3:1 rack=r2 refused new disk"
        #expect(try targets() == [cache, "db 127.83.0.2:1 rack=r1 up -", "web http://127.83.0.1:1/ rack=r1 up -"])
        for entry in recovered.entries where entry.index > snapshot.position.index {
            guard case .command(let bytes) = entry.content else { continue }
            _ = view.apply(try HealthRoundCoding.decode(bytes))
        }
        #expect(
            try targets() == [
                cache, "db 127.83.0.2:1 rack=r1 refused -", "web http://127.83.0.1:1/ rack=r1 up move", "late 127.83.0.1:1 rack=r2 up -",
            ])
        #expect(
            TargetList(view.targetSet.targets).digest.checksum == view.targetSet.list?.digest.checksum, "a released list keeps its digest")
        #expect(view.targetSet.list?.isByHand == true && view.targetSet.files[recovered.incarnation] != nil)
        try store.close()
    }

    /// The store of a node with one target from a file, which was down, and two from Prometheus, of which `blog` was missing. After the
    /// snapshot, the file gave its target another interval, and Prometheus failed.
    @Test func aStoreWithModulesOpensWithItsReasonsAndSources() throws {
        let path = temporary.folder("a")
        let packed = try FormerFormatTests.fixture("store-format-4.gz.txt")
        try write([storeName: Data(try gunzip([UInt8](packed), maximumCount: 1 << 20))], to: path)
        let (store, recovered) = try openStore(path, cluster: "production", member: "alpha")
        let snapshot = try #require(recovered.state.snapshot)
        var view = try SnapshotCoding.decode(snapshot.bytes)
        for entry in recovered.entries where entry.index > snapshot.position.index {
            guard case .command(let bytes) = entry.content else { continue }
            _ = view.apply(try HealthRoundCoding.decode(bytes))
        }
        let targets = zip(view.targetSet.targets, view.targetSet.rows).map { target, row in
            "\(target.source)/\(target.module) \(target.intervalMilliseconds) \(row.isMissing ? "missing" : row.problem?.label ?? "-")"
        }
        #expect(targets == ["/strict 3000 body mismatch", "blog/page 2000 missing", "shop/page 2000 -"])
        #expect(view.targetSet.sources.map(\.failure) == ["it responds with status 503"])
        #expect(TargetList(view.targetSet.targets.filter(\.source.isEmpty)).digest.checksum == view.targetSet.list?.digest.checksum)
        try store.close()
    }

    /// The view at the end of the log of a member.
    private func lastView(in fixture: String, cluster: String = "default", member: String = "a") throws -> ClusterHealthView {
        let path = temporary.folder("a")
        let packed = try FormerFormatTests.fixture(fixture)
        try write([storeName: Data(try gunzip([UInt8](packed), maximumCount: 1 << 20))], to: path)
        let (store, recovered) = try openStore(path, cluster: cluster, member: member)
        let snapshot = try #require(recovered.state.snapshot)
        var view = try SnapshotCoding.decode(snapshot.bytes)
        for entry in recovered.entries where entry.index > snapshot.position.index {
            guard case .command(let bytes) = entry.content else { continue }
            #expect(view.apply(try HealthRoundCoding.decode(bytes)).divergence == nil)
        }
        try store.close()
        return view
    }

    /// The store of one of three nodes. `SavedStateTests` has its backup, made just before it stopped.
    @Test func aStoreWithHistoryOpensWithItsOutages() throws {
        let view = try lastView(in: "store-ace37b2.gz.txt")
        let history = try #require(view.uptime)
        let outages = view.targetSet.rows.map { history.targets.outages(of: UInt64($0.id.rawValue)) }
        #expect(view.targetSet.targets.map(\.name) == ["dead", "returned", "serviced", "steady", "127.0.29.4:9000#port"])
        #expect(outages.map(\.count) == [1, 1, 0, 0, 0] && outages[1].first?.downMilliseconds == 7_005)
    }

    /// Of format 5, with a backup likewise. A window and a plan were running. The plan for the member b came after the snapshot.
    @Test func aStoreWithPlansOpensWithThemAndItsWindows() throws {
        let view = try lastView(in: "store-69e8d82.gz.txt")
        let (targetSet, now) = (view.targetSet, try #require(view.clusterTime))
        let plans = targetSet.schedule.plans.map { plan in
            let (minutes, covered) = ((plan.end.milliseconds - plan.start.milliseconds) / 60_000, targetSet.targets.filter(plan.covers))
            return "\(plan.reason) \(minutes) \(plan.isRecurring ? "window" : "plan") \(covered.map(\.name).joined())"
        }
        #expect(
            plans == [
                "patching 240 window patched", "move 60 plan moved", "patching 240 window patched", "upgrade 120 plan dead",
                "new disk 30 plan ",
            ])
        #expect(targetSet.schedule.plans.last?.subject == view.rows.first { $0.value.name == "b" }.map { .member($0.id) })
        #expect(targetSet.rows.map { targetSet.maintenance(of: $0.id, at: now)?.reason } == [nil, "move", "patching"])
    }

    /// Of format 6, with a backup likewise. Release 0.3.0 was killed while it ran.
    @Test func aStoreWithNamedProbersOpensWithThemAndItsNotice() throws {
        let view = try lastView(in: "store-f565eb9.gz.txt", cluster: "bars", member: "n0")
        let targetSet = view.targetSet
        let targets = zip(targetSet.targets, targetSet.rows).map { target, row in
            "\(target.name) \(row.isUp == true ? "up" : row.problem?.label ?? "unknown")"
        }
        #expect(
            targets.sorted() == [
                "127.0.0.1:8001 up", "127.0.0.1:8002 refused", "127.0.0.1:8004 refused", "127.0.0.1:8005 refused",
                "http://127.0.0.1:8003/ refused",
            ])
        #expect(targetSet.proberGroups.compactMap(\.names) == [["n0", "n1"]])
        #expect(targetSet.schedule.plans.map(\.reason) == ["frozen plan"])
        #expect(targetSet.notices.kept(at: try #require(view.wallTime)).map(\.text) == ["frozen notice"])
    }

    /// Of format 7, with a backup likewise. Release 0.4.0 was killed while it ran.
    @Test func aStoreWithChecksOpensWithThemAndItsHandover() throws {
        let view: ClusterHealthView = try lastView(in: "store-93d83ac.gz.txt")
        let targets: [String] = zip(view.targetSet.targets, view.targetSet.rows).map { target, row in
            ([target.name, row.problem?.label ?? "up"] + target.labels.map(\.value)).joined(separator: ", ")
        }
        #expect(targets.sorted() == ["checked, up, 404", "dead, refused", "wrong, body mismatch, never"])
        #expect(view.handovers == 1 && view.targetSet.requiredLevel == FeatureLevel.checks && view.targetSet.events.last?.removed == 1)
    }

    /// With a backup likewise. The code of release 0.5.0 was killed twice, the first time while it led.
    @Test func aStoreWithAFailoverOpensWithItsCause() throws {
        let view: ClusterHealthView = try lastView(in: "store-55dd5ec.gz.txt", cluster: "bars", member: "n0")
        #expect(view.targetSet.rows.map { $0.problem?.label ?? "up" }.sorted() == ["refused", "status 503", "up"])
        #expect(view.unplannedElections == 1 && view.electionCause(in: Term(3)) == .leaderExited && view.uptime != nil)
    }

    /// With a backup likewise. Release 0.6.0 was killed while two targets paged, and one waited behind its gateway.
    @Test func aStoreWithOutagesOpensWithTheirPagesWaitsAndCauses() throws {
        let view: ClusterHealthView = try lastView(in: "store-7f2a6357.gz.txt")
        let outages: [String] = OpenOutages(undecided: view).targets.map { item in
            let state: String = item.details.page == nil ? item.details.wait?.rawValue ?? "" : "pages"
            return "\(view.targetSet.targets[item.position].name) \(state): \(item.details.reason), \(item.details.lastReason ?? "")"
        }
        #expect(view.keepsOutageDetails)
        #expect(
            outages.sorted() == [
                "behind dependency: refused, refused", "changed pages: status 503, status 500", "gateway pages: refused, refused",
            ])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
    }

    /// With a backup likewise. Release 0.7.0 was killed while a page waited for a probe of a parent that had no probers.
    @Test func aStoreWithAnInquiryOpensWithTheProbesThatItWants() throws {
        let view = try lastView(in: "store-fd7d1fee.gz.txt")
        let outages = OpenOutages(undecided: view).targets.map {
            "\(view.targetSet.targets[$0.position].name) \($0.details.wait?.rawValue ?? "pages") \($0.details.awaitsProbes)"
        }
        #expect(outages.contains("asking dependency true") && outages.contains("gateway pages false") && outages.count == 3)
        let wanted = view.wantedProbes.compactMap { view.targetSet.position(of: $0.target) }.map { view.targetSet.targets[$0].name }
        #expect(wanted.sorted() == ["gateway", "hourly"])
    }

    /// With a backup likewise. Release 1.0.0 was killed after two handovers, while a target and a member were down.
    @Test func aStoreWithADeadMemberOpensWithItsHandoversAndOutages() throws {
        let view = try lastView(in: "store-17569685.gz.txt")
        #expect(view.rows.filter { $0.value.state == .down }.map { $0.value.name } == ["c"])
        #expect(view.handovers == 2 && view.unplannedElections == 0)
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name } == ["dead"])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
    }

    /// With a backup likewise. Release 1.1.0 was killed after a lost quorum, while a name was blocked.
    @Test func aStoreOpensWithTheOutagesThatSpanALostQuorum() throws {
        let view: ClusterHealthView = try lastView(in: "store-abd95316.gz.txt")
        #expect(view.rows.filter { $0.value.state == .down }.map { $0.value.name } == ["c"])
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name }.sorted() == ["blocked", "dead"])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
    }

    /// With a backup likewise. Release 1.2.0 was killed after this store had healed.
    @Test func aStoreOpensAfterItHasHealed() throws {
        let view: ClusterHealthView = try lastView(in: "store-06b0a91f.gz.txt")
        #expect(view.rows.filter { $0.value.state == .down }.map { $0.value.name } == ["c"])
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name } == ["dead"])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
    }

    /// Release 1.2.0 was killed while it waited for a voter.
    @Test func aStoreOpensWithTheMarkOfItsHealing() throws {
        let path = temporary.folder("a")
        let packed = try FormerFormatTests.fixture("store-healing-06b0a91f.gz.txt")
        try write([storeName: Data(try gunzip([UInt8](packed), maximumCount: 1 << 20))], to: path)
        let (store, recovered) = try openStore(path, cluster: "default", member: "a")
        #expect(recovered.state.hardState == HardState(term: Term(2), votedFor: HardState.forgottenVote))
        #expect(recovered.entries.last?.index == LogIndex(123))
        try store.close()
    }

    /// Release 1.3.0 wrote it, and `SavedStateTests` has its backup.
    @Test func aStoreOpensAfterItHasHealedBesideALeader() throws {
        let view: ClusterHealthView = try lastView(in: "store-5b0d5d96.gz.txt")
        #expect(view.rows.filter { $0.value.state == .down }.map { $0.value.name } == ["c"])
        #expect(OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name } == ["dead"])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
    }

    /// Release 1.4.0 wrote it, and `SavedStateTests` has its backup.
    @Test func aStoreOpensWithTheTargetsOwnHolds() throws {
        let view: ClusterHealthView = try lastView(in: "store-ec91297b.gz.txt")
        let down: [OpenOutages.Item] = OpenOutages(undecided: view).targets
        #expect(down.map { view.targetSet.targets[$0.position].name } == ["dead", "hasty", "patient"])
        #expect(down.map { view.targetSet.ownHolds.milliseconds(at: $0.position) } == [nil, 1_000, 3_600_000])
        #expect(down.map { $0.details.page != nil } == [true, true, false])
    }

    /// Release 1.5.0 wrote it, and `SavedStateTests` has its backup.
    @Test func aStoreOpensWithDatabasesAndATokenInAName() throws {
        let view: ClusterHealthView = try lastView(in: "store-c6657c6d.gz.txt")
        let down: [String] = OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name }
        #expect(down.sorted() == ["http://127.0.0.1:8015/health?token=frozen", "loading", "orders", "shop"])
        let databases: [String] = view.targetSet.targets.compactMap { $0.database?.rawValue }
        #expect(databases.sorted() == ["mysql_ping", "postgres_ping", "redis_ping", "redis_ping"])
    }

    /// Release 2.0.0 wrote it, and `SavedStateTests` has its backup.
    @Test func aStoreOpensWithAMaskedTokenAndAKeyInAPath() throws {
        let view: ClusterHealthView = try lastView(in: "store-c6e35d3e.gz.txt")
        let down: [String] = OpenOutages(undecided: view).targets.map { view.targetSet.targets[$0.position].name }
        let site: String = "http://127.0.0.1:8020"
        #expect(down.sorted() == ["dead", "\(site)/health?token=xxxxx#8f5b", "\(site)/v3/0123456789abcdef0123456789abcdef"])
        #expect(view.targetSet.targets.first { $0.name == "dead" }?.labels.map(\.value) == ["db"])
        #expect(view.uptime?.targets.closedPages.map(\.details.page?.subject.name) == ["returned"])
        #expect(view.targetSet.targetsInMaintenance(at: try #require(view.clusterTime)).count == 1)
        #expect(view.targetSet.schedule.plans.map(\.reason) == ["move"])
        #expect(view.targetSet.notices.kept(at: try #require(view.wallTime)).map(\.text) == ["frozen notice"])
    }

    /// Of format 8. Release 2.1.0 wrote it, and `SavedStateTests` has its backup.
    @Test func aStoreOpensWithARequestAndALookup() throws {
        let view: ClusterHealthView = try lastView(in: "store-2.1.0.gz.txt")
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

    @Test(.enabled(if: ProcessInfo.processInfo.environment["QUORUM_WRITE_FIXTURES"] != nil, "only with QUORUM_WRITE_FIXTURES=version"))
    func thePresentBuildsStoreIsWrittenDown() async throws {
        let version = try #require(ProcessInfo.processInfo.environment["QUORUM_WRITE_FIXTURES"])
        let path = temporary.folder("a")
        let (store, _) = try openStore(path)
        let first = StorageWrite(number: WriteNumber(1), hardState: HardState(term: Term(1)), entries: Array(formerEntries[..<2]))
        try await store.write([first, storageWrite(3...30, term: 2)])
        let rest = Array(formerEntries[2...])
        try await store.write([StorageWrite(number: WriteNumber(2), hardState: formerHardState, entries: rest)])
        try store.close()
        let bytes = try #require(try files(of: path)[storeName])
        let text = bytes.base64EncodedString(options: .lineLength76Characters)
        try text.write(to: FormerFormatTests.url("store-\(version).txt"), atomically: true, encoding: .utf8)
    }

    static func fixture(_ name: String) throws -> Data {
        try #require(Data(base64Encoded: try Data(contentsOf: url(name)), options: .ignoreUnknownCharacters))
    }

    private static func url(_ name: String) -> URL {
        URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures/\(name)")
    }
}

/// What `store-0.1.0.txt` holds: 24 entries, the last 22 written over longer ones.
let formerEntries =
    [
        LogEntry(index: LogIndex(1), term: Term(1), content: .membership(exampleMembership)),
        LogEntry(index: LogIndex(2), term: Term(1), content: .noop),
    ] + (3...24).map { command($0, term: 3) }

let formerHardState = HardState(term: Term(4), votedFor: NodeID(5))
