"""Real nodes whose writes take longer than an election timeout."""

import json
import socket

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
    slow_down(cleanup, cluster.running.values(), DELAY)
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
