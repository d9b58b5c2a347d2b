"""Debian under systemd, in a container that sees the packages in /mnt."""

import os
import re
import subprocess
import tempfile
from pathlib import Path

import pytest
from containers import run
from programs import ROOT, eventually, start

PACKAGES, SCRIPTS = ROOT / ".build-package", ROOT / "packaging/tests"


def base_system(release):
    """The first call downloads it."""
    return subprocess.check_output([SCRIPTS / "base-system", release], text=True).strip()


def children(pid):
    return Path(f"/proc/{pid}/task/{pid}/children").read_text().split()


class Machine:
    """A Debian with a running systemd. It has a cgroup of its own below the test's."""

    def __init__(self, stack, directory, root, name="machine-a", launcher=()):
        own = re.search(r"^0::(.*)", Path("/proc/self/cgroup").read_text(), re.MULTILINE)[1]
        cgroup = tempfile.mkdtemp(dir=run("findmnt", "--types=cgroup2", "--first-only", "--noheadings", "--output=TARGET").strip() + own)
        stack.callback(eventually, lambda: [os.rmdir(path) for path, _, _ in os.walk(cgroup, topdown=False)])
        process = start(stack, directory, name, "sh", "-ec", 'echo $$ >"$0/cgroup.procs"; exec "$@"', cgroup, *launcher, "unshare",
                        "--mount", "--cgroup", "--pid", "--fork", "--kill-child", "--mount-proc", SCRIPTS / "boot", root, PACKAGES, name)

        def has_booted():
            if process.poll() is not None:
                pytest.fail((directory / f"{name}.log").read_text())
            found = [pid for one in children(process.pid) for pid in children(one) if Path(f"/proc/{pid}/comm").read_text() == "systemd\n"]
            assert found
            self.init = found[0]
            self.sh("systemctl is-active basic.target")
        eventually(has_booted)

    def sh(self, commands, **options):
        environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "DEBIAN_FRONTEND": "noninteractive"}
        return run("nsenter", "--target", self.init, "--all", "--root", "--wd", "sh", "-ec", commands, env=environment, **options)

    def expect(self, commands, pattern):
        def check():
            assert re.search(pattern, self.sh(commands))
        eventually(check, seconds=60)
