import PrometheusTargets
import RaftCore
import Testing

@testable import ClusterHealth

/// Several jobs probe the address `db`, each for its own team. A poll is the list of these teams, in the order of their rank.
@Suite struct ImportedOwnersTests {
    private static let polls = [["lab"], ["shop"], ["lab", "shop"], ["shop", "lab"]]

    @Test(arguments: MaintenanceKind.allCases) func anEntryKeepsItsMaintenanceWhileOthersComeAndGo(kind: MaintenanceKind) throws {
        var faults: [String] = []
        func explore(_ before: PlanningLeader, _ story: [String], shop: TargetID?) throws {
            for teams in Self.polls {
                // An unknown team in the place of a known one is an edit of the label.
                guard teams.contains(where: { before.names[$0] != nil }) else { continue }
                for count in story.count < 3 ? [1, 5] : [5] {
                    var leader = before
                    try leader.poll(teams, times: count)
                    let story = story + ["\(teams) \(count) times"]
                    guard story.count == 4 else {
                        try explore(leader, story, shop: shop)
                        continue
                    }
                    leader.reach(100)
                    let covered = teams.filter { leader.names[$0].flatMap { leader.reasons[$0] } != nil }
                    // A new entry with the same probe may share a running maintenance.
                    let mayShare = kind != .waitingPlan && leader.id(of: "shop") != shop
                    if covered.filter({ $0 == "lab" || !mayShare }) != teams.filter({ $0 == "lab" }) {
                        faults.append("\(story) covers \(covered)")
                    }
                }
            }
        }
        for teams in Self.polls where teams.contains("lab") {
            var leader = PlanningLeader()
            try leader.poll(teams)
            try leader.maintain(try #require(leader.names["lab"]), kind)
            try explore(leader, ["\(teams)"], shop: leader.id(of: "shop"))
        }
        #expect(faults.prefix(5) == [], "\(faults.count) in all")
    }

    @Test(arguments: [nil] + MaintenanceKind.allCases, ["lab", "shop"])
    func thePlainNamePassesOnOnceNoMaintenanceIsLeft(kind: MaintenanceKind?, team: String) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab", "shop"])
        if let kind { try leader.maintain(try #require(leader.names[team]), kind) }
        try leader.poll(["shop"], times: 8)
        #expect(leader.names == ["shop": kind == nil ? "db#icmp" : "db#icmp#shop"])
        leader.reach(400)
        try leader.poll(["shop"], times: 5)
        #expect(leader.names == ["shop": "db#icmp"])
    }

    @Test(arguments: MaintenanceKind.allCases, [[], ["shop", "web"]])
    func entriesThatLeaveAndReturnFindTheirMaintenance(kind: MaintenanceKind, meanwhile: [String]) throws {
        var leader = PlanningLeader()
        try leader.poll(["shop"])
        try leader.poll(["lab", "shop", "web"])
        try leader.maintain(try #require(leader.names["shop"]), kind)
        try leader.poll(meanwhile, times: 6)
        #expect(leader.reasons["db#icmp"] == nil)
        try leader.poll(["lab", "shop", "web"], times: 6)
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
        let pairs = leader.view.twins(since: old).map { [old.targetSet.targets[$0.old].name, leader.view.targetSet.targets[$0.new].name] }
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

    @Test func anEditThatMovesAnEntryToAnotherShardKeepsItsMaintenance() throws {
        var leader = PlanningLeader()
        try leader.poll(["lab", "shop"], at: "a")
        try leader.poll([], at: "b")
        try leader.maintain("db#icmp#shop", .byHand)
        for _ in 0..<4 {
            try leader.poll(["lab"], at: "a")
            try leader.poll(["shop"], at: "b") { $0 == "shop" ? "shop2" : $0 }
        }
        #expect(Array(leader.reasons.keys) == ["db#icmp#shop2"])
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

    @Test(arguments: MaintenanceKind.allCases, ["db#icmp", "db#icmp#shop"])
    func aMaintenanceDuringARenameCountsUnderEitherName(kind: MaintenanceKind, name: String) throws {
        var leader = PlanningLeader()
        try leader.poll(["lab", "shop"])
        try leader.poll(["shop"])
        try leader.maintain(name, kind)
        try leader.poll(["shop"], times: 5)
        leader.reach(100)
        #expect(leader.names == ["shop": name] && Array(leader.reasons.keys) == [name])
    }

    @Test(arguments: MaintenanceKind.allCases) func anEntryWithoutATeamTakesThePlainName(kind: MaintenanceKind) throws {
        var leader = PlanningLeader()
        try leader.poll(["shop"])
        try leader.maintain("db#icmp", kind)
        try leader.poll(["lab", "shop"], times: 4) { $0 == "lab" ? "" : $0 }
        leader.reach(100)
        #expect(leader.names == ["": "db#icmp", "shop": "db#icmp#shop"] && leader.reasons["db#icmp#shop"] != nil)
    }
}

extension PlanningLeader {
    /// The name of each team's target.
    fileprivate var names: [String: String] {
        Dictionary(view.targetSet.targets.filter { $0.address == "db" }.map { ($0.label("team") ?? "", $0.name) }) { _, newer in newer }
    }

    fileprivate func id(of team: String) -> TargetID? {
        zip(view.targetSet.rows, view.targetSet.targets).first { $1.name == names[team] }?.0.id
    }

    /// Without `job`, each team has its own. Each team also has an address of its own, so that no job vanishes as a whole.
    fileprivate mutating func poll(
        _ teams: [String], times: Int = 1, at server: Character = "a", job common: String? = nil, severity: String = "",
        module: String = "icmp", address shared: String = "db", label: (String) -> String = \.self
    ) throws {
        let probes = teams.enumerated().map { (shared, $1, $0 + 1) } + ["lab", "shop", "web"].map { ("own-\($0)", $0, 1) }
        let entries = probes.map { address, team, minutes in
            """
            {"labels":{"team":"\(label(team))","severity":"\(severity)"},"scrapePool":"\(common ?? team)",\
            "scrapeInterval":"\(minutes)m","scrapeUrl":"http://box/probe?module=\(module)&target=\(address)"}
            """
        }
        let response = Array(#"{"status":"success","data":{"activeTargets":[\#(entries.joined(separator: ","))]}}"#.utf8)
        for _ in 0..<times {
            var settings = ImportSettings(server: "http://\(server.lowercased()):9090")
            settings.relabelling = settings.relabelling.reading(status: 404, body: [])
            // A real cluster's rounds keep the view's time current.
            view.clusterTime = time
            settings.remember(view)
            let result = TargetImport(response: response, settings: settings).result
            let poll = SourcePoll(source: settings.server, interval: .seconds(2), result: result)
            try take(.poll(SourceReport(poll, by: NodeID(1), targetSet: view.targetSet, members: view.membership)))
            reach(Double(wall.milliseconds) / 1_000 + 2)
        }
    }
}
