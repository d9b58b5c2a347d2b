"""Panels about the members of a cluster."""

from panels import GREY, NAME, NAME_AND_VALUE, SINCE, UPTIME, Column, Panel, link, listing, mappings, thresholds, tile, timeline
from promql import (
    CLUSTER, MEMBER, NO_DATA, RUNNING, STEPS, VIEW, WITHOUT_VIEW, coded, complete, first, labelled, latest, named, of_highest, series,
    view, when,
)

NOT_TARGET = 'role!="target"'
# Worst first, because the table sorts by position.
STATES = {
    "down": ("▼ down", "red"), "suspect": ("◐ suspect", "orange"), "degraded": ("▲ degraded", "yellow"), "unknown": ("? unknown", GREY),
    "maintenance": ("■ maintenance", "blue"), "up": ("● up", "green"),
}
WORDS = {**dict(enumerate(STATES.values())), NO_DATA: ("◌ no data", "purple")}
REASONS = {"refused": "connection refused", "silent": "timed out", "closed": "connections closed", "stopped": "shut down gracefully"}
USAGE = {
    "unit": "percentunit", "min": 0, "max": 1, "custom.displayMode": "basic",
    "thresholds": thresholds({0: "green", 0.8: "orange", 0.95: "red"}).build(),
}

# By the node that has applied most, because a removed or partitioned node still lists former members.
LISTED = of_highest(series("quorum_member_info"), series("quorum_raft_applied_index"))


def each(name: str, *matchers: str) -> str:
    """A metric of the view, with one series per member whoever leads."""
    return f"max by ({MEMBER}) {view(name, *matchers)}"


def in_state(state: str) -> str:
    return "(" + each("quorum_member_state", f'state="{state}"', NOT_TARGET) + " == 1)"


def _state(members: str) -> str:
    codes = of_highest(coded("quorum_member_state", "state", STATES, NOT_TARGET), VIEW)
    return f"max by ({MEMBER}) {codes} or {NO_DATA} * group by ({MEMBER}) ({members})"


def down() -> Panel:
    # A tile that shows names is blank without a series, so "no data" is a series too.
    none = when(complete(f"{VIEW} unless on () {in_state('unknown')}"), 0)
    return tile(
        "Members down", "Members that a majority of the voters has lost. Good: none. The table 'Members' says why.",
        {"{{member}}": first(in_state("down"), labelled(none, "none"), labelled(f"vector({NO_DATA})", "no data"))},
        {0: "green", 1: "red"}, text=NAME,
    )


def up() -> Panel:
    reached = first(complete(f"sum({each('quorum_member_up', NOT_TARGET)})"), f"vector({NO_DATA})")
    return tile(
        "Members up", "Members that a majority of the voters reaches, of all members. Good: both numbers are the same.",
        {"up": reached, "of": f"count(group by ({MEMBER}) {LISTED})"}, {0: "blue"}, text=NAME_AND_VALUE,
    )


def states() -> Panel:
    return timeline(
        "Member states", "No data: no node served the view. A gap: Prometheus scraped no node.", _state(LISTED), WORDS,
    )


def table() -> Panel:
    gone = f"last_over_time({series('quorum_member_info')}[$__range]) and on ({CLUSTER}) {WITHOUT_VIEW} unless on ({CLUSTER}) {RUNNING}"
    rows = f"({LISTED} or {gone})"
    uptime = f"avg_over_time(({each('quorum_member_up', NOT_TARGET)} unless {in_state('maintenance')}){STEPS})"
    url = f"timestamp(group by ({MEMBER}, url) {named(latest('quorum_web_info'))})"
    maintenance = f'label_replace({view("quorum_member_maintenance_info", NOT_TARGET)}, "maintenance", "$1", "reason", "(.*)")'
    free_disk = f"{view('quorum_member_filesystem_available_bytes')} / {series('quorum_member_filesystem_size_bytes')}"
    free_memory = f"{each('quorum_member_memory_available_bytes')} / {each('quorum_member_memory_total_bytes')}"
    return listing(
        "Members", "Uptime leaves out maintenance and the time without a view. The name links to the member's status page.",
        Column("Cluster", label="cluster"), Column("Job", label="job"),
        Column("Member", label="member", style=link("Open its page", "${__data.fields.url}")),
        Column("Role", f"group by ({MEMBER}, role) {LISTED}", "role"),
        Column("State", _state(rows), style={"mappings": mappings(WORDS), "custom.displayMode": "color-background-solid"}),
        Column("Why", f"group by ({MEMBER}, reason) {view('quorum_member_down_info', NOT_TARGET)}", "reason",
               {"mappings": mappings({reason: (text, "text") for reason, text in REASONS.items()})}),
        Column("Maintenance", f"group by ({MEMBER}, maintenance) ({maintenance})", "maintenance"),
        Column("Until", f"1000 * {each('quorum_member_maintenance_end_timestamp_seconds', NOT_TARGET)}", style=SINCE),
        Column("Since", f"1000 * {each('quorum_member_state_since_timestamp_seconds', NOT_TARGET)}", style=SINCE),
        Column("Uptime", f"{uptime} and on ({MEMBER}) {rows}", style=UPTIME),
        Column("Lag", each("quorum_member_raft_lag_seconds"), style={"unit": "s"}),
        Column("CPU", each("quorum_member_cpu_usage_ratio"), style=USAGE),
        Column("Memory used", f"1 - {free_memory}", style=USAGE),
        Column("Disk used", f"max by ({MEMBER}) (1 - {free_disk})", style=USAGE),
        Column("url", f"topk by ({MEMBER}) (1, {url} or max_over_time({url}{STEPS})) and on ({MEMBER}) {rows}", "url",
               {"custom.hidden": True}),
        sort="State",
    )
