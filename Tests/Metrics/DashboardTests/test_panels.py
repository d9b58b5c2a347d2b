"""The value and the colour of the panels over the default range. Each history is a cluster in one real Prometheus."""

# Editing a panel:
# - Some stat panels have a separate query for each text that they can show, so change a condition in all of their queries.

import functools
import re
import time
from collections.abc import Callable

import pytest
from pytest import approx

from backfill import FLAGS, backfill
from history import Phase
from programs import Prometheus, eventually, fetch
from screen import GREY, NO_DATA, NO_VIEW, TARGETS, Screen


def due(targets, *others):
    down = [{"alertname": "QuorumServerDown", "member": f"db{number}"} for number in range(targets)]
    return [alert | {"severity": "critical"} for alert in [*down, *others]]


MOST = {"alertname": "QuorumMostServersDown"}
BEFORE = Phase(65)
HISTORIES = {
    "healthy": [BEFORE],
    "rack down": [BEFORE, Phase(6, down=range(24), due=due(24))],
    "all down": [BEFORE, Phase(6, down=range(48), due=due(48, MOST))],
    "quorum lost": [BEFORE, Phase(6, dead="ab", leader="")],
    "all nodes gone": [BEFORE, Phase(6, dead="abc", leader="")],
    "long gone": [Phase(75, 0), Phase(65, dead="abc", leader="", alerts={"QuorumAllTargetsGone": "critical"})],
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
    "job with a url": [Phase(1, 0, node_labels={"url": "of-the-job"})],
    "nodes in a rack": [BEFORE, Phase(6, down=range(24), node_labels={"rack": "nodes"})],
    "maintenance": [BEFORE, Phase(6, down=range(24), maintenance=range(20), dead="c", states={"c": "maintenance"})],
    "every state": [BEFORE, *(Phase(9 - at, states={"c": state}) for at, state in enumerate(["suspect", "degraded", "unknown"]))],
    "large": [Phase(6, targets=300, down=range(300), dead="c", due=due(300, MOST, {"alertname": "QuorumNodeDown", "member": "c"}))],
}
# Each is for a few panels only.
SPECIAL = {
    # Federation marks no series as stale either.
    "federated recovery": [Phase(6, 2, down=range(1), dead="c"), Phase(1, 2, after_restart=True)],
    "federated leader lost": [Phase(6, 2), Phase(1, 2, dead="ab", leader="", after_restart=True)],
    "federated followers lost": [Phase(6, 2), Phase(1, 2, dead="bc", leader="", after_restart=True)],
    "new instance": [
        Phase(6, 2, members="a", down=range(1)), Phase(1, 2, members="a", node_labels={"instance": "renamed:10310"}, after_restart=True),
    ],
    "alone": [Phase(6, 1, members="a")],
    "alone and dead": [Phase(6, 1, members="a"), Phase(1, members="a", dead="a", leader="", after_restart=True)],
    "young": [Phase(6, 1)],
    "young with a gap": [Phase(12, 1), Phase(8, dead="abc", leader=""), Phase(6, 1)],
    "gap at the start": [Phase(75, 1), Phase(70, dead="abc", leader=""), Phase(50, 1)],
    "late targets": [Phase(12, 0), Phase(6, 1)],
    "behind": [Phase(1, 0, behind="c")],
    "lagging": [Phase(1, 0, behind="c", lag=20)],
    "frozen": [Phase(6, 0, members="abcde"), Phase(3, 0, members="abcde", dead="d", frozen="d")],
    "frozen majority": [Phase(3, 0, members="abcde"), Phase(1, 0, members="abcde", dead="abc", frozen="abc", leader="")],
    "frozen and behind": [Phase(3, 0, members="abcde", dead="d", frozen="d", behind="c")],
    "leader unscraped": [Phase(1, 0, unscraped="a")],
    "four of five": [Phase(1, 1, members="abcde", dead="e")],
    "warned": [Phase(1, 0, alerts={"QuorumA": "warning", "QuorumB": "warning"})],
    "paged": [Phase(1, 0, alerts={"QuorumA": "info", "QuorumB": "warning", "QuorumC": "critical"})],
    # Service discovery has dropped its nodes.
    "vanished": [Phase(12, 0), Phase(6, members="")],
    "long loss": [Phase(100, 1), Phase(95, dead="ab", leader=""), Phase(6, 1)],
    "emptied": [Phase(12, 1), Phase(6, 0)],
}
YES, NO = ("yes", "transparent"), ("✕ no", "red")
UP, DOWN, NO_VERDICT = ("● up", "green"), ("▼ down", "red"), ("◌ no verdict", "purple")
NO_TARGETS = ("no targets", GREY)


def blue(**values):
    return {name: (value, "blue") for name, value in values.items()}


# With these tiles of the other dashboard.
OF_TARGETS = ["Up", "Uptime", "Time without target data"]
HEALTHY = {
    "Targets down": (0, "green"), "Up": (48, "blue"), "Members down": ("none", "green"),
    "Failure tolerance": (1, "green"), "Alerts": ("no rules", GREY), "Uptime": (1, "blue"), "Leader": ("a", "blue"),
    "Time without target data": (0, "blue"), "Probers ready": (3, "green"), "Time without a view": blue(cluster=0, Prometheus=0),
    "Last election": ("start", "blue"),
}
RACK_DOWN = {"Targets down": (24, "red"), "Up": (24, "blue"), "Uptime": (0.95, "red")}
WITHOUT_VIEW = {
    "Targets down": NO_VIEW, "Up": NO_VIEW, "Members down": NO_VIEW, "Last election": NO_DATA,
    "Failure tolerance": NO_VIEW, "Time without target data": (360, "orange"), "Probers ready": NO_VIEW, "Leader": NO_VIEW,
    "Time without a view": {"Prometheus": (360, "orange")},
}
# How the tiles differ from those of a healthy cluster.
TILES = {
    "healthy": {}, "renamed": {}, "renamed at a restart": {}, "moved": {},
    "rack down": RACK_DOWN, "nodes in a rack": RACK_DOWN,
    "all down": {"Targets down": (48, "red"), "Up": (0, GREY), "Uptime": (0.9, "red"), "Probers ready": (0, "red")},
    "quorum lost": WITHOUT_VIEW | {
        "Failure tolerance": ("quorum lost", "red"), "Leader": ("no leader", "red"), "Probers ready": (1, "red"),
    },
    "all nodes gone": WITHOUT_VIEW,
    "long gone": WITHOUT_VIEW | {
        "Alerts": (1, "red"), "Uptime": NO_DATA, "Time without target data": (approx(3600, abs=15), "orange"),
        "Time without a view": {"Prometheus": (approx(3600, abs=15), "orange")},
    },
    "no targets": {
        "Targets down": NO_TARGETS, "Probers ready": NO_TARGETS, "Up": (0, GREY), "Uptime": NO_DATA, "Time without target data": NO_DATA,
    },
    "all unknown": {
        "Targets down": ("some unknown", "orange"), "Up": (0, GREY), "Time without target data": (360, "orange"),
        "Probers ready": (0, "red"),
    },
    "some unknown": {"Targets down": ("some unknown", "orange"), "Up": (36, "blue"), "Time without target data": (90, "orange")},
    "leader dead": {
        "Targets down": (1, "red"), "Up": (47, "blue"), "Uptime": (approx(1 - 0.2 / 48), "orange"),
        "Members down": ("a", "red"), "Failure tolerance": (0, "red"), "Probers ready": (2, "orange"), "Leader": ("b", "blue"),
        "Last election": ("leader exited", "purple"),
    },
    "unknown minute": RACK_DOWN | {"Uptime": (approx(56 / 59), "red"), "Time without target data": (60, "orange")},
    "gap": {
        "Time without target data": (300, "orange"), "Time without a view": {"cluster": (300, "orange"), "Prometheus": (300, "orange")},
    },
    "every state": {"Members down": ("some unknown", "orange")},
}


@pytest.fixture(scope="module")
def show(stack, tmp_path_factory):
    """The rules are loaded after the histories' end, so only a screen with `now=True` has them."""
    directory = tmp_path_factory.mktemp("panels")
    prometheus = Prometheus(stack, directory, "{}", *FLAGS, "--web.enable-lifecycle")
    end = int(time.time()) // 60 * 60
    for cluster, phases in HISTORIES.items():
        backfill(prometheus, cluster, phases, end, beyond=590)
    for cluster, phases in SPECIAL.items():
        backfill(prometheus, cluster, phases, end)
    (directory / "prometheus.yml").write_text("rule_files: [rules/quorum.rules.yml]")
    fetch(f"{prometheus.url}/-/reload", b"")
    past = functools.cache(functools.partial(Screen, prometheus, end))
    return lambda cluster, now=False, **more: Screen(prometheus, cluster=cluster) if now else past(cluster=cluster, **more)


@pytest.mark.parametrize("cluster", TILES)
def test_every_tile_has_the_right_value_and_colour(show, cluster):
    screen = show(cluster)
    tiles = {title: screen[title] for title, panel in screen.panels.items() if panel["type"] == "stat"}
    assert tiles | {title: show(cluster, dashboard=TARGETS)[title] for title in OF_TARGETS} == HEALTHY | TILES[cluster]


@pytest.mark.parametrize("cluster", HISTORIES)
def test_no_panel_fails_or_shows_nan(show, cluster):
    screen = show(cluster)
    assert [title for title in screen.panels if re.search(r"\b(nan|inf)\b", str(screen[title]))] == []


@pytest.mark.parametrize("cluster", ["quorum lost", "all nodes gone", "never scraped"])
def test_nothing_is_green_without_a_view(show, cluster):
    screen = show(cluster)
    assert screen.green() == set()
    assert show(cluster, dashboard=TARGETS)["Down now"] == screen["Worst by $label"] == screen["Who reaches whom"] == "no view"


def test_a_healthy_cluster_is_green(show):
    screen = show("healthy")
    assert screen.green() == {
        "Targets down", "Members down", "Failure tolerance", "Probers ready", "Member states", "Members", "Role of each node",
        "Who reaches whom",
    }
    assert show("healthy", dashboard=TARGETS)["Down now"] == [{"Target": "none", "Cluster": "healthy", "Since": "–"}]
    assert screen["Worst by $label"] == [{"Down": "none"}]


def test_the_first_screen_shows_the_trouble_of_other_clusters_and_leads_there(show):
    screen = show("healthy")
    states = {name: cell.value for name, cell in screen.column("Clusters", "Cluster", "State").items()}
    assert states.items() >= {
        **dict.fromkeys(["quorum lost", "all nodes gone", "long gone", "vanished", "federated leader lost"], "no view"),
        "leader dead": "member not up", "every state": "member not up",
        "rack down": "targets down", "behind": "no tolerance", "some unknown": "targets unknown",
        **dict.fromkeys(["healthy", "no targets", "federated recovery"], "healthy"),
    }.items()
    worst_first = ["no view", "member not up", "targets down", "no tolerance", "targets unknown", "healthy"]
    assert list(states.values()) == sorted(states.values(), key=worst_first.index)
    assert screen.links("Clusters", "Cluster")[0].endswith("&var-job=quorum&var-cluster=all%20nodes%20gone")


@pytest.mark.parametrize("lost", ["quorum lost", "all nodes gone", "long gone", "vanished", "federated followers lost"])
@pytest.mark.parametrize("other, tile", [("healthy", NO_VIEW), ("rack down", (24, "red"))])
def test_one_cluster_does_not_hide_that_another_has_no_view(show, lost, other, tile):
    targets = show(f"{other}|{lost}", dashboard=TARGETS)
    assert targets["Down"] == tile
    assert {targets[title].colour for title, panel in targets.panels.items() if panel["type"] == "stat"} & {"green"} == set()
    assert targets["Warnings"][0] == {"Cluster": lost, "Warning": "no view: see Quorum cluster"}
    assert {row["Cluster"] for row in targets["Down now"]} == {other}


def test_no_graph_has_a_present_value_when_all_nodes_are_gone(show):
    screen = show("all nodes gone")
    graphs = [screen[title] for title, panel in screen.panels.items() if panel["type"] == "timeseries"]
    assert {value for graph in graphs for value in graph.values()} == {None}


@pytest.mark.parametrize(("cluster", "racks"), [("rack down", ["r0"]), ("all down", ["r0", "r1"]), ("nodes in a rack", ["r0"])])
def test_the_tables_name_the_targets_that_are_down(show, cluster, racks):
    screen, names = show(cluster), [f"db{number}" for number in range(24 * len(racks))]
    targets = show(cluster, dashboard=TARGETS)
    assert {row["Target"]: (row.get("exported_rack", row["rack"]), row["Why"], row["Since"]) for row in targets["Down now"]} == {
        name: (racks[number // 24], "timed out", 1000 * (screen.end - 360)) for number, name in enumerate(names)
    }
    assert set(targets["Down now"][0]) == {"Target", "Cluster", "Why", "Since", "Address", "rack"} | (
        {"exported_rack"} if cluster == "nodes in a rack" else set())
    assert screen.column("Worst by $label", "Label value", "Down") == dict.fromkeys(racks, 24)
    assert screen["Targets that are not up"] == {"down": len(names), "unknown": 0, "maintenance": 0}
    assert [row["Uptime"] for row in targets["Uptime by target"]] == len(names) * [(0.9, "red")] + (48 - len(names)) * [(1, "blue")]


def test_downtime_spans_leaders_and_leaves_out_the_time_without_data(show):
    uptimes = show("leader dead", dashboard=TARGETS).column("Uptime by target", "Target", "Uptime")
    assert next(iter(uptimes.items())) == ("db0", (0.8, "red"))
    assert show("unknown minute", dashboard=TARGETS)["Uptime by target"][0]["Uptime"].value == approx(53 / 59)


@pytest.mark.parametrize(("cluster", "shown"), [
    ("young", (0, "blue")), ("late targets", (0, "blue")), ("young with a gap", (120, "orange")), ("gap at the start", (600, "orange")),
    ("long loss", (3240, "orange")), ("emptied", (0, "blue")),
])
def test_only_a_gap_after_the_first_scrape_is_a_fault(show, cluster, shown):
    seconds, colour = shown
    # Before Prometheus 3, a range includes the step at its start.
    expected = (approx(seconds, abs=15 * (cluster in ["gap at the start", "long loss"])), colour)
    assert show(cluster)["Time without a view"]["Prometheus"] == show(cluster, dashboard=TARGETS)["Time without target data"] == expected


@pytest.mark.parametrize(("cluster", "lag"), [("behind", (265, "red")), ("lagging", (20, "orange"))])
def test_a_voter_that_is_behind_comes_first_and_adds_no_tolerance(show, cluster, lag):
    screen = show(cluster)
    assert [screen["Members"][0][column] for column in ["Member", "Lag"]] == ["c", lag]
    assert screen.legend("Replication lag") == {"b": 0, "c": lag[0]}
    assert screen["Failure tolerance"] == (0, "red")


def test_a_dead_follower_has_a_rising_lag_and_counts_once(show):
    screen = show("frozen")
    assert [screen["Members"][0][column] for column in ["Member", "State", "Why", "Lag"]] == ["d", DOWN, "timed out", (179, "red")]
    assert screen.legend("Replication lag")["d"] == 179
    (line,) = (values for labels, values in screen.series(screen.panels["Replication lag"]["targets"][0]) if labels["member"] == "d")
    assert line[-13:] == [0, *range(14, 180, 15)]
    assert (screen["Failure tolerance"], show("frozen and behind")["Failure tolerance"]) == ((1, "green"), (0, "red"))


def test_probers_are_green_only_if_all_are_ready(show):
    assert show("four of five")["Probers ready"] == (4, "orange")


@pytest.mark.parametrize("cluster, rows", [
    ("quorum lost", [("a", NO), ("b", NO), ("c", YES)]), ("federated followers lost", [("b", NO), ("c", NO), ("a", YES)]),
    ("all nodes gone", [("a", NO), ("b", NO), ("c", NO)]), ("long gone", [("a", NO), ("b", NO), ("c", NO)]),
    ("leader unscraped", [("a", ("only to peers", "orange")), ("b", YES), ("c", YES)]),
    # A frozen node keeps its connections.
    ("frozen majority", [("a", NO), ("b", NO), ("c", NO), ("d", YES), ("e", YES)]),
])
def test_without_a_view_the_members_that_do_not_respond_come_first(show, cluster, rows):
    assert [(row["Member"], row["Responds"]) for row in show(cluster)["Members"]] == rows


def test_critical_alerts_come_first_and_alone_are_red(show):
    assert (show("warned")["Alerts"], sorted(show("paged")["Alerts"])) == ((2, "orange"), [(1, "orange"), (1, "orange"), (1, "red")])
    assert [row["Severity"] for row in show("paged")["Firing alerts"]] == [("critical", "red"), ("info", GREY), ("warning", "orange")]


def test_only_the_newest_view_counts(show):
    screen = show("two views")
    assert (screen["Targets down"], show("two views", dashboard=TARGETS)["Up"]) == ((1, "red"), (47, "blue"))
    assert screen["Leader"] == ("b", "blue")
    assert screen["Term"] == dict.fromkeys("abc", 2)
    assert screen.legend("Elections")["b"] > screen.legend("Elections")["c"] == 0


def test_the_newest_view_of_one_term_counts(show) -> None:
    assert show("new instance")["Targets down"] == (0, "green")


def test_maintenance_is_not_down(show):
    screen = show("maintenance")
    assert (screen["Targets down"], screen["Members down"]) == ((4, "red"), ("none", "green"))
    assert {row["Target"] for row in show("maintenance", dashboard=TARGETS)["Down now"]} == {"db20", "db21", "db22", "db23"}
    assert screen["Worst by $label"] == [{"Label value": "r0", "Down": 4}]
    row = screen["Members"][0] | next(row for row in screen["Machines"] if row["Member"] == "c")
    assert (row["Member"], row["State"], row["Uptime"]) == ("c", ("■ maintenance", "blue"), (1, "blue"))
    assert (row["Why"], row["Maintenance note"], row["Maintenance ends"]) == ("connection refused", "new disk", 1000 * (screen.end + 3240))


def test_timelines_have_a_colour_per_state(show):
    assert show("leader dead")["Member states"] == {"a": [UP, DOWN], "b": [UP], "c": [UP]}
    assert show("every state")["Member states"]["c"] == [UP, ("◐ suspect", "orange"), ("▲ degraded", "yellow"), ("? unknown", GREY)]
    assert show("gap")["Member states"] == dict.fromkeys("abc", [UP, NO_VERDICT, None, UP])
    assert show("quorum lost")["Role of each node"] == {
        "a": [("★ leader", "green"), None], "b": [("follower", "blue"), None], "c": [("follower", "blue"), ("no leader", "orange")],
    }


def test_a_dead_member_comes_first_with_its_reason(show):
    screen = show("leader dead")
    assert screen["Members"][0] == {
        "Member": "a", "Role": "voter", "State": DOWN, "Why": "connection refused", "Since": 1000 * (screen.end - 360), "Term": "–",
        "Lag": (359, "red"), "Responds": NO,
    }
    assert screen["Machines"][0] == {"Member": "a", "Uptime": (approx(0.9, abs=0.001), "red"), "CPU": ("–", GREY)}
    assert screen["Machines"][1]["CPU"] == (0.9, "orange")
    assert screen["Replication lag"] == {"a": 359, "b": None, "c": 0}
    assert screen["Term"] == {"a": None, "b": 2, "c": 2}
    assert screen.column("Who reaches whom", "Observer", "a") == {"b": ("✕ lost", "red"), "c": ("✕ lost", "red")}


@pytest.mark.parametrize("cluster", ["leader dead", "two views"])
@pytest.mark.parametrize("title", ["Term", "Replication lag", "Member states", "Targets that are not up"])
def test_a_change_of_leader_breaks_no_line(show, cluster, title):
    screen = show(cluster)
    lines = screen.series(screen.panels[title]["targets"][0])
    (values,) = (values for labels, values in lines if labels in [{"member": "c"}, {"state": "down"}])
    assert None not in values


def test_a_single_node_has_a_view_but_no_links(show: Callable[[str], Screen]) -> None:
    screen = show("alone")
    assert [title for title in screen.panels if "no view" in str(screen[title]) and title != "Clusters"] == []
    assert screen["Who reaches whom"] == [{"Observer": "none", "Member": ("no links to show", "transparent")}]
    assert show("alone and dead")["Who reaches whom"] == "no view"


def test_the_matrix_is_ordered_by_name(show):
    rows = show("healthy")["Who reaches whom"]
    assert list(rows[0]) == ["Observer", *(row["Observer"] for row in rows)] == ["Observer", "a", "b", "c"]


@pytest.mark.parametrize(("cluster", "members"), [("renamed", "abd"), ("renamed at a restart", "abd"), ("moved", "acb")])
def test_each_member_has_one_row(show, cluster, members):
    assert show(cluster).column("Members", "Member", "State") == dict.fromkeys(members, UP)
    assert show(cluster).column("Machines", "Member", "Uptime") == dict.fromkeys(members, (1, "blue"))


def test_annotations_mark_elections_and_deaths(show):
    assert (show("healthy").annotations(), show("leader dead").annotations()) == ([], ["New term", "Down: a"])


@pytest.mark.parametrize(("cluster", "host"), [
    ("quorum lost", "node2"), ("all nodes gone", "node."), ("long gone", "node."), ("never scraped", "localhost"),
    ("job with a url", "node."),
])
def test_links_lead_to_a_node_that_runs_and_never_into_grafana(show, cluster, host):
    assert re.fullmatch(f"http://{host}:10310", show(cluster, page="http://bookmarked").variable("page"))


def test_no_rules_is_not_the_same_as_no_alerts(show):
    assert show("healthy")["Firing alerts"] == [{"Alert": "no rules"}]


@pytest.mark.parametrize(("cluster", "tile", "rows"), [
    ("healthy", (0, "green"), ["none"]),
    ("never scraped", NO_VIEW, []),
    ("rack down", (24, "red"), 20 * ["QuorumServerDown"]),
    ("all down", (49, "red"), ["QuorumMostServersDown"] + 20 * ["QuorumServerDown"]),
    ("quorum lost", (1, "red"), ["QuorumNoLeader"]),
    ("large", (302, "red"), ["QuorumMostServersDown", "QuorumNodeDown"] + 20 * ["QuorumServerDown"]),
])
def test_the_alerts_of_the_bundled_rules_are_shown(show, cluster, tile, rows):
    def shown():
        screen = show(cluster, now=True)
        # Soon after the rules' first evaluation, however slow this machine is: later, alerts with a `for` join.
        began = screen.prometheus.ask("query", query='min_over_time(timestamp(ALERTS{alertname="QuorumWatchdog"})[1h:1s])')
        assert began
        screen.end = min(screen.end, float(began[0]["value"][1]) + 30)
        assert screen["Alerts"] == tile
        assert sorted(row["Alert"] for row in screen.rows("Firing alerts")) == rows

    eventually(shown, 60)


@pytest.mark.parametrize("history", ["federated leader lost", "federated followers lost"])
def test_the_last_samples_of_a_leader_are_no_view(show, history):
    screen = show(history)
    assert screen["Leader"] == ("no leader", "red")
    assert screen["Failure tolerance"] == ("quorum lost", "red")
    assert screen["Members down"] == NO_VIEW
    assert screen.green() == set()


def test_the_last_samples_of_an_outage_do_not_outlast_it(show):
    targets = show("federated recovery", dashboard=TARGETS)
    assert (targets["Down"], targets["Up"], targets["Down now"][0]["Target"]) == ((0, "green"), (2, "blue"), "none")
    assert targets["State over time"]["db0 federated recovery"][-1] == ("● up", "green")
    assert not any(row.get("Why") for row in show("federated recovery")["Members"])
