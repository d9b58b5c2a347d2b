"""Runs this version's share of the planted bugs, for `make check-platforms`. Exits with 1 unless each of them was planted and caught.

All patches together take too long for a release. So a patch belongs to one of seven shares, by the remainder of its number, and the version
chooses the share. A new or deleted patch moves no other one.

Each minor release advances by one share, and each patch release by three. So 2.2.0 has share 4, 2.2.1 has share 0, and 2.3.0 has share 5.
Seven is a prime, so seven releases of one kind in a row go through all shares. A step of one for both kinds would give 2.2.1 and 2.3.0 the
same share.
"""

import re
import subprocess
import sys
from pathlib import Path

HERE: Path = Path(__file__).resolve().parent
BUILD_INFO: Path = HERE.parents[2] / "Sources/App/ExporterNode/BuildInfo.swift"
SHARES: int = 7


def release() -> str:
    found = re.search(r'let release\b[^=]*= "(\d+\.\d+\.\d+)', BUILD_INFO.read_text())
    if not found:
        sys.exit(f"{BUILD_INFO} names no release.")
    return found[1]


def number_of(name: str) -> str:
    return name.partition("-")[0]


def share_of(version: str) -> int:
    major, minor, patch = map(int, version.split("."))
    return (major + minor + 3 * patch) % SHARES


def selection(version: str) -> list[str]:
    """The names of the version's patches, such as `01-votes-twice`."""
    return sorted(path.stem for path in HERE.glob("*.patch") if int(number_of(path.stem)) % SHARES == share_of(version))


def run(names: list[str]) -> tuple[int, set[str]]:
    """Returns the exit status of `run`, and the first word of each line that it printed. A bug's line begins with its name."""
    first_words: set[str] = set()
    with subprocess.Popen([HERE / "run", *map(number_of, names)], stdout=subprocess.PIPE, text=True, errors="replace") as process:
        for line in process.stdout or []:
            print(line, end="", flush=True)
            first_words.update(line.split()[:1])
    return process.returncode, first_words


def main() -> None:
    version = release()
    names = selection(version)
    # Without a number, `run` would plant all bugs.
    if not names:
        sys.exit(f"Version {version} has no planted bugs.")
    # A patch of another share would otherwise go stale until its turn.
    if subprocess.run([HERE / "run", "--dry-run"]).returncode != 0:
        sys.exit("Refresh the patches that do not apply.")
    print(f"Version {version} has these {len(names)} bugs:", *map(number_of, names), flush=True)
    status, reported = run(names)
    if missing := [name for name in names if name not in reported]:
        sys.exit(f"These bugs were not run: {' '.join(missing)}")
    if status != 0:
        sys.exit("Not every bug was caught.")
    print(f"All {len(names)} bugs were caught.")


if __name__ == "__main__":
    main()
