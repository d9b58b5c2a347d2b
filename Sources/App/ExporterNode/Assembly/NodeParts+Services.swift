import ExporterConfiguration
import HostCollectors
import Lifecycle
import MetricsServer

extension NodeParts {
    /// Returns the node's services in the order in which they start. They stop in reverse order. Services that are not configured are left
    /// out.
    func services(ports: NodePorts, files: NodeFiles, reload: ReloadService) throws -> [any Service] {
        let driver = core.driver
        var all: [(any Service)?] = [
            DivergenceService(driver: driver, store: core.store, storagePath: configuration.storagePath, logger: logger),
            DriverService(driver: driver, store: core.store, recorder: core.recorder),
            // The recorder stops right before the driver, so the record has the last events of all other services.
            record,
            TransportService(transport: core.transport),
            // The history stops after the probes, so it has their last results.
            responseRecorder,
            WatcherService(watcher: core.watcher),
            WaitingService(driver: driver, logger: logger),
            driver.events.map { LostStoreService(driver: driver, inbox: $0) },
            sampling(),
            MemoryService(),
            try ports.webServer(),
            try ports.adminServer(),
            reload,
            setup,
            answers,
            files.targets,
            files.modules,
            files.maintenance,
            MountWatch(configuration, modules: core.modules, findings: findings),
            configuration.watch.resetsConnections == nil ? ConnectionTableWatch(watcher: core.watcher, findings: findings) : nil,
            configuration.watch.resetsConnections == nil ? LocalPortWatch(watcher: core.watcher, findings: findings, logger: logger) : nil,
            WindowService(file: windows, driver: driver, findings: findings),
            AuditService(
                driver: driver, modules: core.modules, windows: windows, watcher: core.watcher, thresholds: thresholds, findings: findings),
        ]
        all += try imports()
        all += [
            files.memberCertificates,
            files.webSecurity,
            ports.probeRoute,
            ports.publicLatency,
            try ports.publicServer(),
            alerts,
            silences,
            // The handover service stops first, so leadership moves while everything else still responds.
            HandoverService(driver: driver, isStopping: facts.isStopping, logger: logger),
        ]
        return all.compactMap { $0 }
    }

    private func sampling() -> SamplingService {
        SamplingService(
            driver: core.driver, runner: ProbeRunner(folder: configuration.storagePath), board: facts.probes,
            storage: StorageWatch(core.store, logger: logger), interval: configuration.health.interval,
            measuresResources: configuration.health.reportsResources, modules: core.modules, windows: windows, deliveries: alerts?.board,
            setup: setup, inspection: webRoutes.inspection, limits: configuration.health.limits)
    }

    /// One service for each value of `--watch.prometheus`.
    private func imports() throws -> [any Service] {
        let pools = PoolBoard()
        return try configuration.prometheus.servers.map {
            try PrometheusService(
                server: $0, options: configuration.prometheus, driver: core.driver, modules: core.modules, findings: findings, pools: pools,
                logger: logger)
        }
    }
}
