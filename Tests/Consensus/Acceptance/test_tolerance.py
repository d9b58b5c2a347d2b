"""The failure tolerance and the lag of real nodes, while a follower's disk hangs or its process is frozen."""

import json
import signal
import socket
from contextlib import ExitStack

from programs import HOST, eventually
from slow_disks import slow_down


def start_with_roles(start_cluster, *flags, **options):
    cluster = start_cluster(*flags, **options)
    eventually(lambda: expect_tolerance(cluster, 1))
    leader = eventually(cluster.leader)
    return cluster, leader, *"abc".replace(leader, "")


def expect_tolerance(cluster, count):
    assert cluster.metrics(cluster.leader())["quorum_raft_failure_tolerance"] == count
    assert [json.loads(cluster.get("/api/v1/status", name)).get("tolerance", {}).get("quorum") for name in "abc"] == [count] * 3


def test_a_hanging_disk_costs_the_tolerance_and_protects_the_other_follower(start_cluster):
    cluster, leader, stuck, other = start_with_roles(start_cluster, "--raft.election-timeout=2s", "--health.down-after=6s")
    with ExitStack() as hanging:
        slow_down(hanging, [cluster.running[stuck]], 600_000)
        eventually(lambda: expect_tolerance(cluster, 0))
        assert "may fail" not in cluster.run("status", name=other).stdout
        refusal = cluster.run("members", "remove", other, name=leader)
        assert refusal.returncode == 1 and "keep up" in refusal.stderr, refusal.stderr
    eventually(lambda: expect_tolerance(cluster, 1))


def test_the_lag_of_a_frozen_follower_rises_while_it_is_down(start_cluster):
    cluster, leader, frozen, _ = start_with_roles(start_cluster, "--raft.election-timeout=3s", "--health.down-after=7s")
    cluster.running[frozen].send_signal(signal.SIGSTOP)

    def lags(least):
        metrics = cluster.metrics(leader)
        found = [metrics.get(f'quorum_member_raft_lag_{unit}{{member="{frozen}"}}', 0) for unit in ("seconds", "entries")]
        assert metrics.get(f'quorum_member_up{{member="{frozen}"}}') == 0 and all(a > b for a, b in zip(found, least, strict=True))
        return found
    first = eventually(lambda: lags([0, 0]))
    eventually(lambda: lags(first))


def test_every_node_says_that_targets_depend_on_the_probers_with_their_module(start_cluster, cleanup, tmp_path):
    server = cleanup.enter_context(socket.create_server((HOST, 0), backlog=4096))
    target = "{}:{}".format(*server.getsockname())
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [target], "labels": {"module": "own"}}]))
    (tmp_path / "modules.yml").write_text("modules: {own: {prober: tcp}}")
    files = ["env", "QUORUM_WATCH_FILE=targets.json", "QUORUM_PROBE_CONFIG_FILE=modules.yml"]
    cluster = start_cluster("--watch.interval=1s", launcher=lambda name: [] if name == "c" else files)

    def says(name):
        assert f"{target} becomes unknown if a or b fails, because c has no results for it" in cluster.run("status", name=name).stdout
    for name in "abc":
        eventually(lambda name=name: says(name))
    cluster.kill("b")
    cluster.wait_for({target: "unknown"})
