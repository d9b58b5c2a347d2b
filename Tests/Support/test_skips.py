"""What a skipped Python test says, and how the last line of `Tests/run` counts it."""

import os
import subprocess
import sys
from pathlib import Path
from unittest import SkipTest

import abilities
import pytest
from programs import ROOT


@pytest.fixture
def without_iproute2(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "unshare").touch(mode=0o700)
    monkeypatch.setenv("PATH", str(tmp_path))
    for name in "QUORUM_STRICT", "QUORUM_REQUIRE_PROGRAMS":
        monkeypatch.delenv(name, raising=False)


@pytest.mark.usefixtures("without_iproute2")
@pytest.mark.parametrize(("variable", "outcome"), [
    ("UNRELATED", SkipTest), ("QUORUM_STRICT", RuntimeError), ("QUORUM_REQUIRE_PROGRAMS", RuntimeError)])
def test_a_missing_program_is_named_instead_of_a_privilege(
        monkeypatch: pytest.MonkeyPatch, variable: str, outcome: type[Exception]) -> None:
    monkeypatch.setenv(variable, "1")
    with pytest.raises(Exception, match="^not installed: ip") as raised:
        abilities.need_networks()
    assert raised.type is outcome


def test_the_last_line_counts_the_skips_of_both_languages(tmp_path: Path) -> None:
    said = ["✔ Test a() passed after 1 seconds.", '➜ Test b() skipped: "no IPv6"', "✔ Test run with 2 tests passed after 1 seconds."]
    (tmp_path / "bundle").write_text("\n".join(["#!/bin/sh", "cat <<END", *said, "END\n"]))
    (tmp_path / "bundle").chmod(0o700)
    (tmp_path / "conftest.py").write_text("def pytest_addoption(parser): parser.addoption('--binary')\n")
    (tmp_path / "test_some.py").write_text(
        "import pytest\ndef test_good(): pass\n@pytest.mark.parametrize('n', [1, 2])\ndef test_absent(n): pytest.skip('no tunnel')\n")
    result = subprocess.run([ROOT / "Tests/run", "--main", tmp_path / "bundle", sys.executable, "test_some.py"], cwd=tmp_path,
                            env={"PATH": os.environ["PATH"]}, capture_output=True, text=True, timeout=150)
    assert result.stdout.splitlines()[-1] == "2 passed, 0 failed, 3 skipped", result.stdout
    assert "Skipped (no tunnel):\n  test_some.py, 2 tests\n" in result.stdout
