"""The only initial member starts without a store, and --cluster.join names further nodes."""

import json
import shutil
import time

import pytest

from programs import Cluster, eventually, free_addresses, start


class Grown(Cluster):
    """All nodes have the same lists. None of them runs at first."""

    def start(self, name):
        pass

    def launch(self, name, advertised=None, join=None):
        self.running[name] = start(
            self.stack, self.directory, name, *self.command, f"--cluster.member={name}", f"--storage.path={name}",
            f"--admin.socket={name}.socket", f"--web.listen-address={self.web[name]}", f"--cluster.listen-address={self.peers[name]}",
            f"--cluster.initial-members=a={advertised or self.peers['a']}",
            f"--cluster.join={','.join(join or self.peers.values())}", "--cluster.allow-plaintext")

    def status(self, name="a"):
        return eventually(lambda: json.loads(self.get("/api/v1/status", name)), pause=0.1)

    def expect_members(self, names, asked="a"):
        def check():
            assert sorted(member["member"] for member in self.status(asked)["members"]) == list(names)
        eventually(check, seconds=60, pause=0.2)

    def expect_wait(self, names):
        def check():
            assert [node["address"] for node in self.status().get("waiting_for", [])] == [self.peers[name] for name in names]
        eventually(check, seconds=30, pause=0.2)
        assert not self.status()["members"]


@pytest.fixture
def grown(cleanup, tmp_path, binary):
    return Grown(cleanup, tmp_path, binary)


def test_it_starts_first_after_a_power_cut_and_bootstraps_no_second_cluster(grown):
    for name in "abc":
        grown.launch(name)
    for name in "bc":
        grown.succeed("members", "promote", name)
    grown.expect_members("abc", asked="b")
    grown.expect_members("abc", asked="c")
    cluster = grown.status()["cluster"]
    for name in "abc":
        grown.kill(name)
    shutil.rmtree(grown.directory / "a")

    grown.launch("a")
    grown.status()
    # No event marks that a bootstrap has not happened.
    time.sleep(5)
    grown.expect_wait("bc")
    advice = "If a machine is gone for good, remove it from --cluster.join"
    assert advice in " ".join(grown.run("status").stdout.split()) and advice in grown.log()

    for name in "bc":
        grown.launch(name)
    grown.succeed("members", "remove", "a", name="b")
    grown.succeed("members", "promote", "a", name="b")
    grown.expect_members("abc")
    assert grown.status()["cluster"] == cluster


def test_a_first_start_bootstraps_when_the_last_node_responds(grown):
    for name in "ab":
        grown.launch(name)
    grown.expect_wait("c")
    grown.launch("c")
    grown.expect_members("abc")


def test_a_machine_that_is_gone_is_removed_from_the_option(grown):
    for name in "ab":
        grown.launch(name)
    grown.expect_wait("c")
    grown.kill("a")
    grown.launch("a", join=[grown.peers["a"], grown.peers["b"]])
    grown.expect_members("ab")


def test_it_does_not_wait_for_itself_under_another_address(grown):
    """As behind NAT, the node listens on an address that it does not advertise."""
    grown.launch("a", advertised=free_addresses(1)[0], join=[grown.peers["a"]])
    grown.expect_members("a")
