"""The layout of quorum-cluster.json. Its first 20 grid rows, a laptop's screen, say how the cluster is.

Former panels had the ids 1, 30, 32, 36 to 39 and 60. Old links may contain them, so no new panel gets one.
"""

import alerts
import members
import nodes
import targets
from board import Board, Event, line
from promql import MEMBER, NOT_TARGET, view_peak


def build() -> Board:
    down = view_peak("quorum_member_state", 'state="down"', NOT_TARGET)
    return (
        Board(
            "quorum-exporter", "Quorum cluster", "The members as a majority of the nodes sees them, and how well the nodes agree.",
            Event("New term", "purple", nodes.new_term(), "New term"),
            Event("Member down", "red", f"max by ({MEMBER}) {down} == 1", "Down: {{member}}"),
        )
        .lines(
            line(4, (2, 4, members.down()), (3, 5, nodes.leader()), (4, 4, nodes.failure_tolerance()), (6, 3, alerts.count()),
                 (31, 3, targets.down()), (5, 5, nodes.gap())),
            line(8, (8, 24, members.table())),
            line(8, (16, 7, nodes.terms()), (40, 7, nodes.elections()), (62, 3, nodes.last_election()), (17, 7, nodes.lag())),
            line(8, (9, 24, alerts.table())),
            line(6, (7, 24, members.states())),
            line(8, (61, 24, members.machines())),
        )
        .section(14, "Consensus", nodes.consensus())
        .section(29, "Probing", line(8, (33, 4, targets.probers()), (34, 10, targets.history()), (35, 10, targets.down_by_label())))
        .section(10, "Connections", nodes.connections())
        .collapsed(21, "The exporter itself", nodes.process())
    )
