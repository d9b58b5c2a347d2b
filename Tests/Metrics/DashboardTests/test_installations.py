"""Both dashboards with what people have: long names, slow scrapes, replicas, several clusters, long ranges and old bookmarks."""

# Limits of the dashboards, and their remedies:
# - After you rename or retire a cluster, or remove its label `cluster`, the old name shows "no view" for up to seven days. Select the other
#   clusters.
# - Before Grafana 10.3, the graphs of rates can be empty if Prometheus scrapes less often than Grafana assumes. Set the data source's
#   scrape interval.

import re
import time
from dataclasses import replace

import pytest

import layout
from backfill import FLAGS, backfill
from history import Phase
from programs import Prometheus
from screen import ALL, DASHBOARD, TARGETS, Screen

WEEK = 7 * 86400
UP, DOWN = ("● up", "green"), ("▼ down", "red")
FIVE = [f"monitor-frankfurt-0{number}" for number in range(5)]
OUTAGE = [Phase(12, 4), Phase(
    6, 4, down=range(2), slow=range(2, 3), lossy=range(0), dead="a", leader="b", term=2, alerts={"QuorumNodeDown": "critical"},
)]
TROUBLE: list[Phase] = [Phase(12, 8), Phase(
    6, 8, down=range(2), slow=range(2, 3), expiring=range(3, 4), unknown=range(4, 5), maintenance=range(5, 6), dead="a", leader="b", term=2,
    isolated="c", waits={"a": "stopped", "db1": "dependency"}, target_labels={"db1": {"exported_role": "primary"}},
    posts=True, due=[{"alertname": "QuorumServerDown", "severity": "critical", "member": "db0"}],
)]
HISTORIES = {
    "trouble": TROUBLE, "labelled": [replace(phase, node_labels={"role": "monitor"}) for phase in TROUBLE],
    "stated": [replace(phase, node_labels={"state": "hesse"}) for phase in TROUBLE],
    "dead": [Phase(25, 0), Phase(20, dead="abc", leader="")],
    "east": OUTAGE, "west": [Phase(12, 4), Phase(6, 4, dead="ab", leader="")], "north": [Phase(12, 4)],
    "long names": [Phase(
        3, 8, down=range(3), slow=range(3, 4), lossy=range(2), members=FIVE, leader=FIVE[0], dead=FIVE[4:], isolated=FIVE[1:2],
        target_name="http://checkout-{}.eu.example:8080/health", alerts={"QuorumMaintenanceFilesDiffer": "warning"},
    )],
    # Each event begins and ends between two steps of ten minutes.
    "brief": [
        Phase(85, 4), Phase(57, 4, dead="ab", leader=""), Phase(54.5, 4, term=2), Phase(27, 4, term=2, dead="c", behind="b", down=range(1)),
        Phase(26, 4, term=2),
    ],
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
    backfill(prometheus, "", [replace(phase, node_labels={"job": "plain"}) for phase in OUTAGE], end)
    for name in "pq":
        backfill(prometheus, "replicas", [replace(phase, node_labels={"replica": name}) for phase in OUTAGE], end)
        backfill(prometheus, "jobs", [Phase(1, 4, node_labels={"job": name})], end)
    return lambda cluster, dashboard=DASHBOARD, seconds=900, job="quorum", **more: Screen(
        prometheus, end, seconds, dashboard=dashboard, cluster=cluster, job=job, **more)


@pytest.mark.parametrize("dashboard, cluster", [
    (DASHBOARD, "long names"), (DASHBOARD, "trouble"), (DASHBOARD, "west"), (TARGETS, "long names"), (TARGETS, "trouble|west"),
])
def test_everything_can_be_read(show, dashboard, cluster):
    assert layout.problems(show(cluster, dashboard)) == []


def test_rates_need_no_more_than_a_scrape_a_minute(show):
    screen = show("slow", scrape_interval=5)
    assert screen["CPU"] == pytest.approx({"a": None, "b": 0.01, "c": 0.01})
    assert screen["Heartbeats without a response"] == pytest.approx({"a": 1})
    assert screen["Refused requests"] == pytest.approx({"a 404 other": None, "b 404 other": 1, "c 404 other": 1})
    assert screen["Disk sync latency, 99th percentile"]["b"] == screen["Commit latency, 99th percentile"]["b"] == pytest.approx(0.0099)
    assert screen.legend("Elections") == {"b": 2, "a": 0, "c": 0}


@pytest.mark.parametrize("assumed", [5, 15, 60])
def test_a_bar_is_unbroken_with_a_scrape_a_minute(show, assumed):
    assert show("slow", scrape_interval=assumed)["Member states"] == {"a": [None, UP, DOWN], "b": [None, UP], "c": [None, UP]}
    bars = show("slow", TARGETS, scrape_interval=assumed)["State over time"]
    assert (bars["db0 slow"], bars["db3 slow"]) == ([None, UP, DOWN], [None, UP])


@pytest.mark.parametrize("title", ["Heartbeats without a response", "Refused requests", "Failed leadership checks", "Errors between nodes"])
def test_a_graph_of_faults_has_a_line_at_zero_only_while_a_node_is_scraped(show, title):
    screen = show("north")
    ((_, values),) = screen.series(screen.panels[title]["targets"][-1])
    assert (values[0], values[-1]) == (None, 0)


def shown(screen, *names):
    """All panels, without the names of the clusters."""
    return {title: re.sub("|".join(names), "", str(screen[title])) for title in screen.panels if title != "Clusters"}


@both
def test_two_replicas_show_the_same_as_one_prometheus(show, dashboard):
    one, two = show("east", dashboard), show("replicas", dashboard)
    assert shown(two, "replicas") == shown(one, "east")
    assert two.options("label") == ["rack"]


@both
def test_a_scrape_label_role_changes_nothing(show, dashboard) -> None:
    plain, labelled = show("trouble", dashboard), show("labelled", dashboard)
    # "Down now" has a column for each label, and Prometheus renames those.
    columns = r", '(exported_)+role': '[^']*'"
    assert shown(labelled, "labelled", columns) == shown(plain, "trouble", columns)
    assert labelled.annotations() == plain.annotations()


def test_a_scrape_label_state_turns_no_outage_green(show) -> None:
    assert show("stated", TARGETS).green() == set()
    assert {"Members down", "Targets down", "Members", "Member states"} & show("stated").green() == set()


@both
def test_a_job_needs_no_label_cluster(show, dashboard) -> None:
    screen = Screen(show("east").prometheus, show("east").end, 900, dashboard=dashboard, job="plain")
    assert shown(screen, r"(?<=\d) (?=')") == shown(show("east", dashboard), "'Cluster': 'east', ", " east")


def test_a_cluster_without_that_label_is_listed_by_its_job(show) -> None:
    screen = show("north")
    links = dict(zip((row["Cluster"] for row in screen["Clusters"]), screen.links("Clusters", "Cluster"), strict=True))
    assert links["plain"].endswith("&var-job=plain&var-cluster=")


def test_the_tables_name_the_leader_each_wait_and_the_expired_certificate(show) -> None:
    cluster, targets = show("trouble"), show("trouble", TARGETS)
    assert cluster.column("Members", "Member", "Role") == {"a": "voter", "b": "leader", "c": "voter"}
    assert cluster.column("Members", "Member", "Page waits")["a"] == "it was shut down"
    assert targets.column("Down now", "Target", "Page waits") == {"db0": "–", "db1": "for its parent"}
    days = targets.column("Certificates", "Target", "Days left")
    assert (days["db0"].colour, days["db6"].colour) == ("red", "text")
    assert targets.column("Warnings", "Name", "Warning")["db3"] == "certificate expiring"


def test_a_targets_own_role_filters_although_it_is_renamed(show) -> None:
    screen = show("trouble", TARGETS, label="role", value="primary")
    assert (screen.options("value"), list(screen.column("Down now", "Target", "Why"))) == (["primary"], ["db1"])


def test_two_clusters_of_targets_can_be_told_apart(show):
    screen = show("east|west", TARGETS)
    for title, panel in screen.panels.items():
        if panel["type"] != "stat":
            assert all("east" in str(row) or "west" in str(row) for row in screen[title]), title


def test_targets_of_the_same_name_count_in_each_cluster(show):
    assert (show("east|north", TARGETS)["Up"], show("jobs", TARGETS, job=".+")["Up"]) == ((6, "blue"), (8, "blue"))


def test_one_cluster_does_not_fill_the_gap_of_another(show):
    bars = show("north|west", TARGETS, search="db0")["State over time"]
    assert bars == {"db0 north": [None, UP], "db0 west": [None, UP, None]}


def test_a_step_of_a_week_shows_its_worst_state(show):
    screen = show("brief", seconds=WEEK)
    assert screen["Member states"]["c"] == [None, UP, DOWN, UP]
    assert screen["Time without a view"]["Prometheus"] == (150, "orange")
    assert screen.legend("Replication lag")["b"] == 265
    assert screen.legend("Elections")["a"] == screen.legend("Targets that are not up", "max")["down"] == 1
    assert screen.annotations() == ["New term", "Down: c"]
    assert show("brief", TARGETS, WEEK, search="db0")["State over time"] == {"db0 brief": [None, UP, DOWN, UP]}


@pytest.mark.parametrize("seconds", [WEEK, 900])
def test_an_election_counts_after_a_gap_in_the_scrapes(show, seconds):
    assert show("won unscraped", seconds=seconds).legend("Elections")["b"] == 1


@pytest.mark.parametrize("label", ["", "data-center"])
def test_a_bookmark_with_an_invalid_label_filters_nothing(show, label):
    screen = show("east", TARGETS, label=label)
    assert (screen["Down"], screen.options("value")) == ((2, "red"), [])
    assert show("east", label=label)["Worst by $label"] == [{"Label value": "(not set)", "Down": 2}]


def test_a_bookmark_with_all_shows_the_only_cluster(show):
    assert show(ALL, job="plain")["Members down"] == ("a", "red")
    assert show(ALL, job="p")["Members down"] == ("none", "green")


def test_a_bookmark_with_all_mixes_no_clusters_and_settles_on_one(show):
    screen = show(ALL, job=ALL)
    assert screen.green() == set()
    assert ("west", ("no view", "red")) in [(row["Cluster"], row["State"]) for row in screen["Clusters"]]
    assert screen.refresh()["Members down"] == ("none", "green")
    assert show(ALL, TARGETS, job=ALL, value=ALL, target=ALL)["Down"].colour == "red"


def test_a_dead_cluster_stays_selected(show):
    assert show("dead", seconds=300).refresh().variable("cluster") == "dead"
