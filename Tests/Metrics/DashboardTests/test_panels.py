"""The value and the colour of the panels over the default range. Each history is a cluster in one real Prometheus."""

import re
import time

import pytest
from pytest import approx

from backfill import FLAGS, backfill
from history import Phase
from programs import Prometheus, eventually, fetch
from screen import GREY, NO_DATA, Screen

BEFORE = Phase(65)
HISTORIES = {
    "healthy": [BEFORE],
    "rack down": [BEFORE, Phase(6, down=range(24))],
    "all down": [BEFORE, Phase(6, down=range(48))],
    "quorum lost": [BEFORE, Phase(6, dead="ab", leader="")],
    "all nodes gone": [BEFORE, Phase(6, dead="abc", leader="")],
    "long gone": [Phase(65, dead="abc", leader="", alert="QuorumAllTargetsGone")],
    "no targets": [Phase(65, targets=0)],
    "all unknown": [BEFORE, Phase(6, unknown=range(48))],
    "some unknown": [BEFORE, Phase(6, unknown=range(12))],
    "leader dead": [BEFORE, Phase(12, down=range(1)), Phase(6, down=range(1), dead="a", leader="b", term=2)],
    "two views": [BEFORE, Phase(0.5, down=range(1), leader="b", term=2, after_restart=True)],
    "unknown minute": [BEFORE, Phase(30, unknown=range(48)), Phase(29), Phase(6, down=range(24))],
    "gap": [BEFORE, Phase(30, dead="ab", leader=""), Phase(28, dead="abc", leader=""), Phase(25, unwatched=300)],
    "renamed": [BEFORE, Phase(30, members="abd")],
    "renamed at a restart": [BEFORE, Phase(30, members="abd", after_restart=True)],
    "moved": [BEFORE, Phase(30, members="acb")],
    "nodes in a rack": [BEFORE, Phase(6, down=range(24), node_labels={"rack": "nodes"})],
    "maintenance": [BEFORE, Phase(6, down=range(24), maintenance=range(20), dead="c", states={"c": "maintenance"})],
    "every state": [BEFORE, *(Phase(9 - at, states={"c": state}) for at, state in enumerate(["suspect", "degraded", "unknown"]))],
    "large": [Phase(6, targets=300, down=range(300), dead="c")],
}
UP, DOWN, NO_VIEW = ("● up", "green"), ("▼ down", "red"), ("◌ no data", "purple")
NO_TARGETS = ("no targets", GREY)


def blue(**values):
    return {name: (value, "blue") for name, value in values.items()}


HEALTHY = {
    "Targets down": (0, "green"), "Targets up": blue(up=48, of=48), "Members down": ("none", "green"), "Members up": blue(up=3, of=3),
    "Failure tolerance": (1, "green"), "Alerts": ("no rules", GREY), "Uptime of all targets": (1, "blue"), "Leader": blue(a=1),
    "Time without target data": (0, "blue"), "Probers ready": (3, "green"), "Time without a view": blue(cluster=0, Prometheus=0),
}
RACK_DOWN = {"Targets down": (24, "red"), "Targets up": blue(up=24, of=48), "Uptime of all targets": (0.95, "red")}
WITHOUT_VIEW = {
    "Targets down": NO_DATA, "Targets up": {"up": NO_DATA}, "Members down": NO_DATA, "Members up": {"up": NO_DATA},
    "Failure tolerance": NO_DATA, "Time without target data": (360, "orange"), "Probers ready": NO_DATA, "Leader": {"": NO_DATA},
    "Time without a view": {"cluster": NO_DATA, "Prometheus": (360, "orange")},
}
# How the tiles differ from those of a healthy cluster.
TILES = {
    "healthy": {}, "renamed": {}, "renamed at a restart": {}, "moved": {},
    "rack down": RACK_DOWN, "nodes in a rack": RACK_DOWN,
    "all down": {
        "Targets down": (48, "red"), "Targets up": blue(up=0, of=48), "Uptime of all targets": (0.9, "red"), "Probers ready": (0, "red"),
    },
    "quorum lost": WITHOUT_VIEW | {
        "Members up": {"up": NO_DATA, **blue(of=3)}, "Failure tolerance": ("quorum lost", "red"), "Leader": {"none": ("no leader", "red")},
    },
    "all nodes gone": WITHOUT_VIEW,
    "long gone": WITHOUT_VIEW | {
        "Alerts": (1, "red"), "Uptime of all targets": NO_DATA, "Time without target data": NO_DATA,
        "Time without a view": {"cluster": NO_DATA, "Prometheus": (3600, "orange")},
    },
    "no targets": {
        "Targets down": NO_TARGETS, "Targets up": {"up": NO_TARGETS}, "Uptime of all targets": NO_TARGETS,
        "Time without target data": NO_TARGETS, "Probers ready": NO_TARGETS,
    },
    "all unknown": {
        "Targets down": ("all unknown", "orange"), "Targets up": blue(up=0, of=48), "Time without target data": (360, "orange"),
        "Probers ready": (0, "red"),
    },
    "some unknown": {
        "Targets down": ("some unknown", "orange"), "Targets up": blue(up=36, of=48), "Time without target data": (90, "orange"),
    },
    "leader dead": {
        "Targets down": (1, "red"), "Targets up": blue(up=47, of=48), "Uptime of all targets": (approx(1 - 0.2 / 48), "orange"),
        "Members down": ("a", "red"), "Members up": blue(up=2, of=3), "Failure tolerance": (0, "red"), "Probers ready": (2, "orange"),
        "Leader": blue(b=2),
    },
    "unknown minute": RACK_DOWN | {"Uptime of all targets": (approx(56 / 59), "red"), "Time without target data": (60, "orange")},
    "gap": {
        "Time without target data": (300, "orange"), "Time without a view": {"cluster": (300, "orange"), "Prometheus": (300, "orange")},
    },
    "every state": {"Members down": NO_DATA, "Members up": blue(up=2, of=3)},
}


@pytest.fixture(scope="module")
def show(stack, tmp_path_factory):
    """The rules are loaded after the histories' end, so only a screen with `now=True` has them."""
    directory = tmp_path_factory.mktemp("panels")
    prometheus = Prometheus(stack, directory, "{}", *FLAGS, "--web.enable-lifecycle")
    end = int(time.time()) // 60 * 60
    for cluster, phases in HISTORIES.items():
        backfill(prometheus, cluster, phases, end, beyond=590)
    (directory / "prometheus.yml").write_text("rule_files: [rules/*.rules.yml]")
    fetch(f"{prometheus.url}/-/reload", b"")
    return lambda cluster, now=False, **more: Screen(prometheus, None if now else end, cluster=cluster, **more)


@pytest.mark.parametrize("cluster", TILES)
def test_every_tile_has_the_right_value_and_colour(show, cluster):
    screen = show(cluster)
    assert {title: screen[title] for title, panel in screen.panels.items() if panel["type"] == "stat"} == HEALTHY | TILES[cluster]


@pytest.mark.parametrize("cluster", HISTORIES)
def test_no_panel_fails_or_shows_nan(show, cluster):
    screen = show(cluster)
    assert [title for title in screen.panels if re.search(r"\b(nan|inf)\b", str(screen[title]))] == []


@pytest.mark.parametrize("cluster", ["quorum lost", "all nodes gone", "never scraped"])
def test_nothing_is_green_without_a_view(show, cluster):
    screen = show(cluster)
    assert screen.green() == set()
    assert screen["Targets that are down"] == [{"Target": "no data", "Since": "–"}]
    assert screen["Worst by $label"] == [{"rack": "no data", "Down": "–"}]


def test_a_healthy_cluster_is_green(show):
    screen = show("healthy")
    assert screen.green() == {
        "Targets down", "Members down", "Failure tolerance", "Probers ready", "Member states", "Members", "Role of each node",
        "Who reaches whom",
    }
    assert screen["Targets that are down"] == [{"Target": "none", "Since": "–"}]
    assert screen["Most downtime"] == [{"Target": "none", "Downtime": "–"}]


@pytest.mark.parametrize("lost", ["quorum lost", "all nodes gone", "long gone"])
def test_one_cluster_does_not_hide_the_trouble_of_another(show, lost):
    screen = show(f"healthy|{lost}")
    assert screen["Targets down"] == screen["Members down"] == screen["Probers ready"] == NO_DATA
    assert screen["Failure tolerance"] == TILES[lost]["Failure tolerance"]
    assert show(f"rack down|{lost}")["Targets down"] == (24, "red")


def test_no_graph_has_a_present_value_when_all_nodes_are_gone(show):
    screen = show("all nodes gone")
    graphs = [screen[title] for title, panel in screen.panels.items() if panel["type"] == "timeseries"]
    assert {value for graph in graphs for value in graph.values()} == {None}


@pytest.mark.parametrize(("cluster", "racks"), [("rack down", ["r0"]), ("all down", ["r0", "r1"]), ("nodes in a rack", ["r0"])])
def test_the_tables_name_the_targets_that_are_down(show, cluster, racks):
    screen, names = show(cluster), [f"db{number}" for number in range(24 * len(racks))]
    assert {row["Target"]: (row["Address"], row["Why"], row["Since"]) for row in screen["Targets that are down"]} == {
        name: (f"{name}:5432", "timed out", 1000 * (screen.end - 360)) for name in names
    }
    assert screen.column("Worst by $label", "rack", "Down") == dict.fromkeys(racks, 24)
    assert screen["Targets that are not up"] == {"down": len(names), "unknown": 0, "maintenance": 0}
    assert [row["Downtime"] for row in screen["Most downtime"]] == 20 * [0.1]
    assert [row["Uptime"] for row in screen["Least uptime, last hour"]] == 20 * [(0.9, "red")]


def test_downtime_spans_leaders_and_leaves_out_the_time_without_data(show):
    assert show("leader dead")["Most downtime"] == [{"Target": "db0", "Downtime": 0.2}]
    assert show("leader dead")["Least uptime, last hour"][0] == {"Target": "db0", "Uptime": (0.8, "red")}
    assert show("unknown minute")["Most downtime"][0]["Downtime"] == approx(6 / 59)


def test_only_the_newest_view_counts(show):
    screen = show("two views")
    assert screen["Targets up"] == blue(up=47, of=48)
    assert screen["Leader"] == blue(b=2)
    assert screen["Term"] == {"two views": 2}
    assert screen["Elections"]["b"] > screen["Elections"]["c"] == 0


def test_maintenance_is_not_down(show):
    screen = show("maintenance")
    assert (screen["Targets down"], screen["Members down"]) == ((4, "red"), ("none", "green"))
    assert {row["Target"] for row in screen["Targets that are down"]} == {"db20", "db21", "db22", "db23"}
    assert screen["Worst by $label"] == [{"rack": "r0", "Down": 4}]
    row = screen["Members"][0]
    assert (row["Member"], row["State"], row["Uptime"]) == ("c", ("■ maintenance", "blue"), (1, "blue"))
    assert (row["Maintenance"], row["Until"]) == ("new disk", 1000 * (screen.end + 3240))


def test_timelines_have_a_colour_per_state(show):
    assert show("leader dead")["Member states"] == {"a": [UP, DOWN], "b": [UP], "c": [UP]}
    assert show("every state")["Member states"]["c"] == [UP, ("◐ suspect", "orange"), ("▲ degraded", "yellow"), ("? unknown", GREY)]
    assert show("gap")["Member states"] == dict.fromkeys("abc", [UP, NO_VIEW, None, UP])
    assert show("quorum lost")["Role of each node"] == {
        "a": [("★ leader", "green"), None], "b": [("follower", "blue"), None], "c": [("follower", "blue"), ("pre-candidate", "orange")],
    }


def test_a_dead_member_comes_first_with_its_reason(show):
    screen = show("leader dead")
    assert screen["Members"][0] == {
        "Cluster": "leader dead", "Job": "quorum", "Member": "a", "Role": "voter", "State": DOWN, "Why": "connection refused",
        "Since": 1000 * (screen.end - 360), "Uptime": (approx(0.9, abs=0.001), "red"), "Lag": 30, "CPU": ("–", GREY),
        "url": "http://node0:10310",
    }
    assert screen["Members"][1]["CPU"] == (0.9, "orange")
    assert screen["Replication lag"] == {"a": 30, "b": 0, "c": 0}
    assert show("healthy|leader dead").column("Who reaches whom", "from\\to", "a") == {
        "a": ("", "transparent"), "b": ("✕ lost", "red"), "c": ("✕ lost", "red"),
    }


@pytest.mark.parametrize(("cluster", "members", "state"), [
    ("renamed", "abd", UP), ("renamed at a restart", "abd", UP), ("moved", "acb", UP),
    ("quorum lost", "abc", NO_VIEW), ("all nodes gone", "abc", NO_VIEW),
])
def test_each_member_has_one_row_with_its_latest_link(show, cluster, members, state):
    assert show(cluster).column("Members", "Member", "url") == {name: f"http://node{at}:10310" for at, name in enumerate(members)}
    assert show(cluster).column("Members", "Member", "State") == dict.fromkeys(members, state)


def test_annotations_mark_elections_and_deaths(show):
    screen = show("healthy|leader dead")
    marked = {event["name"]: [labels for labels, _ in screen.series(event)] for event in screen.json["annotations"]["list"]}
    cluster = {"cluster": "leader dead", "job": "quorum"}
    assert marked == {"New term": [cluster], "Member down": [cluster | {"member": "a"}]}


def test_links_lead_to_a_node_that_runs(show):
    screen = show("quorum lost")
    query = screen.variables["page"]["query"].removeprefix("query_result")
    assert [labels for labels, _ in screen.series({"expr": query, "instant": True})] == [{"url": "http://node2:10310"}]


def test_no_rules_is_not_the_same_as_no_alerts(show):
    assert show("healthy")["Firing alerts"] == [{"Alert": "no rules"}]


@pytest.mark.parametrize(("cluster", "tile", "rows"), [
    ("healthy", (0, "green"), ["none"]),
    ("never scraped", NO_DATA, ["no data"]),
    ("rack down", (24, "red"), 24 * ["QuorumServerDown"]),
    ("all down", (49, "red"), ["QuorumMostServersDown"] + 48 * ["QuorumServerDown"]),
    ("quorum lost", (1, "red"), ["QuorumNoLeader"]),
    ("large", (302, "red"), ["QuorumMostServersDown", "QuorumNodeDown"] + 98 * ["QuorumServerDown"]),
])
def test_the_alerts_of_the_bundled_rules_are_shown(show, cluster, tile, rows):
    def shown():
        screen = show(cluster, now=True)
        # Soon after the rules' first evaluation, however slow this machine is: later, alerts with a `for` join.
        began = screen.prometheus.ask("query", query='min_over_time(timestamp(ALERTS{alertname="QuorumWatchdog"})[1h:1s])')
        assert began
        screen.end = min(screen.end, float(began[0]["value"][1]) + 30)
        assert screen["Alerts"] == tile
        assert sorted(row["Alert"] for row in screen["Firing alerts"]) == rows

    eventually(shown, 60)
