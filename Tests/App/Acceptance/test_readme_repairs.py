"""The README's three nodes go through a wrong directory and a lost disk, and the user does only what the program prints."""

import re
import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest
from programs import bundled, eventually, free_addresses, start


class Nodes:
    """Each node has one log for each of its starts."""

    def __init__(self, stack, directory, binary):
        self.stack, self.directory, self.binary, self.running = stack, directory, binary, {}
        readme = bundled("README.md", {f"127.0.0.1:103{node}{port}": free_addresses(1)[0] for node in "123" for port in "01"})
        readme = readme.replace("\\\n", "").replace("$members", re.search(r"(?m)^members=(\S+)", readme)[1])
        lines = re.findall(r"(?m)^quorum-exporter (serve --cluster.member (\w) .*) &$", readme)
        self.commands = {name: words.split() for words, name in lines}
        for name in self.commands:
            self.start(name)
        self.expect_three_voters()

    def start(self, name, *flags, directory=None):
        directory = directory or self.directory
        (directory / f"{name}.log").unlink(missing_ok=True)
        self.running[name] = start(self.stack, directory, name, self.binary, *self.commands[name], *flags)

    def stop(self, name):
        self.running[name].terminate()
        self.running.pop(name).wait(60)

    def run(self, command, storage):
        """The README passes the storage path to each command."""
        words = [self.binary, *command.split(), "--storage.path", storage]
        return subprocess.run(words, cwd=self.directory, capture_output=True, text=True, timeout=150)

    def succeed(self, command, storage):
        def check():
            assert (result := self.run(command, storage)).returncode == 0, result
        eventually(check)

    def says(self, storage, pattern):
        def check():
            assert (found := re.search(pattern, status := " ".join(self.run("status", storage).stdout.split()))), status
            return found
        return eventually(check, seconds=60)

    def expect_three_voters(self):
        for name in "abc":
            self.says(name, "All 3 members are up. 1 of them may fail without harm.")


def advice(name):
    return (f"First check the --storage.path of {name}, and that its disk is mounted. "
            f".*?Only if the store is gone, run 'quorum-exporter (members remove {name})'")


@pytest.fixture
def nodes(cleanup: ExitStack, tmp_path: Path, binary: Path) -> Nodes:
    return Nodes(cleanup, tmp_path, binary)


def test_a_node_in_a_wrong_directory_keeps_its_store(nodes: Nodes, tmp_path: Path) -> None:
    wrong = tmp_path / "x"
    wrong.mkdir()
    nodes.stop("c")
    nodes.start("c", directory=wrong)
    for storage in "a", "b", "x/c":
        nodes.says(storage, advice("c"))

    def has_all_lines() -> str:
        log = (wrong / "c.log").read_text()
        assert re.search(r"waiting for a \(this node is refused.*b \(this node is refused", log) and log.count('"refused by a peer"') == 2
        return log
    log = eventually(has_all_lines)
    assert f"storage={wrong.resolve()}/c" in log.splitlines()[0] and re.search(advice("c"), log)
    for path in wrong / "c.log", tmp_path / "a.log", tmp_path / "b.log":
        assert path.read_text().count("members remove c") == 1, path.read_text()

    nodes.stop("c")
    nodes.start("c")
    nodes.expect_three_voters()


@pytest.mark.parametrize("lost", ["a", "c"])
def test_a_node_with_a_lost_disk_gets_its_vote_back(nodes: Nodes, tmp_path: Path, lost: str) -> None:
    """Only a would bootstrap a cluster, so it gets other messages than c."""
    nodes.stop(lost)
    shutil.rmtree(tmp_path / lost)
    nodes.start(lost)
    nodes.succeed(nodes.says("b", advice(lost))[1], "b")
    flag = nodes.says(lost, rf"restart {lost} with (--cluster.join=\S+)\.")[1]
    nodes.stop(lost)
    nodes.start(lost, flag)
    nodes.succeed(nodes.says("b", f"'quorum-exporter (members promote {lost})'")[1], "b")
    nodes.expect_three_voters()
