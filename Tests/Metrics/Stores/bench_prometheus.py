"""What the rules and a scrape cost, and how fast the LAN profile is, beside release 0.5.0. Exits with 1 if a goal is missed.

Results of 0.6.0 on the machine of docs/performance.md, with 10,000 TCP targets and Prometheus 2.42:

- The full rules read 2 samples for each healthy target instead of 3. They take 88 % of the CPU of 0.5.0's, or 83 % with 2,000 targets down.
- The essential rules take 1 % of that CPU, or 11 % with 2,000 targets down.
- A gzip scrape takes 10.3 ms of CPU, which is 46 % of 0.5.0's.
- With the LAN profile, a frozen leader is replaced after 0.27 s, and a killed member is down after 0.37 s.
"""

import argparse
import json
import os
import re
import signal
import socket
import statistics
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from backfill import FLAGS, backfill
from programs import HOST, ROOT, WITHOUT_PROXY, Cluster, Prometheus, eventually, fetch, free_addresses
from sites import accept, fork

# What is measured, the figure of 0.5.0, ours, and the highest ratio of the two that passes.
Figure = tuple[str, float, float, float | None]
Labels = tuple[tuple[str, str], ...]

CLOCKS: set[str] = {"quorum_raft_applied_index", "quorum_round_timestamp_seconds", "quorum_view_cluster_time_seconds", "quorum_alert_due"}


@dataclass
class Replay:
    """A phase for `backfill` that repeats the series of a real scrape, while the cluster's clocks go on."""

    minutes: int
    scrape: dict[str, float]
    after_restart: bool = False

    def samples(self, cluster: str, _since: float) -> dict[Labels, float | Callable[[int], float]]:
        found = {}
        for series, value in self.scrape.items():
            name = series.partition("{")[0]
            labels = dict(re.findall(r'(\w+)="([^"]+)"', series), __name__=name, cluster=cluster, job="quorum", instance="a")
            found[tuple(sorted(labels.items()))] = float if name in CLOCKS else value
        return found


def directory(stack: ExitStack) -> Path:
    return Path(stack.enter_context(tempfile.TemporaryDirectory()))


def cpu_seconds(pid: int) -> float:
    return sum(map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")


def watching(stack: ExitStack, binary: Path, targets: int, down: int = 0) -> Cluster:
    """One node with TCP targets, once it has all verdicts."""
    listener, closed, place = stack.enter_context(socket.create_server((HOST, 0), backlog=4096)), free_addresses(1)[0], directory(stack)
    fork(stack, accept, [listener])
    (place / "targets.json").write_text(json.dumps([
        {"targets": [closed if number < down else f"{HOST}:{listener.getsockname()[1]}"],
         "labels": {"member": f"server-{number:05}.example:5432", "rack": f"r{number // 40}", "team": "db"}} for number in range(targets)]))
    cluster = Cluster(stack, place, binary, "--watch.file=tcp=targets.json", "--watch.interval=20s", "--alert.for=0s", names="a")

    def check() -> None:
        counts = json.loads(cluster.get("/api/v1/status")).get("targets", {}).get("counts", {})
        assert (counts.get("up"), counts.get("down", 0)) == (targets - down, down)

    eventually(check, pause=2)
    return cluster


def evaluate(path: Path, scrape: dict[str, float], down: int, seconds: int) -> tuple[float, int]:
    """The percent of a core of a Prometheus that only evaluates these rules, and the samples that one pass reads."""
    with ExitStack() as stack:
        place = directory(stack)
        prometheus = Prometheus(stack, place, "{}", *FLAGS)
        # The essential rules look back for an hour.
        past = Replay(60, {series: value for series, value in scrape.items() if series.partition("{")[0] in CLOCKS})
        backfill(prometheus, "bench", [past, Replay(2, scrape | {"up": 1})], int(time.time()), beyond=seconds + 240)
        (place / "prometheus.yml").write_text(json.dumps({"rule_files": [str(path.resolve())]}))
        prometheus.process.send_signal(signal.SIGHUP)

        def check() -> None:
            (count,) = prometheus.ask("query", query='count(ALERTS{alertname=~"QuorumServerDown|QuorumWatchdog"}) or vector(0)')
            assert int(count["value"][1]) == down + 1

        def samples(query: str) -> int:
            response = fetch(f"{prometheus.url}/api/v1/query", urllib.parse.urlencode({"query": query, "stats": "all"}).encode())
            return json.loads(response)["data"]["stats"]["samples"]["totalQueryableSamples"]

        eventually(check, pause=2)
        before = cpu_seconds(prometheus.process.pid)
        time.sleep(seconds)
        percent = 100 * (cpu_seconds(prometheus.process.pid) - before) / seconds
        check()
        groups = json.loads(fetch(f"{prometheus.url}/api/v1/rules"))["data"]["groups"]
        return percent, sum(samples(rule["query"]) for group in groups for rule in group["rules"])


def rules(options: argparse.Namespace) -> Iterator[Figure]:
    for down, goal in [(0, 0.1), (options.targets // 5, 0.25)]:
        with ExitStack() as stack:
            scrape = watching(stack, options.binary, options.targets, down).metrics()
        paths = [options.former_rules, ROOT / "rules/quorum.rules.yml", ROOT / "rules/essential.yml"]
        former, full, essential = (evaluate(path, scrape, down, options.seconds) for path in paths)
        if not down:
            yield "samples that the full rules read for each target", former[1] // options.targets, full[1] // options.targets, 2 / 3
        yield f"% of a core for the full rules, {down} targets down", former[0], full[0], None
        yield f"% of a core for the essential rules, {down} targets down", former[0], essential[0], goal


def scrapes(options: argparse.Namespace) -> Iterator[Figure]:
    """The two nodes take turns. What a node uses during the other's turn is its probing, and is subtracted."""
    turns, each = 10, 20
    with ExitStack() as stack:
        nodes = [watching(stack, binary, options.targets) for binary in [options.former, options.binary]]
        assert all(node.get("/metrics").count("\nquorum_target_latency_seconds") > 0.99 * options.targets for node in nodes)
        used, took = [[0.0, 0.0], [0.0, 0.0]], [0.0, 0.0]
        for turn in [0, 1] * turns:
            began, before = time.monotonic(), [cpu_seconds(node.running["a"].pid) for node in nodes]
            for _ in range(each):
                request = urllib.request.Request(f"http://{nodes[turn].web['a']}/metrics", headers={"Accept-Encoding": "gzip"})
                with WITHOUT_PROXY.open(request, timeout=60) as response:
                    response.read()
            took[turn] += time.monotonic() - began
            for at, node in enumerate(nodes):
                used[at][turn] += cpu_seconds(node.running["a"].pid) - before[at]
    former, own = (1000 * (used[at][at] - used[at][1 - at] * took[at] / took[1 - at]) / (turns * each) for at in (0, 1))
    yield "ms of CPU for a gzip scrape", former, own, 0.6


def failure_seconds(binary: Path, freezes_leader: bool) -> float:
    profile = re.search(r"# A LAN profile.*?```yaml\n(.*?)```", (ROOT / "docs/tuning.md").read_text(), re.DOTALL)[1]
    with ExitStack() as stack:
        cluster = Cluster(stack, directory(stack), binary, *("--" + line.replace(": ", "=") for line in profile.splitlines()))
        eventually(cluster.leader)
        # A node that has just started loses nobody.
        time.sleep(4)
        leader = eventually(cluster.leader)
        victim = leader if freezes_leader else min(set("abc") - {leader})

        def check() -> None:
            assert any(freezes_leader or f'quorum_member_up{{member="{victim}"}} 0' in view for view in cluster.views().values())

        cluster.running.pop(victim).send_signal(signal.SIGSTOP if freezes_leader else signal.SIGKILL)
        began = time.monotonic()
        eventually(check, pause=0.01)
        return time.monotonic() - began


def lan(options: argparse.Namespace) -> Iterator[Figure]:
    for title, freezes, goal in [("a frozen leader is replaced", True, 1.25), ("a killed member is down", False, 0.5 / 1.1)]:
        runs = [[failure_seconds(binary, freezes) for binary in [options.former, options.binary]] for _ in range(5)]
        former, own = map(statistics.median, zip(*runs, strict=True))
        yield f"LAN profile: seconds until {title}", former, own, goal


def main() -> int:
    parts = {"rules": rules, "scrapes": scrapes, "lan": lan}
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ["binary", "former", "former_rules"]:
        parser.add_argument(name, type=Path)
    parser.add_argument("--only", nargs="+", choices=parts, default=list(parts))
    parser.add_argument("--targets", type=int, default=10_000)
    parser.add_argument("--seconds", type=int, default=60, help="how long each rule file is measured")
    options, missed = parser.parse_args(), False
    for part in options.only:
        for title, former, own, goal in parts[part](options):
            reached = goal is None or own / former <= goal
            verdict = "" if goal is None else f", goal {goal:.2f}: {'reached' if reached else 'NOT reached'}"
            print(f"{title}: {own:.3g}, with 0.5.0 {former:.3g}; ratio {own / former:.2f}{verdict}", flush=True)
            missed |= not reached
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
