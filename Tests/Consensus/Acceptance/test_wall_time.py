"""Wrong clocks on real nodes. `WallTimeTests` has the variants, in virtual time."""

# The cluster's time while the clocks disagree:
# - Clocks agree if they are within a minute. While no majority agrees, the time simply runs on. If all nodes restart then, the cluster
#   takes the earliest clock that is possible. Until a majority agrees, no planned maintenance begins, and a running one can end late. A
#   single node trusts its own clock.

import json
import subprocess
import time
from datetime import UTC, datetime

import pytest
from preload import set_clocks, shifting_clocks
from programs import eventually, free_addresses

HOUR = 3600
DAY = 24 * HOUR


class Site:
    """Nodes with a dead target, each with a clock of its own."""

    def __init__(self, start_cluster, directory, names):
        self.directory = directory
        (directory / "targets.yml").write_text(json.dumps([{"targets": free_addresses(1), "labels": {"member": "dead"}}]))
        self.cluster = start_cluster("--watch.file=targets.yml", "--watch.interval=1s", names=names, launcher=shifting_clocks(directory))
        self.cluster.wait_for({"dead": "down"})

    def set_clocks(self, names, seconds):
        set_clocks(self.directory, names, seconds)

    def reboot(self, **clocks):
        for name in clocks:
            self.cluster.kill(name)
        for name, seconds in clocks.items():
            self.set_clocks(name, seconds)
            self.cluster.start(name)

    def run_on(self, name, *words):
        """Runs a command with that machine's clock."""
        command = [*self.cluster.launcher(name), self.cluster.command[0], *words, f"--admin.socket={name}.socket"]
        return subprocess.check_output(command, cwd=self.directory, text=True, timeout=150)

    def settle(self, leader="a"):
        """Waits until that node has led for a few rounds, and returns how many seconds its last round is ahead of the true time."""
        def lead(after=0):
            if self.cluster.leader() != leader:
                self.cluster.run("transfer-leadership", "--to", leader, name=leader)
            metrics = self.cluster.metrics(leader)
            assert metrics.get("quorum_view_index", 0) > after
            return metrics
        index = eventually(lead, pause=0.2)["quorum_view_index"]
        return eventually(lambda: lead(index + 3), pause=0.2)["quorum_round_timestamp_seconds"] - time.time()

    def plan(self, seconds):
        start = datetime.fromtimestamp(time.time() + seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        self.cluster.succeed("maintenance", "on", "dead", "--at", start, "--for=2h", "--reason=tonight")

    def has_plan(self, name="a"):
        return "tonight" in self.cluster.succeed("maintenance", "list", name=name)

    def uptime(self, name="a", period="90d"):
        return json.loads(self.cluster.get(f"/api/v1/uptime?for={period}", name))["uptime"]


@pytest.fixture
def start_site(start_cluster, tmp_path):
    return lambda names: Site(start_cluster, tmp_path, names)


def test_one_wrong_clock_changes_nothing(start_site):
    site = start_site("abc")
    site.plan(8 * HOUR)
    site.settle()
    for clocks in [{"b": 9 * HOUR}, {"b": 40 * DAY}, {"a": 0, "b": 100 * DAY, "c": 0}]:
        before = site.uptime()["down_seconds"]
        site.reboot(**clocks)
        assert abs(site.settle("b")) < 120
        site.cluster.wait_for({"dead": "down"}, name="b")
        assert site.has_plan("b")
        assert site.uptime("b")["down_seconds"] >= before and site.uptime("b")["no_data_seconds"] < HOUR

    # The wrong machine dates its events, and reads the timeline and the ages, by the cluster's time.
    def has_starts():
        events = json.loads(site.run_on("b", "events", "--json", "--since=1h"))["events"]
        assert all(datetime.fromisoformat(event["at"]).timestamp() < time.time() + 120 for event in events)
        assert sum("started" in event["text"] and "b" in event["nodes"] for event in events) >= 2
    eventually(has_starts)
    for words in [["status"], ["watch", "list"], ["watch", "show", "dead"]]:
        assert "100 d" not in site.run_on("b", *words)

    site.set_clocks("abc", 9 * HOUR)
    site.cluster.wait_for({"dead": "maintenance"})


@pytest.mark.parametrize("clocks", [[-9 * HOUR], [100 * DAY, 0], [0]], ids=["wrong", "corrected", "right"])
def test_the_events_of_a_start_without_a_leader_get_the_clusters_time(start_site, clocks):
    def starts_of_b():
        events = json.loads(site.cluster.succeed("events", "--json", "--since=1h"))["events"]
        return [datetime.fromisoformat(one["at"]).timestamp() for one in events if "started" in one["text"] and "b" in one["nodes"]]
    site = start_site("abc")
    for name in "ac":
        site.cluster.kill(name)
    began = time.time()
    site.reboot(b=clocks[0])

    def is_recorded():
        assert "started" in site.cluster.succeed("events", "--since=1h", name="b")
    eventually(is_recorded)
    ended = time.time()
    site.set_clocks("b", clocks[-1])
    # The record has got the start by then, whatever it holds back.
    time.sleep(32)
    for name in "ac":
        site.cluster.start(name)

    def has_start():
        starts = starts_of_b()
        assert len(starts) == 2 and began - 2 <= max(starts) <= ended + 2
    eventually(has_start, seconds=30)


def test_a_wrong_clock_that_stopped_without_a_leader_dates_its_next_start_by_the_cluster(start_site):
    site = start_site("abc")
    for name in "ac":
        site.cluster.kill(name)

    def starts(name):
        events = json.loads(site.cluster.succeed("events", "--json", "--since=1h", name=name))["events"]
        return [datetime.fromisoformat(one["at"]).timestamp() for one in events if "started" in one["text"] and "b" in one["nodes"]]

    def has_starts(count):
        assert len(starts("b")) == count
    site.reboot(b=9 * HOUR)
    eventually(lambda: has_starts(2))
    site.reboot(b=9 * HOUR)
    eventually(lambda: has_starts(3))
    for name in "ac":
        site.cluster.start(name)

    def has_first_and_last_start():
        assert sum(start < time.time() + 2 for start in starts("a")) == 2
    eventually(has_first_and_last_start, seconds=30)


def test_clocks_that_boot_in_the_past_reveal_the_gap_and_end_a_maintenance(start_site):
    site = start_site("abc")
    site.cluster.succeed("maintenance", "on", "dead", "--for=2h", "--reason=work")
    site.settle()
    site.reboot(a=-1800, b=-1800, c=-1800)
    site.settle()
    site.cluster.wait_for({"dead": "maintenance"})
    site.set_clocks("abc", 3 * DAY)
    site.cluster.wait_for({"dead": "down"})
    site.settle()
    assert abs(site.uptime()["no_data_seconds"] - 3 * DAY) < 600
    assert abs(site.cluster.metrics()["quorum_unwatched_seconds_total"] - 3 * DAY) < 600
    assert site.uptime(period="24h")["maintenance_seconds"] < site.uptime()["maintenance_seconds"]


def test_a_single_node_loses_nothing_when_its_clock_is_corrected(start_site):
    site = start_site("a")
    site.plan(DAY)
    site.cluster.succeed("maintenance", "on", "dead", "--for=2h", "--reason=work")
    site.settle()
    before = site.uptime()
    site.reboot(a=365 * DAY)
    assert abs(site.settle() - 365 * DAY) < 120
    site.cluster.wait_for({"dead": "down"})
    assert not site.has_plan()

    site.reboot(a=0)
    site.settle()
    site.cluster.wait_for({"dead": "maintenance"})
    assert site.has_plan()
    assert site.uptime()["maintenance_seconds"] > before["maintenance_seconds"] > 0 and site.uptime()["no_data_seconds"] < HOUR
    assert "work" in site.cluster.succeed("events", "--since=1h")
