import Exposition

/// The state of a node's prober, including problems such as a refused module file, failing DNS lookups or overload.
public struct ProberHealthFacts: Equatable, Sendable {
    public var isModuleFileRefused: Bool?
    public var modulesDiffer: Bool?
    /// Whether the maintenance file is refused because of an error; nil without such a file.
    public var isMaintenanceFileRefused: Bool?
    public var maintenanceFilesDiffer: Bool?
    /// Whether DNS lookups of targets fail; nil while nothing is probed.
    public var isResolverFailing: Bool?
    public var overloaded: UInt64?
    /// The bytes of this node's probes, by direction. Empty while nothing is probed.
    public var probeBytes: [NodeFacts.LabelledCount] = []
    /// Whether the node serves `/probe`, as a replacement for blackbox_exporter.
    public var servesProbeRoute: Bool = false

    public init(isModuleFileRefused: Bool? = nil, modulesDiffer: Bool? = nil, isResolverFailing: Bool? = nil, overloaded: UInt64? = nil) {
        self.isModuleFileRefused = isModuleFileRefused
        self.modulesDiffer = modulesDiffer
        self.isResolverFailing = isResolverFailing
        self.overloaded = overloaded
    }
}

extension Catalog {
    static let proberHealth: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_module_file_refused", help: "Whether this node's module file is refused because of an error",
            .value { $0.proberHealth.isModuleFileRefused }),
        .gauge(
            "blackbox_exporter_config_last_reload_successful",
            help: "Whether this node's module file is accepted; only with --web.enable-probe",
            .value { $0.proberHealth.servesProbeRoute ? $0.proberHealth.isModuleFileRefused.map { !$0 } : nil }),
        .gauge(
            "quorum_modules_differ", help: "Whether a voter that is up has other probe modules than this node",
            .value { $0.proberHealth.modulesDiffer }),
        .gauge(
            "quorum_maintenance_file_refused", help: "Whether this node's maintenance file is refused; only with --maintenance.file",
            .value { $0.proberHealth.isMaintenanceFileRefused }),
        .gauge(
            "quorum_maintenance_files_differ",
            help: "Whether a voter that is up has other maintenance windows than this node; only with --maintenance.file",
            .value { $0.proberHealth.maintenanceFilesDiffer }),
        .gauge(
            "quorum_resolver_failing", help: "Whether this node's DNS lookups of targets fail",
            .value { $0.proberHealth.isResolverFailing }),
        .counter(
            "quorum_target_probes_overloaded_total", help: "Probes of targets that had no result because this node was overloaded",
            .value { $0.proberHealth.overloaded }),
        .counter(
            "quorum_target_probe_bytes_total", help: "Bytes of this node's probes, by direction; with TLS, without packet headers",
            .sums(by: "direction") { $0.proberHealth.probeBytes }),
    ]
}
