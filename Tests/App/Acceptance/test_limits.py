"""A node under low limits of file descriptors and threads."""

import os
import resource
import socket
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

import pytest

from abilities import need, succeeds
from programs import eventually


def counted_user() -> list[str]:
    """The kernel does not limit root's threads."""
    if os.geteuid() != 0:
        return []
    launcher = ["setpriv", f"--reuid={1_000_000 + os.getpid()}", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"]
    need(succeeds(*launcher, "true"), "needs to change its user")
    return launcher


@pytest.mark.parametrize(("limit", "remedy"), [
    ("--nofile=4", "LimitNOFILE"), ("--nofile=63", "LimitNOFILE"), ("--nproc=1", "TasksMax"), ("--nproc=6", "TasksMax")])
def test_a_node_that_cannot_work_names_the_limit(binary: Path, tmp_path: Path, limit: str, remedy: str) -> None:
    launcher = counted_user() if "nproc" in limit else []
    command = [*launcher, "prlimit", limit, binary, "serve", "--web.listen-address=127.0.0.1:0"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=30)
    assert result.returncode == 1 and remedy in result.stderr, result.stderr


def test_idle_clients_leave_descriptors_for_the_store_and_the_operator(start_cluster: Callable, cleanup: ExitStack) -> None:
    node = start_cluster(names="a", launcher=lambda name: ["prlimit", "--nofile=256"])
    eventually(node.leader, pause=0.1)
    host, port = node.web["a"].split(":")
    clients = [cleanup.enter_context(socket.create_connection((host, int(port)), timeout=120)) for _ in range(400)]
    # The oldest client gives way when no more may come, and this request is the last in the queue.
    assert clients[0].recv(1) == b"" and node.leader() == "a"
    assert len(os.listdir(f"/proc/{node.running['a'].pid}/fd")) < 224
    assert node.run("maintenance", "on", "a", "--for=1m", "--reason=test").returncode == 0
    assert "the limit of open files is only 256" in node.log()


def test_a_running_node_says_that_it_lacks_threads(start_cluster: Callable, tmp_path: Path) -> None:
    launcher = counted_user()
    tmp_path.chmod(0o777)
    (tmp_path / "list.yml").write_text("- targets: ['http://localhost:9/']")
    node = start_cluster(names="a", launcher=lambda name: launcher)
    eventually(node.leader, pause=0.1)
    pid = str(node.running["a"].pid)
    lowering = [*launcher, "prlimit", "--pid", pid]
    subprocess.run([*lowering, "--nproc=1:"], check=True)
    # The first HTTP probe needs a thread.
    node.run("watch", "apply", "list.yml", "--timeout=2")

    def is_told() -> None:
        assert "Raise the limit of threads" in node.log()
    eventually(is_told, pause=0.1)
    subprocess.run([*lowering, f"--nproc={resource.getrlimit(resource.RLIMIT_NPROC)[0]}:"], check=True)
    node.succeed("watch", "apply", "list.yml")
    node.wait_for({"http://localhost:9/": "down"})
