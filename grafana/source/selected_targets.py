"""Panels about the targets that the filters select."""

from grafana_foundation_sdk.models.dashboard import DynamicConfigValue

from members import STATES, WORDS
from panels import GREY, SINCE, UPTIME, UPTIME_STEPS, Column, Panel, graph, link, listing, mappings, matrix, thresholds, tile, timeline
from promql import CLUSTER, MEMBER, NO_TARGETS, NODE, VIEW, coded, complete, first, labelled, latest, of_highest, series, view, when
from selection import GRAPHED, MOST_GRAPHED, in_state, maybe_unknown, selected
from targets import REASONS, SOME_UNKNOWN, TARGET, warning_list

LATENCY = "quorum_target_latency_seconds"
NAME = Column("Target", label="member", style=link("Open its page", "${page:raw}/?target=${__value.raw:percentencode}"))
ONLY_GRAPHED = f"It covers the targets under 'In graphs': by default the worst {MOST_GRAPHED} of the selection."


def _now(states: str) -> str:
    return of_highest(in_state(states), VIEW)


ZERO = first(when(_now(".+"), 0), when(VIEW, NO_TARGETS))
UNKNOWN = of_highest(maybe_unknown(), VIEW)


def down() -> Panel:
    return tile(
        "Down", "Selected targets that are down, except those in maintenance. Good: 0.",
        first(f"count{_now('down')}", when(UNKNOWN, SOME_UNKNOWN), complete(ZERO)),
        {0: "green", 1: "red"}, {SOME_UNKNOWN: ("some unknown", "orange")},
    )


def count(title: str, state: str, colour: str) -> Panel:
    return tile(title, f"Selected targets that are {title.lower()}.", complete(first(f"count{_now(state)}", ZERO)), {0: GREY, 1: colour})


def _scrapes(states: str, by: str = "") -> str:
    """Adds up the scrapes of all leaders."""
    return f"sum by ({by}) {in_state(states, 'count_over_time')}"


def uptime() -> Panel:
    return tile(
        "Uptime", "Of all selected targets in the time range, without maintenance and the time without data.",
        f"1 - ({_scrapes('down')} or vector(0)) / {_scrapes('up|down')}", UPTIME_STEPS,
    ).unit("percentunit").decimals(3)


def uptimes() -> Panel:
    ratio = f"({_scrapes('up', MEMBER)} or 0 * {_scrapes('down', MEMBER)}) / {_scrapes('up|down', MEMBER)}"
    return listing(
        "Uptime by target", "The 200 lowest in the time range, without maintenance and the time without data.",
        NAME, Column("Uptime", f"bottomk(200, {ratio})", style={**UPTIME, "decimals": 3}), sort="Uptime",
    )


def down_list() -> Panel:
    since = f"max by ({MEMBER}) {view('quorum_member_state_since_timestamp_seconds', TARGET)}"
    causes = f"group by ({MEMBER}, reason) ({view('quorum_member_down_info', TARGET)} and on ({MEMBER}) {_now('down')})"
    all_known = when(complete(f"{VIEW} unless on () {UNKNOWN}"), 0)
    rows = f"topk(200, 1000 * {causes} * on ({MEMBER}) group_left () {since})"
    return listing(
        "Down now", "The last 200 selected targets that went down. The name links to the target's page.", NAME,
        Column("Why", label="reason", style={"mappings": mappings({reason: (text, "text") for reason, text in REASONS.items()})}),
        Column("Since", first(rows, labelled(all_known, "none"), labelled("vector(0)", "no data")), style=SINCE),
        sort="Since", descending=True,
    )


def warnings() -> Panel:
    return warning_list(of_highest(selected("quorum_target_warning", TARGET), VIEW))


def states() -> Panel:
    state = of_highest(coded("quorum_member_state", "state", STATES, TARGET, GRAPHED), VIEW)
    return timeline("State over time", f"A gap: no data. {ONLY_GRAPHED}", f"min by (member) {state}", WORDS)


def _with_prober(query: str) -> str:
    names = f'label_replace({latest("quorum_node_info")}, "prober", "$1", "member", "(.*)")'
    return f"({query} * on ({NODE}) group_left (prober) {names})"


def latency_by_prober() -> Panel:
    return graph(
        "Latency by prober", f"The average duration of each prober's successful probes. {ONLY_GRAPHED}",
        {"{{prober}} {{cluster}}": f"avg by ({CLUSTER}, prober) {_with_prober(series(LATENCY, GRAPHED))}"}, "s",
    )


def latency_by_target() -> Panel:
    return graph(
        "Latency by target", f"The median of the probers whose probe succeeded. {ONLY_GRAPHED}",
        {"{{member}}": f"quantile by (member) (0.5, {series(LATENCY, GRAPHED)})"}, "s",
    )


def slowest() -> Panel:
    rows = f"{_with_prober(selected(LATENCY))} and on (member) topk({MOST_GRAPHED}, max by (member) {selected(LATENCY)})"
    return matrix(
        "Slowest now", f"The {MOST_GRAPHED} slowest selected targets, with a column for each prober. "
        "An empty cell: the probe failed, or the target names other probers.",
        f"sort_desc(max by (member, prober) ({rows}))", "member", "prober", {},
    ).override_by_field_type("number", [DynamicConfigValue("unit", "s"), DynamicConfigValue("custom.displayMode", "auto")])


def certificates() -> Panel:
    expiry = of_highest(selected("quorum_member_certificate_expiry_timestamp_seconds", TARGET), VIEW)
    style = {"decimals": 1, "thresholds": thresholds({7: "orange", 30: "blue"}, "red").build(), "custom.displayMode": "color-text"}
    return listing(
        "Certificates", "The 200 selected targets whose TLS chains expire first.",
        NAME, Column("Days left", f"bottomk(200, (min by ({MEMBER}) {expiry} - time()) / 86400)", style=style), sort="Days left",
    )
