import ClusterHealth
import Findings
import Foundation
import HostCollectors
import Lifecycle
import LogStorage
import Logging
import NodeReplica
import RaftCore
import Synchronization
import TestSupport
import Testing

@testable import ExporterNode

/// The parts of a node that run until it is told to stop.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct ServicesTests {
    /// Runs a service, tells it to stop once a body has ended, and waits for its end.
    private func run(_ service: any Service, until body: () async throws -> Void) async throws {
        let group = ServiceGroup(services: [service])
        let task = Task { try await group.run() }
        do {
            try await body()
        } catch {
            task.cancel()
            throw error
        }
        group.beginShutdown()
        try await task.value
    }

    // MARK: Samples

    /// Another exporter may measure the machine. Nobody else looks after the store.
    @Test(arguments: [true, false]) func eachSampleTellsOfTheStoreAndOnlyIfWantedOfTheMachine(measuresResources: Bool) async throws {
        try await withLonePages { pages in
            let isInPlace = Mutex(false)
            let storage = StorageWatch(file: "f", logger: LogLines().logger) { isInPlace.withLock { $0 } }
            let board = pages.facts.probes
            let inspection = NodeInspection(
                driver: pages.driver, facts: pages.facts, startedAt: SystemClock.moment().monotonic, polledSources: [])
            let service = SamplingService(
                driver: pages.driver, runner: ProbeRunner(folder: "/", timeout: .seconds(120)), board: board, storage: storage,
                interval: .milliseconds(50), measuresResources: measuresResources, modules: .withoutFile, windows: .withoutFile,
                deliveries: nil, setup: pages.facts.setup, inspection: inspection, limits: ResourceLimits())
            func sample(reasons: [String]) async throws -> HealthSample {
                func newest() -> HealthSample? { pages.driver.snapshot.view.rows[testedNode.id]?.sample }
                try await eventually("a sample with the problems \(reasons)") { newest()?.degradedReasons == reasons }
                return try #require(newest())
            }
            let began = SystemClock.wall()
            try await run(service) {
                let first = try await sample(reasons: ["storage"])
                #expect(first.version == BuildInfo.version)
                #expect(began <= first.measuredAt && first.measuredAt <= SystemClock.wall())
                isInPlace.withLock { $0 = true }
                let resources = try await sample(reasons: []).resources
                let measured: [Any?] = [
                    resources.memoryTotalBytes, resources.memoryAvailableBytes, resources.load1Thousandths, resources.bootTime,
                    resources.filesystems.first,
                ]
                #expect(measured.allSatisfy { ($0 != nil) == measuresResources }, "\(resources)")
                #expect(board.latest.map(\.name) == (measuresResources ? ProbeRunner.probeNames : []))
            }
        }
    }

    /// The system lets the node write to a file that the next start will not find.
    @Test func aStoreThatWasMovedAwayIsMissedUntilItIsBack() async throws {
        try await withDriver { _, store in
            let lines = LogLines()
            let watch = StorageWatch(store, logger: lines.logger)
            #expect(await watch.degradedReasons() == [])
            try FileManager.default.moveItem(atPath: store.file, toPath: store.file + ".away")
            #expect(await watch.degradedReasons() == ["storage"])
            try Data().write(to: URL(filePath: store.file))
            #expect(await watch.degradedReasons() == ["storage"], "another file is there")
            try FileManager.default.removeItem(atPath: store.file)
            try FileManager.default.moveItem(atPath: store.file + ".away", toPath: store.file)
            #expect(await watch.degradedReasons() == [])
            #expect(lines.all.count == 2 && lines.all.last == "notice \(store.file) is back at its path", "\(lines.all)")
        }
    }

    // MARK: The stop

    @Test func aNodeThatIsToldToStopSaysSoFirst() async throws {
        try await withLonePages { pages in
            let lines = LogLines()
            let service = HandoverService(driver: pages.driver, isStopping: pages.isStopping, logger: lines.informed)
            try await run(service) { #expect(!pages.isStopping.isSet && lines.all.isEmpty) }
            #expect(pages.isStopping.isSet && lines.all == ["info stopping"])
            #expect(try await pages.answer("/-/healthy").status == 200, "it still answers")
        }
    }

    @Test func theDriverGivesTheStoreBackWhenItStops() async throws {
        try await withDriver { driver, store in
            try await run(DriverService(driver: driver, store: store, recorder: nil)) {}
            let folder = URL(filePath: store.file).deletingLastPathComponent().path
            let found = try LogStore.check(path: folder, cluster: "test", member: testedNode.name)
            guard case .found(let recovered) = found else { return #expect(Bool(false), "\(found)") }
            #expect(recovered.incarnation == testedNode.id)
        }
    }

    @Test func theDriverEndsWithTheFailureOfItsNode() async throws {
        try await withDriver { driver, store in
            let task = Task { try await DriverService(driver: driver, store: store, recorder: nil).run() }
            await driver.carryOut([.end(.diverged("x", member: "a"))])
            await #expect(throws: NodeFailure.diverged("x", member: "a")) { try await task.value }
        }
    }

    @Test func aFailedDriverLeavesNoTimeForAHandoverAndAnyOtherFailureDoes() async throws {
        for driverFails in [true, false] {
            try await withDriver { driver, store in
                let isStopping = StopFlag()
                var all: [any Service] = [DriverService(driver: driver, store: store, recorder: nil)]
                if driverFails { await driver.carryOut([.end(.removed)]) } else { all.append(Ending(error: NodeFailure.removed)) }
                all.append(HandoverService(driver: driver, isStopping: isStopping, logger: .silent))
                let group = ServiceGroup(services: all.map { ReportingService(service: $0, logger: .silent) })
                await #expect(throws: ReportedFailure.self) { try await group.run() }
                #expect(isStopping.isSet == !driverFails)
            }
        }
    }

    private struct Ending: Service {
        let error: (any Error)?

        func run() async throws { if let error { throw error } }
    }

    @Test func theFailureOfAServiceIsLoggedAtOnceAndAnOrderedEndIsNone() async throws {
        let lines = LogLines()
        try await ReportingService(service: Ending(error: nil), logger: lines.logger).run()
        await #expect(throws: CancellationError.self) {
            try await ReportingService(service: Ending(error: CancellationError()), logger: lines.logger).run()
        }
        #expect(lines.all.isEmpty)
        let reported = await #expect(throws: ReportedFailure.self) {
            try await ReportingService(service: Ending(error: NodeFailure.removed), logger: lines.logger).run()
        }
        #expect(reported?.exitStatus == 3 && reported?.cause as? NodeFailure == .removed)
        #expect(lines.all == ["error \(NodeFailure.removed)"])
    }
}
