import Alerting
import ClusterHealth
import RaftCore
import Testing

struct SlowLeaderTests {
    @Test(arguments: [0, 4, 30]) func aLeaderPostsAndGoesOnEvaluatingHoweverLongThatTakes(seconds: Int) {
        var world = OutageWorld(Target("db"))
        world.decide(.silent, ["db"])
        world.wait(until: 40)
        let view = world.view
        var now = MonotonicInstant(nanoseconds: 0)
        var delivery = Delivery(alertmanagers: 1, at: now)
        var evaluations = 0
        var posts = 0
        for turn: UInt64 in 1...100 {
            delivery.observe(
                .init(sender: OutageWorld.sender, isLeader: true, hasView: true, unreachedWithoutView: nil, lastView: view), at: now)
            delivery.lead(LeadershipCheck(term: Term(1), index: LogIndex(turn), startedAt: now), at: now) { rules in
                rules.evaluate(ViewReading(view))
                evaluations += 1
                now = now + .seconds(seconds)
            }
            delivery.finishTurn(at: now)
            for request in delivery.requests(at: now) {
                guard case .post(let postings) = request.action else { continue }
                posts += postings.count { $0.alert.name == .serverDown }
                let wall = WallTime(milliseconds: now.nanoseconds / 1_000_000)
                delivery.finish(request, .accepted(date: wall), at: now, wall: wall)
            }
            now = now + .milliseconds(500)
        }
        #expect(posts > 0 && evaluations > 2)
    }

    /// The first Alertmanager never responds.
    @Test(arguments: [(600, 1, true), (600, 2, false), (3, 1, false)])
    func evaluationsAreRareOnlyWhileEveryAlertmanagerHasManyPagesToTake(targets: Int, alertmanagers: Int, areRare: Bool) {
        let names = (0..<targets).map { "t\(1_000 + $0)" }
        var world = OutageWorld()
        world.edit(names.map { Target($0) })
        world.decide(nil, names)
        world.decide(.silent, names)
        world.wait(until: 40)
        let view = world.view
        var delivery = Delivery(alertmanagers: alertmanagers, at: MonotonicInstant(nanoseconds: 0))
        var evaluations = 0
        for second: UInt64 in 1...40 {
            let now = MonotonicInstant(nanoseconds: 0) + .seconds(second)
            delivery.observe(
                .init(sender: OutageWorld.sender, isLeader: true, hasView: true, unreachedWithoutView: nil, lastView: view), at: now)
            delivery.lead(LeadershipCheck(term: Term(1), index: LogIndex(second), startedAt: now), at: now) { rules in
                if rules.firing.isEmpty { rules.evaluate(ViewReading(view)) }
                if second > 30 { evaluations += 1 }
            }
            for request in delivery.requests(at: now) where request.alertmanager == 1 {
                guard case .post = request.action else { continue }
                let wall = WallTime(milliseconds: now.nanoseconds / 1_000_000)
                delivery.finish(request, .accepted(date: wall), at: now, wall: wall)
            }
        }
        #expect(evaluations == (areRare ? 2 : 10))
    }
}
