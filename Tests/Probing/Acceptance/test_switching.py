"""A Prometheus switches from blackbox_exporter to a cluster, beside a twin that does not. Each machine is a network namespace."""

import json
import re
import signal
import sys
import time

from network import Host
from programs import ROOT, Prometheus, eventually, start
from target_servers import start_blackbox_exporter

SERVER = "10.9.4.2"
JOBS = {"static", "file", "relabelled"}
MODULES = "modules: {page: {prober: http}, port: {prober: tcp}, echo: {prober: icmp}}"
RULES = "groups: [{name: probes, rules: [{alert: ProbeFailed, expr: probe_success == 0}]}]"
CONFIGURATION = """
global: {scrape_interval: 3s, evaluation_interval: 500ms}
rule_files: [../rules.yml]
scrape_configs:
  - job_name: static
    metrics_path: /probe
    params: {module: [page]}
    static_configs: [{targets: ["http://10.9.4.2:8000/rules.yml"], labels: {team: web}}]
    relabel_configs:
      - &target {source_labels: [__address__], target_label: __param_target}
      - &instance {source_labels: [__param_target], target_label: instance}
      - &exporter {target_label: __address__, replacement: "EXPORTER"}
  - job_name: file
    metrics_path: /probe
    params: {module: [port]}
    file_sd_configs: [{files: [../targets.json]}]
    relabel_configs: [*target, *instance, *exporter]
  - job_name: relabelled
    metrics_path: /probe
    static_configs: [{targets: ["echo;4", "retired;5"]}]
    relabel_configs:
      - {source_labels: [__address__], regex: "retired;.*", action: drop}
      - {source_labels: [__address__], regex: "(.*);.*", target_label: __param_module}
      - {source_labels: [__address__], regex: ".*;(.*)", target_label: __param_target, replacement: "10.9.${1}.2"}
      - {target_label: team, replacement: network}
      - *instance
      - *exporter
  - job_name: quorum
    static_configs: [{targets: ["10.9.1.2:10310", "10.9.2.2:10310", "10.9.3.2:10310"]}]
"""
TEAMS = {f"http://{SERVER}:8000/rules.yml#page": "web", f"{SERVER}:8000#port": "data", f"{SERVER}#echo": "network"}
DISAGREEMENT = re.search("```promql(.*?)```", (ROOT / "docs/from-blackbox-exporter.md").read_text(), re.DOTALL)[1]
FIRING = 'ALERTS{alertname="ProbeFailed", alertstate="firing"}'


def wait_for(prometheus, query, jobs):
    """Waits until the query returns these jobs, and returns their labels."""
    def check():
        labels = {series["metric"]["job"]: series["metric"] for series in prometheus.ask("query", query=query)}
        assert set(labels) == jobs, query
        return labels
    return eventually(check, pause=0.2)


def test_a_rule_fires_for_a_dead_target_and_no_longer_for_one_lost_route(network, cleanup, tmp_path, start_cluster):
    nodes = {name: Host(cleanup, network, number) for number, name in enumerate("abc", 1)}
    asked, server = nodes["a"], Host(cleanup, network, 4)
    (tmp_path / "blackbox.yml").write_text(MODULES)
    (tmp_path / "rules.yml").write_text(RULES)
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"{SERVER}:8000"], "labels": {"team": "data"}}]))
    start(cleanup, tmp_path, "server", *server.launcher, sys.executable, "-m", "http.server")
    blackbox = start_blackbox_exporter(cleanup, tmp_path, asked.launcher, "blackbox.yml", asked.address)
    for name in ("theirs", "ours"):
        (tmp_path / name).mkdir()
    theirs, ours = (Prometheus(cleanup, tmp_path / name, CONFIGURATION.replace("EXPORTER", blackbox), address=f"{asked.router}:{port}")
                    for name, port in [("theirs", 9090), ("ours", 9091)])

    # A node whose copy is older than down-after probes by itself, which a busy machine must not cause here.
    cluster = start_cluster("--probe.config-file=blackbox.yml", f"--watch.prometheus={ours.url}", "--web.enable-probe",
                            "--watch.prometheus-interval=1s", "--health.down-after=60s",
                            launcher=lambda name: nodes[name].launcher, hosts=[node.address for node in nodes.values()])
    targets = cluster.wait_for(dict.fromkeys(TEAMS, "up"))
    assert {name: target["labels"]["team"] for name, target in targets.items()} == TEAMS

    (tmp_path / "ours/prometheus.yml").write_text(CONFIGURATION.replace("EXPORTER", cluster.web["a"]))
    ours.process.send_signal(signal.SIGHUP)
    wait_for(ours, "quorum_probe_from_verdict == 1", JOBS)
    assert wait_for(ours, "probe_success == 1", JOBS) == wait_for(theirs, "probe_success == 1", JOBS)
    wait_for(ours, "probe_http_status_code == 200", {"static"})
    wait_for(ours, FIRING, set())

    asked.ip(f"route add unreachable {SERVER}")
    cut = time.time()
    wait_for(theirs, FIRING, JOBS)
    wait_for(theirs, DISAGREEMENT, JOBS)
    # The node's own result contradicts the verdict. By two intervals it has confirmed its failures.
    wait_for(ours, f"timestamp(probe_success) > {cut + 6} and quorum_probe_local_success == 0", JOBS)
    for query in (FIRING, "probe_success == 0"):
        assert ours.ask("query_range", query=query, start=cut, end=time.time(), step=0.25) == []

    asked.ip(f"route del unreachable {SERVER}")
    wait_for(theirs, FIRING, set())
    wait_for(theirs, DISAGREEMENT, set())
    server.ip("address flush dev uplink")
    assert wait_for(ours, FIRING, JOBS) == wait_for(theirs, FIRING, JOBS)
    cluster.wait_for(dict.fromkeys(TEAMS, "down"))
