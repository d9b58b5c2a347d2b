"""Prometheus reloads from the rules in FORMER_RULES to today's during an outage, beside nodes of FORMER_BINARY and of today.

For `make test-upgrade`.
"""

import json
import os
import shutil
import signal
import time
from collections import defaultdict
from pathlib import Path

from alertmanagers import HURRIED, Alertmanager, Target, Webhook, watch
from programs import ROOT, Cluster, Prometheus, eventually, fetch, samples

FILE = "quorum.rules.yml"
# Alertmanager resolves an alert four minutes after Prometheus last sent it.
EXPIRY_SECONDS = 260
# The alert about the target that only `c` probes has no label `member`.
PROBERS_MISSING = None


def test_no_page_repeats_or_resolves_early(cleanup, tmp_path, binary):
    webhook = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, HURRIED)
    targets = {name: Target(cleanup) for name in ["db1", "db2", "mail", "web1", "web2", "web3"]}
    private = Target(cleanup)
    clusters, story = {}, defaultdict(list)
    for name, program in {"former": os.environ["FORMER_BINARY"], "present": binary}.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "private.json").write_text(json.dumps([{"targets": [private.address], "labels": {"quorum_probers": "c"}}]))
        clusters[name] = Cluster(cleanup, tmp_path / name, program, watch(tmp_path / name, targets), "--watch.file=tcp=private.json")
        clusters[name].wait_for(dict.fromkeys([*targets, private.address], "up"))
    nodes = [{"targets": list(cluster.web.values()), "labels": {"cluster": name, "env": "prod"}} for name, cluster in clusters.items()]
    directory = tmp_path / "prometheus"
    directory.mkdir()
    shutil.copy(Path(os.environ["FORMER_RULES"], FILE), directory)
    server = Prometheus(cleanup, directory, json.dumps({
        "global": {"scrape_interval": "15s"}, "rule_files": [FILE], "scrape_configs": [{"job_name": "quorum", "static_configs": nodes}],
        "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager.address]}]}]}}))

    def check():
        told, last = defaultdict(list), {}
        for alert in (alert for one in list(webhook.notifications) for alert in one["alerts"]):
            if last.get(alert["fingerprint"]) != alert["status"]:
                last[alert["fingerprint"]] = alert["status"]
                told[tuple(alert["labels"].get(name) for name in ["cluster", "member"])].append(alert["status"])
        assert told == story

    def expect(status, *members):
        for key in ((cluster, member) for cluster in clusters for member in members):
            story[key].append(status)
        eventually(check, 300)

    for cluster in clusters.values():
        cluster.kill("c")
    for name in ["db1", "db2"]:
        targets[name].kill()
    expect("firing", "c", "db1", "db2", PROBERS_MISSING)

    shutil.copy(ROOT / "rules" / FILE, directory)
    server.process.send_signal(signal.SIGHUP)
    reloaded = time.monotonic()
    time.sleep(60)
    for cluster in clusters.values():
        cluster.succeed("transfer-leadership")
    targets["mail"].kill()
    expect("firing", "mail")
    time.sleep(max(0, reloaded + EXPIRY_SECONDS - time.monotonic()))
    check()
    assert server.ask("query", query='ALERTS{member="mail"}')
    assert samples(fetch(f"{server.url}/metrics"))["prometheus_config_last_reload_successful"] == 1

    for cluster in clusters.values():
        cluster.start("c")
    for name in ["db1", "db2", "mail"]:
        targets[name].start()
    expect("resolved", "c", "db1", "db2", "mail", PROBERS_MISSING)
