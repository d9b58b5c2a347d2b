"""The lines of released.txt that need no running node."""

import re
from collections.abc import Callable, Iterator

from program import Program


def commands(program: Program, path: list[str]) -> Iterator[str]:
    flags, _, subcommands = program.run(*path, "--help").stdout.rpartition("\nOPTIONS:")[2].partition("\nSUBCOMMANDS:")
    for flag in re.findall(r"(?m)^  (?:-\w, )?(--[\w.-]+)", flags):
        if not path or flag not in ("--help", "--version"):
            yield " ".join(["flag", *path, flag])
    for name in re.findall(r"(?m)^  ([a-z][\w-]*)", subcommands):
        yield " ".join(["command", *path, name])
        if len(path) < 3:
            yield from commands(program, [*path, name])


def options(program: Program, released: set[str]) -> Iterator[str]:
    keys = set(re.findall(r"--(?:\[no-\])?(\w+\.[\w.-]*\w)", program.run("serve", "--help").stdout))
    keys |= {line.removeprefix("flag serve --") for line in released if line.startswith("flag serve --")}
    negated = {key for key in keys if key.startswith("no-")}
    yield from (f"flag serve --{key}" for key in negated if program.run("check-config", f"--{key}").returncode == 0)

    def known(errors: Callable[[list[str]], str]) -> list[str]:
        """An error repeats the value of a known option only. One error may hide another, so the rest is tried one by one."""
        together = errors(sorted(keys - negated - {"config.file"}))
        return [key for key in keys - negated if f"bad {key}!" in together or f"bad {key}!" in errors([key])]

    for key in known(lambda some: program.run("check-config", *(f"--{one}={invalid(one)}" for one in some)).stdout):
        yield f"flag serve --{key}"
    for key in known(lambda some: program.run("check-config", **{variable(one): invalid(one) for one in some}).stdout):
        yield f"variable {variable(key)}"
    for key in known(lambda some: check_file(program, "--config.file", *some)):
        yield f"key {key}"


def web_keys(program: Program, released: set[str]) -> Iterator[str]:
    """Errors do not repeat secrets, so a key counts as known when its error differs from that of an unknown key."""
    unknown = check_file(program, "--web.config.file", "zzzz").partition("zzzz")[2].split(";")[0].strip()
    for line in released:
        if line.startswith("web-key ") and unknown not in check_file(program, "--web.config.file", line.split()[1]):
            yield line


def exit_codes(program: Program) -> Iterator[str]:
    for command in (
        "--version", "check-config", "check-config --log.level=loud", "serve --no-such-flag", "no-such-command", "members remove",
        "status --storage.path=absent", "watch apply absent.yml --storage.path=absent",
    ):
        yield f"exit {program.run(*command.split()).returncode} {command}"


def check_file(program: Program, flag: str, *keys: str) -> str:
    (program.directory / "file.yml").write_text("".join(f"{key}: {invalid(key)}\n" for key in keys))
    return program.run("check-config", f"{flag}=file.yml").stdout


def invalid(key: str) -> str:
    """A value that no option accepts."""
    return f"bad {key}" + "!" * 2000


def variable(key: str) -> str:
    return "QUORUM_" + re.sub(r"\W", "_", key).upper()
