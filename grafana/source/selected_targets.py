"""Panels about the targets that the filters select."""

from members import WAITS, WORDS, waits, worst_state
from panels import (
    CLUSTER_COLUMN, GREY, SINCE, TEXT_WIDTH, TIME_WIDTH, UPTIME, UPTIME_STEPS, Column, Panel, graph, link, listing, mappings, matrix,
    properties, tile, timeline, wording,
)
from promql import (
    MEMBER, NO_TARGETS, NODE, REPLICAS, TARGET, VIEW, WITHOUT_VIEW, code_table, complete, copied, current, current_view, first, labelled,
    latest, of_highest, peak, series, view, when,
)
from scrape_labels import restored, without_role
from selection import GRAPHED, MOST_GRAPHED, NAMED, STEADY, in_state, maybe_unknown, selected
from targets import NONE_LISTED, SOME_UNKNOWN, none_down

REASONS = {
    "refused": "connection refused", "silent": "timed out", "closed": "connection closed", "unreachable": "host unreachable",
    "name server silent": "DNS timed out", "certificate": "certificate not valid", "no HTTP": "no HTTP response",
}
# Worst first.
WARNINGS = {
    "partial": "lost by some probers", "unreliable": "unreliable", "slow": "slow", "fallback": "up only through a fallback",
    "certificate": "certificate expiring",
}
LATENCY = "quorum_target_latency_seconds"
NAME = Column("Target", label="member", style=link("Open its page", "${page:raw}/?target=${__value.raw:percentencode}"))
NO_VIEW = "no view: see Quorum cluster"
ONLY_GRAPHED = f"It covers the targets under 'In graphs': by default the worst {MOST_GRAPHED} of the selection."


def _now(states: str) -> str:
    return f"(group by ({MEMBER}) {of_highest(in_state(states), VIEW)})"


# What a tile shows while it has nothing to count.
_ZERO = first(when(of_highest(selected("quorum_member_state", TARGET), VIEW), 0), when(VIEW, NO_TARGETS))
UNKNOWN = of_highest(maybe_unknown(), VIEW)


def down() -> Panel:
    return tile(
        "Down", "Selected targets that are down, except those in maintenance. Good: 0.",
        first(f"count{_now('down')}", when(UNKNOWN, SOME_UNKNOWN), complete(_ZERO)),
        {0: "green", 1: "red"}, {SOME_UNKNOWN: ("some unknown", "orange")},
    )


def count(title: str, state: str, colour: str) -> Panel:
    query = complete(first(f"count{_now(state)}", _ZERO))
    return tile(title, f"Selected targets that are {title.lower()}.", query, {0: GREY, 1: colour})


def _scrapes(states: str, by: str = "") -> str:
    """Adds up the scrapes of all leaders."""
    return f"sum by ({by}) {in_state(states, 'count_over_time')}"


def uptime() -> Panel:
    return tile(
        "Uptime", "Of all selected targets in the time range, without maintenance and the time without data.",
        first(f"1 - ({_scrapes('down')} or vector(0)) / {_scrapes('up|down')}", NONE_LISTED), UPTIME_STEPS,
    ).unit("percentunit").decimals(3)


def uptimes() -> Panel:
    ratio = f"({_scrapes('up', MEMBER)} or 0 * {_scrapes('down', MEMBER)}) / {_scrapes('up|down', MEMBER)}"
    return listing(
        "Uptime by target", "The 200 lowest in the time range, without maintenance and the time without data.",
        NAME, CLUSTER_COLUMN, Column("Uptime", f"bottomk(200, {ratio})", style=UPTIME, width=100), order=["Uptime", "Target"],
    )


def down_list() -> Panel:
    since = f"max by ({MEMBER}) {view('quorum_member_state_since_timestamp_seconds')}"
    latest_down = f"topk(200, 1000 * {since} and {_now('down')})"
    # The join with `latest_down` leaves out the members.
    info = restored(current(series("quorum_member_down_info")), "address")
    lost = f"group by ({MEMBER}) ({series('quorum_member_down_info')})"
    is_name = copied(lost, "member", "address")
    addressed = f"{info} unless on ({MEMBER}, address) {is_name} or on ({NODE}, member) max without (address) ({info})"
    waiting = f"({waits()} or on ({MEMBER}) {lost})"
    labels = without_role(restored(of_highest(f"({addressed})", VIEW), "reason"))
    causes = f"{labels} * on ({MEMBER}) group_left (wait) ({latest_down} * on ({MEMBER}) group_left (wait) {waiting})"
    scraped = f"topk by ({MEMBER}) (1, max without (instance, role, {REPLICAS}) ({causes}))"
    rows = labelled(copied(scraped, "exported_$column_label", "$column_label"), "", "exported_$column_label")
    # Under "Target", the text would be a link.
    placeholder = copied(none_down(f"count(group by ({MEMBER}) {UNKNOWN})"), "member", "reason")
    explained = labelled(f'label_replace({placeholder}, "reason", "{NO_VIEW}", "member", "no data")', "")
    unseen = labelled(f"0 * {WITHOUT_VIEW}", NO_VIEW, "reason")
    return listing(
        "Down now",
        "The last 200 selected targets that went down, with their labels. The name links to the target's page. "
        "Labels that Prometheus adds to the leader appear too. If both have a label, the target's is under exported_NAME, "
        "or replaces the leader's if it is the 'Target label'.",
        # The labels share the rest.
        NAME._replace(width=TEXT_WIDTH + 20), CLUSTER_COLUMN, Column("Why", label="reason", style=wording(REASONS), width=280),
        Column("Page waits", label="wait", style=wording(WAITS), width=150),
        Column("Since", first(f"{rows} or {unseen}", explained), style=SINCE, width=TIME_WIDTH), order=["-Since", "Target"],
    )


def warnings() -> Panel:
    probers = copied(current_view("quorum_prober_warning"), "member", "member", "prober $1")
    lost = copied(copied(current_view("quorum_targets_without_probers"), "titles", "member"), "missing", "kind", "no data: $1")
    # A few, so that they do not push the warnings out of the table.
    unknown = labelled(f"topk(20, {_now('unknown')})", "unknown", "kind")
    warned = f"group by ({MEMBER}, kind) {of_highest(selected('quorum_target_warning'), VIEW)}"
    known = code_table("kind", {kind: rank for rank, kind in enumerate(WARNINGS, 4)})
    ranks = f"{known} or 99 * group by (kind) ({series('quorum_target_warning')})"
    ranked = f"{probers} or 2 * {lost} ^ 0 or on ({MEMBER}) 3 * {unknown} or {warned} * on (kind) group_left () ({ranks})"
    # "Down now" has these rows last, below the targets of other clusters.
    unseen = labelled(labelled(f"0 * {WITHOUT_VIEW}", "all targets"), NO_VIEW, "kind")
    rows = first(
        f"bottomk(200, min by ({MEMBER}, kind) ({unseen} or {ranked}))", labelled(when(VIEW, 0), "none"),
        labelled("vector(0)", "no data"),
    )
    return listing(
        "Warnings",
        "Clusters without a view, impaired probers, up to 20 unknown targets, and those that are lost by or short of probers, unreliable, "
        "slow, in need of a fallback, or near their certificate's expiry. "
        "The filters do not apply to clusters, probers, or targets without probers.",
        Column("Name", label="member"), CLUSTER_COLUMN,
        Column("Warning", rows, "kind", wording({**WARNINGS, "not_ready": "not ready"})), order=["Warning", "Name"],
    )


def states() -> Panel:
    return timeline("State over time", f"The worst state in each step. A gap: no data. {ONLY_GRAPHED}", worst_state(TARGET, GRAPHED), WORDS)


def _by_prober(query: str) -> str:
    names = copied(latest("quorum_node_info"), "member", "prober")
    return f"max by ({MEMBER}, prober) (({query}) * on ({NODE}) group_left (prober) {names})"


def latency_by_prober() -> Panel:
    def median(latencies: str) -> str:
        return f"quantile by ({NODE}) (0.5, max by ({NODE}, member) ({latencies}))"

    # The graphed targets are the dead and the slowest, so even their median would jump when the dead ones leave it.
    steady, graphed = series(LATENCY, STEADY), series(LATENCY, GRAPHED)
    return graph(
        "Latency by prober",
        f"The median duration of each prober's successful probes of the {MOST_GRAPHED} slowest selected targets "
        "that were not down in the time range. Without any, it covers those under 'In graphs'.",
        {"{{prober}}": _by_prober(f"{median(steady)} or {median(graphed)}")}, "s",
    )


def latency_by_target() -> Panel:
    return graph(
        "Latency by target", f"The median of the probers, each with its slowest successful probe in a step. {ONLY_GRAPHED}",
        {"{{member}}": f"quantile by ({MEMBER}) (0.5, max by ({NODE}, member) {peak(series(LATENCY, GRAPHED))})"}, "s",
    )


def slowest() -> Panel:
    # No member has a space in its name.
    worst = "At worst"
    rows = f"topk({MOST_GRAPHED}, max by ({MEMBER}) {selected(LATENCY)})"
    cells = _by_prober(f"{current(series(LATENCY, NAMED))} and on ({MEMBER}) {rows}")
    return matrix(
        "Slowest now", f"The {MOST_GRAPHED} slowest selected targets, with a column for each prober. "
        "An empty cell: the probe failed, or the target names other probers.",
        cells, Column("Target", label="member", width=380), "prober", {"unit": "s"}, worst,
    ).override_by_name(worst, properties({"custom.width": 100}))


def certificates() -> Panel:
    expiry = "quorum_member_certificate_expiry_timestamp_seconds"
    days = f"bottomk(200, (min by ({MEMBER}) {of_highest(selected(expiry), VIEW)} - time()) / 86400)"
    warned = f"group by ({MEMBER}) " + current_view("quorum_target_warning", 'kind="certificate"')
    state = f"clamp_max(2 * ({days} <= bool 0) + ({warned} or 0 * group by ({MEMBER}) ({series(expiry, NAMED)})), 2)"
    words = {0: ("valid", "blue"), 1: ("renew", "orange"), 2: ("expired", "red")}
    return listing(
        "Certificates", "The 200 selected targets whose TLS chains expire first. 'Renew' means that the cluster warns of the certificate.",
        NAME, CLUSTER_COLUMN, Column("Days left", days, style={"decimals": 1}, width=90),
        Column("State", state, style={"mappings": mappings(words), "custom.displayMode": "color-text"}, width=80),
        order=["Days left", "Target"],
    )
