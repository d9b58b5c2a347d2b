"""Counts the entries that a healthy target holds in the prober's connection table, beside blackbox_exporter. Exits with 1 above 5.

Each prober is behind a stateful firewall, and probes nginx on 20 ports for each kind, every 5 s. The count is the mean of 30 s, after the
two minutes for which Linux keeps a closed connection. A TCP target holds one more entry for two minutes in every five, when the prober
tests whether its server may be reset.
"""

import argparse
import itertools
import json
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from connection_table import ConnectionTable
from programs import Cluster, eventually, fetch, start, start_nginx
from sites import Sites

COUNT, INTERVAL, GOAL = 20, 5, 5
# The module, the scheme and the first port.
KINDS = {"TCP": ("port", "", 1000), "HTTP": ("web", "http://", 2000), "HTTPS": ("web", "https://", 3000)}
# The first ports of targets that are down. Only the node probes these, with its built-in TCP probe.
FAILING = {"refusing": 4000, "silent": 5000}
MODULES = "modules: {port: {prober: tcp}, web: {prober: http, http: {tls_config: {insecure_skip_verify: true}}}}"


def measure(binary, round_trip):
    with ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        own, theirs, site = Sites(stack, directory, "abc", round_trip=round_trip).hosts.values()
        tables = [ConnectionTable(host) for host in (own, theirs)]
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=site",
                        "-keyout", "site.key", "-out", "site.pem"], cwd=directory, check=True, capture_output=True)
        ports = {kind: range(first, first + COUNT) for kind, (_, _, first) in KINDS.items()}
        listens = " ".join(f"listen {port}{' ssl' * (kind == 'HTTPS')};" for kind in KINDS for port in ports[kind])
        with site.visit():
            start_nginx(stack, directory, [f"{listens} ssl_certificate site.pem; ssl_certificate_key site.key; return 200 ok;"])
        targets = [(module, f"{scheme}{site.address}:{port}") for kind, (module, scheme, _) in KINDS.items() for port in ports[kind]]
        (directory / "modules.yml").write_text(MODULES)
        subprocess.run([*site.launcher, "nft", "add table ip t; add chain ip t i { type filter hook input priority 0; }; "
                        f"add rule ip t i tcp dport {FAILING['silent']}-{FAILING['silent'] + COUNT} drop"], check=True)
        ports |= {kind: range(first, first + COUNT) for kind, first in FAILING.items()}
        failing = [("tcp", f"{site.address}:{port}") for kind in FAILING for port in ports[kind]]
        groups = [{"targets": [address], "labels": {"module": module}} for module, address in targets + failing]
        (directory / "t.json").write_text(json.dumps(groups))
        node = Cluster(stack, directory, binary, "--watch.file=t.json", "--probe.config-file=modules.yml", "--watch.reset-connections",
                       names="a", launcher=lambda _: own.launcher, hosts=[own.address])
        start(stack, directory, "blackbox", *theirs.launcher, "prometheus-blackbox-exporter", "--config.file=modules.yml")
        node.wait_for({address: "up" for _, address in targets} | {address: "down" for _, address in failing})
        eventually(lambda: fetch(f"http://{theirs.address}:9115/"))
        began, counted = time.monotonic(), []
        for number, (module, address) in zip(range(155 // INTERVAL * len(targets)), itertools.cycle(targets)):
            time.sleep(max(0, began + number * INTERVAL / len(targets) - time.monotonic()))
            assert "\nprobe_success 1" in fetch(f"http://{theirs.address}:9115/probe?module={module}&target={address}")
            if time.monotonic() - began > 125 and number % 23 == 0:
                counted.append([table.states() for table in tables])
        return {kind: [sum(states[prober][port].total() for states in counted for port in ports[kind]) / COUNT / len(counted)
                       for prober in (0, 1)] for kind in ports}


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--round-trip-ms", type=float, default=20)
    arguments = parser.parse_args()
    entries = measure(arguments.binary, arguments.round_trip_ms / 1000)
    for kind, (own, theirs) in entries.items():
        beside = f", blackbox_exporter {theirs:.1f}; goal {GOAL}" if kind in KINDS else ""
        print(f"entries of the connection table for each {kind} target: {own:.1f}{beside}")
    sys.exit(any(entries[kind][0] > GOAL for kind in KINDS))
