"""What real nodes say about a member that needs a repair. `MemberStandingTests` has the whole table."""

import json
import re
import signal
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from browser import Browser, each, text
from programs import Cluster, eventually


def says(cluster: Cluster, words: str, command: str = "status", name: str = "a") -> str:
    def check() -> str:
        output = cluster.run(*command.split(), name=name).stdout
        assert words in output, output
        return output
    return eventually(check, seconds=40, pause=0.3)


def test_two_dead_nodes_and_a_frozen_one_are_all_named(start_cluster: Callable, cleanup: ExitStack, tmp_path: Path) -> None:
    browser, cluster = Browser(cleanup, tmp_path), start_cluster("--alert.for=10m", names="abcde")
    says(cluster, "All 5 members are up")
    cluster.kill("d")
    cluster.kill("e")
    says(cluster, "No alert yet", "watch show d")
    cluster.running["c"].send_signal(signal.SIGSTOP)

    def has_closed_the_idle_connection() -> None:
        assert json.loads(cluster.get("/api/v1/status"))["peers"][1].get("no_inbound")
    eventually(has_closed_the_idle_connection)
    status = says(cluster, "There is no leader: a does not reach c, d and e.")
    assert "NAT" not in status and not re.search(r"c \d+ µs", status)
    assert "No alert yet" not in status + says(cluster, "was last down", "watch show d")
    says(cluster, "c, d and e: not reached by a", "events")
    browser.open(f"http://{cluster.web['a']}/")
    browser.wait(text("#members"), re.compile("no response"))
    assert browser.value(each("#members .state")) == ["no response"] * 3 + ["responds"] * 2
    assert "No alert yet" not in browser.value(text("#members")) and browser.errors == []
    cluster.running["c"].send_signal(signal.SIGCONT)
    says(cluster, "2 of 5 members are down: d, e.")


def test_a_node_whose_peers_are_all_frozen_does_not_blame_its_own_port(start_cluster: Callable) -> None:
    cluster = start_cluster()

    def all_peers_have(key: str) -> None:
        assert [key in peer for peer in json.loads(cluster.get("/api/v1/status"))["peers"]] == [True, True]
    says(cluster, "All 3 members are up")
    eventually(lambda: all_peers_have("rtt_seconds"))
    for name in "bc":
        cluster.running[name].send_signal(signal.SIGSTOP)
    assert "The node hangs" in cluster.run("status", name="b").stderr
    eventually(lambda: all_peers_have("no_inbound"))
    assert "NAT" not in says(cluster, "There is no leader: a does not reach b and c.")
    assert "b (connected, but it does not respond)" in cluster.log("a")
    cluster.kill("b")
    cluster.start("b")
    says(cluster, "1 of 3 members is down: c.")


def test_the_headline_advises_promoting_the_learners_of_a_small_cluster(start_cluster: Callable) -> None:
    cluster = start_cluster()
    cluster.succeed("transfer-leadership", "--to=a")
    for name in "bc":
        cluster.succeed("members", "demote", name)
    for command in re.findall(r"'quorum-exporter (.*?)'", says(cluster, "learners without a vote: b and c.")):
        cluster.succeed(*command.split())
    assert "promote" not in says(cluster, "All 3 members are up. 1 of them may fail")
