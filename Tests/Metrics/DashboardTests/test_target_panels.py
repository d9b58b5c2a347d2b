"""The values and colours of the targets' dashboard, with and without its filters."""

import time

import pytest
from pytest import approx

from backfill import FLAGS, backfill
from history import Phase
from programs import Prometheus
from screen import GREY, NO_DATA, TARGETS, Screen

BEFORE = Phase(65)
HISTORIES = {
    "healthy": [BEFORE],
    "leader dead": [BEFORE, Phase(12, down=range(1)), Phase(6, down=range(1), dead="a", leader="b", term=2)],
    "two views": [Phase(65, down=range(1)), Phase(0.5, leader="b", term=2, after_restart=True)],
    "quorum lost": [BEFORE, Phase(6, dead="ab", leader="")],
    "all nodes gone": [BEFORE, Phase(6, dead="abc", leader="")],
    "rack unknown": [BEFORE, Phase(6, unknown=range(24))],
    "never known": [Phase(65, unknown=range(48))],
    "maintenance": [BEFORE, Phase(30, down=range(1), maintenance=range(1)), Phase(10, down=range(1))],
    "nodes in a rack": [Phase(65, down=range(24), node_labels={"rack": "r1"})],
    "fast ones down": [BEFORE, Phase(6, down=range(9))],
    "rack down": [BEFORE, Phase(6, down=range(24))],
    "rack partly back": [BEFORE, Phase(12, down=range(24)), Phase(6, down=range(9))],
    "unnamed": [Phase(1, 1, down=range(1), target_name="db{}:5432")],
    "unwell": [BEFORE, Phase(6, slow=range(23, 25), unknown=range(5, 6), isolated="c")],
    "no targets": [Phase(65, targets=0)],
}
UP, DOWN, NO_TARGETS, UNKNOWN = ("● up", "green"), ("▼ down", "red"), ("no targets", GREY), ("some unknown", "orange")


@pytest.fixture(scope="module")
def show(stack, tmp_path_factory):
    prometheus = Prometheus(stack, tmp_path_factory.mktemp("targets"), "{}", *FLAGS)
    end = int(time.time()) // 60 * 60
    for cluster, phases in HISTORIES.items():
        backfill(prometheus, cluster, phases, end)
    return lambda cluster, **filters: Screen(prometheus, end, dashboard=TARGETS, cluster=cluster, **filters)


@pytest.mark.parametrize("cluster, filters, down, up, unknown, listed", [
    ("healthy", {}, (0, "green"), 48, 0, "none"),
    ("healthy", {"value": "r0", "search": "db2"}, (0, "green"), 5, 0, "none"),
    ("healthy", {"label": "team"}, (0, "green"), 48, 0, "none"),
    ("healthy", {"value": "r9"}, NO_TARGETS, "no targets", "no targets", "none"),
    ("no targets", {}, NO_TARGETS, "no targets", "no targets", "none"),
    ("leader dead", {"value": "(r0|r1)"}, (1, "red"), 47, 0, "db0"),
    ("leader dead", {"value": "r1"}, (0, "green"), 24, 0, "none"),
    ("two views", {}, (0, "green"), 48, 0, "none"),
    ("rack unknown", {"value": "r0"}, UNKNOWN, 0, 24, "0 down, 24 unknown"),
    ("rack unknown", {"value": "r1"}, (0, "green"), 24, 0, "none"),
    ("never known", {}, UNKNOWN, 0, 48, "0 down, 48 unknown"),
    ("never known|healthy", {"value": "r0"}, UNKNOWN, 24, 0, "0 down, 48 unknown"),
    ("nodes in a rack", {"value": "r1"}, (0, "green"), 24, 0, "none"),
    ("healthy|quorum lost", {}, NO_DATA, "no data", "no data", "no view: see Quorum cluster"),
])
def test_the_present_follows_the_filters(show, cluster, filters, down, up, unknown, listed):
    screen = show(cluster, **filters)
    assert (screen["Down"], screen["Up"].value, screen["Unknown"].value) == (down, up, unknown)
    assert [row.get("Target", row["Why"]) for row in screen["Down now"]] == [listed]


def test_an_address_is_shown_unless_it_is_the_name(show):
    assert show("leader dead").column("Down now", "Target", "address") == {"db0": "db0:5432"}
    assert show("unnamed").column("Down now", "Target", "address") == {"db0:5432": None}


@pytest.mark.parametrize("cluster", ["quorum lost", "all nodes gone", "never known", "no targets", "not scraped"])
def test_nothing_is_green_without_data(show, cluster):
    assert show(cluster).green() == set()


@pytest.mark.parametrize("cluster", ["healthy", "nodes in a rack", "quorum lost"])
def test_the_choices_are_the_targets_own_values(show, cluster):
    assert show(cluster).options("value") == ["r0", "r1"]
    assert show(cluster).options("label") == ["rack"]


def test_the_graphs_have_the_target_that_was_down_and_the_slowest(show):
    assert set(show("leader dead")["State over time"]) == {f"db{number}" for number in [0, *range(29, 48)]}


@pytest.mark.parametrize("cluster, bar, uptime", [
    ("leader dead", [UP, DOWN], (approx(0.8), "red")), ("quorum lost", [UP, None], (1, "blue")),
    ("maintenance", [UP, ("■ maintenance", "blue"), DOWN], (0.75, "red")), ("nodes in a rack", [DOWN], (0, "red")),
    ("rack unknown", [UP, ("? unknown", GREY)], (1, "blue")), ("two views", [DOWN, UP], (approx(2 / 240), "red")),
])
def test_a_target_has_one_bar_and_one_uptime_across_leaders(show, cluster, bar, uptime):
    screen = show(cluster, search="db0")
    assert screen["State over time"] == {"db0": bar}
    assert screen.column("Uptime by target", "Target", "Uptime") == {"db0": uptime}
    assert screen["Uptime"] == uptime


def test_latency_is_by_prober_and_ends_with_it(show):
    screen = show("leader dead", search="db9")
    assert screen["Latency by prober"] == {"a": None, "b": 0.02, "c": 0.03}
    assert screen["Latency by target"] == {"db9": approx(0.025)}
    assert screen["Slowest now"] == [{"Target": "db9", "At worst": 0.03, "b": 0.02, "c": 0.03}]


@pytest.mark.parametrize("cluster", ["fast ones down", "rack down", "rack partly back"])
def test_a_probers_latency_stays_level_when_fast_targets_die(show, cluster):
    screen = show(cluster)
    _, values = screen.series(screen.panels["Latency by prober"]["targets"][0])[0]
    assert list(set(values)) == [approx(0.0385)]


def test_the_slowest_target_comes_first(show):
    screen = show("healthy")
    slowest = [f"db{number}" for number in range(47, 27, -1)]
    assert list(screen.legend("Latency by target")) == [row["Target"] for row in screen["Slowest now"]] == slowest


def test_certificates_that_expire_first_come_first(show):
    days = show("two views").column("Certificates", "Target", "Days left")
    assert [(name, round(left)) for name, left in days.items()][::20] == [("db0", 0), ("db20", 20), ("db40", 40)]


@pytest.mark.parametrize("cluster, filters, names", [
    ("unwell", {}, ["prober c", "db5", "db23", "db24"]), ("unwell", {"value": "r1"}, ["prober c", "db24"]),
    ("healthy", {}, ["none"]), ("quorum lost", {}, ["all targets"]), ("never scraped", {}, ["no data"]),
])
def test_warnings_are_listed_worst_first(show, cluster, filters, names):
    assert [row["Name"] for row in show(cluster, **filters)["Warnings"]] == names
