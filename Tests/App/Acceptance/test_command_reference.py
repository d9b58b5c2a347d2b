"""docs/commands.md has the help of every command."""

import re
import subprocess
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from manual import expect_generated, table

Row = tuple[str, str]
# The options of a node have their own page, which the help of `serve` would repeat.
ELSEWHERE = {"serve": "[Options](options.md) lists the flags.\n"}
# An option with the same text in so many commands is described once.
COMMON_FROM = 5
COMMON_INTRODUCTION = "Many commands share these options.\n"
# The head of the page says which commands take these.
IMPLIED = re.compile(r" \[--(admin\.socket|storage\.path|http\.config\.file) <\w+>]")


@dataclass
class Help:
    name: str
    summary: str
    paragraphs: list[str]
    usage: str
    parameters: list[Row]
    children: list[Row]


def rows(section: str) -> list[Row]:
    """A text begins in column 26, on the line of its label if that leaves room."""
    found = re.findall(r"(?m)^  (\S.*?)(?:\n {26}| +(?<=^.{26}))(\S.*)", section)
    assert len(found) == len(re.findall(r"(?m)^  \S", section)), section
    return found


def read_help(binary: Path, *path: str) -> Iterator[Help]:
    """The help of a command, and then that of each command below it."""
    text = subprocess.check_output([binary, "help", *path], env={"COLUMNS": "100000"}, text=True)
    overview, *paragraphs = text.partition("\n\nUSAGE: ")[0].split("\n\n")
    sections = dict(re.findall(r"(?m)^([A-Z]+):\n((?:.+\n?)+)", text))
    children = rows(sections.get("SUBCOMMANDS", ""))
    yield Help(
        " ".join(path), overview.removeprefix("OVERVIEW: "), [one for one in paragraphs if not re.match(r"[A-Z]+\n  --", one)],
        re.search(r"(?m)^USAGE: (.*)", text)[1], rows(sections.get("ARGUMENTS", "") + sections.get("OPTIONS", "")), children)
    for label, _ in children:
        yield from read_help(binary, *path, label.split()[0])


def markdown(text: str) -> str:
    """What the help quotes, flags and variables become code."""
    code = re.compile(r"(?<!\w)'([^']+)'(?!\w)|(--[\w.-]*\w|\bQUORUM_\w+|\w+\+https://\S*\w)")
    return re.sub(r"`[^`]*`|([<*])", lambda found: "\\" + found[1] if found[1] else found[0], code.sub(r"`\1\2`", text))


def parameter_table(parameters: list[Row]) -> str:
    return table(("parameter", "meaning"), [(f"`{label}`", markdown(text)) for label, text in parameters])


def section(command: Help, common: list[Row]) -> str:
    blocks = [f"{'#' * (2 + command.name.count(' '))} {command.name}\n", markdown(command.summary) + "\n"]
    if not command.children:
        blocks.append("".join(f"    {line}\n" for line in usage_lines(IMPLIED.sub("", command.usage))))
    for paragraph in command.paragraphs:
        blocks.append(f"```\n{re.sub(r'(?m)^ +', '', paragraph)}\n```\n" if paragraph.startswith(" ") else markdown(paragraph) + "\n")
    blocks += [f"Without a subcommand, it runs `{command.name} {label.split()[0]}`.\n" for label, _ in command.children if " " in label]
    if own := [row for row in command.parameters if row not in common]:
        blocks.append(parameter_table(own))
    if "[<options>]" in command.usage:
        shared = [f"`{label.split()[0]}`" for label, text in command.parameters if (label, text) in common and "Show " not in text]
        blocks.append(f"It also takes the [common options](#common-options) {', '.join(shared)}.\n")
    return "\n".join(blocks + ([ELSEWHERE[command.name]] if command.name in ELSEWHERE else []))


def usage_lines(usage: str) -> list[str]:
    first, *parts = re.split(r" (?=\[|--)", usage)
    lines = [first]
    for part in parts:
        if len(lines[-1]) + len(part) >= 100:
            lines.append("   ")
        lines[-1] += " " + part
    return lines


def test_the_page_has_the_help_of_every_command(binary: Path) -> None:
    _, *commands = read_help(binary)
    assert {"serve", "members can-stop", "certificates show"} <= {command.name for command in commands}
    counts = Counter(row for command in commands for row in command.parameters if row[0].startswith("-"))
    common = sorted((row for row, count in counts.items() if count >= COMMON_FROM), key=lambda row: row[0].lstrip("-"))
    overview = [(f"[`{one.name}`](#{one.name})", markdown(one.summary)) for one in commands if " " not in one.name]
    expect_generated("docs/commands.md", "commands", "\n".join([
        table(("command", "what it does"), overview), "## Common options\n", COMMON_INTRODUCTION,
        parameter_table(common), *(section(command, common) for command in commands)]))
