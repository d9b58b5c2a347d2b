"""The generated completions, in the real shells."""

import os
import re
import subprocess
from pathlib import Path

import pytest

# What is typed before the tab key, and the last word afterwards.
CASES: dict[str, str] = {
    "mem": "members", "members prom": "promote", "members --js": "--json", "members --json prom": "prom", "help watch dro": "drop-source",
    "maintenance on a --rea": "--reason", "maintenance off --rea": "--rea", "demo-": "demo-",
    "serve --log.level=info --cluster.mem": "--cluster.member", "check-config --no-cluster.allow-p": "--no-cluster.allow-plaintext",
    "serve --config.file tar": "targets.yml", "serve --config.file=tar": "--config.file=targets.yml",
    "watch apply a b --dry": "--dry-run", "watch apply --dry-run tar": "targets.yml", "status --storage.path sto": "store",
    "members remove tar": "tar", "watch apply --timeout tar": "tar",
}
HANG_LIMIT_SECONDS: int = 120


def press_tab(shell: list[str], setup: str, directory: Path) -> list[str]:
    """Types each case into a terminal. A function in the program's place records the completed word."""
    lines = [setup, 'quorum-exporter() { echo "${@: -1}" >>completed; }', *(f"quorum-exporter {case}\t" for case in CASES), "exit\n"]
    terminal, device = os.openpty()
    with open(terminal, "wb", buffering=0) as keyboard, open(device, "rb") as stdin:
        keyboard.write("\n".join(lines).encode())
        subprocess.run(shell, stdin=stdin, capture_output=True, cwd=directory, env=environment(directory), start_new_session=True,
                       check=True, timeout=HANG_LIMIT_SECONDS)
    return (directory / "completed").read_text().splitlines()


def ask_fish(directory: Path) -> list[str]:
    script = "source _quorum-exporter; for line in $argv; echo (complete -C \"quorum-exporter $line\" | string split -f1 \\t); end"
    result = subprocess.run(["fish", "--no-config", "-c", script, *CASES], cwd=directory, env=environment(directory), capture_output=True,
                            text=True, check=True, timeout=HANG_LIMIT_SECONDS)
    assert not result.stderr
    # Fish also lists fuzzy matches.
    return [" ".join(word for word in line.split() if word.startswith(typed)) or typed
            for typed, line in zip((case.split()[-1] for case in CASES), result.stdout.splitlines(), strict=True)]


def environment(directory: Path) -> dict[str, str]:
    return {"PATH": os.environ["PATH"], "HOME": str(directory), "TERM": "vt100"}


def output(*command: str | Path) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True, timeout=HANG_LIMIT_SECONDS).stdout


@pytest.mark.parametrize(("shell", "setup"), [
    ("bash --norc -i", "source ./_quorum-exporter"),
    ("zsh -fi", "fpath=($PWD $fpath); autoload compinit; compinit -uD"),
    ("zsh -fi", "autoload compinit; compinit -uD; source ./_quorum-exporter"),
    ("fish", ""),
])
def test_the_tab_key_completes_commands_options_and_paths(binary: Path, tmp_path: Path, shell: str, setup: str) -> None:
    (tmp_path / "_quorum-exporter").write_text(output(binary, "--generate-completion-script", shell.split()[0]))
    (tmp_path / "store").mkdir()
    for name in ["targets.yml", "stop.txt"]:
        (tmp_path / name).touch()
    words = ask_fish(tmp_path) if shell == "fish" else press_tab(shell.split(), setup, tmp_path)
    assert {case: word.rstrip("=/") for case, word in zip(CASES, words, strict=True)} == CASES


def test_every_flag_of_a_node_is_offered(binary: Path) -> None:
    flags = set(re.findall(r"(?m)^  --(?:\[no-\])?(\w+\.\S+)", output(binary, "serve", "--help")))
    assert "cluster.member" in flags
    script = output(binary, "--generate-completion-script=fish")
    for command in ["serve", "check-config"]:
        assert flags <= set(re.findall(rf""" {command}"' -l (\S+)""", script))
