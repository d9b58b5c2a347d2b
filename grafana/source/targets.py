"""Panels about targets."""

from panels import GREY, NAME_AND_VALUE, SINCE, UPTIME, UPTIME_STEPS, Column, Panel, graph, listing, mappings, tile
from promql import (
    CLUSTER, MEMBER, NO_DATA, NO_TARGETS, NODE, VIEW, complete, first, labelled, missing_seconds, series, view, when,
)

TARGET = 'role="target"'
SOME_UNKNOWN, ALL_UNKNOWN = -4, -5
REASONS = {
    "refused": "connection refused", "silent": "timed out", "closed": "connection closed without a response",
    "unreachable": "no route to the host", "name server silent": "DNS timed out", "certificate": "invalid certificate",
    "no HTTP": "the response is not HTTP",
}


def _count(states: str = ".+", by: str = "") -> str:
    return f"sum by ({by}) " + view("quorum_targets", f'state=~"{states}"')


NONE_LISTED = when(complete(f"{VIEW} unless on () {_count()} > 0"), NO_TARGETS)


def _or_placeholder(query: str, label: str) -> str:
    """An empty table would not tell "nothing is down" from "nothing is known"."""
    all_known = when(complete(f"{VIEW} unless on () {_count('unknown')} > 0"), 0)
    return first(query, labelled(all_known, "none", label), labelled("vector(0)", "no data", label))


def down() -> Panel:
    unknown = f"{_count('unknown')} > 0"
    none_down = first(when(f"{unknown} == {_count()}", ALL_UNKNOWN), when(unknown, SOME_UNKNOWN), _count("down"))
    return tile(
        "Targets down", "Targets that a majority of the probers has lost, except those in maintenance. Good: 0.",
        first(f"{_count('down')} > 0", NONE_LISTED, complete(none_down)), {0: "green", 1: "red"},
        {SOME_UNKNOWN: ("some unknown", "orange"), ALL_UNKNOWN: ("all unknown", "orange")},
    )


def up() -> Panel:
    return tile(
        "Targets up", "Targets that are up, of all in the active list.",
        {"up": first(NONE_LISTED, complete(_count("up")), f"vector({NO_DATA})"), "of": complete(f"{_count()} > 0")},
        {0: "blue"}, text=NAME_AND_VALUE,
    )


def uptime() -> Panel:
    good, known = (series("quorum_targets", f'state=~"{states}"') for states in ["up", "up|down"])
    return tile(
        "Uptime of all targets", "The average over the time range, without maintenance and the time without data.",
        first(f"sum(sum_over_time({good}[$__range])) / (sum(sum_over_time({known}[$__range])) > 0)", NONE_LISTED), UPTIME_STEPS,
    ).unit("percentunit").decimals(3)


def gap() -> Panel:
    known = f"1 - {_count('unknown', CLUSTER)} / ({_count(by=CLUSTER)} > 0)"
    return tile(
        "Time without target data",
        "How long the average target was unknown or not scraped in the time range, in the worst cluster. Uptime leaves this time out.",
        first(f"max({missing_seconds(known)})", NONE_LISTED), {0: "blue", 30: "orange"},
    ).unit("s").decimals(0)


def probers() -> Panel:
    return tile(
        "Probers ready",
        "Nodes that probe on time and reach enough targets, in the worst cluster. Good: all nodes. "
        "With 0 and most targets down, check the probers' shared uplink.",
        first(NONE_LISTED, complete(f"min(sum by ({CLUSTER}) ({series('quorum_place_fit')}))")), {0: "red", 2: "orange", 3: "green"},
    )


def down_list() -> Panel:
    since = f"max by ({NODE}, member) ({series('quorum_member_state_since_timestamp_seconds', TARGET)})"
    rows = f"max without (instance, role) ({view('quorum_member_down_info', TARGET)} * on ({NODE}, member) group_left () {since})"
    return listing(
        "Targets that are down", "The last 200 that went down, with their labels. Those in maintenance are left out.",
        Column("Target", label="member"), Column("Address", label="address"),
        Column("Why", label="reason", style={"mappings": mappings({reason: (text, "text") for reason, text in REASONS.items()})}),
        Column("Since", _or_placeholder(f"topk(200, 1000 * {rows})", "member"), style=SINCE), sort="Since", descending=True,
    )


def warning_list(rows: str) -> Panel:
    words = {"partial": "lost by some probers", "certificate": "certificate expiring", "not_ready": "not ready"}
    probers = f'label_replace({view("quorum_prober_warning")}, "member", "prober $1", "member", "(.*)")'
    lost = f'label_replace({view("quorum_targets_without_probers")}, "member", "$1", "titles", "(.*)")'
    lost = f'label_replace({lost}, "kind", "no data: $1", "missing", "(.*)")'
    found = f"group by (member, kind) ({probers} or {lost} or topk(200, {rows}))"
    style = {"mappings": mappings({kind: (text, "text") for kind, text in words.items()})}
    return listing(
        "Warnings",
        "Targets that are unreliable, slow, lost by or short of probers, or near their certificate's expiry, and impaired probers.",
        Column("Name", label="member"), Column("Warning", _or_placeholder(found, "member"), label="kind", style=style),
        sort="Warning",
    )


def warnings() -> Panel:
    return warning_list(view("quorum_target_warning", TARGET))


def down_by_label() -> Panel:
    lost = f"({view('quorum_member_down_info', TARGET)} unless on ({MEMBER}) {series('quorum_member_maintenance_info', TARGET)})"
    # Where Prometheus gives the leader a label of this name, it renames the target's own.
    renamed = f'label_replace({lost} and on ({NODE}, $label) {VIEW}, "$label", "$1", "exported_$label", "(.*)")'
    counts = f"topk(10, count by ($label) ({renamed} or {lost} unless on ({NODE}, $label) {VIEW}))"
    return listing(
        "Worst by $label", "The ten values of a label with the most targets down. 'Target label' at the top chooses the label.",
        Column("Down", _or_placeholder(counts, "$label"), style={"mappings": mappings({0: ("–", "text")})}), sort="Down", descending=True,
    )


def history() -> Panel:
    return graph(
        "Targets that are not up", "Targets in each other state. Good: 0.", {"{{state}}": _count("down|unknown|maintenance", "state")},
        "none", down="red", unknown=GREY, maintenance="blue",
    ).decimals(0).fill_opacity(20)


def most_downtime() -> Panel:
    # This series exists only while a target is down, so the cost follows the downtime and not the length of the range.
    lost = f"sum by ({MEMBER}) (count_over_time({series('quorum_member_down_info', TARGET)}[$__range]))"
    blind = series("quorum_targets_blind") + "[$__range]"
    share = f"{lost} / on ({CLUSTER}) group_left () (sum by ({CLUSTER}) (count_over_time({blind}) - sum_over_time({blind})) > 0)"
    return listing(
        "Most downtime", "The twenty targets that were down longest in the time range, as a share of the time with data. "
        "Downtime in maintenance counts.",
        Column("Target", label="member"),
        Column("Downtime", _or_placeholder(f"topk(20, max by (member) ({share}))", "member"),
               style={"unit": "percentunit", "decimals": 3, "mappings": mappings({0: ("–", "text")})}),
        sort="Downtime", descending=True,
    )


def least_uptime() -> Panel:
    # This reads every sample of every target, so its range is fixed.
    samples = series("quorum_member_up", TARGET) + "[1h]"
    ratio = f"sum by (member) (sum_over_time({samples})) / sum by (member) (count_over_time({samples}))"
    return listing(
        "Least uptime, last hour",
        "The twenty targets with the least uptime in the hour before the end of the time range. Downtime in maintenance counts.",
        Column("Target", label="member"), Column("Uptime", f"bottomk(20, {ratio})", style=UPTIME), sort="Uptime",
    )
