"""Real nodes fail behind each store. Every outage fires and resolves once, nothing else pages, and the dashboards show the present."""

# What differs from a plain Prometheus:
# - If machines die with their agents, the rules report a lost quorum within three minutes, unless the job relabels metrics.
# - With `-rule.resendDelay=1m`, vmalert's alerts keep firing through a restart of VictoriaMetrics. An alert that resolved in the last
#   seconds before VictoriaMetrics stopped can fire again for a short time.
#
# With federation:
# - The dashboards can show old values, and the rules can alert on a warning that lasted less than a minute.
#
# In Grafana's own alerting:
# - The bundled rules need `ALERTS`, which Grafana does not write, and have intervals that it refuses. By default, imported rules fire a
#   minute later. No test has run the rules in Grafana.

import functools
import re
import time
from collections import defaultdict
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import HURRIED, Alertmanager, Target, Webhook, watch
from programs import Cluster, Prometheus, eventually, start
from screen import TARGETS, Screen
from stores import INTERVAL, PATIENCE, start_stores

MOST: str = "QuorumMostServersDown"


class Night:
    def __init__(self, stack: ExitStack, directory: Path, binary: Path) -> None:
        self.webhook: Webhook = Webhook(stack)
        routes = HURRIED | {"group_by: [cluster": "group_by: [store, cluster"}
        alertmanager = Alertmanager(stack, directory / "alertmanager", self.webhook, routes)
        self.targets: dict[str, Target] = {name: Target(stack) for name in ["db1", "db2", "web1", "web2"]}
        self.cluster: Cluster = Cluster(stack, directory, binary, watch(directory, self.targets))
        self.cluster.wait_for(dict.fromkeys(self.targets, "up"))
        self.stores: dict[str, Prometheus] = start_stores(stack, directory, list(self.cluster.web.values()), alertmanager.address)
        self.story: dict[str, list[str]] = defaultdict(list)

    def expect(self, firing: tuple[str, ...] = (), resolved: tuple[str, ...] = ()) -> None:
        """Waits until each store has added exactly this to its story."""
        for status, alerts in {"firing": firing, "resolved": resolved}.items():
            for alert in alerts:
                self.story[alert].append(status)
        deadline = time.monotonic() + PATIENCE
        for name in self.stores:
            eventually(functools.partial(self.check_story, name), deadline - time.monotonic())
        for name in self.stores:
            eventually(functools.partial(self.check_dashboards, name), deadline - time.monotonic(), pause=3)

    def check_story(self, store: str) -> None:
        told, last = defaultdict(list), {}
        for alert in (alert for one in list(self.webhook.notifications) for alert in one["alerts"]):
            labels = alert["labels"]
            if labels["store"] == store and last.get(alert["fingerprint"]) != alert["status"]:
                last[alert["fingerprint"]] = alert["status"]
                told[f"{labels['alertname']} {labels.get('member', '')}".strip()].append(alert["status"])
        assert told == self.story, store

    def check_recorded(self, store: str, members: set[str]) -> None:
        series = self.stores[store].ask("query", query='ALERTS{alertname=~"QuorumNodeDown|QuorumServerDown"}')
        assert {one["metric"]["member"] for one in series} == members, store

    def check_dashboards(self, store: str) -> None:
        screen = Screen(self.stores[store], seconds=300, scrape_interval=INTERVAL)
        targets = Screen(self.stores[store], seconds=300, scrape_interval=INTERVAL, dashboard=TARGETS)
        dead = set("abc") - set(self.cluster.running)
        if len(dead) > 1:
            assert screen["Leader"] == ("no leader", "red"), store
            assert screen["Failure tolerance"] == ("quorum lost", "red"), store
            assert screen.green() == targets.green() == set(), store
            assert {row["Member"] for row in screen.rows("Members") if row["Responds"].colour == "red"} == dead, store
            return
        leader = self.cluster.leader()
        down = {name for name, target in self.cluster.targets(leader).items() if target["state"] == "down"}
        assert screen["Leader"] == (leader, "blue"), store
        assert screen["Members down"] == ((*dead, "red") if dead else ("none", "green")), store
        assert {row["Member"] for row in screen.rows("Members") if row.get("Why") == "connection refused"} == dead, store
        assert screen["Probers ready"].value == 3 - len(dead), store
        assert screen["Targets down"] == targets["Down"] == (len(down), "red" if down else "green"), store
        assert {row["Target"] for row in targets.rows("Down now")} == (down or {"none"}), store
        troubled = {name.split()[0] for name, bar in targets["State over time"].items() if bar[-1] != ("● up", "green")}
        # With federation, an outage that has ended may stay in the graph: docs/dashboard.md, "Limits".
        stale = {name for name in self.targets if f"QuorumServerDown {name}" in self.story and store.startswith("federation")}
        assert troubled - (stale - down) == down, store


def test_each_store_tells_the_same_story(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    night = Night(cleanup, tmp_path, binary)
    cluster, rack = night.cluster, ("QuorumServerDown db1", "QuorumServerDown db2")
    night.expect()
    for store, count in {"direct": 8, "federation": 3}.items():
        assert len(night.stores[store].ask("query", query='{member="web1"}')) == count

    follower = min(set("abc") - {eventually(cluster.leader)})
    cluster.kill(follower)
    for name in ["db1", "db2"]:
        night.targets[name].kill()
    night.expect(firing=(f"QuorumNodeDown {follower}", *rack))
    for store in night.stores:
        labels = {("store", store), ("team", "db")}
        assert len({one["groupKey"] for one in night.webhook.notifications if one["commonLabels"].items() >= labels}) == 1, store

    cluster.start(follower)
    night.targets["db2"].start()
    night.expect(resolved=(f"QuorumNodeDown {follower}", rack[1]))

    # vmalert notifies before it records that an alert has ended.
    eventually(functools.partial(night.check_recorded, "victoria", {"db1"}))
    for store in night.stores.values():
        store.process.terminate()
    time.sleep(60)
    for name, store in night.stores.items():
        store.process.wait()
        store.process = start(cleanup, tmp_path / name, "restarted", *store.process.args)
    night.expect()

    leader = eventually(cluster.leader)
    cluster.kill(leader)
    night.expect(firing=(f"QuorumNodeDown {leader}",))

    others = ["db2", "web1", "web2"]
    mass = (MOST, *(f"QuorumServerDown {name}" for name in others))
    for name in others:
        night.targets[name].kill()
    night.expect(firing=mass)

    successor = eventually(cluster.leader)
    cluster.kill(successor)
    night.expect(firing=("QuorumNoLeader",))

    for name in [leader, successor]:
        cluster.start(name)
    night.expect(resolved=("QuorumNoLeader", f"QuorumNodeDown {leader}"))
    for target in night.targets.values():
        target.start()
    night.expect(resolved=(rack[0], *mass))
    assert [line for log in tmp_path.glob("*/*.log") for line in re.findall(".*Evaluating rule failed.*", log.read_text())] == []
