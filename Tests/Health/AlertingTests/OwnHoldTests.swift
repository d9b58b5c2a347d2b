import Alerting
import ClusterHealth
import RaftCore
import Testing

/// The page of a target with the label `quorum_alert_for` behaves as if `--alert.for` had that value.
struct OwnHoldTests {
    enum Story: CaseIterable {
        case plain, flapping, maintenance, parentReturns, parentFlaps
    }

    private func target(_ name: String, hold: String, behind parent: String? = nil) -> Target {
        Target(name, behind: parent, ["quorum_alert_for": hold])
    }

    @Test(arguments: Story.allCases, [0, 45, 400]) func theLabelDoesWhatTheOptionDoes(story: Story, seconds: Int) {
        func play(_ start: OutageWorld, holds: PageHolds) -> [String] {
            var world: OutageWorld = start
            world.holds = holds
            let failing: [String] = [.parentReturns, .parentFlaps].contains(story) ? ["gateway", "app"] : ["app"]
            for _ in 0..<4 where [.flapping, .parentFlaps].contains(story) {
                for problem in [TargetProblem.silent, nil] { world.decide(problem, [failing[0]]) }
            }
            world.decide(.silent, failing)
            if story == .maintenance { world.maintain("app", until: 20) }
            let states: [String] = (Int64(1)...(story == .parentReturns ? 830 : 470)).map { second in
                world.wait(until: second)
                if story == .parentReturns, second == 420 { world.decide(nil, ["gateway"]) }
                let outage: Outage.Details? = world.outage("app")
                let rechecks: [TargetID] = ExtraProbes(of: world.view, holds: holds).rechecks
                return "\(outage?.wait?.rawValue ?? "due") \(outage?.hasWaitedLong == true) \(rechecks)"
            }
            #expect(!world.pages.isEmpty)
            return world.pages + states.indices.filter { $0 == 0 || states[$0] != states[$0 - 1] }.map { "\($0): \(states[$0])" }
        }
        let labelled = OutageWorld(target("gateway", hold: "\(seconds)s"), target("app", hold: "\(seconds)s", behind: "gateway"))
        let plain = OutageWorld(Target("gateway"), Target("app", behind: "gateway"))
        #expect(play(labelled, holds: PageHolds()) == play(plain, holds: PageHolds(usual: .seconds(seconds))))
    }

    @Test(arguments: ["soon", "10", "-1s", "1d1ms", "999999999y", "off"]) func eachTargetHasItsOwnHold(invalid: String) {
        var world = OutageWorld(target("a", hold: "1m30s"), target("b", hold: invalid), Target("c"), target("d", hold: "0s"))
        world.decide(.silent, ["a", "b", "c", "d"])
        world.wait(until: 100)
        #expect(world.pages == ["d 0", "b 30", "c 30", "a 90"])
    }

    @Test(arguments: [("10s", 50), ("1m", 60)]) func aShorterHoldPagesOnceItHasPassedAndNoEditPagesAgain(hold: String, second: Int) {
        var world = OutageWorld(target("a", hold: "1d"))
        world.decide(.silent, ["a"])
        for (step, edited) in [target("a", hold: hold), target("a", hold: "1h"), Target("a"), target("a", hold: "0s")].enumerated() {
            world.wait(until: 50 * Int64(step + 1))
            world.edit([edited])
        }
        #expect(world.pages == ["a \(second)"] && world.resolves == [])
    }

    @Test func aParentWithALongHoldAddsOnlyAMinuteEvenWhileItWaitsItself() {
        var world = OutageWorld(Target("gateway"), target("host", hold: "1h", behind: "gateway"), Target("app", behind: "host"))
        world.decide(.silent, ["gateway", "host", "app"])
        world.wait(until: 100)
        world.decide(nil, ["gateway"])
        world.wait(until: 200)
        #expect(world.pages == ["gateway 30", "app 190"])
    }

    @Test func besideAnOlderMemberTheLabelHasNoEffectAndTheHistoryFallsBehind() throws {
        var new = OutageWorld(target("a", hold: "1h"), target("b", hold: "0s"))
        var old: OutageWorld = new
        old.appliesOwnHolds = false
        old.decide(.silent, ["a", "b"])
        new.decide(.silent, ["a", "b"])
        old.wait(until: 40)
        new.wait(until: 40)
        #expect(old.pages == ["a 30", "b 30"] && new.pages == ["b 0"])
        let behind: UptimeHistory = try #require(old.view.uptime)
        #expect(behind.coverage < new.view.uptime?.coverage ?? 0)
    }
}
