import RaftCore
import Testing

@testable import ClusterHealth

private let (minute, hour, day): (Int64, Int64, Int64) = (60_000, 3_600_000, 86_400_000)

@Suite struct UptimeTests {
    @Test func maintenanceAndMissingDataInterruptAnOutageWithoutEndingIt() {
        var world = UptimeWorld()
        world.decide(isUp: false, after: day)
        let maintenance = Membership.Maintenance(endMilliseconds: UInt64(world.time + minute + hour), reason: "move")
        world.change(after: minute) { $0.maintained = [TargetSetChange.Maintained(target: $1, maintenance: maintenance)] }
        world.pass(hour)
        world.restart(after: 2 * hour)
        world.pass(minute) { $0.targetSet = TargetSetRound(isBlind: true) }
        world.pass(hour) { $0.targetSet = TargetSetRound(isBlind: false) }
        var lost = TargetSetRound()
        lost.dataLost = [world.view.targetSet.lastID]
        world.pass(minute) { $0.targetSet = lost }
        world.decide(isUp: true, after: hour)
        var expected = UptimeTotals(up: day, down: 3 * minute, maintenance: hour, noData: 4 * hour, outages: 1)
        #expect(world.totals() == expected)
        expected.up -= expected.length - day
        #expect(world.totals(.day) == expected)
        var outage = Outage(start: 20_001 * day, reason: "refused")
        (outage.end, outage.downMilliseconds) = (WallTime(milliseconds: world.wall), expected.down)
        #expect(world.ledger.outages(of: world.id) == [outage])
    }

    @Test func theHistoryBelongsToTheName() {
        var world = UptimeWorld()
        let quiet = world.ledger.tracks
        world.change(after: day) { $0.relabelled = [TargetSetChange.Relabelled(target: $1, labels: [])] }
        #expect(world.ledger.tracks == quiet)
        world.change(after: 0) { ($0.removed, $0.added) = ([$1], [TargetSetFixture.target("t1", address: "moved:80")]) }
        #expect(world.totals() == UptimeTotals(up: day))
        world.change(after: 0) { ($0.removed, $0.added) = ([$1], [TargetSetFixture.target("other")]) }
        #expect(world.totals() == UptimeTotals() && world.ledger.tracks.count == 1)
    }

    @Test func wrongClocksLoseNothing() {
        var world = UptimeWorld()
        for jump in [3_650 * day, -30_000 * day, 26_350 * day] {
            world.wall += jump
            world.pass(hour)
        }
        world.restart(after: 3_650 * day + hour)
        world.decide(isUp: false, after: 0)
        world.wall -= 3_650 * day
        world.pass(minute)
        let expected = UptimeTotals(up: 3 * hour, down: minute, noData: hour, outages: 1)
        #expect(world.totals() == expected)
    }

    @Test(arguments: [60, 4_000] as [UInt64]) func monthsOfChangesStayBoundedAndAddUp(longestMinutes: UInt64) throws {
        var (world, random) = (UptimeWorld(), RandomSource(seed: longestMinutes))
        var minutes: [UptimeTotals] = []
        var isUp = true
        while minutes.count < 120 * 1_440 {
            let length = Int(1 + random.number(below: longestMinutes))
            minutes += repeatElement(isUp ? UptimeTotals(up: minute) : UptimeTotals(down: minute), count: length)
            minutes[minutes.count - length].outages = isUp ? 0 : 1
            isUp.toggle()
            if minutes.count >= 120 * 1_440 {
                world.pass(Int64(length) * minute)
            } else {
                world.decide(isUp: isUp, after: Int64(length) * minute)
            }
            guard isUp, random.number(below: 20) == 0 else { continue }
            world.restart(after: 100 * minute)
            minutes += repeatElement(UptimeTotals(noData: minute), count: 100)
        }
        let days = world.ledger.days(of: world.id, wall: WallTime(milliseconds: world.wall))
        let wrong = days.filter { start, totals in
            totals != minutes.dropFirst(Int((start.milliseconds - 20_000 * day) / minute)).prefix(1_440).reduce(into: UptimeTotals(), +=)
        }
        #expect(days.count == 90 && wrong.isEmpty, "\(wrong)")
        for window in UptimeWindow.allCases {
            let truth = minutes.suffix(Int(window.days) * 1_440).reduce(into: UptimeTotals(), +=)
            let (error, allowed) = (abs(world.totals(window).down - truth.down), longestMinutes == 60 ? window.milliseconds / 100 : 0)
            #expect(error <= allowed && world.totals(window).length == truth.length)
        }
        let history = try #require(world.view.uptime)
        #expect(history.encoded.count < 6_000 && UptimeHistory(encoded: history.encoded) == history)
        #expect(world.ledger.outages(of: world.id).count == Outage.maximumListed)
    }

    @Test func manyGapsKeepTheirSum() {
        var world = UptimeWorld()
        for _ in 0..<600 {
            world.pass(hour)
            world.restart(after: minute)
        }
        let expected = UptimeTotals(up: 600 * hour, noData: 600 * minute)
        #expect(world.totals() == expected && world.ledger.timeline.gaps.count == UptimeTimeline.maximumGaps)
    }

    @Test func damagedBytesAreRefusedOrHarmless() throws {
        var (world, random) = (UptimeWorld(), RandomSource(seed: 1))
        for step in 0..<9 { world.decide(isUp: step % 2 == 1, after: hour) }
        world.restart(after: hour)
        let bytes = try #require(world.view.uptime?.encoded)
        #expect(bytes.indices.allSatisfy { UptimeHistory(encoded: Array(bytes[..<$0])) == nil })
        for _ in 0..<1_000 {
            var (damaged, later) = (bytes, world)
            for _ in 0..<2 { damaged[Int(random.number(below: UInt64(bytes.count)))] = UInt8(truncatingIfNeeded: random.next()) }
            guard let history = UptimeHistory(encoded: damaged) else { continue }
            later.view.uptime = history
            later.pass(hour)
            later.decide(isUp: true, after: hour)
            #expect(later.totals(.day).length <= day && later.ledger.outages(of: later.id).count <= Outage.maximumListed)
        }
    }
}
