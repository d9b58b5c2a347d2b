"""What a test may need of the machine. Each is tried, because root in a container may lack it, and another user may have it.

A `need_` function skips the calling test. With QUORUM_STRICT=1 it fails instead, unless the user is not root and that may be the reason.
A missing program also fails the test with QUORUM_REQUIRE_PROGRAMS=1, because `make` should have installed it.
"""

import functools
import os
import shutil
import subprocess
import time
from pathlib import Path
from unittest import SkipTest

BROWSER = "/usr/bin/chromium"


def need_mounts() -> None:
    need_programs("unshare", "mount")
    need(succeeds("unshare", "--mount", "mount", "--bind", "/etc/hosts", "/etc/hosts"), "this user may not mount")


def need_networks() -> None:
    need_programs("unshare", "ip")
    script = "ip link add one type veth peer name two && echo 1 >/proc/sys/net/ipv4/ip_forward"
    need(succeeds("unshare", "--net", "sh", "-c", script), "this user may not make network namespaces")
    need_mounts()


def need_tunnels() -> None:
    need_networks()
    need(succeeds("unshare", "--net", "ip", "tuntap", "add", "mode", "tun"), "needs /dev/net/tun")


def need_tracing() -> None:
    need_programs("strace")
    need(may_trace(), "needs the right to attach strace to a process")


def need_browser() -> None:
    need(os.access(BROWSER, os.X_OK), f"not installed: {BROWSER}", is_privilege=False)


def need_programs(*names: str) -> None:
    missing = [name for name in names if not shutil.which(name)]
    reason = f"not installed: {', '.join(missing)}"
    if missing and os.environ.get("QUORUM_REQUIRE_PROGRAMS") == "1":
        raise RuntimeError(reason)
    need(not missing, reason, is_privilege=False)


def need(is_there: bool, reason: str, is_privilege: bool = True) -> None:
    if is_there:
        return
    is_excused = is_privilege and os.geteuid() != 0
    if os.environ.get("QUORUM_STRICT") == "1" and not is_excused:
        raise RuntimeError(f"{reason}, and QUORUM_STRICT=1 forbids to skip the test")
    raise SkipTest(reason)


@functools.cache
def succeeds(*command: str) -> bool:
    return subprocess.run(["env", *command], capture_output=True).returncode == 0


@functools.cache
def may_trace() -> bool:
    """Whether strace can attach to a process that is not its child. Yama and seccomp can forbid that."""
    with (subprocess.Popen(["sleep", "150"]) as traced,
          subprocess.Popen(["env", "strace", f"-p{traced.pid}"], stderr=subprocess.DEVNULL) as tracer):
        try:
            # strace exits when it is refused, and at the latest with `sleep`.
            while tracer.poll() is None:
                if "TracerPid:\t0\n" not in Path(f"/proc/{traced.pid}/status").read_text():
                    return True
                time.sleep(0.02)
            return False
        finally:
            traced.kill()
