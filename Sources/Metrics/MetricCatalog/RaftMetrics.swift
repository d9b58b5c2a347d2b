import ClusterHealth
import Exposition
import RaftCore

extension Catalog {
    /// The metrics of this node's Raft state.
    static let raft: [Metric<NodeFacts>] = [
        .gauge("quorum_raft_term", help: "Current term", .value { $0.status.term.rawValue }),
        .gauge("quorum_raft_commit_index", help: "Highest log index known to be committed", .value { $0.status.commitIndex.rawValue }),
        .gauge("quorum_raft_applied_index", help: "Highest log index applied to the view", .value { $0.appliedIndex.rawValue }),
        .gauge("quorum_raft_last_log_index", help: "Index of the last log entry", .value { $0.status.lastLogIndex.rawValue }),
        .gauge("quorum_raft_first_log_index", help: "Index of the first log entry still kept", .value { $0.status.firstLogIndex.rawValue }),
        .gauge(
            "quorum_raft_snapshot_last_index", help: "Last log index within the latest snapshot, 0 without one",
            .value { $0.status.snapshotIndex.rawValue }),
        .gauge(
            "quorum_raft_role", help: "1 for the role this node has, 0 for every other",
            .by("role") { node in RaftStatus.RoleName.allCases.map { ([$0.label], $0 == node.status.role) } }),
        .gauge("quorum_raft_is_leader", help: "Whether this node considers itself the leader", .value { $0.status.role == .leader }),
        .gauge("quorum_raft_has_leader", help: "Whether this node leads or follows a leader", .value { $0.status.leader != nil }),
        .info(
            "quorum_raft_leader_info", help: "A constant 1 labelled by the leader that this node follows or is",
            .constant("member") { node in
                // The applied membership and Raft's current one can each lag behind the other, so take the name from either.
                guard let id = node.status.leader else { return nil }
                return (node.membership?.member(id) ?? node.status.membership?.member(id)).map { [$0.name] }
            }),
        .counter(
            "quorum_raft_leader_changes_total", help: "Leader changes that this node has seen, including reconnections to the same leader",
            .value { $0.status.counters.leaderChanges }),
        .counter(
            "quorum_raft_elections_started_total", help: "Elections that this node started, excluding pre-votes",
            .value { $0.status.counters.electionsStarted }),
        .counter("quorum_raft_elections_won_total", help: "Elections that this node won", .value { $0.status.counters.electionsWon }),
        .counter(
            "quorum_raft_election_causes_total",
            help: "Elections that this node won, by cause: start, leader_exited, timeout, handover or slow_link",
            .by("cause") { zip(ElectionCause.allCases, $0.status.counters.electionCauses).map { ([$0.label], $1) } }),
        .counter(
            "quorum_raft_prevotes_refused_total", help: "Pre-vote requests of this node that other nodes refused, by reason",
            .by("reason") { zip(VoteRefusal.allCases, $0.status.counters.preVotesRefused).map { ([$0.label], $1) } }),
        .counter(
            "quorum_raft_leader_stepdowns_total", help: "Times this node stepped down as leader, by reason",
            .by("reason") { zip(StepDownReason.allCases, $0.status.counters.stepDowns).map { ([$0.label], $1) } }),
        .gauge(
            "quorum_raft_failure_tolerance",
            help: "Voters that can still fail without loss of quorum, among those that keep up and reach each other; leader only",
            .value { $0.status.failureTolerance }),
        .counter("quorum_raft_proposals_total", help: "Proposals made to this node", .value { $0.status.counters.proposals }),
        .counter(
            "quorum_raft_proposals_failed_total", help: "Proposals made to this node that failed, by reason",
            .by("reason") { zip(ProposalRefusal.allCases, $0.status.counters.proposalsFailed).map { ([$0.label], $1) } }),
        .gauge(
            "quorum_raft_proposals_pending", help: "Proposals of this node that are not yet committed",
            .value { $0.status.proposalsPending }),
        .histogram(
            "quorum_raft_commit_duration_seconds", help: "Commit latency of proposals, measured on the proposing node",
            { $0.commitDuration }),
    ]

    /// The stored log and its snapshots.
    static let storage: [Metric<NodeFacts>] = [
        .gauge("quorum_storage_log_entries", help: "Log entries in the store", .value { $0.storage.logEntries }),
        .gauge("quorum_storage_log_size_bytes", help: "Size of the store's files", .value { $0.storage.logSizeBytes }),
        .gauge(
            "quorum_storage_snapshot_size_bytes", help: "Size of the stored snapshot; absent without one",
            .value { $0.storage.snapshotSizeBytes }),
        .gauge(
            "quorum_storage_snapshot_last_timestamp_seconds", help: "When this node last took or received a snapshot; absent without one",
            .value { $0.storage.snapshotTime }),
        .histogram(
            "quorum_storage_sync_duration_seconds", help: "Latency of a write to the store, until it is durable", { $0.syncDuration }),
        .counter(
            "quorum_snapshots_taken_total", help: "Snapshots that this node took of its view",
            .value { $0.status.counters.snapshotsTaken }),
        .counter(
            "quorum_snapshots_taken_failures_total", help: "Snapshots that this node could not take because they exceeded the size limit",
            .value { $0.status.counters.snapshotsTakenFailed }),
        .counter(
            "quorum_snapshots_sent_total", help: "Snapshots that this node sent and a follower has stored",
            .value { $0.status.counters.snapshotsSent }),
        .counter(
            "quorum_snapshots_sent_failures_total", help: "Snapshot transfers to a follower that had to restart",
            .value { $0.status.counters.snapshotsSentFailed }),
        .counter(
            "quorum_snapshots_received_total", help: "Snapshots that this node received from a leader",
            .value { $0.status.counters.snapshotsReceived }),
        .counter(
            "quorum_snapshots_received_failures_total", help: "Snapshots from a leader whose checksum did not match",
            .value { $0.status.counters.snapshotsReceivedFailed }),
    ]
}
