"""The runner of `make check-release`, with a real make in a repository whose suites take no time."""

import json
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import results
from jobs import phony_targets
from programs import ROOT, eventually
from results import counts
from suites import SUITES

RUNNER: list[str | Path] = [sys.executable, "-B", Path(__file__).with_name("run.py")]
MAKEFILE: str = f"""
.PHONY: good other test-all test-tokens test-stores fickle strict editing slow skipping partly
good other test-all test-tokens test-stores:
\techo $@ >>.build-runs
fickle:
\t[ -e .build-repaired ]
strict:
\t[ "$$QUORUM_STRICT" = 1 ] && [ -z "$$QUORUM_DELIVERY_SEEDS$$QUORUM_WRITE_GOLDEN$$PKI_SEEDS" ]
editing:
\techo >>source
slow:
\t[ -e .build-repaired ] || {{ (setsid sh -c 'sleep 150 & echo $$! >.build-pid; wait' &); exec sleep 150; }}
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
    return dict(re.findall(r"(?m)^(\S+) +(.*?)(?: +\d+ min \d+ s| +-){2}$", output.split("\nsuite ")[-1]))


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


def test_an_edit_repeats_only_the_suites_that_read_the_file(clone: Path) -> None:
    names = {"test-all", "test-tokens", "test-stores"}
    check(clone, *names)
    for path, text, readers in [
        ("CHANGELOG.md", "", set()), ("docs/node-down.md", "", {"test-stores"}), ("docs/runbooks.md", "", names),
        ("Tests/Probing/check_tokens.py", "", {"test-tokens"}), ("Tests/Web/WebTests/A.swift", "", set()), ("Tests/conftest.py", "", names),
        ("Tests/Metrics/Stores/stores.py", "", {"test-stores"}), ("Tests/Laboratory/Release/suites.py", "", set()),
        ("Package.swift", '.target(name: "A"),', names), ("Package.swift", '.target(name: "A"),\n.testTarget(\nname: "B"),', set()),
    ]:
        (clone / ".build-runs").unlink()
        (clone / path).parent.mkdir(parents=True, exist_ok=True)
        (clone / path).write_text(text)
        assert check(clone, *names)[0] == 0
        assert set(runs(clone)) == readers | {"test-all"}, path


def readers_of(path: str) -> set[str]:
    return {name for name in SUITES if counts(path, name)}


@pytest.mark.parametrize(("path", "readers"), [
    ("Tests/Laboratory/Mutants/01-bug.patch", "test-patches"), ("packaging/kubernetes/recover", "test-kubernetes test-deploy"),
    ("packaging/debian/postinst", "test-package test-kubernetes test-docker test-dockerfile test-deploy test-openssl"),
    (".github/workflows/test.yml", "lint-workflows"), ("Tests/App/Arm64/build", "test-arm64"), ("docs/status-page.png", ""),
])
def test_a_file_counts_only_for_the_suites_that_read_it(path: str, readers: str) -> None:
    assert readers_of(path) == {*readers.split(), "test-all"}


@pytest.mark.parametrize("path", ["packaging/new-script", "Tests/App/Deployment/new_helper.py", "rules/quorum.rules.yml", "make/docker.mk"])
def test_a_file_that_no_rule_names_counts_for_all_suites(path: str) -> None:
    assert readers_of(path) == set(SUITES)


def test_whatever_makes_the_program_counts_for_all_suites() -> None:
    sources = [path for path in (ROOT / "Sources").rglob("*") if path.is_file() and path.suffix != ".md"]
    embedded = [(path.parent / name).resolve() for path in sources if path.suffix == ".c"
                for name in re.findall(r'#embed "(.*)"', path.read_text())]
    scripts = [ROOT / name for name in re.findall(r"packaging/[\w.-]+", make("--dry-run", "--always-make", "build"))]
    assert ROOT / "docs/runbooks.md" in embedded and ROOT / "packaging/link-flags" in scripts
    paths = [str(path.relative_to(ROOT)) for path in [*sources, *embedded, *scripts, ROOT / "packaging/portability.c"]]
    assert [path for path in paths if readers_of(path) != set(SUITES)] == []


@pytest.mark.parametrize(("page", "old", "new", "readers"), [
    ("changing", "Before.", "Other\n\nwords.", set()), ("node-down", "Between.", "", set()), ("containers", "After.", "", set()),
    ("changing", "first", "other", {"test-package"}), ("changing", "Task", "Other", {"test-package"}),
    ("changing", "run on a", "run on b", {"test-package"}), ("changing", "-->\n", "-->\nWords.\n", {"test-package"}),
    ("node-down", "second", "other", {"test-stores"}), ("watching", "Between.", "", {"test-deploy"}),
    ("node-down", "After.", "| Panel |", {"test-stores"}), ("../README", "After.", "", set()),
    ("../README", "After.", "    make demo", {"test-fresh"}),
])
def test_prose_does_not_count_for_a_suite_that_runs_only_code_blocks(
    clone: Path, monkeypatch: pytest.MonkeyPatch, page: str, old: str, new: str, readers: set[str],
) -> None:
    text = "## Task\n\nBefore.\n\n<!-- run on a -->\n```sh\nfirst\n```\n\nBetween.\n\n   ```yaml\n   second\n   ```\n\nAfter.\n"
    monkeypatch.chdir(clone)
    path = clone / "docs" / f"{page}.md"
    (clone / "docs").mkdir()
    path.write_text(text)
    before = {name: results.files(name) for name in SUITES}
    path.write_text(text.replace(old, new))
    assert {name for name in SUITES if results.files(name) != before[name]} == readers | {"test-all"}


def write_suites(clone: Path, names: list[str], recipe: str, build: str = "echo build >>.build-runs") -> None:
    words = " ".join(names)
    (clone / "Makefile").write_text(f".PHONY: {words} build group\ngroup: {words}\n{words}: build\n\t{recipe}\nbuild:\n\t{build}\n")


def test_waiting_suites_run_side_by_side_after_one_build(clone: Path) -> None:
    names = ["test-tokens", "test-findings", "test-returns"]
    write_suites(clone, names, "echo $@ >>.build-runs; timeout 40 sh -c 'until [ `grep -c test .build-runs` = 3 ]; do sleep 0.1; done'")
    assert check(clone, "--cores=2", "group") == (0, dict.fromkeys(names, "passed"))
    assert runs(clone)[0] == "build" and sorted(runs(clone)[1:]) == sorted(names)


@pytest.mark.parametrize(("cores", "names"), [
    (1, ["test-docker", "test-kubernetes"]), (64, ["test-tokens", "test-rolling-upgrade"]), (64, ["explore", "simulate"])])
def test_a_suite_waits_for_its_cores(clone: Path, cores: int, names: list[str]) -> None:
    write_suites(clone, names, "mkdir .build-busy && sleep 0.5 && rmdir .build-busy")
    for run in "first", "second":
        assert check(clone, f"--cores={cores}", f"--settings={run}", *names) == (0, dict.fromkeys(names, "passed")), run


@pytest.mark.skipif(not Path("/proc/self/autogroup").exists(), reason="the kernel has no autogroups")
def test_a_computing_suite_yields_to_the_sessions_of_other_suites(clone: Path) -> None:
    write_suites(clone, ["simulate", "test-tokens"], "sleep 0.5; cat /proc/self/autogroup >.build-$@")
    assert check(clone, "simulate", "test-tokens")[0] == 0
    idle, other = ((clone / f".build-{name}").read_text().split() for name in ["simulate", "test-tokens"])
    assert idle[0] != other[0] and (idle[-1], other[-1]) == ("19", "0")


def test_a_failed_build_fails_its_suites(clone: Path) -> None:
    write_suites(clone, ["one", "two"], "true", build="false")
    assert check(clone, "one", "two") == (1, {"one": "FAILED", "two": "FAILED"})


def test_the_cpu_time_includes_that_of_orphans(clone: Path) -> None:
    (clone / "busy.py").write_text("import time\nwhile time.process_time() < 0.5: pass\nprint(flush=True)\ntime.sleep(100)\n")
    write_suites(clone, ["busy"], f"(setsid {sys.executable} busy.py &) | head -n 1")
    assert check(clone, "busy")[0] == 0
    assert json.loads((clone / ".build-check-release/busy.json").read_text())["cpu_seconds"] >= 0.5


def test_an_edit_during_the_run_voids_its_results(clone: Path) -> None:
    assert check(clone, "good", "editing", "other") == (1, {"good": "outdated", "editing": "outdated", "other": "outdated"})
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
    assert not process.exists()
    (clone / ".build-repaired").touch()
    assert check(clone, "good", "slow", "other")[0] == 0
    assert runs(clone) == ["good", "other"]


@pytest.mark.parametrize("suite", SUITES)
def test_a_suite_builds_nothing_beside_others_and_names_the_files_that_it_reads(suite: str, monkeypatch) -> None:
    monkeypatch.chdir(ROOT)
    target = phony_targets()[suite]
    recipe = make("--dry-run", "RELEASE_CHECK=1", *(f"--old-file={one}" for one in target.prerequisites), suite)
    assert target.has_recipe and "swift build" not in recipe
    patterns = " ".join(re.findall(r"Tests/\S+\.py", recipe))
    read = subprocess.check_output(["bash", "-c", f"echo {patterns}"], text=True).split()
    modules = list(Path("Tests").rglob("*.py"))
    for path in read:
        text = Path(path).read_text() if path.endswith(".py") else ""
        imported = re.findall(r"(?m)^(?:from|import) (\w+)", text)
        found = {str(one) for one in modules if one.stem in imported} | set(re.findall(r'"([\w/-]+\.md)"', text))
        found |= set(re.findall(r'ROOT / "([^"]+)"', text))
        read += found - set(read)
    # A directory stands for its files, without its README.
    read += [str(one) for path in read for one in Path(path).glob("*") if one.suffix != ".md"]
    read += re.findall(r"\b(?:packaging|Tests)/[\w/.-]+", make("--dry-run", "RELEASE_CHECK=1", "FORMER_PACKAGE=former.deb", suite))
    assert [path for path in read if not Path(path).is_dir() and not counts(path, suite)] == []


def test_each_suite_installs_the_libraries_before_it_builds() -> None:
    """The workflow gives each suite a fresh machine."""
    recipes = {suite: make("--dry-run", suite) for suite in json.loads(make("--silent", "release-suites"))}
    preparations = {suite: recipe.split("swift build")[0] for suite, recipe in recipes.items() if "swift build" in recipe}
    assert "test-page-waits" in preparations
    assert [suite for suite, commands in preparations.items() if "libre2-dev" not in commands] == []


def test_the_engines_are_part_of_the_local_check_and_not_of_the_workflow() -> None:
    engines = set(phony_targets()["test-engines"].prerequisites)
    assert "test-docker" in engines and engines <= set(SUITES)
    assert engines.isdisjoint(json.loads(make("--silent", "release-suites")))


@pytest.mark.parametrize(
    ("suite", "directory"), [("test-prometheus3-rules", ".build-prometheus3"), ("test-conditions", ".build-blackbox")])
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
