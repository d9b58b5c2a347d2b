import ClusterHealth
import Exposition
import RaftCore

extension Catalog {
    /// The cluster as every node knows it, with or without a leader.
    static let cluster: [Metric<NodeFacts>] = [
        .info(
            "quorum_node_info", help: "A constant 1 labelled by this node's own name: joins instance and member",
            .constant("member") { [$0.member] }),
        .gauge(
            "quorum_node_ready", help: "Whether this node has caught up with the cluster and is not stopping, as /-/ready answers",
            .value { $0.isReady }),
        .info(
            "quorum_cluster_info", help: "A constant 1 labelled by the cluster's name and its random identity",
            .constant("name", "id") { node in node.membership.map { [node.clusterName, $0.clusterID.description] } }),
        .info(
            "quorum_member_info", help: "A constant 1 for each member of the cluster as this node has applied it, also while nobody leads",
            .by("member", "address", "role") { $0.sortedMembers.map { ([$0.name, $0.address, $0.role.label], true) } }),
        .gauge(
            "quorum_round_timestamp_seconds",
            help: "Wall time of the last health round that this node has applied, by the clock of the leader that proposed it",
            .value { $0.roundTime }),
        .gauge(
            "quorum_view_serving", help: "Whether this scrape carries the view, that is whether this node has just proved that it leads",
            .value { $0.servesView }),
        .gauge(
            "quorum_replica_diverged_timestamp_seconds",
            help: "When this node's replica last stopped because it differed from the cluster; absent when it never did",
            .value { $0.divergedTime }),
        .counter(
            "quorum_view_proof_failures_total",
            help: "Requests for the view that could not be proved, by reason; a node that follows a leader counts none",
            .sums(by: "reason") { $0.proofFailures }),
        .histogram(
            "quorum_view_proof_duration_seconds", help: "Time from the request for the view to the proof of leadership or its failure",
            { $0.proofDuration }),
    ]

    /// The connections between members.
    static let transport: [Metric<NodeFacts>] = [
        .gauge("quorum_link_up", help: "Whether this node has a connection with the peer and hears from it", .perPeer { $0.isUp }),
        .gauge("quorum_link_rtt_seconds", help: "Latest round trip between this node and the peer", .perPeer { $0.roundTrip }),
        .counter("quorum_transport_sent_bytes_total", help: "Bytes sent to the peer", .perPeer { $0.sentBytes }),
        .counter("quorum_transport_received_bytes_total", help: "Bytes received from the peer", .perPeer { $0.receivedBytes }),
        .counter(
            "quorum_transport_dropped_messages_total", help: "Messages for the peer that a full queue dropped",
            .perPeer { $0.droppedMessages }),
        .counter(
            "quorum_transport_rejected_connections_total", help: "Connections of other members that were cut off, by reason",
            .sums(by: "reason") { $0.rejectedConnections }),
    ]

    /// The measuring of this machine.
    static let host: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_probe_success", help: "Whether the last measurement of this machine succeeded",
            .by("probe") { $0.probes.unique(by: \.name).map { ([$0.name], $0.success) } }),
        .gauge(
            "quorum_probe_duration_seconds", help: "How long the last measurement of this machine took, or how long it has been hanging",
            .by("probe") { $0.probes.unique(by: \.name).map { ([$0.name], $0.duration) } }),
        .gauge(
            "quorum_observer_patience_ratio",
            help: "How far this observer stretches its patience with others because it missed its own deadlines: 1 to 2",
            .value { $0.observerPatienceThousandths.map { MetricValue.decimal(Int64($0), places: 3) } }),
    ]

    /// A node's own probes of targets.
    static let prober: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_place_fit",
            help: "Whether this node can judge targets: it has probed each one, keeps its deadlines and reaches enough of them",
            .value { $0.targetProbes?.isFit }),
        .gauge(
            "quorum_target_list_differs", help: "Whether this node's own list of targets differs from the list in force, or has a mistake",
            .value { $0.targetListDiffers }),
        .gauge(
            "quorum_target_list_refused", help: "Whether this node's own target list is refused because of an error",
            .value { $0.targetListRefused }),
        .counter(
            "quorum_target_probes_total", help: "Probes of targets by this node, by result",
            .sums(by: "result") { $0.targetProbes?.results ?? [] }),
        .counter(
            "quorum_target_probes_late_total", help: "Probes of targets that this node began too late", .value { $0.targetProbes?.late }),
        .histogram(
            "quorum_target_probe_duration_seconds", help: "Time from the start of a probe of a target to its result",
            { $0.targetProbes?.duration }),
    ]

    /// The program itself: its build, its process, its web side and its configuration.
    static let program: [Metric<NodeFacts>] = [
        .info(
            "quorum_build_info", help: "A constant 1 labelled by this program's version and the compiler's",
            .constant("version", "swift_version") { [$0.version, $0.swiftVersion] }),
        .info(
            "quorum_web_info", help: "A constant 1 labelled by the address at which others open this node's pages",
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
            "quorum_http_requests_total", help: "HTTP requests answered, by route and status code",
            .by("handler", "code") { $0.httpSums.map { ([$0.handler, String($0.code)], $0.count) } }),
        .counter(
            "quorum_log_dropped_lines_total",
            help: "Log lines that were lost because they could not be written, or not fast enough, since the process started",
            .value { $0.droppedLogLines }),
        .gauge(
            "quorum_config_last_reload_successful", help: "Whether the last reading of the configuration succeeded",
            .value { $0.configReload?.successful }),
        .gauge(
            "quorum_config_last_reload_timestamp_seconds", help: "When the configuration was last read with success",
            .value { $0.configReload?.lastSuccess }),
        .gauge(
            "quorum_tls_certificate_expiry_timestamp_seconds",
            help: "When this member's certificate for the other members ends; absent without TLS", .value { $0.certificateExpiry }),
        .gauge(
            "quorum_web_certificate_expiry_timestamp_seconds",
            help: "When the certificate of this node's web port ends; absent without TLS there", .value { $0.webCertificateExpiry }),
    ]
}

extension Series<NodeFacts> {
    fileprivate static func perPeer(_ read: @escaping @Sendable (NodeFacts.LinkFacts) -> (some SampleValue)?) -> Series {
        .by("peer") { node in node.sortedMembers.map { ([$0.name], node.links[$0.id].flatMap(read)) } }
    }

    /// One series for each label value, in the order of their first appearance.
    fileprivate static func sums(by label: String, _ read: @escaping @Sendable (NodeFacts) -> [NodeFacts.LabelledCount]) -> Series {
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
