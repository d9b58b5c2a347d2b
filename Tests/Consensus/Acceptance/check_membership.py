"""`members` commands and the installer's guard, alone and beside nodes of the release in FORMER_BINARY. For `make test-upgrade`."""

# What `members replace` does, by the state of the new node:
# - still waits to join: The command removes the old member, even a healthy one. The cluster has one voter fewer until the new node gets its
#   vote. So add the new machine first if the old one still works.
# - is already a member, and keeps up with the leader: The command only removes the old member. It refuses to remove a healthy voter if
#   fewer than three voters would remain. To remove that voter anyway, use `members remove`.
# - is already a member, but lags behind the leader: The command refuses to change anything.

import json
import os
import re
import signal
import subprocess
import time
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta

import pytest
from programs import ROOT, eventually, free_addresses, start
from restores import Restorable
from sites import Sites
from slow_disks import slow_down
from test_sites import drop


@pytest.fixture
def start_led_by_a(start_cluster):
    """The nodes in `former` run the former release. Commands are always of this one."""
    def begin(former="", sites=None):
        def launcher(name):
            swap = ["sh", "-c", 'shift; exec "$0" "$@"', os.path.abspath(os.environ["FORMER_BINARY"])] if name in former else []
            return (sites.hosts[name].launcher if sites else []) + swap
        cluster = start_cluster(launcher=launcher, hosts=sites and [host.address for host in sites.hosts.values()])
        cluster.succeed("transfer-leadership", "--to=a")
        expect_stoppable(cluster, "abc")
        return cluster
    return begin


def expect_stoppable(cluster, names):
    def check():
        for asked in cluster.running:
            assert "".join(name for name in "abc" if cluster.run("members", "can-stop", name, name=asked).returncode == 0) == names, asked
    eventually(check)


def refusal(cluster, *words):
    result = cluster.run("members", *words, name="b")
    assert result.returncode == 1, result.stdout
    return result.stderr


def roles(cluster):
    return {member["member"]: member["role"] for member in json.loads(cluster.get("/api/v1/status"))["members"]}


def start_empty(cluster, name, address, join):
    start(cluster.stack, cluster.directory, "new", cluster.command[0], "serve", f"--cluster.member={name}", "--storage.path=new",
          f"--web.listen-address={free_addresses(1)[0]}", f"--cluster.listen-address={address}", f"--cluster.join={join}",
          "--cluster.allow-plaintext", "--admin.socket=new.socket")

    def responds():
        assert cluster.run("status", name="new").stdout
    eventually(responds, pause=0.05)


def installer(cluster, name, commands):
    """Runs the installer's functions against a node. `make test-package` runs the whole script under systemd."""
    functions = (ROOT / "packaging/install-machine.sh").read_text().split("# --- The run")[0]
    tools = cluster.directory / f"install-{name}"
    if not tools.exists():
        tools.mkdir()
        (tools / "quorum-exporter").symlink_to(cluster.command[0])
        (tools / "admin.sock").symlink_to(f"../{name}.socket")
    setting = f"PATH=$PWD:$PATH store=. staged=. member={name} plan=restart-node force= had_quorum="
    script = f"{functions}\n{setting}\nis_active() {{ {str(name in cluster.running).lower()}; }}\n{commands}"
    return subprocess.run(["sh", "-c", script], cwd=tools, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=150).stdout


@pytest.mark.parametrize("former", ["", "ac"])
def test_only_the_ends_of_a_broken_link_can_go(start_led_by_a, cleanup, tmp_path, former):
    sites = Sites(cleanup, tmp_path, "abc")
    cluster = start_led_by_a(former, sites)
    drop(sites.hosts["b"], f"ip saddr {sites.hosts['c'].address}")
    expect_stoppable(cluster, "bc")
    assert "b and c cannot reach each other" in refusal(cluster, "can-stop", "a")
    assert cluster.metrics()["quorum_raft_failure_tolerance"] == 0
    assert "No failure tolerance left: b and c cannot reach each other." in cluster.run("status", name="c").stdout
    assert "too few voters" in refusal(cluster, "remove", "a")
    cluster.kill("b")
    cluster.start("b")
    assert installer(cluster, "b", "within 60 is_back; check_quorum; is_voter; member_names") == "a\nb\nc\n"
    assert cluster.run("members", "remove", "c", name="b").returncode == 0


@pytest.mark.parametrize("former", ["", "a"])
@pytest.mark.parametrize("successor", ["c", "d"])
def test_replace_removes_only_a_voter_that_has_failed(start_led_by_a, former, successor):
    cluster = start_led_by_a(former)
    assert "members remove c" in refusal(cluster, "replace", "c", cluster.peers["b"], "--with=b")
    assert "nothing to replace" in refusal(cluster, "replace", "c", cluster.peers["c"])
    cluster.kill("c")
    assert "c does not respond" in refusal(cluster, "can-stop", "b")
    expect_stoppable(cluster, "c")
    # For an election timeout, the leader still counts c.
    time.sleep(1)
    # d reaches no member, and so joins at the moment when the command dials it.
    address, join = (cluster.peers["c"], cluster.peers["a"]) if successor == "c" else free_addresses(2)
    start_empty(cluster, successor, address, join)

    def waits():
        assert installer(cluster, "new", "waiting_states") == ("name_taken\n" if successor == "c" else "unreachable\n")
    eventually(waits)
    if successor == "c":
        said = installer(cluster, "new", "members=; describe_cluster")
        assert re.search("(?s)First check that the disk .* is mounted.*Only if the store is gone.*members remove", said), said
    assert installer(cluster, "new", "ask watch export --if-any; echo done") == "done\n"
    result = cluster.run("members", "replace", "c", address, f"--with={successor}", name="b")
    assert result.returncode == 0, result.stderr
    cluster.succeed("members", "promote", successor, name="b")
    assert roles(cluster) == dict.fromkeys(["a", "b", successor], "voter")


@pytest.mark.parametrize("former", ["", "a"])
def test_a_member_whose_disk_hangs_can_stop_and_gets_no_vote(start_led_by_a, former):
    cluster = start_led_by_a(former)
    with ExitStack() as hanging:
        slow_down(hanging, [cluster.running["c"]], 600_000)
        del cluster.running["c"]
        expect_stoppable(cluster, "c")
        cluster.succeed("members", "demote", "c")
        assert "has not caught up" in refusal(cluster, "promote", "c")
    cluster.succeed("members", "promote", "c", name="b")


@pytest.mark.parametrize("former", ["", "a", "b"])
def test_a_follower_understands_the_refusals_of_the_leader(start_led_by_a, former: str) -> None:
    cluster = start_led_by_a(former)
    assert "no plan from --at is waiting for c" in cluster.run("maintenance", "off", "--planned", "c", name="b").stderr
    assert "c is a voter already" in refusal(cluster, "promote", "c")
    # d reaches no member, and so joins at the moment when the command dials it.
    address, join = free_addresses(2)
    start_empty(cluster, "d", address, join)
    result = cluster.run("members", "add", "d", address, name="b")
    assert "d is a learner" in result.stdout, result.stderr


@pytest.mark.parametrize("former", ["a", "b"])
@pytest.mark.parametrize("subject", ["db", "--label=team=db", "c"])
def test_off_keeps_the_plan_if_the_leader_or_the_asked_node_is_upgraded(start_led_by_a, former: str, subject: str) -> None:
    cluster = start_led_by_a(former)
    (cluster.directory / "list.json").write_text(json.dumps([{"targets": free_addresses(1), "labels": {"member": "db", "team": "db"}}]))
    cluster.succeed("watch", "apply", "list.json")

    def expect_running(count: int) -> None:
        def check():
            assert len(json.loads(cluster.succeed("maintenance", "list", "--json", name="b"))) == count
        eventually(check, seconds=30, pause=0.2)

    for wait in [timedelta(days=1), timedelta(seconds=2)]:
        cluster.succeed("maintenance", "on", subject, f"--at={(datetime.now(UTC) + wait).isoformat()}", "--for=1h", "--reason=r")
    expect_running(1)
    assert "stays planned" in cluster.run("maintenance", "off", subject, name="b").stdout
    expect_running(0)
    if subject == "db":
        # The plan that has begun stays after the first command, because it may also cover a renamed target.
        assert "has ended" in cluster.run("maintenance", "off", subject, name="b").stdout

    def is_refused():
        assert "is not in maintenance" in cluster.run("maintenance", "off", subject, name="b").stderr
    eventually(is_refused, seconds=10)
    assert "is cancelled" in cluster.run("maintenance", "off", "--planned", subject, name="b").stdout


def test_the_installer_takes_no_silence_for_permission(start_led_by_a):
    def check(name, before=""):
        return installer(cluster, name, f'{before} check_quorum; echo "passed $had_quorum"').strip()
    cluster = start_led_by_a()
    assert check("a") == "passed yes"
    cluster.kill("c")
    assert (check("c"), check("a", "force=yes;")) == ("passed", "passed yes")
    assert "c does not respond" in (said := check("a")) and "passed" not in said
    cluster.running["b"].send_signal(signal.SIGSTOP)
    assert "does not respond" in (said := check("b")) and "--force" in said and "passed" not in said
    assert (check("b", "force=yes;"), check("a")) == ("passed", "passed")
    cluster.running["b"].send_signal(signal.SIGCONT)
    cluster.succeed("members", "remove", "c")
    assert check("a") == "passed yes" and "fewer than three voters" in refusal(cluster, "can-stop", "a")


def test_stores_heal_beside_the_former_release_which_can_read_them(cleanup, tmp_path, binary):
    former = os.path.abspath(os.environ["FORMER_BINARY"])
    swap = ["sh", "-c", 'shift; exec "$0" "$@"', former]
    cluster = Restorable(cleanup, tmp_path, binary, launcher=lambda name: swap if name == "a" else [])
    cluster.back_up("bc")
    cluster.apply()
    cluster.restore("bc", stopping="bc")
    cluster.start("b")
    cluster.says("b", "cannot heal without c.")
    cluster.kill("b")
    subprocess.run([former, "watch", "export", "--if-any", "--storage.path=b"], cwd=tmp_path, check=True, timeout=150)
    cluster.start_in_turn("bc")
    cluster.expect_whole()


def test_a_store_heals_beside_a_leader_of_the_former_release_and_then_opens_there(cleanup, tmp_path, binary):
    former = {"a", "c"}
    swap = ["sh", "-c", 'shift; exec "$0" "$@"', os.path.abspath(os.environ["FORMER_BINARY"])]
    cluster = Restorable(cleanup, tmp_path, binary, interval="1s", launcher=lambda name: swap if name in former else [])
    cluster.apply()
    cluster.back_up("b")
    cluster.restore("b", stopping="b")
    cluster.start("b")
    cluster.expect_healing("b")
    cluster.expect_whole()
    former.add("b")
    cluster.kill("b")
    cluster.start("b")
    cluster.expect_whole()
