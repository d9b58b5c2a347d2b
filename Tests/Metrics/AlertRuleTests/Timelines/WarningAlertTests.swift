import Alerting
import ClusterHealth
import Findings
import RaftCore
import StatusDocuments
import Testing

/// What only the cluster's own alerts have: the flag, the versions, and figures.
struct WarningAlertTests {
    private struct Leader {
        var world: World = World(voters: ["a", "b", "c"]).watching("r1")
        var rules: AlertRules
        private var view: ClusterHealthView?

        init(sendsWarnings: Bool = true, hold: Duration = .zero, warnings: [String] = []) {
            var sender: AlertSender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a")
            (sender.sendsWarnings, sender.hold) = (sendsWarnings, hold)
            rules = AlertRules(sender)
            (world.servers.warnings["r1-1"], world.servers.titles["r1-1"]) = (warnings, "Shop")
        }

        /// - Parameter codes: of the leader's own probes, in microseconds.
        @discardableResult
        mutating func summaries(at seconds: Int, codes: [Int32] = [], expiry: Int64? = nil) throws -> [String] {
            world.advance(to: seconds)
            let (next, titles) = try #require(try world.view(at: seconds, after: view))
            view = next
            let probes: OwnProbes = OwnProbes(
                recent: RecentProbes(codes: codes), certificates: expiry.map { ShownCertificates(expiry: $0) },
                thresholds: WarningThresholds())
            rules.evaluate(ViewReading(next, titles: titles)) { _, _ in probes }
            return rules.firing.compactMap { $0.annotations.first { $0.name == "summary" }?.value }
        }
    }

    @Test func `a figure changes once a minute, and changes no label`() throws {
        var leader: Leader = Leader(warnings: ["slow"])
        #expect(try leader.summaries(at: 7_800, codes: [3_040_000]) == ["Shop is slow: median 3.1 s, above 2 s, since 02:10 UTC"])
        let first: [Alert] = leader.rules.firing
        try leader.summaries(at: 7_859, codes: [4_000_000])
        #expect(leader.rules.firing == first)
        #expect(try leader.summaries(at: 7_860, codes: [4_000_000]) == ["Shop is slow: median 4 s, above 2 s, since 02:10 UTC"])
        #expect(leader.rules.firing.map(\.labels) == first.map(\.labels))

        var successor: Leader = Leader(hold: .seconds(30), warnings: ["slow"])
        successor.rules.adopt(first)
        #expect(try successor.summaries(at: 90_000, codes: [900_000]) == ["Shop is slow, since 1970-01-01 02:10 UTC"])
    }

    @Test(arguments: [(19, ": 19 of 60 probes failed (threshold 6)"), (1, ": at least 6 of 60 probes failed")])
    func `failures are counted where they support the warning`(failed: Int, text: String) throws {
        var leader: Leader = Leader(warnings: ["unreliable"])
        #expect(try leader.summaries(at: 0, codes: (0..<60).map { $0 < failed ? -1 : 1 }) == ["Shop is unreliable\(text), since 00:00 UTC"])
    }

    @Test(
        arguments: [
            (9 * 86_400 - 60, "expires in 9 days"), (30 * 3_600, "expires in 30 hours"), (10, "expires in 1 minute"),
            (-300, "expired 5 minutes ago"), (90 * 86_400, "expires soon, or has expired"), (nil, "expires soon, or has expired"),
        ] as [(Int64?, String)])
    func `a certificate has the date that the leader has seen`(left: Int64?, text: String) throws {
        var leader: Leader = Leader(warnings: ["certificate"])
        #expect(try leader.summaries(at: 1_000, expiry: left.map { $0 + 1_000 }) == ["The certificate of Shop \(text)"])
    }

    @Test func `warnings need the flag`() throws {
        var without: Leader = Leader(sendsWarnings: false, warnings: ["slow"])
        #expect(try without.summaries(at: 0) == [])
        var leader: Leader = Leader(warnings: ["slow"])
        #expect(try leader.summaries(at: 0).count == 1)
    }

    @Test func `only the warning that stands in for a page needs no flag`() {
        #expect(WarningRow.all.filter { $0.posting.applies(in: ClusterHealthView(), sendsWarnings: false) }.map(\.kind) == ["waiting"])
    }

    @Test(arguments: [(0, 30), (30, 120), (3_600, 120)])
    func `a blind cluster pages without the flag`(hold: Int, wait: Int) throws {
        var leader: Leader = Leader(sendsWarnings: false, hold: .seconds(hold))
        leader.world.servers.isBlind = true
        #expect(try leader.summaries(at: 0) + leader.summaries(at: wait - 1) == [])
        #expect(try leader.summaries(at: wait) == ["Cluster c has no data about its targets"])
    }

    @Test func `without a hold, a target still has ten seconds after its maintenance`() throws {
        var leader: Leader = Leader()
        leader.world.servers.set(.maintenance(up: 0), ["r1-1"])
        try leader.summaries(at: 0)
        leader.world.servers.set(.down, ["r1-1"])
        #expect(try leader.summaries(at: 100) + leader.summaries(at: 109) == [])
        #expect(try leader.summaries(at: 110).count == 1)
    }

    @Test func `an outage after a recovery that the leader has missed is another alert`() throws {
        var leader: Leader = Leader()
        leader.world.servers.set(.down, ["r1-1"])
        try leader.summaries(at: 100)
        let first: [Alert] = leader.rules.firing
        leader.world.servers.set(.up, ["r1-1"])
        try leader.summaries(at: 200)
        leader.rules.adopt(first)
        leader.world.servers.set(.down, ["r1-1"])
        #expect(try leader.summaries(at: 300).count == 1)
        #expect(leader.rules.firing.map(\.labels) != first.map(\.labels))
    }

    @Test func `a follower compares the flag`() {
        let off: AlertSender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a")
        var on: AlertSender = off
        on.sendsWarnings = true
        #expect([on.heartbeat, off.heartbeat].map(on.hasSettings) == [true, false])
    }
}

extension ShownCertificates {
    convenience init(expiry: Int64) {
        self.init(earliest: .init(expiry: expiry), mostUrgent: .init(expiry: expiry), warningTime: expiry - 14 * 86_400)
    }
}
