"""Small C libraries that stand between a program and the C library."""

import subprocess


def preloaded(source, directory):
    """Compiles `source` into `directory`, and returns the words that start a command with it."""
    library = directory / f"{source.stem}.so"
    subprocess.run(["clang", "-shared", "-fPIC", "-O", "-o", library, source], check=True)
    return ["env", f"LD_PRELOAD={library}"]
