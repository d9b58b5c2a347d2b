"""Counts a node's instructions for each probe of a name with one address, beside an earlier release. Exits with 1 above 2 % more."""

import json
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from network import Network
from programs import Cluster

TARGETS, INTERVAL, ROUNDS = 500, 5, 12
CALLGRIND = ["SWIFT_BACKTRACE=enable=no", "valgrind", "--tool=callgrind", "--fair-sched=yes", "--callgrind-out-file=counts",
             "--compress-strings=no"]


def accept(server):
    with suppress(OSError):
        for _ in range(1000 * TARGETS):
            server.accept()[0].close()


def per_probe(binary):
    """Of TCP targets, because their probes are the cheapest. All threads of the node count."""
    with ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        network, names = Network(stack, directory), [f"s{number}.test" for number in range(TARGETS)]
        (directory / "hosts").write_text("".join(f"127.0.0.1 {name}\n" for name in names))
        (directory / "t.json").write_text(json.dumps([{"targets": [f"{name}:5432" for name in names]}]))
        threading.Thread(target=accept, args=[stack.enter_context(socket.create_server(("127.0.0.1", 5432)))], daemon=True).start()
        node = Cluster(stack, directory, binary, "--watch.file=t.json", names="a", launcher=lambda _: [*network.launcher, *CALLGRIND])
        node.wait_for({f"{name}:5432": "up" for name in names})

        def control(command):
            subprocess.run(["vgdb", f"--pid={node.running['a'].pid}", command], check=True, capture_output=True, timeout=60)
        time.sleep(2 * INTERVAL)
        control("zero")
        time.sleep(ROUNDS * INTERVAL)
        control("dump")
        counts = (directory / "counts.1").read_text()
        probes = sum(map(int, re.findall(r"^cfn=\S*ProberV5ended\S*tF\ncalls=(\d+)", counts, re.M)))
        assert abs(probes / TARGETS - ROUNDS) < 0.5, f"the node has not kept its interval: {probes} probes"
        return int(re.search(r"^totals: (\d+)", counts, re.M)[1]) / probes


if __name__ == "__main__":
    own, former = map(per_probe, sys.argv[1:])
    print(f"instructions for each probe: {own:,.0f}, formerly {former:,.0f}; ratio {own / former:.3f}, goal 1.02")
    sys.exit(own > 1.02 * former)
