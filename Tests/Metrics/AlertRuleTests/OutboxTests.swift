import Alerting
import ClusterHealth
import RaftCore
import Testing

struct OutboxTests {
    private let now = MonotonicInstant(nanoseconds: 0)

    private func alert(_ member: String, team: String = "", name: Alert.Name = .serverDown, summary: String = "") -> Alert {
        let labels = [("alertname", name.rawValue), ("member", member), ("team", team)].map { Target.Label(name: $0, value: $1) }
        return Alert(labels: labels, annotations: [Target.Label(name: "summary", value: summary)])
    }

    @Test func anAlertThatARestartHasLostIsStillResolvedAndAfterThoseThatFire() {
        var outbox = Outbox()
        outbox.accepted(outbox.postings(for: [alert("a"), alert("b")]), at: now)
        #expect(outbox.postings(for: [alert("a"), alert("b")]) == [])
        outbox.readBack([])
        #expect(outbox.postings(for: [alert("b")]) == [.init(alert("b"), isFiring: true), .init(alert("a"), isFiring: false)])
    }

    @Test(arguments: [(300, 1), (301, 0)]) func aRestartRepeatsTheLatestResolves(seconds: Int, repeated: Int) {
        var outbox = Outbox()
        for firing in [[alert("a")], [], [alert("a")], []] { outbox.accepted(outbox.postings(for: firing), at: now) }
        outbox.restarted(at: now + .seconds(seconds))
        #expect(outbox.postings(for: []) == Array(repeating: .init(alert("a"), isFiring: false), count: repeated))
    }

    @Test func onlyTheAlertsOfOthersAreForAdoptionAndOnlyARenewalRepeatsWhatHasArrived() {
        var outbox = Outbox()
        outbox.accepted(outbox.postings(for: [alert("a")]), at: now)
        #expect(outbox.readBack([alert("b"), alert("a")]) == [alert("b")])
        #expect(outbox.postings(for: [alert("a"), alert("b")]).map(\.alert) == [alert("b")])
        outbox.renew()
        #expect(outbox.postings(for: [alert("a"), alert("b")]).count == 2)
    }

    @Test func neitherHeartbeatNorTestIsResolved() {
        var outbox = Outbox()
        outbox.readBack(Alert.Name.allCases.map { alert("", name: $0) })
        #expect(outbox.postings(for: []).map(\.alert.name) == [.mostServersDown, .noLeader, .nodeDown, .serverDown])
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>) func batchesLeaveAlertmanagerWithWhatFires(seed: UInt64) {
        var (random, outbox, stored) = (RandomSource(seed: seed), Outbox(), [Alert]())
        for _ in 0..<30 {
            let firing = (0..<9).compactMap { number in
                random.next() % 2 == 0 ? nil : alert("t\(number)", team: "\(random.next() % 2)", summary: "\(random.next() % 2)")
            }
            if random.next() % 4 == 0 {
                // A restart, and a write of a former leader.
                stored = [alert("t\(random.next() % 9)", team: "former")]
                outbox.readBack(stored)
            }
            for _ in 0..<10 {
                let batch = outbox.postings(for: firing).prefix(3)
                for posting in batch {
                    stored = stored.filter { $0.labels != posting.alert.labels } + (posting.isFiring ? [posting.alert] : [])
                }
                outbox.accepted(batch, at: now)
            }
            #expect(stored.count == firing.count && firing.allSatisfy(stored.contains))
            #expect(outbox.postings(for: firing) == [])
        }
    }
}
