import ClusterHealth
import Exposition
import RaftCore

extension Catalog {
    /// The metrics about the cluster that every node exports, with or without a leader.
    static let cluster: [Metric<NodeFacts>] = [
        .info(
            "quorum_node_info", help: "A constant 1 labelled by this node's own name: joins instance and member",
            .constant("member") { [$0.member] }),
        .gauge(
            "quorum_node_ready", help: "Whether this node has caught up with the cluster and is not stopping, as /-/ready reports",
            .value { $0.isReady }),
        .info(
            "quorum_cluster_info", help: "A constant 1 labelled by the cluster's name and its random ID",
            .constant("name", "id") { node in node.membership.map { [node.clusterName, $0.clusterID.description] } }),
        .info(
            "quorum_member_info", help: "A constant 1 for each member in this node's applied membership; also exported without a leader",
            .by("member", "address", "role") { $0.sortedMembers.map { ([$0.name, $0.address, $0.role.label], true) } }),
        .gauge(
            "quorum_round_timestamp_seconds",
            help: "Wall time of the last health round that this node has applied, by the clocks of most voters",
            .value { $0.roundTime }),
        .gauge(
            "quorum_view_serving", help: "Whether this scrape includes the view, which requires a successful leadership check (ReadIndex)",
            .value { $0.servesView }),
        .gauge(
            "quorum_replica_diverged_timestamp_seconds",
            help: "When this node's replica last stopped because it diverged from the cluster; absent if it never did",
            .value { $0.divergedTime }),
        .counter(
            "quorum_view_proof_failures_total",
            help: "Failed leadership checks (ReadIndex), by reason; a node that follows a leader counts none",
            .sums(by: "reason") { $0.leadershipCheckFailures }),
        .histogram(
            "quorum_view_proof_duration_seconds", help: "Latency of leadership checks (ReadIndex), including failed ones",
            { $0.leadershipCheckDuration }),
    ]

    /// The connections between members.
    static let transport: [Metric<NodeFacts>] = [
        .gauge("quorum_link_up", help: "Whether this node has a connection with the peer, which may be frozen", .perPeer { $0.isUp }),
        .gauge("quorum_link_rtt_seconds", help: "Latest round-trip time between this node and the peer", .perPeer { $0.roundTrip }),
        .counter("quorum_transport_sent_bytes_total", help: "Bytes sent to the peer", .perPeer { $0.sentBytes }),
        .counter("quorum_transport_received_bytes_total", help: "Bytes received from the peer", .perPeer { $0.receivedBytes }),
        .counter(
            "quorum_transport_dropped_messages_total", help: "Messages for the peer that a full queue dropped",
            .perPeer { $0.droppedMessages }),
        .counter(
            "quorum_transport_rejected_connections_total", help: "Connections from other members that were rejected, by reason",
            .sums(by: "reason") { $0.rejectedConnections }),
    ]

    /// The metrics about the local collectors and this node's observer.
    static let host: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_probe_success", help: "Whether the last run of a local collector succeeded; describes this machine, not a target",
            .by("probe") { $0.probes.unique(by: \.name).map { ([$0.name], $0.success) } }),
        .gauge(
            "quorum_probe_duration_seconds",
            help: "How long the last run of a local collector took, or has been hanging; describes this machine, not a target",
            .by("probe") { $0.probes.unique(by: \.name).map { ([$0.name], $0.duration) } }),
        .gauge(
            "quorum_observer_patience_ratio",
            help: "Factor from 1 to 2 by which this observer extends its timeouts because it missed its own deadlines",
            .value { $0.observerTimeoutFactorThousandths.map { MetricValue.decimal(Int64($0), places: 3) } }),
    ]

    /// A node's own probes of targets.
    static let prober: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_place_fit",
            help: "Whether this prober is ready: it has probed every target, meets its deadlines and reaches enough targets",
            .value { $0.targetProbes?.isFit }),
        .gauge(
            "quorum_target_list_differs", help: "Whether this node's own target list differs from the active list or has an error",
            .value { $0.targetListDiffers }),
        .gauge(
            "quorum_target_source_stale", help: "Whether the cluster gets no usable target list from this Prometheus server",
            .by("source") { $0.targetSources.map { ([$0.name], $0.isStale) } }),
        .gauge(
            "quorum_target_source_targets",
            help: "Targets of this Prometheus server by state: listed, missing (soon removed) or skipped (too many, or name taken)",
            .by("source", "state") { $0.targetSources.flatMap(\.counts) }),
        .gauge(
            "quorum_target_list_refused", help: "Whether this node's own target list is refused because of an error",
            .value { $0.targetListRefused }),
        .gauge(
            "quorum_target_list_held", help: "Whether --watch.protect holds back this node's target list because it is a stale copy",
            .value { $0.targetListHeld }),
        .gauge(
            "quorum_target_latency_seconds", help: "Duration of this node's latest probe of the target; absent when it failed or is stale",
            Series(labels: ["member"]) { $0.targetLatencies.map(\.sample) }),
        .counter(
            "quorum_target_probes_total", help: "Probes of targets by this node, by result",
            .sums(by: "result") { $0.targetProbes?.results ?? [] }),
        .counter(
            "quorum_target_probes_late_total", help: "Probes of targets that this node started late", .value { $0.targetProbes?.late }),
        .histogram(
            "quorum_target_probe_duration_seconds", help: "Latency of this node's probes of targets, from start to result",
            { $0.targetProbes?.duration }),
    ]

    /// The program itself: its build, its process, its web side and its configuration.
    static let program: [Metric<NodeFacts>] = [
        .info(
            "quorum_build_info", help: "A constant 1 labelled by this program's version, its commit if known, and the compiler's version",
            .constant("version", "revision", "swift_version") { facts in
                let parts = facts.version.split(separator: "+", maxSplits: 1).map(String.init)
                return [parts.first ?? "", parts.dropFirst().joined(), facts.swiftVersion]
            }),
        .info(
            "quorum_web_info", help: "A constant 1 labelled by the external URL of this node's web pages",
            .constant("url") { $0.webURL.map { [$0] } }),
        .counter("process_cpu_seconds_total", help: "Total user and system CPU time spent in seconds", .value { $0.process.cpuTime }),
        .gauge("process_resident_memory_bytes", help: "Resident memory size in bytes", .value { $0.process.residentBytes }),
        .gauge("process_virtual_memory_bytes", help: "Virtual memory size in bytes", .value { $0.process.virtualBytes }),
        .gauge("process_open_fds", help: "Number of open file descriptors", .value { $0.process.openFileDescriptors }),
        .gauge("process_max_fds", help: "Maximum number of open file descriptors", .value { $0.process.maximumFileDescriptors }),
        .gauge(
            "process_start_time_seconds", help: "Start time of the process since unix epoch in seconds", .value { $0.process.startTime }),
        .gauge("process_threads", help: "Number of operating system threads in the process", .value { $0.process.threads }),
        .counter(
            "quorum_http_requests_total", help: "HTTP requests served, by route and status code",
            .by("handler", "code") { $0.httpSums.map { ([$0.handler, String($0.code)], $0.count) } }),
        .counter(
            "quorum_log_dropped_lines_total", help: "Log lines dropped because the output failed or was too slow",
            .value { $0.droppedLogLines }),
        .gauge(
            "quorum_config_last_reload_successful", help: "Whether the last configuration reload succeeded",
            .value { $0.configReload?.successful }),
        .gauge(
            "quorum_config_last_reload_timestamp_seconds", help: "When the configuration was last loaded successfully",
            .value { $0.configReload?.lastSuccess }),
        .gauge(
            "quorum_tls_certificate_expiry_timestamp_seconds",
            help: "When this node's TLS certificate for cluster traffic expires; absent without TLS", .value { $0.certificateExpiry }),
        .gauge(
            "quorum_web_certificate_expiry_timestamp_seconds",
            help: "When the TLS certificate of this node's web port expires; absent without HTTPS", .value { $0.webCertificateExpiry }),
        .gauge(
            "quorum_tls_certificate_warning_timestamp_seconds",
            help: "When this node begins to warn of its certificate for cluster traffic; absent without TLS",
            .value { $0.certificateWarningTime }),
        .gauge(
            "quorum_web_certificate_warning_timestamp_seconds",
            help: "When this node begins to warn of the certificate of its web port; absent without HTTPS",
            .value { $0.webCertificateWarningTime }),
    ]
}

extension Series<NodeFacts> {
    fileprivate static func perPeer(_ read: @escaping @Sendable (NodeFacts.LinkFacts) -> (some SampleValue)?) -> Series {
        .by("peer") { node in node.sortedMembers.map { ([$0.name], node.links[$0.id].flatMap(read)) } }
    }

    /// Makes one series for each label value, with the sum of its counts. The series are in the order in which the values first appear.
    static func sums(by label: String, _ read: @escaping @Sendable (NodeFacts) -> [NodeFacts.LabelledCount]) -> Series {
        Series(labels: [label]) { node in
            let counts = read(node)
            return counts.unique(by: \.label).map { first in
                let sum: UInt64 = counts.reduce(0) { $1.label == first.label ? $0 &+ $1.count : $0 }
                return Sample(Labels((label, first.label)), .unsigned(sum))
            }
        }
    }
}

extension NodeFacts {
    fileprivate var sortedMembers: [Membership.Member] { membership?.members.sorted { $0.name < $1.name } ?? [] }

    /// One count for each route and status, sorted.
    fileprivate var httpSums: [HTTPRequestCount] {
        var sums: [HTTPRequestCount] = []
        for count in httpRequests.sorted(by: { ($0.handler, $0.code) < ($1.handler, $1.code) }) {
            if let last = sums.last, last.handler == count.handler, last.code == count.code {
                sums[sums.count - 1].count &+= count.count
            } else {
                sums.append(count)
            }
        }
        return sums
    }
}
