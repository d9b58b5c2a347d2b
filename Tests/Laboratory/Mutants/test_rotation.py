"""The share of the planted bugs that a version runs, and the verdict on it, with a stand-in for `run`."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import rotation

PATCHES: list[str] = sorted(path.stem for path in rotation.HERE.glob("*.patch"))


@pytest.mark.parametrize("versions", [
    [f"2.{minor}.0" for minor in range(2, 9)],
    [f"2.2.{patch}" for patch in range(7)],
], ids=["minor", "patch"])
def test_seven_releases_of_one_kind_run_each_bug_once(versions: list[str]) -> None:
    assert sorted(name for version in versions for name in rotation.selection(version)) == PATCHES


@pytest.mark.parametrize("each_minor", [2, 3, 4])
def test_ten_minor_and_patch_releases_run_each_bug(each_minor: int) -> None:
    versions = [f"2.{2 + count // each_minor}.{count % each_minor}" for count in range(10)]
    assert {name for version in versions for name in rotation.selection(version)} == set(PATCHES)


def test_each_share_is_about_an_hour() -> None:
    """A bug takes about three minutes on two cores. If the shares outgrow that hour, choose the next prime for SHARES."""
    assert all(12 <= len(rotation.selection(f"2.2.{patch}")) <= 24 for patch in range(rotation.SHARES))


@pytest.mark.parametrize(("version", "dry_status", "script", "words"), [
    ("2.2.0", 0, 'for number; do echo "$number-bug liveness"; done', "All 2 bugs were caught"),
    ("2.2.0", 0, "echo 04-bug liveness; echo 11-bug SURVIVED; exit 1", "Not every bug was caught"),
    ("2.2.0", 0, "echo 04-bug liveness", "not run: 11-bug"),
    ("2.2.0", 0, "echo the sources as they are do not build; exit 1", "not run: 04-bug 11-bug"),
    ("2.2.0", 1, "echo 04-bug liveness; echo 11-bug liveness", "Refresh the patches"),
    ("2.3.0", 0, 'for number; do echo "$number-bug liveness"; done', "All 1 bugs were caught"),
    ("2.4.0", 0, "true", "has no planted bugs"),
    ("next", 0, "true", "names no release"),
])
def test_it_passes_only_if_each_bug_of_the_share_was_caught(tmp_path: Path, version: str, dry_status: int, script: str, words: str) -> None:
    root = rotation.HERE.parents[2]
    directory, build_info = (tmp_path / path.relative_to(root) for path in (rotation.HERE, rotation.BUILD_INFO))
    directory.mkdir(parents=True)
    build_info.parent.mkdir(parents=True)
    build_info.write_text(f'    public static let release = "{version}"\n')
    for number in ["04", "05", "11"]:
        (directory / f"{number}-bug.patch").touch()
    (directory / "run").write_text(f'#!/bin/sh\n[ "$1" != --dry-run ] || exit {dry_status}\n{script}\n')
    (directory / "run").chmod(0o755)
    result = subprocess.run([sys.executable, "-B", shutil.copy(rotation.__file__, directory)], capture_output=True, text=True, timeout=150)
    assert words in result.stdout + result.stderr
    assert (result.returncode == 0) == words.startswith("All")


def test_the_version_of_the_sources_can_be_read() -> None:
    assert rotation.selection(rotation.release())
