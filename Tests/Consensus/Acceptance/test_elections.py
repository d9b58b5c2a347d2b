"""Real nodes say why each leader was elected, and which member can stop."""

import json
import signal

from programs import eventually

PATIENT = ["--raft.election-timeout=3s", "--health.down-after=7s"]


def elected_by(cluster, cause, words):
    def check():
        leader = cluster.leader()
        metrics = cluster.metrics(leader)
        assert metrics.get(f'quorum_view_election_info{{cause="{cause}"}}') == 1
        assert metrics.get(f'quorum_raft_election_causes_total{{cause="{cause}"}}') == 1
        assert metrics.get(f'quorum_member_raft_election_causes_total{{cause="{cause}",member="{leader}"}}') == 1
        assert all(words in cluster.run("status", name=name).stdout for name in cluster.running)
        return leader, metrics["quorum_view_unplanned_elections_total"]
    return eventually(check, pause=0.2)


def test_each_election_has_its_cause_and_only_failovers_count(start_cluster):
    cluster = start_cluster(*PATIENT)
    assert elected_by(cluster, "start", "no leader since its own start")[1] == 0
    cluster.succeed("transfer-leadership")
    killed, count = elected_by(cluster, "handover", "handed over")
    assert count == 0
    cluster.succeed("members", "can-stop", killed)
    cluster.kill(killed)
    leader, count = elected_by(cluster, "leader_exited", "process exited")
    assert count == 1

    refusal = cluster.run("members", "can-stop", leader, name=leader)
    assert refusal.returncode == 1 and f"{killed} does not respond" in refusal.stderr
    for member, asked, reason in [(killed, leader, "quorum_holds"), (leader, killed, "no_response"), ("x", leader, "no_such_member")]:
        result = cluster.run("members", "can-stop", member, "--json", name=asked)
        assert (result.returncode, json.loads(result.stdout)["reason"]) == (reason != "quorum_holds", reason)
    assert cluster.run("members", "can-stop", leader, "--wait=soon").returncode == 2
    cluster.start(killed)
    assert cluster.run("members", "can-stop", leader, "--wait=2m", name=killed).returncode == 0

    cluster.running.pop(leader).send_signal(signal.SIGSTOP)
    assert elected_by(cluster, "timeout", "heartbeats timed out")[1] == 2
