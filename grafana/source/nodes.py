"""Panels about how well the nodes work."""

from grafana_foundation_sdk.builders.common import VizTextDisplayOptions
from grafana_foundation_sdk.builders.timeseries import Panel as Graph

from board import line
from members import VOTERS, behind, each, heard
from panels import NAME_AND_VALUE, TEXT_WIDTH, Column, Panel, graph, mappings, matrix, tile, timeline, with_origin
from promql import (
    CLUSTER, MEMBER, NO_DATA, NODE, NOT_TARGET, RUNNING, VIEW, WITHOUT_VIEW, apart, coded, complete, copied, current_view, first,
    interrupted, labelled, latest, live, missing_seconds, named, peak, rate, series, view, view_peak, when,
)

TERM = series("quorum_raft_term")
LEADERLESS = f"(max by ({CLUSTER}) {live(series('quorum_raft_has_leader'))} == 0)"
# Worst last.
ROLES = {
    "leader": ("★ leader", "green"), "follower": ("follower", "blue"), "learner": ("learner", "purple"),
    "precandidate": ("pre-candidate", "orange"), "candidate": ("candidate", "red"),
}
# Worst last.
CAUSES = {
    "start": ("start", "blue"), "handover": ("handover", "blue"), "leader_exited": ("leader exited", "purple"),
    "slow_link": ("slow link", "purple"), "timeout": ("timeout", "purple"),
}


def leader() -> Panel:
    following = f"{TERM} unless {series('quorum_raft_has_leader')} == 0"
    terms = f"max by ({MEMBER}) ({latest('quorum_raft_leader_info')} * on ({NODE}) group_left () max by ({NODE}) ({following}))"
    return tile(
        "Leader", "The member that the nodes follow, and its term. Without one, check that enough voters run and reach each other.",
        {with_origin("{{member}}"): apart(f"topk by ({CLUSTER}) (1, {terms}) or on ({CLUSTER}) {labelled(LEADERLESS, 'none')}")},
        {1: "blue"}, {0: ("no leader", "red")}, NAME_AND_VALUE,
    ).unit("prefix:term ").text(VizTextDisplayOptions().title_size(22).value_size(14))


def failure_tolerance() -> Panel:
    # A leader of an earlier release counts a voter that responds and stores nothing.
    able = f"count by ({CLUSTER}) ({VOTERS} and {each('quorum_member_up', NOT_TARGET)} == 1 unless {behind()})"
    limit = f"clamp_min({able} - floor(count by ({CLUSTER}) ({VOTERS}) / 2) - 1, 0) and on ({CLUSTER}) {behind()}"
    return tile(
        "Failure tolerance",
        "Voters that can fail before the quorum is lost, in the worst cluster. A voter counts as failed if it lags more than "
        "ten election timeouts (10 s by default) or a minute. One or two voters always have 0. A broken link between voters can lower it "
        "too. At 0, ask `members can-stop` before you restart a node.",
        first(when(LEADERLESS, -1), complete(f"min({view('quorum_raft_failure_tolerance')} or {limit})")),
        {0: "red", 1: "green"}, {-1: ("quorum lost", "red")},
    )


def gap() -> Panel:
    total = series("quorum_unwatched_seconds_total") + "[$__range]"
    recorded = f"max(max by ({CLUSTER}) (max_over_time({total})) - min by ({CLUSTER}) (min_over_time({total})))"
    scraped = f"max({missing_seconds(f'group by ({CLUSTER}) ({VIEW})')} or $__range_s * {WITHOUT_VIEW})"
    return tile(
        "Time without a view",
        "How long the worst cluster had no view in the time range by its own record, "
        "and for how long Prometheus has had none since its first scrape. Good: 0.",
        {"cluster": first(complete(recorded), f"vector({NO_DATA})"), "Prometheus": scraped}, {0: "blue", 61: "orange"}, text=NAME_AND_VALUE,
    ).unit("s").decimals(0)


def new_term() -> str:
    """It looks further back than one step, because all nodes may have been down then."""
    return f"max by ({CLUSTER}) {peak(TERM)} - max by ({CLUSTER}) (last_over_time({TERM}[1h] offset $__interval)) > 0"


def last_election() -> Panel:
    codes = {cause: code for code, cause in enumerate(CAUSES)}
    return tile(
        "Last election", "Why the leader last changed, in the worst cluster. Leaders before version 0.5.0 do not say.",
        complete(f"max{coded(current_view('quorum_view_election_info'), 'cause', codes)}"),
        {0: "blue"}, dict(enumerate(CAUSES.values())),
    )


def terms() -> Panel:
    return graph(
        "Term",
        "Rises with each election. Good: flat, and the same on all nodes."
        + _plain("the cluster's term", "max by (cluster, job) (quorum_raft_term)"),
        {"{{member}}": f"max by ({MEMBER}) {named(TERM)}"}, "none", "last", descending=False,
    ).decimals(0)


def elections() -> Panel:
    """Differences between steps, because `increase` extrapolates. They miss what a node counted before a restart in the same step."""
    def ends(name: str) -> tuple[str, str]:
        """The last values before a step and in it. The node may be down at either end."""
        selector = series(name)
        return f"last_over_time({selector}[1h] offset $__interval)", f"({selector} or last_over_time({selector}[$__interval]))"

    (old_count, count), (old_start, start) = ends("quorum_raft_elections_started_total"), ends("process_start_time_seconds")
    in_step = (
        f"({count} and {start} != {old_start} or {count} - {old_count} >= 0"
        f" or {count} and time() - {start} < 60 + $__interval_ms / 1000 or 0 * {count})"
    )
    names = f"({latest('quorum_node_info')} or on ({NODE}) topk by ({NODE}) (1, last_over_time({series('quorum_node_info')}[$__interval])))"
    return graph(
        "Elections",
        "Elections that each node started, without pre-votes. Good: 0."
        + _plain("the elections won in the last hour", "round(sum by (cluster, job) (increase(quorum_raft_elections_won_total[1h])))"),
        {"{{member}}": f"max by ({MEMBER}) ({in_step} * on ({NODE}) group_left (member) {names})"}, "none", "sum",
    ).decimals(0).axis_soft_max(1)


def lag() -> Panel:
    return graph(
        "Replication lag",
        "The age of the oldest log entry that a follower lacks. Good: below a second. It rises while a member is down."
        + _plain("each member's lag", "max by (cluster, job, member) (quorum_member_raft_lag_seconds)"),
        {"{{member}}": f"max by ({MEMBER}) {view_peak('quorum_member_raft_lag_seconds')}"}, "s", "max",
    ).axis_soft_max(1)


def consensus() -> list[Panel]:
    held = coded(peak(series("quorum_raft_role")), "role", {role: code for code, role in enumerate(ROLES)})
    roles = f"max by ({MEMBER}) ({named(held)} unless on ({NODE}) {interrupted(RUNNING, NODE)})"
    return line(
        7,
        (15, 12, timeline("Role of each node", "Good: one leader per cluster. A lasting pre-candidate finds no majority.",
                          roles, dict(enumerate(ROLES.values())))),
        (18, 12, _p99("Commit latency", "From a proposal to its commit. Good: milliseconds. Slow disks or links raise it.",
                      "quorum_raft_commit_duration_seconds")),
        (19, 12, _p99("Disk sync latency", "Good: milliseconds. A node whose writes outlast the election timeout stops voting.",
                      "quorum_storage_sync_duration_seconds")),
        (20, 12, _per_node("Store size", "Good: bounded.", series("quorum_storage_log_size_bytes"), "bytes")),
    )


def links() -> Panel:
    members = copied(series("quorum_member_info"), "member", "to")
    own = copied(copied(named(heard()), "member", "from"), "peer", "to")
    known = f"{current_view('quorum_cluster_link_up')} or 2 + {own} unless on ({CLUSTER}) {VIEW}"
    words = {0: ("✕ lost", "red"), 1: ("✓ reached", "green"), 2: ("no response", "orange"), 3: ("responds", "purple")}
    return matrix(
        "Who reaches whom",
        "A lost column is a faulty member, a lost row a faulty observer, a lost cell a faulty link. "
        "Without a view, it shows the remaining nodes' own connections.",
        f"min by ({CLUSTER}, from, to) (({known}) and on ({CLUSTER}, to) {members})", Column("Observer", label="from", width=TEXT_WIDTH),
        "to", {"mappings": mappings(words), "custom.displayMode": "color-background-solid"},
    )


def connections() -> list[Panel]:
    failures = f"max by ({MEMBER}) {rate('quorum_heartbeat_failures_total')}"
    return line(
        8,
        (11, 24, links()),
        (12, 14, graph("Round trip between nodes", "Good: steady, and far below the heartbeat interval.",
                       {"{{member}} → {{peer}}": f"max by ({MEMBER}, peer) {named(peak(series('quorum_link_rtt_seconds')))}"}, "s")),
        (13, 10, _faults("Heartbeats without a response", "Per second. Good: none.", {"{{member}}": _or_none(failures, failures)})),
    )


def process() -> list[Panel]:
    files = f"{series('process_open_fds')} / {series('process_max_fds')}"
    return line(
        7,
        (22, 12, _per_node("CPU", "Of one core. Good: a few percent.", rate("process_cpu_seconds_total"), "percentunit")),
        (23, 12, _per_node("Memory", "Good: flat.", series("process_resident_memory_bytes"), "bytes")),
        (24, 12, _per_node("Open files", "Of the limit. Good: far from 100 %.", files, "percentunit").max(1)),
        (25, 12, _per_node("Scrape duration", "Good: far below the scrape timeout.", series("scrape_duration_seconds"), "s")),
        (26, 12, _faults("Refused requests", "HTTP responses other than 200, per second. Good: none.",
                         {"{{member}} {{code}}": _errors("quorum_http_requests_total", "code", 'code!="200"')})),
        (27, 12, _faults("Failed leadership checks", "Per second. Good: none, except while the leader changes.", {
            "{{member}} {{reason}}": _errors("quorum_view_proof_failures_total", "reason", 'reason!="not_leader"'),
        })),
        (28, 24, _faults("Errors between nodes", "Messages that a full queue dropped, and refused connections, per second. Good: none.", {
            "dropped: {{member}} {{peer}}": copied(_errors("quorum_transport_dropped_messages_total", "peer"), "peer", "peer", "→ $1"),
            "refused: {{member}} {{reason}}": _errors("quorum_transport_rejected_connections_total", "reason"),
        })),
    )


def _plain(subject: str, query: str) -> str:
    """A paragraph of Markdown with a query of docs/own-alerts.md, because a panel's own query is too long to copy."""
    return f"\n\nFor your own graph of {subject}, use `{query}`."


def _per_node(title: str, description: str, query: str, unit: str) -> Graph:
    return graph(title, description, {"{{member}}": f"max by ({MEMBER}) {named(query)}"}, unit)


def _p99(title: str, description: str, histogram: str) -> Panel:
    return _per_node(f"{title}, 99th percentile", description, f"(histogram_quantile(0.99, {rate(histogram + '_bucket')}) >= 0)", "s")


def _faults(title: str, description: str, queries: dict[str, str]) -> Panel:
    return graph(title, description, queries, "short", "max last").axis_soft_max(1)


def _errors(counter: str, label: str, *matchers: str) -> str:
    """A counter may have no series before its first error, so one that always exists tells whether there are rates."""
    rates = f"max by ({MEMBER}, {label}, handler) {named(rate(counter, *matchers))}"
    return _or_none(f"sum by ({MEMBER}, {label}) ({rates})", rate("quorum_raft_elections_started_total"))


def _or_none(query: str, rates: str) -> str:
    """Only series above zero. A cluster without any has one line at zero, for as long as it has `rates`."""
    return f"{query} > 0 or on ({CLUSTER}) " + labelled(f"0 * group by ({CLUSTER}) ({rates})", "none")
