import ClusterHealth
import ClusterTransport
import ExporterConfiguration
import Findings
import HostCollectors
import Lifecycle
import LogStorage
import Logging
import NodeReplica
import ProbeKinds
import ProbeRuntime
import RaftCore
import Synchronization

/// Keeps the `NodeDriver` running until shutdown, and throws if the driver fails.
struct DriverService: Service {
    let driver: NodeDriver
    let store: LogStore
    let recorder: FlightRecorder?
    /// If the driver fails, all other services must stop at once.
    /// After any other failure, such as a web address in use, the node shuts down in order.
    let isEssential: Bool = true

    func run() async throws {
        // When this function returns or throws, the replica gets no more inputs, so the recording can end.
        defer { recorder?.finish() }
        await cancelWhenGracefulShutdown { await driver.waitForEnd() }
        await driver.shutDown()
        if let failure = await driver.failure { throw failure }
        try store.close()
    }
}

/// Leaves a diverged node's `DivergenceMark`. It then keeps the node from exiting before the backup of a replaced history is written,
/// because its advice can give the store up.
///
/// `DriverService` cannot wait itself: until it has failed, nothing is logged, and the other services keep running.
struct DivergenceService: Service {
    let driver: NodeDriver
    let store: LogStore
    let storagePath: String
    let logger: Logger

    func run() async throws {
        try? await gracefulShutdown()
        guard let failure = await driver.failure as? NodeFailure, case .diverged = failure else { return }
        await onOwnThread {
            // The mark comes first, because a service manager may kill the process during the wait.
            DivergenceMark.leave(after: failure, in: storagePath, logger: logger)
            // Closing waits for the backup. Its error would add nothing to the divergence.
            try? store.close()
        }
    }
}

/// Keeps the connections until shutdown or cancellation.
struct TransportService: Service {
    let transport: ClusterTransport

    func run() async throws {
        do { try await gracefulShutdown() } catch {
            await transport.shutdown()
            throw error
        }
        await transport.shutdown()
    }
}

/// Retries starting the probes if that has failed. Stops all probes at shutdown, also when another service has failed.
struct WatcherService: Service {
    let watcher: TargetWatcher
    var interval: Duration = .seconds(10)

    func run() async throws {
        await cancelWhenGracefulShutdown {
            while (try? await Task.sleep(for: interval)) != nil { watcher.tryAgain() }
        }
        await onOwnThread(watcher.stop)
    }
}

/// Measures this machine once an interval.
struct SamplingService: Service {
    let driver: NodeDriver
    let runner: ProbeRunner
    let board: ProbeBoard
    let storage: StorageWatch
    let interval: Duration
    /// Whether the sample includes this machine's resources. False where another exporter measures the machine.
    let measuresResources: Bool
    let modules: ActiveModules
    let windows: ActiveWindows
    let deliveries: DeliveryBoard?
    let setup: SetupWatch
    let inspection: NodeInspection
    let limits: ResourceLimits

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var clocks: ClockWatch = ClockWatch(interval: interval)
            await repeatUntilCancelled(pause: interval) {
                let snapshot: ReplicaSnapshot = driver.snapshot
                let isGuess: Bool = snapshot.status.leader == snapshot.status.id && snapshot.agreedTime?.isGuess == true
                let differing: [Finding] = clocks.findings(in: snapshot.view, isTimeGuessed: isGuess, at: SystemClock.moment().monotonic)
                inspection.facts.findings.report(differing, from: "clocks")
                await driver.perform(.sample(await sample()))
            }
        }
    }

    private func sample() async -> HealthSample {
        var sample = HealthSample(
            measuredAt: SystemClock.wall(), version: BuildInfo.version, degradedReasons: await storage.degradedReasons())
        sample.modulesDigest = modules.current.digest
        sample.windowsDigest = windows.content?.sharedDigest
        deliveries?.describe(in: &sample)
        sample.setup = await setup.report()
        var shortages: [Finding] = []
        if measuresResources {
            let round = await runner.measure()
            board.post(round)
            sample.resources = round.resources
            shortages = limits.findings(in: round.resources, round.headroom, of: inspection.member)
        }
        await inspection.describe(in: &sample, shortages: shortages)
        return sample
    }
}

/// Hands leadership over at shutdown. This service stops first, while everything else still responds.
struct HandoverService: Service {
    let driver: NodeDriver
    let isStopping: StopFlag
    let logger: Logger

    /// How long a stop may wait for the hand-over.
    static let budget = Duration.seconds(2)

    func run() async throws {
        try await gracefulShutdown()
        isStopping.set()
        logger.info("stopping")
        // If the node stops because of a failure, do not announce the stop. The others would take it for a clean shutdown, and wait longer
        // before they alert. They elect a leader anyway as soon as this process is gone.
        guard !isStoppingAfterFailure else { return }
        await driver.stop(within: HandoverService.budget)
    }
}

/// Runs a service, and logs its failure at once, because the other services take a while to stop.
struct ReportingService: Service {
    let service: any Service
    let logger: Logger

    var isEssential: Bool { service.isEssential }

    func run() async throws {
        do {
            try await service.run()
        } catch  where !(error is CancellationError) {
            throw ReportedFailure(error, logger)
        }
    }
}

/// A failure that has already been logged.
struct ReportedFailure: Error {
    /// The exit status of the process.
    let exitStatus: Int32
    /// The error as it was thrown.
    let cause: any Error

    /// Logs an error, unless that was done before.
    init(_ error: any Error, _ logger: Logger) {
        switch error {
        case let reported as ReportedFailure: self = reported
        case let invalid as ConfigurationErrors:
            for line in invalid.lines { logger.error("\(line)") }
            exitStatus = ConfigurationErrors.exitStatus
            cause = invalid
        default:
            logger.error("\(error)")
            cause = error
            exitStatus = (error as? NodeFailure)?.exitStatus ?? 1
        }
    }
}

/// Calls `whenOpen` once, when the given number of ports have opened.
final class PortCount: Sendable {
    private let missing: Mutex<Int>
    private let whenOpen: @Sendable () -> Void

    init(_ count: Int, whenOpen: @escaping @Sendable () -> Void) {
        missing = Mutex(count)
        self.whenOpen = whenOpen
    }

    func opened() {
        let isLast = missing.withLock { missing in
            missing -= 1
            return missing == 0
        }
        if isLast { whenOpen() }
    }
}
