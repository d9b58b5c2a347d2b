"""The values and colours of the targets' dashboard, with and without its filters."""

# What the filters select:
# - Target label, Value: the targets with this label and value. The label `job` also finds `exported_job`.
# - Name matches: the targets whose name contains a match of this regular expression
# - In graphs: the targets that the graphs and the panel "Slowest now" show.
# - Select a single cluster before you follow a link to a target's page.
#
# Limits, and their remedies:
# - "Warnings" does not show that a prober for a private network is missing. Read "Firing alerts".
# - While a target's state is unknown, its labels are not exported. So a filter by label counts that target under every value. Filter by
#   name.

import time

import pytest
from pytest import approx

from backfill import FLAGS, backfill
from history import Phase
from programs import Prometheus
from screen import GREY, NO_VIEW, TARGETS, Screen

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
    "imported": [Phase(
        1, 1, down=range(1), target_name="https://db{}/#http_2xx", address="https://db{}/",
        target_labels={"https://db0/#http_2xx": {"instance": "https://db0/"}},
    )],
    "moved": [BEFORE, Phase(6, down=range(1), target_labels={"db0": {"rack": "r1"}})],
    "unwell": [BEFORE, Phase(6, slow=range(23, 25), unknown=range(5, 6), isolated="c")],
    "no targets": [Phase(65, targets=0)],
    "lossy": [Phase(65, 3, lossy=range(1, 2), target_labels={"db1": {"rack": "r1"}})],
    # Each node returns with another `instance`, and only then do probes fail.
    "lossy later": [Phase(65, 1, lossy=range(0)), Phase(20, 1, lossy=range(1), members="cab", node_labels={"boot": "2"})],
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
    ("healthy", {"value": "r9"}, NO_TARGETS, 0, 0, "none"),
    ("no targets", {}, NO_TARGETS, 0, 0, "none"),
    ("leader dead", {"value": "(r0|r1)"}, (1, "red"), 47, 0, "db0"),
    ("leader dead", {"value": "r1"}, (0, "green"), 24, 0, "none"),
    ("two views", {}, (0, "green"), 48, 0, "none"),
    ("rack unknown", {"value": "r0"}, UNKNOWN, 0, 24, "none"),
    ("rack unknown", {"search": "db4."}, (0, "green"), 8, 0, "none"),
    ("never known", {}, UNKNOWN, 0, 48, "none"),
    ("never known|healthy", {"value": "r0"}, UNKNOWN, 24, 48, "none"),
    ("moved", {"value": "r1"}, (1, "red"), 24, 0, "db0"),
    ("nodes in a rack", {"value": "r0"}, (24, "red"), 0, 0, "db0"),
    ("nodes in a rack", {"value": "r1"}, (0, "green"), 24, 0, "none"),
    ("healthy|quorum lost", {}, NO_VIEW, 48, 0, "none"),
])
def test_the_present_follows_the_filters(show, cluster, filters, down, up, unknown, listed):
    screen = show(cluster, **filters)
    assert (screen["Down"], screen["Up"].value, screen["Unknown"].value) == (down, up, unknown)
    assert screen["Down now"][0]["Target"] == listed
    assert len(screen["Down now"]) == down[0] or listed == "none"


def test_an_address_is_shown_unless_it_is_the_name(show):
    assert show("leader dead").column("Down now", "Target", "Address") == {"db0": "db0:5432"}
    assert show("unnamed").column("Down now", "Target", "Address") == {"db0:5432": None}


def test_an_imported_url_is_shown_once(show):
    (row,) = show("imported")["Down now"]
    assert [title for title, cell in row.items() if "https://db0/" in str(cell)] == ["Target"]


def test_a_target_that_has_moved_has_its_history_under_its_new_label(show):
    screen = show("moved", value="r1")
    assert screen["Uptime by target"][0] == {"Target": "db0", "Cluster": "moved", "Uptime": (0.9, "red")}
    assert screen["State over time"]["db0 moved"] == [UP, DOWN]


@pytest.mark.parametrize("cluster", ["quorum lost", "all nodes gone", "never known", "no targets", "not scraped"])
def test_nothing_is_green_without_data(show, cluster):
    assert show(cluster).green() == set()


@pytest.mark.parametrize("cluster", ["healthy", "nodes in a rack", "quorum lost"])
def test_the_choices_are_the_targets_own_values(show, cluster):
    assert show(cluster).options("value") == ["r0", "r1"]
    assert show(cluster).options("label") == ["rack"]


def test_the_graphs_have_the_target_that_was_down_and_the_slowest(show):
    assert set(show("leader dead")["State over time"]) == {f"db{number} leader dead" for number in [0, *range(28, 48)]}


@pytest.mark.parametrize("cluster, bar, uptime", [
    ("leader dead", [UP, DOWN], (approx(0.8), "red")), ("quorum lost", [UP, None], (1, "blue")),
    ("maintenance", [UP, ("■ maintenance", "blue"), DOWN], (0.75, "red")), ("nodes in a rack", [DOWN], (0, "red")),
    ("rack unknown", [UP, ("? unknown", GREY)], (1, "blue")), ("two views", [DOWN, UP], (approx(2 / 240), "red")),
])
def test_a_target_has_one_bar_and_one_uptime_across_leaders(show, cluster, bar, uptime):
    screen = show(cluster, search="db0")
    assert screen["State over time"] == {f"db0 {cluster}": bar}
    assert screen.column("Uptime by target", "Target", "Uptime") == {"db0": uptime}
    assert screen["Uptime"] == uptime


def test_latency_is_by_prober_and_ends_with_it(show):
    screen = show("leader dead", search="db9")
    assert screen["Latency by prober"] == {"a leader dead": None, "b leader dead": 0.02, "c leader dead": 0.03}
    assert screen["Latency by target"] == {"db9 leader dead": approx(0.025)}
    assert screen["Slowest now"] == [{"Target": "db9 leader dead", "At worst": 0.03, "b": 0.02, "c": 0.03}]


@pytest.mark.parametrize("cluster", ["healthy", "fast ones down", "rack down", "rack partly back"])
def test_a_probers_latency_stays_level_when_fast_targets_die(show, cluster):
    screen = show(cluster)
    _, values = screen.series(screen.panels["Latency by prober"]["targets"][0])[0]
    assert list(set(values)) == [approx(0.0385)]


def test_the_slowest_target_comes_first(show):
    screen = show("healthy")
    slowest = [f"db{number} healthy" for number in range(47, 27, -1)]
    assert list(screen.legend("Latency by target")) == [row["Target"] for row in screen["Slowest now"]] == slowest


def test_certificates_that_expire_first_come_first(show):
    days = show("two views").column("Certificates", "Target", "Days left")
    assert [(name, round(left.value)) for name, left in days.items()][::20] == [("db0", 0), ("db20", 20), ("db40", 40)]


@pytest.mark.parametrize("cluster, filters, names", [
    ("unwell", {}, ["c prober is isolated", "db5 unknown", "db23 slow", "db24 slow"]),
    ("unwell", {"search": "db24"}, ["c prober is isolated", "db24 slow"]),
    ("unwell", {"value": "r0"}, ["c prober is isolated", "db5 unknown", "db23 slow"]),
    ("healthy", {}, ["none"]), ("quorum lost", {}, ["no view: see Quorum cluster"]), ("never scraped", {}, []),
])
def test_warnings_are_listed_worst_first(show, cluster, filters, names):
    assert [f"{row.get('Name', '')} {row['Warning']}".strip() for row in show(cluster, **filters).rows("Warnings")] == names


def test_failed_probes_show_for_each_target_and_prober(show):
    screen = show("lossy")
    assert [(row["Target"], row["Failed"]) for row in screen["Failed probes by target"]] == [
        ("db1", (approx(1 / 101), "orange")), ("db0", (0, "blue")), ("db2", (0, "blue"))]
    assert screen.column("Failed probes by prober", "Prober", "Failed") == {
        "a": (approx(1 / 301), "orange"), "b": (approx(1 / 301), "orange"), "c": (approx(1 / 4), "red")}
    assert screen["Phases"] == {"connect lossy": 0.25, "processing lossy": 1}


def test_a_prober_with_a_new_instance_has_one_share_of_failed_probes(show):
    screen = show("lossy later")
    # The third instance, which loses every other probe, is now b. So b has 20 minutes of failures, and 60 of successes.
    assert screen.column("Failed probes by prober", "Prober", "Failed")["b"] == (approx(1 / 4, abs=0.03), "red")


@pytest.mark.parametrize("filters", [{"search": "db1"}, {"value": "r1"}])
def test_failed_probes_follow_the_filters(show, filters):
    screen = show("lossy", **filters)
    assert list(screen.column("Failed probes by target", "Target", "Failed")) == ["db1"]
    assert screen.column("Failed probes by prober", "Prober", "Failed")["c"] == (approx(1 / 2), "red")


def test_without_detail_metrics_the_row_says_how_to_get_them(show):
    screen = show("healthy")
    assert "--watch.detail-metrics" in screen["Failed probes by target"] == screen["Failed probes by prober"]


@pytest.mark.parametrize("filters, is_shown", [
    ({}, True), ({"label": "rack", "value": "r1"}, True), ({"label": "rack", "value": "r0"}, False), ({"search": "db2"}, False)])
def test_the_percentile_of_response_times_is_the_median_of_the_probers(show, filters, is_shown):
    assert show("lossy", **filters)["Response time, 95th percentile"] == ({"db1 lossy": approx(0.195)} if is_shown else {})
