"""The worst hour with real parts: a rack dies, then every target, then the quorum, and then all recovers.

Three nodes probe 300 targets. Prometheus and Alertmanager run the bundled files at their own pace. After each step /metrics, the status
page, the dashboard and the notifications must agree with what happened. Everything runs in a new network namespace, which needs root.
"""

import argparse
import json
import os
import re
import shutil
import socketserver
import subprocess
import sys
import tempfile
import time
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

from network import enter_namespace
from notifications import Alertmanager
from programs import Cluster, Prometheus, eventually, serve
from screen import DASHBOARD, NO_DATA, Screen
from screen import TARGETS as TARGETS_DASHBOARD

PORT = 8200
# Two teams share each rack. The team ops has no route of its own.
RECEIVERS = {"db": "db", "web": "web", "ops": "pager"}
TARGETS = {
    f"127.1.{rack}.{host}:{PORT}": {"rack": f"r{rack}", "team": list(RECEIVERS)[(rack + host % 2) % 3]}
    for rack in range(10) for host in range(1, 31)
}
RACK = {name for name, labels in TARGETS.items() if labels["rack"] == "r3"}
VERDICT_SECONDS = 20
NOTIFICATION_SECONDS = 90
# Longer than an incident's window and than group_interval, so that a surplus notification has time to arrive.
QUIET_SECONDS = 75


class Targets(socketserver.TCPServer):
    request_queue_size = 4096


def same(found, expected):
    assert found == expected, f"expected {str(expected)[:1500]}\nfound {str(found)[:1500]}"


def drop_packets(*networks):
    rules = "".join(f"add rule ip outage input ip daddr {network} drop\n" for network in networks)
    chain = "add table ip outage\nadd chain ip outage input { type filter hook input priority 0; }\nflush table ip outage\n"
    subprocess.run(["nft", "-f", "-"], input=chain + rules, text=True, check=True)


def incident(targets, *cluster_alerts):
    """One group per owner: its receiver and its alerts."""
    groups = {"pager": [(name, "") for name in cluster_alerts]}
    for name in targets:
        groups.setdefault(RECEIVERS[TARGETS[name]["team"]], []).append(("QuorumServerDown", name))
    return [(receiver, sorted(alerts)) for receiver, alerts in groups.items() if alerts]


class Outage:
    def __init__(self, stack, directory, binary):
        self.directory = directory
        serve(stack, Targets(("0.0.0.0", PORT), socketserver.BaseRequestHandler))
        (directory / "targets.json").write_text(json.dumps([{"targets": [name], "labels": labels} for name, labels in TARGETS.items()]))
        self.alertmanager = Alertmanager(stack, directory, ["db", "web"])
        self.cluster = Cluster(stack, directory, binary, "--watch.file", "targets.json")
        alerting = json.dumps({"alertmanagers": [{"static_configs": [{"targets": [self.alertmanager.address]}]}]})
        self.prometheus = Prometheus(stack, directory, self.cluster.prometheus_configuration({"# alerting:": f"alerting: {alerting}"}))
        self.groups = []
        self.began = time.monotonic()

    def run(self):
        self.all_is_up()
        self.targets_die("A rack dies", "127.1.3.0/24", RACK, incident(RACK), r"^30 of 300 \w+ are down.* rack r3")
        self.targets_die("Every target dies", "127.1.0.0/16", set(TARGETS), incident(TARGETS.keys() - RACK, "QuorumMostServersDown"),
                         r"^All 300 \w+ are down")
        assert any("shared uplink" in text for text in self.alertmanager.texts("pager")), self.alertmanager.texts("pager")
        self.quorum_is_lost()
        self.quorum_returns()
        self.targets_recover()

    def all_is_up(self):
        self.step("All is up")
        self.expect_view(set(), r"^All 300 \w+ are up", 60)
        self.expect("watchdog", lambda: same(bool(self.alertmanager.texts("watchdog")), True), 150)
        same(self.screen()["Alerts"], (0, "green"))
        same(self.alertmanager.groups(), [])

    def targets_die(self, title, network, down, groups, headline):
        self.step(title)
        drop_packets(network)
        self.expect_view(down, headline, VERDICT_SECONDS)
        self.expect_groups(groups)
        self.stay(lambda: self.check_metrics(down))

    def quorum_is_lost(self):
        self.step("The quorum is lost")
        leader = eventually(self.cluster.leader)
        self.cluster.kill(leader)
        self.cluster.kill(min(self.cluster.running))
        self.expect("/metrics", lambda: same(self.cluster.views(), {}), VERDICT_SECONDS)
        self.expect("dashboard", self.check_dashboard_without_view)
        self.expect("page", lambda: self.check_page("critical", "no leader"))
        self.expect_groups(incident([], "QuorumNoLeader"))
        self.stay(self.check_dashboard_without_view)

    def quorum_returns(self):
        self.step("The quorum returns while the targets are still dead")
        for name in self.cluster.web.keys() - self.cluster.running.keys():
            self.cluster.start(name)
        self.expect_view(set(TARGETS), r"^All 300 \w+ are down", 60)
        resolved = [("QuorumNoLeader", "")]
        self.expect("resolution", lambda: same(self.alertmanager.resolved(), resolved))
        self.stay(lambda: self.check_metrics(set(TARGETS)), resolved)

    def targets_recover(self):
        self.step("The targets recover")
        drop_packets()
        self.expect_view(set(), r"^All 300 \w+ are up", 60)
        resolved = sorted(alert for _, alerts in self.groups for alert in alerts)
        self.expect("resolutions", lambda: same(self.alertmanager.resolved(), resolved), NOTIFICATION_SECONDS + VERDICT_SECONDS)
        self.stay(lambda: self.check_metrics(set()), resolved)
        screen, targets = self.screen(), self.screen(TARGETS_DASHBOARD)
        assert 0 < targets["Uptime"].value < 0.9, targets["Uptime"]
        assert screen["Time without a view"]["cluster"].value > QUIET_SECONDS, screen["Time without a view"]
        same({row["Target"] for row in targets["Uptime by target"][:len(RACK)]}, RACK)
        same(screen["Firing alerts"], [{"Alert": "QuorumUnwatched", "Severity": ("warning", "orange")}])
        same(self.alertmanager.tickets(), {"QuorumUnwatched"})

    def step(self, title):
        print(title, flush=True)
        self.began = time.monotonic()

    def expect(self, what, check, seconds=NOTIFICATION_SECONDS):
        eventually(check, self.began + seconds - time.monotonic(), pause=1)
        print(f"  {what}: confirmed after {time.monotonic() - self.began:.0f} s", flush=True)

    def expect_view(self, down, headline, seconds):
        self.expect("/metrics", lambda: self.check_metrics(down), seconds)
        self.expect("dashboard", lambda: self.check_dashboard(down))
        self.expect("page", lambda: self.check_page("critical" if down else "ok", headline))

    def expect_groups(self, groups):
        """Every owner hears in time. Targets whose verdict came a moment later may follow in an update of the same group."""
        self.groups = sorted(self.groups + groups)
        self.expect("groups", lambda: same(self.alertmanager.groups(), self.groups), NOTIFICATION_SECONDS + QUIET_SECONDS)
        for first in self.alertmanager.openings(self.began):
            print(f"  {first.receiver}: notified after {first.at - self.began:.0f} s", flush=True)
            assert first.at - self.began <= NOTIFICATION_SECONDS
        same(self.screen()["Alerts"], (sum(len(alerts) for _, alerts in self.groups), "red"))

    def stay(self, check, resolved=()):
        """The state holds, no group opens, and nothing more resolves."""
        for _ in range(QUIET_SECONDS // 5):
            time.sleep(5)
            check()
            same(self.alertmanager.groups(), self.groups)
            same(self.alertmanager.resolved(), list(resolved))

    def screen(self, dashboard=DASHBOARD):
        return Screen(self.prometheus, scrape_interval=5, dashboard=dashboard)

    def check_metrics(self, down):
        text = "".join(self.cluster.views().values())
        counts = {state: int(count) for state, count in re.findall(r'^quorum_targets\{state="(\w+)"\} (\d+)$', text, re.M)}
        same(counts, {"up": len(TARGETS) - len(down), "down": len(down), "unknown": 0, "maintenance": 0})
        same(dict(re.findall(r'^quorum_member_up\{member="(.+?)".*\} (\d)$', text, re.M)),
             {name: "0" if name in down else "1" for name in [*TARGETS, *self.cluster.web]})

    def check_dashboard(self, down):
        screen, targets = self.screen(), self.screen(TARGETS_DASHBOARD)
        same(screen["Targets down"], (len(down), "red" if down else "green"))
        same(targets["Up"].value, len(TARGETS) - len(down))
        same((screen["Members down"], screen["Failure tolerance"]), (("none", "green"), (1, "green")))
        same(screen["Probers ready"], (0, "red") if down == set(TARGETS) else (3, "green"))
        racks = Counter(TARGETS[name]["rack"] for name in down)
        same(screen.column("Worst by $label_name", "Label value", "Down"), racks or {"none": "–"})
        listed = targets.column("Down now", "Target", "Why")
        same(listed, dict.fromkeys(down & listed.keys(), "timed out") if down else {None: "none"})
        same(len(listed), min(200, len(down)) or 1)

    def check_dashboard_without_view(self):
        screen = self.screen()
        same((screen["Targets down"], screen["Members down"]), (NO_DATA, NO_DATA))
        same(screen["Failure tolerance"], ("quorum lost", "red"))
        same(screen.green(), set())

    def check_page(self, level, headline):
        for name in self.cluster.running:
            page = subprocess.run(
                ["chromium", "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server",
                 "--disable-background-networking", f"--user-data-dir={self.directory}/browser", "--virtual-time-budget=2000",
                 "--dump-dom", f"http://{self.cluster.web[name]}/"],
                capture_output=True, text=True, timeout=120, check=True).stdout
            shown = re.search(r'<body data-level="(\w+)".*?<h1 id="headline">(.*?)</h1>', page, re.S)
            assert shown and shown[1] == level and re.search(headline, shown[2]), f"{name} shows {shown.groups() if shown else page}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the path of quorum-exporter")
    binary = parser.parse_args().binary
    if os.geteuid() != 0:
        sys.exit("a network namespace needs root")
    directory = Path(tempfile.mkdtemp(prefix="quorum-outage-"))
    print(f"Logs, kept after a failure: {directory}", flush=True)
    with ExitStack() as stack:
        enter_namespace(stack)
        Outage(stack, directory, binary).run()
    shutil.rmtree(directory)
    print("Passed")


if __name__ == "__main__":
    main()
