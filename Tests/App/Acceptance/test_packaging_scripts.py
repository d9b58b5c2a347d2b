"""The archive's installer and the release script. The programs by which they would change something only record their calls."""

import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from programs import ROOT

VERSION = re.search(r"^## (.*)", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)[1]
RECORD = 'echo "${0##*/} $*" >>"$CALLS"'


def run(directory: Path, programs: dict[str, str | None], *command: str | Path) -> tuple[int, str, str]:
    """Runs a script with these stand-ins and a few harmless programs. Returns its status, its errors and the recorded calls."""
    path, calls = directory / "bin", directory / "calls"
    shutil.rmtree(path, ignore_errors=True)
    path.mkdir()
    calls.write_text("")
    for name in ["awk", "bash", "cat", "cp", "dirname", "find", "mkdir", "realpath", "sha256sum", "sort"]:
        (path / name).symlink_to(shutil.which(name))
    for name, script in programs.items():
        if script is not None:
            (path / name).write_text(f"#!/bin/sh\n{script}\n")
            (path / name).chmod(0o755)
    result = subprocess.run(command, cwd=directory, env={"PATH": path, "CALLS": calls}, capture_output=True, text=True, timeout=150)
    return result.returncode, result.stderr, calls.read_text()


def install(directory: Path, changes: dict[str, str | None], program: bytes = b"#!/bin/sh\necho 1.2.3\n") -> tuple[int, str, str]:
    (directory / "quorum-exporter").write_bytes(program)
    (directory / "quorum-exporter").chmod(0o755)
    programs = {"id": "echo 0", "getconf": "echo glibc 2.34", "uname": "echo riscv64"}
    programs |= dict.fromkeys(["install", "systemctl", "systemd-sysusers"], RECORD)
    return run(directory, programs | changes, shutil.copy(ROOT / "packaging/install", directory))


@pytest.mark.parametrize("glibc", ["2.34", "2.41", "2.100", "3.0"])
def test_the_archive_installs_from_glibc_2_34_on(tmp_path: Path, glibc: str) -> None:
    status, errors, calls = install(tmp_path, {"getconf": f"echo glibc {glibc}"})
    assert status == 0 and "install -m 755 quorum-exporter /usr/bin/\n" in calls, errors


@pytest.mark.parametrize("changes, reason", [
    ({"getconf": "echo glibc 2.28"}, "this system has glibc 2.28"), ({"getconf": "echo glibc 2.4"}, "this system has glibc 2.4"),
    ({"getconf": "exit 1"}, "another C library"), ({"getconf": None}, "another C library"), ({"systemd-sysusers": None}, "systemd"),
    ({"id": "echo 1000"}, "needs root"),
])
def test_the_archive_refuses_a_system_before_it_changes_anything(tmp_path: Path, changes: dict[str, str | None], reason: str) -> None:
    status, errors, calls = install(tmp_path, changes)
    assert (status, calls) == (1, "") and reason in errors and errors.endswith("Nothing was changed.\n")


def test_the_archive_of_another_architecture_is_refused(tmp_path: Path) -> None:
    program = bytearray(Path(shutil.which("true")).read_bytes())
    # ELF's e_machine: none.
    program[18:20] = bytes(2)
    status, errors, calls = install(tmp_path, {}, bytes(program))
    assert (status, calls) == (1, "") and "does not run on this machine (riscv64)" in errors


def collect(directory: Path, architecture: str, built: str = VERSION, tag: str = f"v{VERSION}") -> tuple[int, str, str]:
    (directory / architecture).mkdir()
    for name in [f"_{built}+1.abc_{architecture}.deb", *(f"-{built}.linux-{architecture}.{end}" for end in ["tar.gz", "image.tar"])]:
        (directory / architecture / f"quorum-exporter{name}").write_text(name)
    return run(directory, {"dpkg": f"echo {architecture}"}, ROOT / "packaging/release", "collect", tag, architecture, "files")


def publish(directory: Path) -> tuple[int, str, str]:
    return run(directory, {"gh": f'{RECORD}; cat >>"$CALLS"'}, ROOT / "packaging/release", "publish", f"v{VERSION}", "files")


def test_a_release_has_six_files_their_checksums_and_its_section_of_the_changelog(tmp_path: Path) -> None:
    assert [collect(tmp_path, architecture)[0] for architecture in ["amd64", "arm64"]] == [0, 0]
    status, errors, calls = publish(tmp_path)
    call, notes = calls.split("\n", 1)
    files = list((tmp_path / "files").glob("quorum-exporter*"))
    assert status == 0 and len(files) == 6 and {"sha256sums.txt", *(file.name for file in files)} <= set(call.split()), errors
    sums = {f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}" for file in files}
    assert set((tmp_path / "files/sha256sums.txt").read_text().splitlines()) == sums
    assert notes.strip() == (ROOT / "CHANGELOG.md").read_text().split("\n## ")[1].removeprefix(VERSION).strip()


@pytest.mark.parametrize("options, reason", [
    ({"built": "0.0.1"}, "the same version"), ({"tag": VERSION}, "must look like"), ({"tag": "v0.0.1", "built": "0.0.1"}, "no section"),
])
def test_a_tag_must_fit_the_program_and_the_changelog(tmp_path: Path, options: dict[str, str], reason: str) -> None:
    status, errors, _ = collect(tmp_path, "amd64", **options)
    assert status == 1 and reason in errors and not (tmp_path / "files").exists()


def test_nothing_is_published_with_a_missing_architecture_or_a_damaged_file(tmp_path: Path) -> None:
    collect(tmp_path, "amd64")
    assert publish(tmp_path)[::2] == (1, "")
    collect(tmp_path, "arm64")
    os.truncate(next((tmp_path / "files").glob("*arm64.deb")), 1)
    assert publish(tmp_path)[::2] == (1, "")


def test_recover_and_update_each_work_alone_and_limit_kubectl_alike() -> None:
    scripts = [(ROOT / "packaging/kubernetes" / name).read_text() for name in ["recover", "update"]]
    assert not [script for script in scripts if re.search(r"(?m)^(source|\.) ", script)]
    recover, update = (re.search(r"(?ms)^kube_exec\(\) \{.*?^\}", script)[0] for script in scripts)
    assert recover == update
