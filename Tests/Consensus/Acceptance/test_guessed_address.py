"""The address of a member that has no `--cluster.advertise-address`, among members with certificates."""

# Which address counts:
# - A node's own address is its `--cluster.advertise-address`, or else its entry in `--cluster.initial-members`. If neither is set, the node
#   guesses: it takes its listen address, or its host name if it listens on all interfaces.
# - The cluster stores the address that you give to `members add` or `members replace`, and otherwise the node's own. `members list` shows
#   the stored addresses. When you set another address for a node, the cluster stores it if the members have TLS, and no other member has
#   that address. A guessed host name never replaces the stored address of a node that has peers, because some members may not resolve that
#   name.
# - Without `--web.external-url`, a node's URLs use the host of its stored address. They use the machine's host name instead if that address
#   is loopback or stale, if the web port has TLS, or if the node is the only member.

import json
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from programs import Cluster, eventually, free_addresses, start


def test_only_a_reached_ip_address_replaces_the_stored(start_cluster: Callable, cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    for words in [["create-authority"], ["issue", "a"], ["issue", "b"]]:
        subprocess.run([binary, "certificates", *words, "--folder=ca"], cwd=tmp_path, check=True, capture_output=True)

    def settings(name: str) -> list[str]:
        return ["env", f"QUORUM_CLUSTER_TLS_CERTIFICATE=ca/{name}.pem", f"QUORUM_CLUSTER_TLS_KEY=ca/{name}.key",
                "QUORUM_CLUSTER_TLS_AUTHORITY=ca/authority.pem", "QUORUM_RAFT_ELECTION_TIMEOUT=1s"]

    def start_b(address: str, join: str) -> subprocess.Popen:
        return start(cleanup, tmp_path, "b", *settings("b"), binary, "serve", "--cluster.member=b", "--storage.path=b",
                     "--admin.socket=b.socket", f"--web.listen-address={web}", f"--cluster.listen-address={address}",
                     f"--cluster.join={join}")

    def status() -> dict:
        return json.loads(cluster.get("/api/v1/status"))

    def stored() -> str:
        return status()["members"][1]["address"]

    def outlast_a_check() -> None:
        """The leader compares the addresses once per election timeout, and writes a round each second."""
        index = status()["applied_index"]

        def check() -> None:
            assert status()["applied_index"] >= index + 4
        eventually(check, pause=0.2)

    cluster: Cluster = start_cluster(names="a", launcher=settings)
    web, first, moved, nobody = free_addresses(4)
    port = first.partition(":")[2]
    b = start_b(f"127.0.0.1:{port}", join=nobody)
    cluster.succeed("members", "add", "b", f"localhost:{port}")

    def votes() -> None:
        cluster.run("members", "promote", "b")
        assert status()["members"][1]["role"] == "voter"
    eventually(votes, pause=0.2)
    for leader in "ba":
        cluster.succeed("transfer-leadership", "--to", leader)
        outlast_a_check()
        assert stored() == f"localhost:{port}"

    b.kill()
    b.wait()
    b = start_b(moved, join=nobody)

    def has_moved() -> None:
        cluster.run("transfer-leadership", "--to", "a")
        assert stored() == moved
    eventually(has_moved, pause=0.2)

    # The leader reaches this name, but another member might not.
    b.kill()
    b.wait()
    start_b(f"localhost:{port}", join=nobody)

    def leads() -> None:
        assert cluster.run("transfer-leadership", "--to", "a").returncode == 0
    eventually(leads, pause=0.2)
    outlast_a_check()
    assert stored() == moved
