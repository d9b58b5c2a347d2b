"""Floods the leader's public page with hey, and times its /metrics meanwhile. nginx serves the same bytes for comparison."""

import argparse
import gzip
import json
import re
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Target
from programs import HOST, Cluster, eventually, fetch, free_addresses, start
from test_public_page import ANY_PORT, public_url, published

SECONDS = 15
CLIENTS = 50


def flood(url, rate, scrape):
    """The responses with status 200 per second, and the milliseconds of the scrapes meanwhile. A rate of 0 has no limit."""
    command = ["hey", "-z", f"{SECONDS}s", "-c", str(CLIENTS), "-q", str(rate / CLIENTS), "-H", "Accept-Encoding: gzip", url]
    with subprocess.Popen(command if url else ["sleep", str(SECONDS)], stdout=subprocess.PIPE, text=True) as clients:
        times = []
        for _ in range(SECONDS * 10):
            if clients.poll() is not None:
                break
            began = time.monotonic()
            scrape()
            times.append(1000 * (time.monotonic() - began))
            time.sleep(0.1)
        return sum(map(int, re.findall(r"\[200\]\s+(\d+)", clients.communicate()[0]))) / SECONDS, times


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--targets", type=int, default=500)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name, ExitStack() as stack:
        directory, target, [peer] = Path(name), Target(stack), free_addresses(1)
        (directory / "targets.json").write_text(json.dumps([
            {"targets": [target.address], "labels": {"member": f"t{at}"} | published(f"t{at}")} for at in range(options.targets)]))
        cluster = Cluster(stack, directory, options.binary, "--watch.file=tcp=targets.json", ANY_PORT)
        cluster.wait_for({f"t{at}": "up" for at in range(options.targets)})
        leader = eventually(cluster.leader)
        url, term = public_url(cluster, leader), cluster.metrics(leader)["quorum_raft_term"]
        (directory / "status.gz").write_bytes(gzip.compress(fetch(f"{url}/status.json").encode()))
        paths = " ".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
        (directory / "nginx.conf").write_text(
            f"daemon off; master_process off; pid nginx.pid; events {{}} "
            f"http {{ access_log off; {paths} server {{ listen {peer}; root .; }} }}")
        start(stack, directory, "nginx", "nginx", "-p", ".", "-c", "nginx.conf", "-e", "stderr")
        print(f"{options.targets} public targets on {HOST}")
        for what, address, rate in [
            ("no requests", None, 0), ("status.json", f"{url}/status.json", 2000), ("a badge", f"{url}/badge/state.svg?title=t1", 2000),
            ("nginx", f"http://{peer}/status.gz", 2000), ("status.json", f"{url}/status.json", 0), ("nginx", f"http://{peer}/status.gz", 0),
        ]:
            served, times = flood(address, rate, lambda: cluster.get("/metrics", leader))
            print(f"{what:12} {served:7.0f} responses/s   /metrics: median {statistics.median(times):.1f} ms, slowest {max(times):.1f} ms")
        if cluster.metrics(leader)["quorum_raft_term"] != term:
            sys.exit("there was an election")
        print("no election")


if __name__ == "__main__":
    main()
