/// The watched servers as a whole, and their certificates. Their states are in `MemberMetrics`.
enum TargetMetrics {
    static let count = DefinitionScope.view.gauge("quorum_targets", "state", help: "Targets in each state")
    static let blind = DefinitionScope.view.gauge(
        "quorum_targets_blind", help: "Whether too few places can judge targets, so that the states of all of them are unknown")
    static let listInfo = DefinitionScope.view.info(
        "quorum_target_list_info", "digest", "source", "by",
        help: "A constant 1 labelled by the list of targets in force, the node that it came from, and whether by file or by hand")
    static let listTimestamp = DefinitionScope.view.gauge(
        "quorum_target_list_timestamp_seconds", unit: "seconds", help: "When the list of targets came into force")
    static let certificateExpiry = DefinitionScope.view.gauge(
        "quorum_member_certificate_expiry_timestamp_seconds", "member", targets: "role", unit: "seconds",
        help: "When the certificate of a target ends; only for targets that are probed by HTTPS")
    static let incident = DefinitionScope.view.gauge(
        "quorum_target_incident_timestamp_seconds", "member", targets: "role", unit: "seconds",
        help: "When the incident began in which the target went down; absent while it is not down")
    static let labels = DefinitionScope.view.gauge(
        "quorum_target_labels_checksum", "member", targets: "role",
        help: "Checksum of the target's labels, each repeated as label_NAME; only for targets that are down, flapping or probed by HTTPS")

    static let all = [count, blind, listInfo, listTimestamp, certificateExpiry, incident, labels]
}

/// A node's own probes of targets.
enum TargetProbeMetrics {
    static let placeFit = DefinitionScope.node.gauge(
        "quorum_place_fit",
        help: "Whether this node can judge targets: it has probed each one, keeps its deadlines and reaches enough of them")
    static let listDiffers = DefinitionScope.node.gauge(
        "quorum_target_list_differs", help: "Whether this node's own list of targets differs from the list in force, or has a mistake")
    static let listRefused = DefinitionScope.node.gauge(
        "quorum_target_list_refused", help: "Whether this node's own target list is refused because of an error")
    static let probes = DefinitionScope.node.counter(
        "quorum_target_probes_total", "result", help: "Probes of targets by this node, by result")
    static let late = DefinitionScope.node.counter(
        "quorum_target_probes_late_total", help: "Probes of targets that this node began too late")
    static let duration = DefinitionScope.node.seconds(
        "quorum_target_probe_duration_seconds", help: "Time from the start of a probe of a target to its result")

    static let all = [placeFit, listDiffers, listRefused, probes, late, duration]
}
