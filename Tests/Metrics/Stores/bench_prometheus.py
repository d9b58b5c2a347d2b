"""What the rules and a scrape cost, and how fast the LAN profile is, beside a former release. Exits with 1 if a goal is missed.

The part `details` compares the program with itself: "formerly" is then without --watch.detail-metrics.
The rules' figures are those of the whole Prometheus. With healthy targets, most of that is its own upkeep.
A pass is one interval of the group with QuorumServerDown, and includes its share of the slower groups.
"""

# What the rules cost:
# - The rules read no samples for a healthy target. A mass outage costs most, because Prometheus writes the labels and annotations of every
#   alert at each evaluation. Outages are evaluated every 15 s, and each alert takes about 1 ms of CPU in Prometheus 2.42.
#   `make bench-prometheus` measures that on your machine.
# - Plan for at most 5,000 alerts at once, which leaves room for a CPU half as fast as the measured one. With more alerts, notifications can
#   come late, so let the cluster post them.

import argparse
import functools
import json
import re
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from backfill import FLAGS, backfill
from programs import HOST, ROOT, WITHOUT_PROXY, Cluster, Prometheus, cpu_seconds, eventually, fetch, free_addresses, start_nginx
from sites import accept, fork

# What is measured, the former figure, ours, and the highest ratio of the two that passes.
Figure = tuple[str, float, float, float | None]
Labels = tuple[tuple[str, str], ...]

CLOCKS: set[str] = {"quorum_raft_applied_index", "quorum_round_timestamp_seconds", "quorum_view_cluster_time_seconds", "quorum_alert_due"}
LOOKED_BACK: set[str] = CLOCKS | {"quorum_view_term", "quorum_build_info", "quorum_cluster_info"}
GOAL: float = 1.1


@dataclass
class Cost:
    percent: float
    pass_cpu: float
    samples: int


@dataclass
class Reading:
    seconds: float
    cpu_seconds: float
    passes: int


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


def watching(stack: ExitStack, binary: Path, targets: int, down: int = 0) -> Cluster:
    """One node with TCP targets, once it has all verdicts."""
    return with_verdicts(tcp_node(stack, binary, targets, down=down), targets, down)


def tcp_node(stack: ExitStack, binary: Path, targets: int, *flags: str, down: int = 0, labels: int = 2) -> Cluster:
    listener, closed, place = stack.enter_context(socket.create_server((HOST, 0), backlog=4096)), free_addresses(1)[0], directory(stack)
    fork(stack, accept, [listener])
    (place / "targets.json").write_text(json.dumps([
        {"targets": [closed if number < down else f"{HOST}:{listener.getsockname()[1]}"],
         "labels": {"member": f"server-{number:05}.example:5432", "rack": f"r{number // 40}", "team": "db",
                    **{f"label{other}": f"value-{number % (7 * other)}" for other in range(2, labels)}}} for number in range(targets)]))
    return Cluster(stack, place, binary, "--watch.file=tcp=targets.json", "--watch.interval=20s", "--alert.for=0s", *flags, names="a")


def https_node(stack: ExitStack, binary: Path, targets: int, *flags: str) -> Cluster:
    place, (address,) = directory(stack), free_addresses(1)
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "365", "-subj", "/CN=web",
         "-addext", f"subjectAltName=IP:{HOST}", "-keyout", "web.key", "-out", "web.pem"], cwd=place, check=True, capture_output=True)
    # On a busy machine, handshakes pile up, and nginx would close those beyond its limit.
    server = f"listen {address} ssl backlog=4096; ssl_certificate web.pem; ssl_certificate_key web.key; return 200 ok;"
    start_nginx(stack, place, [server], connections=targets + 100)
    (place / "targets.json").write_text(json.dumps([
        {"targets": [f"https://{address}/{number}"], "labels": {"member": f"https://site-{number:05}.example/", "team": "web"}}
        for number in range(targets)]))
    return Cluster(stack, place, binary, "--watch.file=targets.json", "--watch.interval=50s", *flags, names="a",
                   launcher=lambda _: ["env", "SSL_CERT_FILE=web.pem"])


def with_verdicts(cluster: Cluster, targets: int, down: int = 0) -> Cluster:
    def check() -> None:
        counts = json.loads(cluster.get("/api/v1/status")).get("targets", {}).get("counts", {})
        assert (counts.get("up"), counts.get("down", 0)) == (targets - down, down)

    eventually(check, pause=2)
    return cluster


def evaluate(paths: list[Path], seen: list[dict[str, float]], down: int, seconds: int) -> list[Cost]:
    """What each file costs in a Prometheus that only evaluates it on the series of its scrape."""
    def check(prometheus: Prometheus) -> None:
        (count,) = prometheus.ask("query", query='count(ALERTS{alertname=~"QuorumServerDown|QuorumWatchdog"}) or vector(0)')
        assert int(count["value"][1]) == down + 1

    def samples(prometheus: Prometheus) -> int:
        groups = json.loads(fetch(f"{prometheus.url}/api/v1/rules?exclude_alerts=true"))["data"]["groups"]
        asked = (urllib.parse.urlencode({"query": rule["query"], "stats": "all"}).encode() for group in groups for rule in group["rules"])
        responses = (json.loads(fetch(f"{prometheus.url}/api/v1/query", query)) for query in asked)
        return sum(response["data"]["stats"]["samples"]["totalQueryableSamples"] for response in responses)

    with ExitStack() as stack:
        places = [directory(stack) for _ in paths]
        servers = [Prometheus(stack, place, "{}", *FLAGS) for place in places]
        for prometheus, scrape in zip(servers, seen, strict=True):
            # The rules look back for an hour.
            past = Replay(60, {series: value for series, value in scrape.items() if series.partition("{")[0] in LOOKED_BACK})
            backfill(prometheus, "bench", [past, Replay(2, scrape | {"up": 1})], int(time.time()), beyond=seconds + 480)
        for prometheus, place, path in zip(servers, places, paths, strict=True):
            (place / "prometheus.yml").write_text(json.dumps({"rule_files": [str(path.resolve())]}))
            prometheus.process.send_signal(signal.SIGHUP)
        for prometheus in servers:
            eventually(functools.partial(check, prometheus), pause=2)
        with ThreadPoolExecutor(len(servers)) as pool:
            used = list(pool.map(functools.partial(use_of, seconds=seconds), servers))
        for prometheus in servers:
            check(prometheus)
        return [Cost(100 * use.cpu_seconds / use.seconds, 1000 * use.cpu_seconds / use.passes, samples(one))
                for one, use in zip(servers, used, strict=True)]


def use_of(prometheus: Prometheus, seconds: int) -> Reading:
    # Go collects garbage at least every two minutes, which costs more than idle rules do. So all servers begin right after a collection.
    fetch(f"{prometheus.url}/debug/pprof/heap?gc=1&debug=1")
    first = reading(prometheus)
    time.sleep(seconds)
    last = reading(prometheus)
    return Reading(last.seconds - first.seconds, last.cpu_seconds - first.cpu_seconds, last.passes - first.passes)


def reading(prometheus: Prometheus) -> Reading:
    """A Prometheus that skips passes has no whole number of them in a given time. So it is read when its next pass begins."""
    begun, skipped = passes(prometheus)

    def next_pass() -> int:
        now, _ = passes(prometheus)
        assert now > begun
        return now

    count = eventually(next_pass, pause=0.2) if skipped else begun
    return Reading(time.monotonic(), cpu_seconds(prometheus.process.pid), count)


def passes(prometheus: Prometheus) -> tuple[int, int]:
    """How often the group with QuorumServerDown has begun, and how often it was skipped for lack of CPU."""
    text = fetch(f"{prometheus.url}/metrics")
    due, skipped = (
        int(re.findall(rf'(?m)^prometheus_rule_group_iterations{kind}_total.*;quorum-targets"}} (\d+)', text)[0])
        for kind in ["", "_missed"])
    return due - skipped, skipped


def rules(options: argparse.Namespace) -> Iterator[Figure]:
    """Both releases are measured at the same time, so that other work on the machine slows both alike."""
    for down in [0, options.targets // 5]:
        with ExitStack() as stack:
            seen = [watching(stack, binary, options.targets, down).metrics() for binary in [options.former, options.binary]]
        former, own = evaluate([options.former_rules / "quorum.rules.yml", ROOT / "rules/quorum.rules.yml"], seen, down, options.seconds)
        yield f"samples that the rules read, {down} targets down", former.samples, own.samples, None
        yield f"% of a core for the rules, {down} targets down", former.percent, own.percent, GOAL
        yield f"ms of CPU for a pass of the rules, {down} targets down", former.pass_cpu, own.pass_cpu, None


def scrapes(options: argparse.Namespace) -> Iterator[Figure]:
    for down in [0, options.targets // 5]:
        with ExitStack() as stack:
            nodes = [watching(stack, binary, options.targets, down) for binary in [options.former, options.binary]]
            assert all(node.get("/metrics").count("\nquorum_target_latency_seconds") > 0.99 * (options.targets - down) for node in nodes)
            yield f"ms of CPU for a gzip scrape, {down} targets down", *scrape_milliseconds(nodes), GOAL


def details(options: argparse.Namespace) -> Iterator[Figure]:
    """Only TCP targets have goals: three times the CPU time, and 10 MiB more."""
    for kind, start in {"TCP": tcp_node, "ten-label TCP": functools.partial(tcp_node, labels=10), "HTTPS": https_node}.items():
        with ExitStack() as stack:
            nodes = [start(stack, options.binary, options.targets, f"--watch.detail-metrics={is_on}") for is_on in ["false", "true"]]
            for node in nodes:
                with_verdicts(node, options.targets)
            title, has_goals = f"detail metrics of {options.targets} {kind} targets", kind == "TCP"
            yield f"{title}: ms of CPU for a gzip scrape", *scrape_milliseconds(nodes), 3 if has_goals else None
            sizes = (len(compressed_scrape(node)) / 1024 for node in nodes)
            yield f"{title}: KiB of a gzip scrape", *sizes, None
            without, own = (resident_mebibytes(node.running["a"].pid) for node in nodes)
            yield f"{title}: MiB of memory after those scrapes", without, own, 1 + 10 / without if has_goals else None
            assert [node.get("/metrics").count("\nquorum_target_results_total") for node in nodes] == [0, 2 * options.targets]


def compressed_scrape(node: Cluster) -> bytes:
    with WITHOUT_PROXY.open(urllib.request.Request(f"http://{node.web['a']}/metrics", headers={"Accept-Encoding": "gzip"})) as response:
        return response.read()


def resident_mebibytes(pid: int) -> float:
    return int(re.search(r"VmRSS:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) / 1024


def scrape_milliseconds(nodes: list[Cluster]) -> tuple[float, float]:
    """The two nodes take turns. What a node uses during the other's turn is its probing, and is subtracted."""
    turns, each = 10, 20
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
    return former, own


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
    for title, freezes in [("a frozen leader is replaced", True), ("a killed member is down", False)]:
        runs = [[failure_seconds(binary, freezes) for binary in [options.former, options.binary]] for _ in range(5)]
        former, own = map(statistics.median, zip(*runs, strict=True))
        yield f"LAN profile: seconds until {title}", former, own, 1.25


def main() -> int:
    parts = {"rules": rules, "scrapes": scrapes, "details": details, "lan": lan}
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ["binary", "former", "former_rules"]:
        parser.add_argument(name, type=Path)
    parser.add_argument("--only", nargs="+", choices=parts, default=list(parts))
    parser.add_argument("--targets", type=int, default=10_000)
    parser.add_argument("--seconds", type=int, default=180, help="how long each rule file is measured; a multiple of 60")
    options, missed = parser.parse_args(), False
    for part in options.only:
        for title, former, own, goal in parts[part](options):
            reached = goal is None or own / former <= goal
            verdict = "" if goal is None else f", goal {goal:.2f}: {'reached' if reached else 'NOT reached'}"
            print(f"{title}: {own:.3g}, formerly {former:.3g}; ratio {own / former:.2f}{verdict}", flush=True)
            missed |= not reached
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
