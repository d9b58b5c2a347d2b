"""What the record of events costs, against nodes that keep none. Exits with 1 if a goal is missed.

The targets are TCP ports, and Callgrind counts the instructions. Instructions and memory vary by a few percent.
"""

import argparse
import json
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

import records
from programs import HOST, Cluster, eventually
from sites import accept, fork

OFF, ON = "--events.retention=0s", "--events.responses"
INTERVAL = 5


def names(count):
    return [f"server-{number:05}.example" for number in range(count)]


def counts(cluster):
    return json.loads(cluster.get("/api/v1/status")).get("targets", {}).get("counts", {})


def wait_for(cluster, state, count):
    def check():
        assert counts(cluster).get(state) == count

    eventually(check, pause=0.1)


@contextmanager
def watching(options, flag, count, *flags, **settings):
    """A cluster whose targets are up, and the process that they die with."""
    with tempfile.TemporaryDirectory() as directory, ExitStack() as stack:
        with ExitStack() as sockets:
            listeners = [sockets.enter_context(socket.create_server((HOST, 0), backlog=4096)) for _ in range(20)]
            ports, process = [one.getsockname()[1] for one in listeners], fork(stack, accept, listeners)
        Path(directory, "targets.json").write_text(json.dumps(
            [{"targets": [f"{HOST}:{ports[number % 20]}"], "labels": {"member": name}} for number, name in enumerate(names(count))]))
        cluster = Cluster(stack, Path(directory), options.binary, "--watch.file=tcp=targets.json", flag, *flags, **settings)
        wait_for(cluster, "up", count)
        yield cluster, process


def instructions(options):
    def per_probe(flag):
        launcher = ["env", "SWIFT_BACKTRACE=enable=no", "valgrind", "--tool=callgrind", "--fair-sched=yes", "--callgrind-out-file=counts"]
        with watching(options, flag, 500, names="a", launcher=lambda name: launcher) as (cluster, _):
            def control(command):
                subprocess.run(["vgdb", f"--pid={cluster.running['a'].pid}", command], check=True, capture_output=True, timeout=60)
                return time.monotonic()

            time.sleep(3)
            began = control("zero")
            time.sleep(2 * INTERVAL)
            probes = 500 * (control("dump") - began) / INTERVAL
            return int(re.search(r"^totals: (\d+)", (cluster.directory / "counts.1").read_text(), re.M)[1]) / probes

    without, recording = per_probe(OFF), per_probe(ON)
    yield "instructions of a node per healthy probe, among 500", without, recording, 1.03 * without


def outage(options):
    def measure(flag):
        with watching(options, flag, options.targets) as (cluster, process):
            def files():
                return {(path, path.stat().st_mtime_ns) for path in cluster.directory.glob("*/events.sqlite*")}

            def term():
                return json.loads(cluster.get("/api/v1/status"))["term"]

            time.sleep(2)
            before = files()
            # Probes follow the wall clock, so both clusters lose their targets at the same point of a round.
            time.sleep(3 * INTERVAL - time.time() % INTERVAL)
            memory = statistics.mean(int(re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{node.pid}/status").read_text())[1]) / 1024
                                     for node in cluster.running.values())
            written, first, began = len(files() - before), term(), time.monotonic()
            process.kill()
            wait_for(cluster, "down", options.targets)
            seconds = time.monotonic() - began
            time.sleep(3)
            if flag == ON:
                assert "a b c  connection refused" in cluster.succeed("events", "--target", names(options.targets)[-1])
            return written, memory, seconds, term() - first

    written, memory, seconds, elections = zip(measure(OFF), measure(ON), strict=True)
    yield f"files of the record that {options.targets} healthy targets change", *written, 0
    yield "resident MiB of a node", *memory, memory[0] + 5
    # Verdicts come with rounds, and this benchmark polls.
    yield "seconds until all are down", *seconds, seconds[0] + 0.5
    yield "elections meanwhile", *elections, 0


def timeline(options):
    with watching(options, ON, 10, "--watch.interval=1s") as (cluster, _):
        for name in "abc":
            cluster.kill(name)
            records.fill(cluster.directory / name / "events.sqlite", 59, names(options.targets))
        for name in "abc":
            cluster.start(name)
        for name in "abc":
            eventually(lambda name=name: cluster.get("/-/ready", name))
        times = []
        for name in names(options.targets)[-5:]:
            began = time.monotonic()
            found = json.loads(cluster.succeed("events", "--target", name, "--since", "30d", "--json"))
            times.append(time.monotonic() - began)
            assert found["events"][0]["nodes"] and not found["missing"], found["missing"]
        yield f"seconds for one target's {len(found['events'])} events from three full records, worst of 5", None, max(times), 0.5


def main():
    parts = {part.__name__: part for part in (instructions, outage, timeline)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--only", nargs="+", choices=parts, default=list(parts))
    parser.add_argument("--targets", type=int, default=10_000)
    options, passes = parser.parse_args(), True
    print("| | without a record | with it | at most |\n| --- | --- | --- | --- |")
    for part in options.only:
        for what, *figures in parts[part](options):
            is_met = figures[1] <= figures[2]
            cells = ["" if one is None else f"{round(one, 2):g}" for one in figures]
            print("|", " | ".join([what, *cells]), "|" if is_met else "| MISSED", flush=True)
            passes &= is_met
    return passes


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
