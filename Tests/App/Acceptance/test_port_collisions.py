"""Two listeners of one node cannot have the same port."""

import subprocess

import pytest


def run(binary, directory, command, flags):
    words = [f"--{flag.replace('=', 'listen-address=')}" for flag in flags.split()]
    words.append("--cluster.allow-plaintext")
    return subprocess.run([binary, command, *words], cwd=directory, capture_output=True, text=True, timeout=150)


@pytest.mark.parametrize(("flags", "error"), [
    ("web.=127.0.0.1:10311 cluster.=127.0.0.1:10311", "has the port of the cluster address 127.0.0.1:10311; allowed: another port"),
    ("cluster.=:10310", "has the port of the cluster address"),
    ("web.=:10311 cluster.=127.0.0.1:10311", "has the port of the cluster address"),
    ("web.=127.0.0.1:10311 cluster.=:10311", "has the port of the cluster address"),
    ("web.=127.0.0.1:10311 cluster.=[::]:10311", "has the port of the cluster address"),
    ("web.=127.0.0.1:10310 web.=127.0.0.1:10311 cluster.=:10311", "has the port of the cluster address"),
    ("web.public-=:10311 cluster.=127.0.0.1:10311", "--web.public-listen-address: \":10311\" has the port of the cluster address"),
    ("web.=:10310 web.=127.0.0.1:10310", "has the port of the web address :10310"),
    ("web.=:10310 web.=:10310", "is listed twice"),
    # The C library also reads an address in this form, so it stands for a name that leads to 127.0.0.1 on each machine.
    ("web.=0x7f000001:10311 cluster.=127.0.0.1:10311", "0x7f000001:10311 and 127.0.0.1:10311 are the same port"),
    ("web.=0x7f000001:10311 cluster.=:10311", "are the same port"),
])
def test_the_check_and_the_start_refuse_a_shared_port(binary, tmp_path, flags, error):
    for command in "check-config", "serve":
        result = run(binary, tmp_path, command, flags)
        assert result.returncode == 2 and error in result.stderr, result.stderr
    assert not (tmp_path / "data").exists()


@pytest.mark.parametrize("flags", [
    "web.=127.0.0.2:10311 cluster.=127.0.0.1:10311", "web.=127.0.0.2:10311 cluster.=0x7f000001:10311",
    "web.=:0 web.public-=:0 cluster.=127.0.0.1:10311",
    # A single node does not open its cluster port.
    "web.=:10311",
])
def test_listeners_that_do_not_collide_are_accepted(binary, tmp_path, flags):
    result = run(binary, tmp_path, "check-config", flags)
    assert result.returncode == 0, result.stderr
