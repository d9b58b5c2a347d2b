import ClusterHealth
import Dispatch
import Exposition
import Logging
import MetricCatalog
import ProbeRuntime
import RaftCore
import Synchronization
import TestSupport
import Testing

@testable import ExporterNode
@testable import NodeReplica
@testable import TargetProbes

@Suite(.idlePool, .timeLimit(.minutes(5))) struct TargetWatcherTests {
    /// - Parameter targets: the numbers of the servers.
    private func order(
        _ targets: [UInt32] = [1], lastID: UInt32 = 1, probe: Target.Probe = .tcp, isUp: Bool? = nil
    ) throws -> WatchOrder {
        let rows = targets.map { row($0, isUp: isUp) }
        let targetSet = try #require(
            TargetSet(
                rows: rows, targets: rows.map { _ in Target(name: "t", address: "127.0.0.1:9", probe: probe) }, lastID: TargetID(lastID),
                list: nil, files: NodeMap(), maintained: [], isBlind: false, events: [], revision: 1, chain: 0))
        return WatchOrder(targetSet: targetSet, turn: 0, proberCount: 1)
    }

    private func row(_ target: UInt32, isUp: Bool?) -> TargetRow {
        TargetRow(
            id: TargetID(target), isUp: isUp, problem: nil, since: ClusterTime(milliseconds: 0), sinceWall: WallTime(milliseconds: 0),
            timesUp: 0, timesDown: 0, changeWeight: 0, changedAt: ClusterTime(milliseconds: 0))
    }

    /// The reports go to an event loop that ends soon after.
    @Test func theProbesEndAlsoWhenAnotherServiceHasFailed() async throws {
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: NodeID(7)), logger: LogLines().logger) { _ in }
        let task = Task { try await WatcherService(watcher: watcher).run() }
        task.cancel()
        try await task.value
        watcher.watch(try order())
        #expect(watcher.facts == nil, "a watcher that was stopped begins nothing")
    }

    @Test func anOrderThatCouldNotBeginIsTriedAgain() async throws {
        let failures = Mutex(3)
        let lines = LogLines()
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: NodeID(7)), logger: lines.logger) { loop throws(ProbeLoopError) in
            let fails = failures.withLock { left in
                left -= 1
                return left >= 0
            }
            if fails { throw ProbeLoopError(description: "no descriptor is left") }
            try loop.start()
        } report: { _ in
        }
        watcher.watch(try order())
        #expect(watcher.facts?.isFit == false)
        let task = Task { try await WatcherService(watcher: watcher, interval: .milliseconds(10)).run() }
        while watcher.facts?.results.isEmpty != false { try await Task.sleep(for: .milliseconds(10)) }
        #expect(lines.all.filter { $0.contains("no descriptor is left") }.count == 1)
        task.cancel()
        try await task.value
    }

    @Test func theMetricsTellOfEachResultAndOfTheCertificatesOfWebServers() throws {
        // The thread does not run: its results are given.
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: NodeID(7)), logger: LogLines().logger) { loop throws(ProbeLoopError) in
            loop.results.withLock { results in
                for problem in [nil, nil, nil, .refused, .refused, TargetProblem(status: 503)] {
                    results.statistics.count(ProbeResult(outcome: problem.map { .failure($0) } ?? .success, duration: .milliseconds(2)))
                }
                (results.statistics.withoutResult, results.statistics.late) = (4, 5)
                results.measurements = ProbeMeasurements(certificateExpiries: [7, nil, 9])
            }
        } report: { _ in
        }
        watcher.watch(try order())
        let facts = try #require(watcher.facts)
        let counts = Dictionary(uniqueKeysWithValues: facts.results.map { ($0.label, $0.count) })
        #expect(counts.filter { $0.value > 0 } == ["up": 3, "none": 4, "refused": 2, "status": 1])
        #expect(counts.count == 3 + TargetProblem.Kind.allCases.count)
        #expect(facts.late == 5 && facts.isFit == nil)
        #expect(facts.duration?.count == 6 && facts.duration?.sumNanoseconds == 12_000_000)
        let ends = watcher.certificates(of: try order([1, 2, 3], lastID: 3, probe: .http).targetSet)
        #expect(ends.map(\.target) == [TargetID(1), TargetID(3)])
        #expect(ends.map(\.expiry) == [WallTime(milliseconds: 7_000), WallTime(milliseconds: 9_000)])
        #expect(watcher.certificates(of: try order([1, 2, 3], lastID: 3).targetSet).count == 2, "any module may use TLS")
    }

    @Test func anObstacleIsNamedWhileItMayKeepAServerFromBeingJudged() throws {
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: NodeID(7)), logger: LogLines().logger) { _ in }
        #expect(watcher.obstacle(in: try order(probe: .icmp).targetSet, of: "a") == nil)
        for notice in [ProbeNotice.localTrouble("no memory"), .noCertificateAuthorities, .echoesNotPermitted] { watcher.received(notice) }
        #expect(watcher.obstacle(in: try order(probe: .icmp).targetSet, of: "a") == ProbeNotice.echoesNotPermitted.description)
        #expect(watcher.obstacle(in: try order(probe: .http).targetSet, of: "a") == ProbeNotice.noCertificateAuthorities.description)
        #expect(watcher.obstacle(in: try order(probe: .tcp).targetSet, of: "a") == nil)
        #expect(watcher.obstacle(in: try order(probe: .icmp, isUp: true).targetSet, of: "a") == nil, "it is judged")
    }

    @Test func everyListReachesTheProbesAnEmptyOneToo() async throws {
        let known = Mutex(TargetID(0))
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: NodeID(7)), logger: LogLines().logger) { report in
            known.withLock { $0 = report.knownThrough }
        }
        for (last, targets) in [(1, [1]), (2, [1, 2]), (3, []), (4, [4]), (5, [])] as [(UInt32, [UInt32])] {
            watcher.watch(try order(targets, lastID: last))
            while known.withLock({ $0 }) != TargetID(last) { try await Task.sleep(for: .milliseconds(10)) }
        }
        watcher.stop()
    }

    @Test func aProberWhoseProbesHangIsNotFit() async throws {
        let (fit, becomesFit) = AsyncStream<Void>.makeStream()
        let gate = DispatchSemaphore(value: 0)
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: NodeID(7)), logger: LogLines().logger) { report in
            guard report.isFit else { return }
            becomesFit.finish()
            gate.wait()
        }
        watcher.watch(try order())
        for await _ in fit {}
        while watcher.facts?.isFit != false { try await Task.sleep(for: .milliseconds(100)) }
        for _ in 0..<1_000 { gate.signal() }
        watcher.stop()
    }
}
