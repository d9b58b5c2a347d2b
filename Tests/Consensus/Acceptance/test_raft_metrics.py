"""The leader's figures about the other members, when they are dead or far away."""

import time

from programs import eventually
from sites import Sites

PATIENT = ["--raft.election-timeout=3s", "--health.down-after=7s"]


def about(cluster, member):
    suffix = f'{{member="{member}"}}'
    metrics = cluster.metrics(cluster.leader())
    assert "quorum_view_term" in metrics
    return {name.removeprefix("quorum_").removesuffix(suffix): value for name, value in metrics.items()}


def test_members_that_died_before_or_with_the_leader_have_a_growing_lag(start_cluster):
    cluster = start_cluster(*PATIENT, "--health.interval=200ms", names="abcde")

    def have_a_log():
        assert all(cluster.metrics(name)["quorum_raft_applied_index"] > 30 for name in cluster.running)

    def lags(member, least):
        seen = about(cluster, member)
        found = [seen.get(f"member_raft_lag_{unit}", 0) for unit in ("seconds", "entries")]
        if found[1] > seen["raft_last_log_index"] - 10 or found[0] > time.monotonic() - died[member] + 5:
            raise RuntimeError(f"{member} cannot be so far behind: {found}")
        assert seen["member_up"] == 0 and found[0] > least[0] and found[1] > least[1]
        return found

    eventually(have_a_log)
    follower = min(set(cluster.running) - {eventually(cluster.leader)})
    died = {follower: time.monotonic()}
    cluster.kill(follower)
    eventually(lambda: lags(follower, [0, 0]))
    time.sleep(4)
    leader = eventually(cluster.leader)
    died[leader] = time.monotonic()
    cluster.kill(leader)
    first = eventually(lambda: lags(leader, [0, 0]), seconds=60, pause=0.1)
    second = eventually(lambda: lags(leader, first))
    assert eventually(lambda: lags(follower, [0, 0]))[0] > second[0] + 2


def test_a_dead_learner_lags_through_a_restart_of_all_nodes(start_cluster):
    cluster = start_cluster("--health.interval=200ms")
    cluster.succeed("members", "demote", "c")
    cluster.succeed("transfer-leadership", "--to=a")

    def seen_down():
        seen = about(cluster, "c")
        assert seen["member_up"] == 0
        return seen

    cluster.kill("c")
    eventually(seen_down, pause=0.1)
    down = time.monotonic()
    for name in "ab":
        cluster.kill(name)
    time.sleep(4)
    away = time.monotonic() - down
    for name in "ab":
        cluster.start(name)
    seen = eventually(seen_down, pause=0.1)
    assert seen["member_raft_lag_seconds"] >= away
    assert "member_raft_lag_entries" not in seen, "rounds do not record how much a learner has stored"


def test_a_round_trip_can_exceed_the_heartbeat_interval(start_cluster, cleanup, tmp_path):
    sites = Sites(cleanup, tmp_path, "abc", round_trip=0.3)
    cluster = start_cluster(*PATIENT, launcher=lambda name: sites.hosts[name].launcher, hosts=[one.address for one in sites.hosts.values()])

    def measures(seconds):
        for member in set("abc") - {cluster.leader()}:
            assert seconds <= about(cluster, member).get("heartbeat_rtt_seconds", 0) < seconds + 0.2

    eventually(lambda: measures(0.3), seconds=60)
    sites.change(round_trip=0.5)
    eventually(lambda: measures(0.5), seconds=60)
