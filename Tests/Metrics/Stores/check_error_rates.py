"""The error rates that a real Prometheus computes with the queries of docs/own-alerts.md, for targets that fail at known rates.

The tolerances are about five standard deviations. The tests wait for a number of results, so a busy machine only takes longer.
"""

import json
import random
import re
import socketserver
import subprocess
import time
from contextlib import suppress

from abilities import need_programs
from network import Host, Network
from programs import HOST, Prometheus, bundled, eventually, serve
from pytest import approx

_, OF_PROBERS, OF_TEAM = re.findall(r"(?s)```promql\n(.*?)```", bundled("docs/own-alerts.md", {}))[:3]
FLAGS = ["--watch.file=targets.json", "--probe.config-file=modules.yml", "--watch.interval=500ms", "--watch.detail-metrics"]
# A probe that times out takes four slots.
MODULES = {"modules": {"http": {"prober": "http", "timeout": "1.9s"}, "ping": {"prober": "icmp", "timeout": "1.9s"}}}
COPIES, BURST_PERIOD = 20, 20.3
RATES = {"rare": approx(0.04, abs=0.02), "often": approx(0.3, abs=0.045), "errors": approx(0.25, abs=0.03), "hangs": approx(0.25, abs=0.03)}


class Unreliable(socketserver.StreamRequestHandler):
    """Serves /TEAM/COPY. The copies take turns with their bursts, so a quarter of them fails at any time."""

    def handle(self):
        with suppress(OSError, ValueError):
            _, team, copy = self.rfile.readline().split()[1].decode().split("/")
            for _ in range(100):
                if not self.rfile.readline().strip():
                    break
            is_burst = (time.monotonic() / BURST_PERIOD + int(copy) / COPIES) % 1 < 0.25
            lot = self.server.lots[team, int(copy)].random()
            fails = {"rare": lot < 0.04, "often": lot < 0.3}.get(team, is_burst)
            if fails and team == "hangs":
                self.rfile.read()
            else:
                self.wfile.write(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % (500 if fails else 200))


def write(directory, module, targets):
    (directory / "modules.yml").write_text(json.dumps(MODULES))
    (directory / "targets.json").write_text(json.dumps(
        [{"targets": [address], "labels": {"module": module, **labels}} for address, labels in targets.items()]))


def scrape(stack, directory, cluster, results):
    """Returns a Prometheus once it has seen so many results of each target from each node."""
    job = {"job_name": "quorum", "scrape_interval": "2s", "static_configs": [{"targets": list(cluster.web.values())}]}
    prometheus = Prometheus(stack, directory, json.dumps({"scrape_configs": [job]}))

    def check():
        query = f"count(min by (instance) (sum without (result) (increase(quorum_target_results_total[1h]))) >= {results})"
        assert [int(one["value"][1]) for one in prometheus.ask("query", query=query)] == [len(cluster.web)]

    eventually(check, 600, pause=3)
    return prometheus


def test_random_failures_and_bursts_show_at_their_rates(cleanup, tmp_path, start_cluster):
    server = socketserver.ThreadingTCPServer((HOST, 0), Unreliable)
    server.lots = {(team, copy): random.Random(f"{team}{copy}") for team in RATES for copy in range(COPIES)}
    url = f"http://{HOST}:{serve(cleanup, server).server_address[1]}"
    write(tmp_path, "http", {f"{url}/{team}/{copy}": {"team": team} for team, copy in server.lots})
    prometheus = scrape(cleanup, tmp_path, start_cluster(*FLAGS, names="a"), 160)

    def rate(team):
        (found,) = prometheus.ask("query", query=OF_TEAM.replace("shop", team))
        return float(found["value"][1])

    rates = {team: rate(team) for team in RATES}
    print(rates)
    assert rates == RATES


def test_lost_pings_show_for_the_probers_that_lose_them(cleanup, tmp_path, start_cluster):
    need_programs("nft")
    network = Network(cleanup, tmp_path)
    hosts = {name: Host(cleanup, network, number) for number, name in enumerate("abc", 1)}
    gateway = Host(cleanup, network, 4)
    lossy = f"ip saddr != {hosts['c'].address} icmp type echo-request numgen random mod 10 == 0 drop"
    rules = f"table ip lossy {{\n chain input {{\n type filter hook input priority 0\n {lossy}\n }}\n}}\n"
    subprocess.run([*gateway.launcher, "nft", "-f", "-"], input=rules, text=True, check=True)
    addresses = [f"10.9.4.{10 + copy}" for copy in range(2 * COPIES)]
    gateway.ip(*(f"address add {address}/24 dev uplink" for address in addresses))
    write(tmp_path, "ping", {address: {"member": f"gateway{copy}"} for copy, address in enumerate(addresses)})
    cluster = start_cluster(*FLAGS, launcher=lambda name: hosts[name].launcher, hosts=[host.address for host in hosts.values()])
    prometheus = scrape(cleanup, tmp_path, cluster, 160)

    query = OF_PROBERS.replace('="gateway"', '=~"gateway.+"')
    losses = {one["metric"]["instance"]: float(one["value"][1]) for one in prometheus.ask("query", query=query)}
    print(losses)
    assert [losses[cluster.web[name]] for name in "abc"] == [approx(0.1, abs=0.035), approx(0.1, abs=0.035), approx(0, abs=0.005)]
    assert prometheus.ask("query", query='quorum_target_phase_seconds{phase="rtt"} == 0') == []
