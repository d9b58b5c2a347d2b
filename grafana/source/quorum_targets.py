"""The layout of quorum-targets.json: state, latency, uptime and certificates of the targets that its filters select."""

import selected_targets as selected
import selection
import targets
from board import Board, line
from variables import column_label, hidden_members, result_choice, text_box


def build() -> Board:
    return (
        Board("quorum-targets", "Quorum targets", "State, latency, uptime and certificates of the targets.")
        .with_variable(result_choice("value", "Value", selection.values(), "value").all_value(".*"))
        .with_variable(text_box("search", "Name matches", ""))
        .with_variable(result_choice("target", "In graphs", selection.worst(), "member"))
        .with_variable(hidden_members("steady", selection.steady()))
        .with_variable(column_label())
        .lines(
            line(3, (1, 4, selected.down()), (2, 4, selected.count("Unknown", "unknown", "orange")),
                 (3, 4, selected.count("In maintenance", "maintenance", "blue")), (4, 3, selected.count("Up", "up", "blue")),
                 (5, 4, selected.uptime()), (6, 5, targets.gap())),
            line(10, (8, 24, selected.down_list())),
            line(7, (14, 14, selected.warnings()), (12, 10, selected.uptimes())),
            line(12, (7, 24, selected.states())),
            line(9, (10, 24, selected.latency_by_target())),
            line(8, (9, 13, selected.latency_by_prober()), (13, 11, selected.certificates())),
            line(10, (11, 24, selected.slowest())),
        )
    )
