"""The runner of the two checks, with a real make and suites that take no time."""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from programs import eventually

RUNNER: list[str | Path] = [sys.executable, "-B", Path(__file__).with_name("stages.py"), "--stagger=0", "logs"]
MAKEFILE: str = f"""
.PHONY: build good other broken dependent left right patient strict slow skipping partly swift
build good other:
\techo $@ | tee -a runs
good other: build
broken:
\tfalse
dependent: broken
\techo $@ >>runs
left right:
\ttouch $@.began; until [ -e left.began ] && [ -e right.began ]; do sleep 0.1; done
patient:
\tuntil grep -qs good runs; do sleep 0.1; done; sleep 0.5; chrt --pid $$$$; echo $@ >>runs
strict:
\t[ "$$QUORUM_STRICT" = 1 ] && [ -z "$$QUORUM_DELIVERY_SEEDS$$QUORUM_WRITE_GOLDEN$$PKI_SEEDS" ]
slow:
\t(setsid sh -c 'sleep 150 & echo $$! >pid; wait' &); exec sleep 150
skipping partly:
\t{sys.executable} -B -m pytest -q -p no:cacheprovider $@.py
swift:
\tcat said
"""
SKIPPED_TEST: str = "import pytest\ndef test_skipped(): pytest.skip()\n"


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    for name, text in {"Makefile": MAKEFILE, "skipping.py": SKIPPED_TEST, "partly.py": SKIPPED_TEST + "def test_other(): pass\n"}.items():
        (tmp_path / name).write_text(text)
    return tmp_path


def table(output: str) -> dict[str, str]:
    return dict(re.findall(r"(?m)^  (\S+) +(\D+?)(?: +[\d.]+){2}$", output.split("\nstage and target")[-1]))


def check(clone: Path, *stages: str, **variables: str) -> tuple[int, dict[str, str]]:
    done = subprocess.run([*RUNNER, *stages], cwd=clone, env=os.environ | variables, capture_output=True, text=True, timeout=150)
    return done.returncode, table(done.stdout)


def runs(clone: Path) -> list[str]:
    return (clone / "runs").read_text().split()


def test_each_target_runs_once_and_has_its_own_log(clone: Path) -> None:
    assert check(clone, "first 2: build", "second 2: good other") == (0, dict.fromkeys(["build", "good", "other"], "passed"))
    assert runs(clone) == ["build", "good", "other"]
    assert [(clone / f"logs/{name}.log").read_text().split()[-1] for name in runs(clone)] == runs(clone)


def test_a_failure_stops_only_what_depends_on_it(clone: Path) -> None:
    assert check(clone, "first 2: broken build", "second 2: dependent good") == (
        1, {"broken": "FAILED", "build": "passed", "dependent": "not run", "good": "passed"})
    assert runs(clone) == ["build", "good"]


def test_lanes_run_side_by_side(clone: Path) -> None:
    assert check(clone, "both 2: left | right") == (0, {"left": "passed", "right": "passed"})


def test_only_the_last_stage_waits_for_an_idle_one(clone: Path) -> None:
    assert check(clone, "first 2: build", "idle 2: patient &", "second 2: good", "last 2: other")[0] == 0
    assert runs(clone) == ["build", "good", "patient", "other"]
    assert "SCHED_IDLE" in (clone / "logs/patient.log").read_text()


def test_a_suite_that_hangs_is_ended_at_its_limit(clone: Path) -> None:
    assert check(clone, "first 0.02: slow", "second 2: build") == (1, {"slow": "TIMED OUT", "build": "passed"})


@pytest.mark.parametrize("colours", ["0", "1"])
def test_a_suite_that_skips_all_its_tests_does_not_pass(clone: Path, colours: str) -> None:
    assert check(clone, "only 2: skipping partly", PY_COLORS=colours) == (1, {"skipping": "SKIPPED", "partly": "passed"})


def test_the_caller_cannot_make_a_suite_lenient(clone: Path) -> None:
    lenient = {"MAKEFLAGS": "i", "QUORUM_STRICT": "", "QUORUM_DELIVERY_SEEDS": "1", "QUORUM_WRITE_GOLDEN": "1", "PKI_SEEDS": "1"}
    assert check(clone, "only 2: broken strict", **lenient) == (1, {"broken": "FAILED", "strict": "passed"})


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_stopped_run_ends_all_processes_of_its_suite(clone: Path, number: signal.Signals) -> None:
    def sleeper() -> Path:
        found = Path("/proc") / ((clone / "pid").read_text().strip() or "none")
        assert (found / "comm").read_text() == "sleep\n"
        return found

    with subprocess.Popen([*RUNNER, "first 2: build slow good", "second 2: other"], cwd=clone, stdout=subprocess.PIPE, text=True) as runner:
        process = eventually(sleeper, pause=0.05)
        runner.send_signal(number)
        assert table(runner.communicate(timeout=150)[0]) == {"build": "passed", "slow": "stopped", "good": "not run", "other": "not run"}
    assert runner.returncode == 1
    assert not process.exists()


@pytest.mark.parametrize(("line", "outcome"), [
    ("✔ Test run with 0 tests in 0 suites passed after 0.001 seconds.", "SKIPPED"),
    ("warning: No matching test cases were run", "SKIPPED"),
    ('◇ Test case passing 1 argument said → "✔ Test run with 0 tests in 0 suites passed" to a(said:) started.', "passed"),
    ('◇ Test case passing 1 argument said → "warning: No matching test cases were run" to a(said:) started.', "passed"),
], ids=["summary", "warning", "quoted-summary", "quoted-warning"])
def test_only_swifts_own_summary_says_that_nothing_ran(clone: Path, line: str, outcome: str) -> None:
    (clone / "said").write_bytes(f"{line}\n".encode())
    assert check(clone, "only 2: swift")[1] == {"swift": outcome}
