"""The targets that make knows, and one running `make`."""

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

from results import FOLDER, Result

LIMIT_SECONDS: float = 5 * 3600  # A suite that hangs is ended then.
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


class Target(NamedTuple):
    prerequisites: list[str]
    has_recipe: bool


def phony_targets() -> dict[str, Target]:
    """Only those count, because make also succeeds for the name of any file."""
    command = ["make", "--print-data-base", "--question", "Makefile"]
    database = subprocess.run(command, env=ENVIRONMENT | {"LC_ALL": "C"}, capture_output=True, text=True).stdout
    found = re.findall(r"(?m)^(\S+):(.*)\n#  Phony target((?:.+\n)*)", database)
    return {name: Target(prerequisites.split(), "\n\t" in rest) for name, prerequisites, rest in found}


class Job:
    def __init__(self, target: str, prepared: Iterable[str], is_idle: bool = False) -> None:
        self.target: str = target
        self.log: Path = FOLDER / f"{target.strip('.').replace('/', '-')}.log"
        self.began: float = time.monotonic()
        self.stopped_as: str | None = None
        priority = ["chrt", "--idle", "0"] if is_idle else []
        command = [*priority, "make", "--no-print-directory", *(f"--old-file={one}" for one in prepared), target]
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
            if seconds > LIMIT_SECONDS and not self.stopped_as:
                self.stop("TIMED OUT")
            return None
        self.process.returncode = os.waitstatus_to_exitcode(status)
        if status != 0:
            outcome = self.stopped_as or "FAILED"
        else:
            outcome = "SKIPPED" if NOTHING_RAN.search(self.output()) else "passed"
        return Result(outcome, seconds, usage.ru_utime + usage.ru_stime)
