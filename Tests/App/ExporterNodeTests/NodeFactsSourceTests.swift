import ClusterHealth
import ExporterConfiguration
import Exposition
import Foundation
import MetricCatalog
import NodeReplica
import RaftCore
import Synchronization
import TestSupport
import Testing
import WireFormat

@testable import ClusterTransport
@testable import ExporterNode
@testable import HostCollectors
@testable import MetricsServer

/// The numbers that a node exports of itself, and the counts around its replica.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct NodeFactsSourceTests {
    @Test func eachNumberComesFromItsOwnPlace() async throws {
        let learner = Membership.Member(id: NodeID(8), name: "b", role: .learner, address: "b:1", webURL: "")
        try await withLonePages(others: [learner]) { pages in
            var snapshot = pages.driver.snapshot
            snapshot.counters = ReplicaCounters()
            snapshot.counters.commitDuration.record(.seconds(1))
            snapshot.timeoutFactorThousandths = 1_500
            snapshot.snapshotTakenAt = WallTime(milliseconds: 9)
            snapshot.peers[learner.id] = .init(isUp: true, roundTrip: .milliseconds(3))
            let facts = await pages.facts.facts(snapshot, servesView: true)
            #expect(facts.commitDuration?.sumNanoseconds == 1_000_000_000 && facts.syncDuration?.sumNanoseconds == 0)
            #expect(facts.observerTimeoutFactorThousandths == 1_500 && facts.storage.snapshotTime == WallTime(milliseconds: 9))
            let link = try #require(facts.links[learner.id])
            #expect(link.isUp && link.roundTrip == .milliseconds(3) && facts.links[testedNode.id] == nil)
            #expect(facts.isReady && facts.servesView)
            snapshot.caughtUp = false
            #expect(!pages.facts.isReady(snapshot))
            snapshot.caughtUp = true
            pages.facts.isStopping.set()
            #expect(!pages.facts.isReady(snapshot))
        }
    }

    @Test func eachPeerHasTheTrafficOfItsOwnConnection() async throws {
        let others = [("b", UInt64(8)), ("c", 9), ("d", 10)].map { name, id in
            Membership.Member(id: NodeID(id), name: name, role: .learner, address: "\(name):1", webURL: "")
        }
        try await withLonePages(others: others) { pages in
            var statistics = TransportStatistics()
            // The last one has no connection. In another order than the members, with a node that is none.
            for (name, id) in [("x", UInt64(11)), ("c", 9), ("b", 8)] {
                var peer = TransportStatistics.Peer(endpoint: PeerEndpoint(id: NodeID(id), name: name, address: "\(name):1"))
                (peer.sentBytes, peer.receivedBytes, peer.droppedFrames) = (id * 100, id * 1_000, id)
                (peer.sentFrames, peer.receivedFrames, peer.queuedFrames, peer.queuedBytes) = (1, 2, 3, 4)
                statistics.peers.append(peer)
            }
            var snapshot = pages.driver.snapshot
            snapshot.peers[NodeID(9)] = .init(isUp: true, roundTrip: .milliseconds(3))
            let links = pages.facts.links(snapshot, statistics)
            #expect(links.nodes == [NodeID(8), NodeID(9), NodeID(10)])
            #expect(links[NodeID(8)] == .init(isUp: false, sentBytes: 800, receivedBytes: 8_000, droppedMessages: 8))
            #expect(
                links[NodeID(9)]
                    == .init(isUp: true, roundTrip: .milliseconds(3), sentBytes: 900, receivedBytes: 9_000, droppedMessages: 9))
            #expect(links[NodeID(10)] == .init(isUp: false))
        }
    }

    @Test func aNodeKnowsItselfItsProcessAndItsParts() async throws {
        try await withLonePages { pages in
            let (source, lost) = (pages.facts, LogOutput(descriptor: -1) { _, _ in "" })
            for _ in 0..<3 { lost.write("line\n") }
            lost.flush(within: .seconds(30))
            source.probes.post(
                ProbeRound(
                    resources: .init(),
                    results: [
                        .init(name: "cpu", success: true, duration: .milliseconds(1)),
                        .init(name: "load", success: false, duration: .seconds(2), error: "none"),
                    ]))
            let other = source.replacing(
                clusterName: "prod", webURL: "http://z.example:1", log: lost, member: "z", divergedAt: WallTime(milliseconds: 7))
            // The wait for the first view may have counted some.
            let staleBefore = try #require(source.telemetry.leadershipCheckFailures.first { $0.label == "stale" }).count
            source.telemetry.leadershipCheckFailed(.stale)
            source.telemetry.requestServed(WebRequestReport(label: "/a", status: 404, duration: .zero))
            let snapshot = pages.driver.snapshot
            let facts = await other.facts(snapshot, servesView: false)
            #expect(facts.member == "z" && facts.clusterName == "prod" && facts.webURL == "http://z.example:1")
            #expect(facts.version == BuildInfo.version && facts.swiftVersion == BuildInfo.swiftVersion && !facts.servesView)
            #expect(facts.divergedTime == WallTime(milliseconds: 7) && facts.droppedLogLines == 3)
            #expect(await source.facts(snapshot, servesView: true).divergedTime == nil)
            #expect(
                facts.probes == [
                    .init(name: "cpu", success: true, duration: .milliseconds(1)),
                    .init(name: "load", success: false, duration: .seconds(2)),
                ])
            #expect(facts.leadershipCheckFailures.first { $0.label == "stale" }?.count == staleBefore + 1)
            #expect(facts.httpRequests == [.init(handler: "/a", code: 404, count: 1)])
            #expect(facts.configReload == source.reloader.state && facts.configReload?.successful == true)
            #expect(facts.certificateExpiry == nil && facts.webCertificateExpiry == nil && facts.targetListDiffers == nil)
            #expect(facts.rejectedConnections.map(\.label) == RejectionCause.allCases.map(\.rawValue))
            #expect(facts.roundTime == snapshot.view.wallTime && facts.appliedIndex == snapshot.appliedIndex)
            #expect(facts.membership?.members.map(\.name) == ["a"])
            #expect(facts.storage.logEntries ?? 0 > 0 && facts.storage.logSizeBytes ?? 0 > 4_096 && facts.storage.snapshotSizeBytes == nil)
            try expectOwnNumbers(facts.process)
        }
    }

    /// They are those of this process, as the system has them.
    private func expectOwnNumbers(_ process: NodeFacts.ProcessFacts) throws {
        let pages = try String(contentsOfFile: "/proc/self/statm", encoding: .utf8).split(separator: " ").compactMap { Double($0) }
        func isNear(_ value: UInt64?, _ expected: Double) -> Bool { value.map { abs(Double($0) / expected - 1) < 0.5 } ?? false }
        #expect(isNear(process.virtualBytes, pages[0] * 4_096) && isNear(process.residentBytes, pages[1] * 4_096), "\(process)")
        #expect(process.cpuTime ?? .zero > .zero && process.threads ?? 0 > 1, "\(process)")
        #expect(
            process.openFileDescriptors ?? 0 > 3 && process.openFileDescriptors ?? 0 < process.maximumFileDescriptors ?? 0, "\(process)")
        let age = SystemClock.wall().milliseconds - (process.startTime?.milliseconds ?? 0)
        #expect((-1_000...3_600_000).contains(age), "started \(age) ms ago")
    }

    @Test func eachCountHasItsLabels() {
        let telemetry = NodeTelemetry()
        for reason in [LeadershipCheckFailure.stale, .timeout, .stale] { telemetry.leadershipCheckFailed(reason) }
        let failures = telemetry.leadershipCheckFailures.map { "\($0.label) \($0.count)" }
        #expect(failures == ["not_leader 0", "leadership_lost 0", "no_round 0", "stale 2", "timeout 1"])
        telemetry.leadershipCheckTook(.milliseconds(2))
        telemetry.leadershipCheckTook(.milliseconds(3))
        #expect(telemetry.leadershipCheckDuration.count == 2 && telemetry.leadershipCheckDuration.sumNanoseconds == 5_000_000)
        for (path, status) in [("/b", 200), ("/a", 503), ("/a", 200), ("/a", 503)] {
            telemetry.requestServed(WebRequestReport(label: path, status: status, duration: .zero))
        }
        #expect(telemetry.requests.map { "\($0.handler) \($0.code) \($0.count)" } == ["/a 200 1", "/a 503 2", "/b 200 1"])
    }

    // MARK: Services

    @Test func aNodeThatHasEndedAnswersAtOnce() async throws {
        try await withLonePages { pages in
            await pages.driver.shutDown()
            #expect(await pages.driver.checkLeadership(within: .seconds(600)) == .failed(.leadershipLost))
            let outcome = await pages.driver.request(.transferLeadership(nil), within: .seconds(600))
            guard case .unknown = outcome else { return #expect(Bool(false), "\(outcome)") }
            await pages.driver.stop(within: .seconds(600))
        }
    }

    private struct OtherError: Error {}

    @Test func aFailureIsLoggedOnceAndDecidesTheExitStatus() {
        let failures: [(any Error, status: Int32, lines: Int)] = [
            (ConfigurationErrors(lines: ["one", "two"]), 2, 2), (NodeFailure.removed, 3, 1),
            (NodeFailure.storeWentBack("a", .leaderWorks), 3, 1),
            (NodeFailure.diverged("x", member: "a"), 1, 1), (OtherError(), 1, 1),
        ]
        for (error, status, count) in failures {
            let lines = LogLines()
            let reported = ReportedFailure(ReportedFailure(error, lines.logger), lines.logger)
            #expect(reported.exitStatus == status, "\(error)")
            #expect(lines.all.count == count && lines.all.allSatisfy { $0.hasPrefix("error ") }, "\(lines.all)")
        }
    }

    @Test func thePortsAreOpenOnceTheLastOneIs() {
        let calls = Mutex(0)
        let ports = PortCount(2) { calls.withLock { $0 += 1 } }
        let counts = (0..<3).map { _ in
            ports.opened()
            return calls.withLock { $0 }
        }
        #expect(counts == [0, 1, 1])
    }
}
