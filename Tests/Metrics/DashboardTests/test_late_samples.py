"""Both dashboards when samples are old: the scraper has died with the nodes, or it is slow."""

import time
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest

from backfill import FLAGS, backfill
from history import Phase
from programs import Prometheus
from screen import DASHBOARD, NO_VIEW, TARGETS, Screen

Show = Callable[..., Screen]
HEALTHY: Phase = Phase(9, 2, alerts={"QuorumWatchdog": "none"})
# An agent that dies sends neither `up` nor staleness markers.
WITH_AGENTS: Phase = replace(HEALTHY, minutes=3, own_agents=True, after_restart=True)
HISTORIES: dict[str, list[Phase]] = {
    "healthy": [HEALTHY],
    "outage": [replace(HEALTHY, dead="c", down=range(1))],
    "leader lost": [HEALTHY, replace(WITH_AGENTS, dead="a", leader="b", term=2)],
    "majority lost": [HEALTHY, replace(WITH_AGENTS, dead="ab", leader="")],
    "followers lost": [HEALTHY, replace(WITH_AGENTS, dead="bc", leader="")],
    "site lost": [HEALTHY, replace(WITH_AGENTS, dead="abc", leader="")],
    "just killed": [HEALTHY, replace(HEALTHY, minutes=1, dead="c")],
    "just unscraped": [HEALTHY, replace(HEALTHY, minutes=1, unscraped="c")],
}


@pytest.fixture(scope="module")
def show(stack: ExitStack, tmp_path_factory: pytest.TempPathFactory) -> Show:
    """There is one scrape a minute. `age` is the time since the last one, in seconds."""
    prometheus = Prometheus(stack, tmp_path_factory.mktemp("late"), "{}", *FLAGS)
    end = int(time.time()) // 60 * 60 - 300
    for cluster, phases in HISTORIES.items():
        backfill(prometheus, cluster, phases, end, interval=60)
    return lambda cluster, dashboard=DASHBOARD, age=0: Screen(prometheus, end - 1 + age, 900, dashboard=dashboard, cluster=cluster)


def responses(screen: Screen) -> list[str]:
    return [cell.value for _, cell in sorted(screen.column("Members", "Member", "Responds").items())]


@pytest.mark.parametrize("cluster", ["majority lost", "followers lost", "site lost"])
def test_nothing_looks_healthy_three_minutes_after_machines_died_with_their_agents(show: Show, cluster: str) -> None:
    screen, targets = show(cluster), show(cluster, TARGETS)
    assert screen.green() == targets.green() == set()
    assert screen.column("Clusters", "Cluster", "State")[cluster] == ("no view", "red")
    assert screen["Members down"] == screen["Targets down"] == targets["Down"] == NO_VIEW
    assert screen["Failure tolerance"] == (NO_VIEW if cluster == "site lost" else ("quorum lost", "red"))
    assert screen["Leader"] == (NO_VIEW if cluster == "site lost" else ("no leader", "red"))
    assert targets["Down now"] == "no view"
    assert responses(screen) == ["✕ no" if name in HISTORIES[cluster][-1].dead else "yes" for name in "abc"]


def test_a_dead_leaders_last_view_gives_no_good_news(show: Show) -> None:
    screen = show("majority lost")
    assert screen["Firing alerts"] == screen["Worst by $label"] == "no view"
    assert show("majority lost", TARGETS)["Up"].value == 0


def test_the_survivors_take_over_from_a_leader_that_died_with_its_agent(show: Show) -> None:
    screen = show("leader lost")
    assert (screen["Members down"], screen["Targets down"], screen["Probers ready"]) == (("a", "red"), (0, "green"), (2, "orange"))
    assert screen["Role of each node"]["a"][-1] is None
    assert screen.options("page") == ["http://node1:10310", "http://node2:10310"]


@pytest.mark.parametrize("dashboard", [DASHBOARD, TARGETS], ids=lambda path: path.stem)
def test_nothing_flickers_while_samples_are_two_minutes_old(show: Show, dashboard: Path) -> None:
    """They get that old if a server federates every 60 s from one that scrapes every 60 s. The rest is for the scrapes' duration."""
    fresh, late = show("healthy", dashboard), show("healthy", dashboard, age=134)
    assert late.green() == fresh.green() != set()
    for title, panel in fresh.panels.items():
        if panel["type"] != "timeseries" and title not in ["Certificates", "Clusters"]:
            assert late[title] == fresh[title], title
    assert show("healthy", age=134).column("Clusters", "Cluster", "State")["healthy"].value == "healthy"


def test_what_is_down_stays_shown_when_samples_are_too_old(show: Show) -> None:
    screen, targets = show("outage", age=240), show("outage", TARGETS, age=240)
    assert screen.green() == targets.green() == set()
    assert screen["Members down"] == [("c", "red"), NO_VIEW]
    assert screen["Targets down"] == targets["Down"] == (1, "red")
    assert screen.column("Members", "Member", "State")["c"] == ("▼ down", "red")
    assert targets.column("Down now", "Target", "Why") == {"db0": "timed out"}


@pytest.mark.parametrize("cluster, response", [("just killed", "✕ no"), ("just unscraped", "only to peers")])
def test_the_first_scrape_tells_a_killed_node_from_an_unscraped_one(show: Show, cluster: str, response: str) -> None:
    assert responses(show(cluster)) == ["yes", "yes", response]
