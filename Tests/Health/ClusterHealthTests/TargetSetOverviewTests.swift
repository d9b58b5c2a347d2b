import RaftCore
import Testing

@testable import ClusterHealth

/// The targets as operators look at them.
@Suite struct TargetSetOverviewTests {
    /// 100 targets in ten racks, all up but those with these names.
    private func cluster(down names: [String] = [], targets: Int = 100) -> TargetSetFixture {
        var cluster = TargetSetFixture(targets: targets)
        cluster.reportAll(lost(names, in: cluster))
        cluster.decide()
        return cluster
    }

    /// In the order that a report has.
    private func lost(_ names: [String], in cluster: TargetSetFixture) -> [TargetException] {
        names.map { cluster.lost($0) }.sorted { $0.target < $1.target }
    }

    private func overview(_ cluster: TargetSetFixture) throws -> TargetSetOverview {
        TargetSetOverview(cluster.view.targetSet, at: try #require(cluster.view.clusterTime))
    }

    private func names(_ overview: TargetSetOverview, _ filter: TargetFilter = TargetFilter()) -> [String] {
        overview.positions(matching: filter).map { overview.targetSet.targets[$0].name }
    }

    @Test func theWorstComesFirstAndThenTheOneThatIsDownForLongest() throws {
        var cluster = cluster(down: ["t3"], targets: 5)
        cluster.pass(seconds: 10)
        cluster.reportAll([cluster.lost("t1"), cluster.lost("t3")])
        cluster.decide()
        try cluster.change(.maintain(["t4"], Membership.Maintenance(endMilliseconds: 1 << 40, reason: "disk")))
        let overview = try overview(cluster)
        #expect(names(overview) == ["t3", "t1", "t4", "t2", "t5"])
        #expect([.down, .maintenance, .up, .unknown].map(overview.count) == [2, 1, 2, 0])
        #expect(names(overview, TargetFilter(states: [.down])) == ["t3", "t1"])
    }

    @Test func maintenanceThatIsOverHidesNothing() throws {
        var cluster = cluster(down: ["t1"], targets: 3)
        try cluster.change(.maintain(["t1"], Membership.Maintenance(endMilliseconds: 5_000, reason: "disk")))
        #expect(try overview(cluster).count(.maintenance) == 1)
        #expect(TargetSetOverview(cluster.view.targetSet, at: ClusterTime(milliseconds: 5_000)).count(.down) == 1)
    }

    @Test func withoutSightNoStateIsKnown() {
        var cluster = cluster(down: ["t1"], targets: 3)
        cluster.apply(TargetSetRound(isBlind: true))
        #expect(TargetSetOverview(cluster.view.targetSet, at: ClusterTime(milliseconds: 9)).count(.unknown) == 3)
    }

    @Test func aLabelIsComparedAsAWhole() throws {
        let overview = try overview(cluster())
        #expect(names(overview, TargetFilter(labels: [Target.Label(name: "rack", value: "r9")])).count == 10)
        #expect(names(overview, TargetFilter(labels: [Target.Label(name: "rack", value: "r")])).isEmpty)
    }

    @Test func groupsAreCountedByStateWithTheWorstFirst() throws {
        let overview = try overview(cluster(down: ["t21", "t22", "t41"]))
        let groups = overview.groups(of: overview.positions(matching: TargetFilter()), by: "rack")
        #expect(groups.prefix(3).map(\.label.value) == ["r2", "r4", "r0"])
        #expect(groups.prefix(3).map { $0.count(.down) } == [2, 1, 0])
        #expect(groups.allSatisfy { $0.total == 10 })
        #expect(overview.groups(of: [0, 1], by: "row").isEmpty)
    }

    @Test func aRackThatDiedExplainsWhyMostAreDown() throws {
        let overview = try overview(cluster(down: (31...40).map { "t\($0)" } + ["t5", "t71"]))
        #expect(overview.explanation.map(\.label.value) == ["r3"])
        #expect(overview.explanation.map { [$0.count(.down), $0.total] } == [[10, 10]])
        let left = overview.positions(
            overview.positions(matching: TargetFilter(states: [.down])), without: .down, of: overview.explanation)
        #expect(left.map { overview.targetSet.targets[$0].name } == ["t5", "t71"])
        #expect(overview.groups(overview.explanation, with: .down, at: left).isEmpty)
        #expect(overview.groups(overview.explanation, with: .down, at: Array(overview.states.indices)) == overview.explanation)
    }

    /// In the folded list, one line stands for the servers of a rack that are down. Its other servers have lines of their own.
    @Test func aRackThatIsMostlyDownHidesNoneOfItsOtherServers() throws {
        let dead = (31...37).map { "t\($0)" }
        var cluster = cluster(down: dead)
        try cluster.change(.maintain(["t38"], Membership.Maintenance(endMilliseconds: 1 << 40, reason: "disk")))
        let overview = try overview(cluster)
        #expect(overview.explanation.map(\.label.value) == ["r3"])
        #expect(overview.explanation.map { [$0.count(.down), $0.count(.maintenance), $0.total] } == [[7, 1, 10]])
        let left = overview.positions(overview.positions(matching: TargetFilter()), without: .down, of: overview.explanation)
        let shown = left.map { overview.targetSet.targets[$0].name }
        #expect(shown.first == "t38", "the worst comes first, as before")
        #expect(shown.sorted() == (1...100).map { "t\($0)" }.filter { !dead.contains($0) }.sorted())
    }

    @Test func aRackInMaintenanceIsOneGroupOnceAllOfItIs() throws {
        var cluster = cluster(down: ["t5"])
        let maintenance = Membership.Maintenance(endMilliseconds: 1 << 40, reason: "switch")
        try cluster.change(.maintain((1...9).map { "t\($0)" }, maintenance))
        #expect(try overview(cluster).inMaintenance.isEmpty)
        try cluster.change(.maintain(["t10"], maintenance))
        #expect(try overview(cluster).inMaintenance.map(\.label) == [Target.Label(name: "rack", value: "r0")])
        #expect(try overview(cluster).explanation.isEmpty)
    }

    @Test func someServersHereAndThereHaveNothingInCommon() throws {
        #expect(try overview(cluster()).explanation.isEmpty)
        #expect(try overview(cluster(down: ["t1", "t2"])).explanation.isEmpty, "two may be chance")
        #expect(try overview(cluster(down: (0..<10).map { "t\($0 * 10 + 1)" })).explanation.isEmpty)
    }

    @Test func aLabelThatAllServersHaveExplainsNothing() throws {
        var cluster = TargetSetFixture(targets: 0)
        cluster.put(
            TargetList(
                (1...30).map { number in
                    Target(
                        name: "t\(number)", address: "t\(number):80",
                        labels: [
                            Target.Label(name: "env", value: "production"), Target.Label(name: "host", value: "h\(number)"),
                            Target.Label(name: "rack", value: "r\(number % 3)"),
                        ])
                }), from: "a")
        cluster.reportAll(lost(stride(from: 3, through: 30, by: 3).map { "t\($0)" }, in: cluster))
        cluster.decide()
        #expect(try overview(cluster).explanation.map(\.label) == [Target.Label(name: "rack", value: "r0")])
        cluster.pass(seconds: 10)
        cluster.reportAll(lost((1...30).map { "t\($0)" }, in: cluster))
        cluster.decide()
        let last = try overview(cluster)
        #expect(last.count(.down) == 30)
        #expect(last.explanation.map(\.label.value) == ["r0", "r1", "r2"])
    }
}
