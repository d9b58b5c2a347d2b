"""The layout of quorum-targets.json: state, latency, uptime and certificates of the targets that its filters select."""

import selected_targets as selected
import selection
import targets
from board import Board, line, result_choice, text_box


def build() -> Board:
    return (
        Board("quorum-targets", "Quorum targets", "State, latency, uptime and certificates of the targets.")
        .with_variable(text_box("label", "Target label", "rack"))
        .with_variable(result_choice("value", "Value", selection.values(), "value").all_value(".*"))
        .with_variable(text_box("search", "Name matches", ""))
        .with_variable(result_choice("target", "In graphs", selection.worst(), "member"))
        .lines(
            line(4, (1, 4, selected.down()), (2, 4, selected.count("Unknown", "unknown", "orange")),
                 (3, 4, selected.count("In maintenance", "maintenance", "blue")), (4, 4, selected.count("Up", "up", "blue")),
                 (5, 4, selected.uptime()), (6, 4, targets.gap())),
            line(12, (7, 10, selected.states()), (8, 8, selected.down_list()), (14, 6, selected.warnings())),
            line(10, (9, 8, selected.latency_by_prober()), (10, 8, selected.latency_by_target()), (11, 8, selected.slowest())),
            line(10, (12, 12, selected.uptimes()), (13, 12, selected.certificates())),
        )
    )
