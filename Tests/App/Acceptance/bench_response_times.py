"""Measures what response times cost three nodes with 90 days of history, and times each interface that shows them.

A time is the median of the milliseconds that a client waits. The list is that of `LoadedNode`, and the history is random.
"""

import argparse
import json
import os
import re
import shutil
import time
from pathlib import Path

import response_files
from interface_ratios import command_cpu, running
from loaded_node import ALL, GZIP
from preload import set_clocks, shifting_clocks

MIB = 1 << 20


def figure(node, file, name):
    return int(re.search(rf"^{name}:\s+(\d+)", Path(f"/proc/{node.cluster.running['a'].pid}/{file}").read_text(), re.M)[1])


def restart(node, meanwhile=lambda: None, flags_of_a=()):
    for process in node.cluster.running.values():
        process.terminate()
    for process in node.cluster.running.values():
        process.wait(60)
    meanwhile()
    for name in "abc":
        node.cluster.start(name, *(flags_of_a if name == "a" else ()))
    node.cluster.succeed("transfer-leadership", "--to=a")
    node.wait_for(down=0)
    time.sleep(node.settle)


def measure(node, options):
    path = node.directory / "a/response-times.sqlite"

    def fill():
        response_files.fill(path, node.count, time.time(), options.seed)
        for name in "bc":
            shutil.copy(path, node.directory / name)
        os.sync()
    node.cluster.launcher = shifting_clocks(node.directory)
    restart(node, fill, [f"--web.public-listen-address={node.public}", "--web.public-latency"])
    yield "the file, MiB", path.stat().st_size / MIB
    yield "a node's memory, MiB", figure(node, "status", "VmRSS") / 1024

    report = json.loads(node.cluster.get(f"/api/v1/uptime?for=30d&{ALL}"))
    assert "missing_probers" not in report, report["missing_probers"]
    assert min(row["response_times"]["probes"] for row in report["targets"]) > 3 * 29 * 17_280
    for route in [*(f"/api/v1/response-times?name=host-7&for={period}" for period in ["24h", "7d", "30d", "90d"]),
                  "/api/v1/target?name=host-7", *(f"/api/v1/uptime?{query}&{ALL}" for query in ["for=30d", "for=90d", "probers=false"])]:
        yield f"`{route}`, ms", node.median(lambda route=route: node.fetch(route))
    for line in ["watch show host-7", "watch uptime", "watch uptime --csv"]:
        yield f"`{line}`, ms", node.median(lambda line=line: node.run(line))
    for route in ["/status.json", "/feed.atom", "/badge/latency.svg?title=Rack+0"]:
        yield f"the public `{route}`, ms", node.median(lambda route=route: node.fetch(route, *GZIP, address=node.public))
    time.sleep(15)
    yield "its memory after those, MiB", figure(node, "status", "VmRSS") / 1024

    def written(meanwhile):
        before = figure(node, "io", "write_bytes")
        meanwhile()
        time.sleep(10)
        return (figure(node, "io", "write_bytes") - before) / 1e6
    usual = written(lambda: None)
    yield "all other writes, MB a day", usual * 8640
    yield "the history's writes, MB a day", 24 * (written(lambda: set_clocks(node.directory, "abc", 3600)) - usual)

    yield "a gzip scrape, ms", node.scrapes()[0]
    for group in node.groups:
        group["labels"]["quorum_histogram"] = "true"
    node.write()
    node.run("watch apply list.json")
    time.sleep(node.settle)
    yield "the same with `quorum_histogram` on every target, ms", node.scrapes()[0]

    request = {"module": "http_2xx", "quorum_method": "POST", "quorum_request_body": json.dumps({"query": "x" * 60})}
    for kind, entry in [
        ("plain URLs", lambda number: (f"https://host-{number}.example/", {"module": "http_2xx"})),
        ("request labels", lambda number: (f"https://host-{number}.example/", request | {"quorum_headers": f"X-Key: {number}\nA: b"})),
        ("DNS labels", lambda number: (f"host-{number}.example", {"module": "dns_lookup", "quorum_dns_type": "MX",
                                                                  "quorum_dns_answer": f"10 mail-{number}.example"})),
    ]:
        groups = [{"targets": [address], "labels": labels} for address, labels in map(entry, range(node.count))]
        (node.directory / "new.json").write_text(json.dumps(groups))
        command = [node.cluster.command[0], "check-config", "--watch.file=new.json", "--storage.path=unused"]
        yield f"`check-config` with {kind}, ms of CPU", node.median(lambda command=command: command_cpu(node.directory, *command))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--targets", type=int, nargs="+", default=[200, 20_000])
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--settle", type=int, default=30, help="seconds between a change and the measurements")
    options = parser.parse_args()
    for count in options.targets:
        with running(count, options, names="abc") as node:
            print(f"| with {count:,} targets | |\n| --- | --- |")
            for row, value in measure(node, options):
                print(f"| {row} | {value:,.1f} |", flush=True)


if __name__ == "__main__":
    main()
