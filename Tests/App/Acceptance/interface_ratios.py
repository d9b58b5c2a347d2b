"""Compares the costs of a long list with those of a peer in the same run, for bench_interfaces.py.

The peer is another program, or this one in an easier situation. Each function yields rows: the use, its figure, the peer, the peer's
figure, and the highest ratio that meets the goal.
"""

import json
import re
import resource
import socket
import statistics
import subprocess
import tempfile
import time
import urllib.parse
from contextlib import ExitStack, contextmanager
from pathlib import Path

from loaded_node import ALL, LoadedNode, make_list
from programs import Prometheus, cpu_seconds, eventually, fetch, free_addresses


def command_cpu(directory, *command):
    """In milliseconds."""
    def spent():
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime
    before = spent()
    subprocess.run(command, cwd=directory, check=True, stdout=subprocess.DEVNULL)
    return 1000 * (spent() - before)


def node_command_cpu(node, line):
    return node.median(lambda: command_cpu(node.directory, node.cluster.command[0], *line.split(), "--admin.socket", "a.socket"))


def blackbox_job(path, exporter):
    """Prometheus's configuration for a list of URLs."""
    relabelling = [{"source_labels": ["__address__"], "target_label": "__param_target"},
                   {"target_label": "__address__", "replacement": exporter}]
    return json.dumps({"scrape_configs": [
        {"job_name": "probes", "scrape_interval": "1d", "file_sd_configs": [{"files": [str(path)]}], "relabel_configs": relabelling}]})


def check_config(directory, options):
    groups = make_list(max(options.targets), ["127.0.0.1:9"], options.seed)
    with_queries = [group | {"targets": [group["targets"][0] + "?page=3&lang=en"]} for group in groups]
    yaml = "".join(f"- targets: {json.dumps(group['targets'])}\n  labels:\n"
                   + "".join(f"    {name}: {json.dumps(value)}\n" for name, value in group["labels"].items()) for group in groups)
    for kind, name, text in [("JSON", "list.json", json.dumps(groups)), ("YAML", "list.yml", yaml),
                             ("JSON with queries", "queries.json", json.dumps(with_queries))]:
        (directory / name).write_text(text)
        (directory / "prometheus.yml").write_text(blackbox_job(name, "127.0.0.1:9"))
        own, peer = (statistics.median(command_cpu(directory, *command) for _ in range(options.runs)) for command in [
            [Path(options.binary).resolve(), "check-config", f"--watch.file={name}", "--storage.path=unused"],
            ["promtool", "check", "config", "prometheus.yml"]])
        yield f"`check-config`, {kind}, ms of CPU", own, "`promtool check config`", peer, 0.5


def memory(node):
    def resident():
        time.sleep(30)
        return int(re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{node.cluster.running['a'].pid}/status").read_text())[1]) / 1024
    before = resident()
    node.fetch(f"/api/v1/targets?{ALL}")
    node.apply_one_change()
    yield "MiB, 30 s after a listing and an edit", resident(), "before", before, 1.3


def clients(node):
    def after_others():
        host, port = node.cluster.web["a"].split(":")
        with ExitStack() as stack:
            for _ in range(30):
                client = stack.enter_context(socket.create_connection((host, int(port))))
                client.sendall(f"GET /api/v1/targets?{ALL} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
            time.sleep(0.05)
        return node.fetch(f"/api/v1/targets?{ALL}")
    alone = node.median(lambda: node.fetch(f"/api/v1/targets?{ALL}"))
    yield "a listing after 30 clients have left, ms", node.median(after_others), "alone", alone, 3


def listing(node):
    (node.directory / "targets.json").write_text(node.cluster.get(f"/api/v1/targets?{ALL}"))
    peer = node.median(lambda: command_cpu(node.directory, "jq", "-S", ".", "targets.json"))
    yield "`watch list --json`, ms of the command's CPU", node_command_cpu(node, "watch list --json --limit 20000"), "`jq -S`", peer, 0.5


def export(node):
    peer = node.median(lambda: command_cpu(node.directory, "jq", ".", "list.json"))
    yield "`watch export`, ms of the command's CPU", node_command_cpu(node, "watch export"), "`jq`", peer, 2.5


def targets(node):
    def cost(pid, url):
        """Milliseconds of CPU for each MB, without what the server spends meanwhile on its other work."""
        def measure(work):
            began, before = time.monotonic(), cpu_seconds(pid)
            result = work()
            return result, cpu_seconds(pid) - before, time.monotonic() - began
        _, idle, idle_seconds = measure(lambda: time.sleep(5))
        size, spent, seconds = measure(lambda: sum(len(fetch(url)) for _ in range(3 * node.runs)))
        return 1e9 * (spent - idle * seconds / idle_seconds) / size

    own = cost(node.cluster.running["a"].pid, f"http://{node.cluster.web['a']}/api/v1/targets?{ALL}")
    # Prometheus should only list the targets. So nothing listens at the exporter's address, and no label shortens the job's interval.
    daily = node.directory / "daily.json"
    daily.write_text(json.dumps([group | {"labels": group["labels"] | {"__scrape_interval__": "1d"}} for group in node.groups]))
    with ExitStack() as stack:
        (node.directory / "prometheus").mkdir()
        prometheus = Prometheus(stack, node.directory / "prometheus", blackbox_job(daily, free_addresses(1)[0]))

        def has_all():
            assert len(json.loads(fetch(f"{prometheus.url}/api/v1/targets"))["data"]["activeTargets"]) == node.count
        eventually(has_all, pause=3)
        peer = cost(prometheus.process.pid, f"{prometheus.url}/api/v1/targets")
    yield "`/api/v1/targets`, ms of CPU for each MB", own, "Prometheus's", peer, 0.5


def restart(node):
    def cost():
        node.restart()
        return 1000 * cpu_seconds(node.cluster.running["a"].pid)
    before = node.median(cost)
    for _ in range(30):
        node.apply_one_change()
    yield "a restart after 30 edits, ms of CPU", node.median(cost), "before them", before, 2


def silence(node):
    parents = [group["labels"]["member"] for group in node.groups if "/weak/" in group["targets"][0] and "quorum_public" in group["labels"]]
    url = node.alertmanager.url
    name = parents[0]

    def own():
        spent = node.run(f"alerts silence {name} --for 1h --reason r")
        node.run(f"alerts unsilence {name}")
        return spent

    def peer():
        amtool = ["amtool", f"--alertmanager.url={url}", "silence"]
        began = time.monotonic()
        assert json.loads(fetch(f"{url}/api/v2/alerts?" + urllib.parse.urlencode({"filter": f'member="{name}"'})))
        made = subprocess.check_output([*amtool, "add", "--author=a", "--comment=r", f'member="{name}"'], text=True)
        spent = time.monotonic() - began
        subprocess.run([*amtool, "expire", made.strip()], check=True)
        return 1000 * spent
    yield "`alerts silence` for one target, ms", node.median(own), "amtool and a filtered list of alerts", node.median(peer), 3


def outlets(node):
    def maintenance():
        # Rounds are at least 100 ms apart, so a command right after another one would only measure that.
        time.sleep(0.3)
        spent = node.run("maintenance on host-7 --for 1h --reason r")
        node.run("maintenance off host-7")
        return spent
    fresh, cached = node.scrapes()
    yield "a gzip scrape after a round, ms", fresh, "a cached one", cached, 3
    whole = node.median(lambda: node.fetch("/api/v1/status") + node.fetch("/api/v1/targets?label=zone:zone-1"))
    peer = "the whole status and a page of targets"
    yield "one team's status, ms", node.median(lambda: node.fetch("/api/v1/status?label=zone:zone-1")), peer, whole, 3
    yield "one target's maintenance, ms", node.median(maintenance), peer, whole, 3


def entries(options):
    with running(min(options.targets), options, names="abc") as node:
        short = node.entry()
    peer = f"calm, with {min(options.targets):,} targets"
    with running(max(options.targets), options, names="abc") as node:
        yield "a calm entry on the leader of three, ms of CPU", node.entry(), peer, short, 1.5
        node.begin_outage()
        yield "the same with a third down", node.entry(), peer, short, 3


# Memory comes first, because each other row would leave some behind.
WHILE_UP = {"memory": memory, "clients": clients, "list": listing, "export": export, "targets": targets, "restart": restart}
WHILE_DOWN = {"silence": silence, "outlets": outlets}
ROWS = ["check-config", *WHILE_UP, *WHILE_DOWN, "entries"]


@contextmanager
def running(count, options, names="a"):
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        node = LoadedNode(stack, Path(folder), options.binary, count, options, names)
        node.wait_for(down=0)
        yield node


def measure(chosen, options):
    if "check-config" in chosen:
        with tempfile.TemporaryDirectory() as folder:
            yield from check_config(Path(folder), options)
    for rows in [WHILE_UP, WHILE_DOWN]:
        if chosen.isdisjoint(rows):
            continue
        with running(max(options.targets), options) as node:
            if rows is WHILE_DOWN:
                node.begin_outage()
            for name, row in rows.items():
                if name in chosen:
                    yield from row(node)
    if "entries" in chosen:
        yield from entries(options)


def print_table(chosen, options):
    print(f"| with {max(options.targets):,} targets | ours | peer | the peer's | ratio | goal |\n" + "| --- " * 6 + "|", flush=True)
    for use, own, peer, peers, goal in measure(chosen, options):
        verdict = "met" if own <= goal * peers else "missed"
        print(f"| {use} | {own:,.1f} | {peer} | {peers:,.1f} | {own / peers:.2f} | {goal}, {verdict} |", flush=True)
