import ClusterHealth
import Diagnostics
import DocumentFiles
import Findings
import Glibc

extension NodeConfiguration {
    /// The security options, each with the consequence of leaving it unset. A node does not start if one of them seems to be unset by
    /// accident: by an empty value, or by a misspelt variable.
    private static let protections = [
        (OptionTable.webConfigFile.description, "the web port has neither TLS nor a password"),
        (OptionTable.webListenAddress.description, "the web port listens on its default address"),
        (OptionTable.clusterTLSCertificate.description, "connections between members have no TLS"),
    ]

    /// Reads the configuration of `serve`. Flags override the environment, which overrides the file, which overrides the defaults.
    ///
    /// - Parameters:
    ///   - arguments: the command's arguments, without the program's name and without `serve`.
    ///   - environment: all environment variables. Unknown and empty ones set nothing.
    ///   - files: the file system.
    ///   - hostName: the default of `--cluster.member`.
    /// - Throws: all errors at once; the process should print their lines and exit with `ConfigurationErrors.exitStatus`.
    public static func load(
        arguments: [String], environment: [String: String], files: ConfigurationFiles = .system, hostName: String = HostName.current()
    ) throws(ConfigurationErrors) -> NodeConfiguration {
        var reader = gather(arguments, environment, files)
        return try NodeConfiguration(&reader, files: files, hostName: hostName)
    }

    /// Loads a node's configuration on a machine other than the node, so the node's certificates, store and host name are not checked.
    ///
    /// - Returns: nil unless the store is known to be absent, because a machine with the store is the node itself.
    public static func loadElsewhere(arguments: [String], environment: [String: String]) throws(ConfigurationErrors) -> NodeConfiguration? {
        var all: SettingsReader = gather(arguments, environment, .system)
        if let storage = all.value(of: OptionTable.storagePath), !isAbsent(storage.value + "/quorum.sqlite") { return nil }
        var portable: SettingsReader = all.without(["web.config.file", "web.public-logo", "storage.", "admin.", "debug."])
        let files: ConfigurationFiles = ConfigurationFiles(read: { _ in Array("unread".utf8) }, folderProblem: { _ in nil })
        // Assume the first initial member's name as the host name, because nodes that share one file take their member names from their
        // host names.
        let hostName: String = all.values(of: OptionTable.clusterInitialMembers)?.first?.value.name ?? "node"
        return try NodeConfiguration(&portable, files: files, hostName: hostName)
    }

    /// The values of `--watch.file`, also when other settings have errors. Takes the same parameters as `load`.
    public static func watchFiles(
        arguments: [String], environment: [String: String], files: ConfigurationFiles = .system
    ) -> [String] {
        var reader = gather(arguments, environment, files)
        return Watch.readFiles(&reader)
    }

    /// The value of `--probe.config-file`, also when other settings have errors.
    public static func moduleFile(arguments: [String], environment: [String: String], files: ConfigurationFiles = .system) -> String? {
        var reader = gather(arguments, environment, files)
        return reader.value(of: OptionTable.probeConfigFile)?.value
    }

    /// The value of `--watch.follow-redirects`, also when other settings have errors.
    public static func followsRedirects(arguments: [String], environment: [String: String]) -> Bool {
        var reader: SettingsReader = gather(arguments, environment, .system)
        return reader.value(of: OptionTable.watchFollowRedirects)?.value ?? true
    }

    /// The keys of the options whose given values differ from those of another configuration, in the order of the help.
    public func differences(from other: NodeConfiguration) -> [String] {
        OptionTable.all.map(\.key).filter { given[$0] != other.given[$0] }
    }

    /// Whether the file is known not to exist. Returns false for a file that this process merely cannot look at, such as one in the
    /// directory of the service's user.
    private static func isAbsent(_ path: String) -> Bool {
        guard unsafe access(path, F_OK) != 0 else { return false }
        let error: Int32 = errno
        return error == ENOENT || error == ENOTDIR
    }

    private static func gather(_ arguments: [String], _ environment: [String: String], _ files: ConfigurationFiles) -> SettingsReader {
        let commandLine = CommandLineSource(arguments, options: OptionTable.all, files: files)
        let outer = EnvironmentSource.settings(environment, options: OptionTable.all).merging(commandLine.settings) { $1 }
        var reader = SettingsReader(settings: outer, errors: commandLine.errors.map { Remark(.finding, $0) })
        var misspelt: [MisspeltVariable] = MisspeltVariable.all(in: environment, options: OptionTable.all)
        var file: YAMLSource?
        if let path = reader.value(of: OptionTable.configFile) {
            do throws(FileProblem) {
                let bytes: [UInt8] = try files.read(path.value)
                let source = YAMLSource(path: path.value, bytes: bytes, options: OptionTable.all)
                let settings = source.settings.merging(outer) { $1 }
                reader = SettingsReader(settings: settings, errors: reader.errors + source.errors)
                reader.missingFiles = MissingFiles.remarks(in: settings)
                file = source
            } catch {
                reader.note(path.place, path.value, error.text, allowed: "a readable YAML file")
            }
        }
        for (option, consequence) in protections where reader.texts[option.key] == nil {
            if let error = file?.error(ifEmpty: [option.key], so: consequence) { reader.note(error) }
            if environment[option.variable] == "" {
                reader.note("the variable \(option.variable) is empty, so \(consequence); give it a value, or remove the variable")
            }
            for variable in misspelt where variable.meant == option.variable { reader.note(variable.error(so: consequence)) }
            misspelt.removeAll { $0.meant == option.variable }
        }
        reader.misspeltVariables = misspelt.map(\.warning)
        return reader
    }

    /// Validates each value, first by itself and then against the other options.
    private init(
        _ reader: inout SettingsReader, files: ConfigurationFiles, hostName: String
    ) throws(ConfigurationErrors) {
        let cluster = Cluster.read(&reader, files: files, hostName: hostName)
        let web = Web.read(&reader, files: files, cluster: cluster, hostName: hostName)
        let storagePath = Self.readStoragePath(&reader, files)
        let socketPath = storagePath.flatMap { Self.readSocketPath(&reader, files, storagePath: $0) }
        let raft = Raft.read(&reader)
        let health = Health.read(&reader, raft: raft)
        let watch = Watch.read(&reader)
        let prometheus = Prometheus.read(&reader)
        let alerts: Alerts? = Alerts.read(&reader)
        setup = Setup.read(&reader)
        moduleFile = reader.value(of: OptionTable.probeConfigFile)?.value
        maintenanceFile = reader.value(of: OptionTable.maintenanceFile)?.value
        events = Events.read(&reader)
        let log = Log.read(&reader)
        let recordingPath = storagePath.flatMap { Self.readRecordingPath(&reader, files, storagePath: $0) }
        guard reader.errors.isEmpty, let web, let cluster, let storagePath, let socketPath, let raft, let health, let watch, let log,
            let prometheus, let alerts
        else {
            let errors: [Remark] = reader.errors.isEmpty ? [Remark(.finding, "the configuration is incomplete")] : reader.errors
            throw ConfigurationErrors(errors + reader.missingFiles + reader.misspeltVariables)
        }
        self.web = web
        self.cluster = cluster
        self.storagePath = storagePath
        adminSocketPath = socketPath
        self.raft = raft
        self.health = health
        self.watch = watch
        self.prometheus = prometheus
        self.alerts = alerts
        self.log = log
        self.recordingPath = recordingPath
        missingFiles = reader.missingFiles.map(\.description)
        remarks = reader.warnings + reader.missingFiles + reader.misspeltVariables
        given = reader.texts
        let webKeys: [WebFile.PEM?] = [web.file?.tls?.certificate, web.file?.tls?.key, web.file?.tls?.clientCA]
        let named: [String] = OptionTable.all.filter { $0.placeholder == "FILE" }.flatMap { reader.texts[$0.key] ?? [] }
        inputFiles = named + webKeys.compactMap { $0?.file }
    }

    private static func readStoragePath(_ reader: inout SettingsReader, _ files: ConfigurationFiles) -> String? {
        guard let path = reader.value(of: OptionTable.storagePath) else { return nil }
        if let problem = files.folderProblem(path.value) {
            reader.note(path.place, path.value, problem, allowed: "a directory that can be written or created")
        }
        return path.value
    }

    private static func readSocketPath(_ reader: inout SettingsReader, _ files: ConfigurationFiles, storagePath: String) -> String? {
        guard let path = reader.value(of: OptionTable.adminSocket, orElse: adminSocketPath(inStorage: storagePath)) else { return nil }
        if !isInside(storagePath, path.value), let problem = files.fileProblem(path.value, .socket) {
            reader.note(path.place, path.value, problem, allowed: "a path in a directory that can be written")
        }
        return path.value
    }

    private static func readRecordingPath(_ reader: inout SettingsReader, _ files: ConfigurationFiles, storagePath: String) -> String? {
        guard let path = reader.value(of: OptionTable.debugRecord) else { return nil }
        // Check the `.previous` path too, because the previous recording is moved there.
        let problem = [path.value, path.value + ".previous"].lazy.compactMap { files.fileProblem($0, .regular) }.first
        if !isInside(storagePath, path.value), let problem {
            reader.note(path.place, path.value, problem, allowed: "a file in a directory that can be written")
        }
        return path.value
    }

    /// Whether a file is directly in the storage path, which the node creates at startup if it is missing.
    private static func isInside(_ storagePath: String, _ file: String) -> Bool {
        func names(_ path: String) -> [Substring] { path.split(separator: "/").filter { $0 != "." } }
        return file.hasPrefix("/") == storagePath.hasPrefix("/") && names(file).dropLast() == names(storagePath)[...]
    }
}

extension NodeConfiguration.Raft {
    /// The minimum number of heartbeats per election timeout, so that two can be lost without causing an election.
    static let minimumHeartbeatsPerTimeout = 3

    static func read(_ reader: inout SettingsReader) -> NodeConfiguration.Raft? {
        let heartbeat = reader.value(of: OptionTable.raftHeartbeatInterval)
        let timeout = reader.value(of: OptionTable.raftElectionTimeout)
        let snapshotEntries = reader.value(of: OptionTable.raftSnapshotEntries)
        guard let heartbeat, let timeout, let snapshotEntries else { return nil }
        let least = heartbeat.value * minimumHeartbeatsPerTimeout
        if timeout.value < least {
            reader.note(
                timeout.place, DurationText.format(timeout.value), "is too short",
                allowed: "at least \(DurationText.format(least)), three times \(OptionTable.raftHeartbeatInterval.description.key)")
        }
        return NodeConfiguration.Raft(
            heartbeatInterval: heartbeat.value, electionTimeout: timeout.value, snapshotEntries: snapshotEntries.value)
    }
}

extension NodeConfiguration.Health {
    static func read(_ reader: inout SettingsReader, raft: NodeConfiguration.Raft?) -> NodeConfiguration.Health? {
        let interval = reader.value(of: OptionTable.healthInterval)
        let downAfter = reader.value(of: OptionTable.healthDownAfter)
        let upAfter = reader.value(of: OptionTable.healthUpAfter)
        let reportsResources = reader.value(of: OptionTable.healthResourceMetrics)
        let limits: ResourceLimits = ResourceLimits.read(&reader)
        guard let interval, let downAfter, let upAfter, let reportsResources else { return nil }
        if let raft { check(downAfter, interval.value, raft, &reader) }
        return NodeConfiguration.Health(
            interval: interval.value, downAfter: downAfter.value, upAfter: upAfter.value, reportsResources: reportsResources.value,
            limits: limits)
    }

    /// Checks that `--health.down-after` outlasts a leader change. An election takes up to two timeouts, and the new leader's first round
    /// may wait one interval. Until then, the view must not count as stale, nor the new leader as timed out.
    private static func check(
        _ downAfter: Located<Duration>, _ interval: Duration, _ raft: NodeConfiguration.Raft, _ reader: inout SettingsReader
    ) {
        let least = raft.electionTimeout * 2 + interval
        guard downAfter.value < least else { return }
        reader.note(
            downAfter.place, DurationText.format(downAfter.value), "is too short",
            allowed: "at least \(DurationText.format(least)), twice \(OptionTable.raftElectionTimeout.description.key) and "
                + OptionTable.healthInterval.description.key)
    }
}

extension NodeConfiguration.Watch {
    static func read(_ reader: inout SettingsReader) -> NodeConfiguration.Watch? {
        let files = readFiles(&reader)
        let timeout = reader.value(of: OptionTable.watchTimeout)
        let exportsLatency = reader.value(of: OptionTable.watchLatencyMetrics)?.value ?? true
        let exportsDetails: Bool = reader.value(of: OptionTable.watchDetailMetrics)?.value ?? false
        let thresholds: WarningThresholds = WarningThresholds.read(&reader)
        let protectsList: Bool = reader.value(of: OptionTable.watchProtect)?.value ?? true
        let followsRedirects: Bool = reader.value(of: OptionTable.watchFollowRedirects)?.value ?? true
        let urlInterval: Duration? = reader.value(of: OptionTable.watchURLInterval)?.value
        let resetsConnections: Bool? = reader.value(of: OptionTable.watchResetConnections)?.value
        guard let interval = reader.value(of: OptionTable.watchInterval) else { return nil }
        return NodeConfiguration.Watch(
            files: files, interval: interval.value, timeout: timeout?.value, exportsLatency: exportsLatency, exportsDetails: exportsDetails,
            thresholds: thresholds, protectsList: protectsList, followsRedirects: followsRedirects, urlInterval: urlInterval,
            resetsConnections: resetsConnections)
    }

    static func readFiles(_ reader: inout SettingsReader) -> [String] {
        var paths: [String] = []
        for file in reader.values(of: OptionTable.watchFile) ?? [] where !paths.contains(file.value) { paths.append(file.value) }
        return paths
    }
}

extension NodeConfiguration.Log {
    static func read(_ reader: inout SettingsReader) -> NodeConfiguration.Log? {
        let level = reader.value(of: OptionTable.logLevel)
        let format = reader.value(of: OptionTable.logFormat)
        guard let level, let format else { return nil }
        return NodeConfiguration.Log(level: level.value, format: format.value)
    }
}
