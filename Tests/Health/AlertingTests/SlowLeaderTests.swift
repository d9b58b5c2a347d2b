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
                rules.evaluate(view, titles: view.roster.targets.map(\.name))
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
}
