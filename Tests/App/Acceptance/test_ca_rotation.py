"""The rotation of the members' CA by docs/security.md, on running nodes."""

# Why removing a member does not lock its key out:
# - The key's holder can become the leader whenever a node has not heard from its leader for an election timeout.

import json
import shutil
import signal
import subprocess
from collections.abc import Callable
from pathlib import Path

from programs import Cluster, eventually


class Rotation:
    """Three members with certificates of the CA `old`. Each has its own copies in the directory `NAME.tls`."""

    def __init__(self, start_cluster: Callable[..., Cluster], directory: Path, binary: Path) -> None:
        self.directory = directory
        for ca in ["old", "new"]:
            for words in [["create-authority", "--cluster.name=default"], *(["issue", name] for name in "abc")]:
                subprocess.run([binary, "certificates", *words, "--folder", ca], cwd=directory, check=True, capture_output=True)
        for name in "abc":
            (directory / f"{name}.tls").mkdir()
            self.write(name, "old", ["old"])
        files = {"CERTIFICATE": "member.pem", "KEY": "member.key", "AUTHORITY": "authority.pem"}
        # With this timeout, only the rotation could cause an election, and not a busy machine.
        self.cluster = start_cluster("--raft.election-timeout=3s", "--health.down-after=7s", launcher=lambda name: [
            "env", *(f"QUORUM_CLUSTER_TLS_{key}={name}.tls/{file}" for key, file in files.items())])
        self.leader = eventually(self.cluster.leader)
        self.wait_for_members("up up up")

    def write(self, name: str, issuer: str, trusted: list[str]) -> None:
        for ending in ["pem", "key"]:
            shutil.copy(self.directory / f"{issuer}/{name}.{ending}", self.directory / f"{name}.tls/member.{ending}")
        texts = [(self.directory / ca / "authority.pem").read_text() for ca in trusted]
        (self.directory / f"{name}.tls/authority.pem").write_text("".join(texts))

    def rotate(self, names: list[str]) -> None:
        for issuer, trusted in [("old", ["old", "new"]), ("new", ["old", "new"]), ("new", ["new"])]:
            assert not any("connection to a peer lost" in self.cluster.log(name) for name in "abc")
            for name in names:
                self.write(name, issuer, trusted)
                self.reload(name)

    def reload(self, name: str) -> None:
        before = self.cluster.log(name).count("configuration was reloaded")
        self.cluster.running[name].send_signal(signal.SIGHUP)

        def check() -> None:
            assert self.cluster.log(name).count("configuration was reloaded") > before
        eventually(check, pause=0.05)

    def wait_for_members(self, states: str) -> None:
        def check() -> None:
            members = json.loads(self.cluster.succeed("members", "list", "--json", name=self.leader))["members"]
            assert [member["state"] for member in sorted(members, key=lambda member: member["member"])] == states.split()
        eventually(check, seconds=60)

    def terms(self) -> list[float]:
        return [self.cluster.metrics(name)["quorum_raft_term"] for name in "abc"]


def test_a_rotation_causes_no_election(start_cluster, tmp_path, binary):
    rotation = Rotation(start_cluster, tmp_path, binary)
    before = rotation.terms()
    rotation.rotate(list("abc"))
    for name in "abc":
        rotation.cluster.succeed("maintenance", "on", name, "--for=1h", "--reason=rotated", name=name)
    assert rotation.terms() == before and rotation.cluster.leader() == rotation.leader


def test_a_connected_holder_of_an_old_key_is_locked_out(start_cluster, tmp_path, binary):
    rotation = Rotation(start_cluster, tmp_path, binary)
    cluster, holder = rotation.cluster, max(set("abc") - {rotation.leader})
    rotation.rotate([name for name in "abc" if name != holder])
    rotation.wait_for_members(" ".join("down" if name == holder else "up" for name in "abc"))
    assert cluster.run("maintenance", "on", rotation.leader, "--for=1h", "--reason=old-key", name=holder).returncode != 0
    assert "old-key" not in cluster.succeed("maintenance", "list", name=rotation.leader)
