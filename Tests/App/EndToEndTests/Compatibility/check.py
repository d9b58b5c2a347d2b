#!/usr/bin/env python3
"""Fails when the program or its rules lack a line of released.txt."""

import argparse
import re
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "Support/Python"))

import command_line  # noqa: E402
from cluster import Cluster  # noqa: E402
from program import Program  # noqa: E402


def rule_names(directory: Path) -> set[str]:
    return {f"alert {name}" for name in re.findall(r"(?m)^ *- alert: (\w+)", (directory / "quorum.rules.yml").read_text())}


def is_shown(line: str, manual: str) -> bool:
    """The manual shows the documents' keys through the doc comments that it links to, and the admin routes through their files."""
    kind, *words = line.split()
    if kind in ("json", "exit", "admin-route"):
        return True
    if kind.endswith("route"):
        return words[1] in manual or f"…/{words[1].rpartition('/')[2]}" in manual
    names = {"command": " ".join(words), "metric": words[0], "label": words[0], "web-key": words[0].rpartition(".")[2]}
    return names.get(kind, words[-1]) in manual


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("rules", type=Path, help="the directory of the rule files")
    parser.add_argument("--new", action="store_true", help="also print what is not in the list yet")
    arguments = parser.parse_args()
    lines = Path(__file__).with_name("released.txt").read_text().splitlines()
    released = {line for line in lines if line and not line.startswith("#")}
    seen = rule_names(arguments.rules)
    with tempfile.TemporaryDirectory() as directory:
        program = Program(arguments.program.resolve(), Path(directory))
        try:
            seen.update(command_line.commands(program, []))
            seen.update(command_line.options(program, released))
            seen.update(command_line.web_keys(program, released))
            seen.update(command_line.exit_codes(program))
            seen.update(Cluster(program).exercise(released))
        finally:
            program.kill_all()
    manual = "".join(page.read_text() for page in (Path(__file__).resolve().parents[4] / "docs").glob("*.md"))
    if arguments.new:
        print("\n".join(sorted(line for line in seen - released if is_shown(line, manual))))
    for line in sorted(released - seen):
        print(f"released, and now missing: {line}", file=sys.stderr)
    return 0 if released <= seen else 1


if __name__ == "__main__":
    sys.exit(main())
