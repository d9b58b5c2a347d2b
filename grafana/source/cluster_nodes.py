"""The panels of "Quorum cluster" that say how well the nodes work: Raft, the connections and the process."""

from grafana_foundation_sdk.builders.timeseries import Panel as Graph

from panels import Column, Panel, filled, graph, label_tile, matrix, properties, timeline


def _per_node(title: str, description: str, unit: str, query: str) -> Graph:
    return graph(title, description, unit, {"{{member}}": f"max by(member)(\n  {query}\n  @with_name\n)"})


def _percentile(histogram: str) -> str:
    """Prometheus 3 can store a histogram as one native series, beside its buckets or in place of them."""
    names = [histogram + "_bucket", histogram]
    return "(" + "\n  or ".join(f"histogram_quantile(0.99, rate({name}{{@cluster}}[$__rate_interval])) >= 0" for name in names) + ")"


def _faults(title: str, description: str, queries: dict[str, str]) -> Panel:
    """A line at zero tells "none" from "not scraped", because a counter may have no series before its first error."""
    panel = graph(title, description, "short", {**queries, "scraped": "0 * group(up{@cluster} == 1)"}, "max last").axis_soft_max(1)
    return panel.override_by_name("scraped", properties({"custom.hideFrom": {"legend": True, "tooltip": True, "viz": False}}))


last_election = label_tile("Last election", "Why the leader last changed.", "cause", {
    "start": ("start", "blue"), "handover": ("handover", "blue"), "leader_exited": ("leader exited", "purple"),
    "slow_link": ("slow link", "purple"), "timeout": ("timeout", "purple"),
}, "group by(cause)(quorum_view_election_info{@cluster} and on(instance) @leader)").no_value("no data")

terms = graph("Term", "Rises with each election. Good: flat, and the same on all nodes.", "none", {"{{member}}": """
    max by(member)(
      quorum_raft_term{@cluster}
      @with_name
    )"""}, below="last").decimals(0)

# The difference between two steps, because `increase` extrapolates.
elections = graph(
    "Elections",
    "Elections that each node started, without pre-votes. Good: 0. Only 'Term' shows one before a node's first scrape or after its last.",
    "none", {"{{member}}": """
    max by(member)(
      clamp_min(
        quorum_raft_elections_started_total{@cluster}
        - last_over_time(quorum_raft_elections_started_total{@cluster}[1h] offset $__interval),
      0)
      @with_name
    )"""}, below="sum").decimals(0).axis_soft_max(1)

lag = graph(
    "Replication lag", "The age of the oldest log entry that a follower lacks. Good: below a second. It rises while a member is down.", "s",
    {"{{member}}": """
        max by(member)(
          max_over_time(quorum_member_raft_lag_seconds{@cluster}[$__interval])
          or quorum_member_raft_lag_seconds{@cluster}
        )"""}, below="max").axis_soft_max(1)

roles = timeline("Role of each node", "Green: leader. Blue: follower or learner. Lasting orange: it finds no majority.", {"{{member}}": """
    max by(member)(
      (quorum_raft_is_leader{@cluster} + quorum_raft_has_leader)
      @with_name
      and on(instance) @scraped
    )"""}, {0: ("no leader", "orange"), 1: ("follower", "blue"), 2: ("★ leader", "green")})

commit_latency = _per_node(
    "Commit latency, 99th percentile", "From a proposal to its commit. Good: milliseconds. Slow disks or links raise it.", "s",
    _percentile("quorum_raft_commit_duration_seconds"))
sync_latency = _per_node(
    "Disk sync latency, 99th percentile", "Good: milliseconds. A node whose writes outlast the election timeout stops voting.", "s",
    _percentile("quorum_storage_sync_duration_seconds"))
store_size = _per_node("Store size", "Good: bounded.", "bytes", "quorum_storage_log_size_bytes{@cluster}")

links = matrix(
    "Who reaches whom", "Red column: nobody reaches that member. Red row: that node reaches nobody. One red cell: a broken link.",
    Column("Observer", "from", 320, query="""
        min by(from,to)(
          (
            quorum_cluster_link_up{@cluster}
            and on(to) label_replace(quorum_member_info{@cluster}, "to", "$1", "member", "(.+)")
            or on(instance) label_replace(label_replace(-up{@cluster}, "from", "none", "", ""), "to", "Member", "", "")
          )
          and on(instance) @live_leader
        )"""),
    "to", {**filled({-1: ("no links to show", "transparent"), 0: ("✕ lost", "red"), 1: ("✓ reached", "green")}), "custom.align": "center"})

round_trips = graph("Round trip between nodes", "Good: steady, and far below the heartbeat interval.", "s", {"{{member}} → {{peer}}": """
    max by(member,peer)(
      quorum_link_rtt_seconds{@cluster}
      @with_name
    )"""})
heartbeats = _faults("Heartbeats without a response", "Per second. Good: none.", {
    "{{member}}": "max by(member)(rate(quorum_heartbeat_failures_total{@cluster}[$__rate_interval])) > 0"})

cpu = _per_node("CPU", "Of one core. Good: a few percent.", "percentunit", "rate(process_cpu_seconds_total{@cluster}[$__rate_interval])")
memory = _per_node("Memory", "Good: flat.", "bytes", "process_resident_memory_bytes{@cluster}")
files = _per_node(
    "Open files", "Of the limit. Good: far from 100 %.", "percentunit", "process_open_fds{@cluster} / process_max_fds{@cluster}").max(1)
scrapes = _per_node("Scrape duration", "Good: far below the scrape timeout.", "s", "scrape_duration_seconds{@cluster}")

refused_requests = _faults("Refused requests", "Responses other than 200, per second. Good: none.", {"{{member}} {{code}} {{handler}}": """
    max by(member,code,handler)(
      rate(quorum_http_requests_total{@cluster,code!="200"}[$__rate_interval])
      @with_name
    ) > 0"""})
failed_checks = _faults("Failed leadership checks", "Per second. Good: none, except as the leader changes.", {"{{member}} {{reason}}": """
    max by(member,reason)(
      rate(quorum_view_proof_failures_total{@cluster,reason!="not_leader"}[$__rate_interval])
      @with_name
    ) > 0"""})
transport_errors = _faults("Errors between nodes", "Messages that a full queue dropped, and refused connections, per second. Good: none.", {
    "dropped: {{member}} → {{peer}}": """
        max by(member,peer)(
          rate(quorum_transport_dropped_messages_total{@cluster}[$__rate_interval])
          @with_name
        ) > 0""",
    "refused: {{member}} {{reason}}": """
        max by(member,reason)(
          rate(quorum_transport_rejected_connections_total{@cluster}[$__rate_interval])
          @with_name
        ) > 0""",
})
