"""Both dashboards with what people have: long names, slow scrapes, replicas, several clusters, long ranges and old bookmarks."""

import re
import time
from dataclasses import replace

import pytest

import layout
from backfill import FLAGS, backfill
from history import Phase
from programs import ROOT, Prometheus
from screen import DASHBOARD, TARGETS, Screen

WEEK = 7 * 86400
UP, DOWN, NO_VIEW = ("● up", "green"), ("▼ down", "red"), ("◌ no verdict", "purple")
FIVE = [f"monitor-frankfurt-0{number}" for number in range(5)]
OUTAGE = [Phase(12, 4), Phase(6, 4, down=range(2), slow=range(2, 3), dead="a", leader="b", term=2, alerts={"QuorumNodeDown": "critical"})]
# Each label that the exporter uses, and that a scrape job may set too.
OWN_LABELS: set[str] = {
    label for labels in re.findall(r"^\| `\w+` \| \w+ \|(.*?)\|", (ROOT / "docs/metrics.md").read_text(), re.MULTILINE)
    for label in re.findall(r"\w+", labels)
} - {"member", "alertname", "severity"} | {"le"}
TROUBLE: list[Phase] = [Phase(12, 8), Phase(
    6, 8, down=range(2), slow=range(2, 3), expiring=range(3, 4), unknown=range(4, 5), maintenance=range(5, 6), dead="a", leader="b", term=2,
    isolated="c", waits={"a": "stopped", "db1": "dependency"}, target_labels={"db1": {"exported_role": "primary"}},
    posts=True, due=[{"alertname": "QuorumServerDown", "severity": "critical", "member": "db0"}],
)]
HISTORIES = {
    "trouble": TROUBLE, "labelled": [replace(phase, node_labels=dict.fromkeys(OWN_LABELS, "scraped")) for phase in TROUBLE],
    "east": OUTAGE, "west": [Phase(12, 4), Phase(6, 4, dead="ab", leader="")], "north": [Phase(12, 4)],
    "long names": [Phase(
        3, 8, down=range(3), slow=range(3, 4), members=FIVE, leader=FIVE[0], dead=FIVE[4:], isolated=FIVE[1:2],
        target_name="http://checkout-{}.eu.example:8080/health", alerts={"QuorumMaintenanceFilesDiffer": "warning"},
    )],
    # Each event begins and ends between two steps of ten minutes.
    "brief": [
        Phase(85, 4), Phase(57, 4, dead="ab", leader=""), Phase(54.5, 4, term=2), Phase(27, 4, term=2, dead="c", behind="b", down=range(1)),
        Phase(26, 4, term=2),
    ],
    "won and died": [Phase(25, 0), Phase(17, 0, leader="b"), Phase(14, 0, dead="b")],
    "won unscraped": [Phase(25, 0), Phase(12, 0, unscraped="b"), Phase(6, 0, leader="b")],
}
both = pytest.mark.parametrize("dashboard", [DASHBOARD, TARGETS], ids=lambda path: path.stem)


@pytest.fixture(scope="module")
def show(stack, tmp_path_factory):
    prometheus = Prometheus(stack, tmp_path_factory.mktemp("installations"), "{}", *FLAGS)
    end = int(time.time()) // 600 * 600
    for cluster, phases in HISTORIES.items():
        backfill(prometheus, cluster, phases, end)
    backfill(prometheus, "slow", OUTAGE, end, interval=60)
    backfill(prometheus, "scraped once", [Phase(1, 4, dead="c")], end, interval=60)
    for name in "pq":
        backfill(prometheus, "replicas", [replace(phase, node_labels={"replica": name}) for phase in OUTAGE], end)
        backfill(prometheus, "jobs", [Phase(1, 4, node_labels={"job": name})], end)
    return lambda cluster, dashboard=DASHBOARD, seconds=900, **more: Screen(
        prometheus, end, seconds, dashboard=dashboard, cluster=cluster, **more)


@both
@pytest.mark.parametrize("cluster", ["long names", "east|west", "trouble|west"])
def test_everything_can_be_read(show, dashboard, cluster):
    assert layout.problems(show(cluster, dashboard)) == []


def test_rates_need_no_more_than_a_scrape_a_minute(show):
    screen = show("slow", scrape_interval=5)
    assert screen["CPU"] == pytest.approx({"a": None, "b": 0.01, "c": 0.01})
    assert screen["Heartbeats without a response"] == pytest.approx({"a": 1, "none": None})
    assert screen["Refused requests"] == pytest.approx({"a 404": None, "b 404": 1, "c 404": 1})
    assert screen["Disk sync latency, 99th percentile"]["b"] == screen["Commit latency, 99th percentile"]["b"] == pytest.approx(0.0099)
    assert screen.legend("Elections") == {"b": 2, "a": 0, "c": 0}
    assert screen["Member states"] == {"a": [None, UP, DOWN], "b": [None, UP], "c": [None, UP]}


def test_none_is_drawn_only_where_a_rate_exists(show):
    screen = show("scraped once")
    for title in ["Heartbeats without a response", "Refused requests", "Failed leadership checks", "Errors between nodes"]:
        assert screen[title] == {}, title


@both
def test_two_replicas_show_the_same_as_one_prometheus(show, dashboard):
    one, two = show("east", dashboard), show("replicas", dashboard)
    assert {title: two[title] for title in two.panels} == {title: one[title] for title in one.panels}
    assert two.options("label") == ["rack"]


@both
def test_scrape_labels_change_nothing(show, dashboard) -> None:
    plain, labelled = show("trouble", dashboard), show("labelled", dashboard)
    for title in plain.panels:
        shown = labelled[title]
        if title == "Down now":
            shown = [{name: value for name, value in row.items() if value != "scraped"} for row in shown]
        assert shown == plain[title], title
    assert labelled.annotations() == plain.annotations()


def test_the_tables_name_the_leader_each_wait_and_the_certificate_to_renew(show) -> None:
    cluster, targets = show("trouble"), show("trouble", TARGETS)
    assert cluster.column("Members", "Member", "Role") == {"a": "voter", "b": "leader", "c": "voter"}
    assert cluster.column("Members", "Member", "Page waits")["a"] == "it was shut down"
    assert targets.column("Down now", "Target", "Page waits") == {"db0": "–", "db1": "for its parent"}
    states = targets.column("Certificates", "Target", "State")
    assert [states[name] for name in ["db0", "db3", "db6"]] == [("expired", "red"), ("renew", "orange"), ("valid", "blue")]


@both
def test_two_clusters_can_be_told_apart(show, dashboard):
    screen = show("east|west", dashboard)
    for title, panel in screen.panels.items():
        if panel["type"] != "stat":
            assert all("east" in str(row) or "west" in str(row) for row in screen[title]), title


def test_one_cluster_does_not_fill_the_gap_of_another(show):
    bars = show("north|west", TARGETS, search="db0")["State over time"]
    assert bars == {"db0 north": [None, UP], "db0 west": [None, UP, None]}


@pytest.mark.parametrize("cluster, names", [
    ("north", {"a"}), ("north|east", {"a north", "b east"}), ("jobs", {"a p", "a q"}),
    ("jobs|north|east", {"a jobs/p", "a jobs/q", "a north/quorum", "b east/quorum"}),
])
def test_a_name_has_as_much_of_its_cluster_as_it_needs(show, cluster, names):
    assert set(show(cluster)["Leader"]) == names


def test_a_step_of_a_week_shows_its_worst_state(show):
    screen = show("brief", seconds=WEEK)
    assert screen["Member states"]["c"] == [None, UP, NO_VIEW, UP, DOWN, UP]
    follower = ("follower", "blue")
    assert screen["Role of each node"]["c"] == [None, follower, ("pre-candidate", "orange"), follower, None, follower]
    assert screen.legend("Replication lag")["b"] == 265
    assert screen.legend("Elections")["a"] == screen.legend("Targets that are not up", "max")["down"] == 1
    assert screen.annotations() == ["New term", "Down: c"]
    assert show("brief", TARGETS, WEEK, search="db0")["State over time"] == {"db0": [None, UP, None, UP, DOWN, UP]}


@pytest.mark.parametrize("cluster, seconds", [("won and died", WEEK), ("won unscraped", WEEK), ("won unscraped", 900)])
def test_an_election_counts_next_to_a_gap_in_the_scrapes(show, cluster, seconds):
    assert show(cluster, seconds=seconds).legend("Elections")["b"] == 1


@pytest.mark.parametrize("label", ["", "data-center"])
def test_a_bookmark_with_an_invalid_label_filters_nothing(show, label):
    screen = show("east", TARGETS, label=label)
    assert (screen["Down"], screen.options("value")) == ((2, "red"), [])
    assert show("east", label=label)["Worst by $label_name"] == [{"Label value": "(not set)", "Down": 2}]
