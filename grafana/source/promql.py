"""PromQL that dashboards share. It reads no recording rule, so a dashboard works without the rules."""

from collections.abc import Iterable

CLUSTER = "cluster, job"
NODE = "cluster, job, instance"
MEMBER = "cluster, job, member"

STEP_SECONDS = 15
STEPS = f"[$__range:{STEP_SECONDS}s]"

# Values that stand in for a count or a ratio. Panels map them to words.
NO_DATA = -2
NO_TARGETS = -3


def series(name: str, *matchers: str) -> str:
    """A metric of the selected clusters."""
    return name + "{" + ",".join(['cluster=~"$cluster"', 'job=~"$job"', *matchers]) + "}"


def of_highest(query: str, rank: str) -> str:
    """Keeps the series of those nodes that have their cluster's highest `rank`."""
    return f"({query} and on ({NODE}) ({rank} == on ({CLUSTER}) group_left () max by ({CLUSTER}) ({rank})))"


def view(name: str, *matchers: str) -> str:
    """A metric of the newest view. Prometheus keeps a former leader's view until it scrapes that node again."""
    return of_highest(series(name, *matchers), VIEW)


def latest(info: str) -> str:
    """One series of an info metric per node. After a restart, Prometheus keeps one with former labels for five minutes."""
    return f"(topk by ({NODE}) (1, timestamp({series(info)})) ^ 0)"


def named(query: str) -> str:
    """Adds `member` to a node's own series."""
    return f"({query} * on ({NODE}) group_left (member) {latest('quorum_node_info')})"


def rate(name: str, *matchers: str) -> str:
    return f"rate({series(name, *matchers)}[$__rate_interval])"


def first(*queries: str) -> str:
    """The first query that has a result."""
    return "(" + " or on () ".join(f"({query})" for query in queries) + ")"


def when(condition: str, value: int) -> str:
    """A constant, while the condition has a result."""
    return f"(vector({value}) and on () ({condition}))"


def labelled(query: str, text: str, label: str = "member") -> str:
    return f'label_replace({query}, "{label}", "{text}", "", "")'


def coded(name: str, label: str, values: Iterable[str], *matchers: str) -> str:
    """Turns a metric with one series per state into the position of the present state in `values`."""
    states = (series(name, f'{label}="{value}"', *matchers) for value in values)
    return "(" + " or ".join(f"{code} * ({state} == 1)" for code, state in enumerate(states)) + ")"


def complete(query: str) -> str:
    """Good news counts only while every selected cluster serves its view."""
    return f"(({query}) unless on () {WITHOUT_VIEW})"


def missing_seconds(coverage: str) -> str:
    """For each series of `coverage`, which is 1 while all data is there: the time in the range that it leaves uncovered."""
    return f"{STEP_SECONDS} * (scalar(count_over_time(vector(1){STEPS})) - sum_over_time(({coverage}){STEPS}))"


VIEW = series("quorum_view_term")
RUNNING = series("quorum_build_info")
# The alert remembers a cluster that has been gone for longer than the range.
_GONE = series("ALERTS", 'alertname="QuorumAllTargetsGone"')
WITHOUT_VIEW = (
    f"(group by ({CLUSTER}) (last_over_time({RUNNING}[$__range]) and on ({CLUSTER}) {series('up')} or {_GONE})"
    f" unless on ({CLUSTER}) {VIEW})"
)
