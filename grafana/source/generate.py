"""Writes the JSON of every dashboard. `make dashboard` runs it."""

import argparse
from pathlib import Path

import quorum_cluster
import quorum_targets

DASHBOARDS = {"quorum-cluster.json": quorum_cluster.build, "quorum-targets.json": quorum_targets.build}

if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path)
    directory = parser.parse_args().directory
    for name, build in DASHBOARDS.items():
        (directory / name).write_text(build().text(), encoding="utf-8")
