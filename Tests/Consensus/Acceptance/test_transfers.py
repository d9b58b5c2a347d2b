"""`transfer-leadership` reports the result of the election, on real nodes."""

import json
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest
from programs import eventually
from slow_disks import slow_down

# A leader must keep its place until a command arrives, also when a busy machine is slow to start that.
PATIENT = ["--raft.election-timeout=6s", "--health.down-after=20s"]


def roles(cluster):
    """The leader and then its followers, once every node knows that all keep up."""
    for name in cluster.running:
        cluster.succeed("members", "can-stop", eventually(cluster.leader), name=name)
    leader = eventually(cluster.leader)
    return leader, *(name for name in cluster.running if name != leader)


def test_the_next_command_works_at_once(start_cluster, cleanup):
    cluster = start_cluster(*PATIENT)
    first, second, slow = roles(cluster)
    # The election then takes longer than the start of a command, and one voter is later than the majority.
    slow_down(cleanup, [cluster.running[first], cluster.running[second]], 30)
    slow_down(cleanup, [cluster.running[slow]], 150)
    for asked, command, words in [
        (slow, f"transfer-leadership --to {second}", f"{second} leads"),
        (slow, f"transfer-leadership --to {second}", f"{second} leads"),
        (first, f"transfer-leadership --to {first}", f"{first} leads"),
        (first, f"transfer-leadership --to {second}", f"{second} leads"),
        (first, f"members demote {first}", f"{first} is a learner"),
    ]:
        result = cluster.run(*command.split(), "--timeout=60", name=asked)
        assert result.returncode == 0 and result.stdout.startswith(words), (command, result.stderr)


@pytest.fixture
def undecided(start_cluster):
    """A cluster, its leader, a follower, and two frozen voters without which nobody wins an election."""
    cluster = start_cluster(*PATIENT, names="abcd")
    leader, target, *frozen = roles(cluster)
    for name in frozen:
        cluster.running[name].send_signal(signal.SIGSTOP)
    return cluster, leader, target, frozen


def test_without_a_winner_the_outcome_is_unknown(undecided):
    cluster, leader, target, _ = undecided
    result = cluster.run("transfer-leadership", "--to", target, name=leader)
    assert result.returncode == 1 and "Run 'quorum-exporter status'" in result.stderr, result


def test_another_winner_is_named(undecided):
    cluster, leader, target, frozen = undecided

    def has_stepped_down():
        assert json.loads(cluster.get("/api/v1/status", leader))["role"] != "leader"
    with ThreadPoolExecutor() as pool:
        transfer = pool.submit(cluster.run, "transfer-leadership", "--to", target, "--timeout=60", name=leader)
        eventually(has_stepped_down, pause=0.1)
        cluster.kill(target)
        for name in frozen:
            cluster.running[name].send_signal(signal.SIGCONT)
    result = transfer.result()
    assert result.returncode == 1, result
    assert f"{target} did not take over, and {eventually(cluster.leader)} was elected instead" in result.stderr


def test_a_frozen_leader_is_not_said_to_lead(start_cluster):
    cluster = start_cluster(*PATIENT)
    leader, follower, _ = roles(cluster)
    assert cluster.succeed("transfer-leadership", "--to", leader, name=follower).startswith(f"{leader} leads")
    cluster.running[leader].send_signal(signal.SIGSTOP)
    result = cluster.run("transfer-leadership", "--to", leader, "--timeout=2", name=follower)
    assert result.returncode == 1 and "leads" not in result.stdout, result


def test_only_a_transfer_to_another_voter_is_recorded(start_cluster):
    cluster = start_cluster(*PATIENT)
    leader, follower, _ = roles(cluster)
    for target in [leader, follower]:
        cluster.succeed("transfer-leadership", "--to", target, name=follower)
    cluster.succeed("members", "demote", leader, name=follower)

    def timeline():
        text = cluster.succeed("events", name=follower)
        assert "demoted by" in text
        return text
    assert eventually(timeline).count("leadership transferred") == 1


def test_a_transfer_to_a_paused_voter_warns_of_its_election(start_cluster):
    cluster = start_cluster(*PATIENT)
    leader, paused, _ = roles(cluster)
    cluster.running[paused].send_signal(signal.SIGSTOP)
    result = cluster.run("transfer-leadership", "--to", paused, "--timeout=60", name=leader)
    assert result.returncode == 1 and "may still start an election" in result.stderr, result
    cluster.running[paused].send_signal(signal.SIGCONT)
    cluster.succeed("transfer-leadership", "--to", paused, name=leader)
