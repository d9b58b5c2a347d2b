"""The layout of quorum-cluster.json. Its first 20 grid rows, a laptop's screen, say how the cluster is.

Former panels had the ids 1, 30, 32, 36 to 39 and 60. Old links may contain them, so no new panel gets one.
"""

import cluster_health as health
import cluster_nodes as nodes
from board import Board, Event, line, variable

# The lists look back, because Grafana replaces a value that has vanished with the first one, which may be a healthy cluster.
CHOICES = [
    variable("job", "Job", "query_result(group by(job)(last_over_time(quorum_build_info[7d])))", "job"),
    variable("cluster", "Cluster", 'query_result(group by(cluster)(last_over_time(quorum_build_info{job="$job"}[7d])))', "cluster"),
]
# It looks further back than one step, because all nodes may have been down then.
NEW_TERM = Event("New term", "purple", "New term", """
    max(max_over_time(quorum_raft_term{@cluster}[$__interval]))
    > max(last_over_time(quorum_raft_term{@cluster}[1h] offset $__interval))""")
MEMBER_DOWN = Event("Member down", "red", "Down: {{member}}", """
    max by(member)(max_over_time(quorum_member_state{@cluster,@members,state="down"}[$__interval])) == 1""")


def build() -> Board:
    description = "The members of one cluster as a majority of its nodes sees them, and how well the nodes agree."
    return (
        Board("quorum-exporter", "Quorum cluster", description, "@cluster", CHOICES, NEW_TERM, MEMBER_DOWN)
        .linked_to("Quorum targets", health.TO_TARGETS)
        .lines(
            line(4, (2, 4, health.members_down), (3, 4, health.leader), (4, 4, health.failure_tolerance), (6, 2, health.alert_count),
                 (31, 3, health.targets_down), (5, 4, health.time_without_view), (62, 3, nodes.last_election)),
            line(8, (8, 19, health.members), (63, 5, health.clusters)),
            line(8, (16, 8, nodes.terms), (40, 8, nodes.elections), (17, 8, nodes.lag)),
            line(8, (9, 24, health.firing_alerts)),
            line(6, (7, 24, health.member_states)),
            line(8, (61, 24, health.machines)),
        )
        .section(14, "Consensus", line(
            7, (15, 12, nodes.roles), (18, 12, nodes.commit_latency), (19, 12, nodes.sync_latency), (20, 12, nodes.store_size)))
        .section(29, "Probing", line(8, (33, 4, health.probers_ready), (34, 10, health.targets_not_up), (35, 10, health.worst_by_label)))
        .section(10, "Connections", line(8, (11, 24, nodes.links), (12, 14, nodes.round_trips), (13, 10, nodes.heartbeats)))
        .collapsed(21, "The exporter itself", line(
            7, (22, 12, nodes.cpu), (23, 12, nodes.memory), (24, 12, nodes.files), (25, 12, nodes.scrapes),
            (26, 12, nodes.refused_requests), (27, 12, nodes.failed_checks), (28, 24, nodes.transport_errors)))
    )
