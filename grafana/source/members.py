"""Panels about the members of a cluster."""

from panels import (
    CLUSTER_COLUMN, GREY, NAME, SINCE, TEXT_WIDTH, TIME_WIDTH, UPTIME, Column, Panel, coloured, link, listing, mappings, thresholds, tile,
    timeline, with_origin, wording,
)
from promql import (
    CLUSTER, GONE, MEMBER, NO_DATA, NODE, NOT_TARGET, RESPONDING, RUNNING, STEPS, VIEW, VIEW_INDEX, WITHOUT_VIEW, apart, coded, copied,
    current, current_view, first, interrupted, labelled, latest, live, named, of_highest, peak, series, view, when,
)

# Worst first, because the table sorts by position.
STATES = {
    "down": ("▼ down", "red"), "suspect": ("◐ suspect", "orange"), "degraded": ("▲ degraded", "yellow"), "unknown": ("? unknown", GREY),
    "maintenance": ("■ maintenance", "blue"), "up": ("● up", "green"),
}
CODES = {state: code for code, state in enumerate(STATES)}
NO_RESPONSE = -4
WORDS = {**dict(enumerate(STATES.values())), NO_DATA: ("◌ no verdict", "purple")}
# With the default election timeout, the failure tolerance leaves out a voter that lags more.
LAGGING_SECONDS = 10
# As in the alert QuorumMemberBehind.
BEHIND_SECONDS = 60
REASONS = {"refused": "connection refused", "silent": "timed out", "closed": "connections closed", "stopped": "shut down"}
WAITS = {
    "hold": "for its hold", "dependency": "for its parent", "recovering": "it responds again", "flapping": "it is flapping",
    "stopped": "it was shut down", "duplicate": "its twin pages", "no_data": "for data", "maintenance": "in maintenance",
}
USAGE = {
    "unit": "percentunit", "min": 0, "max": 1, "custom.displayMode": "basic",
    "thresholds": thresholds({0: "green", 0.8: "orange", 0.95: "red"}).build(),
}

# By the node that has applied most, because a removed or partitioned node still lists former members.
LISTED = of_highest(series("quorum_member_info"), series("quorum_raft_applied_index"))
VOTERS = f"group by ({MEMBER}) " + of_highest(series("quorum_member_info", 'role="voter"'), series("quorum_raft_applied_index"))
_LAST_LISTED = f"last_over_time({series('quorum_member_info')}[$__range]) and on ({CLUSTER}) ({series('up')} or {GONE})"
_ROWS = f"group by ({MEMBER}) ({LISTED} or {_LAST_LISTED} unless on ({CLUSTER}) {RUNNING})"
_SCRAPED = f"group by ({MEMBER}) ({latest('quorum_node_info')} and on ({NODE}) {RESPONDING})"


def each(name: str, *matchers: str) -> str:
    """A metric of the view, with one series per member whoever leads."""
    return f"max by ({MEMBER}) {current_view(name, *matchers)}"


def in_state(state: str) -> str:
    return "(" + each("quorum_member_state", f'state="{state}"', NOT_TARGET) + " == 1)"


def behind() -> str:
    return f"({each('quorum_member_raft_lag_seconds')} > {BEHIND_SECONDS})"


def waits(*matchers: str) -> str:
    """Why the page of an outage is not due, in the label `wait`."""
    reasons = copied(current_view("quorum_page_waiting", *matchers), "reason", "wait")
    return f"topk by ({MEMBER}) (1, group by ({MEMBER}, wait) ({reasons}))"


def heard() -> str:
    """Whether each node hears from each peer. The connection with a frozen peer stays up."""
    links, received = series("quorum_link_up"), series("quorum_transport_received_bytes_total")
    return f"(0 * {links} and irate({received}[3m]) == 0 unless rate({received}[15s]) > 0 or {links})"


def worst_state(*matchers: str) -> str:
    """The worst state in each step of a timeline. Only "down" outweighs a time without a view, which leaves the step empty."""
    scraped = f"max_over_time({series('quorum_member_state', *matchers)}[$__interval]) == 1"
    held = coded(f"({scraped} or {current_view('quorum_member_state', *matchers)})", "state", CODES)
    best_shown = f"{CODES['down']} * {interrupted(VIEW, CLUSTER)} or {CODES['up']} * group by ({CLUSTER}) {peak(VIEW_INDEX)}"
    return f"min by ({MEMBER}) {held} <= on ({CLUSTER}) group_left () ({best_shown})"


def down() -> Panel:
    # A tile that shows names is blank without a series, so "no data" is a series too.
    none = when(f"{VIEW} unless on () {in_state('unknown')}", 0)
    faults = f"{in_state('down')} or {labelled(f'{NO_DATA} * {WITHOUT_VIEW}', 'no data')}"
    return tile(
        "Members down", "Members that a majority of the voters has lost. Good: none. The table 'Members' says why.",
        {with_origin("{{member}}"): first(apart(faults), labelled(none, "none"), labelled(f"vector({NO_DATA})", "no data"))},
        {0: "green", 1: "red"}, text=NAME,
    )


def states() -> Panel:
    return timeline(
        "Member states", "The worst state in each step. No verdict: no node served the view. A gap: Prometheus scraped no node.",
        f"{worst_state(NOT_TARGET)} or {NO_DATA} * group by ({MEMBER}) {LISTED}", WORDS,
    )


def table() -> Panel:
    verdicts = f"min by ({MEMBER}) {coded(view('quorum_member_state', NOT_TARGET), 'state', CODES)}"
    state = f"{verdicts} or {NO_RESPONSE} * ({_ROWS} unless {_SCRAPED}) or {NO_DATA} * {_ROWS}"
    words = {**WORDS, NO_RESPONSE: ("✕ no verdict", "orange")}
    nodes = series("quorum_node_info")
    last_scrape = _last_seen(nodes, MEMBER)
    since = (
        f"{each('quorum_member_state_since_timestamp_seconds', NOT_TARGET)}"
        f" or {last_scrape} and {_ROWS} unless {_SCRAPED} unless on ({CLUSTER}) {VIEW}"
    )
    present = f"group by ({MEMBER}, url) {named(latest('quorum_web_info'))}"
    past = _last_seen(f"{nodes} * on ({NODE}) group_left (url) topk by ({NODE}) (1, {series('quorum_web_info')})", f"{MEMBER}, url")
    urls = f"topk by ({MEMBER}) (1, {present} or on ({MEMBER}) {past}) and on ({MEMBER}) {_ROWS}"
    leading = f"group by ({MEMBER}) {named(live(series('quorum_raft_is_leader') + ' == 1'))} and {_ROWS}"
    roles = f"{labelled(leading, 'leader', 'role')} or on ({MEMBER}) group by ({MEMBER}, role) {LISTED}"
    return listing(
        "Members",
        "The state is a majority's verdict. Without one, 'Why' and 'Since' tell what Prometheus and the remaining nodes see, "
        "which a faulty network can also cause. The leader has no 'Lag'. The name links to the member's status page.",
        Column("State", state, width=140,
               style={"mappings": mappings(words), "custom.displayMode": "color-background-solid", "custom.align": "left"}),
        Column("Member", label="member", style=link("Open its page", "${__data.fields.url:raw}")), CLUSTER_COLUMN,
        Column("Why", f"{_reasons()} and on ({MEMBER}) {_ROWS}", "reason", wording(REASONS), TEXT_WIDTH),
        Column("Page waits", f"{waits(NOT_TARGET)} and on ({MEMBER}) {_ROWS}", "wait", wording(WAITS), 150),
        Column("Since", f"1000 * ({since})", style=SINCE, width=TIME_WIDTH),
        Column("Role", f"topk by ({MEMBER}) (1, {roles})", "role", width=90),
        Column("Term", f"max by ({MEMBER}) {named(series('quorum_raft_term'))} and {_ROWS}", width=80),
        Column("Lag", each("quorum_member_raft_lag_seconds"), width=110,
               style={"unit": "s", **coloured({0: "text", 5: "orange", BEHIND_SECONDS: "red"})}),
        Column("url", f"{urls} or on ({MEMBER}) {labelled(_ROWS, '$page', 'url')}", "url", {"custom.hidden": True}),
        order=["State", "-Lag", "Member"],
    )


def machines() -> Panel:
    maintained = series("quorum_member_state", 'state="maintenance"', NOT_TARGET)
    counted = f"{view('quorum_member_up', NOT_TARGET)} unless on ({NODE}, member) {maintained} == 1"
    uptime = f"avg_over_time((max by ({MEMBER}) ({counted})){STEPS})"
    free_disk = f"{current_view('quorum_member_filesystem_available_bytes')} / {series('quorum_member_filesystem_size_bytes')}"
    free_memory = f"{current_view('quorum_member_memory_available_bytes')} / {series('quorum_member_memory_total_bytes')}"
    ends = f"1000 * {each('quorum_member_maintenance_end_timestamp_seconds', NOT_TARGET)}"
    notes = f"topk by ({MEMBER}) (1, group by ({MEMBER}, reason) {current_view('quorum_member_maintenance_info', NOT_TARGET)})"
    return listing(
        "Machines", "Uptime leaves out maintenance and the time without a view.",
        Column("Member", _ROWS, "member"), CLUSTER_COLUMN,
        Column("Uptime", f"{uptime} and {_ROWS}", style=UPTIME, width=110),
        Column("Maintenance ends", ends, style=SINCE, width=170),
        Column("Maintenance note", notes, "reason"),
        Column("CPU", each("quorum_member_cpu_usage_ratio"), style=USAGE, width=180),
        Column("Memory used", f"1 - max by ({MEMBER}) ({free_memory})", style=USAGE, width=180),
        Column("Disk used", f"max by ({MEMBER}) (1 - {free_disk})", style=USAGE, width=180),
        order=["Uptime", "-Disk used"],
    )


def _last_seen(query: str, by: str) -> str:
    """The last step at which the query had a result. With `timestamp`, Prometheus 2.42 takes minutes for a week."""
    return f"max_over_time((time() * group by ({by}) ({query})){STEPS})"


def _reasons() -> str:
    """For each member, the first text that applies, in the label `reason`."""
    unwell = {"degraded": "its disk hangs, or its data was deleted", "suspect": "some voters have lost it", "unknown": "has never reported"}
    # Each member has these series in every view, so they need no `current`.
    of_state = series("quorum_member_state", f'state=~"{"|".join(unwell)}"', NOT_TARGET) + " == 1"
    for state, text in unwell.items():
        of_state = f'label_replace({of_state}, "reason", "{text}", "state", "{state}")'
    lagging = f"{current(series('quorum_member_raft_lag_seconds'))} > {LAGGING_SECONDS}"
    of_view = f" or on ({NODE}, member) ".join([
        current(series("quorum_member_down_info", NOT_TARGET)), current(series("quorum_member_maintenance_info", NOT_TARGET)), of_state,
        labelled(lagging, f"is more than {LAGGING_SECONDS} s behind", "reason"),
    ])
    links = f"max by ({MEMBER}) ({copied(heard(), 'peer', 'member')})"
    seen = {
        "responds to Prometheus, has no leader": f"{_SCRAPED} and on ({MEMBER}) {named(series('quorum_raft_has_leader'))} == 0",
        "responds to Prometheus": _SCRAPED,
        "responds to peers, not to Prometheus": f"{links} == 1",
        "is not scraped": f"{_ROWS} unless on ({CLUSTER}) {series('up')} == 0",
        "no response to Prometheus or peers": f"group by ({MEMBER}) ({copied(series('quorum_link_up'), 'peer', 'member')})",
        "no response to Prometheus": _ROWS,
    }
    without_view = f" or on ({MEMBER}) ".join(labelled(query, text, "reason") for text, query in seen.items())
    reasons = f"{of_highest(f'({of_view})', VIEW)} or ({without_view}) unless on ({CLUSTER}) {VIEW}"
    return f"topk by ({MEMBER}) (1, group by ({MEMBER}, reason) ({reasons}))"
