import RaftCore
import Testing

@testable import ClusterHealth

/// What becomes of history and maintenance when targets leave, return or get another name. `t1` has been up for a day.
@Suite struct SuccessionTests {
    private var world = UptimeWorld()
    private let day = UptimeWindow.day.milliseconds
    private let original: Target

    init() {
        world.pass(day)
        original = world.view.targetSet.targets[0]
    }

    private func named(_ name: String) -> Target { TargetSetFixture.target(name, address: original.address) }

    /// As a leader does it.
    private mutating func apply(_ targets: [Target], after milliseconds: Int64 = 0) throws {
        let (view, time) = (world.view, ClusterTime(milliseconds: UInt64(world.time + milliseconds)))
        let command = TargetSetCommand.apply(TargetList(targets), at: "a")
        let change = try #require(try view.change(for: command, members: nil, at: time, wallTime: WallTime(milliseconds: 0)))
        world.change(after: milliseconds) { planned, _ in planned = change }
    }

    private mutating func maintain(_ id: TargetID) {
        let maintenance = Membership.Maintenance(endMilliseconds: UInt64(world.time + 2 * day), reason: "work")
        world.change(after: 0) { change, _ in change.maintained = [TargetSetChange.Maintained(target: id, maintenance: maintenance)] }
    }

    private var reason: String? {
        world.view.targetSet.maintenance(of: world.view.targetSet.lastID, at: ClusterTime(milliseconds: UInt64(world.time)))?.reason
    }

    private func keyed(_ number: Int, team: String = "", host: String = "a") -> Target {
        let address = "https://\(host)/v3/9aa3d95b3bc440fa88ea12eaa445616\(number)"
        let labels = team.isEmpty ? [] : [Target.Label(name: "team", value: String(team.dropFirst()))]
        return Target(name: MaskedName(address + team)?.text() ?? "", address: address, probe: .http, labels: labels)
    }

    @Test(arguments: [([1], [2], true), ([1, 2], [2, 3], true), ([1], [2, 3], false), ([1, 2], [3], false), ([1], [1, 2], false)])
    mutating func aReplacedTokenKeepsHistoryAndMaintenanceIfOneGoesAndOneComes(old: [Int], new: [Int], inherits: Bool) throws {
        try apply(old.map { keyed($0) })
        for row in world.view.targetSet.rows { maintain(row.id) }
        world.pass(day)
        try apply(new.map { keyed($0) })
        #expect((world.totals() != UptimeTotals()) == inherits)
        #expect((reason == "work") == inherits)
    }

    @Test mutating func fiftyTokensAreReplacedAtOnceEachForTwoTeams() throws {
        let lists = [1, 2].map { number in (0..<100).map { keyed(number, team: $0 < 50 ? "" : "#shop", host: "h\($0 % 50)") } }
        try apply(lists[0])
        let (before, zero) = (world.view.targetSet, ClusterTime(milliseconds: 0))
        let command = TargetSetCommand.apply(TargetList(lists[1]), at: "a")
        let change = try #require(try before.change(for: command, members: nil, at: zero, wallTime: WallTime(milliseconds: 0)))
        #expect(Inheritance(before, change).continued.count == 100 && change.heirs.count == 100)
        for heir in change.heirs {
            let former = before.targets[try #require(before.position(of: heir.predecessor))]
            #expect(MaskedName.outline(of: former.name) == MaskedName.outline(of: change.added[heir.index].name))
        }
    }

    @Test(arguments: [1, 30, 31] as [Int64]) mutating func aNameThatReturnsWithin30DaysGoesOn(days: Int64) throws {
        maintain(world.view.targetSet.lastID)
        try apply([])
        let stored = try #require(world.view.uptime.flatMap { UptimeHistory(archive: $0.archive) })
        #expect(stored == world.view.uptime)
        try apply([original], after: days * day)
        #expect(world.totals() == (days <= 30 ? UptimeTotals(up: day, noData: days * day) : UptimeTotals()))
        #expect(reason == (days < 2 ? "work" : nil))
        #expect(world.view.uptime?.encodedDeparted == [])
    }

    /// These two have the same checksum in a stored track.
    @Test(arguments: [false, true]) mutating func similarNamesKeepTheirOwnHistoryAndMaintenance(atOnce: Bool) throws {
        let (one, other) = (named("db-rack1-n09"), TargetSetFixture.target("db-rack9-n02"))
        try apply([one])
        maintain(world.view.targetSet.lastID)
        if !atOnce { try apply([]) }
        try apply([other])
        #expect(world.totals() == UptimeTotals() && reason == nil)
        try apply([])
        try apply([one])
        #expect(world.totals() == UptimeTotals(up: day) && reason == "work")
    }

    @Test mutating func aRenameKeepsBoth() throws {
        maintain(world.view.targetSet.lastID)
        try apply([named("new")])
        #expect(world.totals() == UptimeTotals(up: day) && reason == "work")
    }

    @Test(arguments: [false, true]) mutating func aRenameMayEditTheChecksUnlessThereIsAnExactSuccessor(hasExact: Bool) throws {
        maintain(world.view.targetSet.lastID)
        var edited: Target = named("new")
        edited.labels.append(Target.Label(name: Target.Check.body.rawValue, value: "Shop"))
        try apply(hasExact ? [named("exact"), edited] : [edited])
        #expect(reason == (hasExact ? nil : "work"))
        if !hasExact { #expect(world.totals() == UptimeTotals(up: day)) }
    }

    @Test(arguments: [(Target.probersLabel, false), (Target.probersLabel, true), (Target.Check.body.rawValue, true)])
    mutating func oneAddressWithOtherProbersOrChecksSharesNothing(label: String, isAddedFirst: Bool) throws {
        var (own, other): (Target, Target) = (original, named("elsewhere"))
        own.labels.append(Target.Label(name: label, value: "m1"))
        other.labels.append(Target.Label(name: label, value: "m2"))
        try apply([own])
        #expect(world.totals() == UptimeTotals(up: day))
        if isAddedFirst { try apply([own, other]) }
        maintain(world.view.targetSet.rows[0].id)
        try apply([other])
        #expect(world.totals() == UptimeTotals() && reason == nil)
    }

    /// The entry is not paired, as in an old store. Version 2.0 has imported the label as an ordinary one, and took the target for a twin.
    @Test(arguments: ["", "job"]) mutating func anotherMethodSharesNothingUnlessItIsImported(source: String) throws {
        var posting: Target = named("posting")
        posting.labels.insert(Target.Label(name: Target.Check.method.rawValue, value: "POST"), at: 1)
        posting.source = source
        world.change(after: 0) { change, _ in change.added = [posting] }
        #expect(world.totals() == (source.isEmpty ? UptimeTotals() : UptimeTotals(up: day)))
    }

    @Test(arguments: [
        (Target.Check.dnsType, "MX", "TXT", false), (.dnsServer, "ns1", "ns2", false), (.method, "POST", "PUT", true),
        (.dnsType, "MX", "mx", true), (.dnsAnswer, "192.0.2.1", "192.0.2.2", true), (.headers, "Key: 1", "Key: 2", true),
    ])
    mutating func anotherLookupIsNoRename(check: Target.Check, old: String, new: String, inherits: Bool) throws {
        func target(_ name: String, _ value: String) -> Target {
            var target = Target(name: name, address: "shop.example", labels: [Target.Label(name: check.rawValue, value: value)])
            if Target.Check.ofDNS.contains(check) { target.module = Target.builtInPrefix + Target.dnsLookup }
            return target
        }
        let (before, after) = (target("old", old), target("new", new))
        try apply([before])
        maintain(world.view.targetSet.lastID)
        try apply([after])
        #expect(reason == (inherits ? "work" : nil))
    }

    @Test(arguments: [("POST", true), ("PUT", false)])
    mutating func aReplacedTokenIsARenameOnlyWithTheSameMethod(method: String, inherits: Bool) throws {
        var (old, new) = (keyed(1), keyed(2))
        old.labels = [Target.Label(name: Target.Check.method.rawValue, value: "POST")]
        new.labels = [Target.Label(name: Target.Check.method.rawValue, value: method)]
        try apply([old])
        maintain(world.view.targetSet.lastID)
        try apply([new])
        #expect(reason == (inherits ? "work" : nil))
    }

    @Test mutating func aMoveWithAnOverlapKeepsBoth() throws {
        try apply([original, named("new")])
        #expect(world.totals() == UptimeTotals(up: day) && reason == nil)
        maintain(world.view.targetSet.rows[0].id)
        try apply([named("new")])
        #expect(world.totals() == UptimeTotals(up: day) && reason == "work")
    }

    @Test mutating func anOlderTwinInheritsNoMaintenance() throws {
        try apply([original, named("new")])
        maintain(world.view.targetSet.lastID)
        try apply([original])
        #expect(world.view.targetSet.maintained.isEmpty)
    }

    @Test mutating func maintenanceThatEndedUnderAnotherNameStaysEnded() throws {
        maintain(world.view.targetSet.lastID)
        try apply([named("new")])
        let id = world.view.targetSet.lastID
        world.change(after: 0) { change, _ in change.maintained = [TargetSetChange.Maintained(target: id, maintenance: nil)] }
        try apply([original])
        #expect(reason == nil)
    }

    @Test mutating func aRenameAndBackKeepsTheTimeBetween() throws {
        try apply([named("new")])
        world.decide(isUp: true, after: 0)
        try apply([original], after: day)
        #expect(world.totals() == UptimeTotals(up: 2 * day))
    }

    @Test(arguments: [0, 1, 2]) mutating func anAddressThatIsUsedLaterOrForAnotherSiteInheritsNothing(way: Int) throws {
        maintain(world.view.targetSet.lastID)
        var other = named("new")
        if way == 0 { try apply([]) }
        if way == 1 { other.labels.append(Target.Label(name: Target.probersLabel, value: "m1")) }
        if way == 2 { other.hostname = "h" }
        try apply([other])
        #expect(world.totals() == UptimeTotals() && reason == nil)
    }

    @Test mutating func churnDoesNotPushOutALongHistory() throws {
        for wave in 0..<3 {
            try apply(
                (0..<DepartedTracks.maximumCount / 2).map { TargetSetFixture.target("pod-\(wave)-\($0)") }, after: 1_000 * Int64(3 - wave))
        }
        try apply([original], after: 1)
        #expect(world.totals().up == day + 3_000)
        // The last wave lived for the shortest time.
        try apply([TargetSetFixture.target("pod-0-7"), TargetSetFixture.target("pod-2-7")])
        let lengths = world.view.targetSet.rows.map { world.ledger.totals(of: UInt64($0.id.rawValue), last: day).length }
        #expect(lengths == [3_001, 0])
    }

    @Test mutating func aPoorerCopyReplacesNothing() {
        world.pass(0) { $0.uptime = UptimeHistory() }
        #expect(world.totals() == UptimeTotals(up: day))
        var later = world
        later.pass(day)
        later.view.uptime = nil
        later.pass(1)
        later.view.keepOlderHistory(of: world.view)
        #expect(later.totals() == UptimeTotals(up: day, noData: day + 1))
    }
}
