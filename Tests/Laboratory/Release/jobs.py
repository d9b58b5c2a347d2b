"""One running `make`, with its log and its time limit."""

import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

# `make -i` or pytest's `-k` would let a suite pass without its tests. Variables of make's command line are in the environment too.
# The tests' own variables choose fewer seeds, or rewrite the expected results. These are the beginnings of the names.
UNINHERITED: tuple[str, ...] = (
    "MAKEFLAGS", "MFLAGS", "PYTEST_ADDOPTS", "TESTS_DONE", "QUORUM_", "CONDITIONS_SEED", "PKI_SEEDS", "RECORD_SCENARIOS")
ENVIRONMENT: dict[str, str] = {name: value for name, value in os.environ.items() if not name.startswith(UNINHERITED)}
ENVIRONMENT |= {"QUORUM_STRICT": "1", "RELEASE_CHECK": "1"}
# pytest and Swift Testing exit with 0 after these last lines. In the middle of a line, the words are only a test's argument.
NOTHING_RAN: re.Pattern[str] = re.compile(
    r"^(=+ )?\d+ skipped(, \d+ (deselected|warnings?))* in [\d.]+s"
    r"|^\S+ +(Test run with 0 tests|No matching test cases were run)", re.MULTILINE)
COLOUR: re.Pattern[str] = re.compile(r"\x1b\[[\d;]*m")


class Result(NamedTuple):
    outcome: str = "not run"
    seconds: float = 0
    cpu_seconds: float = 0


def prerequisites() -> dict[str, list[str]]:
    """Those of each phony target."""
    command = ["make", "--print-data-base", "--question", "Makefile"]
    database = subprocess.run(command, env=ENVIRONMENT | {"LC_ALL": "C"}, capture_output=True, text=True).stdout
    return {name: needed.split() for name, needed in re.findall(r"(?m)^(\S+):(.*)\n#  Phony target", database)}


class Job:
    def __init__(self, target: str, others: Iterable[str], directory: Path, limit_seconds: float, is_idle: bool) -> None:
        """`others` have jobs of their own, so this one does not make them."""
        self.target: str = target
        self.log: Path = directory / f"{target.strip('.').replace('/', '-')}.log"
        self.began: float = time.monotonic()
        self.limit_seconds: float = limit_seconds
        self.stopped_as: str | None = None
        priority = ["chrt", "--idle", "0"] if is_idle else []
        command = [*priority, "make", "--no-print-directory", *(f"--old-file={one}" for one in others), target]
        # Linux shares the CPU time among sessions first, so one suite's many processes cannot starve another suite's nodes.
        with open(self.log, "wb") as output:
            self.process: subprocess.Popen[bytes] = subprocess.Popen(
                [sys.executable, "-B", Path(__file__).with_name("supervise.py"), *command], env=ENVIRONMENT, stdin=subprocess.DEVNULL,
                stdout=output, stderr=output, start_new_session=True)
        if is_idle:
            # The priority of a process counts only within its session. Source: sched(7), "The autogroup feature".
            with suppress(OSError):
                Path(f"/proc/{self.process.pid}/autogroup").write_text("19")

    def stop(self, outcome: str) -> None:
        self.stopped_as = outcome
        os.kill(self.process.pid, signal.SIGINT)

    def output(self) -> str:
        return COLOUR.sub("", self.log.read_text(errors="replace"))

    def poll(self) -> Result | None:
        """The result, once all its processes have ended."""
        pid, status, usage = os.wait4(self.process.pid, os.WNOHANG)
        seconds = time.monotonic() - self.began
        if pid == 0:
            if seconds > self.limit_seconds and not self.stopped_as:
                self.stop("TIMED OUT")
            return None
        self.process.returncode = os.waitstatus_to_exitcode(status)
        if status != 0:
            outcome = self.stopped_as or "FAILED"
        else:
            outcome = "SKIPPED" if NOTHING_RAN.search(self.output()) else "passed"
        return Result(outcome, seconds, usage.ru_utime + usage.ru_stime)
