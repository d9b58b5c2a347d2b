import RaftCore
import Testing

@testable import ClusterHealth

/// Several jobs probe the address `db`, each for its own team. A poll is the list of these teams, in the order of their rank.
@Suite struct ImportedOwnersTests {
    private static let polls = [["lab"], ["shop"], ["lab", "shop"], ["shop", "lab"]]

    @Test(arguments: MaintenanceKind.allCases) func anEntryKeepsItsMaintenanceWhileOthersComeAndGo(kind: MaintenanceKind) throws {
        var faults: [String] = []
        func explore(_ before: PlanningLeader, _ story: [String]) throws {
            for teams in Self.polls {
                // An unknown team in the place of a known one is an edit of the label.
                guard teams.contains(where: { before.names[$0] != nil }) else { continue }
                for count in story.count < 3 ? [1, 5] : [5] {
                    var leader = before
                    try leader.poll(teams, times: count)
                    let story = story + ["\(teams) \(count) times"]
                    guard story.count == 4 else {
                        try explore(leader, story)
                        continue
                    }
                    leader.reach(100)
                    let covered = teams.filter { leader.names[$0].flatMap { leader.reasons[$0] } != nil }
                    if covered != teams.filter({ $0 == "lab" }) { faults.append("\(story) covers \(covered)") }
                }
            }
        }
        for teams in Self.polls where teams.contains("lab") {
            var leader = PlanningLeader()
            try leader.poll(teams)
            try leader.maintain(try #require(leader.names["lab"]), kind)
            try explore(leader, ["\(teams)"])
        }
        #expect(faults.prefix(5) == [], "\(faults.count) in all")
    }

    @Test(arguments: [nil] + MaintenanceKind.allCases, ["lab", "shop"])
    func anEntryKeepsItsNameWhenTheFirstOneLeaves(kind: MaintenanceKind?, team: String) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab", "shop"])
        if let kind { try leader.maintain(try #require(leader.names[team]), kind) }
        try leader.poll(["shop"], times: 8)
        #expect(leader.names == ["shop": "db#icmp#shop"])
        leader.reach(400)
        try leader.poll(["shop"], times: 5)
        #expect(leader.names == ["shop": "db#icmp#shop"])
    }

    @Test(arguments: MaintenanceKind.allCases, [[], ["shop", "web"]])
    func entriesThatLeaveAndReturnFindTheirMaintenance(kind: MaintenanceKind, meanwhile: [String]) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab", "shop", "web"])
        try leader.maintain(try #require(leader.names["shop"]), kind)
        try leader.poll(meanwhile, times: 6)
        #expect(leader.reasons["db#icmp"] == nil)
        try leader.poll(["shop", "web", "lab"], times: 6)
        leader.reach(100)
        #expect(leader.names == ["lab": "db#icmp", "shop": "db#icmp#shop", "web": "db#icmp#web"])
        #expect(leader.reasons["db#icmp#shop"] != nil && leader.reasons["db#icmp#web"] == nil)
    }

    /// A step has one poll of each server. The servers in upper case have the edit.
    private static let rollouts = [
        ["A"], ["AB"], ["BA"], ["Ab", "AB"], ["aB", "AB"], ["Abc", "AbC", "ABC"], ["Ab", "ab"], ["aB", "ab"],
    ]

    @Test(arguments: MaintenanceKind.allCases, rollouts)
    func anEditOfTheLabelsKeepsTheMaintenance(kind: MaintenanceKind, rollout: [String]) throws {
        for (job, team) in [(nil, "lab"), (nil, "shop"), ("all", "lab"), ("all", "shop")] {
            for edited in [["lab"], ["shop"], ["lab", "shop"]] {
                func label(_ team: String, at server: Character) -> String {
                    server.isUppercase && edited.contains(team) ? team + "2" : team
                }
                let story: Comment = "job \(job ?? "of each team"), \(team) is maintained, \(edited) edited"
                var leader = PlanningLeader()
                for server in rollout[0].lowercased().sorted() { try leader.poll(["lab", "shop"], at: server, job: job) }
                try leader.maintain(try #require(leader.names[team]), kind)
                for server in rollout.flatMap({ String(repeating: $0, count: 4) }) {
                    // Only a job's name tells its entry from another one, whatever their rank is.
                    let teams = job == nil && server.isUppercase ? ["shop", "lab"] : ["lab", "shop"]
                    try leader.poll(teams, at: server, job: job) { label($0, at: server) }
                }
                leader.reach(100)
                // Nothing tells which of a job's two teams has become which. Both are new then, and have no maintenance.
                guard job == nil || edited.count == 1 else {
                    #expect(leader.names.count == 2 && (leader.reasons == [:] || rollout.last == "ab"), story)
                    continue
                }
                let last = try #require(rollout.last?.last)
                let (lab, shop) = (label("lab", at: last), label("shop", at: last))
                #expect(leader.names == [lab: "db#icmp", shop: "db#icmp#" + shop], story)
                #expect(Array(leader.reasons.keys) == [leader.names[label(team, at: last)]], story)
            }
        }
    }

    @Test(arguments: ["a", "ab"]) func theRecordIsToldWhichEntryWasEdited(servers: String) throws {
        var leader = PlanningLeader()
        for server in servers { try leader.poll(["lab", "shop"], at: server) }
        let old = leader.view
        try leader.poll(["lab", "shop"]) { $0 == "shop" ? "shop2" : $0 }
        let pairs = leader.view.predecessors(since: old).map {
            [old.targetSet.targets[$0.old].name, leader.view.targetSet.targets[$0.new].name]
        }
        #expect(pairs.contains(["db#icmp#shop", "db#icmp#shop2"]), "\(pairs)")
    }

    @Test func aMaintenanceThatWasEndedDoesNotReturnWithTheSecondServersEdit() throws {
        var leader = PlanningLeader()
        for server in "ab" { try leader.poll(["lab", "shop"], at: server) }
        try leader.maintain("db#icmp#shop", .byHand)
        try leader.poll(["lab", "shop"], at: "a") { $0 == "shop" ? "shop2" : $0 }
        #expect(leader.reasons["db#icmp#shop2"] != nil)
        try leader.take(.maintain(["db#icmp#shop2"], nil))
        try leader.poll(["lab", "shop"], times: 4, at: "b") { $0 == "shop" ? "shop2" : $0 }
        #expect(leader.reasons == [:])
    }

    @Test(arguments: ["shop", "shop2"]) func aMoveToAnotherShardKeepsTheMaintenanceOnlyForTheSameTeam(team: String) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab", "shop"], at: "a")
        try leader.poll([], at: "b")
        try leader.maintain("db#icmp#shop", .byHand)
        for _ in 0..<4 {
            try leader.poll(["lab"], at: "a")
            try leader.poll(["shop"], at: "b") { $0 == "shop" ? team : $0 }
        }
        #expect(Array(leader.reasons.keys) == (team == "shop" ? ["db#icmp#shop"] : []))
    }

    @Test(arguments: MaintenanceKind.allCases) func urlsWithDifferentSecretsSwapTheirShardsButNotTheirPlans(kind: MaintenanceKind) throws {
        let (first, second) = ("https://db/?token%3D1", "https://db/?token%3D2")
        var leader = PlanningLeader()
        try leader.poll(["lab"], at: "a", module: "http_2xx", address: first)
        let name = try #require(leader.view.targetSet.targets.first { $0.address.hasSuffix("token=1") }?.name)
        try leader.poll(["lab"], at: "b", module: "http_2xx", address: second)
        try leader.maintain(name, kind)
        for _ in 0..<4 {
            try leader.poll(["lab"], at: "a", module: "http_2xx", address: second)
            try leader.poll(["lab"], at: "b", module: "http_2xx", address: first)
        }
        leader.reach(100)
        #expect(Array(leader.reasons.keys) == [name])
    }

    @Test(arguments: MaintenanceKind.allCases, [nil, "all"])
    func anEntryThatTwoServersDeleteLeavesItsMaintenanceToNobody(kind: MaintenanceKind, job: String?) throws {
        var leader = PlanningLeader()
        for server in "ab" { try leader.poll(["lab", "shop", "web"], at: server, job: job) }
        try leader.maintain("db#icmp#shop", kind)
        for server in "abababab" { try leader.poll(["lab", "web"], at: server, job: job) }
        leader.reach(100)
        #expect(leader.names == ["lab": "db#icmp", "web": "db#icmp#web"] && leader.reasons == [:])
    }

    @Test(arguments: MaintenanceKind.allCases, ["lab", "shop"])
    func anEditedEntryDoesNotTakeADeletedOnesPlace(kind: MaintenanceKind, team: String) throws {
        for count in [1, 5] {
            var leader = PlanningLeader()
            try leader.poll(["lab", "shop"])
            try leader.maintain(try #require(leader.names[team]), kind)
            try leader.poll(["shop"], times: count)
            try leader.poll(["shop"], times: 4) { $0 + "2" }
            leader.reach(100)
            #expect(Array(leader.reasons.keys) == (team == "lab" ? [] : ["db#icmp#shop2"]))
        }
    }

    @Test(arguments: MaintenanceKind.allCases, ["lab", "shop", "web"])
    func oneJobGetsASeverityForAllItsTeams(kind: MaintenanceKind, team: String) throws {
        var leader = PlanningLeader()
        try leader.poll(["shop", "lab", "web"], job: "all")
        try leader.maintain(try #require(leader.names[team]), kind)
        try leader.poll(["lab", "shop", "web"], times: 4, job: "all", severity: "warning")
        leader.reach(100)
        #expect(leader.names == ["shop": "db#icmp", "lab": "db#icmp#lab#warning", "web": "db#icmp#web#warning"])
        #expect(Array(leader.reasons.keys) == [leader.names[team]])
    }

    @Test(arguments: MaintenanceKind.allCases) func anEntryWithoutATeamTakesNoName(kind: MaintenanceKind) throws {
        var leader = PlanningLeader()
        try leader.poll(["shop"])
        try leader.maintain("db#icmp", kind)
        try leader.poll(["lab", "shop"], times: 4) { $0 == "lab" ? "" : $0 }
        leader.reach(100)
        #expect(leader.names == ["": "db#icmp@lab", "shop": "db#icmp"] && Array(leader.reasons.keys) == ["db#icmp"])
    }

    @Test(arguments: ["ab", "ba"], [nil, "all"]) func theTeamOfEachServerHasATarget(order: String, job: String?) throws {
        var leader = PlanningLeader()
        let teams = order.map { $0 == "a" ? "lab" : "shop" }
        try leader.poll([teams[0]], at: try #require(order.first), job: job)
        try leader.maintain("db#icmp", .byHand)
        for _ in 0..<5 { for (server, team) in zip(order, teams) { try leader.poll([team], at: server, job: job) } }
        #expect(leader.names == [teams[0]: "db#icmp", teams[1]: "db#icmp#" + teams[1]] && Array(leader.reasons.keys) == ["db#icmp"])
    }

    @Test(arguments: MaintenanceKind.allCases) func aLoneEntryMovesToAnotherJobAndTeamAtOnce(kind: MaintenanceKind) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab"])
        try leader.maintain("db#icmp", kind)
        try leader.poll(["shop"], times: 4)
        leader.reach(100)
        #expect(leader.names == ["shop": "db#icmp"] && Array(leader.reasons.keys) == ["db#icmp"])
    }

    @Test func aPartialPollReplacesNoTeam() throws {
        var leader = PlanningLeader()
        try leader.poll(["lab"], job: "all")
        try leader.maintain("db#icmp", .byHand)
        var shop = try #require(leader.view.targetSet.targets.first { $0.address == "db" })
        shop.labels = [Target.Label(name: "team", value: "shop")]
        let poll = SourcePoll(source: "http://a:9090", interval: .seconds(2), result: .listed(TargetList([shop])), isPartial: true)
        try leader.take(.poll(SourceReport(poll, by: NodeID(1), targetSet: leader.view.targetSet, members: nil)))
        #expect(leader.names == ["lab": "db#icmp", "shop": "db#icmp#shop"] && Array(leader.reasons.keys) == ["db#icmp"])
    }

    @Test(arguments: ["dns", "net"], ["1.1.1.1#dns", "1.1.1.1#dns#"]) func aTeamMayHaveTheNameOfTheModule(team: String, name: String) {
        var target = Target(name: name.hasSuffix("#") ? name + team : name, address: "1.1.1.1", labels: [.init(name: "team", value: team)])
        target.module = "dns"
        target.source = "job"
        #expect(target.unqualifiedName == "1.1.1.1#dns")
    }

    @Test func equalServersGiveOneTarget() throws {
        var leader = PlanningLeader()
        for server in "abcabc" { try leader.poll(["lab"], at: server) }
        #expect(leader.view.targetSet.targets.filter { $0.address == "db" }.map(\.name) == ["db#icmp"])
    }

    @Test(arguments: [nil, "lab", "shop"]) func aTargetOfTheFilesStandsInOnlyForItsOwnTeam(team: String?) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab"], at: "b")
        var listed = try #require(leader.view.targetSet.targets.first { $0.address == "db" })
        listed.source = ""
        listed.labels = team.map { [Target.Label(name: "team", value: $0)] } ?? []
        try leader.take(.apply(TargetList([listed]), at: "a"))
        try leader.poll(["lab"], times: 2, at: "b")
        #expect(leader.names["lab"] == (team == "lab" ? "db#icmp" : "db#icmp#lab"))
    }

    @Test(arguments: MaintenanceKind.allCases) func aNewTeamDoesNotContinueOneThatIsAbsent(kind: MaintenanceKind) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab"], job: "all")
        try leader.maintain("db#icmp", kind)
        try leader.poll([], job: "all")
        try leader.poll(["web"], times: 4, job: "all")
        try leader.poll(["web", "lab"], job: "all")
        leader.reach(100)
        #expect(leader.names == ["lab": "db#icmp", "web": "db#icmp#web"] && Array(leader.reasons.keys) == ["db#icmp"])
    }

    @Test(arguments: MaintenanceKind.allCases) func aPlanFollowsANewTokenOnSeveralServers(kind: MaintenanceKind) throws {
        var leader = PlanningLeader()
        for server in "ab" { try leader.poll(["lab", "shop"], at: server, module: "http_2xx", address: "https://db/?token%3D1") }
        func shop() throws -> Target {
            try #require(leader.view.targetSet.targets.last { $0.address.contains("token") && $0.label("team") == "shop" })
        }
        try leader.maintain(try shop().name, kind)
        for server in "abab" { try leader.poll(["shop", "lab"], at: server, module: "http_2xx", address: "https://db/?token%3D2") }
        leader.reach(100)
        let target = try shop()
        #expect(target.address.hasSuffix("=2") && target.name.hasSuffix("#shop") && Array(leader.reasons.keys) == [target.name])
    }

    @Test func aPlanFollowsWhenTheLastServerWithoutTheEditIsDropped() throws {
        var leader = PlanningLeader()
        for server in "ab" { try leader.poll(["lab"], at: server) }
        try leader.maintain("db#icmp", .waitingPlan)
        try leader.poll(["lab"]) { $0 == "lab" ? "lab2" : $0 }
        try leader.take(.dropSource("http://b:9090"))
        leader.reach(100)
        #expect(Array(leader.reasons.keys) == ["db#icmp#lab2"])
    }

    @Test func aPlanThatWasMadeDuringARolloutOutlastsTheRollback() throws {
        var leader = PlanningLeader()
        for server in "ab" { try leader.poll(["lab"], at: server) }
        try leader.poll(["lab"]) { $0 == "lab" ? "lab2" : $0 }
        try leader.maintain("db#icmp#lab2", .waitingPlan)
        try leader.poll(["lab"])
        leader.reach(100)
        #expect(leader.names == ["lab": "db#icmp"] && Array(leader.reasons.keys) == ["db#icmp"])
    }

    /// Such a node gives the plain name to the first entry, and reports no target as missing whose name it has listed.
    @Test func aReportOfTheLastReleaseMovesNoName() throws {
        var leader = PlanningLeader()
        try leader.poll(["lab", "shop"])
        let targetSet = leader.view.targetSet
        let position = try #require(targetSet.targets.firstIndex { $0.name == "db#icmp#shop" })
        var shop = targetSet.targets[position]
        shop.name = "db#icmp"
        var report = SourceReport(source: "http://a:9090", node: NodeID(1), intervalMilliseconds: 2_000)
        report.listed = TargetList([shop])
        report.missing = [targetSet.rows[position].id]
        for second in [10.0, 20, 30, 40] {
            leader.reach(second)
            try leader.take(.poll(report))
        }
        #expect(leader.names == ["shop": "db#icmp#shop"])
    }
}

extension PlanningLeader {
    /// The name of each team's target.
    fileprivate var names: [String: String] {
        Dictionary(view.targetSet.targets.filter { $0.address == "db" }.map { ($0.label("team") ?? "", $0.name) }) { _, newer in newer }
    }

    /// Without `job`, each team has its own. Each team also has an address of its own, so that no job vanishes as a whole.
    fileprivate mutating func poll(
        _ teams: [String], times: Int = 1, at server: Character = "a", job common: String? = nil, severity: String = "",
        module: String = "icmp", address shared: String = "db", label: (String) -> String = \.self
    ) throws {
        let probes = teams.enumerated().map { (shared, $1, $0 + 1) } + ["lab", "shop", "web"].map { ("own-\($0)", $0, 1) }
        let entries = probes.map { PolledEntry(address: $0, team: label($1), job: common ?? $1, minutes: $2) }
        for _ in 0..<times { try poll(entries: entries, at: server, severity: severity, module: module) }
    }
}
