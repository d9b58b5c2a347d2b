"""Measures the longest step of Raft's loop, and the elections, while 20,000 targets with 18 labels replace 20,000 others."""

import json
import re
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from preload import preloaded
from programs import Cluster, eventually

COUNT, LABELS, RUNS = 20_000, 18, 6


def write(path, run):
    """Nothing listens at the addresses, so all targets also go down together. Each third run changes only the labels."""
    groups = [{"targets": [f"127.{10 + run - (run % 3 == 2)}.{number // 250}.{number % 250 + 1}:9"],
               "labels": {f"label_{label}": f"v{run}-{label}-{number}" for label in range(LABELS)}} for number in range(COUNT)]
    path.write_text(json.dumps(groups))


def status(cluster, name):
    return json.loads(cluster.get("/api/v1/status", name))


def all_down(cluster):
    assert all(status(cluster, name)["targets"]["counts"]["down"] == COUNT for name in "abc")


def replace(cluster, run):
    write(cluster.directory / "list.json", run)
    leader = eventually(cluster.leader)
    asked = leader if run % 2 else "abc".replace(leader, "")[0]
    term, logged, began = status(cluster, leader)["term"], {name: len(cluster.log(name)) for name in "abc"}, time.monotonic()
    result = cluster.run("watch", "apply", "list.json", name=asked)
    took = time.monotonic() - began
    time.sleep(3)
    eventually(lambda: all_down(cluster), pause=2)
    steps = {name: max(map(int, re.findall(r"loop step: (\d+)", cluster.log(name)[logged[name]:])), default=0) for name in "abc"}
    return (f"| {'labels' if run % 3 == 2 else 'all'} | {'the leader' if asked == leader else 'a follower'} "
            f"| {result.returncode} after {took:.1f} s | {steps.pop(leader)} ms "
            f"| {max(steps.values())} ms | {max(status(cluster, name)['term'] for name in 'abc') - term} |")


def main():
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        launcher = preloaded(Path(__file__).with_name("loop_steps.c"), Path(folder))
        cluster = Cluster(stack, Path(folder), sys.argv[1], launcher=lambda name: launcher)
        replace(cluster, 0)
        print("| changed | asked at | exit status | longest step of the leader | of a follower | new terms |\n" + "| --- " * 6 + "|")
        for run in range(1, RUNS + 1):
            print(replace(cluster, run), flush=True)


if __name__ == "__main__":
    main()
