import ClusterHealth
import ExporterConfiguration
import HostCollectors
import Lifecycle
import Logging
import MetricCatalog
import MetricsServer
import Synchronization

/// A part of the node that can be reloaded while the node runs, such as its certificates.
struct ReloadStep: Sendable {
    /// The name of the part in the log, such as `certificates`.
    let name: String
    /// Reloads the part. Throws if the old state has to stay in use.
    let run: @Sendable () throws -> Void
}

/// Reads the configuration again, on SIGHUP and on `POST /-/reload`.
///
/// The log level changes at once, and every step runs. Other settings need a restart, and the log names those that changed. When the
/// configuration has errors, nothing changes.
final class Reloader: Sendable {
    private let running: NodeConfiguration
    private let read: @Sendable () throws(ConfigurationErrors) -> NodeConfiguration
    private let steps: Mutex<[ReloadStep]>
    private let log: NodeLog
    private let logger: Logger
    private let lane: BlockingLane
    private let timeout: Duration
    private let latest: Mutex<Latest>

    private struct Latest {
        var reload: NodeFacts.ConfigReload
        /// The number of reloads that have finished.
        var count = 0
    }

    /// The result of a reload, in a sentence.
    struct Outcome: Equatable, Sendable {
        let isSuccessful: Bool
        let message: String
    }

    /// - Parameters:
    ///   - running: the configuration that the node was started with.
    ///   - startedAt: when that configuration was read.
    ///   - timeout: how long a caller waits for the result of a reload.
    init(
        running: NodeConfiguration, read: @escaping @Sendable () throws(ConfigurationErrors) -> NodeConfiguration,
        steps: [ReloadStep] = [], log: NodeLog, startedAt: WallTime, timeout: Duration = .seconds(5)
    ) {
        self.timeout = timeout
        lane = BlockingLane(name: "reload", timeout: timeout)
        self.running = running
        self.read = read
        self.steps = Mutex(steps)
        self.log = log
        logger = log.makeLogger()
        latest = Mutex(Latest(reload: NodeFacts.ConfigReload(successful: true, lastSuccess: startedAt)))
    }

    /// Adds a step for a part of the node that is created after the reloader.
    func add(_ step: ReloadStep) { steps.withLock { $0.append(step) } }

    /// The result of the latest reload, for the metrics.
    var state: NodeFacts.ConfigReload { latest.withLock(\.reload) }

    /// Reloads the configuration. If another reload is in flight, waits for it first.
    func reload() async -> Outcome {
        let begin = ContinuousClock.now
        let count = latest.withLock(\.count)
        while !Task.isCancelled {
            switch await lane.run({ self.reloadNow() }) {
            case .returned(let outcome, _): return outcome
            case .occupied where ContinuousClock.now - begin < timeout:
                do { try await Task.sleep(for: Reloader.pause) } catch { break }
            case .timedOut where Task.isCancelled: break
            case .occupied, .timedOut: return hangs(since: count)
            }
        }
        return Outcome(isSuccessful: false, message: "Nobody waits for the result of the reload any more")
    }

    /// The interval between two checks whether the previous reload has finished.
    private static let pause = Duration.milliseconds(20)

    /// Reports that a reload has timed out, so that neither a request nor a shutdown waits for a hung disk. The reload itself continues.
    ///
    /// - Parameter count: the number of finished reloads when the caller began to wait.
    ///   If a reload has finished since then, the metrics keep its result instead of showing a failure.
    private func hangs(since count: Int) -> Outcome {
        let outcome = Outcome(
            isSuccessful: false, message: "The configuration is not reloaded yet: the disk with one of its files does not respond")
        latest.withLock { if $0.count == count { $0.reload.successful = false } }
        logger.error("\(outcome.message)")
        return outcome
    }

    private func reloadNow() -> Outcome {
        let outcome = attempt()
        logger.log(level: outcome.isSuccessful ? .info : .error, "\(outcome.message)")
        latest.withLock { latest in
            latest.count += 1
            latest.reload.successful = outcome.isSuccessful
            if outcome.isSuccessful { latest.reload.lastSuccess = SystemClock.wall() }
        }
        return outcome
    }

    private func attempt() -> Outcome {
        let new: NodeConfiguration
        do {
            new = try read()
        } catch {
            return Outcome(
                isSuccessful: false,
                message: "The configuration has errors, and the node keeps its settings: \(error.lines.joined(separator: "; "))")
        }
        log.level = new.log.level
        let failures = steps.withLock { $0 }.compactMap { step in
            do {
                try step.run()
                return String?.none
            } catch {
                return "\(step.name): \(error)"
            }
        }
        guard failures.isEmpty else {
            return Outcome(isSuccessful: false, message: "The reload failed in part: \(failures.joined(separator: "; "))")
        }
        let waiting = new.differences(from: running).filter { !Reloader.changing.contains($0) }
        let restart = waiting.isEmpty ? "" : ". These changes take effect after a restart: " + waiting.joined(separator: ", ")
        return Outcome(isSuccessful: true, message: "The configuration was reloaded" + restart)
    }

    /// Options that take effect without a restart.
    private static let changing = ["log.level"]

    /// `POST /-/reload`.
    ///
    /// - Parameter isAllowed: whether requests at this server may reload.
    func route(isAllowed: Bool) -> Route {
        Route(.post, "/-/reload") { [self] _ in
            guard isAllowed else {
                return .text(
                    "Reloading by a request is not allowed. Start the node with --web.enable-lifecycle, or send it SIGHUP.", status: 403)
            }
            let outcome = await reload()
            return .text(outcome.message, status: outcome.isSuccessful ? 200 : 500)
        }
    }
}

/// Reloads at each SIGHUP.
struct ReloadService: Service {
    let reloader: Reloader
    let hangUps: SignalTrap

    func run() async throws {
        await cancelWhenGracefulShutdown { await hangUps.onEach { _ = await reloader.reload() } }
    }
}
