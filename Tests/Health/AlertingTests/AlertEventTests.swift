import ClusterHealth
import EventRecord
import Testing

@testable import Alerting

struct AlertEventTests {
    private struct Post {
        let second: Int64
        let member: String
        let isFiring: Bool
        var incident: String = "1"
        /// Nil for the second of the post.
        var due: Int64?
    }

    /// The members whose resolve says that nobody was notified.
    private func unnotified(wait: Int64 = 7, _ posts: Post...) -> [String] {
        var route: Routing.Route = Routing.Route()
        (route.receiver, route.groupBy, route.groupWait, route.groupInterval) = ("web", ["incident"], .seconds(wait), .seconds(60))
        var inspection: Inspection = Inspection(counters: .failure(DeliveryFailure(text: "")))
        inspection.routing = Routing(root: route, receivers: [Routing.Receiver(name: "web", integrations: ["slack"])])
        var events: AlertEvents = AlertEvents()
        _ = events.events(after: DeliveryRequest(alertmanager: 0, action: .post([]), number: 0), .inspected(inspection), at: 0)
        return posts.flatMap { post in
            let alert: Alert = Alert(
                labels: [Target.Label](["alertname": "QuorumServerDown", "member": post.member, "incident": post.incident]),
                annotations: [Target.Label](["due_since": WallTime(milliseconds: (post.due ?? post.second) * 1_000).alertLabel]))
            let posting: Posting = Posting(
                alert, startsAt: WallTime(milliseconds: 0), endsAt: WallTime(milliseconds: post.isFiring ? 1 : 0))
            let request: DeliveryRequest = DeliveryRequest(alertmanager: 0, action: .post([posting]), number: 0)
            return events.events(after: request, .accepted(date: nil), at: post.second * 1_000)
        }.filter { $0.summary.contains("too soon to notify") }.flatMap(\.subjects)
    }

    private func fire(_ member: String, _ second: Int64) -> Post { Post(second: second, member: member, isFiring: true) }

    private func end(_ member: String, _ second: Int64) -> Post { Post(second: second, member: member, isFiring: false) }

    @Test func anAlertEndsTooSoonOnlyWithinTheWaitOfItsGroup() {
        #expect(unnotified(fire("a", 100), end("a", 106)) == ["a"])
        #expect(unnotified(fire("a", 100), end("a", 107)) == [])
        #expect(unnotified(fire("a", 100), fire("b", 105), end("a", 106), end("b", 109)) == ["a"])
        #expect(unnotified(Post(second: 50, member: "a", isFiring: true, incident: "0"), fire("b", 105), end("b", 109)) == ["b"])
    }

    @Test func aGroupWaitsAgainOnlyOnceItHasVanished() {
        #expect(unnotified(fire("a", 100), end("a", 130), fire("b", 150), end("b", 152), fire("c", 300), end("c", 302)) == ["c"])
    }

    @Test func nothingIsClaimedOfAnAlertThatMayHaveNotified() {
        #expect(unnotified(Post(second: 100, member: "a", isFiring: true, due: 40), end("a", 102)) == [])
        #expect(unnotified(end("a", 102)) == [])
        #expect(unnotified(wait: 5, fire("a", 100), fire("b", 100), end("a", 102), end("b", 103)) == [])
    }
}
