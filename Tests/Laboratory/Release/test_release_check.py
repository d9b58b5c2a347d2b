"""The runner of `make check-release`, with a real make in a repository whose suites take no time."""

import json
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from programs import ROOT, eventually

RUNNER: list[str | Path] = [sys.executable, "-B", Path(__file__).with_name("run.py")]
MAKEFILE: str = f"""
.PHONY: good other test fickle strict editing slow skipping partly
good other test:
\techo $@ >>.build-runs
fickle:
\t[ -e .build-repaired ]
strict:
\t[ "$$QUORUM_STRICT" = 1 ] && [ -z "$$QUORUM_DELIVERY_SEEDS$$QUORUM_WRITE_GOLDEN$$PKI_SEEDS" ]
editing:
\techo >>source
slow:
\t[ -e .build-repaired ] || {{ echo $$$$ >.build-pid; exec sleep 150; }}
skipping partly:
\t{sys.executable} -B -m pytest -q -p no:cacheprovider $@.py
"""
SKIPPED_TEST: str = "import pytest\ndef test_skipped(): pytest.skip()\n"


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    files = {"Makefile": MAKEFILE, ".gitignore": ".build*\n", "source": "1\n", "skipping.py": SKIPPED_TEST,
             "partly.py": SKIPPED_TEST + "def test_other(): pass\n"}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    subprocess.run("git init --quiet && git add --all", shell=True, cwd=tmp_path, check=True)
    return tmp_path


def table(output: str) -> dict[str, str]:
    return dict(re.findall(r"(?m)^(\S+) +(.*?) +(?:\d+ min \d+ s|-)$", output.split("\nsuite ")[-1]))


def check(clone: Path, *arguments: str, **variables: str) -> tuple[int, dict[str, str]]:
    done = subprocess.run([*RUNNER, *arguments], cwd=clone, env=os.environ | variables, capture_output=True, text=True, timeout=150)
    return done.returncode, table(done.stdout)


def make(*arguments: str) -> str:
    return subprocess.run(["make", *arguments], cwd=ROOT, env={"PATH": os.environ["PATH"]}, capture_output=True, text=True).stdout


def runs(clone: Path) -> list[str]:
    return (clone / ".build-runs").read_text().split()


def test_suites_run_after_a_failure_and_only_the_failed_one_runs_again(clone: Path) -> None:
    assert check(clone, "good", "fickle", "other") == (1, {"good": "passed", "fickle": "FAILED", "other": "passed"})
    (clone / ".build-repaired").touch()
    assert check(clone, "good", "fickle", "other") == (0, {"good": "passed", "fickle": "passed", "other": "passed"})
    assert runs(clone) == ["good", "other"]


def test_a_result_counts_only_for_its_sources_and_settings(clone: Path) -> None:
    check(clone, "good")
    for number, change in enumerate(["echo 2 >source", "touch untracked", "chmod +x source", "rm source"], start=2):
        subprocess.run(change, shell=True, cwd=clone, check=True)
        check(clone, "good")
        assert len(runs(clone)) == number, change
    check(clone, "--settings", "EVENTS=1", "good")
    assert len(runs(clone)) == 6


def test_a_report_of_the_results_repeats_only_the_suite_that_checks_it(clone: Path) -> None:
    (clone / "docs").mkdir()
    check(clone, "good", "test")
    for page in ["CHANGELOG.md", "docs/performance.md", "docs/alerting.md"]:
        (clone / page).write_text("new\n")
        assert check(clone, "good", "test")[0] == 0
    assert runs(clone) == ["good", "test", "test", "test", "good", "test"]


def test_an_edit_during_the_run_voids_the_results_so_far(clone: Path) -> None:
    assert check(clone, "good", "editing", "other") == (1, {"good": "outdated", "editing": "outdated", "other": "passed"})
    assert "does not count: source\n" in subprocess.run([*RUNNER, "editing"], cwd=clone, capture_output=True, text=True).stdout


@pytest.mark.parametrize("name", ["god", "source", "docs/"])
def test_a_name_that_is_no_suite_is_refused_before_any_runs(clone: Path, name: str) -> None:
    assert check(clone, "good", name) == (2, {})
    assert not (clone / ".build-runs").exists()


@pytest.mark.parametrize("colours", ["0", "1"])
def test_a_suite_that_skips_all_its_tests_does_not_pass(clone: Path, colours: str) -> None:
    assert check(clone, "skipping", "partly", PY_COLORS=colours) == (1, {"skipping": "SKIPPED", "partly": "passed"})


def test_the_caller_cannot_make_a_suite_lenient(clone: Path) -> None:
    lenient = {"MAKEFLAGS": "i", "QUORUM_STRICT": "", "QUORUM_DELIVERY_SEEDS": "1", "QUORUM_WRITE_GOLDEN": "1", "PKI_SEEDS": "1"}
    assert check(clone, "fickle", "strict", **lenient) == (1, {"fickle": "FAILED", "strict": "passed"})


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_stopped_run_ends_its_suite_and_resumes_there(clone: Path, number: signal.Signals) -> None:
    def sleeper() -> Path:
        found = Path("/proc") / ((clone / ".build-pid").read_text().strip() or "none")
        assert (found / "comm").read_text() == "sleep\n"
        return found

    with subprocess.Popen([*RUNNER, "good", "slow", "other"], cwd=clone, stdout=subprocess.PIPE, text=True) as runner:
        process = eventually(sleeper, pause=0.05)
        runner.send_signal(number)
        assert table(runner.communicate(timeout=150)[0]) == {"good": "passed", "slow": "stopped", "other": "not run"}
    assert runner.returncode == 1

    def has_ended() -> None:
        """A signal takes effect later, and an orphan stays in /proc until it is reaped."""
        assert not os.path.exists(process / "exe")

    eventually(has_ended, 60, pause=0.05)  # Less than its sleep.
    (clone / ".build-repaired").touch()
    assert check(clone, "good", "slow", "other")[0] == 0
    assert runs(clone) == ["good", "other"]


def test_each_suite_of_the_release_is_a_make_target_with_a_recipe() -> None:
    environment = {"PATH": os.environ["PATH"]}
    suites = json.loads(subprocess.check_output(["make", "--silent", "release-suites"], cwd=ROOT, env=environment))
    targets = re.findall(r"(?m)^  (\S+)", subprocess.check_output(["make", "help"], cwd=ROOT, env=environment, text=True))
    assert "test-nights" in suites and set(suites) - set(targets) == set()


def test_each_suite_installs_the_libraries_before_it_builds() -> None:
    """The workflow gives each suite a fresh machine."""
    recipes = {suite: make("--dry-run", suite) for suite in json.loads(make("--silent", "release-suites"))}
    preparations = {suite: recipe.split("swift build")[0] for suite, recipe in recipes.items() if "swift build" in recipe}
    assert "test-waits" in preparations
    assert [suite for suite, commands in preparations.items() if "libre2-dev" not in commands] == []


@pytest.mark.parametrize(("suite", "directory"), [("test-prometheus3", ".build-prometheus3"), ("test-conditions", ".build-blackbox")])
def test_a_suite_about_a_newer_program_finds_that_one_first(suite: str, directory: str) -> None:
    assert f'PATH="{ROOT / directory}/usr/bin:' in make("--dry-run", suite)


@pytest.mark.parametrize(("line", "outcome"), [
    ("✔ Test run with 0 tests in 0 suites passed after 0.001 seconds.", "SKIPPED"),
    ("warning: No matching test cases were run", "SKIPPED"),
    ('◇ Test case passing 1 argument said → "✔ Test run with 0 tests in 0 suites passed" to a(said:) started.', "passed"),
    ('◇ Test case passing 1 argument said → "warning: No matching test cases were run" to a(said:) started.', "passed"),
], ids=["summary", "warning", "quoted-summary", "quoted-warning"])
def test_only_swifts_own_summary_says_that_nothing_ran(clone: Path, line: str, outcome: str) -> None:
    (clone / "said").write_bytes(f"{line}\n".encode())
    (clone / "Makefile").write_text(".PHONY: swift\nswift:\n\tcat said\n")
    assert check(clone, "swift")[1] == {"swift": outcome}
