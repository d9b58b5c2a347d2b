"""Each test brings a message about, does what it says, and ends with three voters that have the targets. For `make test-repairs`."""

import json
import re
import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest
from abilities import need_mounts
from preload import preloaded
from programs import ROOT, eventually, free_addresses, start
from restores import Restorable


@pytest.fixture
def cluster(cleanup: ExitStack, tmp_path: Path, binary: Path) -> Restorable:
    cluster = Restorable(cleanup, tmp_path, binary)
    cluster.apply()
    return cluster


def logged(cluster: Restorable, name: str, pattern: str) -> re.Match:
    def check() -> re.Match:
        assert (found := re.search(pattern, cluster.log(name).replace("\\", ""))), cluster.log(name)[-2000:]
        return found
    return eventually(check, seconds=60, pause=0.2)


def exit_status(cluster: Restorable, name: str) -> int:
    return cluster.running.pop(name).wait(60)


def start_with(cluster: Restorable, name: str, *flags: str) -> None:
    """With no flags of the cluster but these."""
    cluster.running[name] = start(cluster.stack, cluster.directory, name, *cluster.command, f"--storage.path={name}",
                                  f"--admin.socket={name}.socket", f"--web.listen-address={cluster.web[name]}", *flags)


def identity(cluster: Restorable, name: str) -> list[str]:
    return [f"--cluster.member={name}", f"--cluster.listen-address={cluster.peers[name]}"]


def wipe(cluster: Restorable, names: str) -> None:
    for name in names:
        cluster.kill(name)
        shutil.rmtree(cluster.directory / name)


def promote_as_told(cluster: Restorable, name: str) -> None:
    cluster.succeed(*logged(cluster, name, r"quorum-exporter (members promote \w+)")[1].split())


@pytest.mark.parametrize(("has_tls", "is_compacted"), [(True, False), (False, False), (True, True)])
def test_a_single_node_grows_and_keeps_its_targets(cluster: Restorable, binary: Path, has_tls: bool, is_compacted: bool) -> None:
    def tls(name: str) -> list[str]:
        return ["--cluster.tls-authority=authority.pem", f"--cluster.tls-certificate={name}.pem", f"--cluster.tls-key={name}.key"] * has_tls
    wipe(cluster, "abc")
    start_with(cluster, "a", "--cluster.member=a", *["--raft.snapshot-entries=100"] * is_compacted)
    cluster.apply()
    cluster.pass_rounds(220 if is_compacted else 1)
    cluster.kill("a")
    for wrong, right in [("--cluster.name=production", "--cluster.name=default"), ("--cluster.member=x", "--cluster.member=a")]:
        start_with(cluster, "a", wrong)
        assert exit_status(cluster, "a") == 1 and f"To keep its targets and history, use {right}" in cluster.log("a")
    for words in ["create-authority --cluster.name=default", "issue a", "issue b", "issue c"]:
        subprocess.run([binary, "certificates", *words.split()], cwd=cluster.directory, check=True, timeout=150)
    cluster.start("a", *tls("a"))
    own, others = logged(cluster, "a", r"replace --cluster.initial-members by (\S+), and start the others .*? and (\S+)").groups()
    assert ("initial-members is ignored" in cluster.log("a")) == is_compacted
    cluster.kill("a")
    start_with(cluster, "a", *identity(cluster, "a"), *tls("a"), own, f"--cluster.join={','.join(cluster.peers.values())}")
    for name in "bc":
        start_with(cluster, name, *identity(cluster, name), *tls(name), others)
        if not has_tls:
            promote_as_told(cluster, name)
    cluster.expect_whole()
    for name in "abc":
        cluster.kill(name)
    for name in "abc":
        cluster.start(name, *tls(name))
    cluster.expect_whole()


def test_an_emptied_disk(cluster: Restorable) -> None:
    wipe(cluster, "c")
    cluster.start("c")
    cluster.says("a", "members remove c")

    def is_recorded() -> None:
        assert "c: runs without its old store" in cluster.succeed("events")
    eventually(is_recorded)
    cluster.succeed(*logged(cluster, "c", r"mounted.*Only if the store is gone, run 'quorum-exporter (.*?)'")[1].split())
    cluster.kill("c")
    cluster.join_empty("c")
    cluster.expect_whole()


def test_an_emptied_disk_of_a_node_that_joins_by_itself(cluster: Restorable) -> None:
    wipe(cluster, "c")
    cluster.start("c", f"--cluster.join={cluster.peers['a']}")
    cluster.succeed(*logged(cluster, "c", r"'quorum-exporter (members remove c)'.* then does not join by itself")[1].split())
    promote_as_told(cluster, "c")
    cluster.expect_whole()


def test_an_emptied_disk_while_another_voter_is_off(cluster: Restorable) -> None:
    wipe(cluster, "c")
    cluster.start("c", f"--cluster.join={cluster.peers['a']}")
    logged(cluster, "c", "Without a quorum, start the other voters first")
    cluster.kill("b")
    cluster.says("a", "no leader")
    assert cluster.run("members", "remove", "c").returncode == 1
    cluster.start("b")
    cluster.succeed("members", "remove", "c")
    promote_as_told(cluster, "c")
    cluster.expect_whole()


@pytest.mark.parametrize("has_old_disks", [True, False])
def test_most_disks_are_replaced(cluster: Restorable, tmp_path: Path, has_old_disks: bool) -> None:
    for name in "bc":
        cluster.kill(name)
        (tmp_path / name).rename(tmp_path / f"{name}.copy")
    for name in "bc":
        cluster.start(name)
    cluster.says("a", "First check the --storage.path of b and c, and that their disks are mounted. Put the old disks back")
    cluster.says("a", "quorum-exporter recover")
    if has_old_disks:
        cluster.restore("bc", stopping="bc")
        cluster.start_in_turn("bc")
    else:
        cluster.recover("a")
    cluster.expect_whole()


def test_recover_and_a_former_member_that_returns(cluster: Restorable, binary: Path, tmp_path: Path) -> None:
    for name in "bc":
        cluster.kill(name)
    cluster.says("a", "quorum-exporter recover")
    cluster.kill("a")
    said = subprocess.check_output([binary, "recover", "--yes", "--storage.path=a"], cwd=tmp_path, text=True, timeout=150)
    assert re.search(f"(?s)Start a.*empty storage path and --cluster.join {cluster.peers['a']}.*members promote", said)
    for name in "ab":
        cluster.start(name)
    logged(cluster, "b", 'Stop the former members, such as "b", and start them with --cluster.join and an empty')
    cluster.kill("b")
    for name in "bc":
        cluster.join_empty(name)
    cluster.expect_whole()


def test_a_member_that_has_bootstrapped_a_cluster_of_its_own(cluster: Restorable) -> None:
    wipe(cluster, "c")
    start_with(cluster, "c", *identity(cluster, "c"))
    # A peer that dials before the first entry is written gets the general wording, because the node names no voters yet.
    logged(cluster, "c", 'is mounted|are mounted')
    logged(cluster, "c", '(stop "c", and start it|the other side, and start them) with --cluster.join and an empty')
    wipe(cluster, "c")
    cluster.start("c", f"--cluster.join={cluster.peers['a']}")
    cluster.succeed(*logged(cluster, "c", r"'quorum-exporter (members remove c)'")[1].split())
    promote_as_told(cluster, "c")
    cluster.expect_whole()


@pytest.mark.parametrize("is_away", [False, True])
def test_a_removed_member_comes_back(cluster: Restorable, is_away: bool) -> None:
    if is_away:
        cluster.kill("c")
    cluster.succeed("members", "remove", "c")
    if is_away:
        cluster.start("c")
    assert exit_status(cluster, "c") == 3 and "empty its storage path and start it with --cluster.join" in cluster.log("c")
    cluster.join_empty("c")
    cluster.expect_whole()


def test_two_members_that_have_bootstrapped_another_cluster(cluster: Restorable) -> None:
    wipe(cluster, "bc")
    cluster.kill("a")
    for name in "bc":
        start_with(cluster, name, *identity(cluster, name), f"--cluster.initial-members=b={cluster.peers['b']},c={cluster.peers['c']}")
    cluster.pass_rounds()
    cluster.start("a")
    logged(cluster, "a", "keep the side that has your history. Stop the nodes of the other side, and start them with --cluster.join")
    wipe(cluster, "bc")
    for name in "bc":
        cluster.start(name, f"--cluster.join={cluster.peers['a']}")
    cluster.says("a", "run 'quorum-exporter recover' on one that has the data")
    cluster.recover("a")
    cluster.expect_whole()


def test_a_refused_replacement_of_a_healthy_voter(cluster: Restorable) -> None:
    cluster.web["d"], cluster.peers["d"] = free_addresses(2)
    start_with(cluster, "d", *identity(cluster, "d"), f"--cluster.join={cluster.peers['a']}")
    cluster.pass_rounds()
    refusal = cluster.run("members", "replace", "c", cluster.peers["d"], "--with=d").stderr
    commands = re.findall(r"members \w+ \w", refusal)
    assert commands == ["members promote d", "members remove c"], refusal
    for command in commands:
        cluster.succeed(*command.split())
    assert exit_status(cluster, "c") == 3
    cluster.web["c"] = cluster.web["d"]
    cluster.expect_whole()


def refused_addition(cluster: Restorable, name: str, address: str, pattern: str) -> re.Match:
    def check() -> re.Match:
        result = cluster.run("members", "add", name, address)
        assert (found := re.search(pattern, result.stderr)) and result.returncode == 1, result
        return found
    return eventually(check, seconds=60, pause=0.2)


def start_waiting(cluster: Restorable, name: str) -> None:
    """The node reaches no member, so it cannot join without `members add`."""
    start_with(cluster, name, *identity(cluster, name), f"--cluster.join={free_addresses(1)[0]}")


def add(cluster: Restorable, name: str) -> None:
    cluster.succeed("members", "add", name, cluster.peers[name])
    cluster.succeed("members", "promote", name)


def test_refused_additions_to_a_single_node(cluster: Restorable) -> None:
    wipe(cluster, "abc")
    start_with(cluster, "a", "--cluster.member=a")
    cluster.apply()
    flag = refused_addition(cluster, "b", cluster.peers["b"], r"Start it again with (\S+), and try again")[1]
    cluster.kill("a")
    start_with(cluster, "a", "--cluster.member=a", f"{flag}={cluster.peers['a']}")

    advice = "Check that address first. The new node must run there, with an empty storage path and --cluster.join"
    refused_addition(cluster, "b", cluster.peers["b"], f"no process listens there. {advice}")
    start_waiting(cluster, "b")
    refused_addition(cluster, "b", cluster.web["b"], "members connect to the port of --cluster.listen-address")
    add(cluster, "b")

    start_with(cluster, "c", *identity(cluster, "c"))
    eventually(lambda: cluster.get("/-/ready", "c"), pause=0.1)
    refused_addition(cluster, "c", cluster.peers["c"], f"it belongs to .*{advice}")
    wipe(cluster, "c")
    start_waiting(cluster, "c")
    add(cluster, "c")
    cluster.expect_whole()


def test_a_refused_addition_under_the_name_of_a_lost_member(cluster: Restorable) -> None:
    wipe(cluster, "c")
    cluster.peers["c"] = free_addresses(1)[0]
    start_waiting(cluster, "c")
    removal = refused_addition(cluster, "c", cluster.peers["c"], "the member c. First check.*'quorum-exporter (.*?)' first")[1]
    cluster.succeed(*removal.split())
    add(cluster, "c")
    cluster.expect_whole()


def test_a_learner_gets_its_vote(cluster: Restorable) -> None:
    cluster.succeed("members", "demote", "c")
    cluster.pass_rounds()
    cluster.kill("c")
    cluster.start("c")
    promote_as_told(cluster, "c")
    cluster.expect_whole()


def test_a_node_that_the_bootstrap_has_left_out(cluster: Restorable) -> None:
    wipe(cluster, "abc")
    start_with(cluster, "a", *identity(cluster, "a"), f"--cluster.initial-members=a={cluster.peers['a']},b={cluster.peers['b']}")
    cluster.start("b")
    logged(cluster, "b", "bootstrapped without c.*start it with --cluster.join")
    cluster.apply()
    cluster.start("c")
    logged(cluster, "c", "--cluster.join is missing here")
    cluster.kill("c")
    cluster.start("c", f"--cluster.join={cluster.peers['a']}")
    promote_as_told(cluster, "c")
    cluster.expect_whole()


def test_a_newcomer_at_the_address_of_a_lost_member(cluster: Restorable) -> None:
    wipe(cluster, "c")
    start_with(cluster, "c", "--cluster.member=d", f"--cluster.listen-address={cluster.peers['c']}", f"--cluster.join={cluster.peers['a']}")
    cluster.succeed(*logged(cluster, "c", r"gone for good, 'quorum-exporter (.*?)'")[1].split())
    promote_as_told(cluster, "c")
    cluster.expect_whole()


def test_members_that_have_all_moved(cluster: Restorable) -> None:
    former, cluster.peers = cluster.peers, dict(zip("abc", free_addresses(3), strict=True))
    for step in [cluster.kill, cluster.start]:
        for name in "abc":
            step(name)
    cluster.says("a", "Without TLS, all members but one need their old addresses")
    for name in "ab":
        cluster.kill(name)
        cluster.peers[name] = former[name]
        cluster.start(name)
    cluster.expect_whole()


@pytest.mark.parametrize("is_lost", [False, True])
def test_a_store_that_disappears_under_its_node(cluster: Restorable, tmp_path: Path, is_lost: bool) -> None:
    (tmp_path / "c").rename(tmp_path / "away")
    logged(cluster, "c", "Put the file back, or replace the node")
    if is_lost:
        cluster.succeed("members", "remove", "c")
        cluster.kill("c")
        cluster.start("c", f"--cluster.join={cluster.peers['a']}")
        promote_as_told(cluster, "c")
    else:
        (tmp_path / "away").rename(tmp_path / "c")
        logged(cluster, "c", "is back at its path")
    cluster.expect_whole()


def test_only_a_disk_that_is_read_only_itself_is_worth_a_retry(cluster: Restorable, binary: Path, tmp_path: Path) -> None:
    def run(*words: str | Path) -> int:
        return subprocess.run([*inside, *words], timeout=150).returncode
    need_mounts()
    cluster.kill("c")
    script = "mv c old; mkdir c; mount -t tmpfs tmpfs c; cp -a old/. c; echo mounted; exec sleep 900"
    holder = start(cluster.stack, tmp_path, "disk", "unshare", "--mount", "sh", "-ec", script)
    logged(cluster, "disk", "mounted")
    inside = ["nsenter", "--mount", f"--target={holder.pid}", "env", f"--chdir={tmp_path}"]
    cluster.launcher = lambda name: inside
    for options, status in [("remount,bind,ro", 2), ("remount,ro", 1)]:
        assert run("mount", "-o", options, "c") == 0
        (tmp_path / "c.log").unlink()
        cluster.start("c")
        assert exit_status(cluster, "c") == status and "Read-only file system" in cluster.log("c"), cluster.log("c")
        assert run(binary, "serve", "--storage.path=c/new/store") == status
        assert run(binary, "serve", "--storage.path=c", "--log.level=loud") == run(binary, "check-config", "--storage.path=c/new") == 2
    assert run("mount", "-o", "remount,rw", "c") == 0
    cluster.start("c")
    cluster.expect_whole()


def test_only_a_wrong_clock_is_named_and_only_until_it_is_set(cluster: Restorable) -> None:
    def expect(subjects: list[str]) -> None:
        for name in "abc":
            findings = [one for one in cluster.status(name).get("findings", []) if one["kind"] == "clock_differs"]
            assert [one["subject"] for one in findings] == subjects, json.dumps(findings)
    jumping = preloaded(ROOT / "Tests/Consensus/Acceptance/sleeping_host.c", cluster.directory)
    cluster.launcher = lambda name: jumping if name == "a" else []
    for name in "abc":
        cluster.kill(name)
        cluster.start(name)
        cluster.expect_whole()
    cluster.succeed("transfer-leadership", "--to=a")
    (cluster.directory / "jumped").touch()
    eventually(lambda: expect(["a"]))
    (cluster.directory / "jumped").unlink()
    eventually(lambda: expect([]))
    cluster.expect_whole()
    assert not any(re.search("clock of [bc]", cluster.log(name)) for name in "abc")
