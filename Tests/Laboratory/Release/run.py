"""Runs make targets one after the other, and ends with a table of their results. For `make check-release`.

A suite that has passed on the same sources and settings is not run again, so a stopped run resumes. Exits with 1 unless all have passed.
"""

import argparse
import hashlib
import json
import os
import re
import signal
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

FOLDER: Path = Path(".build-check-release")
LIMIT_SECONDS: float = 5 * 3600  # A suite that hangs is ended then.
CLEANUP_SECONDS: float = 60
# `make -i` or pytest's `-k` would let a suite pass without its tests. Variables of make's command line are in the environment too.
# The tests' own variables choose fewer seeds, or rewrite the expected results. These are the beginnings of the names.
UNINHERITED: tuple[str, ...] = ("MAKEFLAGS", "MFLAGS", "PYTEST_ADDOPTS", "QUORUM_", "CONDITIONS_SEED", "PKI_SEEDS", "RECORD_SCENARIOS")
# These pages report what the suites have measured, so they are written last. `make test` checks them.
REPORTS: frozenset[bytes] = frozenset({b"CHANGELOG.md", b"docs/performance.md"})
CHECKS_REPORTS: str = "test"
# pytest and Swift Testing exit with 0 after these last lines. In the middle of a line, the words are only a test's argument.
NOTHING_RAN: re.Pattern[str] = re.compile(
    r"^(=+ )?\d+ skipped(, \d+ (deselected|warnings?))* in [\d.]+s"
    r"|^\S+ +(Test run with 0 tests|No matching test cases were run)", re.MULTILINE)
COLOUR: re.Pattern[str] = re.compile(r"\x1b\[[\d;]*m")


class Result(NamedTuple):
    outcome: str
    seconds: float
    sources: str


def known_suites() -> list[str]:
    """Only phony targets count, because make also succeeds for the name of any file."""
    database = subprocess.run(["make", "--print-data-base", "--question", "Makefile"], capture_output=True, text=True).stdout
    return " ".join(re.findall(r"(?m)^\.PHONY:(.*)$", database)).split()


def files(suite: str) -> set[tuple[bytes, bool, bytes]]:
    """Those that git does not ignore, committed or not: the name, whether it is executable, and the hash of its content."""
    names = set(subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]).split(b"\0"))
    return {(name, os.access(name, os.X_OK), hashlib.sha256(Path(os.fsdecode(name)).read_bytes()).digest())
            for name in (names if suite == CHECKS_REPORTS else names - REPORTS) if os.path.isfile(name)}


def fingerprint(settings: str, suite: str = "") -> str:
    return hashlib.sha256(repr((settings, sorted(files(suite)))).encode()).hexdigest()[:12]


def recorded(suite: str, sources: str) -> Result:
    with suppress(OSError, ValueError, TypeError):
        result = Result(**json.loads((FOLDER / f"{suite}.json").read_text()))
        return result if result.sources == sources else result._replace(outcome="outdated")
    return Result("not run", 0, sources)


def record(suite: str, result: Result) -> None:
    (FOLDER / f"{suite}.json").write_text(json.dumps(result._asdict()))


def make(suite: str, log: Path) -> int | None:
    """Returns make's status, or None after the time limit. The output goes through a file, which a leftover process cannot hold up."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(UNINHERITED)} | {"QUORUM_STRICT": "1"}
    deadline = time.monotonic() + LIMIT_SECONDS
    with open(log, "wb") as output, open(log, "rb") as written:
        process = subprocess.Popen(["make", "--no-print-directory", suite], env=environment, stdin=subprocess.DEVNULL, stdout=output,
                                   stderr=output, start_new_session=True)
        try:
            while process.returncode is None and time.monotonic() < deadline:
                with suppress(subprocess.TimeoutExpired):
                    process.wait(0.5)
                sys.stdout.buffer.write(written.read())
                sys.stdout.buffer.flush()
            return process.returncode
        finally:
            stop(process)


def stop(process: subprocess.Popen[bytes]) -> None:
    """SIGINT comes first, so that the tests end their nodes and remove their namespaces."""
    with suppress(ProcessLookupError, subprocess.TimeoutExpired, KeyboardInterrupt):
        os.killpg(process.pid, signal.SIGINT)
        process.wait(CLEANUP_SECONDS)
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


def run(suite: str, settings: str, sources: str) -> None:
    log, began, outcome = FOLDER / f"{suite}.log", time.monotonic(), "stopped"
    record(suite, Result(outcome, 0, sources))
    try:
        before = files(suite)
        status = make(suite, log)
        if fingerprint(settings, suite) != sources:
            outcome = "outdated"  # It has seen a mix of two versions.
            changed = sorted({name.decode(errors="replace") for name, _, _ in before ^ files(suite)})
            print(f"These files changed during {suite}, so its result does not count:", *changed)
        elif status != 0:
            outcome = "TIMED OUT" if status is None else "FAILED"
        else:
            outcome = "SKIPPED" if NOTHING_RAN.search(COLOUR.sub("", log.read_text(errors="replace"))) else "passed"
    finally:
        record(suite, Result(outcome, time.monotonic() - began, sources))


def report(suites: list[str], settings: str) -> bool:
    results = {suite: recorded(suite, fingerprint(settings, suite)) for suite in suites}
    print(f"\n{'suite':<20} {'result':<16} duration")
    for suite, result in results.items():
        minutes, seconds = divmod(round(result.seconds), 60)
        print(f"{suite:<20} {result.outcome:<16} {'-' if result.outcome == 'not run' else f'{minutes} min {seconds} s'}")
    passed = sum(result.outcome == "passed" for result in results.values())
    print(f"{passed} of {len(suites)} suites have passed on the sources {fingerprint(settings)}. The logs are in {FOLDER}.")
    return passed == len(suites)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--settings", default="", help="whatever changes the suites besides the sources")
    parser.add_argument("suites", nargs="+")
    arguments = parser.parse_args()
    if unknown := sorted(set(arguments.suites) - set(known_suites())):
        parser.exit(2, f"No such suite: {' '.join(unknown)}. `make release-suites` lists the suites.\n")
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    FOLDER.mkdir(exist_ok=True)
    with suppress(KeyboardInterrupt):
        for suite in arguments.suites:
            sources = fingerprint(arguments.settings, suite)
            if recorded(suite, sources).outcome != "passed":
                print(f"== make {suite}", flush=True)
                run(suite, arguments.settings, sources)
    return 0 if report(arguments.suites, arguments.settings) else 1


if __name__ == "__main__":
    sys.exit(main())
