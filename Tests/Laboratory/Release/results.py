"""The recorded result of each suite, and the sources for which it counts."""

import hashlib
import json
import os
import re
import subprocess
from contextlib import suppress
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

from suites import EMBEDDED, MANIFEST, PRIVATE, suite

FOLDER: Path = Path(".build-check-release")
# Of each file: the name, whether it is executable, and the hash of its content.
Files = set[tuple[str, bool, bytes]]


class Result(NamedTuple):
    outcome: str = "not run"
    seconds: float = 0
    cpu_seconds: float = 0
    sources: str = ""


def matches(path: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(path, pattern) for pattern in patterns)


def counts(path: str, name: str) -> bool:
    return path in EMBEDDED or not matches(path, PRIVATE) or matches(path, suite(name).reads + suite(name).examples)


def without_prose(page: bytes) -> bytes:
    """The code blocks and tables, and what a test finds them by: the headings, and a comment directly above a block."""
    fenced_block = rb"(?:<!--.*-->\n)?^ *```(?s:.*?)```"
    indented_block = rb"(?:^    .*\n)+"
    heading_or_row = rb"^[#|].*"
    return b"\n".join(re.findall(b"|".join([fenced_block, indented_block, heading_or_row]), page, re.MULTILINE))


def files(name: str) -> Files:
    """Those that count for a suite and that git does not ignore, committed or not."""
    def digest(path: str) -> bytes:
        content = Path(path).read_bytes()
        if path == MANIFEST and not matches(path, suite(name).reads):
            content = re.sub(rb"\s*\.testTarget\([^()]*\),", b"", content)
        if matches(path, suite(name).examples):
            content = without_prose(content)
        return hashlib.sha256(content).digest()

    paths = os.fsdecode(subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"])).split("\0")
    return {(path, os.access(path, os.X_OK), digest(path)) for path in paths if os.path.isfile(path) and counts(path, name)}


def fingerprint(settings: str, sources: Files) -> str:
    return hashlib.sha256(repr((settings, sorted(sources))).encode()).hexdigest()[:12]


def latest(name: str) -> Result:
    with suppress(OSError, ValueError, TypeError):
        return Result(**json.loads((FOLDER / f"{name}.json").read_text()))
    return Result()


def current(name: str, settings: str) -> Result:
    result = latest(name)
    return result if result == Result() or result.sources == fingerprint(settings, files(name)) else result._replace(outcome="outdated")


def record(name: str, result: Result) -> None:
    (FOLDER / f"{name}.json").write_text(json.dumps(result._asdict()))


def duration(seconds: float) -> str:
    return "{} min {} s".format(*divmod(round(seconds), 60))


def report(names: list[str], settings: str) -> bool:
    results = {name: current(name, settings) for name in names}
    print(f"\n{'suite':<28} {'result':<10} {'duration':<14} CPU time")
    for name, result in results.items():
        wall, cpu = ("-", "-") if result == Result() else map(duration, [result.seconds, result.cpu_seconds])
        print(f"{name:<28} {result.outcome:<10} {wall:<14} {cpu}")
    passed = sum(result.outcome == "passed" for result in results.values())
    print(f"{passed} of {len(names)} suites have passed. The logs are in {FOLDER}.")
    return passed == len(names)
