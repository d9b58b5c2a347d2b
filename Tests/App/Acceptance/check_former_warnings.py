"""Prometheus reloads from the rules in FORMER_RULES to today's while every warning and finding fires. For `make test-upgrade`.

A rule that is in another group afterwards has lost its state. No cluster has all these problems at once, so the leader is a stand-in.
"""

import http.server
import json
import os
import re
import shutil
import signal
import time
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Alertmanager, Webhook
from check_former_rules import EXPIRY_SECONDS
from programs import HOST, ROOT, Prometheus, eventually, fetch, samples, serve

FILE = "quorum.rules.yml"
# Warnings are notified at once, and none inhibits another.
ROUTES = {"group_wait: 1m": "group_wait: 1s", "group_interval: 5m": "group_interval: 2s", "[cluster, job, member]": "[alertname]"}


class Leader(http.server.ThreadingHTTPServer):
    """`zone` stands for a scrape label of the node that leads. `due` has the labels of each series of `quorum_alert_due`."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            zone, now = f'zone="{self.server.zone}"', time.time()
            values = {"view_term": 1, "view_cluster_time_seconds": now, "raft_applied_index": now, "raft_has_leader": 1, "build_info": 1}
            lines = [f"quorum_{name}{{{zone}}} {value}\n" for name, value in values.items()]
            lines += [f"quorum_alert_due{{{zone},{labels}}} {now}\n" for labels in self.server.due]
            self.send_response(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.end_headers()
            self.wfile.write("".join(lines).encode())

        def log_message(self, *words: object) -> None:
            pass

    def __init__(self, stack: ExitStack, due: list[str]) -> None:
        super().__init__((HOST, 0), self.Handler)
        self.zone, self.due, self.address = "first", due, "{}:{}".format(*self.server_address)
        serve(stack, self)


def test_no_warning_repeats_or_resolves_early(cleanup, tmp_path):
    former = Path(shutil.copy(Path(os.environ["FORMER_RULES"], FILE), tmp_path)).read_text()
    kinds = ["disk_low", *re.findall(r'quorum:findings:due\{kind="(\w+)"', former)]
    warnings = re.findall(r'quorum:warnings:due\{alertname="(\w+)"', former)
    assert len(kinds) > 20 and len(warnings) > 5
    leader = Leader(cleanup, [f'alertname="QuorumFinding",finding="{kind}:a",subject="a"' for kind in kinds]
                    + [f'alertname="{name}",member="db",severity="warning"' for name in warnings])
    count, webhook = len(leader.due), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, ROUTES, receivers=["tickets"])
    server = Prometheus(cleanup, tmp_path, json.dumps({
        "global": {"scrape_interval": "15s"}, "rule_files": [FILE],
        "scrape_configs": [{"job_name": "quorum", "static_configs": [{"targets": [leader.address]}]}],
        "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager.address]}]}]}}))

    def expect(**statuses: int) -> int:
        """Checks how many different alerts were notified with each status, and returns the number of notifications."""
        sent = list(webhook.notifications)
        told = {(alert["status"], alert["fingerprint"]) for one in sent for alert in one["alerts"]}
        assert Counter(status for status, _ in told) == statuses
        return len(sent)

    def expect_firing() -> int:
        # The rules keep their labels through ALERTS, which Prometheus does not write in its first two evaluations.
        assert len(server.ask("query", query='ALERTS{zone="first",alertstate="firing"}')) == count
        return expect(firing=count)
    notifications = eventually(expect_firing, 300)

    leader.zone = "second"
    shutil.copy(ROOT / "rules" / FILE, tmp_path)
    server.process.send_signal(signal.SIGHUP)
    time.sleep(EXPIRY_SECONDS)
    assert samples(fetch(f"{server.url}/metrics"))["prometheus_config_last_reload_successful"] == 1
    assert expect_firing() == notifications

    leader.due = []
    eventually(lambda: expect(firing=count, resolved=count), 300)
