"""The layout of quorum-cluster.json. Its first screen answers "what is down?"."""

import alerts
import members
import nodes
import targets
from board import Board, Event, line, text_box
from promql import CLUSTER


def build() -> Board:
    new_term = f"max by ({CLUSTER}) ({nodes.TERM}) - max by ({CLUSTER}) ({nodes.TERM} offset 1m) > 0"
    return (
        Board(
            "quorum-exporter", "Quorum cluster", "Targets and members as a majority of the nodes sees them, and how well the nodes agree.",
            Event("New term", "purple", new_term, "New term in {{cluster}}"),
            Event("Member down", "red", members.in_state("down"), "{{member}} down"),
        )
        .with_variable(text_box("label", "Target label", "rack"))
        .lines(
            line(4, (31, 4, targets.down()), (30, 4, targets.up()), (2, 4, members.down()), (1, 4, members.up()),
                 (4, 4, nodes.failure_tolerance()), (6, 4, alerts.count())),
            line(8, (37, 12, targets.down_list()), (60, 7, targets.warnings()), (35, 5, targets.down_by_label())),
            line(3, (32, 5, targets.uptime()), (38, 5, targets.gap()), (33, 4, targets.probers()), (3, 4, nodes.leader()),
                 (5, 6, nodes.gap())),
            line(7, (7, 12, members.states()), (9, 12, alerts.table())),
            line(8, (8, 24, members.table())),
        )
        .section(14, "Consensus", nodes.consensus())
        .section(29, "Target history",
                 line(8, (34, 12, targets.history()), (39, 6, targets.most_downtime()), (36, 6, targets.least_uptime())))
        .section(10, "Connections", nodes.connections())
        .collapsed(21, "The exporter itself", nodes.process())
    )
