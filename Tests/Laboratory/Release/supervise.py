"""supervise.py COMMAND…: runs the command, and then ends every process that it has left, also in another process group or session.

SIGINT stops the command, and so does the death of the caller. Exits with 0 only if the command did.
"""

import ctypes
import os
import signal
import sys
import time
from contextlib import suppress
from pathlib import Path

CLEANUP_SECONDS: float = 60
PR_SET_PDEATHSIG: int = 1
PR_SET_CHILD_SUBREAPER: int = 36


def end_children() -> None:
    """The children of a killed process become ours, so this reaches all descendants. Their CPU time is then counted as ours too."""
    deadline = time.monotonic() + CLEANUP_SECONDS
    while time.monotonic() < deadline and (children := Path(f"/proc/self/task/{os.getpid()}/children").read_text().split()):
        for child in map(int, children):
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, os.WNOHANG)
        time.sleep(0.02)


def main() -> int:
    awaited = {signal.SIGINT, signal.SIGCHLD}
    signal.pthread_sigmask(signal.SIG_BLOCK, awaited)
    for option, value in (PR_SET_CHILD_SUBREAPER, 1), (PR_SET_PDEATHSIG, signal.SIGINT):
        if ctypes.CDLL(None).prctl(option, ctypes.c_ulong(value)) != 0:
            raise OSError(f"prctl({option}) has failed")
    defaults = [signal.SIGINT, signal.SIGPIPE, signal.SIGXFSZ]
    command = os.posix_spawnp(sys.argv[1], sys.argv[1:], os.environ, setpgroup=0, setsigmask=[], setsigdef=defaults)
    deadline: float | None = None
    try:
        while deadline is None or time.monotonic() < deadline:
            pid, status = os.waitpid(-1, os.WNOHANG)
            if pid == command:
                return int(status != 0 or deadline is not None)
            if pid == 0 and (received := signal.sigtimedwait(awaited, 1)) and received.si_signo == signal.SIGINT:
                # The tests get time to remove their namespaces and mounts, until a second SIGINT.
                deadline = time.monotonic() + (CLEANUP_SECONDS if deadline is None else 0)
                with suppress(ProcessLookupError):
                    os.killpg(command, signal.SIGINT)
        return 1
    finally:
        end_children()


if __name__ == "__main__":
    sys.exit(main())
