import Alerting
import ClusterHealth
import Diagnostics
import Findings
import RaftCore
import Testing

@Suite struct FindingAlertTests {
    private struct Cluster {
        var rows: [String: MemberRow] = [:]
        var lost: [(String, String)] = []
        var targetSet = TargetSet()
        var seconds: UInt64 = 0
        var rules = Cluster.newRules
        /// Such as `+QuorumWatchListRefused b`, for each alert that has begun or ended.
        var messages: [String] = []

        static var newRules: AlertRules {
            var sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a")
            sender.sendsWarnings = true
            return AlertRules(sender)
        }

        init() { for name in ["a", "b", "c"] { start(name) } }

        mutating func start(_ name: String, level: UInt32 = FeatureLevel.own) {
            var row = MemberRow(name: name, role: .voter, address: "\(name):10311", webURL: "")
            (row.state, row.isUp) = (.up, true)
            row.sample = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "", featureLevel: level)
            row.sample?.reachesAlertmanager = true
            rows[name] = row
        }

        mutating func kill(_ name: String) {
            let now = ClusterTime(milliseconds: seconds * 1_000)
            rows[name]?.state = .down
            rows[name]?.isUp = false
            rows[name]?.since = now
        }

        /// Targets with their label `quorum_probers`, which is empty for all voters.
        mutating func watch(unknown: [String], up: Int) throws {
            let probers: [String] = unknown + Array(repeating: "", count: up)
            let start = ClusterTime(milliseconds: 0)
            let targetRows: [TargetRow] = probers.indices.map { (position: Int) -> TargetRow in
                TargetRow(
                    id: TargetID(UInt32(position + 1)), isUp: position < unknown.count ? nil : true, problem: nil, since: start,
                    sinceWall: WallTime(milliseconds: 1), timesUp: 0, timesDown: 0, changeWeight: 0, changedAt: start)
            }
            let targets: [Target] = probers.indices.map { (position: Int) -> Target in
                var target = Target(name: "t\(position)", address: "t\(position):1")
                if !probers[position].isEmpty { target.labels = [Target.Label(name: Target.probersLabel, value: probers[position])] }
                return target
            }
            let stored: TargetSet? = TargetSet(
                rows: targetRows, targets: targets, lastID: TargetID(UInt32(targets.count)), list: nil, files: NodeMap(), maintained: [],
                isBlind: false, events: [], revision: 0, chain: 0, requiredLevel: FeatureLevel.probers)
            targetSet = try #require(stored)
        }

        mutating func report(_ findings: Finding..., by name: String, isStarting: Bool = false) {
            rows[name]?.sample?.findings = Finding.report(findings)
            rows[name]?.sample?.areFindingsPending = isStarting
        }

        mutating func changeLeader() {
            let left = rules.firing
            rules = Self.newRules
            rules.adopt(left)
        }

        mutating func wait(_ span: UInt64) {
            func id(_ name: String) -> NodeID { NodeID(UInt64(name.utf8.first ?? 0)) }
            var (all, links) = (NodeMap<MemberRow>(), NodeMap<ObserverReport>())
            for (name, row) in rows { all[id(name)] = row }
            var heardByLeader = NodeMap<Observation>()
            for (_, to) in lost { heardByLeader[id(to)] = .reaching }
            if !lost.isEmpty { links[id("a")] = ObserverReport(observer: id("a"), observations: heardByLeader) }
            for (from, to) in lost {
                var observations = NodeMap<Observation>()
                observations[id(to)] = Observation(rawValue: 2)
                links[id(from)] = ObserverReport(observer: id(from), observations: observations)
            }
            let members = all.map { Membership.Member(id: $0, name: $1.name, role: $1.role, address: $1.address, webURL: "") }
            for _ in 0..<span / 5 {
                seconds += 5
                let before = firing
                let view = ClusterHealthView(
                    membership: Membership(clusterID: ClusterID(high: 1, low: 1), members: members), rows: all,
                    clusterTime: ClusterTime(milliseconds: seconds * 1_000), wallTime: WallTime(milliseconds: 1), transitions: [],
                    links: links, targetSet: targetSet)
                rules.evaluate(ViewReading(view)) { _, target in
                    target.proberNames?.contains("a") == false
                        ? nil : OwnProbes(recent: RecentProbes(), certificates: nil, thresholds: WarningThresholds())
                }
                let after = firing
                messages += after.filter { !before.contains($0) }.map { "+" + $0 } + before.filter { !after.contains($0) }.map { "-" + $0 }
            }
        }

        private var firing: [String] {
            rules.firing.map { $0.labels["finding"].isEmpty ? "\($0.labels["alertname"]) \($0.labels["member"])" : $0.labels["finding"] }
        }
    }

    private let failing = Finding(.alertmanagerFailing, of: "https://c:9093", names: ["b"])

    @Test func aDeadMachineIsOneMessageAlsoWhenItReturns() {
        var cluster = Cluster()
        cluster.kill("c")
        cluster.lost = [("a", "c"), ("b", "c")]
        cluster.report(failing, Finding(.noTolerance), Finding(.memberBehind, of: "c"), Finding(.alertmanagerPeers), by: "b")
        cluster.wait(2_000)
        cluster.start("c")
        cluster.wait(40)
        #expect(cluster.messages == ["+QuorumNodeDown c", "-QuorumNodeDown c"])
    }

    @Test func aFindingStaysQuietIfItsMachineDiesJustBeforeItsHoldEnds() {
        var cluster = Cluster()
        cluster.report(Finding(.listRefused, of: "c"), by: "c")
        cluster.wait(290)
        cluster.kill("c")
        cluster.wait(100)
        #expect(cluster.messages == ["+QuorumNodeDown c"])
    }

    @Test func aBrokenLinkIsOneMessage() {
        var cluster = Cluster()
        cluster.lost = [("b", "c"), ("c", "b")]
        cluster.report(failing, Finding(.noTolerance), Finding(.memberBehind, of: "c"), Finding(.alertmanagerPeers), by: "b")
        cluster.wait(2_000)
        #expect(cluster.messages == ["+link_broken:b,c"])
        cluster.report(Finding(.memberBehind, of: "a"), by: "b")
        cluster.wait(200)
        #expect(cluster.messages.last == "+QuorumMemberBehind a", "the link does not explain a third member")
    }

    @Test func aRestartAndALeaderChangeNeitherResolveNorRepeatAnAlert() {
        var cluster = Cluster()
        let (list, source) = (Finding(.listRefused, of: "b"), Finding(.importIncomplete, of: "http://p"))
        cluster.report(list, source, by: "b")
        cluster.wait(310)
        let begun = ["+import_incomplete:http://p", "+QuorumWatchListRefused b"]
        cluster.kill("b")
        cluster.wait(20)
        cluster.start("b")
        cluster.report(by: "b", isStarting: true)
        cluster.changeLeader()
        cluster.wait(25)
        cluster.report(list, source, by: "b")
        cluster.wait(400)
        #expect(cluster.messages == begun)
        cluster.report(source, by: "b")
        cluster.wait(5)
        #expect(cluster.messages == begun + ["-QuorumWatchListRefused b"])
    }

    @Test(arguments: [(1, []), (2, ["+two_voters"]), (3, [])]) func onlyExactlyTwoVotersWarn(voters: Int, messages: [String]) {
        var cluster = Cluster()
        for name in ["a", "b", "c"].dropFirst(voters) { cluster.rows[name] = nil }
        cluster.wait(400)
        #expect(cluster.messages == messages)
        #expect(cluster.rules.firing.allSatisfy { $0.annotations["description"].contains("Start a third node with --cluster.join") })
    }

    @Test(arguments: [0, 30, 3_600]) func aThirdVoterHasFiveMinutesWhateverTheHoldIs(hold: Int) {
        var cluster = Cluster()
        var sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a")
        (sender.sendsWarnings, sender.hold) = (true, .seconds(hold))
        cluster.rules = AlertRules(sender)
        for role in [Membership.Role.learner, .voter, .learner] {
            cluster.rows["c"]?.role = role
            cluster.wait(295)
        }
        #expect(cluster.messages == [])
        cluster.wait(10)
        #expect(cluster.messages == ["+two_voters"])
    }

    @Test func twoVotersWarnBesideLearnersThroughALeaderChangeUntilOneIsPromoted() {
        var cluster = Cluster()
        cluster.start("d")
        for name in ["c", "d"] { cluster.rows[name]?.role = .learner }
        cluster.kill("c")
        cluster.rows["c"]?.state = .maintenance
        cluster.wait(310)
        let advice: String = "The learners d and c have no vote. Run 'quorum-exporter members promote d'."
        #expect(cluster.rules.firing.map { $0.annotations["description"].hasSuffix(advice) } == [true])
        cluster.changeLeader()
        cluster.wait(400)
        #expect(cluster.messages == ["+two_voters"])
        cluster.rows["d"]?.role = .voter
        cluster.wait(5)
        #expect(cluster.messages == ["+two_voters", "-two_voters"])
    }

    @Test func theOldestPeerHoldsNoFindingOfItsVersionBack() {
        var cluster = Cluster()
        cluster.start("b", level: FeatureLevel.oldestPeer)
        cluster.report(Finding(.secretPublished), by: "a")
        cluster.wait(400)
        #expect(cluster.messages == ["+secret_published"])
    }

    @Test func maintenanceHidesNoRefusedFileAndASupersededFileIsNotPosted() {
        var cluster = Cluster()
        cluster.rows["b"]?.state = .maintenance
        cluster.report(Finding(.listRefused, of: "b"), Finding(.nodeNotReady, of: "b"), by: "b")
        cluster.report(Finding(.entryIgnored, of: "c"), Finding(.listSuperseded, of: "c"), by: "c")
        cluster.wait(400)
        #expect(cluster.messages == ["+QuorumWatchListRefused b"])
    }

    @Test func theTargetsOfAProberInMaintenanceHideNoMistypedModule() throws {
        var cluster = Cluster()
        cluster.kill("c")
        cluster.rows["c"]?.state = .maintenance
        try cluster.watch(unknown: ["c", "c", "c", "c", "c", "c", ""], up: 3)
        cluster.report(Finding(.targetsUnknown, of: "module"), by: "b")
        cluster.wait(400)
        #expect(cluster.messages == ["+targets_unknown:module"])
    }

    /// The leader has no probes of targets that name other probers.
    @Test(arguments: [("", "+QuorumServersUnwatched "), ("b,c", "+targets_unknown:module")])
    func mostTargetsWithAMistypedModuleAreOneMessage(probers: String, message: String) throws {
        var cluster = Cluster()
        try cluster.watch(unknown: Array(repeating: probers, count: 6), up: 4)
        cluster.report(Finding(.targetsUnknown, of: "module", count: 6), by: "b")
        cluster.wait(400)
        #expect(cluster.messages == [message])
    }

    @Test(arguments: [(false, "+QuorumNodeDown c"), (true, "+targets_unknown:votes")])
    func onlyAVoterThatAlertsExplainsMissingVotes(isInMaintenance: Bool, message: String) throws {
        var cluster = Cluster()
        cluster.kill("c")
        if isInMaintenance { cluster.rows["c"]?.state = .maintenance }
        try cluster.watch(unknown: [""], up: 3)
        cluster.report(Finding(.targetsUnknown, of: "votes"), by: "b")
        cluster.wait(400)
        #expect(cluster.messages == [message])
    }

    @Test func shortProblemsNeitherAddUpToAHoldNorHideALastingOne() {
        var cluster = Cluster()
        cluster.report(Finding(.memberBehind, of: "c"), by: "a")
        for round in 0..<40 {
            cluster.lost = round % 2 == 0 ? [("b", "c")] : []
            cluster.wait(25)
        }
        #expect(cluster.messages == ["+QuorumMemberBehind c"])
    }

    @Test(arguments: [(200, 2, true), (200, 20, false), (100_000, 1_023, true), (100_000, 1_024, false), (0, 0, false)])
    func aDiskIsLowOnlyUnderBothLimits(size: Int, free: Int, isLow: Bool) {
        var (limits, resources) = (ResourceLimits(), HealthSample.Resources())
        (limits.diskPercent, limits.diskMebibytes) = (10, 1_024)
        resources.filesystems = [
            HealthSample.Filesystem(mountpoint: "/", sizeBytes: UInt64(size << 20), availableBytes: UInt64(free << 20))
        ]
        #expect(limits.findings(in: resources, of: "a").map(\.kind) == (isLow ? [.diskLow] : []))
    }

    @Test(arguments: [(49, ["+memory_low:b"]), (50, [])]) func memoryHasToStayLowForTenMinutes(free: Int, messages: [String]) {
        var (cluster, limits, resources) = (Cluster(), ResourceLimits(), HealthSample.Resources())
        (limits.memoryPercent, resources.memoryTotalBytes, resources.memoryAvailableBytes) = (5, 1_000, UInt64(free))
        cluster.rows["b"]?.sample?.findings = Finding.report(limits.findings(in: resources, of: "b"))
        cluster.wait(595)
        #expect(cluster.messages == [])
        cluster.wait(10)
        #expect(cluster.messages == messages)
    }

    @Test func aPositionNeverHasTheTextBehindIt() {
        let pieces = [":", ": ", "1", ":2:3", "\"", "secret", " "]
        var state: UInt64 = 1
        for _ in 0..<2_000 {
            let text = (0..<8).map { _ in
                state = state &* 6_364_136_223_846_793_005 &+ 1
                return pieces[Int(state >> 33) % pieces.count]
            }.joined()
            let places: [Remark.Place?] = [Remark.Place("a: b.yml", line: 10, column: 2), Remark.Place("a.yml"), nil]
            #expect(places.map { Finding(.listRefused, remarks: [Remark(.finding, at: $0, text)])?.position } == ["a: b.yml:10:2", "", ""])
        }
    }

    @Test(arguments: [FindingKind.targetsUnknown, .labelIgnored, .proberUnknown]) func noLengthOfANameShowsItsSecret(kind: FindingKind) {
        for padding in (0..<220).map({ String(repeating: "a", count: $0) }) {
            var finding: Finding = Finding(kind, names: ["https://shop.example/\(padding)?token=ZZZZZZZZZZZZ"])
            #expect(!finding.row.title.contains("Z"))
            finding.names.append("https://\(padding):ZZZZZZZZZZZZ@shop.example/health")
            #expect(!"\(finding.row.title) \(finding.detail) \(Finding.report([finding]))".contains("Z"))
        }
    }
}
