"""PromQL that dashboards share. It reads no recording rule, so a dashboard works without the rules.

A store may hold each series once per Prometheus replica. So every `sum` or `count` of the present follows a `max` or `group`.
"""

from collections.abc import Mapping

CLUSTER = "cluster, job"
NODE = "cluster, job, instance"
MEMBER = "cluster, job, member"
TARGET = 'role="target"'
NOT_TARGET = 'role!="target"'
# For series whose other labels are not known in advance.
REPLICAS = "replica, prometheus_replica"
# The labels that `apart` adds.
ORIGIN, BOTH = "quorum_origin", "quorum_cluster_and_job"

STEP_SECONDS = 15
STEPS = f"[$__range:{STEP_SECONDS}s]"

# Values that stand in for a count or a ratio. Panels map them to words.
NO_DATA = -2
NO_TARGETS = -3


def series(name: str, *matchers: str) -> str:
    """A metric of the selected clusters."""
    return name + "{" + ",".join(['cluster=~"$cluster"', 'job=~"$job"', *matchers]) + "}"


def of_highest(query: str, rank: str) -> str:
    """Keeps the series of the node with its cluster's highest `rank`. That is a log index, so nodes that tie have the same series."""
    return f"({query} and on ({NODE}) topk by ({CLUSTER}) (1, {rank}))"


def view(name: str, *matchers: str) -> str:
    """A metric of the newest view. Prometheus keeps a former leader's view until it scrapes that node again."""
    return of_highest(series(name, *matchers), VIEW)


def current(selector: str) -> str:
    """Without the series that a later scrape lacks. They stay visible for five minutes behind federation, and after a restart.

    The offset allows for a scrape that arrives in parts. `timestamp` is slow, so this is for series that come and go.
    """
    scraped = f"min by ({NODE}) (timestamp({series('up')} offset {STEP_SECONDS}s))"
    return f"({selector} unless timestamp({selector}) < on ({NODE}) group_left () {scraped})"


def current_view(name: str, *matchers: str) -> str:
    """`view` for series that come and go."""
    return of_highest(current(series(name, *matchers)), VIEW)


def live(query: str) -> str:
    """Without the last samples of the nodes that no longer respond, which stay visible behind federation."""
    return f"({query} unless on ({NODE}) max by ({NODE}) ({series('up')}) == 0)"


def latest(info: str) -> str:
    """One series of an info metric per node. After a restart, Prometheus keeps one with former labels for five minutes."""
    # Not `^ 0`, with which VictoriaMetrics revives the series that `topk` has dropped.
    return live(f"topk by ({NODE}) (1, timestamp({series(info)}) and {series(info)}) * 0 + 1")


def named(query: str) -> str:
    """Adds `member` to a node's own series."""
    return f"({query} * on ({NODE}) group_left (member) {latest('quorum_node_info')})"


def apart(query: str) -> str:
    """Names each series' cluster in the label `ORIGIN`, if several clusters are selected."""
    joined = f'label_join({query}, "{BOTH}", "/", "cluster", "job")'
    return f'label_replace({joined}, "{ORIGIN}", "$1", "$origin_label", "/?(.*)")'


def rate(name: str, *matchers: str) -> str:
    """`$__rate_interval` follows a setting of the data source, and holds no two samples if Prometheus scrapes less often."""
    counter = series(name, *matchers)
    return f"(rate({counter}[$__rate_interval]) or rate({counter}[3m]) and {counter})"


def peak(selector: str) -> str:
    """The highest value in a step of a graph. A step between two scrapes has the present value."""
    return f"(max_over_time({selector}[$__interval]) or {selector})"


def view_peak(name: str, *matchers: str) -> str:
    """`peak` for a metric of the view. Each view was the newest when it was scraped."""
    return f"(max_over_time({series(name, *matchers)}[$__interval]) or {view(name, *matchers)})"


def interrupted(selector: str, by: str) -> str:
    """The clusters or nodes that ran when a step of a graph began, and lack `selector` for a part of it."""
    step = f"[$__interval:{STEP_SECONDS}s]"
    return (
        f"(count_over_time((group by ({by}) ({selector})){step}) < scalar(count_over_time(vector(1){step}))"
        f" and on ({by}) {RUNNING} offset $__interval)"
    )


def first(*queries: str) -> str:
    """The first query that has a result."""
    return "(" + " or on () ".join(f"({query})" for query in queries) + ")"


def when(condition: str, value: int) -> str:
    """A constant, while the condition has a result."""
    return f"(vector({value}) and on () ({condition}))"


def labelled(query: str, text: str, label: str = "member") -> str:
    return f'label_replace({query}, "{label}", "{text}", "", "")'


def copied(query: str, source: str, label: str, text: str = "$1") -> str:
    """Sets `label` from the label `source`, on the series that have one."""
    return f'label_replace({query}, "{label}", "{text}", "{source}", "(.+)")'


def code_table(label: str, codes: Mapping[str, int]) -> str:
    """A constant series for each value of `label`."""
    return " or ".join(labelled(f"vector({code})", value, label) for value, code in codes.items())


def coded(query: str, label: str, codes: Mapping[str, int]) -> str:
    """Turns one series per state into the codes of the states that hold."""
    return f"(({query} == 1) * on ({label}) group_left () ({code_table(label, codes)}))"


def complete(query: str) -> str:
    """Good news counts only while every selected cluster serves its view."""
    return f"(({query}) unless on () {WITHOUT_VIEW})"


def missing_seconds(coverage: str) -> str:
    """The time in the range, since a cluster's first scrape, that `coverage` leaves uncovered. It is 1 while all data is there."""
    running = f"group by ({CLUSTER}) ({RUNNING})"
    older = f"group by ({CLUSTER}) ({series('up')} offset $__range or last_over_time({RUNNING}[1d] offset $__range))"
    steps = (
        f"{older} * scalar(count_over_time(vector(1){STEPS}))"
        f" or 1 + floor((time() - min_over_time((time() * {running}){STEPS})) / {STEP_SECONDS})"
    )
    return f"{STEP_SECONDS} * (({steps}) - sum_over_time(({coverage} or 0 * {running}){STEPS}))"


VIEW_INDEX = series("quorum_view_index")
VIEW = live(f"{VIEW_INDEX} unless {series('quorum_raft_is_leader')} == 0")
RUNNING = series("quorum_build_info")
RESPONDING = f"({series('up')} == 1)"
# The alert remembers a cluster that has been gone for longer than the range.
GONE = series("ALERTS", 'alertname="QuorumAllTargetsGone"')
WITHOUT_VIEW = (
    f"(group by ({CLUSTER}) (last_over_time({RUNNING}[$__range]) and on ({CLUSTER}) {series('up')} or {GONE})"
    f" unless on ({CLUSTER}) {VIEW})"
)
