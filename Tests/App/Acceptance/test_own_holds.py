"""The label `quorum_alert_for` on real nodes, with a real Prometheus and Alertmanager."""

# The label `quorum_alert_for`:
# - The other waits of a page still apply. So a flapping target waits five minutes, even with `0s`. Each maintenance starts the hold again,
#   so keep the hold shorter than the time between two maintenance windows.
# - An invalid value causes a warning, and the target gets the usual hold.
#
# Targets with different holds:
# - If targets with different holds fail together, a receiver's first notification has only those with the shortest hold. The others follow
#   as updates, each up to one `group_interval` after its hold. `QuorumMostServersDown` waits until the holds of most targets have passed.

import json
import re
import time
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path

from alertmanagers import Alertmanager, Target, Webhook
from browser import Browser, text
from programs import ROOT, Cluster, Prometheus, eventually, free_addresses

PAGE: str = "QuorumServerDown"


class Site:
    """Dead targets with the given holds, and enough healthy ones that this is no mass failure."""

    def __init__(self, stack: ExitStack, directory: Path, **holds: str) -> None:
        self.file, self.holds = directory / "list.json", holds
        self.addresses = dict(zip(holds, free_addresses(len(holds)), strict=True))
        self.addresses |= {f"healthy-{name}": Target(stack).address for name in holds}
        self.states = {name: "down" if name in holds else "up" for name in self.addresses}
        self.edit()

    def edit(self, **holds: str) -> None:
        self.holds |= holds
        self.file.write_text(json.dumps([
            {"targets": [address], "labels": {"member": name, "module": "tcp_connect", "quorum_alert_for": self.holds.get(name, "")}}
            for name, address in self.addresses.items()]))


def expect_pages(webhook: Webhook, *names: str) -> None:
    """Exactly these targets have paged, each with one alert, which has never resolved."""
    def check() -> None:
        told = {(alert["labels"]["member"], alert["status"], alert["fingerprint"]) for one in list(webhook.notifications)
                for alert in one["alerts"] if alert["labels"]["alertname"] in (PAGE, "TargetDown")}
        assert sorted(one[:2] for one in told) == [(name, "firing") for name in sorted(names)]
    eventually(check)


def seconds(timestamp: str) -> float:
    return datetime.fromisoformat(timestamp).timestamp()


def due_since(cluster: Cluster) -> dict[str, float]:
    targets = cluster.targets(eventually(cluster.leader))
    return {name: seconds(one["page"]["due_since"]) for name, one in targets.items() if "due_since" in one.get("page", {})}


def test_the_clusters_alerts_follow_the_hold_through_restarts_and_edits(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    webhook = Webhook(cleanup)
    manager = Alertmanager(cleanup, tmp_path / "manager", webhook)
    site = Site(cleanup, tmp_path, shop="0s", usual="", invalid="soon", printer="1h", wiki="20s")
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=list.json", "--watch.interval=1s", "--alert.for=5s",
                      f"--alert.alertmanager={manager.url}")
    expect_pages(webhook, "shop", "usual", "invalid", "wiki")
    due = due_since(cluster)
    waited = {name: due[name] - seconds(one["since"]) for name, one in cluster.targets().items() if name in due}
    assert waited["shop"] == 0 and min(waited["usual"], waited["invalid"]) > 4 and waited["wiki"] > 19
    assert re.search(r"list.json:1:\d+: .*the label quorum_alert_for is ignored", cluster.log())
    assert "(its hold is 1h)" in " ".join(cluster.run("status").stdout.split())
    assert re.search(r"Hold +1h before it pages", cluster.succeed("watch", "show", "printer"))
    assert "quorum_alert_for is invalid" in cluster.succeed("watch", "show", "invalid")

    for names in eventually(cluster.leader), "abc":
        for name in names:
            cluster.kill(name)
        for name in names:
            cluster.start(name)
        cluster.wait_for(site.states, eventually(cluster.leader))
    assert cluster.wait_for(site.states)["printer"]["page"]["reason"] == "hold"

    # The printer had waited longer than this before the restarts, so the round with the edit makes its page due.
    site.file = tmp_path / "applied.json"
    site.edit(printer="15s", shop="1h", usual="1h", wiki="")
    leader = eventually(cluster.leader)
    cluster.succeed("watch", "apply", "applied.json", name=leader)
    edited = due_since(cluster)
    assert "printer" in edited and due.items() <= edited.items()
    expect_pages(webhook, *site.holds)


def test_the_bundled_and_the_short_rules_agree(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    site = Site(cleanup, tmp_path, shop="0s", printer="1h", usual="", invalid="0")
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=list.json", "--watch.interval=1s", "--alert.for=30m")
    (tmp_path / "short.yml").write_text(re.search(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/own-alerts.md").read_text())[1])
    job = {"job_name": "quorum", "scrape_interval": "5s", "static_configs": [{"targets": list(cluster.web.values())}]}
    bundled, short = Webhook(cleanup), Webhook(cleanup)
    for webhook, rules in (bundled, "rules/quorum.rules.yml"), (short, "../short.yml"):
        manager = Alertmanager(cleanup, tmp_path / Path(rules).stem, webhook)
        alerting = {"alertmanagers": [{"static_configs": [{"targets": [manager.address]}]}]}
        Prometheus(cleanup, manager.directory, json.dumps({"rule_files": [rules], "scrape_configs": [job], "alerting": alerting}))

    def expect(*names: str) -> None:
        expect_pages(bundled, *names)
        expect_pages(short, *names)

    expect("shop")
    cluster.succeed("transfer-leadership")
    time.sleep(20)  # Each group of rules sees the new leader.
    expect("shop")
    site.edit(printer="40s", shop="1h", usual="1h")
    expect("shop", "printer")
    # The rules would keep the shop's alert for a while even if it were no longer due.
    assert set(due_since(cluster)) == {"shop", "printer"}


def test_a_target_from_prometheus_has_its_hold(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    holds = dict(zip(free_addresses(3), ["0s", "1h", "soon"], strict=True))
    groups = [{"targets": [address], "labels": {"quorum_alert_for": hold}} for address, hold in holds.items()]
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"scrape_configs": [{"job_name": "node", "static_configs": groups}]}))
    cluster = Cluster(cleanup, tmp_path, binary, f"--watch.prometheus={prometheus.url}", "--watch.prometheus-job=node",
                      "--watch.prometheus-interval=5s", "--watch.interval=1s", "--alert.for=5s", names="a")

    def check() -> None:
        is_due = {holds[one["address"]]: "due_since" in one.get("page", {}) for one in cluster.targets().values() if one["state"] == "down"}
        assert is_due == {"0s": True, "1h": False, "soon": True}
    eventually(check)
    time.sleep(5)
    check()
    assert "the label quorum_alert_for is ignored" in cluster.log()


def test_the_status_page_names_the_hold(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    browser = Browser(cleanup, tmp_path)
    site = Site(cleanup, tmp_path, printer="600s")
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=list.json", "--watch.interval=1s", names="a")
    cluster.wait_for(site.states)
    browser.open(f"http://{cluster.web['a']}/?target=printer")
    browser.wait(text("body"), re.compile(r"its hold is 10m.*Hold\s+10m before it pages", re.S))
