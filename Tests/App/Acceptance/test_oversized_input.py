"""Oversized input is refused before it is read or compiled whole. The limits on CPU time and memory make the kernel check that."""

# A limit:
# - keys and values in one target file, with YAML aliases expanded: 3,000,000, which is enough for 20,000 targets with 64 labels each

import json
import subprocess

import pytest


def refusal(binary, directory, *words):
    command = ["prlimit", "--cpu=10", f"--data={400 << 20}", binary, *words]
    result = subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=120)
    assert result.returncode in (1, 2), result
    return result.stdout + result.stderr


def huge(path):
    with open(path, "wb") as file:
        file.truncate(1 << 30)


def modules(patterns):
    return json.dumps({"modules": {"m": {"prober": "http", "http": {"fail_if_body_matches_regexp": patterns}}}})


def test_a_foreign_file_is_no_backup(binary, tmp_path):
    huge(tmp_path / "film")
    assert "no backup" in refusal(binary, tmp_path, "watch", "export", "--backup=film")


@pytest.mark.parametrize("option", ["--probe.config-file", "--maintenance.file", "--watch.file"])
def test_the_error_about_a_large_file_names_the_limit(binary, tmp_path, option):
    huge(tmp_path / "large.yml")
    assert "the limit is" in refusal(binary, tmp_path, "check-config", f"{option}=large.yml")


def test_the_patterns_of_a_file_share_a_budget(binary, tmp_path):
    (tmp_path / "modules.yml").write_text(modules([rf"{number}\pL{{1,200}}" for number in range(100)]))
    assert "fewer counted repetitions" in refusal(binary, tmp_path, "check-config", "--probe.config-file=modules.yml")


def conditions(patterns):
    return json.dumps([{"targets": [f"http://web{number}/"], "labels": {"quorum_json": f"body.a.matches(r'{pattern}')"}}
                       for number, pattern in enumerate(patterns)])


@pytest.mark.parametrize(("count", "pattern"), [(600, r"\pL+"), (2000, ".{1,64}")])
def test_each_target_may_have_an_ordinary_pattern_of_its_own(binary, tmp_path, count, pattern):
    (tmp_path / "list.json").write_text(conditions([f"^h{number} {pattern}$" for number in range(count)]))
    subprocess.run([binary, "check-config", "--watch.file=list.json"], cwd=tmp_path, check=True, capture_output=True, timeout=120)


def test_the_patterns_of_a_target_file_share_a_budget(binary, tmp_path):
    (tmp_path / "list.json").write_text(conditions([rf"{number}\pL{{1,200}}" for number in range(100)]))
    assert "fewer counted repetitions" in refusal(binary, tmp_path, "check-config", "--watch.file=list.json")


def test_a_repeated_pattern_is_compiled_once(binary, tmp_path):
    (tmp_path / "list.json").write_text(conditions([r"\pL{1,200}"] * 500))
    subprocess.run(["prlimit", "--cpu=10", binary, "check-config", "--watch.file=list.json"], cwd=tmp_path, check=True, capture_output=True)


def test_many_ordinary_patterns_and_one_large_one_are_accepted(binary, tmp_path):
    patterns = [rf"(?i)error {number}: \w+ [0-9a-f]{{8}}" for number in range(2000)] + [r"\pL{1,100}"]
    (tmp_path / "modules.yml").write_text(modules(patterns))
    subprocess.run([binary, "check-config", "--probe.config-file=modules.yml"], cwd=tmp_path, check=True, capture_output=True)
