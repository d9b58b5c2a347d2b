"""A message about a line of YAML names an invisible space in that line. In the examples, `~` stands for that space."""

import re
import subprocess

import pytest

from test_typed_mistakes import check_config

SPACES = {"\u00a0": "a no-break space", "\u202f": "the invisible character U+202F", "\u200b": "the invisible character U+200B"}
GROUP = '- targets: ["127.0.0.1:1"]\n'


@pytest.mark.parametrize("space", SPACES)
@pytest.mark.parametrize(("flag", "text", "line"), [
    ("--watch.file", GROUP + "  labels:\n    team:~db\n", 3),
    ("--watch.file", GROUP + "  labels:\n    team: db~\n", 3),
    ("--watch.file", GROUP + "  labels: {team:~db}\n", 2),
    ("--watch.file", GROUP + "  labels:~\n    team: db\n", 2),
    ("--watch.file", "- targets:\n  - 127.0.0.1:1~\n", 2),
    ("--watch.file", '-~targets: ["127.0.0.1:1"]\n', 1),
    ("--config.file", "watch:\n  interval: 10s~\n", 2),
    ("--config.file", "watch:\n  interval:~10s\n", 2),
    ("--probe.config-file", "modules:\n  port:\n    prober:~tcp\n", 3),
    ("--probe.config-file", "modules:\n  port:\n    prober: tcp\n    timeout: 5s~\n", 4),
    ("--maintenance.file", "windows:~[]\n", 1),
    ("--web.config.file", "http_server_config:\n  http2:~false\n", 2),
])
def test_check_config_names_it(binary, tmp_path, flag, text, line, space):
    said = check_config(binary, tmp_path, {"file.yml": text.replace("~", space)}, f"{flag}=file.yml")
    assert f"line {line} has {SPACES[space]}" in said, said


@pytest.mark.parametrize("line", ["settings:\n  watch.interval:~10s", "settings:\n  watch.interval~: 10s", "settings~:"])
def test_init_names_it(binary, tmp_path, line):
    subprocess.run([binary, "init", "127.0.0.1", "--notify=http://127.0.0.1:1/"], cwd=tmp_path, check=True, capture_output=True)
    path = tmp_path / "setup/setup.yml"
    path.write_text(re.sub("(?m)^settings:(\n  .*)*", line.replace("~", "\u00a0"), path.read_text()))
    result = subprocess.run([binary, "init", "--update"], cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode != 0 and "has a no-break space" in result.stderr, result.stderr


def test_one_inside_a_value_is_fine_and_explains_no_other_line(binary, tmp_path):
    text = GROUP + "  labels:\n    module: tcp_connect\n    quorum_title: Shop\u00a0EU\n"
    said = check_config(binary, tmp_path, {"file.yml": text}, "--watch.file=file.yml", "--strict")
    assert "1 target" in said and "space" not in said, said
    said = check_config(binary, tmp_path, {"file.yml": text + "- target: []\n"}, "--watch.file=file.yml")
    assert "file.yml:5:3" in said and "space" not in said, said
