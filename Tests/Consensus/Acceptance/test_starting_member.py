"""A script names a new node right after it has started that node."""

import shutil
import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from programs import free_addresses, start


@pytest.mark.parametrize("verb", ["add", "replace"])
def test_the_command_outlasts_dials_that_fail_before_the_node_listens(start_cluster, cleanup, tmp_path, verb):
    cluster = start_cluster("--raft.election-timeout=2s", "--health.down-after=6s")
    cluster.succeed("transfer-leadership", "--to=a")
    cluster.kill("c")
    shutil.rmtree(tmp_path / "c")
    web, nobody, unused = free_addresses(3)
    name, address = ("d", unused) if verb == "add" else ("c", cluster.peers["c"])
    host, port = address.split(":")
    with ThreadPoolExecutor() as pool:
        with socket.create_server((host, int(port))) as stand_in:
            stand_in.settimeout(120)
            command = pool.submit(cluster.run, "members", verb, name, address)
            # The dial stays without a response until the member gives it up.
            with stand_in.accept()[0] as dial, dial.makefile("rb") as stream:
                dial.settimeout(120)
                stream.read()
        start(cleanup, tmp_path, name, *cluster.command, f"--cluster.member={name}", f"--storage.path={name}",
              f"--admin.socket={name}.socket", f"--web.listen-address={web}", f"--cluster.listen-address={address}",
              f"--cluster.join={nobody}", "--cluster.allow-plaintext")
        assert "is a learner" in command.result().stdout, command.result().stderr
    cluster.succeed("members", "promote", name)
