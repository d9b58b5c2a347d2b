"""`Tests/run` starts the longest files first, keeps what each file has cost, and builds and lints beside the tests."""

import os
import re
import subprocess
import sys

import pytest
from file_costs import LONGEST
from programs import ROOT

BUNDLE = """#!/bin/sh
echo '✔ Test a() passed after 1 seconds.'
echo '✔ Test run with 1 test passed after 1 seconds.'
"""


def run(directory, *arguments, **variables):
    environment = {"PATH": os.environ["PATH"], "TMPDIR": directory} | variables
    return subprocess.run([ROOT / "Tests/run", *arguments], cwd=directory, env=environment, capture_output=True, text=True, timeout=600)


def test_each_of_the_longest_files_exists():
    assert LONGEST and [path for path in LONGEST if not (ROOT / path).is_file()] == []


def test_the_longest_files_come_first(tmp_path):
    for path in ["Tests/App/a_test.py", *LONGEST[:2]]:
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text("def test_one(): pass\n")
    listed = subprocess.check_output([sys.executable, "-B", "-m", "pytest", "-q", "--collect-only", "-p", "file_costs"], cwd=tmp_path,
                                     env={"PYTHONPATH": ROOT / "Tests/Support/Python"}, text=True, timeout=600)
    assert re.findall(r"(?m)^(.*)::", listed) == [*LONGEST[:2], "Tests/App/a_test.py"]


def test_a_green_run_keeps_and_prints_the_cost_of_each_file(tmp_path):
    (tmp_path / "bundle").write_text(BUNDLE)
    (tmp_path / "bundle").chmod(0o700)
    (tmp_path / "conftest.py").write_text("def pytest_addoption(parser): parser.addoption('--binary')\n")
    busy = "import time\nwhile time.process_time() < 1: pass"
    (tmp_path / "test_busy.py").write_text(f"import subprocess, sys\ndef test_child(): subprocess.run([sys.executable, '-c', {busy!r}])\n")
    (tmp_path / "test_idle.py").write_text("import time\ndef test_one(): time.sleep(1)\ndef test_two(): time.sleep(1)\n")
    result = run(tmp_path, "--main", "./bundle", sys.executable, "test_busy.py", "test_idle.py", TEST_COSTS="costs/main.txt")
    assert result.stdout.splitlines()[-1] == "4 passed, 0 failed, 0 skipped", result.stdout
    rows = [line.split() for line in (tmp_path / "costs/main.txt").read_text().splitlines()[1:]]
    assert sorted(name for _, _, name in rows) == ["computing", "python", "test_busy.py", "test_idle.py"]
    wall, cpu = ({row[2]: int(row[column]) for row in rows} for column in (0, 1))
    assert wall["test_idle.py"] >= 2 and cpu["test_idle.py"] == 0 and cpu["test_busy.py"] >= 1 and cpu["python"] >= 1
    assert f"  {wall['test_idle.py']} s, 0 s of CPU: test_idle.py\n" in result.stdout


@pytest.mark.parametrize(("build", "lint", "counts", "shown"), [
    ("sleep 1; cp -p built bundle", "true", "3 passed, 0 failed", "build: ok"),
    ("cp -p built bundle", "echo unused import; false", "3 passed, 1 failed", "unused import"),
    ("cp -p built bundle; echo cannot find x; false", "true", "0 passed, 4 failed", "cannot find x")])
def test_the_swift_tests_wait_for_their_build_and_a_failed_step_fails_the_run(tmp_path, build, lint, counts, shown):
    (tmp_path / "built").write_text(BUNDLE)
    (tmp_path / "built").chmod(0o700)
    result = run(tmp_path, "./bundle", "true", TEST_BUILD=build, TEST_LINT=lint)
    assert result.stdout.splitlines()[-1] == f"{counts}, 0 skipped" and shown in result.stdout, result.stdout
    assert (result.returncode == 0) == counts.endswith(" 0 failed")
