import Alerting
import ClusterHealth
import Testing

@Suite struct CauseTextTests {
    private var world: OutageWorld = OutageWorld(Target("host"))

    private mutating func alert(then reason: String) throws -> Alert {
        world.decide(.refused, ["host"])
        world.wait(until: 35)
        world.see("host", .fails(reason: reason))
        return try #require(world.rules.firing.first)
    }

    /// A view from an old store forgets the last cause.
    @Test(arguments: [true, false]) mutating func aResolveTellsBothCausesInThePast(keepsDetails: Bool) throws {
        let firing: Alert = try alert(then: "silent")
        #expect(firing.annotations["summary"] == "host at host:22 is down: first connection refused, now times out")
        if !keepsDetails { world.holds = nil }
        world.decide(nil, ["host"])
        let texts: [Target.Label] = world.rules.resolved(firing).annotations
        #expect(texts["summary"] == "host at host:22 is down: first connection refused, then timed out")
        #expect(texts["cause"] == "first connection refused, then timed out" && texts["past_cause"] == "")
    }

    @Test mutating func theWordsOfAReasonAndOfAFormerLeaderDecideNothing() throws {
        let firing: Alert = try alert(then: "open, now shut")
        let reworded: [Target.Label] = firing.annotations.map { $0.name == "summary" ? Target.Label(name: $0.name, value: "Down!") : $0 }
        world.edit([])
        let resolve: Alert = world.rules.resolved(Alert(labels: firing.labels, annotations: reworded))
        #expect(resolve.annotations["summary"] == "host at host:22 is down: first connection refused, then open, now shut")
    }
}
