"""Small C libraries that stand between a program and the C library."""

import json
import subprocess
from pathlib import Path


def preloaded(source, directory):
    """Compiles `source` into `directory`, and returns the words that start a command with it."""
    library = directory / f"{source.stem}.so"
    if not library.exists():
        # Swift's own clang need not be on the PATH.
        resources = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))["paths"]["runtimeResourcePath"]
        subprocess.run([Path(resources).parents[1] / "bin/clang", "-shared", "-fPIC", "-O", "-o", library, source], check=True)
    return ["env", f"LD_PRELOAD={library}"]


def shifting_clocks(directory):
    """A launcher for a `Cluster` in `directory`, whose nodes' wall clocks `set_clocks` can move."""
    words = preloaded(Path(__file__).with_name("shifted_clock.c"), directory)
    return lambda name: [*words, f"CLOCK_FILE={name}.clock"]


def shifted_clock(directory, seconds):
    """The words that start a command in `directory` with a wall clock that is so many seconds ahead."""
    set_clocks(directory, ["shifted"], seconds)
    return shifting_clocks(directory)("shifted")


def set_clocks(directory, names, seconds):
    """Puts these nodes' clocks so many seconds ahead of the true time."""
    for name in names:
        (directory / "next.clock").write_text(str(round(seconds)))
        (directory / "next.clock").rename(directory / f"{name}.clock")
