extension World {
    /// What has been committed by this time reaches those that follow.
    mutating func advance(to seconds: Int) {
        guard isCommitting else { return }
        let wall = seconds + clockAhead
        for (member, state) in states where standings[member]?.state != state { standings[member] = Standing(state: state, since: wall) }
        standings = standings.filter { states[$0.key] != nil }
        servers.advance(to: wall)
        let (members, index) = (members, indexAhead + seconds)
        let view = View(
            term: 0, states: standings, failureTolerance: failureTolerance, unwatched: unwatched, handovers: handovers,
            unplannedElections: unplannedElections, further: further,
            servers: servers, clusterTime: seconds, waits: waits)
        change({ $0.follows }) { node in
            node.applied = index
            node.roundAt = wall
            node.knows = members
            node.view = node.isLeader ? view : nil
            node.view?.term = node.term
        }
    }

    /// Voters in contact beyond a majority.
    private var failureTolerance: Int {
        let voters = members.filter { $0.role == "voter" }
        let reachable = voters.filter { voter in nodes.contains { $0.name == voter.name && $0.follows } }.count
        return max(0, reachable - unreliable - (voters.count / 2 + 1))
    }

    /// One scrape of one target: all series by their full names; nil when discovery does not list it.
    func scrape(_ position: Int, number: Int) -> [String: Int]? {
        let node = nodes[position]
        guard node.isTarget else { return nil }
        let fails = !node.answers || (failsEvery > 0 && (number + 3 * position) % failsEvery == 0)
        let up = ["up{\(target(node))}": fails ? 0 : 1]
        return fails ? up : up.merging(exposition(of: node)) { $1 }
    }

    private func exposition(of node: Node) -> [String: Int] {
        let target = target(node)
        var series = [
            "quorum_build_info{\(target),version=\"\(servers.hasOlderLeader ? "0.1.0" : "1.0.0")\"}": 1,
            "quorum_cluster_info{\(target),name=\"c\",id=\"\(id)\"}": 1,
            "quorum_node_info{\(target),member=\"\(node.replaces ?? node.name)\"}": 1,
            "quorum_web_info{\(target),url=\"http://\(node.name):10310\"}": 1,
            "process_start_time_seconds{\(target)}": Int(node.name.utf8.first ?? 0),
            "quorum_raft_applied_index{\(target)}": node.applied,
            "quorum_raft_term{\(target)}": node.term,
            "quorum_raft_has_leader{\(target)}": node.hasLeader ? 1 : 0,
            "quorum_raft_is_leader{\(target)}": node.isLeader ? 1 : 0,
            "quorum_round_timestamp_seconds{\(target)}": node.roundAt,
            "quorum_target_probes_total{\(target),result=\"none\"}": node.probesWithoutResult,
        ]
        for (name, value) in node.further { series["\(name){\(target)}"] = value }
        series["quorum_target_source_stale{\(target),source=\"http://p:9090\"}"] = node.isSourceStale.map { $0 ? 1 : 0 }
        for member in node.knows {
            series["quorum_member_info{\(target),member=\"\(member.name)\",role=\"\(member.role)\",address=\"\(member.name):10311\"}"] = 1
        }
        if let leader = nodes.first(where: { $0.isLeader && $0.term == node.term }), node.hasLeader {
            series["quorum_raft_leader_info{\(target),member=\"\(leader.name)\"}"] = 1
        }
        guard node.servesView, let view = node.view else { return series }
        return series.merging(exposition(of: view, target)) { $1 }.merging(decisions(of: node, view, target)) { $1 }
    }

    private func exposition(of view: View, _ target: String) -> [String: Int] {
        var series = [
            "quorum_view_term{\(target)}": view.term, "quorum_raft_failure_tolerance{\(target)}": view.failureTolerance,
            "quorum_unwatched_seconds_total{\(target)}": view.unwatched,
        ]
        series["quorum_view_handovers_total{\(target)}"] = view.handovers
        series["quorum_view_unplanned_elections_total{\(target)}"] = view.unplannedElections
        for (member, standing) in view.states {
            let labels = target + ",member=\"" + member + "\""
            if let up = standing.state.up { series["quorum_member_up{\(labels)}"] = up }
            if let reason = standing.state.reason { series["quorum_member_down_info{\(labels),reason=\"\(reason)\"}"] = 1 }
            series["quorum_member_state_since_timestamp_seconds{\(labels)}"] = standing.since
            for label in ["up", "suspect", "degraded", "down", "maintenance", "unknown"] {
                series["quorum_member_state{\(labels),state=\"\(label)\"}"] = label == standing.state.name ? 1 : 0
            }
        }
        for (name, values) in view.further {
            for (member, value) in values { series["\(name){\(target),member=\"\(member)\"}"] = value }
        }
        return series.merging(view.servers.exposition(target, nodeLabels: nodeLabels)) { $1 }
    }

    /// The labels that Prometheus adds to everything a node says.
    private func target(_ node: Node) -> String {
        (cluster.map { "cluster=\"\($0)\"," } ?? "") + "job=\"" + job + "\",instance=\"" + node.name + ":10310\""
            + nodeLabels.map { ",\($0)=\"of-\(node.name)\"" }.joined()
    }
}
