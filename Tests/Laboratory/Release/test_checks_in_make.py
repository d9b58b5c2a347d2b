"""The stages of `make check-release` and `make check-platforms`, by what `make --dry-run` prints."""

import functools
import os
import re
import subprocess
from pathlib import Path

import pytest
from programs import ROOT
from stages import Stage

CHECKS: list[str] = ["check-release", "check-platforms"]
PREPARATION: re.Pattern[str] = re.compile("swift build|apt-get|pip install|micromamba create|Support/unpack-")


def dry_run(*arguments: str) -> str:
    # Even in a dry run, that target would start another make in the former version's sources.
    command = ["make", "--dry-run", "--old-file=former-package", *arguments]
    return subprocess.run(command, cwd=ROOT, env={"PATH": os.environ["PATH"]}, capture_output=True, text=True, check=True).stdout


def variables(check: str) -> list[str]:
    """What the check's jobs find in their environment."""
    return ["RELEASE_CHECK=1", *["PLATFORM_CHECK=1"] * (check == "check-platforms")]


def stages(check: str, *settings: str) -> list[Stage]:
    return [Stage(text) for text in re.findall(r"'(.*?)'", dry_run(check, *settings).split("stages.py")[1])]


@functools.cache
def recipes(check: str) -> dict[str, str]:
    """What each target's job would run in a fresh clone."""
    targets = [target for stage in stages(check) for target in stage.targets]
    # The program's build makes that file.
    made = [*targets, ".build-release/unicode.flags"]
    return {target: dry_run("--always-make", *variables(check), *(f"--old-file={one}" for one in made if one != target), target)
            for target in targets}


def suites(check: str) -> dict[str, str]:
    return {name: recipe for name, recipe in recipes(check).items() if re.fullmatch("test-(?!tools|bundle).*|simulate|fuzz|lint-.*", name)}


@pytest.mark.parametrize("check", CHECKS)
def test_no_suite_builds_or_installs(check: str) -> None:
    assert len(suites(check)) > 5
    assert [name for name, recipe in suites(check).items() if PREPARATION.search(recipe)] == []


@pytest.mark.parametrize("settings", [["check-release"], ["check-platforms"], ["check-platforms", "ENGINES=0"]], ids=" ".join)
def test_each_prerequisite_has_ended_before_its_target_begins(settings: list[str]) -> None:
    database = dry_run("--print-data-base", *variables(settings[0]), "help-all")
    plan = stages(*settings)
    planned = {target for stage in plan for target in stage.targets}
    ended: set[str] = set()
    idle: set[str] = set()
    for stage in plan:
        if stage is plan[-1]:
            ended |= idle
        for lane in stage.lanes:
            for position, target in enumerate(lane.waiting):
                needed = " ".join(re.findall(rf"(?m)^{re.escape(target)}:(.*)$", database)).split()
                assert planned.intersection(needed) <= ended.union(lane.waiting[:position]), target
        (idle if stage.is_idle else ended).update(stage.targets)


def test_each_long_test_file_is_in_a_check() -> None:
    patterns = re.findall(r"Tests/[^\s:]+\.py", " ".join(recipe for check in CHECKS for recipe in suites(check).values()))
    named = subprocess.check_output(["bash", "-c", f"echo {' '.join(patterns)}"], cwd=ROOT, text=True).split()
    files = {path.relative_to(ROOT) for path in ROOT.glob("Tests/**/check_*.py")}
    assert files - set(map(Path, named)) == set()
    assert [name for name in named if not (ROOT / name).exists()] == []


def test_the_release_check_builds_nothing_in_debug_mode_and_tests_the_release_program() -> None:
    commands = " ".join(recipes("check-release").values())
    assert ".build-quick" not in commands
    assert set(re.findall(r"--binary=(\S+)", commands)) == {".build-release/release/quorum-exporter"}


def test_the_platforms_can_be_checked_without_the_engines() -> None:
    everything, rest = ({one for stage in stages("check-platforms", f"ENGINES={value}") for one in stage.targets} for value in (1, 0))
    assert everything - rest == {"engine-tools", "test-docker", "kubernetes-tools", "test-kubernetes"}


def test_the_platform_check_runs_each_fuzzer_for_two_minutes_whatever_the_caller_has_set() -> None:
    # In place of the stages, the recipe starts what the job of `fuzz` would.
    stand_in = "RUN_STAGES=env -u MAKEFLAGS -u MFLAGS sh -c 'make --dry-run fuzz'"
    command = ["make", "check-platforms", "begin_check=", stand_in, "FUZZ=frames", "FUZZ_SECONDS=1", "FUZZ_OPTIONS=--help"]
    output = subprocess.check_output(command, cwd=ROOT, env={"PATH": os.environ["PATH"]}, text=True)
    assert re.findall(r"Fuzzing/run (.*?) *$", output, re.MULTILINE) == ["--seconds 120"]
    assert "fuzz" in suites("check-platforms")


def test_the_platform_check_runs_the_versions_share_of_the_planted_bugs() -> None:
    assert "Mutants/rotation.py" in recipes("check-platforms")["test-mutants"]


@pytest.mark.parametrize(("directory", "subject"), [
    (".build-prometheus3", "AlertRuleTests"), (".build-prometheus3", "test_server_notifications"), (".build-blackbox", "check_conditions")])
def test_a_test_of_a_newer_program_finds_that_one_first(directory: str, subject: str) -> None:
    [command] = [line for line in recipes("check-platforms")["test-versions"].splitlines() if subject in line]
    assert f'PATH="{ROOT / directory}/usr/bin:' in command
