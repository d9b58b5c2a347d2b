"""The failure tolerance and the lag of real nodes, while a follower's disk hangs or its process is frozen."""

# The reasons of `members can-stop --json`:
# - With `--json`, the command prints `member`, `can_stop`, a `message` and one of these values of `reason`:
# - `quorum_holds`: The member can stop.
# - `needed`: The quorum needs the member, or the node that you asked has no recent view and cannot tell.
# - `too_few_voters`: The cluster has fewer than three voters, so its quorum needs all of them.
# - `no_quorum`: The quorum is already lost, or the node that you asked knows of no leader.
# - `no_response`: The node that you asked does not respond.
# - `no_such_member`: No member has that name.
# - If the stop would leave targets without a verdict, the output also has a `warning`.
#
# What lowers the tolerance, when it does by default, and what to do:
# - A voter does not respond to the leader: after 1 s. Start the voter, or remove it.
# - A voter does not store the leader's log entries: after 10 s, or later if the leader's disk is slow too. Check the voter's disk and
#   connection.
# - Two voters cannot reach each other: after 8 s. Repair the link, or remove either voter.
# - For example, suppose that `b` and `c` reach the leader `a`, but not each other. The tolerance is then 0, because they could not elect a
#   new leader if `a` failed.
# - Repair a broken link even if some tolerance is left. With four or more voters and a broken link, a failure can leave only one voter that
#   can still reach a majority. If that voter lacks the latest log entry, no leader can be elected until the link or a lost voter returns.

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
