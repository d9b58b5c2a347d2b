"""A cluster without `--alert.warnings` and `--watch.follow-redirects` is upgraded from FORMER_BINARY. For `make test-upgrade`."""

import json
import os
import time
from collections import Counter
from http.server import ThreadingHTTPServer

from alertmanagers import Alertmanager, Target, Webhook
from programs import HOST, Cluster, Prometheus, eventually, serve
from test_default_warnings import TICKETS

# Longer than the rules need for a finding or a page: they evaluate warnings once a minute.
QUIET_SECONDS = 80
# These warnings are true on a machine that lacks CPU time.
BUSY = {"QuorumServerSlow", "QuorumProberImpaired", "QuorumUnwatched"}


class Redirects(Webhook.Handler):
    def do_GET(self):
        self.send_response({"/up": 200, "/dead": 503}.get(self.path, 302))
        self.send_header("Location", "/dead" if self.path == "/broken" else "/up")
        self.send_header("Content-Length", "0")
        self.end_headers()


def test_mixed_defaults_notify_nobody_and_real_trouble_arrives_once(cleanup, tmp_path, binary):
    webhook = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, TICKETS, receivers=["tickets", "pager"])
    site = "http://{}:{}".format(*serve(cleanup, ThreadingHTTPServer((HOST, 0), Redirects)).server_address)
    addresses = {"moved": f"{site}/moved", "broken": f"{site}/broken", **{f"db{number}": Target(cleanup).address for number in range(4)}}
    groups = [{"targets": [address], "labels": {"member": name}} for name, address in addresses.items()]
    groups.append({"targets": [f"{site}/broken"], "labels": {"member": "excused", "quorum_follow_redirects": "false"}})
    (tmp_path / "a.json").write_text(json.dumps(groups))
    # The short hold also shortens the cluster's wait before it reports different alert settings, from 15 minutes to 30 s.
    cluster = Cluster(cleanup, tmp_path, os.environ["FORMER_BINARY"], "--watch.interval=1s", "--alert.for=1s",
                      f"--alert.alertmanager={alertmanager.url}", "--alert.label=job=quorum,cluster=demo",
                      launcher=lambda name: ["env", "QUORUM_WATCH_FILE=a.json"] if name == "a" else [])
    states = dict.fromkeys([*addresses, "excused"], "up")
    cluster.wait_for(states)
    Prometheus(cleanup, tmp_path, json.dumps({
        "global": {"scrape_interval": "5s", "evaluation_interval": "5s"}, "rule_files": ["rules/quorum.rules.yml"],
        "scrape_configs": [{"job_name": "quorum", "static_configs": [{"targets": [*cluster.web.values()], "labels": {"cluster": "demo"}}]}],
        "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager.address]}]}]}}))

    def upgrade(name):
        lead("b" if name == "a" else "a")
        cluster.succeed("maintenance", "on", name, "--for=5m", "--reason=upgrade")
        cluster.command[0] = binary
        cluster.kill(name)
        cluster.start(name)

        def is_up():
            assert cluster.metrics(cluster.leader()).get(f'quorum_member_up{{member="{name}"}}') == 1
        cluster.succeed("members", "can-stop", "b" if name == "a" else "a", name=name)
        eventually(is_up)
        cluster.succeed("maintenance", "off", name)

    def lead(name):
        def check():
            cluster.run("transfer-leadership", "--to", name, name=name)
            assert cluster.leader() == name
        eventually(check)

    def expect(*names, seconds=QUIET_SECONDS):
        """Only these alerts have ever arrived, each once, and no node sees a difference of the alert settings."""
        for name in names:
            webhook.wait_for("firing", name)
        for _ in range(seconds // 2):
            assert [cluster.metrics(name)["quorum_alert_settings_differ"] for name in "abc"] == [0, 0, 0]
            time.sleep(2)
        sent = [(one["labels"]["alertname"], one["status"]) for notification in webhook.notifications for one in notification["alerts"]]
        assert Counter(one for one in sent if one[0] not in BUSY) == {(name, "firing"): 1 for name in names}

    # One prober of three follows the broken redirect.
    upgrade("a")
    for name in "ba":
        lead(name)
        expect(seconds=QUIET_SECONDS // 2)
    cluster.wait_for(states)

    # Now a majority does, so the site that was broken all the time is down.
    upgrade("b")
    cluster.wait_for(states | {"broken": "down"})
    for name in "cb":
        lead(name)
        expect("QuorumServerDown", seconds=QUIET_SECONDS // 2)

    upgrade("c")
    (tmp_path / "a.json").write_text("[")
    expect("QuorumServerDown", "QuorumWatchListRefused", seconds=0)
    lead("c")
    expect("QuorumServerDown", "QuorumWatchListRefused")
    assert alertmanager.alerts("QuorumWatchdog"), "the rules could have sent their own alerts"
