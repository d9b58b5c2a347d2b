import ClusterHealth
import RaftCore
import Testing

@testable import Alerting

struct OutboxTests {
    private func at(_ seconds: Double) -> MonotonicInstant { MonotonicInstant(nanoseconds: Int64(seconds * 1e9)) }

    private func words(_ batch: [Outbox.Record]) -> [String] { batch.map { ($0.isFiring ? "" : "-") + $0.alert["member"] } }

    /// Sends all that is owed, and returns the requests.
    private func drain(_ outbox: inout Outbox, at seconds: Double = 0, refusing: ([Outbox.Record]) -> Bool = { _ in false }) -> [[String]] {
        var accepted: [[String]] = []
        for _ in 0..<100 {
            let batch = outbox.takeBatch(at: at(seconds), newerThan: nil)
            if batch.isEmpty { break }
            if refusing(batch) {
                outbox.failed(batch, "refused", startedAt: at(seconds), at: at(seconds))
            } else {
                outbox.accepted(batch, at: at(seconds))
                accepted.append(words(batch))
            }
        }
        return accepted
    }

    private func outbox(_ firing: [Alert]...) -> Outbox {
        var outbox = Outbox()
        for alerts in firing {
            _ = drain(&outbox)
            outbox.update(alerts, at: at(0)) { $0 }
        }
        return outbox
    }

    @Test func criticalAlertsGoBeforeWarningsAndResolvesAfterWhatFires() {
        var outbox = outbox([Alert("b"), Alert("c")], [Alert("a", severity: "warning"), Alert("c", summary: "new"), Alert("d")])
        #expect(drain(&outbox) == [["d", "c", "-b"], ["a"]])
        #expect(drain(&outbox) == [])
        outbox.renew(at: at(0))
        #expect(drain(&outbox) == [["c", "d"], ["a"]])
    }

    @Test(arguments: [(300, ["b", "-a"]), (301, ["b"])]) func aRestartRepeatsTheLatestResolves(seconds: Double, repeated: [String]) {
        var outbox = outbox([Alert("a")], [Alert("b")], [Alert("b")])
        outbox.restarted(at: at(seconds))
        #expect(drain(&outbox, at: seconds) == [repeated])
    }

    @Test func aResolveDoesNotAgeWhileAlertmanagerIsAway() {
        var outbox = outbox([Alert("a")], [], [])
        outbox.awaySince = at(10)
        outbox.restarted(at: at(1_000))
        #expect(drain(&outbox, at: 1_000) == [["-a"]])
    }

    private func down(_ member: String, since: String) -> Alert {
        let labels: [(String, String)] = [("alertname", "QuorumNodeDown"), ("member", member), ("since", since)]
        return Alert(labels: labels.map { Target.Label(name: $0, value: $1) }, annotations: [])
    }

    /// Alertmanager has paged the first outage, and missed the second. It returns only briefly.
    @Test func theResolveThatReplacesAnOwedOneIsOwedToo() {
        var outbox: Outbox = outbox([down("c", since: "1")], [down("c", since: "2")])
        outbox.update([], at: at(60)) { $0 }
        outbox.restarted(isListed: true, at: at(61))
        outbox.renew(at: at(1_000))
        #expect(outbox.records.map { $0.alert["since"] } == ["2"])
    }

    @Test func anOutageThatIsAdoptedLateStaysTheEarlierOne() {
        var outbox: Outbox = outbox([down("c", since: "2")], [])
        outbox.hold([down("c", since: "1")], haveArrived: true, at: at(60))
        outbox.update([], at: at(60)) { $0 }
        outbox.restarted(isListed: true, at: at(61))
        #expect(outbox.records.map { $0.alert["since"] } == ["2"])
    }

    /// Member b is down once, and c twice. Alertmanager restarts during or after the second outage.
    @Test(arguments: [false, true]) func aRestartRepeatsOnlyAMembersLatestOutage(isOver: Bool) {
        var outbox: Outbox = outbox([down("b", since: "1"), down("c", since: "1")], [], [down("c", since: "2")])
        if isOver { outbox.update([], at: at(60)) { $0 } }
        outbox.restarted(at: at(61))
        let batch: [Outbox.Record] = outbox.takeBatch(at: at(61), newerThan: nil)
        #expect(zip(words(batch), batch).map { $0 + $1.alert["since"] } == (isOver ? ["-b1", "-c2"] : ["c2", "-b1"]))
    }

    @Test func aResolveEndsAlthoughRestartsKeepRepeatingIt() {
        var outbox = outbox([Alert("a")], [], [])
        for seconds in [200.0, 400] {
            outbox.restarted(at: at(seconds))
            #expect(drain(&outbox, at: seconds) == (seconds < 300 ? [["-a"]] : []))
        }
    }

    /// Alertmanager is away for half a minute, so that the heartbeat expires, while one alert fires and another has just been resolved.
    @Test(arguments: [false, true]) func resolvesAreRepeatedOnlyAfterARestart(restarts: Bool) {
        var (courier, model, resolves) = (Courier(), AlertmanagerModel(), 0)
        let sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "")
        for second in 0..<120 {
            let (now, wall) = (at(Double(second)), WallTime(milliseconds: Int64(second) * 1_000))
            courier.poster.outbox.update(second < 30 ? [Alert("a"), Alert("b")] : [Alert("a")], at: now) { $0 }
            if restarts, second == 60 { model.restart() }
            for request in courier.requests(to: 0, .lead, sender, mayPost: true, at: now) {
                var outcome = DeliveryOutcome.failed(DeliveryFailure(text: "status 502"))
                if case .post(let postings) = request.action, !(50..<80).contains(second) {
                    resolves += postings.count { $0.endsAt < wall }
                    _ = model.post(postings, at: wall.milliseconds)
                    outcome = .accepted(date: wall)
                } else if case .read(_, let name) = request.action, !(50..<80).contains(second) {
                    outcome = .listed(model.list(only: name, at: wall.milliseconds))
                }
                _ = courier.finish(request, outcome, .lead, at: now, wall: wall)
            }
        }
        #expect(resolves == (restarts ? 2 : 1))
    }

    @Test func aLeaderWhoseChecksFailDoesNotDeliver() {
        var delivery = Delivery(alertmanagers: 1, at: at(0))
        let sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "")
        for second in stride(from: 0.0, through: 15, by: 1) {
            delivery.observe(
                .init(sender: sender, isLeader: true, hasView: true, unreachedWithoutView: nil, lastView: ClusterHealthView()),
                at: at(second))
            #expect((delivery.reports(at: at(second))[0].error != nil) == (second == 15))
        }
    }

    @Test func onlyAlertsThatHaveArrivedAreOwedAResolveForEver() {
        var outbox = outbox([Alert("a")], [Alert("a"), Alert("b")])
        outbox.update([], at: at(0)) { $0 }
        outbox.renew(at: at(301))
        #expect(drain(&outbox, at: 301) == [["-a"]])
    }

    @Test func aRequestStaysBelowTheLimitOfNginx() {
        var outbox = outbox((100..<620).map { Alert("t\($0)", summary: String(repeating: "x", count: 2_500)) })
        let counts = drain(&outbox).map(\.count)
        #expect(counts.reduce(0, +) == 520 && counts.allSatisfy { $0 * 2_700 < 1 << 20 })
    }

    @Test func anAlertThatIsAlwaysRefusedHoldsBackNoOther() {
        var outbox = outbox((100..<700).map { Alert("t\($0)") })
        #expect(drain(&outbox) { $0.contains { $0.alert["member"] == "t321" } }.joined().count == 599)
        #expect(words(outbox.records.filter { $0.trouble != nil }) == ["t321"])
    }

    @Test func aReadSaysNothingAboutLaterPosts() {
        var outbox = outbox([Alert("a")])
        _ = drain(&outbox, at: 2)
        #expect(outbox.readBack([Alert("b")], startedAt: at(1)) == [Alert("b")])
        #expect(drain(&outbox, at: 3) == [])
        #expect(outbox.readBack([], startedAt: at(3)) == [])
        #expect(drain(&outbox, at: 3) == [["a"]])
    }

    @Test func onlyANewCriticalAlertOvertakesABatchThatHangs() {
        var poster = Poster()
        poster.outbox.update((100..<700).map { Alert("t\($0)") }, at: at(0)) { $0 }
        #expect(poster.nextBatch(number: 1, at: at(0)).count == 500)
        poster.outbox.update(poster.outbox.records.map(\.alert) + [Alert("u", severity: "warning"), Alert("v")], at: at(2)) { $0 }
        #expect(words(poster.nextBatch(number: 2, at: at(2))) == ["v"])
        #expect(poster.nextBatch(number: 3, at: at(9)).isEmpty)
    }

    /// A read outlasts its timeout only if the node was frozen.
    @Test(arguments: [(10, [0, 60, 120]), (70, [0, 120])]) func slowReadsAreMadeLessOften(seconds: Int, expected: [Int]) throws {
        var (courier, reads) = (Courier(), [Int]())
        let sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "")
        var pending: (request: DeliveryRequest, until: Int)?
        for second in 0..<130 {
            if let (request, until) = pending, until == second {
                _ = courier.finish(
                    request, .failed(DeliveryFailure(text: "")), .follow, at: at(Double(second)), wall: WallTime(milliseconds: 0))
            }
            for request in courier.requests(to: 0, .follow, sender, mayPost: true, at: at(Double(second))) {
                guard case .read = request.action else { continue }
                reads.append(second)
                pending = (request, second + seconds)
            }
        }
        #expect(reads == expected)
    }

    @Test func resolvesForAnAlertmanagerThatIsNeverReadAreKeptForAnHour() {
        var outbox: Outbox = Outbox()
        outbox.hiddenSince = at(0)
        outbox.hold([Alert("a")], haveArrived: true, at: at(0))
        outbox.update([], at: at(0)) { $0 }
        for seconds in [0.0, 1_800, 3_600] {
            outbox.restarted(at: at(seconds))
            #expect(drain(&outbox, at: seconds) == [["-a"]])
        }
        outbox.renew(at: at(3_601))
        #expect(outbox.records.isEmpty)
    }
}
