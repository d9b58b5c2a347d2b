import ClusterHarness
import StatusDocuments

/// Finds where the metrics and the API of one node say different things of the same moment.
struct Agreement {
    let numbers: Samples
    private(set) var faults: [String] = []

    init(_ numbers: Samples, _ view: ViewDocument) {
        self.numbers = numbers
        compare(view)
        for member in view.members { compare(member) }
    }

    init(_ numbers: Samples, _ status: StatusDocument) {
        self.numbers = numbers
        compare(status)
    }

    /// A value that is absent from the document must be absent from the metrics.
    private mutating func expect(_ name: String, _ labels: [String: String], _ value: Double?) {
        let found = numbers.value(name, labels)
        if let found, let value, abs(found - value) <= 0.001 { return }
        if found != nil || value != nil { faults.append("\(name) \(labels) is \(found.debug), the document says \(value.debug)") }
    }

    private mutating func expect(_ name: String, _ value: Double?) { expect(name, [:], value) }

    private mutating func compare(_ view: ViewDocument) {
        expect("quorum_view_term", Double(view.term))
        expect("quorum_view_index", Double(view.index))
        expect("quorum_round_timestamp_seconds", view.roundAt?.seconds)
        for link in view.links { expect("quorum_cluster_link_up", ["from": link.from, "to": link.to], link.isUp ? 1 : 0) }
        if numbers.matching("quorum_cluster_link_up").count != view.links.count { faults.append("links: \(view.links)") }
    }

    private mutating func compare(_ member: MemberStateDocument) {
        let own = ["member": member.member]
        func with(_ key: String, _ value: String) -> [String: String] { own.merging([key: value]) { $1 } }
        expect("quorum_member_up", own, member.isUp.map { $0 ? 1 : 0 })
        expect("quorum_member_state", with("state", member.state), 1)
        expect("quorum_member_state_since_timestamp_seconds", own, member.since?.seconds)
        expect("quorum_member_observers_reaching", own, Double(member.observersReaching))
        expect("quorum_member_flapping", own, member.isFlapping ? 1 : 0)
        expect("quorum_member_down_info", member.downReason.map { with("reason", $0) } ?? own, member.downReason.map { _ in 1 })
        for transition in member.transitions where transition.to != "unknown" {
            expect("quorum_member_transitions_total", with("to", transition.to), Double(transition.count))
        }
        expect(
            "quorum_member_maintenance_info", member.maintenance.map { with("reason", $0.reason) } ?? own, member.maintenance.map { _ in 1 }
        )
        expect("quorum_member_maintenance_end_timestamp_seconds", own, member.maintenance?.until.seconds)

        let sample = member.sample
        expect("quorum_member_version_info", sample.map { with("version", $0.version) } ?? own, sample.map { _ in 1 })
        expect("quorum_member_cpu_usage_ratio", own, sample?.cpuUsageRatio)
        expect("quorum_member_load1", own, sample?.load1)
        expect("quorum_member_memory_total_bytes", own, sample?.memoryTotalBytes.map { Double($0) })
        expect("quorum_member_memory_available_bytes", own, sample?.memoryAvailableBytes.map { Double($0) })
        expect("quorum_member_boot_timestamp_seconds", own, sample?.bootedAt?.seconds)
        for filesystem in sample?.filesystems ?? [] {
            let labels = with("mountpoint", filesystem.mountpoint)
            expect("quorum_member_filesystem_size_bytes", labels, Double(filesystem.sizeBytes))
            expect("quorum_member_filesystem_available_bytes", labels, Double(filesystem.availableBytes))
        }
        expect("quorum_member_raft_term", own, (sample?.raft?.term).map { Double($0) })
        expect("quorum_member_raft_elections_started_total", own, (sample?.raft?.electionsStarted).map { Double($0) })
        expect("quorum_member_raft_elections_won_total", own, (sample?.raft?.electionsWon).map { Double($0) })
        expect("quorum_member_raft_applied_index", own, (sample?.raft?.appliedIndex).map { Double($0) })
    }

    private mutating func compare(_ status: StatusDocument) {
        expect("quorum_raft_role", ["role": status.role], 1)
        expect("quorum_raft_term", Double(status.term))
        expect("quorum_raft_commit_index", Double(status.commitIndex))
        expect("quorum_raft_applied_index", Double(status.appliedIndex))
        expect("quorum_raft_last_log_index", Double(status.lastLogIndex))
        expect("quorum_raft_failure_tolerance", status.failureTolerance.map { Double($0) })
        expect("quorum_raft_leader_info", ["member": status.leader?.member ?? "nobody"], 1)
        expect("quorum_node_ready", status.isReady ? 1 : 0)
        expect("quorum_view_serving", status.isServing ? 1 : 0)
        let build = status.version.split(separator: "+").map(String.init)
        expect("quorum_build_info", ["version": build[0], "revision": build.dropFirst().joined()], 1)
        expect("quorum_web_info", ["url": status.node.webURL], 1)
        expect("quorum_cluster_info", ["name": status.cluster.name, "id": status.cluster.id ?? "none"], 1)
        for member in status.members {
            expect("quorum_member_info", ["member": member.member, "role": member.role ?? "none", "address": member.address], 1)
        }
        for peer in status.peers {
            expect("quorum_link_up", ["peer": peer.member], peer.isLinkUp ? 1 : 0)
            expect("quorum_link_rtt_seconds", ["peer": peer.member], peer.roundTripSeconds)
        }
    }
}

extension Timestamp {
    fileprivate var seconds: Double { Double(milliseconds) / 1_000 }
}

extension Double? {
    fileprivate var debug: String { map { "\($0)" } ?? "absent" }
}
