import ClusterHealth
import ClusterTransport
import EventLoops
import LogStorage
import Logging
import RaftCore
import Synchronization
import TestSupport
import Testing
import WireFormat

@testable import ExporterNode
@testable import NodeReplica
@testable import TargetProbes

/// The driver carries out each effect, in order, until one of them ends the node.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct DriverEffectTests {
    private static let alone = [
        LogEntry(
            index: LogIndex(1), term: Term(1),
            content: .membership(Membership(clusterID: ClusterID(high: 1, low: 1), members: [testedNode])))
    ]

    /// Starts a driver without connections.
    private func start(_ driver: NodeDriver, _ watcher: TargetWatcher? = nil) async throws {
        let logger = LogLines().logger
        let transport = try ClusterTransport(
            configuration: try TransportConfiguration(listenAddress: "127.0.0.1:0", security: .plaintext(beyondLoopback: false)),
            hello: testedHello, executor: driver.executor, logger: logger, onEvent: { _ in })
        let other = TargetWatcher(ProbeLoop.Settings(observer: testedNode.id), logger: logger) { _ in }
        await driver.start(transport: transport, watcher: watcher ?? other)
    }

    // MARK: The log

    @Test func eachLineOfTheNodeHasItsLevel() async throws {
        let lines = LogLines()
        let logger = lines.logger(from: .debug)
        try await withDriver(logger: logger) { driver, _ in
            await driver.carryOut([
                .tell(.error, "one"), .tell(.warning, "two"), .tell(.notice, "three {x}"), .tell(.debug, "four"),
                .divergenceSuspected("views differ"),
            ])
            #expect(lines.all == ["error one", "warning two", "notice three {x}", "debug four", "error views differ"])
        }
    }

    @Test func theStepsOfAnElectionAreForTheLevelDebug() async throws {
        let lines = LogLines()
        let logger = lines.logger(from: .debug)
        let (term, stranger) = (Term(3), NodeID(0xAB))
        let table: [(fact: RaftFact, line: String)] = [
            (.becameFollower(term: term, leader: testedNode.id), "follows a in term 3"),
            (.becameFollower(term: term, leader: nil), "follows no leader in term 3"),
            (.startedPreVote(term: term, leaderCrashed: false), "asks whether the others would vote for it in term 3"),
            (
                .startedPreVote(term: term, leaderCrashed: true),
                "asks whether the others would vote for it in term 3: the leader's process is gone"
            ),
            (.startedElection(term: term), "asks for votes in term 3"),
            (.preVoteRefused(by: stranger, reason: .staleTerm), "node ab would not vote for it: its term is over"),
            (.preVoteRefused(by: stranger, reason: .leaderAlive), "node ab would not vote for it: there is a leader"),
            (.preVoteRefused(by: stranger, reason: .logBehind), "node ab would not vote for it: its log lacks entries"),
            (.preVoteRefused(by: stranger, reason: .alreadyVoted), "node ab would not vote for it: another candidate has the vote"),
            (.preVoteRefused(by: stranger, reason: .storageStalled), "node ab would not vote for it: the disk does not keep up"),
            (.departed(stranger), "node ab knows that it was removed"), (.removed, "learned that it was removed"),
        ]
        try await withDriver(stored: DriverEffectTests.alone, logger: logger) { driver, _ in
            for (fact, _) in table { await driver.log(fact) }
            #expect(lines.all == table.map { "debug \($0.line)" })
        }
    }

    /// The usual log level shows notices.
    @Test func aNodeThatJoinsTellsWhatItDoes() async throws {
        let lines = LogLines()
        try await withNewNode(.joining, peers: ["x:1", "y:1"], logger: lines.logger) { _ in
            #expect(lines.all == ["notice asking to be added to the cluster at x:1, y:1"])
        }
    }

    @Test func aClusterIsNamedOnceTheNodeBelongsToIt() async throws {
        let lines = LogLines()
        try await withDriver(logger: lines.informed) { driver, _ in
            let membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: [AbsentVoter.member, testedNode])
            await driver.log(RaftFact.membershipChanged(membership))
            #expect(lines.all == ["info this node belongs to a cluster of a, b"])
        }
    }

    // MARK: The end

    @Test func aWriteThatFailsEndsTheNodeWithItsReason() async throws {
        try await withDriver(stored: DriverEffectTests.alone) { driver, store in
            try store.close()
            // It votes for itself, and has to store that.
            try await start(driver)
            await driver.waitForEnd()
            let error = try #require(await driver.failure)
            #expect("\(error)".contains(store.file), "\(error)")
            #expect(await driver.checkLeadership(within: .seconds(600)) == .failed(.leadershipLost))
        }
    }

    @Test func nothingIsDoneBehindTheEndOfANode() async throws {
        let lines = LogLines()
        try await withDriver(logger: lines.logger) { driver, _ in
            await driver.carryOut([.tell(.error, "before"), .end(.removed), .tell(.error, "after"), .end(.diverged("x", member: "a"))])
            #expect(lines.all == ["error before"])
            await driver.waitForEnd()
            #expect(await driver.failure as? NodeFailure == .removed)
        }
    }

    @Test func aNodeThatIsShutDownHasNotFailed() async throws {
        try await withDriver(stored: DriverEffectTests.alone) { driver, _ in
            try await start(driver)
            #expect(await !driver.askers.isClosed)
            await driver.shutDown()
            await driver.waitForEnd()
            #expect(await driver.failure == nil)
        }
    }

    // MARK: A stop

    @Test func aStopWithoutALeaderTakesItsTimeAndNoLonger() async throws {
        try await withLonePages(others: [AbsentVoter.member], once: 503) { pages in
            let (waited, isLate) = await pages.driver.raceStop(within: .milliseconds(20), against: .seconds(1))
            #expect(waited >= .milliseconds(19) && !isLate, "\(waited)")
        }
    }

    @Test func aNodeAloneStopsAtOnce() async throws {
        try await withLonePages { pages in
            let waited = await ContinuousClock().measure { await pages.driver.stop(within: .seconds(600)) }
            #expect(waited < .seconds(600), "the stop ran into its timeout")
        }
    }

    // MARK: Targets

    /// The list may have become empty, or the node may have lost its vote.
    @Test func exactlyTheServersOfTheLastListAreProbed() async throws {
        let probes = Mutex<ProbeLoop?>(nil)
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: testedNode.id), logger: LogLines().logger) { loop throws(ProbeLoopError) in
            probes.withLock { $0 = loop }
            try loop.start()
        } report: { _ in
        }
        try await withDriver(stored: DriverEffectTests.alone) { driver, _ in
            try await start(driver, watcher)
            try await eventually("a leader") { driver.snapshot.status.role == .leader && driver.snapshot.caughtUp }
            for count in [2, 1, 0, 1] {
                let servers = (0..<count).map { Target(name: "s\($0)", address: "127.0.0.1:1", probe: .tcp) }
                let outcome = await driver.request(.changeTargetSet(.apply(TargetList(servers), at: "a")), within: .seconds(30))
                guard case .done = outcome else { return #expect(Bool(false), "\(outcome)") }
                let ids = driver.snapshot.view.targetSet.rows.map(\.id)
                #expect(ids.count == count)
                try await eventually("probes of \(ids)") { probes.withLock({ $0?.measurements.ids }) == ids }
            }
        }
        watcher.stop()
    }
}

extension NodeDriver {
    /// Whether a stop still waits when a later timer of the same event loop is due. Timers keep their order, however busy the machine is.
    fileprivate func raceStop(within budget: Duration, against limit: Duration) async -> (waited: Duration, isLate: Bool) {
        let began = ContinuousClock.now
        let (isWaiting, verdict) = AsyncStream<Bool>.makeStream()
        executor.execute {
            self.executor.loop.schedule(after: limit) { verdict.yield(self.assumeIsolated { !$0.askers.isEmpty }) }
        }
        await stop(within: budget)
        return (began.duration(to: .now), await isWaiting.first { @Sendable _ in true } ?? true)
    }
}
