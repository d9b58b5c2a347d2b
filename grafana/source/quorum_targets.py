"""The layout of quorum-targets.json: state, latency, uptime and certificates of the targets that its filters select."""

from grafana_foundation_sdk.builders.dashboard import TextBoxVariable
from grafana_foundation_sdk.models.dashboard import VariableOption

import target_panels as targets
from board import Board, line, several, variable

CHOICES = [
    several(variable("cluster", "Cluster", "label_values(quorum_build_info, cluster)")).all_value(".*"),
    several(variable("job", "Job", 'label_values(quorum_build_info{cluster=~"$cluster"}, job)')).all_value(".+"),
]
VALUE = several(variable("value", "Value", "label_values(quorum_member_up{@clusters}, $label_name)")).all_value(".*")
EMPTY = VariableOption(True, "", "")
SEARCH = TextBoxVariable("search").id("search").label("Name matches").default_value("").current(EMPTY).options([EMPTY])
# The graphs select by name, because a join would read every target at every step.
# These are the 20 targets that were down longest or are not up, and the 20 slowest others.
TARGET = several(variable("target", "In graphs", """
    query_result(topk by(trouble)(20,
      (
        label_replace(
          sum by(cluster,job,member)(count_over_time(quorum_member_state{@clusters,@search,state="down"}[$__range]))
          or 0 * group by(cluster,job,member)(quorum_member_state{@clusters,@search,state=~"unknown|maintenance"}),
        "trouble", "yes", "", "")
        or on(cluster,job,member) (
          max by(cluster,job,member)(quorum_target_latency_seconds{@clusters,@search})
          or 0 * group by(cluster,job,member)(
            quorum_member_state{@clusters,@search} or quorum_member_state{@clusters,@search} offset $__range
          )
        )
      )
      @filtered_in_range
    ))""", "member"))


def build() -> Board:
    return (
        Board("quorum-targets", "Quorum targets", "State, latency, uptime and certificates of the targets.", "@clusters", CHOICES)
        .linked_to("Quorum cluster", "/d/quorum-exporter?${datasource:queryparam}")
        .with_variable(VALUE).with_variable(SEARCH).with_variable(TARGET)
        .lines(
            line(3, (1, 4, targets.down), (2, 4, targets.count("Unknown", "unknown", "orange")),
                 (3, 4, targets.count("In maintenance", "maintenance", "blue")), (4, 3, targets.count("Up", "up", "blue")),
                 (5, 4, targets.uptime), (6, 5, targets.time_without_data)),
            line(10, (8, 24, targets.down_now)),
            line(7, (14, 14, targets.warnings), (12, 10, targets.uptimes)),
            line(16, (7, 24, targets.states)),
            line(9, (10, 24, targets.latency_by_target)),
            line(8, (9, 13, targets.latency_by_prober), (13, 11, targets.certificates)),
            line(10, (11, 24, targets.slowest)),
        )
        .collapsed(15, "Failed probes and phases", [
            *line(9, (16, 14, targets.failed_by_target), (17, 10, targets.failed_by_prober)), *line(9, (18, 24, targets.phases)),
        ])
        .collapsed(19, "Response times", line(9, (20, 24, targets.response_times)))
    )
