import StatusDocuments
import Testing

/// Whether all is well, with targets beside the members.
@Suite struct TargetsHeadlineTests {
    private let members: (status: StatusDocument, view: ViewDocument) = {
        let nodes = ["a", "b", "c"].map { MemberDocument(member: $0, id: $0, role: "voter", address: "", webURL: "") }
        let leader = LeaderDocument(member: "c", id: "c", webURL: nil)
        let status = StatusDocument(
            node: nodes[0], cluster: ClusterDocument(name: "test"), version: "1", role: "follower", term: 1, leader: leader, commitIndex: 9,
            appliedIndex: 9, lastLogIndex: 9, isReady: true, isServing: false, peers: [], members: nodes)
        var view = ViewDocument(
            cluster: status.cluster, leader: leader, term: 1, index: 9, roundAt: nil,
            members: nodes.map { node in
                MemberStateDocument(
                    member: node.member, id: node.id, role: "voter", address: "", webURL: "", state: "up", isUp: true, since: nil,
                    isFlapping: false, observersReaching: 2, transitions: [])
            }, links: [])
        view.isStale = false
        return (status, view)
    }()

    private func headline(_ targets: TargetsSummaryDocument?, memberDown: Bool = false) -> HeadlineDocument {
        var (status, view) = members
        status.targets = targets
        if memberDown { (view.members[1].state, view.members[1].isUp) = ("down", false) }
        return HeadlineDocument(status, view)
    }

    private func rack(_ value: String, down: Int, of total: Int) -> TargetGroupDocument {
        TargetGroupDocument(label: "rack", value: value, counts: TargetCountsDocument(up: total - down, down: down))
    }

    private func summary(_ down: Int, _ groups: [TargetGroupDocument] = [], names: [String] = []) -> TargetsSummaryDocument {
        TargetsSummaryDocument(counts: TargetCountsDocument(up: 10_000 - down, down: down), down: names, groups: groups)
    }

    private let well = "All 3 members are up. 1 of them may fail without harm."

    @Test func `a scope is named, a member that is down still shows, and no match is not well`() {
        var team: TargetsSummaryDocument = TargetsSummaryDocument(counts: TargetCountsDocument(up: 20))
        team.scope = "team=db"
        #expect(headline(team).level == "ok" && headline(team).title == "All 20 targets with team=db are up.")
        #expect(headline(team, memberDown: true).title == "1 of 3 members is down: b.")
        (team.counts, team.down) = (TargetCountsDocument(up: 19, down: 1), ["db3"])
        #expect(headline(team).title == "1 of 20 targets with team=db is down: db3.")
        (team.counts, team.down) = (TargetCountsDocument(), [])
        #expect(headline(team).level == "unknown" && headline(team).title == "No target has team=db.")
    }

    @Test func `without a list nothing is said of servers`() {
        #expect(headline(nil).line == well)
        #expect(headline(TargetsSummaryDocument(counts: TargetCountsDocument())).line == well)
    }

    @Test func `no failure is harmless while targets depend on one node`() {
        var (targets, named): (TargetsSummaryDocument, NamedProbersDocument) = (summary(0), NamedProbersDocument())
        named.failureTolerance = 1
        targets.namedProbers = named
        #expect(headline(targets).line.hasSuffix(well))
        (named.failureTolerance, named.dependent, named.indispensable) = (0, 1, ["a", "b"])
        named.dependentTitles = ["db1"]
        targets.namedProbers = named
        let limit: String = "db1 becomes unknown if a or b fails, because its label quorum_probers leaves no prober to spare"
        #expect(headline(targets).line.hasSuffix("The cluster survives the loss of 1 of them, but \(limit)."))
    }

    @Test func `lost probers are a warning`() {
        var named: NamedProbersDocument = NamedProbersDocument()
        named.unknown = 1
        named.losses = [NamedProbersDocument.Loss(probers: "x", missing: "x is no voter", titles: "db", planned: false)]
        var targets: TargetsSummaryDocument = TargetsSummaryDocument(counts: TargetCountsDocument(up: 2, unknown: 1))
        targets.namedProbers = named
        let found: HeadlineDocument = headline(targets)
        #expect(found.level == "warning" && found.line == "1 target has too few probers. No data on db: x is no voter.")
    }

    @Test(arguments: [
        ("+++ --- ---", 0, "a"), ("+++ +++ ---", 0, "a,b"), ("+++ --- ---", 1, nil), ("+-+ --- ---", 0, nil), ("+++ -+- ---", 0, nil),
    ])
    func `the label is suggested for a target that only some probers have ever reached`(probes: String, timesUp: Int, names: String?) {
        let transitions: [TransitionCountDocument] = [TransitionCountDocument(to: "up", count: UInt64(timesUp))]
        var detail: TargetDetailDocument = TargetDetailDocument(
            kind: "target", target: TargetDocument(name: "db", address: "db:1", state: "down", transitions: transitions))
        detail.probers = zip(["a", "b", "c"], probes.split(separator: " ")).map { name, marks in
            let results: [String] = marks.map { $0 == "+" ? "success" : "failure" }
            var prober: ProberDocument = ProberDocument(name: name, result: results[2])
            prober.recent = results.map { ProberDocument.Probe(result: $0, seconds: nil) }
            return prober
        }
        detail.suggestProbers()
        let suggested: String? = detail.hint.map { String($0.split(separator: "\"")[1]) }
        #expect(suggested == names)
    }

    @Test func `the rack in which most are down is named`() {
        let one = headline(summary(23, [rack("r7", down: 20, of: 40)]))
        #expect(one.title == "23 of 10,000 targets are down, 20 of them in rack r7.")
        #expect(one.level == "critical" && one.line == one.title && one.others?.map(\.line) == [well])
        #expect(headline(summary(20, [rack("r7", down: 20, of: 40)])).title == "20 of 10,000 targets are down, all of them in rack r7.")
        let two = [rack("r7", down: 20, of: 20), rack("r9", down: 19, of: 20), rack("r1", down: 3, of: 5)]
        #expect(headline(summary(42, two)).title == "42 of 10,000 targets are down, 39 of them in rack r7 and r9.")
        #expect(headline(summary(90, two)).title == "90 of 10,000 targets are down.", "most of them are elsewhere")
    }

    @Test func `scripts find the other findings in the detail`() {
        #expect(headline(summary(23)).detail == well)
        #expect(headline(summary(0)).detail == well)
        #expect(headline(summary(23), memberDown: true).detail == "1 of 3 members is down: b. No failure tolerance left.")
        #expect(headline(summary(0), memberDown: true).detail == "No failure tolerance left.")
        var (status, view) = members
        status.targets = summary(0)
        let refused = [
            FindingDocument(level: "warning", title: "The target list of a is refused.", detail: "no such file.", runbook: "list")
        ]
        #expect(HeadlineDocument(status, view, findings: refused).detail == "no such file. All 10,000 targets are up. \(well)")
        (view.members[1].state, view.members[1].isUp) = ("down", false)
        #expect(
            HeadlineDocument(status, view, findings: refused).detail
                == "No failure tolerance left. The target list of a is refused. no such file.")
    }

    @Test func `the line repeats no other finding, whichever version sent it`() {
        var sent: HeadlineDocument = headline(TargetsSummaryDocument(counts: TargetCountsDocument(up: 9, unknown: 1)), memberDown: true)
        #expect(sent.detail == "No failure tolerance left. 1 of 10 targets has no data.")
        #expect(sent.line == "1 of 3 members is down: b. No failure tolerance left.")
        sent.detail = "No failure tolerance left."
        #expect(sent.line == "1 of 3 members is down: b. No failure tolerance left.")
    }

    @Test func `a few are named, and all together are not counted twice`() {
        #expect(headline(summary(1, names: ["db1"])).title == "1 of 10,000 targets is down: db1.")
        #expect(headline(summary(9, names: ["db1", "db2"])).title == "9 of 10,000 targets are down.")
        #expect(headline(summary(10_000)).title == "All 10,000 targets are down.")
    }

    @Test func `the worse of members and servers comes first`() {
        let both = headline(summary(1, names: ["db1"]), memberDown: true)
        #expect(both.line == "1 of 10,000 targets is down: db1." && both.runbook == "QuorumServerDown")
        #expect(both.others?.map(\.line) == ["1 of 3 members is down: b. No failure tolerance left."])
        #expect(headline(summary(0), memberDown: true).line == "1 of 3 members is down: b. No failure tolerance left.")
        #expect(headline(summary(0)).line == "All 10,000 targets are up. " + well)
        #expect(headline(summary(0)).level == "ok")
    }

    @Test func `what is not known is not called well`() {
        func headline(_ counts: TargetCountsDocument, isBlind: Bool = false) -> String {
            let found = self.headline(TargetsSummaryDocument(counts: counts, isBlind: isBlind))
            return "\(found.level): \(found.title)"
        }
        #expect(
            headline(TargetCountsDocument(unknown: 1_200), isBlind: true)
                == "critical: Too few probers are ready, so the state of the 1,200 targets is unknown.")
        #expect(headline(TargetCountsDocument(unknown: 12)) == "unknown: The 12 targets have no data.")
        #expect(headline(TargetCountsDocument(up: 9, unknown: 1)) == "notice: 1 of 10 targets has no data.")
        #expect(headline(TargetCountsDocument(up: 9, maintenance: 2)) == "notice: 2 of 11 targets are in maintenance.")
        #expect(headline(TargetCountsDocument(up: 9, flapping: 1)) == "warning: 1 of 9 targets is flapping.")
    }

    @Test func `a mass failure comes before a member that is down`() {
        let both = headline(TargetsSummaryDocument(counts: TargetCountsDocument(down: 20)), memberDown: true)
        #expect(both.title == "All 20 targets are down." && both.others?.map(\.title) == ["1 of 3 members is down: b."])
    }

    @Test func `servers that this node cannot probe have the reason, whatever comes first`() {
        let obstacle = "the kernel does not permit icmp probes"
        var targets = TargetsSummaryDocument(counts: TargetCountsDocument(unknown: 2))
        targets.obstacle = obstacle
        let unknown = headline(targets)
        #expect(unknown.line == "The 2 targets have no data. The kernel does not permit icmp probes.")
        #expect(unknown.runbook == "QuorumServersNotProbed")
        targets.counts = TargetCountsDocument(down: 1, unknown: 1)
        let down = headline(targets, memberDown: true)
        #expect(down.others?.last?.line == "1 of 2 targets has no data. The kernel does not permit icmp probes.")
        #expect(down.others?.map(\.runbook) == ["QuorumNodeDown", "QuorumServersNotProbed"])
    }

    private var troubled: (status: StatusDocument, view: ViewDocument) {
        var (status, view): (StatusDocument, ViewDocument) = members
        status.targets = TargetsSummaryDocument(
            counts: TargetCountsDocument(up: 20, down: 2, maintenance: 1, flapping: 1), down: ["api", "db1"])
        status.targets?.counts.warning = 3
        status.targets?.warnings = [WarningDocument(kind: "slow", count: 3, titles: ["x", "y", "z"])]
        (view.members[1].state, view.members[1].isUp, view.members[2].isFlapping) = ("down", false, true)
        return (status, view)
    }

    private let findings = [
        FindingDocument(
            level: "warning", title: "The target source http://b:9090 is stale.", detail: "Cause: connection refused.",
            runbook: "QuorumTargetSourceStale"),
        FindingDocument(
            level: "warning", title: "The module file of a is refused.", detail: "modules.yml:3: unknown key.",
            runbook: "QuorumModuleFileRefused"),
    ]

    @Test func `the headline is about the worst problem, and each other one is a row`() {
        let found: HeadlineDocument = HeadlineDocument(troubled.status, troubled.view, findings: findings)
        #expect(found.line == "2 of 23 targets are down: api, db1.")
        #expect(
            found.others?.map(\.line) == [
                "1 of 3 members is down: b. No failure tolerance left.", "1 of 3 members is flapping: c.", "1 of 23 targets is flapping.",
                "3 of 23 targets have warnings. Slow: x, y, z.", "The target source http://b:9090 is stale. Cause: connection refused.",
                "The module file of a is refused. modules.yml:3: unknown key.", "1 of 23 targets is in maintenance.",
            ])
    }

    @Test func `targets that are down stay first through an election, but not when the quorum is lost`() {
        var (status, view): (StatusDocument, ViewDocument) = troubled
        status.leader = nil
        let electing: HeadlineDocument = HeadlineDocument(status, view)
        #expect(electing.title == "2 of 23 targets are down: api, db1.")
        #expect(electing.others?.prefix(2).map(\.line) == ["1 of 3 members is down: b.", "The members are electing a new leader."])
        view.isStale = true
        let lost: HeadlineDocument = HeadlineDocument(status, view, findings: findings)
        #expect(lost.runbook == "QuorumNoLeader")
        #expect(lost.others?.map(\.runbook) == ["QuorumTargetSourceStale", "QuorumModuleFileRefused"])
    }

    @Test func `long titles do not fill the headline`() {
        let urls: [String] = (1...3).map { "https://shop.example/" + String(repeating: "a", count: 200) + "/\($0)" }
        #expect(
            headline(summary(3, names: urls)).title == "3 of 10,000 targets are down: https://shop.example/aaaaaa…aaaaaaaaaa/1 and 2 more.")
    }

    @Test(arguments: [(0, "0"), (999, "999"), (1_000, "1,000"), (1_234_567, "1,234,567"), (-1_000, "-1,000"), (-100, "-100")])
    func `numbers have a comma before three digits`(count: Int, text: String) { #expect(Words.number(count) == text) }

    @Test func `the change that a list makes is one line`() {
        #expect(TargetChangesDocument(added: 1_200, removed: 3, changed: 1).words == "adds 1,200, removes 3, changes 1")
        #expect(TargetChangesDocument(added: 0, removed: 3, changed: 0).words == "removes 3")
        #expect(TargetChangesDocument(added: 0, removed: 0, changed: 0).words == "changes nothing")
    }
}
