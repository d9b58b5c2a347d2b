"""The series of --watch.detail-metrics on real nodes, with the manual's queries and the dashboard. check_error_rates.py has the rates."""

import json
import re
import socket
import subprocess
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from alertmanagers import Target
from programs import HOST, Cluster, Prometheus, bundled, eventually, serve

FAMILIES = r"quorum_target_(?:results_total|phase_seconds|http_status_code)"
QUERIES = re.findall(r"(?s)```promql\n(.*?)```", bundled("docs/own-alerts.md", {}))[:3]
# Users have copied these from the manual of 1.5.
RELEASED_QUERIES = [
    """sum by (cluster, job, member) (increase(quorum_target_results_total{result="failure"}[30d]))
    / sum by (cluster, job, member) (increase(quorum_target_results_total[30d]))""",
    """sum without (result) (rate(quorum_target_results_total{member="gateway", result="failure"}[1h]))
    / sum without (result) (rate(quorum_target_results_total{member="gateway"}[1h]))""",
    """sum(increase(quorum_target_results_total{result="failure"}[30d]) and on (cluster, job, member) quorum_member_up{team="shop"})
    / sum(increase(quorum_target_results_total[30d]) and on (cluster, job, member) quorum_member_up{team="shop"})""",
]


class StatusOfPath(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(self.path[1:]))
        self.end_headers()

    def log_message(self, *_):
        pass


class Site:
    """Three nodes, whose targets are kept by name."""

    def __init__(self, stack, directory, binary):
        self.directory = directory
        self.url = f"http://{HOST}:{serve(stack, ThreadingHTTPServer((HOST, 0), StatusOfPath)).server_port}"
        closed = stack.enter_context(socket.socket())
        closed.bind((HOST, 0))
        self.targets = {
            "shop": (f"{self.url}/200", {"team": "shop"}), "cart": (f"{self.url}/503", {"team": "shop"}),
            "gone": (f"http://{HOST}:{closed.getsockname()[1]}/", {}), "db": (Target(stack).address, {"module": "tcp_connect"}),
            "private": (f"{self.url}/204", {"quorum_probers": "b"}), "untried": (f"{self.url}/200", {"module": "brotli"}),
        }
        self.write()
        (directory / "modules.yml").write_text(json.dumps({"modules": {
            "tcp_connect": {"prober": "tcp"}, "http": {"prober": "http"}, "brotli": {"prober": "http", "http": {"compression": "br"}}}}))
        self.cluster = Cluster(stack, directory, binary, "--watch.file=targets.json", "--watch.interval=500ms", "--watch.detail-metrics",
                               "--probe.config-file=modules.yml", "--web.enable-probe")
        eventually(lambda: [self.expect_more(name, "cart", (0, 1)) and self.expect_more(name, "shop", (1, 0)) for name in "abc"])

    def write(self):
        groups = [{"targets": [address], "labels": {"member": name, "__watch_timeout__": "30s", **labels}}
                  for name, (address, labels) in self.targets.items()]
        (self.directory / "new.json").write_text(json.dumps(groups))
        (self.directory / "new.json").replace(self.directory / "targets.json")

    def counts(self, node, target):
        counts = re.findall(rf'(?m)^quorum_target_results_total\{{member="{target}",.*\}} (\d+)$', self.cluster.get("/metrics", node))
        assert len(counts) == 2, f"{node} does not count {target}"
        return tuple(map(int, counts))

    def expect_more(self, node, target, least):
        counts = self.counts(node, target)
        assert counts[0] >= least[0] and counts[1] >= least[1]
        return counts


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    return Site(stack, tmp_path_factory.mktemp("details"), binary)


def test_without_the_option_there_is_no_such_series(cleanup, tmp_path, start_cluster):
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [Target(cleanup).address], "labels": {"member": "db"}}]))
    node = start_cluster("--watch.file=targets.json", "--watch.interval=500ms", names="a")
    node.wait_for({"db": "up"})
    assert not re.search(FAMILIES, node.get("/metrics"))


@pytest.mark.parametrize("node", "abc")
def test_each_node_exports_what_it_has_measured(site, node):
    asked = site.cluster.get(f"/probe?module=http&target={site.url}/201", node)
    phases = re.findall(r'probe_http_duration_seconds\{phase="(\w+)"', asked)
    statuses = {"shop": 200, "cart": 503, "gone": 0} | ({"private": 204} if node == "b" else {})

    def check():
        text = site.cluster.get("/metrics", node)
        assert dict(re.findall(r'_http_status_code\{member="(\w+)"\} (\d+)', text)) == {key: str(code) for key, code in statuses.items()}
        # No probe has a TLS handshake, and no connection to `gone` is established.
        ended = set(re.findall(r'_phase_seconds\{member="(\w+)",phase="(\w+)"', text))
        assert {phase for _, phase in ended} <= set(phases) - {"tls"}
        assert {one for one in ended if one[1] in ("connect", "processing")} == {
            (name, phase) for name in statuses.keys() - {"gone"} for phase in ("connect", "processing")}
        assert float(re.search(r'_phase_seconds\{member="shop",phase="processing"\} (.*)', text)[1]) > 0
        assert set(re.findall(r'_results_total\{member="(\w+)"', text)) == {*statuses, "db", "untried"}
        assert [tuple(map(bool, site.counts(node, name))) for name in ["shop", "db", "cart", "gone", "untried"]] == [
            (True, False), (True, False), (False, True), (False, True), (False, False)]
        return text

    checked = subprocess.run(["promtool", "check", "metrics"], input=eventually(check), text=True, capture_output=True)
    assert (checked.returncode, checked.stdout + checked.stderr, len(phases)) == (0, "", 5)


@pytest.mark.parametrize(("queries", "untried"), [(QUERIES, {}), (RELEASED_QUERIES, {"untried": "NaN"})], ids=["present", "released"])
def test_the_manuals_queries_give_the_error_rates(site, cleanup, tmp_path, queries, untried):
    of_targets, of_probers, of_team = queries
    job = {"job_name": "quorum", "scrape_interval": "1s", "static_configs": [{"targets": list(site.cluster.web.values())}]}
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"scrape_configs": [job]}))

    def ask(query, label):
        return {one["metric"].get(label): one["value"][1] for one in prometheus.ask("query", query=query)}

    def check():
        assert ask(of_targets, "member") == {"shop": "0", "db": "0", "private": "0", "cart": "1", "gone": "1"} | untried
        assert ask(of_probers.replace("gateway", "cart"), "instance") == dict.fromkeys(site.cluster.web.values(), "1")
        assert [float(rate) for rate in ask(of_team, "member").values()] == [pytest.approx(0.5, abs=0.1)]

    eventually(check)


def test_no_probe_counts_during_a_maintenance(site):
    def is_paused(node):
        before, clock = site.counts(node, "cart"), site.counts(node, "shop")[0]
        eventually(lambda: site.expect_more(node, "shop", (clock + 4, 0)))
        assert site.counts(node, "cart") == before
        return before

    site.cluster.succeed("maintenance", "on", "cart", "--for=10m", "--reason=upgrade")
    paused = {node: eventually(lambda node=node: is_paused(node)) for node in "abc"}
    site.cluster.succeed("maintenance", "off", "cart")
    for node, (_, failures) in paused.items():
        eventually(lambda node=node, least=failures + 1: site.expect_more(node, "cart", (0, least)))


def test_an_edit_of_nothing_but_a_label_begins_its_series_at_0(site):
    eventually(lambda: site.expect_more("b", "private", (20, 0)))
    site.targets["private"][1]["rack"] = "r1"
    site.write()

    def check():
        assert site.counts("b", "private")[0] < site.counts("b", "shop")[0] - 10
    eventually(check)


def test_the_counts_outlast_an_edit_and_a_change_of_leader(site):
    before = {node: eventually(lambda node=node: site.expect_more(node, "cart", (0, 40)))[1] for node in "abc"}
    successes = {node: site.counts(node, "db")[0] for node in "abc"}
    site.targets["cart"] = (f"{site.url}/202", {"team": "shop"})
    site.targets["shop"][1]["team"] = "sales"
    site.targets["renamed"] = (site.targets.pop("gone")[0], {"module": "brotli"})
    site.write()
    for node in "abc":
        assert eventually(lambda node=node: site.expect_more(node, "cart", (1, 0)))[1] >= before[node]
        assert site.counts(node, "db")[0] >= successes[node]
        # The series of the new team begins at 0.
        assert site.counts(node, "shop")[0] < successes[node] and 'team="sales",result="success"' in site.cluster.get("/metrics", node)
        assert site.counts(node, "renamed") == (0, 0)
        assert 'member="gone"' not in site.cluster.get("/metrics", node)

    site.cluster.kill(eventually(site.cluster.leader))
    before = {node: site.counts(node, "cart") for node in site.cluster.running}
    eventually(site.cluster.leader)
    for node, (successes, failures) in before.items():
        assert eventually(lambda node=node, least=successes + 1: site.expect_more(node, "cart", (least, 0)))[1] == failures
