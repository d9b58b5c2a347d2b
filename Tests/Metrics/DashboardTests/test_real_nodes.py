"""The panels with the scrapes of real nodes, which have the metrics that the simulated histories leave out."""

import json
import socket
from itertools import permutations

from programs import Cluster, Prometheus, eventually
from screen import GREY, TARGETS, Screen

FASTER = {"scrape_interval: 5s": "scrape_interval: 1s", "scrape_timeout: 4s": "scrape_timeout: 1s"}
UP = ("● up", "green")


def present(graph):
    return {name: value for name, value in graph.items() if value is not None}


def positive(graph):
    return {name for name, value in present(graph).items() if value > 0}


def check_processes(screen, cluster):
    for title in ["Store size", "Memory", "Open files", "Scrape duration"]:
        assert positive(screen[title]) == set(cluster.running), title
    assert set(present(screen["CPU"])) == set(present(screen["Elections"])) == set(cluster.running)
    assert positive(screen["Term"]) == set(cluster.running)
    assert present(screen["Refused requests"]) == {}
    assert not any(name.startswith("refused") for name in present(screen["Errors between nodes"]))
    leader = screen["Leader"].value
    assert screen.column("Members", "Member", "Role") == {name: "leader" if name == leader else "voter" for name in "abc"}


def check_view(screen, cluster):
    leader, alive = cluster.leader(), set(cluster.running)
    dead = set("abc") - alive
    states = dict.fromkeys(alive, UP) | dict.fromkeys(dead, ("▼ down", "red"))
    assert screen["Members down"] == ((*dead, "red") if dead else ("none", "green"))
    assert screen["Failure tolerance"] == ((0, "red") if dead else (1, "green"))
    assert screen["Targets down"] == screen["Probers ready"] == ("no targets", GREY)
    assert screen["Leader"] == (leader, "blue")
    assert screen.variable("page") in {f"http://{cluster.web[name]}" for name in alive}
    assert [row["State"].value for row in screen["Clusters"]] == ["member not up" if dead else "healthy"]
    assert screen.column("Members", "Member", "State") == {name: bar[-1] for name, bar in screen["Member states"].items()} == states
    for row in screen["Members"]:
        assert row["Since"] > 0
        if row["Member"] in dead:
            assert row["Why"] == "connection refused"
            assert row["Lag"].colour != GREY and row["Lag"].value > 0
            continue
        row |= next(machine for machine in screen["Machines"] if machine["Member"] == row["Member"])
        for column in ["CPU", "Memory used", "Disk used"]:
            assert column in row and row[column].colour != GREY and 0 <= row[column].value <= 1
    links = {(row["Observer"], to): row.get(to) for row in screen["Who reaches whom"] for to in "abc"}
    for observer, member in permutations("abc", 2):
        if observer in alive:
            assert links.get((observer, member)) == (("✕ lost", "red") if member in dead else ("✓ reached", "green"))
    roles = {name: bar[-1].value for name, bar in screen["Role of each node"].items() if bar[-1]}
    assert roles == dict.fromkeys(alive, "follower") | {leader: "★ leader"}
    assert positive(screen["Round trip between nodes"]) >= set(map(" → ".join, permutations(alive, 2)))
    assert positive(screen["Commit latency, 99th percentile"]) == {leader}
    assert positive(screen["Disk sync latency, 99th percentile"]) == alive
    assert set(present(screen["Replication lag"])) >= alive - {leader}
    assert set(present(screen["Heartbeats without a response"])) == dead
    assert present(screen["Failed leadership checks"]) == {}
    assert dead or present(screen["Errors between nodes"]) == {}
    check_processes(screen, cluster)


def check_quorum_lost(screen, cluster):
    assert screen["Failure tolerance"] == ("quorum lost", "red")
    assert screen["Leader"] == ("no leader", "red")
    assert {row["Member"]: row["Responds"].value for row in screen["Members"]} == {
        name: "yes" if name in cluster.running else "✕ no" for name in "abc"
    }
    assert [bar[-1] for bar in screen["Role of each node"].values() if bar[-1]] == [("no leader", "orange")]
    assert screen.green() == set()
    check_processes(screen, cluster)


def test_the_panels_follow_a_cluster_that_loses_a_member_and_then_its_quorum(stack, tmp_path, pytestconfig):
    cluster = Cluster(stack, tmp_path, pytestconfig.getoption("binary"))
    prometheus = Prometheus(stack, tmp_path, cluster.prometheus_configuration(FASTER))

    def expect(check):
        eventually(lambda: check(Screen(prometheus, seconds=60, scrape_interval=1, hurried=True), cluster), pause=1)

    expect(check_view)
    cluster.kill(min(set("abc") - {eventually(cluster.leader)}))
    expect(check_view)
    cluster.kill(eventually(cluster.leader))
    expect(check_quorum_lost)


def test_the_targets_dashboard_filters_by_a_label_that_prometheus_renames(cleanup, tmp_path, start_cluster):
    groups = []
    for name, job in [("db.1", "db"), ("db.2", "db"), ("web", "web")]:
        server = cleanup.enter_context(socket.socket())
        server.bind(("127.0.0.1", 0))
        if name != "db.2":
            server.listen(1024)
        groups.append({"targets": ["{}:{}".format(*server.getsockname())], "labels": {"member": name, "job": job, "team": "shop"}})
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    cluster = start_cluster("--watch.file=tcp=targets.json", "--watch.interval=1s")
    prometheus = Prometheus(cleanup, tmp_path, cluster.prometheus_configuration(FASTER))

    def check():
        screen = Screen(prometheus, seconds=60, scrape_interval=1, dashboard=TARGETS, label="job", value="db")
        assert screen.options("label") == ["job", "team"]
        assert screen.options("value") == ["db", "web"]
        assert screen.column("Down now", "Target", "Why") == {"db.2": "connection refused"}
        assert screen.column("Down now", "Address", "exported_job") == {groups[1]["targets"][0]: "db"}
        assert {name: bar[-1] for name, bar in screen["State over time"].items()} == {"db.1 demo": UP, "db.2 demo": ("▼ down", "red")}
        assert screen.column("Uptime by target", "Target", "Uptime") == {"db.1": (1, "blue"), "db.2": (0, "red")}
        assert positive(screen["Latency by prober"]) == {f"{name} demo" for name in "abc"}

    eventually(check, pause=1)
