"""Compares three nodes with three etcd members, with the same timeouts, while every sync takes longer.

Usage: bench_slow_disks.py PROGRAM [SECONDS]

strace delays the syncs.
"""

import json
import socket
import sys
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from bench_etcd import Etcd, leader_of
from programs import HOST, Cluster, eventually, fetch, samples
from slow_disks import slow_down


def ours(stack, directory, program, delay, slow, seconds):
    server = stack.enter_context(socket.create_server((HOST, 0), backlog=4096))
    target = "{}:{}".format(*server.getsockname())
    (directory / "targets.json").write_text(json.dumps([{"targets": [target]}]))
    cluster = Cluster(stack, directory, program, "--watch.file=targets.json")
    cluster.wait_for({target: "up"})
    leader = eventually(cluster.leader)

    def term():
        return max(json.loads(cluster.get("/api/v1/status", name))["term"] for name in "abc")
    before = term()
    slow_down(stack, [cluster.running[name] for name in sorted("abc", key=lambda name: name != leader)[:slow]], delay)
    began, views, died, down = time.monotonic(), [], None, None
    while time.monotonic() < began + seconds:
        if died is None and time.monotonic() > began + 5:
            server.close()
            died = time.monotonic()
        scrapes = [samples(text) for text in cluster.views().values()]
        views.append(bool(scrapes))
        if died and down is None and any(series.startswith("quorum_member_up{") and target in series and value == 0
                                         for scrape in scrapes for series, value in scrape.items()):
            down = time.monotonic() - died
        time.sleep(0.1)
    return f"{term() - before} | {sum(views) / len(views):.0%} | " + ("never" if down is None else f"{down:.1f} s")


def etcd(stack, directory, delay, slow, seconds):
    members = Etcd(stack, directory)
    leader = leader_of(members)
    before = int(members.status(leader)["raftTerm"])
    slow_down(stack, [members.running[name] for name in sorted("abc", key=lambda name: name != leader)[:slow]], delay)
    end = time.monotonic() + seconds
    # One write a second, as our rounds are.
    while (now := time.monotonic()) < end:
        with suppress(OSError):
            fetch(f"http://{members.clients[leader]}/v3/kv/put", b'{"key": "YQ==", "value": "YQ=="}')
        time.sleep(max(0, now + 1 - time.monotonic()))
    return max(int(members.status(name)["raftTerm"]) for name in "abc") - before


def main(program, seconds="60"):
    print(f"In {seconds} s:\n")
    print("| each sync takes longer by | on | new terms | scrapes with a view | a dead target is down after | new terms of etcd |")
    print("| --- " * 6 + "|")
    for delay, slow in [(300, 3), (700, 3), (300, 2), (700, 2), (700, 1)]:
        with tempfile.TemporaryDirectory() as directory:
            with ExitStack() as stack:
                own = ours(stack, Path(directory), program, delay, slow, int(seconds))
            with ExitStack() as stack:
                peer = etcd(stack, Path(directory), delay, slow, int(seconds))
        print(f"| {delay} ms | {['the leader', 'the leader and a follower', 'all'][slow - 1]} | {own} | {peer} |", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
