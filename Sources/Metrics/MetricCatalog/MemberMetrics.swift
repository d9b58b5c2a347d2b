import ClusterHealth
import Exposition
import RaftCore

extension Catalog {
    /// The metrics that each member reports about its machine and its Raft state.
    static let reports: [Metric<ScrapedView>] = [
        .gauge(
            "quorum_member_cpu_usage_ratio", help: "Non-idle share of CPU time across all CPUs in about the last minute, from 0 to 1",
            .perMember { $0.report?.resources.cpuUsageMillionths.map { MetricValue.decimal(Int64($0), places: 6) } }),
        .gauge(
            "quorum_member_memory_total_bytes", help: "Total memory of the member's machine",
            .perMember { $0.report?.resources.memoryTotalBytes }),
        .gauge(
            "quorum_member_memory_available_bytes", help: "Memory available without swapping",
            .perMember { $0.report?.resources.memoryAvailableBytes }),
        .gauge(
            "quorum_member_filesystem_size_bytes", help: "Size of the data directory's filesystem",
            .perMember(by: "mountpoint") { $0.filesystems.map { ($0.mountpoint, $0.sizeBytes) } }),
        .gauge(
            "quorum_member_filesystem_available_bytes", help: "Space available to non-root users on the data directory's filesystem",
            .perMember(by: "mountpoint") { $0.filesystems.map { ($0.mountpoint, $0.availableBytes) } }),
        .gauge(
            "quorum_member_load1", help: "One-minute load average",
            .perMember { $0.report?.resources.load1Thousandths.map { MetricValue.decimal(Int64(clamping: $0), places: 3) } }),
        .gauge(
            "quorum_member_boot_timestamp_seconds", help: "When the member's machine booted", .perMember { $0.report?.resources.bootTime }),
        .gauge(
            "quorum_member_raft_term", help: "The node's term, as last reported to the leader; do not sum with quorum_raft_*",
            .perMember { $0.report?.raft?.term }),
        .counter(
            "quorum_member_raft_elections_started_total",
            help: "Elections that the node started, as last reported to the leader; do not sum with quorum_raft_*",
            .perMember { $0.report?.raft?.electionsStarted }),
        .counter(
            "quorum_member_raft_elections_won_total",
            help: "Elections that the node won, as last reported to the leader; do not sum with quorum_raft_*",
            .perMember { $0.report?.raft?.electionsWon }),
        .counter(
            "quorum_member_raft_election_causes_total",
            help: "Elections that the node won, by cause, as last reported to the leader; do not sum with quorum_raft_*",
            .perMember(by: "cause") { zip(ElectionCause.allCases, $0.report?.raft?.electionCauses ?? []).map { ($0.label, $1) } }),
        .gauge(
            "quorum_member_raft_applied_index",
            help: "Highest log index the node has applied, as last reported to the leader; do not sum with quorum_raft_*",
            .perMember { $0.report?.raft?.appliedIndex }),
    ]

    /// The metrics that only the leader knows, and that are not replicated. The renderer caches the view's other metrics, so only these may
    /// read `tracking` and `replication`.
    static let tracked: [Metric<ScrapedView>] = [
        .gauge(
            "quorum_member_last_contact_timestamp_seconds", help: "When the leader last heard from the member",
            .perMember { $0.tracking.lastContact[$0.id] }),
        .gauge(
            "quorum_member_raft_match_index", help: "Highest log index known to be durable on the node",
            .perMember { $0.replication?.matchIndex }),
        .gauge(
            "quorum_member_raft_lag_entries",
            help: "Log entries of the leader that are not yet replicated to the node; until the node responds to this leader, "
                + "estimated from what it last stored, and absent for a learner or if that is unknown",
            .perMember { $0.replication?.lagEntries }),
        .gauge(
            "quorum_member_raft_lag_seconds",
            help: "Age of the oldest log entry that is not yet replicated to the node, 0 when it has caught up; "
                + "until the node responds to this leader, estimated from the start of its outage; "
                + "for a node that is up, it starts from 0 again under a new leader",
            .perMember { $0.replication?.lag }),
        .gauge(
            "quorum_heartbeat_rtt_seconds", help: "Round-trip time of the latest heartbeat that the member has responded to",
            .perMember { $0.current(\.heartbeatRoundTrip) }),
        .counter(
            "quorum_heartbeats_total", help: "Heartbeats this node sent as leader since its process started",
            .perMember { $0.count(\.heartbeats) }),
        .counter(
            "quorum_heartbeat_failures_total",
            help: "Heartbeat intervals in which the member did not respond, counted after two round trips without a response",
            .perMember { $0.count(\.heartbeatFailures) }),
    ]
}

extension NamedMember {
    /// The maximum number of filesystems exported for a member, however many it reports.
    private static let maximumFilesystems = 16

    fileprivate var filesystems: [HealthSample.Filesystem] {
        report?.resources.filesystems.prefix(NamedMember.maximumFilesystems).unique(by: \.mountpoint) ?? []
    }

    /// The leader's latest measurement of this member. Nil for the leader itself. Also nil for a member that is down, because its stale
    /// value would look current.
    fileprivate func current<Value>(_ values: (ViewFacts.LeaderTracking) -> NodeMap<Value>) -> Value? {
        id == tracking.leader || row.isUp == false ? nil : values(tracking)[id]
    }

    /// The leader's heartbeat counter for this member, starting at 0. Nil for the leader, which sends itself no heartbeats.
    fileprivate func count(_ counts: (ViewFacts.LeaderTracking) -> NodeMap<UInt64>) -> UInt64? {
        id == tracking.leader ? nil : counts(tracking)[id] ?? 0
    }
}
