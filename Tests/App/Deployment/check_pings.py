"""The permission to ping, in namespaces as an unprivileged container has them. They need root, and a chroot cannot make them."""

# In Docker:
# - `--cap-add NET_RAW` does not help, because the node is not root.

import re
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

import pytest
from abilities import need, succeeds
from programs import ROOT, eventually

PROXMOX, LXD, WHOLE_MACHINE = 65_536, 1_000_000_000, 2**32 - 1
Shell = Callable[[str], str]


@pytest.fixture
def start_container(cleanup: ExitStack) -> Callable[[int], Shell]:
    """Gives a shell as root of a container with so many groups, and an empty /etc/sysctl.d."""
    need(succeeds("unshare", "--user", "true"), "needs user namespaces")

    def start(groups: int) -> Shell:
        holder = cleanup.enter_context(subprocess.Popen(["unshare", "--user", "--net", "--mount", "cat"], stdin=subprocess.PIPE))
        eventually(lambda: Path(f"/proc/{holder.pid}/gid_map").write_text(f"0 0 {groups}"), 10, pause=0.05)
        Path(f"/proc/{holder.pid}/uid_map").write_text(f"0 0 {groups}")

        def shell(script: str) -> str:
            done = subprocess.run(["nsenter", f"--target={holder.pid}", "--user", "--net", "--mount", "sh", "-euc", script],
                                  capture_output=True, text=True, timeout=150)
            assert done.returncode == 0, done
            return " ".join((done.stdout + done.stderr).split())
        shell("mount -t tmpfs none /etc/sysctl.d; ip link set lo up")
        return shell
    return start


def ping(binary: Path) -> str:
    return f"setpriv --bounding-set=-net_raw {binary} probe --module=icmp 127.0.0.1 2>&1 | tail -n 1"


@pytest.mark.parametrize("groups, before, after", [
    (PROXMOX, None, "0 65535"), (LXD, "0 999999999", "0 999999999"), (WHOLE_MACHINE, None, "0 2147483647")])
def test_the_installer_permits_pings_and_narrows_no_range(start_container, binary, tmp_path, groups, before, after):
    subprocess.run([binary, "init", "a.example", "--notify=https://hooks.example/", "--output=setup"], cwd=tmp_path, check=True)
    step = re.search(r"(?ms)^permit_pings\(\) \{.*?^\}", (tmp_path / "setup/a/install").read_text())[0]
    shell = start_container(groups)
    shell(f"cp {tmp_path}/setup/a/etc/sysctl.d/* /etc/sysctl.d")
    if before:
        shell(f"sysctl --write net.ipv4.ping_group_range='{before}'")
    # The service's group is 999. A second run changes nothing.
    assert shell(f"id() {{ echo 999; }}\n{step}\npermit_pings; permit_pings; sysctl --values net.ipv4.ping_group_range") == after
    assert shell(ping(binary)) == "up"
    # At a boot, systemd-sysctl writes only the last value of the files.
    assert shell("cat /etc/sysctl.d/*.conf | tail -n 1") == f"net.ipv4.ping_group_range = {after}"


def test_the_manual_permits_pings_in_an_unprivileged_container(start_container, binary):
    section = (ROOT / "docs/watching.md").read_text().split("### Permission to ping")[1].split("\n#")[0]
    commands = "\n".join(re.findall(r"(?m)^    (.*)", section))
    narrower = re.search(r"range `(.*?)` instead", (ROOT / "docs/installing.md").read_text())[1]
    shell = start_container(PROXMOX)
    assert "does not permit" in shell(ping(binary))
    shell(commands.replace("0 2147483647", narrower))
    assert shell(ping(binary)) == "up"
