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
            term: 0, states: standings, failureTolerance: failureTolerance, unwatched: unwatched, unplannedElections: unplannedElections,
            servers: servers, wall: wall, clusterAhead: clusterAhead - clockAhead, waits: waits, former: history)
        history = try? self.view(view, of: members, at: wall, after: history).view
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
        return max(0, reachable - (voters.count / 2 + 1))
    }

    /// One scrape of one target: all series by their full names; nil when discovery does not list it.
    func scrape(_ position: Int, number: Int) throws -> [String: Int]? {
        let node = nodes[position]
        guard node.isTarget else { return nil }
        let fails = !node.answers || (failsEvery > 0 && (number + 3 * position) % failsEvery == 0)
        let exposed: [Exposed] = try [Exposed(name: "up", value: fails ? 0 : 1)] + (fails ? [] : exposition(of: node))
        var series: [String: Int] = [:]
        for target in targetLabels(of: node) { for one in exposed { series[stored(one, target)] = one.value } }
        return series
    }

    /// The labels that Prometheus adds to everything a node says, for each server that scrapes it.
    private func targetLabels(of node: Node) -> [[String: String]] {
        var labels: [String: String] = sharedLabels.merging(["job": job, "instance": node.name + ":10310"]) { $1 }
        labels["cluster"] = cluster
        for name in nodeLabels { labels[name] = "of-" + node.name }
        return replicaLabel.map { name in ["1", "2"].map { labels.merging([name: $0]) { $1 } } } ?? [labels]
    }

    /// Source: Prometheus, `mutateSampleLabels` in scrape/scrape.go.
    private func stored(_ exposed: Exposed, _ target: [String: String]) -> String {
        var labels: [String: String] = target
        for (name, value) in exposed.labels where honorsLabels || !value.isEmpty {
            var name: String = name
            if !honorsLabels, target[name] != nil {
                repeat { name = "exported_" + name } while labels[name] != nil || exposed[name] != nil
            }
            labels[name] = value.isEmpty ? nil : value
        }
        return exposed.name + "{" + labels.map { $0.key + "=\"" + $0.value + "\"" }.sorted().joined(separator: ",") + "}"
    }
}
