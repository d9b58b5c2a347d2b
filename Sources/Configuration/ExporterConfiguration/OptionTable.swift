import Addresses

/// The table of all options. Each has a key, a shape, a default, a parser and a help text. Its flag and variable follow from the key.
///
/// The parsers here validate single values. `NodeConfiguration` checks the rules that involve several options.
public enum OptionTable {
    /// All options, in the order of the help.
    public static let all: [OptionDescription] = Array(groups.joined())

    private static let groups: [[OptionDescription]] = [
        [
            webListenAddress.description, webConfigFile.description, webExternalURL.description, webTelemetryPath.description,
            webMaxRequests.description, webEnableLifecycle.description, webEnableProbe.description, webPublicListenAddress.description,
        ],
        publicLook,
        [
            adminSocket.description,
            clusterName.description, clusterMember.description, clusterListenAddress.description, clusterAdvertiseAddress.description,
            clusterInitialMembers.description, clusterJoin.description, clusterTLSCertificate.description, clusterTLSKey.description,
            clusterTLSCA.description, clusterAllowPlaintext.description, storagePath.description,
            raftHeartbeatInterval.description, raftElectionTimeout.description, raftSnapshotEntries.description, healthInterval.description,
            healthDownAfter.description, healthUpAfter.description, healthResourceMetrics.description,
        ],
        resourceLimits.map(\.option.description),
        [
            watchFile.description, watchProtect.description, watchFollowRedirects.description, watchInterval.description,
            watchURLInterval.description, watchTimeout.description, watchResetConnections.description, watchLatencyMetrics.description,
            watchDetailMetrics.description,
        ],
        warnings.map(\.option.description),
        [
            prometheus.description, prometheusJob.description, prometheusPool.description, prometheusConfigFile.description,
            prometheusInterval.description, probeConfigFile.description, maintenanceFile.description, eventsRetention.description,
            eventsSize.description, eventsResponses.description,
        ],
        alerts, setup,
        [logLevel.description, logFormat.description, debugRecord.description, configFile.description],
    ]

    static let webListenAddress = ConfigurationOption(
        "web.listen-address", "HOST:PORT", .repeatable, default: ":10310",
        help: "Address and port of the metrics and pages. Without a host: all addresses.", parse: HostAndPort.listening)
    static let webConfigFile = ConfigurationOption(
        "web.config.file", "FILE",
        help: "File with TLS and passwords for the web port, in the format of Prometheus's exporters. It is read again when it changes.",
        parse: ValueParsers.path)
    static let webExternalURL = ConfigurationOption(
        "web.external-url", "URL", derived: "from the host and the listen address",
        help: "Address at which people and the other members find this node's pages.", parse: ValueParsers.url)
    static let webTelemetryPath = ConfigurationOption(
        "web.telemetry-path", "PATH", default: "/metrics", help: "Path of the metrics.", parse: ValueParsers.telemetryPath)
    static let webMaxRequests = ConfigurationOption(
        "web.max-requests", "NUMBER", default: "40",
        help: "Number of scrapes in flight at the same time, and also of other requests. Further ones get status 503.",
        parse: ValueParsers.integer(1...10_000))

    static let webEnableLifecycle = ConfigurationOption(
        "web.enable-lifecycle", "", .boolean, default: "false",
        help: "Allows `POST /-/reload`, which reads the configuration again, as SIGHUP does.", parse: ValueParsers.boolean)
    static let webEnableProbe = ConfigurationOption(
        "web.enable-probe", "", .boolean, default: "false",
        help: "Serves `/probe` as blackbox_exporter does. Whoever reaches it can send any module, with its credentials, to any address.",
        parse: ValueParsers.boolean)
    static let webPublicListenAddress: ConfigurationOption<HostAndPort> = ConfigurationOption(
        "web.public-listen-address", "HOST:PORT",
        help: "Address and port of a status page for the public, with the targets that have `quorum_public`. It is off by default.",
        parse: HostAndPort.listening)

    static let adminSocket = ConfigurationOption(
        "admin.socket", "FILE", derived: "admin.sock in the storage path",
        help: "Socket for the commands that change the cluster. Only the user that runs the node can open it.",
        parse: ValueParsers.socketPath)

    static let clusterName = ConfigurationOption(
        "cluster.name", "NAME", default: "default", help: "Name of the cluster. It must be the same on all members.",
        parse: ValueParsers.name)
    static let clusterMember = ConfigurationOption(
        "cluster.member", "NAME", derived: "the host name", help: "Name of this member. The metrics show it in the label `member`.",
        parse: ValueParsers.name)
    static let clusterListenAddress = ConfigurationOption(
        "cluster.listen-address", "HOST:PORT", default: "127.0.0.1:10311", help: "Address and port for connections from the other members.",
        parse: HostAndPort.listening)
    static let clusterAdvertiseAddress = ConfigurationOption(
        "cluster.advertise-address", "HOST:PORT",
        derived: "its address among the initial members, else the listen address, else the host name",
        help: "Address at which the other members connect to this one.", parse: HostAndPort.dialled)
    static let clusterInitialMembers = ConfigurationOption(
        "cluster.initial-members", "NAME=HOST:PORT,…", .list, derived: "this member alone",
        help: "Members that bootstrap the cluster together, 1 to 7. Ignored once this node belongs to a cluster.",
        parse: ValueParsers.initialMember)
    static let clusterJoin = ConfigurationOption(
        "cluster.join", "HOST:PORT,…", .list,
        help: "Members of a running cluster that this node asks to join. Ignored once it belongs to a cluster. When this node is "
            + "also one of the initial members, it asks only if the others have bootstrapped the cluster without it. "
            + "The cluster is then bootstrapped only after all nodes in this list have responded without one.",
        parse: HostAndPort.dialled)
    static let clusterTLSCertificate = ConfigurationOption(
        "cluster.tls-certificate", "FILE",
        help: "File with this member's certificate and any intermediate ones (PEM), for connections between members.",
        parse: ValueParsers.path)
    static let clusterTLSKey = ConfigurationOption(
        "cluster.tls-key", "FILE", help: "File with the private key of that certificate (PEM).", parse: ValueParsers.path)
    static let clusterTLSCA = ConfigurationOption(
        "cluster.tls-authority", "FILE", help: "File with the CA that signed the certificates of all members (PEM).",
        parse: ValueParsers.path)
    static let clusterAllowPlaintext = ConfigurationOption(
        "cluster.allow-plaintext", "", .boolean, default: "false",
        help: "Allows connections between members without TLS beyond this machine. Use it only in a network where you trust "
            + "every machine.", parse: ValueParsers.boolean)

    static let storagePath = ConfigurationOption(
        "storage.path", "DIRECTORY", default: "data/", help: "Directory for this node's data. It is created if it is missing.",
        parse: ValueParsers.path)

    static let raftHeartbeatInterval = ConfigurationOption(
        "raft.heartbeat-interval", "DURATION", default: "100ms", help: "Time between two heartbeats of the leader.",
        parse: ValueParsers.duration(.milliseconds(10), .seconds(10)))
    static let raftElectionTimeout = ConfigurationOption(
        "raft.election-timeout", "DURATION", default: "1s",
        help: "Time without a heartbeat after which the others elect a new leader. It grows on slow links.",
        parse: ValueParsers.duration(.milliseconds(30), .seconds(600)))
    static let raftSnapshotEntries = ConfigurationOption(
        "raft.snapshot-entries", "NUMBER", default: "10000",
        help: "Number of log entries after which a snapshot replaces them. The last fifth of them is kept.",
        parse: ValueParsers.integer(100...1_000_000))

    static let healthInterval = ConfigurationOption(
        "health.interval", "DURATION", default: "1s", help: "Time between two updates of the cluster's view.",
        parse: ValueParsers.duration(.milliseconds(100), .seconds(60)))
    static let healthDownAfter = ConfigurationOption(
        "health.down-after", "DURATION", default: "3s", help: "Time without a response after which a member is down.",
        parse: ValueParsers.duration(.milliseconds(200), .seconds(3_600)))
    static let healthUpAfter = ConfigurationOption(
        "health.up-after", "DURATION", default: "2s", help: "Time that a member which was down must respond before it is up again.",
        parse: ValueParsers.duration(.zero, .seconds(3_600)))
    static let healthResourceMetrics = ConfigurationOption(
        "health.resource-metrics", "", .boolean, default: "true",
        help: "Reports the CPU, memory and filesystems of this machine. Turn it off where node_exporter runs.",
        parse: ValueParsers.boolean)

    static let watchFile = ConfigurationOption(
        "watch.file", "PATTERN", .repeatable,
        help: "File or pattern, such as `racks/*.json`, with the targets to probe, in the format of Prometheus's file_sd_configs. It is "
            + "read again when it changes. `MODULE=PATTERN` gives the files a default module.",
        parse: ValueParsers.path)
    static let watchProtect: ConfigurationOption<Bool> = ConfigurationOption(
        "watch.protect", "", .boolean, default: "true",
        help: "Lets an edit of an outdated `--watch.file` only add targets, until the nodes have equal files.",
        parse: ValueParsers.boolean)
    static let watchFollowRedirects: ConfigurationOption<Bool> = ConfigurationOption(
        "watch.follow-redirects", "", .boolean, default: "true",
        help: "Makes the built-in HTTP probe follow redirects, so that a redirect to a dead page counts as down.",
        parse: ValueParsers.boolean)
    static let watchResetConnections: ConfigurationOption<Bool> = ConfigurationOption(
        "watch.reset-connections", "", .boolean, derived: "only if the connection table or the local ports could run out",
        help: "Ends most successful probes with a TCP reset, so that firewalls forget their connections sooner.",
        parse: ValueParsers.boolean)
    static let watchInterval = ConfigurationOption(
        "watch.interval", "DURATION", default: "5s", help: "Time between two probes of a target.",
        parse: ValueParsers.duration(.milliseconds(200), .seconds(3_600)))
    static let watchURLInterval: ConfigurationOption<Duration> = ConfigurationOption(
        "watch.url-interval", "DURATION", derived: "the interval of other targets",
        help: "Time between two probes of a target that is a URL. It changes no timeout.",
        parse: ValueParsers.duration(.milliseconds(200), .seconds(3_600)))
    static let watchLatencyMetrics = ConfigurationOption(
        "watch.latency-metrics", "", .boolean, default: "true", help: "Exports this node's latest latency for each target.",
        parse: ValueParsers.boolean)
    static let watchDetailMetrics: ConfigurationOption<Bool> = ConfigurationOption(
        "watch.detail-metrics", "", .boolean, default: "false",
        help: "Exports this node's successes, failures, phases and HTTP status for each target.", parse: ValueParsers.boolean)
    static let watchTimeout = ConfigurationOption(
        "watch.timeout", "DURATION", derived: "5s, or half the interval if that is longer",
        help: "How long a built-in probe waits for a response. A connection or a ping has at most a quarter of "
            + "`--watch.interval`, unless the target has the label `__watch_timeout__`.",
        parse: ValueParsers.duration(.milliseconds(10), .seconds(3_600)))

    static let prometheus = ConfigurationOption(
        "watch.prometheus", "URL", .repeatable, help: "Prometheus server whose blackbox_exporter targets are imported.",
        parse: ValueParsers.serverURL(credentialsIn: "--watch.prometheus-config-file"))
    static let prometheusJob = ConfigurationOption(
        "watch.prometheus-job", "REGEX", derived: "all jobs that probe",
        help: "Jobs to import, as a regular expression for the whole name. Targets of jobs that do not scrape `/probe` are probed by TCP.",
        parse: { $0 })
    static let prometheusPool: ConfigurationOption<String> = ConfigurationOption(
        "watch.prometheus-pool", "NAME", .repeatable,
        help: "Scrape pool to fetch, by its exact `job_name`. Without it, the nodes fetch all pools.", parse: { $0 })
    static let prometheusConfigFile = ConfigurationOption(
        "watch.prometheus-config-file", "FILE",
        help: "File with TLS and authentication for those servers, in Prometheus's HTTP client format.", parse: ValueParsers.path)
    static let prometheusInterval = ConfigurationOption(
        "watch.prometheus-interval", "DURATION", default: "30s", help: "Time between two requests for a Prometheus server's targets.",
        parse: ValueParsers.duration(.milliseconds(200), .seconds(3_600)))

    static let probeConfigFile = ConfigurationOption(
        "probe.config-file", "FILE",
        help: "File with probe modules, in the format of blackbox_exporter's blackbox.yml. It is read again when it changes.",
        parse: ValueParsers.path)

    static let maintenanceFile: ConfigurationOption<String> = ConfigurationOption(
        "maintenance.file", "FILE",
        help: "File with recurring maintenance windows, in Alertmanager's `time_intervals` syntax. It is read again when it changes.",
        parse: ValueParsers.path)

    static let logLevel = ConfigurationOption(
        "log.level", "LEVEL", default: "info", help: "Least important messages to log: `debug`, `info`, `warn` or `error`.",
        parse: ValueParsers.logLevel)
    static let logFormat = ConfigurationOption(
        "log.format", "FORMAT", default: "logfmt", help: "Format of the log: `logfmt` or `json`.",
        parse: ValueParsers.choice(NodeConfiguration.Log.Format.self))
    static let debugRecord = ConfigurationOption(
        "debug.record", "FILE",
        help: "Records everything that consensus receives, so that it can be replayed. The recording of the previous process is "
            + "kept as FILE.previous.",
        parse: ValueParsers.path)
    static let configFile = ConfigurationOption(
        "config.file", "FILE", .notInFile, help: "YAML file with these options. Flags and variables take precedence.",
        parse: ValueParsers.path)
}
