"""Stores go back, and the nodes start in each order. A leader returns, or the advice works. For `make test-repairs`."""

import itertools
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest
from alertmanagers import Alertmanager, Webhook
from browser import Browser, text
from preload import preloaded
from programs import eventually, free_addresses, start
from restores import Restorable

ORDERS = ["".join(order) for order in itertools.permutations("abc")]


@pytest.fixture
def cluster(cleanup, tmp_path, binary):
    return Restorable(cleanup, tmp_path, binary)


@pytest.fixture
def unhurried(cleanup, tmp_path, binary):
    """Starts a cluster whose copies stay within 30 entries of their floors, also on a busy machine."""
    return lambda **options: Restorable(cleanup, tmp_path, binary, interval="1s", **options)


def count_leaders(cluster):
    return sum(cluster.log(name).count("this node leads the cluster") for name in cluster.web)


def follow_exit(cluster, name):
    """Does what a node says that has exited beside a leader."""
    assert cluster.running.pop(name).wait(60) == 3
    advice = f'First check the --storage.path of {name}.*run "quorum-exporter members remove {name}" at another node'
    assert re.search(advice, cluster.log(name).replace("\\", ""))
    cluster.succeed("members", "remove", name)
    cluster.join_empty(name)


def take_replaced_targets(cluster):
    """The others have elected a leader without the targets of `a`. Does what the finding, the log and the runbook say."""
    cluster.expect_whole(targets=[])
    cluster.says("b", "Committed changes that a had were lost")
    backup = re.search(r"watch export --backup (\S+\.backup)", cluster.log("a"))[1]
    export = [cluster.command[0], "watch", "export", "--backup", backup, "--output", "lost.yml"]
    subprocess.run(export, cwd=cluster.directory, check=True, timeout=150)
    cluster.succeed("watch", "apply", "lost.yml")
    cluster.kill("a")
    cluster.start("a")
    cluster.pass_rounds()
    cluster.says("a", "Committed changes that a had were lost")


@pytest.mark.parametrize("order", ORDERS)
def test_one_restored_store_and_one_that_lags(unhurried, order):
    cluster = unhurried()
    cluster.back_up("b")
    cluster.kill("c")
    cluster.apply()
    cluster.restore("b")
    cluster.start_in_turn(order[:2])
    if order[2] == "b":
        eventually(cluster.leader, pause=0.1)
    cluster.start(order[2])
    cluster.expect_healing("b")
    cluster.expect_whole()


@pytest.mark.parametrize("order", ["bacde", "acbde", "edcab"])
def test_one_of_five_disks_loses_its_last_seconds(unhurried, order):
    cluster = unhurried(names="abcde")
    cluster.apply()
    cluster.back_up("b")
    cluster.restore("b")
    cluster.start_in_turn(order)
    cluster.expect_healing("b")
    cluster.expect_whole()


def test_each_lost_write_beside_a_leader_costs_one_election(unhurried):
    cluster = unhurried()
    for count in (1, 2, 3):
        cluster.succeed("transfer-leadership", "--to=a")
        cluster.apply()
        cluster.back_up("b")
        if count == 3:
            cluster.succeed("transfer-leadership", "--to=c")
            cluster.pass_rounds()
        leaders = count_leaders(cluster)
        cluster.restore("b", stopping="b")
        cluster.start("b")
        cluster.expect_healing("b", count)
        cluster.expect_whole()
        assert count_leaders(cluster) == leaders + 1


def test_a_store_waits_for_a_fifth_voter_that_starts_a_minute_late(unhurried):
    cluster = unhurried(names="abcde")
    cluster.apply()
    cluster.back_up("b")
    cluster.restore("b")
    cluster.start_in_turn("acdb")
    eventually(cluster.leader, pause=0.1)
    leaders = count_leaders(cluster)
    time.sleep(60)
    assert cluster.running["b"].poll() is None and count_leaders(cluster) == leaders
    for name in "abcd":
        cluster.says(name, "went back, and cannot heal without e")
        assert "quorum-exporter recover" not in cluster.run("status", name=name).stdout
    cluster.says("a", "2 of 5 members are down: b, e.")
    cluster.says("b", "b cannot take part: the store of b went back")
    cluster.start("e")
    cluster.expect_healing("b")
    cluster.expect_whole()
    assert count_leaders(cluster) == leaders + 1


def test_the_advice_works_if_the_awaited_voter_is_lost_beside_a_leader(unhurried):
    cluster = unhurried(names="abcde")
    cluster.apply()
    cluster.back_up("b")
    cluster.restore("b", stopping="be")
    cluster.start("b")
    cluster.says("b", "If e cannot run again with its store, give b a new store")
    cluster.kill("b")
    cluster.succeed("members", "remove", "b")
    cluster.join_empty("b")
    cluster.wait_for(dict.fromkeys(cluster.listed, "down"), "b")


@pytest.mark.parametrize("is_replaced", [False, True], ids=["removed", "replaced"])
def test_the_leader_advises_a_new_store_once_the_awaited_voter_is_no_member(unhurried, is_replaced):
    cluster = unhurried(names="abcde")
    cluster.apply()
    cluster.back_up("b")
    cluster.restore("b", stopping="be")
    cluster.start("b")
    cluster.says("a", "cannot heal without e. Its own status")
    cluster.succeed("members", "remove", "e")
    if is_replaced:
        cluster.join_empty("e")
    cluster.says("a", "no voter is missing. Check that it can connect to each voter.")
    cluster.says("a", "If it can, and this lasts for a minute, give it a new store")
    cluster.says("b", "Do that also if e was removed or replaced")
    cluster.kill("b")
    cluster.succeed("members", "remove", "b")
    cluster.join_empty("b")
    cluster.wait_for(dict.fromkeys(cluster.listed, "down"), "b")


def test_an_old_copy_exits_beside_a_leader(cluster):
    cluster.back_up("b")
    cluster.apply()
    cluster.age_copies()
    leaders = count_leaders(cluster)
    cluster.restore("b", stopping="b")
    cluster.start("b")
    follow_exit(cluster, "b")
    cluster.expect_whole()
    assert count_leaders(cluster) == leaders


def test_two_copies_that_take_turns_at_one_address_cost_at_most_three_elections(unhurried, tmp_path):
    """Each turn is a new process, as under a supervisor. It lasts until the copy exits or keeps up."""
    cluster = unhurried()
    cluster.apply()
    cluster.back_up("b")
    leaders, exits = count_leaders(cluster), []

    def has_settled():
        assert cluster.running["b"].poll() or cluster.status("b")["ready"]
    for _ in range(8):
        cluster.kill("b")
        for old, new in [("b", "b.other"), ("b.copy", "b"), ("b.other", "b.copy")]:
            (tmp_path / old).rename(tmp_path / new)
        cluster.start("b")
        eventually(has_settled, seconds=60, pause=0.1)
        exits.append(cluster.running["b"].poll())
        if not exits[-1]:
            cluster.pass_rounds(3)
    assert 1 <= count_leaders(cluster) - leaders <= 3 and set(exits[-2:]) == {None, 3}, exits


@pytest.mark.parametrize("order", ORDERS)
def test_backups_of_different_ages(cluster, order):
    cluster.back_up("c")
    cluster.back_up("b")
    cluster.apply()
    cluster.back_up("a")
    cluster.restore("abc")
    cluster.start_in_turn(order)
    cluster.expect_whole()


@pytest.mark.parametrize("order", ORDERS)
def test_two_disks_lose_the_same_seconds(cluster, order):
    cluster.back_up("bc")
    cluster.apply()
    cluster.restore("bc")
    cluster.start_in_turn(order[:2])
    if order[2] == "a":
        eventually(cluster.leader, pause=0.1)
    cluster.start(order[2])
    if order[2] == "a":
        take_replaced_targets(cluster)
    cluster.expect_whole()


def test_a_restored_majority_that_starts_together_waits_for_a_slow_third(cleanup, tmp_path, binary):
    cluster = Restorable(cleanup, tmp_path, binary, "--raft.election-timeout=3s", "--health.down-after=15s")
    cluster.back_up("bc")
    cluster.apply()
    cluster.restore("bc", stopping="bc")
    cluster.running["a"].send_signal(signal.SIGSTOP)
    slow = cluster.running.pop("a")
    cluster.start_in_turn("bc")
    time.sleep(1)
    slow.send_signal(signal.SIGCONT)
    cluster.running["a"] = slow
    cluster.expect_whole()


@pytest.mark.parametrize("transfers", ["b", "bcba"])
def test_recover_helps_when_the_late_node_has_seen_as_many_elections_or_more(cluster, transfers):
    cluster.back_up("bc")
    for name in transfers:
        cluster.succeed("transfer-leadership", f"--to={name}")
    cluster.apply()
    cluster.restore("bc")
    cluster.start_in_turn("bc")
    cluster.pass_rounds()
    cluster.start("a")

    def has_forked():
        assert any(process.poll() == 1 and "quorum-exporter recover" in cluster.log(name) for name, process in cluster.running.items())
    eventually(has_forked, seconds=60)
    cluster.recover("a")
    cluster.expect_whole()


def test_every_outlet_names_the_awaited_voter_and_recover_works(cleanup, tmp_path, binary):
    webhook = Webhook(cleanup)
    cluster = Restorable(cleanup, tmp_path, binary, f"--alert.alertmanager={Alertmanager(cleanup, tmp_path / 'pager', webhook).url}")
    cluster.back_up("b")
    cluster.apply()
    cluster.restore("b")
    cluster.start_in_turn("ab")
    advice = re.compile("the store of b went back, and cannot heal without c.*quorum-exporter recover.{1,2} on a", re.DOTALL)
    webhook.wait_for("firing", "QuorumNoLeader")
    pages = [alert["annotations"] for one in webhook.notifications for alert in one["alerts"] if "NoLeader" in alert["labels"]["alertname"]]
    assert advice.search(pages[0]["summary"] + pages[0]["description"])
    browser = Browser(cleanup, tmp_path)
    for name in "ab":
        assert advice.search(cluster.run("status", name=name).stdout) and advice.search(cluster.log(name))
        browser.open(f"http://{cluster.web[name]}/")
        browser.wait(text("body"), advice)
    cluster.recover("a")
    cluster.expect_whole()


def test_a_node_that_has_exited_beside_a_leader_heals_once_there_is_none(cluster):
    cluster.back_up("bc")
    cluster.apply()
    cluster.age_copies()
    cluster.restore("b", stopping="b")
    cluster.start("b")
    assert cluster.running.pop("b").wait(60) == 3
    assert "Without a quorum, keep the store and start this node again. It heals once all other voters run" in cluster.log("b")
    cluster.restore("c")
    # Neither disk shows the other's loss, so only the mark keeps these two from electing a leader.
    cluster.start_in_turn("bc")
    cluster.says("c", "cannot heal without a")
    cluster.start("a")
    cluster.expect_whole()


def test_a_backup_with_other_voters_advises_recover(cluster):
    cluster.succeed("members", "demote", "c")
    cluster.pass_rounds()
    cluster.back_up("bc")
    cluster.succeed("members", "promote", "c")
    cluster.apply()
    cluster.restore("bc", stopping="bc")
    for name in "bc":
        cluster.start(name)
        assert cluster.running.pop(name).wait(60) == 3 and "quorum-exporter recover" in cluster.log(name)
    cluster.says("a", "quorum-exporter recover")
    cluster.recover("a")
    cluster.expect_whole()


@pytest.mark.parametrize(("original", "dead"), [("c", ""), ("a", ""), ("c", "b")])
def test_a_clone_does_not_displace_its_original(cluster, cleanup, tmp_path, original, dead):
    cluster.back_up(original)
    cluster.apply()
    cluster.succeed("transfer-leadership", "--to=a")
    for name in dead:
        cluster.kill(name)
    shutil.copytree(tmp_path / f"{original}.copy", tmp_path / "clone")
    web, own = free_addresses(2)
    clone = start(cleanup, tmp_path, "clone", *cluster.command, f"--cluster.member={original}", "--storage.path=clone",
                  "--admin.socket=clone.socket", f"--web.listen-address={web}", f"--cluster.listen-address={own}",
                  "--cluster.allow-plaintext")
    assert clone.wait(60) == 3 and "leave the clone stopped" in cluster.log("clone")
    for name in dead:
        cluster.start(name)
    cluster.expect_whole()


def test_a_history_that_a_snapshot_replaces_is_saved(cleanup, tmp_path, binary):
    cluster = Restorable(cleanup, tmp_path, binary, "--raft.snapshot-entries=100")
    cluster.back_up("bc")
    cluster.apply()
    cluster.restore("bc")
    cluster.start_in_turn("bc")
    cluster.pass_rounds(120)
    cluster.start("a")
    take_replaced_targets(cluster)
    assert "received a snapshot from the leader" in cluster.log("a")
    cluster.expect_whole()


@pytest.mark.parametrize("is_compacted", [False, True])
def test_a_follower_with_another_history_ends_and_its_advice_works(cleanup, tmp_path, binary, is_compacted):
    slowly = preloaded(Path(__file__).with_name("slow_backup.c"), tmp_path)
    flags = ["--raft.snapshot-entries=100"] if is_compacted else []
    cluster = Restorable(cleanup, tmp_path, binary, *flags, launcher=lambda _: slowly)
    cluster.back_up("bc")
    cluster.apply()
    cluster.pass_rounds(120 if is_compacted else 20)
    term = cluster.status("a")["term"]
    cluster.running["a"].send_signal(signal.SIGSTOP)
    frozen = cluster.running.pop("a")
    cluster.restore("bc")
    cluster.start_in_turn("bc")
    for name in "bcb":
        cluster.succeed("transfer-leadership", f"--to={name}", name="b")
    assert cluster.status("b")["term"] > term
    frozen.send_signal(signal.SIGCONT)
    assert frozen.wait(60) == 1 and re.search("contradicts the committed entry.*Start it again", cluster.log("a"))
    mark = tmp_path / "a/diverged"
    first_mark = mark.read_text()
    assert "contradicts the committed entry" in first_mark
    if is_compacted:
        (tmp_path / "disk-hangs").touch()
    cluster.start("a")
    if is_compacted:
        def has_ended_but_for_the_backup():
            assert cluster.log("a").count("Start it again") == 2 and cluster.run("status", name="a").returncode != 0
            assert mark.read_text() != first_mark
        eventually(has_ended_but_for_the_backup)
        with pytest.raises(subprocess.TimeoutExpired):
            cluster.running["a"].wait(2)
        (tmp_path / "disk-hangs").unlink()
        assert cluster.running.pop("a").wait(60) == 1
        assert len(list((tmp_path / "a").glob("replaced-*.backup"))) == 1
        (command,) = set(re.findall(r"members remove \w+", cluster.log("a")))
        cluster.succeed(*command.split(), name="b")
        cluster.join_empty("a", through="b")
        cluster.expect_whole(targets=[])
    else:
        take_replaced_targets(cluster)
        cluster.expect_whole()
