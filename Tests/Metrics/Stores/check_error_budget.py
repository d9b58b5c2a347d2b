"""The queries and the alert of "Error rates" in docs/own-alerts.md, on real nodes in a real Prometheus, through ordinary trouble."""

import json
import random
import re
import socketserver
from collections import defaultdict
from contextlib import suppress

from network import Host, Network
from programs import Prometheus, bundled, eventually, serve
from pytest import approx

PAGE = bundled("docs/own-alerts.md", {"interval: 1m": "interval: 2s", "for: 5m": "for: 30s"})
OF_TARGETS, OF_PROBERS, OF_TEAM = re.findall(r"(?s)```promql\n(.*?)```", PAGE)[:3]
ALERT = re.findall(r"(?s)```yaml\n(.*?)```", PAGE)[1]
PAGES, RESULTS = 20, 5000


class Site(socketserver.StreamRequestHandler):
    """Fails 4 % of each prober's requests below /shop/, and no other."""

    def handle(self):
        with suppress(OSError, IndexError):
            path = self.rfile.readline().split()[1]
            for _ in range(100):
                if not self.rfile.readline().strip():
                    break
            fails = path.startswith(b"/shop/") and self.server.lots[self.client_address[0]].random() < 0.04
            self.wfile.write(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % (500 if fails else 200))


def test_the_rates_and_the_alert_survive_ordinary_trouble(cleanup, tmp_path, start_cluster):
    network = Network(cleanup, tmp_path)
    hosts = {name: Host(cleanup, network, number) for number, name in enumerate("abc", 1)}
    with (far := Host(cleanup, network, 4)).visit():
        server = socketserver.ThreadingTCPServer((far.address, 80), Site)
    server.lots = defaultdict(lambda: random.Random(len(server.lots)))
    serve(cleanup, server)
    # A target's own `job` and `instance` must not merge the probers, although the scrape job honours labels.
    labels = {f"shop/{number}": {"member": f"shop{number}", "team": "shop"} for number in range(PAGES)}
    labels["wiki/0"] = {"member": "wiki", "team": "docs", "job": "wiki", "instance": "wiki1"}
    labels["wiki/1"] = {"member": "moved", "team": "docs"}

    def write():
        groups = [{"targets": [f"http://{far.address}/{path}"], "labels": own} for path, own in labels.items()]
        (tmp_path / "new.json").write_text(json.dumps(groups))
        (tmp_path / "new.json").replace(tmp_path / "targets.json")

    write()
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=500ms", "--watch.timeout=5s", "--watch.detail-metrics",
                            launcher=lambda name: hosts[name].launcher, hosts=[host.address for host in hosts.values()])
    (tmp_path / "budget.yml").write_text(ALERT)
    job = {"job_name": "quorum", "scrape_interval": "2s", "honor_labels": True, "static_configs": [{"targets": list(cluster.web.values())}]}
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"rule_files": ["budget.yml"], "scrape_configs": [job]}))

    def ask(query, label=None):
        return {one["metric"].get(label): float(one["value"][1]) for one in prometheus.ask("query", query=query)}

    def wait_for_results(count):
        def check():
            counts = ask('sum by (instance) (increase(quorum_target_results_total{team="shop"}[1h]))', "instance")
            assert len(counts) == 3 and min(counts.values()) >= count
        eventually(check, 600, pause=2)

    def began():
        found = ask("ALERTS_FOR_STATE and ignoring (alertstate) ALERTS{alertstate='firing'}", "team")
        assert list(found) == ["shop"]
        return found

    def expect_rates():
        rates = ask(OF_TARGETS, "member")
        print(rates, ask(OF_TEAM), ask(OF_PROBERS.replace('member="gateway"', 'team="shop"'), "instance"))
        assert ask(OF_TEAM) == {None: approx(0.04, abs=0.01)} and ask(OF_TEAM.replace("shop", "docs")) == {None: 0}
        assert rates["wiki"] == rates["moved"] == 0 and all(0 <= rate < 0.15 for rate in rates.values())
        return rates

    first = eventually(began, 300)
    wait_for_results(RESULTS)
    expect_rates()

    hosts["c"].ip(f"route add unreachable {far.address}/32")
    for _ in range(3):
        cluster.succeed("transfer-leadership")
    labels["shop/0"]["member"] = "renamed"
    labels["shop/1"]["rack"] = "r7"
    labels["wiki/1"]["team"] = "sales"
    # Prometheus can miss the one result of each prober. So `c`, whose failure could be the only result left, does not probe this target.
    labels["new/0"] = {"member": "new", "team": "new", "__watch_interval__": "1h", "quorum_probers": "a,b"}
    write()
    wait_for_results(RESULTS * 3 // 2)
    rates = expect_rates()
    assert rates["renamed"] >= 0 and rates.get("new", 0) == 0 and ask(OF_TEAM.replace("shop", "new")).get(None, 0) == 0
    losses = ask(OF_PROBERS.replace("gateway", "wiki"), "instance")
    assert [losses[cluster.web[name]] for name in "abc"] == [0, 0, approx(1 / 3, abs=0.1)]
    assert began() == first
    assert list(ask("last_over_time(ALERTS{alertstate='firing'}[1h])", "team")) == ["shop"]
