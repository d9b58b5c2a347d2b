"""Panels about all targets of the selected clusters."""

from members import VOTERS
from panels import CLUSTER_COLUMN, GREY, Column, Panel, fixed, graph, listing, mappings, properties, thresholds, tile
from promql import (
    CLUSTER, MEMBER, NO_TARGETS, NODE, TARGET, VIEW, VIEW_INDEX, complete, copied, current, current_view, first, labelled, live,
    missing_seconds, series, view, view_peak, when,
)

SOME_UNKNOWN, ALL_UNKNOWN = -4, -5


def _count(state: str = "", by: str = "") -> str:
    counts = view("quorum_targets", f'state="{state}"') if state else view("quorum_targets")
    return f"sum by ({by}) (max by ({CLUSTER}, state) {counts})"


_SOME_LISTED = f"{view('quorum_targets')} > 0"
NONE_LISTED = when(complete(f"{VIEW} unless on () {_SOME_LISTED}"), NO_TARGETS)


def none_down(unknown: str) -> str:
    """The row for a table without a target that is down, with its text in `member`. `unknown` counts the unknown targets, if any."""
    some = copied(f'0 * count_values("member", {unknown})', "member", "member", "0 down, $1 unknown")
    return first(complete(first(some, labelled(when(VIEW, 0), "none"))), labelled("vector(0)", "no data"))


def down() -> Panel:
    has_unknown = view("quorum_targets", 'state="unknown"') + " > 0"
    has_known = view("quorum_targets", 'state!="unknown"') + " > 0"
    unknown = f"{first(when(has_known, SOME_UNKNOWN), f'vector({ALL_UNKNOWN})')} and on () {has_unknown}"
    otherwise = first(unknown, when(_SOME_LISTED, 0), when(VIEW, NO_TARGETS))
    details = {"title": "Quorum targets", "url": "/d/quorum-targets?${__url_time_range}&${__all_variables}"}
    return tile(
        "Targets down", "Targets that a majority of the probers has lost, except those in maintenance. Good: 0. Click for the list.",
        first(f"{_count('down')} > 0", complete(otherwise)), {0: "green", 1: "red"},
        {SOME_UNKNOWN: ("some unknown", "orange"), ALL_UNKNOWN: ("all unknown", "orange")},
    ).override_by_field_type("number", properties({"links": [details]}))


def gap() -> Panel:
    known = f"1 - {_count('unknown', CLUSTER)} / ({_count(by=CLUSTER)} > 0) or group by ({CLUSTER}) ({VIEW})"
    missing = f"{missing_seconds(known)} and on ({CLUSTER}) max_over_time({series('quorum_targets')}[$__range]) > 0"
    return tile(
        "Time without target data",
        "How long the average target was unknown or not scraped in the time range, in the worst cluster, since its first scrape. "
        "Uptime leaves this time out.",
        first(f"max({missing})", NONE_LISTED), {0: "blue", 30: "orange"},
    ).unit("s").decimals(0)


def probers() -> Panel:
    ready = f"sum by ({CLUSTER}) (min by ({NODE}) {live(series('quorum_place_fit'))})"
    short = labelled(f"min({ready} < count by ({CLUSTER}) ({VOTERS}))", "some", "kind")
    return tile(
        "Probers ready",
        "Nodes that probe on time and reach enough targets, in the worst cluster. Good: all voters. "
        "With 0 and most targets down, check the probers' shared uplink.",
        {"{{kind}}": first(NONE_LISTED, complete(first(short, labelled(f"min({ready})", "all", "kind"))))}, {0: "red", 2: "orange"},
    ).override_by_name("all", properties({"thresholds": thresholds({1: "green"}).build()}))


def down_by_label() -> Panel:
    maintained = current(series("quorum_member_maintenance_info"))
    lost = f"({current_view('quorum_member_down_info')} unless on ({NODE}, member) {maintained})"
    info = series("quorum_member_down_info", TARGET)
    # Where Prometheus gives the leader a label of this name, it renames the target's own.
    renamed = copied(f"{info} and on ({NODE}, $label_name) {VIEW_INDEX}", "exported_$label_name", "quorum_value")
    own = copied(f"{info} unless on ({NODE}, $label_name) {VIEW_INDEX}", "$label_name", "quorum_value")
    values = f"group by ({MEMBER}, quorum_value) (({renamed} or {own}) and ignoring (quorum_value) {lost})"
    counts = f"topk(10, count by ({CLUSTER}, quorum_value) ({values}))"
    rows = f"sum by ({MEMBER}) ({copied(labelled(counts, '(not set)'), 'quorum_value', 'member')})"
    return listing(
        "Worst by $label_name", "The ten values of a label with the most targets down. 'Target label' at the top chooses the label.",
        Column("Label value", label="member"), CLUSTER_COLUMN,
        Column("Down", first(rows, none_down(f"{_count('unknown')} > 0")), style={"mappings": mappings({0: ("–", "text")})}, width=80),
        order=["-Down", "Label value"],
    )


def history() -> Panel:
    counts = f"max by ({CLUSTER}, state) " + view_peak("quorum_targets", 'state!="up"')
    panel = graph("Targets that are not up", "The most targets in each other state, in each step. Good: 0.", {"{{state}}": counts}, "none")
    for state, colour in {"down": "red", "unknown": GREY, "maintenance": "blue"}.items():
        panel.override_by_regexp(f"{state}.*", properties({"color": fixed(colour).build()}))
    return panel.decimals(0).fill_opacity(20).axis_soft_max(1)
