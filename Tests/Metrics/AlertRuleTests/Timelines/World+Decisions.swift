extension World {
    /// What a leader says of the pages that wait, and of the alerts that are due.
    func decisions(of node: Node, _ view: View, _ target: String) -> [String: Int] {
        guard !view.servers.hasOlderLeader else { return [:] }
        var series: [String: Int] = ["quorum_view_cluster_time_seconds{\(target)}": view.clusterTime]
        let posted: String = node.further["quorum_alerts_delivering"] == 1 ? #",quorum_posted="true""# : ""
        for (alert, standings) in [("QuorumNodeDown", view.states), ("QuorumServerDown", view.servers.standings)] {
            for (name, standing) in standings where standing.state.name == "down" {
                let own: String = #"\#(target),member="\#(name)""#
                if let reason = view.waits[name] ?? (node.roundAt - standing.since < 30 ? "hold" : nil) {
                    series[#"quorum_page_waiting{\#(own),reason="\#(reason)"}"#] = 1
                } else {
                    series[#"quorum_alert_due{\#(own),alertname="\#(alert)",quorum_url="http://\#(node.name)"\#(posted)}"#] =
                        view.clusterTime
                }
            }
        }
        return series
    }
}
