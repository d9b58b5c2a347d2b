"""Real nodes whose writes take longer than an election timeout."""

# What a slow disk changes:
# - A leader with a slow disk hands over leadership only if a majority of the voters have clearly faster disks.

import json
import socket
from contextlib import ExitStack

from programs import HOST, eventually
from slow_disks import slow_down

# Four syncs make a write. The long timeout keeps a busy machine from causing an election of its own.
FLAGS, DELAY = ["--raft.election-timeout=2s", "--health.down-after=6s", "--watch.interval=1s", "--watch.file=targets.json"], 600


def term(cluster, name):
    return json.loads(cluster.get("/api/v1/status", name))["term"]


def test_the_leader_stays_and_a_dead_target_is_shown_and_so_is_a_dead_leader(start_cluster, cleanup, tmp_path):
    server = cleanup.enter_context(socket.create_server((HOST, 0), backlog=4096))
    target = "{}:{}".format(*server.getsockname())
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [target]}]))
    cluster = start_cluster(*FLAGS)
    cluster.wait_for({target: "up"})
    leader = eventually(cluster.leader)
    before = term(cluster, leader)
    # The leader is last, because it hands over while the other disks are fast.
    slow_down(cleanup, [cluster.running[name] for name in sorted("abc", key=lambda name: name == leader)], DELAY)
    server.close()

    def shows(member, state):
        metrics = cluster.metrics(cluster.leader())
        assert [value for series, value in metrics.items() if series.startswith("quorum_member_state{") and f'member="{member}"' in series
                and f'state="{state}"' in series] == [1]
    for name in "abc":
        eventually(lambda name=name: shows(name, "degraded"))
    eventually(lambda: cluster.wait_for({target: "down"}, leader))
    assert term(cluster, leader) == before
    assert cluster.log(leader).count("the disk is too slow") == 1 and f"{leader}/quorum.sqlite" in cluster.log(leader)
    assert "disk" in cluster.run("status", name=leader).stdout

    cluster.kill(leader)
    eventually(lambda: shows(leader, "down"))
    assert term(cluster, cluster.leader()) <= before + 3


def test_a_disk_that_is_slow_again_and_again_does_not_fill_the_log(start_cluster, tmp_path):
    (tmp_path / "targets.json").write_text("[]")
    cluster = start_cluster(*FLAGS)
    cluster.succeed("transfer-leadership", "--to=a")

    def shows(state):
        assert [one["state"] for one in json.loads(cluster.get("/api/v1/view"))["members"] if one["member"] == "c"] == [state]
    for _ in range(4):
        with ExitStack() as spell:
            slow_down(spell, [cluster.running["c"]], DELAY)
            eventually(lambda: shows("degraded"), pause=0.1)
        eventually(lambda: shows("up"), pause=0.1)
    lines = ["the disk is too slow", "the disk keeps up again", "c is degraded"]
    assert [cluster.log("c").count(line) for line in lines] == [2, 1, 2] and cluster.log("a").count("c is degraded") == 2

    def tells_the_end():
        assert "the disk keeps up again: the problem has stayed away" in cluster.log("c") and "c is up again: the" in cluster.log("a")
    eventually(tells_the_end)
