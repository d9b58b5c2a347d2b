"""The few clauses that queries share. A query names one with `@`, as in `quorum_raft_term{@cluster}`.

Queries read no recording rule, so that a dashboard works without the rules. A store may hold each series once per Prometheus replica, so a
`sum` or `count` of the present follows a `group`, `max` or `topk`.
"""

from string import Template
from textwrap import dedent

CLAUSES: dict[str, str] = {
    # "Quorum cluster" shows one cluster. Prometheus renames `role` if the scrape job has that label too.
    "cluster": 'cluster="$cluster",job="$job"',
    "members": 'role!="target",exported_role!="target"',
    # The node with the newest view. Behind federation, the last view of a dead or former leader stays visible for five minutes.
    "leader": """
        topk(1,
          quorum_view_index{@cluster} * quorum_raft_is_leader > 0
          and on(instance) up{@cluster} == 1
        )""",
    # Good news needs a recent scrape, because `up` stays 1 for five minutes when the scraper dies with the node. Behind federation, a
    # sample can be as old as two scrape intervals. `last_over_time` alone would also find a series that has ended.
    "scraped": "up{@cluster} * last_over_time(up{@cluster}[135s]) == 1",
    "live_leader": """
        topk(1,
          quorum_view_index{@cluster} * quorum_raft_is_leader > 0
          and on(instance) @scraped
        )""",
    # With honor_labels, an alert can have its target's `job`.
    "posted": 'quorum_alert_due{cluster="$cluster",quorum_posted="true"} and on(instance) up{@cluster}',
    "with_name": "* on(instance) group_left(member) topk by(instance)(1, quorum_node_info{@cluster})",

    # "Quorum targets" shows several clusters.
    "clusters": 'cluster=~"$cluster",job=~"$job"',
    "search": 'member=~".*($search).*"',
    "leaders": """
        topk by(cluster,job)(1,
          quorum_view_index{@clusters} * quorum_raft_is_leader > 0
          and on(cluster,job,instance) up{@clusters} == 1
        )""",
    "all_scraped": "up{@clusters} * last_over_time(up{@clusters}[135s]) == 1",
    "live_leaders": """
        topk by(cluster,job)(1,
          quorum_view_index{@clusters} * quorum_raft_is_leader > 0
          and on(cluster,job,instance) @all_scraped
        )""",
    # Service discovery may have dropped a dead cluster's nodes, with their `up`.
    "clusters_without_view": """
        (
          last_over_time(quorum_build_info{@clusters}[7d]) and on(cluster,job) up{@clusters}
          or last_over_time(quorum_build_info{@clusters}[$__range])
        )
        unless on(cluster,job) @live_leaders""",
    # The filter is negative, because an unknown target has no `quorum_member_up`, and must not be hidden.
    "filtered": 'unless on(cluster,job,member) (quorum_member_info or quorum_member_up{@clusters,$label_name!~"$value"})',
    "filtered_in_range": """
        unless on(cluster,job,member) (
          last_over_time(quorum_member_info[$__range])
          or last_over_time(quorum_member_up{@clusters,$label_name!~"$value"}[$__range])
            unless on(cluster,job,member) quorum_member_up{@clusters,$label_name=~"$value"}
        )""",
    # A prober's name. A node can return with another `instance`, so a long range has several for one prober.
    "by_prober": """
        * on(cluster,job,instance) group_left(prober)
        label_replace(
          topk by(cluster,job,instance)(1, last_over_time(quorum_node_info{@clusters}[$__range])), "prober", "$1", "member", "(.+)"
        )""",
    # One series for each selected target. Its former state can still be visible, in another replica or behind federation.
    # Queries join it with the state that they count, because in VictoriaMetrics `timestamp` also finds series that have ended.
    "states": """
        topk by(cluster,job,member)(1, timestamp(quorum_member_state{@clusters,@search}))
        @filtered""",
}


class _Line(Template):
    delimiter = "@"
    # PromQL's own `@ end()` has a space.
    idpattern = "[a-z_]+"


def expanded(query: str) -> str:
    """The query with its clauses written out. The lines of a clause get the indentation of the line that names it."""
    lines: list[str] = []
    for text in dedent(query).strip().splitlines():
        line = _Line(text)
        clauses = {name: expanded(CLAUSES[name]) for name in line.get_identifiers()}
        indentation = text.removesuffix(text.lstrip())
        lines.append(line.safe_substitute(clauses).replace("\n", "\n" + indentation))
    return "\n".join(lines)
