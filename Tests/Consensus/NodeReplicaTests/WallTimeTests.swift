import RaftCore
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

private let minute: Int64 = 60_000
private let hour = 60 * minute
private let day = 24 * hour

/// A cluster with 50 targets, whose clocks and power can be changed.
private struct Site {
    var cluster: VirtualCluster
    private var counter: UInt64 = 1
    let names = (0..<50).map { "t\($0)" }

    init(voters: UInt64 = 3) throws {
        cluster = try VirtualCluster(count: voters)
        run(seconds: 3)
        ask(.changeTargetSet(.apply(TargetList(names.map { Target(name: $0, address: "\($0):22") }), at: "m1"), ticket: 0))
    }

    var ids: [NodeID] { cluster.members.map(\.id) }
    var leader: NodeID { cluster.leader ?? NodeID(1) }
    var view: ClusterHealthView { cluster.nodes[leader]?.snapshot.view ?? ClusterHealthView() }
    /// How far the last round is from the right clocks, in whole minutes.
    var error: Int64 { ((view.wallTime?.milliseconds ?? 0) - cluster.wall) / minute }
    var history: UptimeTotals { view.uptime?.nodes.totals(of: 1, last: 90 * day) ?? UptimeTotals() }

    /// How many targets and members are in maintenance.
    var maintained: Int {
        let time = view.clusterTime ?? ClusterTime(milliseconds: 0)
        return view.targetSet.rows.count { view.targetSet.maintenance(of: $0.id, at: time) != nil }
            + view.rows.values.count { view.maintenance(of: $0) != nil }
    }

    mutating func run(seconds: Int) { _ = cluster.run(for: .seconds(seconds)) }

    mutating func ask(_ input: ReplicaInput) {
        cluster.tell(leader, input)
        _ = cluster.run(for: .milliseconds(300))
    }

    mutating func plan(in wait: Int64, for length: Int64 = 2 * hour, of subject: MaintenancePlan.Subject = .labels([])) {
        let start = WallTime(milliseconds: cluster.wall + wait)
        let plan = MaintenancePlan(
            subject: subject, start: start, end: WallTime(milliseconds: start.milliseconds + length), reason: "plan")
        ask(.changeTargetSet(.plan(plan), ticket: 0))
    }

    func maintenance(for length: Int64) -> Membership.Maintenance {
        Membership.Maintenance(endMilliseconds: (view.clusterTime?.milliseconds ?? 0) + UInt64(length), reason: "work")
    }

    /// Puts the targets in ten maintenances, and the first member in another.
    mutating func maintainAll(for length: Int64) {
        for first in stride(from: 0, to: names.count, by: 5) {
            ask(.changeTargetSet(.maintain(Array(names[first..<first + 5]), maintenance(for: length)), ticket: 0))
        }
        ask(.changeMembership(.maintain(NodeID(1), maintenance(for: length)), ticket: 0))
    }

    mutating func setClocks(_ error: Int64) {
        for id in ids { cluster.clockErrors[id] = error }
    }

    mutating func start(_ started: [NodeID]) throws {
        counter += 1
        for id in started { try cluster.restart(id, number: counter) }
        run(seconds: 8)
    }

    mutating func cutPower(for length: Int64) {
        for id in ids { cluster.kill(id) }
        cluster.wallAhead += length
    }

    mutating func makeLeader(_ id: NodeID) {
        if leader != id { ask(.transferLeadership(id, ticket: 0)) }
        run(seconds: 3)
        #expect(leader == id)
    }
}

extension ClusterHealthView {
    /// Applies the round that a running leader proposes after `elapsed`, when the clocks have also moved by `step`.
    fileprivate mutating func advance(by elapsed: Int64, step: Int64, isUnwatched: Bool = false) throws {
        let last = try #require(wallTime)
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: (clusterTime?.milliseconds ?? 0) + UInt64(elapsed)),
            wallTime: WallTime(milliseconds: last.milliseconds + elapsed + step), ruleVersion: 0, settings: VerdictSettings())
        if isUnwatched { round.unwatched = Unwatched(from: last, to: round.wallTime) }
        round.followWallTime(after: self, isGapMeasured: true)
        _ = apply(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)))
    }
}

@Suite struct WallTimeTests {
    @Test(arguments: [9 * hour, 40 * day, -9 * hour, -1_700_000_000_000], [3, 2] as [UInt64])
    func `a leader that has rebooted with a wrong clock changes nothing`(error: Int64, voters: UInt64) throws {
        var site = try Site(voters: voters)
        site.plan(in: 8 * hour)
        let plans = site.view.targetSet.schedule.plans
        site.cluster.kill(NodeID(2))
        site.cluster.clockErrors[NodeID(2)] = error
        try site.start([NodeID(2)])
        site.makeLeader(NodeID(2))
        #expect(site.error == 0 && site.maintained == 0 && site.view.targetSet.schedule.plans == plans)
        #expect(site.view.unwatchedMilliseconds < minute)
        site.plan(in: 5_000, for: 5_000)
        site.run(seconds: 4)
        #expect(site.maintained == 0)
        site.run(seconds: 2)
        #expect(site.maintained == 50)
        site.run(seconds: 5)
        #expect(site.maintained == 0)
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>) func `one wrong clock after a power cut ages no history`(wrong: UInt64) throws {
        var site = try Site()
        site.plan(in: day)
        let before = site.history
        site.cutPower(for: hour)
        site.cluster.clockErrors[NodeID(wrong)] = 100 * day
        try site.start(site.ids)
        site.makeLeader(NodeID(wrong))
        #expect(site.error == 0 && site.view.targetSet.schedule.plans.count == 1)
        #expect(site.history.up > before.up && site.history.noData / minute == 60)
    }

    @Test func `without a majority after a power cut, the time is the earliest possible one and no plan begins`() throws {
        var site = try Site()
        site.plan(in: 30 * minute)
        site.cutPower(for: hour)
        site.cluster.clockErrors[NodeID(1)] = 100 * day
        try site.start([NodeID(1), NodeID(2)])
        site.makeLeader(NodeID(1))
        #expect(site.error == 0 && site.maintained == 0)
        try site.start([NodeID(3)])
        #expect(site.error == 0 && site.maintained == 50)
    }

    @Test func `a node that knows the time tells it to a leader that has just started`() throws {
        var site = try Site()
        site.plan(in: 20_000)
        for id in [NodeID(1), NodeID(3)] { site.cluster.kill(id) }
        site.cluster.clockErrors[NodeID(1)] = 9 * hour
        try site.start([NodeID(1)])
        site.makeLeader(NodeID(1))
        site.run(seconds: 12)
        #expect(site.error == 0 && site.maintained == 50)
    }

    @Test(arguments: [1, 2, 3] as [UInt64]) func `the cluster follows when all clocks step together`(voters: UInt64) throws {
        var site = try Site(voters: voters)
        site.plan(in: 8 * hour)
        site.cluster.wallAhead += 9 * hour
        site.run(seconds: 2)
        #expect(site.error == 0 && site.maintained == 50)
    }

    @Test func `a node that was paused does not take the waiting messages for the present time`() throws {
        var site = try Site(voters: 3)
        var clock = try #require(site.cluster.nodes[site.leader]?.replica.wallClock)
        let sent = site.cluster.moment(of: site.leader)
        let now = sent.monotonic + .seconds(300)
        for id in site.ids where id != site.leader { clock.heard(ClockReport(own: sent.wall), from: id, sentAt: sent.monotonic, at: now) }
        let own = WallTime(milliseconds: sent.wall.milliseconds + 300_000)
        clock.decide(voters: site.ids, leader: site.leader, own: own, lastRound: sent.wall, at: now)
        #expect(clock.agreed?.time(at: now, own: own) == own)

        let follower = try #require(site.ids.first { $0 != site.leader })
        site.cluster.freeze(follower)
        site.run(seconds: 1)
        for id in site.ids where id != follower { site.cluster.kill(id) }
        site.run(seconds: 100)
        site.cluster.thaw(follower)
        let moment = site.cluster.moment(of: follower)
        #expect(moment.wall(by: site.cluster.nodes[follower]?.replica.wallClock.agreed) == moment.wall)
    }

    @Test(arguments: [1, 3] as [UInt64], [-30 * minute, 0, -1_600_000_000_000])
    func `clocks that boot in the past and are corrected reveal the gap`(voters: UInt64, boot: Int64) throws {
        var site = try Site(voters: voters)
        site.maintainAll(for: 2 * hour)
        site.cutPower(for: 3 * day)
        site.setClocks(boot - 3 * day)
        try site.start(site.ids)
        #expect(site.maintained == 51)
        site.ask(.changeTargetSet(.maintain(["t0"], site.maintenance(for: minute)), ticket: 0))
        site.setClocks(0)
        site.run(seconds: 5)
        #expect(abs(site.history.noData - 3 * day) < minute && abs(Int64(site.view.unwatchedMilliseconds) - 3 * day) < minute)
        #expect(site.maintained == 1)
    }

    @Test func `a change of leader right after a boot is no second power cut`() throws {
        var site = try Site()
        site.cutPower(for: 3 * day)
        site.setClocks(-30 * minute - 3 * day)
        for id in site.ids { try site.cluster.restart(id, number: 2) }
        for _ in 0..<500 where site.error != -3 * 24 * 60 - 30 { _ = site.cluster.run(for: .milliseconds(20)) }
        site.makeLeader(try #require(site.ids.first { $0 != site.leader }))
        site.setClocks(0)
        site.run(seconds: 5)
        #expect(abs(site.history.noData - 3 * day) < minute && abs(Int64(site.view.unwatchedMilliseconds) - 3 * day) < minute)
    }

    @Test(arguments: [1, 3] as [UInt64], [[true, true], [true, false], [false, true], [false, false]])
    func `clocks that visit next year lose nothing`(voters: UInt64, reboots: [Bool]) throws {
        var site = try Site(voters: voters)
        site.plan(in: day)
        site.maintainAll(for: 2 * hour)
        let before = (history: site.history, plans: site.view.targetSet.schedule.plans)
        for (error, reboots) in zip([365 * day, 0], reboots) {
            if reboots { site.cutPower(for: minute) }
            site.setClocks(error)
            if reboots { try site.start(site.ids) } else { site.run(seconds: 5) }
            #expect(abs(site.error - error / minute) <= 1)
        }
        #expect(site.view.targetSet.schedule.plans == before.plans && site.maintained == 51)
        #expect(site.history.maintenance > before.history.maintenance && site.history.up >= before.history.up)
        #expect(site.history.noData < 3 * minute)
    }

    @Test func `a clock that visits last year and returns with a reboot loses no history`() throws {
        var site = try Site(voters: 1)
        let before = site.history
        site.setClocks(-365 * day)
        site.run(seconds: 3)
        site.cutPower(for: hour)
        site.setClocks(0)
        try site.start(site.ids)
        #expect(site.history.up > before.up + 5_000)
        #expect(abs(site.history.noData - hour) < minute)
    }

    @Test(arguments: [(day, 0), (hour, 51)]) func `a maintenance goes on during a power cut`(length: Int64, left: Int) throws {
        var site = try Site()
        let level = site.view.targetSet.requiredLevel
        site.maintainAll(for: 2 * hour)
        let ends = site.view.rows.values.compactMap { site.view.maintenance(of: $0).flatMap(site.view.end) }
        site.cutPower(for: length)
        try site.start(site.ids)
        #expect(site.maintained == left && site.view.targetSet.requiredLevel == level)
        guard left > 0 else { return }
        #expect(site.view.rows.values.compactMap { site.view.maintenance(of: $0).flatMap(site.view.end) } == ends)
        #expect(try SnapshotCoding.decode(SnapshotCoding.encode(site.view)) == site.view)
        site.cutPower(for: hour - 30_000)
        try site.start(site.ids)
        #expect(site.maintained == left)
        site.run(seconds: 20)
        #expect(site.maintained == 0)
    }

    @Test(arguments: [(5 * hour, true), (6 * day, true), (8 * day, false)])
    func `a gap and an expired plan can be corrected for seven running days`(running: Int64, isCorrected: Bool) throws {
        var site = try Site(voters: 1)
        site.plan(in: 20 * day)
        site.cutPower(for: minute)
        site.setClocks(40 * day)
        try site.start(site.ids)
        var view = site.view
        for (elapsed, step) in [(running, 0), (1_000, 0), (1_000, -40 * day)] { try view.advance(by: elapsed, step: step) }
        #expect(view.uptime.map { $0.nodes.totals(of: 1, last: 90 * day).noData / day } == (isCorrected ? 0 : 40))
        #expect(view.maintenanceDates.expiredPlans.count == (isCorrected ? 1 : 0))
    }

    @Test func `a plan keeps the date on which it was made, unless that date proves to be in the future`() throws {
        var site = try Site()
        func ages() -> [Int64?] {
            let view = site.view
            let dates = view.targetSet.schedule.upcoming.map { view.maintenanceDates.announcement(of: $0) }
            return dates.map { date in date.map { (site.cluster.wall - $0.milliseconds) / hour } }
        }
        site.plan(in: 20 * day)
        site.run(seconds: 2)
        site.cutPower(for: 3 * hour)
        try site.start(site.ids)
        site.setClocks(2 * day)
        site.run(seconds: 8)
        site.plan(in: 21 * day)
        site.run(seconds: 2)
        #expect(ages() == [3, -47])
        site.setClocks(0)
        site.run(seconds: 8)
        #expect(ages() == [3, 0])
        #expect(try SnapshotCoding.decode(SnapshotCoding.encode(site.view)) == site.view)
    }

    @Test func `a member's plan goes on through a power cut, and so do the rounds`() throws {
        var site = try Site()
        site.plan(in: 0, for: 2 * hour, of: .member(NodeID(3)))
        site.cutPower(for: 90 * minute)
        try site.start(site.ids)
        let index = site.cluster.nodes[site.leader]?.snapshot.appliedIndex.rawValue ?? 0
        site.run(seconds: 5)
        #expect(site.maintained == 1 && site.cluster.wall - (site.view.wallTime?.milliseconds ?? 0) < 2_000)
        #expect(site.cluster.nodes[site.leader].map { $0.snapshot.appliedIndex.rawValue - index < 10 } == true)
    }

    @Test func `a guess moves back when the clock without a date is corrected`() throws {
        var site = try Site()
        site.cutPower(for: hour)
        site.cluster.clockErrors[NodeID(1)] = -1_600_000_000_000
        site.cluster.clockErrors[NodeID(2)] = 100 * day
        try site.start([NodeID(1), NodeID(2)])
        #expect(site.error > 99 * day / minute)
        site.cluster.clockErrors[NodeID(1)] = 0
        site.run(seconds: 3)
        #expect(site.error == 0 && abs(site.history.noData - hour) < minute)
    }

    @Test(arguments: [2 * hour, 365 * day]) func `a clock that was ahead from the start hides no later power cut`(ahead: Int64) throws {
        var site = try Site(voters: 1)
        site.cutPower(for: 0)
        try site.start(site.ids)
        site.cluster.wallAhead -= ahead
        site.run(seconds: 3)
        site.cutPower(for: 90 * minute)
        try site.start(site.ids)
        #expect(abs(site.history.noData - 90 * minute) < minute)
    }

    @Test func `a slow change of leader leaves a gap open to correction`() throws {
        var site = try Site(voters: 1)
        site.cutPower(for: minute)
        site.setClocks(365 * day)
        try site.start(site.ids)
        var view = site.view
        // Cluster time loses two of the ten seconds without a view.
        try view.advance(by: 8_000, step: 2_000, isUnwatched: true)
        try view.advance(by: 1_000, step: -365 * day)
        #expect(view.uptime.map { $0.nodes.totals(of: 1, last: 90 * day).noData < 2 * minute } == true)
    }

    @Test func `a plan that returns leaves out the target that was taken out of it`() throws {
        var site = try Site(voters: 1)
        site.plan(in: 0)
        site.ask(.changeTargetSet(.end(.target("t0"), onlyPlans: false), ticket: 0))
        for (error, maintained) in [(0, 49), (day, 0), (0, 49)] {
            site.setClocks(error)
            site.run(seconds: 3)
            #expect(site.maintained == maintained)
        }
    }
}
