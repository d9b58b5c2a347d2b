import ClusterHealth
import ClusterTransport
import ExporterConfiguration
import NodeReplica
import RaftCore
import Testing

@testable import ExporterNode

@Suite struct TimingOptionTests {
    /// Every option that is a time, each with another value, and the place where the node must have it.
    private static let options: [(name: String, value: String, place: @Sendable (ReplicaConfiguration) -> Duration)] = [
        ("raft.heartbeat-interval", "110ms", { $0.raft.heartbeatInterval }),
        ("raft.election-timeout", "1s300ms", { $0.raft.electionTimeout }),
        ("health.interval", "900ms", { $0.rounds.interval }), ("health.down-after", "7s", { $0.observer.downAfter }),
        ("health.up-after", "5s", { .milliseconds(Int64($0.verdict.upAfterMilliseconds)) }),
        ("watch.interval", "11s", { $0.targetSet.interval }), ("watch.timeout", "13s", { $0.targetSet.timeout ?? .zero }),
        ("alert.stopped-for", "29s", { .milliseconds($0.holds.stoppedMilliseconds) }),
    ]

    @Test func everyTimeArrivesWhereItBelongs() throws {
        let options = TimingOptionTests.options
        let poll = "watch.prometheus-interval"
        let thresholds = [("watch.slow-above", "19s"), ("watch.partial-after", "23s"), ("watch.certificate-within", "off")]
        let known = options.map(\.name) + thresholds.map(\.0) + [poll, "alert.for", "watch.url-interval", "events.retention"]
        #expect(Set(known) == Set(OptionTable.all.filter { $0.placeholder == "DURATION" }.map(\.key)), "say where the new one belongs")
        let configuration = try NodeConfiguration.load(
            arguments: options.map { "--\($0.name)=\($0.value)" } + [
                "--watch.prometheus=http://127.0.0.1:9090", "--\(poll)=17s", "--alert.for=29s", "--watch.url-interval=31s",
                "--events.retention=37h",
            ]
                + thresholds.map { "--\($0)=\($1)" },
            environment: [:], hostName: "box")
        #expect(configuration.prometheus.interval == .seconds(17) && configuration.alerts.hold == .seconds(29))
        #expect(configuration.watch.urlInterval == .seconds(31) && configuration.events.retention == .seconds(37 * 3_600))
        let read = configuration.watch.thresholds
        #expect([read.slowAbove, read.partialAfter, read.certificateWithin] == [.seconds(19), .seconds(23), nil])
        let replica = try Exporter.replicaConfiguration(configuration)
        for (name, value, place) in options { #expect(place(replica) == DurationText.parse(value), "\(name)") }
    }

    /// A connection that carries nothing is given up before the member behind it counts as down.
    @Test func theTransportIsTwiceAsQuickAsTheVerdict() throws {
        let configuration = try NodeConfiguration.load(
            arguments: [
                "--health.down-after=1200ms", "--health.interval=200ms", "--raft.election-timeout=500ms",
                "--raft.heartbeat-interval=100ms", "--raft.snapshot-entries=500",
            ], environment: [:], hostName: "box")
        let own = Exporter.ownMember(configuration, id: NodeID(1))
        let timing = try Exporter.transportConfiguration(configuration, own: own).timing
        #expect(
            timing.maximumBackoff == .milliseconds(600) && timing.unacknowledged == .milliseconds(600) && timing.ping == .milliseconds(150))
        let limits = try Exporter.replicaConfiguration(configuration).raft.limits
        #expect(limits.compactEntries == 500 && limits.tailEntries == 100)
        #expect(try Exporter.replicaConfiguration(configuration).observer.refusalDelay == .milliseconds(500))
    }
}
