"""What a node says when the cause is its address, or a copy of its store."""

import json
import shutil
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from network import Network
from programs import Cluster, eventually, fetch, free_addresses, start


def says(cluster: Cluster, name: str, words: str) -> None:
    def check() -> None:
        assert words in json.loads(cluster.get("/api/v1/status", name))["headline"].get("detail", "") and words in cluster.log(name)
    eventually(check, seconds=60, pause=0.2)


def test_members_that_have_all_moved_say_so_and_find_each_other_through_one(start_cluster: Callable) -> None:
    cluster = start_cluster("--raft.election-timeout=500ms")
    for name in "abc":
        eventually(lambda name=name: cluster.get("/-/ready", name), pause=0.1)
    for name in "abc":
        cluster.kill(name)
    former, cluster.peers = cluster.peers, dict(zip("abc", free_addresses(3), strict=True))
    for name in "abc":
        cluster.start(name)
    says(cluster, "a", f"a has moved from {former['a']} to {cluster.peers['a']}")
    cluster.kill("a")
    cluster.peers["a"] = former["a"]
    cluster.start("a")
    eventually(cluster.leader, pause=0.1)


def test_a_stale_clone_does_not_advise_to_remove_its_original(start_cluster: Callable, cleanup: ExitStack, tmp_path: Path) -> None:
    cluster = start_cluster("--health.interval=200ms")
    eventually(lambda: cluster.get("/-/ready", "c"), pause=0.1)
    cluster.kill("c")
    shutil.copytree(tmp_path / "c", tmp_path / "clone")
    cluster.start("c")
    eventually(lambda: cluster.get("/-/ready", "c"), pause=0.1)
    for _ in range(3):
        cluster.succeed("maintenance", "on", "c", "--for=1m", "--reason=test", name="c")
    web, own = free_addresses(2)
    clone = start(cleanup, tmp_path, "clone", *cluster.command, "--cluster.member=c", "--storage.path=clone", "--admin.socket=clone.socket",
                  f"--web.listen-address={web}", f"--cluster.listen-address={own}", "--cluster.allow-plaintext")
    assert clone.wait(120) == 3 and "If this is a clone and c still runs elsewhere, do not remove c" in cluster.log("clone")


def test_a_node_whose_name_is_a_loopback_address_says_so(binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    network = Network(cleanup, tmp_path)
    (tmp_path / "hosts").write_text("127.0.1.1 a.test\n127.0.0.2 b.test\n")
    start(cleanup, tmp_path, "a", *network.launcher, binary, "serve", "--cluster.member=a", "--cluster.listen-address=a.test:10311",
          "--cluster.initial-members=a=a.test:10311,b=b.test:10311", "--cluster.allow-plaintext")

    def check() -> None:
        detail = json.loads(fetch("http://127.0.0.1:10310/api/v1/status"))["headline"].get("detail", "")
        assert "a listens only on 127.0.1.1" in detail and detail in (tmp_path / "a.log").read_text()
    eventually(check, seconds=60, pause=0.2)


def test_a_node_that_listens_on_ipv4_among_ipv6_members_says_so(binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    network = Network(cleanup, tmp_path)
    (tmp_path / "hosts").write_text("::1 a.test b.test\n")
    start(cleanup, tmp_path, "a", *network.launcher, binary, "serve", "--cluster.member=a", "--cluster.listen-address=:10311",
          "--cluster.initial-members=a=a.test:10311,b=b.test:10321", "--cluster.allow-plaintext")

    def check() -> None:
        detail = json.loads(fetch("http://127.0.0.1:10310/api/v1/status"))["headline"].get("detail", "")
        assert "a listens only on IPv4" in detail and '"[::]:10311"' in detail
    eventually(check, seconds=60, pause=0.2)
