"""Panels about how well the nodes work."""

from board import line
from members import each
from panels import NAME_AND_VALUE, Panel, graph, matrix, tile, timeline
from promql import (
    CLUSTER, MEMBER, NO_DATA, NODE, RUNNING, VIEW, WITHOUT_VIEW, coded, complete, first, labelled, latest, missing_seconds, named, rate,
    series, view, when,
)

TERM = series("quorum_raft_term")
LEADERLESS = f"(max by ({CLUSTER}) ({series('quorum_raft_has_leader')}) == 0)"
ROLES = {
    "leader": ("★ leader", "green"), "follower": ("follower", "blue"), "precandidate": ("pre-candidate", "orange"),
    "candidate": ("candidate", "red"), "learner": ("learner", "purple"),
}


def leader() -> Panel:
    terms = f"max by ({MEMBER}) ({latest('quorum_raft_leader_info')} * on ({NODE}) group_left () max by ({NODE}) ({TERM}))"
    return tile(
        "Leader", "The member that the nodes follow, and its term. Without one, check that enough voters run and reach each other.",
        {"{{member}}": f"topk by ({CLUSTER}) (1, {terms}) or on ({CLUSTER}) {labelled(LEADERLESS, 'none')}"},
        {1: "blue"}, {0: ("no leader", "red")}, NAME_AND_VALUE,
    ).unit("prefix:term ")


def failure_tolerance() -> Panel:
    return tile(
        "Failure tolerance",
        "Voters that can fail before the quorum is lost, in the worst cluster. One or two voters always have 0. At 0, restart no node.",
        first(when(LEADERLESS, -1), complete(f"min{view('quorum_raft_failure_tolerance')}")),
        {0: "red", 1: "green"}, {-1: ("quorum lost", "red")},
    )


def gap() -> Panel:
    total = series("quorum_unwatched_seconds_total") + "[$__range]"
    recorded = f"max(max by ({CLUSTER}) (max_over_time({total})) - min by ({CLUSTER}) (min_over_time({total})))"
    scraped = f"max({missing_seconds(f'group by ({CLUSTER}) ({VIEW})')} or $__range_s * {WITHOUT_VIEW})"
    return tile(
        "Time without a view",
        "How long the worst cluster had no view in the time range by its own record, and for how long Prometheus has none. Good: 0.",
        {"cluster": first(complete(recorded), f"vector({NO_DATA})"), "Prometheus": scraped}, {0: "blue", 61: "orange"}, text=NAME_AND_VALUE,
    ).unit("s").decimals(0)


def consensus() -> list[Panel]:
    roles = f"max by ({MEMBER}) {named(coded('quorum_raft_role', 'role', ROLES))}"
    elections = f"round(increase({series('quorum_raft_elections_started_total')}[$__rate_interval]))"
    return line(
        7,
        (15, 9, timeline("Role of each node", "Good: one leader per cluster. A lasting pre-candidate finds no majority.",
                         roles, dict(enumerate(ROLES.values())))),
        (16, 5, graph("Term", "Rises with each election. Good: flat.", {"{{cluster}}": f"max by ({CLUSTER}) ({TERM})"}, "none")),
        (40, 5, _per_node("Elections", "Elections that each node started, without pre-votes. Good: 0.", elections, "none")),
        (17, 5, graph("Replication lag", "The age of the oldest log entry that a member lacks. Good: below a second.",
                      {"{{member}}": each("quorum_member_raft_lag_seconds")}, "s")),
    ) + line(
        7,
        (18, 8, _p99("Commit latency", "From a proposal to its commit. Good: milliseconds. Slow disks or links raise it.",
                     "quorum_raft_commit_duration_seconds")),
        (19, 8, _p99("Disk sync latency", "Good: milliseconds. A node whose writes outlast the election timeout stops voting.",
                     "quorum_storage_sync_duration_seconds")),
        (20, 8, _per_node("Store size", "Good: bounded.", series("quorum_storage_log_size_bytes"), "bytes")),
    )


def connections() -> list[Panel]:
    members = f'label_replace({series("quorum_member_info")}, "to", "$1", "member", "(.*)")'
    links = f"min by (from, to) ({view('quorum_cluster_link_up')} and on ({CLUSTER}, to) {members})"
    failures = _or_none(f"sum by (member) ({rate('quorum_heartbeat_failures_total')})", VIEW)
    return line(
        8,
        (11, 10, matrix("Who reaches whom", "A lost column is a faulty member, a lost row a faulty observer, a lost cell a faulty link.",
                        links, "from", "to", {0: ("✕ lost", "red"), 1: ("✓ reached", "green")})),
        (12, 7, graph("Round trip between nodes", "Good: steady, and far below the heartbeat interval.",
                      {"{{member}} → {{peer}}": f"max by ({MEMBER}, peer) {named(series('quorum_link_rtt_seconds'))}"}, "s")),
        (13, 7, graph("Heartbeats without a response", "Per second. Good: none.", {"{{member}}": failures}, "short")),
    )


def process() -> list[Panel]:
    files = f"{series('process_open_fds')} / {series('process_max_fds')}"
    return line(
        7,
        (22, 6, _per_node("CPU", "Of one core. Good: a few percent.", rate("process_cpu_seconds_total"), "percentunit")),
        (23, 6, _per_node("Memory", "Good: flat.", series("process_resident_memory_bytes"), "bytes")),
        (24, 6, _per_node("Open files", "Of the limit. Good: far from 100 %.", files, "percentunit").max(1)),
        (25, 6, _per_node("Scrape duration", "Good: far below the scrape timeout.", series("scrape_duration_seconds"), "s")),
    ) + line(
        7,
        (26, 8, graph("Refused requests", "HTTP responses other than 200, per second. Good: none.",
                      {"{{member}} {{code}}": _errors("quorum_http_requests_total", "code", 'code!="200"')}, "short")),
        (27, 8, graph("Failed leadership checks", "Per second. Good: none, except while the leader changes.", {
            "{{member}} {{reason}}": _errors("quorum_view_proof_failures_total", "reason", 'reason!="not_leader"'),
        }, "short")),
        (28, 8, graph("Errors between nodes", "Messages that a full queue dropped, and refused connections, per second. Good: none.", {
            "dropped: {{member}} → {{peer}}": _errors("quorum_transport_dropped_messages_total", "peer"),
            "refused: {{member}} {{reason}}": _errors("quorum_transport_rejected_connections_total", "reason"),
        }, "short")),
    )


def _per_node(title: str, description: str, query: str, unit: str) -> Panel:
    return graph(title, description, {"{{member}}": f"max by ({MEMBER}) {named(query)}"}, unit)


def _p99(title: str, description: str, histogram: str) -> Panel:
    return _per_node(f"{title}, 99th percentile", description, f"(histogram_quantile(0.99, {rate(histogram + '_bucket')}) >= 0)", "s")


def _errors(counter: str, label: str, *matchers: str) -> str:
    return _or_none(f"sum by (member, {label}) {named(rate(counter, *matchers))}", RUNNING)


def _or_none(query: str, source: str) -> str:
    """Only series above zero. Without any, one line at zero for as long as `source` has data."""
    return first(f"{query} > 0", labelled(when(source, 0), "none"))
