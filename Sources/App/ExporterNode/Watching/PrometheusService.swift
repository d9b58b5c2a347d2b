import ClusterHealth
import ExporterConfiguration
import Findings
import FoundationEssentials
import HostCollectors
import Lifecycle
import Logging
import NodeReplica
import ProbeHTTP
import ProbeKinds
import ProbeOptions
import PrometheusTargets
import RaftCore
import WatchList

/// Polls one Prometheus server for its targets, and hands each result to the node.
struct PrometheusService: Service {
    private let server: String
    private let options: NodeConfiguration.Prometheus
    private let jobs: JobPattern?
    private let driver: NodeDriver
    private let modules: ActiveModules
    private let findings: FindingBoard
    private let pools: PoolBoard
    private let logger: Logger
    private let lane = BlockingLane(name: "prometheus", timeout: .seconds(60))

    private static let requestTimeout = Duration.seconds(30)
    private static let maximumRemembered = 256
    /// The number of failed polls in a row for which this node keeps its finding about skipped targets. A failed poll does not show whether
    /// they are still skipped. After more failures, this node withdraws the finding, and only the other nodes' reports count.
    private static let toleratedFailures: Int = 5

    init(
        server: String, options: NodeConfiguration.Prometheus, driver: NodeDriver, modules: ActiveModules, findings: FindingBoard,
        pools: PoolBoard, logger: Logger
    ) throws {
        self.server = server
        self.options = options
        self.driver = driver
        self.modules = modules
        self.logger = logger
        self.findings = findings
        self.pools = pools
        jobs = try options.jobPattern()
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var logged: [String]?
            var failures: Int = 0
            var relabelling: MetricRelabelling = MetricRelabelling()
            while !Task.isCancelled {
                var next = ContinuousClock.now + .milliseconds(100)
                // The first poll waits until the node has caught up, because the import depends on the cluster's members and targets.
                if logged != nil || driver.snapshot.caughtUp {
                    next = .now + options.interval
                    let found = await poll(&relabelling)
                    guard !Task.isCancelled else { return }
                    if case .failed = found.result, found.ignored.lines.isEmpty { failures += 1 } else { failures = 0 }
                    if failures == 0 || failures > Self.toleratedFailures { report(found) }
                    pools.post(found, of: server, options: options, targetSet: driver.snapshot.view.targetSet, to: findings)
                    logged = log(found, after: logged)
                    await driver.perform(
                        .polled(SourcePoll(source: server, interval: options.interval, result: found.result, isPartial: found.isPartial)))
                }
                do { try await Task.sleep(until: next) } catch { return }
            }
        }
    }

    private func poll(_ relabelling: inout MetricRelabelling) async -> TargetImport {
        // Read the client's configuration for each poll, so that tokens and certificates can rotate.
        guard case .returned(let client, _) = await lane.run({ Result { try options.client() } }) else {
            return TargetImport(failure: "this node is too slow to read --watch.prometheus-config-file or the last response")
        }
        do {
            // Fetch the relabelling rules first, so that the larger response with the targets is not held in memory meanwhile.
            let rules: MetricRelabelling = await refreshed(relabelling, try client.get())
            relabelling = rules
            return try await targets(after: rules, client.get())
        } catch {
            return TargetImport(failure: "\(error)")
        }
    }

    /// Fetches the targets, with one request for each configured scrape pool, because Prometheus accepts only one pool in a request.
    private func targets(after rules: MetricRelabelling, _ client: HTTPClientOptions) async throws -> TargetImport {
        let tooSlow: TargetImport = TargetImport(failure: "this node is too slow to read the response")
        let pools: [String?] = options.pools.isEmpty ? [nil] : options.pools
        var reader: TargetImport.Reader?
        for pool in pools where reader?.failure == nil {
            let response: FetchedResponse = try await download(
                TargetImport.path(of: pool), client, limit: TargetImport.maximumResponseBytes)
            guard response.status == 200 else {
                let hint = [401, 403].contains(response.status) ? "; check --watch.prometheus-config-file" : ""
                return TargetImport(failure: "it responds with status \(response.status)" + hint)
            }
            let read: @Sendable () -> TargetImport.Reader = { [reader] in
                var next: TargetImport.Reader = reader ?? TargetImport.Reader(settings(rules))
                next.read(response.body, of: pool)
                return next
            }
            guard case .returned(let next, _) = await lane.run(read) else { return tooSlow }
            reader = next
        }
        guard let reader, case .returned(let found, _) = await lane.run({ TargetImport(reader) }) else { return tooSlow }
        return found
    }

    private func refreshed(_ former: MetricRelabelling, _ client: HTTPClientOptions) async -> MetricRelabelling {
        var failed: MetricRelabelling = former
        do {
            let response: FetchedResponse = try await download(
                MetricRelabelling.path, client, limit: MetricRelabelling.maximumResponseBytes)
            if case .returned(let rules, _) = await lane.run({ former.reading(status: response.status, body: response.body) }) {
                return rules
            }
            failed.fail("this node is too slow to read the response")
        } catch {
            failed.fail("\(error)")
        }
        return failed
    }

    /// Downloads a path from Prometheus, and retries if concurrent downloads have used up the memory for responses. Each time that happens,
    /// one of those downloads continues. So the number of attempts is the maximum number of Prometheus servers.
    private func download(_ path: String, _ client: HTTPClientOptions, limit: Int) async throws -> FetchedResponse {
        var attempts = TargetSource.maximumCount
        while true {
            attempts -= 1
            do throws(FetchError) {
                return try await fetch(
                    server + path, options: client, limit: limit, timeout: Self.requestTimeout)
            } catch {
                guard error.isShortOfMemory, attempts > 0 else { throw error }
            }
            try await Task.sleep(for: .seconds(TargetSource.maximumCount - attempts))
        }
    }

    private func settings(_ relabelling: MetricRelabelling) -> ImportSettings {
        let view = driver.snapshot.view
        let defined = modules.current
        var settings = ImportSettings(server: server)
        settings.jobs = jobs
        settings.pools = options.pools
        settings.relabelling = relabelling
        settings.modules = defined.digest == nil ? nil : Set(defined.probers.keys)
        settings.nodes = view.membership?.members.map { ($0.address, $0.webURL) } ?? []
        settings.remember(view)
        return settings
    }

    private func report(_ found: TargetImport) {
        let lines: [String] = found.ignored.lines.map { "\(server.published): \($0)" }
        findings.report(
            [Finding(.importIncomplete, of: server.published, lines: lines, count: found.ignored.count, names: [findings.member])],
            from: server)
    }

    /// Logs the warnings of a poll, except those in `former`, which have been logged already.
    ///
    /// - Returns: the warnings to pass as `former` next time. If the poll found no targets, they include the old `former`, so that two
    ///   alternating errors are each logged only once.
    private func log(_ found: TargetImport, after former: [String]?) -> [String] {
        var warnings = found.warnings.filter { !found.ignored.lines.contains($0) }
        switch found.result {
        case .failed(let cause): warnings.append("no targets are imported: \(cause)")
        case .listed(let list) where list.targets.isEmpty: warnings.append("no job has targets to import")
        case .listed(let list): if warnings != former { logger.info("\(server.published): lists \(list.countsByModule)") }
        }
        for line in warnings where former?.contains(line) != true { logger.warning("\(server.published): \(line)") }
        if case .listed(let list) = found.result, !list.targets.isEmpty { return warnings }
        return Array((warnings + (former ?? []).filter { !warnings.contains($0) }).prefix(Self.maximumRemembered))
    }
}

extension NodeConfiguration.Prometheus {
    func jobPattern() throws(ConfigurationErrors) -> JobPattern? {
        guard let jobs else { return nil }
        do {
            return try JobPattern(jobs)
        } catch {
            throw ConfigurationErrors(lines: ["--watch.prometheus-job: is not a regular expression: \(error)"])
        }
    }

    /// Reads `--watch.prometheus-config-file`. Blocks on the disk.
    func client() throws(OptionError) -> HTTPClientOptions {
        guard let clientFile else { return HTTPClientOptions() }
        return try HTTPClientOptions(file: clientFile)
    }
}
