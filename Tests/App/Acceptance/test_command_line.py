"""The rules of the command line that depend on the real program's commands. CommandParsingTests has the general ones."""

import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

Run = Callable[..., tuple[int, str, str]]


@pytest.fixture
def run(binary: Path, tmp_path: Path) -> Run:
    """Returns the exit status, standard output and standard error. No node listens at the socket."""
    def call(*words: str) -> tuple[int, str, str]:
        result = subprocess.run([binary, *words], cwd=tmp_path, env={"SHELL": "/bin/zsh", "QUORUM_ADMIN_SOCKET": "absent.sock"},
                                capture_output=True, text=True, check=False, timeout=120)
        return result.returncode, result.stdout, result.stderr
    return call


@pytest.mark.parametrize("group", ["members", "watch", "maintenance", "notice"])
def test_a_group_lists_by_default_and_has_its_own_help(run: Run, group: str) -> None:
    status, output, errors = run(group, "--json", "--admin.socket=other.sock")
    assert (status, output) == (1, "")
    assert errors.startswith("Error: other.sock")
    assert "\n  list (default) " in run(group, "--help")[1]


@pytest.mark.parametrize("group", ["alerts", "certificates"])
def test_a_group_without_a_default_prints_its_help(run: Run, group: str) -> None:
    status, output, errors = run(group)
    assert (status, errors) == (0, "")
    assert f"USAGE: quorum-exporter {group} <subcommand>" in output


def test_a_text_with_a_dash_needs_two_dashes_before_it(run: Run) -> None:
    status, output, errors = run("notice", "add", "- the disk")
    assert (status, output) == (2, "")
    assert "put '--' before it" in errors
    assert run("notice", "add", "--", "- the disk")[2].startswith("Error: absent.sock")


@pytest.mark.parametrize("command", ["demo-node", "demo-servers"])
def test_the_commands_of_the_demo_are_hidden(run: Run, command: str) -> None:
    assert command not in run("--help")[1]
    assert command in run("--help-hidden")[1]
    assert f"USAGE: quorum-exporter {command}" in run("help", command)[1]


def test_completions_are_for_the_login_shell_by_default(run: Run) -> None:
    assert run("--generate-completion-script")[1].startswith("#compdef quorum-exporter\n")


@pytest.mark.parametrize("command", ["serve", "check-config"])
def test_the_flags_of_a_node_have_their_own_rules(run: Run, command: str) -> None:
    status, _, errors = run(command, "--log.level", "-v", "--", "--cluster.name=a", "--cluster.name=b")
    assert status == 2
    assert '"--" is not a flag' in errors
    assert "--cluster.name is given more than once" in errors
    assert any("--log.level" in line and '"-v"' in line for line in errors.splitlines())


def test_only_check_config_has_no_version(run: Run) -> None:
    assert run("serve", "--unheard", "--version") == run("members", "add", "--version") == (0, run("--version")[1], "")
    assert run("check-config", "--version")[0] == 2


@pytest.mark.parametrize("name, content, flag", [
    ("a.yml", "- targets: [db1:5432]", "--watch.file"), ("a.json", '[{"targets": ["db1:5432"]}]', "--watch.file"),
    ("a.yml", "modules: {}", "--probe.config-file"), ("a.yml", "windows: []", "--maintenance.file"),
    ("a.yml", "cluster.name: x", "--config.file")])
def test_a_file_without_a_flag_gets_the_flag_for_its_content(run: Run, tmp_path: Path, name: str, content: str, flag: str) -> None:
    (tmp_path / name).write_text(content)
    status, _, errors = run("check-config", name)
    assert status == 2 and f"allowed: {flag}={name}" in errors


@pytest.mark.parametrize("flag", ["--config.file", "--probe.config-file", "--maintenance.file"])
def test_a_target_list_in_the_wrong_place_names_its_flag(run: Run, tmp_path: Path, flag: str) -> None:
    (tmp_path / "a.yml").write_text("- targets: [db1:5432]")
    status, _, errors = run("check-config", f"{flag}=a.yml")
    assert status == 2 and "give it to --watch.file" in errors


@pytest.mark.parametrize("flag", ["--config.file=a.yml", "--probe.config-file=a.yml", "--watch.file=a.json"])
def test_a_markdown_fence_is_named(run: Run, tmp_path: Path, flag: str) -> None:
    (tmp_path / flag.split("=")[1]).write_text("```\n[]\n```\n")
    status, _, errors = run("check-config", flag)
    assert status == 2 and ":1:1: the line is a Markdown code fence" in errors


def test_a_switch_with_a_separate_value_says_what_to_write(run: Run) -> None:
    assert "allowed: --web.enable-lifecycle=true" in run("check-config", "--web.enable-lifecycle", "true")[2]
    assert "'--json' takes no separate value" in run("status", "--json", "true")[2]
