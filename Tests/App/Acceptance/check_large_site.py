"""10,000 targets die, with and without a gateway. For `make test-large`; it needs root."""

import json
import time
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Alertmanager, Webhook
from network import Host, Network, ip
from programs import Cluster, eventually

BEHIND, OTHERS = 10_000, 1_500


def addresses(prefix: str, count: int) -> list[str]:
    return [f"{prefix}.{number // 250}.{number % 250 + 1}" for number in range(count)]


def test_only_the_gateway_pages(network: Network, cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    gateway = Host(cleanup, network, 7)
    cleanup.callback(gateway.ip, "link delete uplink")
    gateway.ip("route add local 10.7.0.0/16 dev lo")
    ip(f"route add 10.7.0.0/16 via {gateway.address}")
    (tmp_path / "targets.json").write_text(json.dumps([
        {"targets": [gateway.address], "labels": {"member": "gateway"}},
        {"targets": addresses("10.7", BEHIND), "labels": {"quorum_depends_on": "gateway", "__watch_interval__": "1m"}},
        # So many respond throughout that no prober is isolated.
        {"targets": addresses("127.1", OTHERS), "labels": {"__watch_interval__": "1m"}}]))
    webhook = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, changes={})
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=icmp=targets.json", f"--alert.alertmanager={alertmanager.url}")
    posted: set[str] = set()

    def look() -> None:
        posted.update(alert["labels"]["member"] for alert in alertmanager.alerts("QuorumServerDown"))

    def wait_for(state: str, count: int) -> None:
        def check() -> None:
            look()
            assert json.loads(cluster.get(f"/api/v1/targets?state={state}&limit=1"))["total"] == count
        eventually(check, seconds=300, pause=2)

    def switch(is_on: bool) -> None:
        with gateway.visit():
            Path("/proc/sys/net/ipv4/icmp_echo_ignore_all").write_text("0" if is_on else "1")

    wait_for("up", 1 + BEHIND + OTHERS)
    switch(is_on=False)
    wait_for("down", 1 + BEHIND)
    webhook.wait_for("firing", "QuorumServerDown", "gateway")
    switch(is_on=True)
    wait_for("up", 1 + BEHIND + OTHERS)
    webhook.wait_for("resolved", "QuorumServerDown", "gateway")
    time.sleep(10)
    look()
    assert len(posted - {"gateway"}) == 0
    assert webhook.statuses("QuorumServerDown") == ["firing", "resolved"]


def test_targets_that_die_together_page_after_their_hold(network: Network, cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": addresses("127.1", BEHIND), "labels": {"__watch_interval__": "1m"}}]))
    webhook = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, changes={})
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=icmp=targets.json", f"--alert.alertmanager={alertmanager.url}")

    def term_when_all_are(state: str) -> int:
        status = json.loads(cluster.get("/api/v1/status"))
        assert status.get("targets", {}).get("counts", {}).get(state) == BEHIND
        return status["term"]

    term = eventually(lambda: term_when_all_are("up"), seconds=300, pause=2)
    echoes = Path("/proc/sys/net/ipv4/icmp_echo_ignore_all")
    echoes.write_text("1")
    cleanup.callback(echoes.write_text, "0")
    eventually(lambda: term_when_all_are("down"), seconds=300, pause=2)
    # The last target's hold, and a few rounds.
    time.sleep(35)
    assert cluster.get("/metrics", eventually(cluster.leader)).count('quorum_alert_due{alertname="QuorumServerDown"') == BEHIND

    def have_paged() -> None:
        alerts = [alert["labels"] for one in list(webhook.notifications) for alert in one["alerts"]]
        assert len({one["member"] for one in alerts if one["alertname"] == "QuorumServerDown"}) == BEHIND
    eventually(have_paged, pause=2)
    assert term_when_all_are("down") == term
