import Addresses
import EventLoops
public import ExporterConfiguration
import FoundationEssentials
import Glibc
import Lifecycle
import Logging

/// Puts a node together and runs it.
public enum Exporter {
    /// Runs a node until SIGTERM or SIGINT, or until it fails. Once the log is set up, every failure is logged instead of thrown.
    ///
    /// - Parameter read: reads the configuration; called again at each reload.
    /// - Returns: the exit status of the process.
    /// - Throws: the errors that keep the node from starting before the log is set up.
    public static func run(
        _ read: @escaping @Sendable () throws(ConfigurationErrors) -> NodeConfiguration
    ) async throws(ConfigurationErrors) -> Int32 {
        try checkSystem()
        let startedAt = SystemClock.wall()
        let configuration = try read()
        let log = NodeLog(configuration.log)
        let logger = log.makeLogger()
        // Keep the trap until this function returns, because without it SIGHUP terminates the process.
        let hangUps = await SignalTrap([SIGHUP])
        announceStart(configuration, logger)
        if let warning = descriptorWarning { logger.warning("\(warning)") }
        var exitStatus: Int32 = 0
        do {
            let reloader = Reloader(running: configuration, read: read, log: log, startedAt: startedAt)
            let node = try await assemble(
                configuration, executor: try consensusLoop.get(), log: log, reload: ReloadService(reloader: reloader, hangUps: hangUps))
            try await node.run()
            logger.info("stopped")
        } catch {
            let failure = ReportedFailure(error, logger)
            let mayPass = ServiceManager.isPresent && failure.cause is ConfigurationErrors && lacksAnAddress(configuration)
            exitStatus = mayPass ? ServiceManager.retryExitStatus : failure.exitStatus
        }
        // Flush the log, because its last lines say why the process exits.
        log.output.flush(within: logTimeout)
        withExtendedLifetime(hangUps) {}
        return exitStatus
    }

    /// The event loop of the driver and the transport. No web port runs on it, so no client delays a heartbeat.
    static let consensusLoop: Result<LoopExecutor, any Error> = Result { try LoopExecutor(name: "consensus") }

    /// How long an exiting process waits for a slow reader of its log.
    private static let logTimeout = Duration.seconds(1)

    private static func announceStart(_ configuration: NodeConfiguration, _ logger: Logger) {
        let cluster = configuration.cluster
        // A relative path would hide that the node was started in another directory than before.
        let path: String = configuration.storagePath
        let storage: String = path.hasPrefix("/") ? path : FileManager.default.currentDirectoryPath + "/" + path
        logger.info(
            "quorum-exporter \(BuildInfo.version) starts",
            metadata: [
                "cluster": "\(cluster.name)", "member": "\(cluster.member)", "storage": "\(storage)",
                "cluster_tls": cluster.tls == nil ? "off" : "on",
            ])
    }

    /// Checks the configuration, starts the `NodeCore`, and returns the node's services, ready to run.
    ///
    /// - Parameter signals: the signals that shut the node down cleanly.
    static func assemble(
        _ configuration: NodeConfiguration, executor: LoopExecutor, log: NodeLog, reload: ReloadService,
        signals: [Int32] = [SIGTERM, SIGINT], stopLimit: Duration = maximumStop
    ) async throws -> ServiceGroup {
        let logger = log.makeLogger()
        try checkAtStart(configuration)
        let core = try NodeCore(configuration, executor: executor, logger: logger)
        do {
            // Before the node contacts the others. Otherwise each start that fails on a port would show it as up for a moment.
            try await NodePorts.check(configuration)
            try await core.start()
            let parts = try NodeParts(configuration, core: core, log: log, reloader: reload.reloader)
            announceWarnings(configuration, logger)
            let services = try parts.services(ports: NodePorts(parts), files: try NodeFiles(parts), reload: reload)
            return ServiceGroup(
                services: services.map { ReportingService(service: $0, logger: logger) }, signals: signals, stopLimit: stopLimit)
        } catch {
            try await core.abandon()
            throw error
        }
    }

    private static func announceWarnings(_ configuration: NodeConfiguration, _ logger: Logger) {
        for line in configuration.warnings { logger.warning("\(line)") }
        // A `--web.config.file` with neither users nor TLS leaves the port as open as no file does.
        let isOpen = configuration.web.file.map { $0.users.isEmpty && $0.tls == nil } ?? true
        if isOpen, !configuration.web.listenAddresses.allSatisfy(\.isLoopback) {
            logger.info("the web port has no password: anyone who reaches it can read it. --web.config.file turns on TLS and passwords")
        }
        if let warning = configuration.web.certificateWarning { logger.warning("\(warning)") }
    }

    /// The timeout for a shutdown. The leadership handover and the last requests together take less, so only a hung service is cut off.
    private static let maximumStop = Duration.seconds(15)
}
