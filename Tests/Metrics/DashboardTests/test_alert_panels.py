"""The panels "Alerts" and "Firing alerts" while the cluster posts its own alerts."""

# Which alerts the panels show:
# - In "Alerts" and "Firing alerts", an outage appears only once its alert fires. Until then, the column "Page waits" in the tables
#   "Members" and "Down now" says why the alert does not fire yet.
# - For alerts that the cluster posts itself, the panels read the leader's metric `quorum_alert_due`. So the panels differ from
#   Alertmanager's list in these ways:
#   - Warnings and alerts about missing data appear up to two minutes before they reach Alertmanager.
#   - All findings, which are problems of the monitoring itself, appear under the one name `QuorumFinding`.
#   - Without a leader, the panels show none of the cluster's own alerts. The panel "Failure tolerance" then says `quorum lost`.

import json
import time
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest

from alertmanagers import Alertmanager
from backfill import FLAGS, backfill
from history import Phase
from programs import Cluster, Prometheus, eventually, free_addresses
from screen import GREY, Screen

NODE: dict[str, str] = {"alertname": "QuorumNodeDown", "severity": "critical", "member": "c"}
TARGET: dict[str, str] = {"alertname": "QuorumServerDown", "severity": "warning", "member": "db0"}
FINDINGS: list[dict[str, str]] = [{"alertname": "QuorumFinding", "severity": "warning", "finding": key} for key in "xy"]
UNWATCHED: dict[str, str] = {"alertname": "QuorumServersUnwatched", "severity": "critical"}
OUTAGE: Phase = Phase(3, 2, dead="c", down=range(2), posts=True, due=[NODE, TARGET], waits={"db1": "dependency"})
HISTORIES: dict[str, list[Phase]] = {
    "posted": [OUTAGE],
    "waiting": [replace(OUTAGE, due=[], waits={"c": "hold", "db0": "hold", "db1": "dependency"})],
    "left to the rules": [replace(OUTAGE, posts=False)],
    "minor": [replace(OUTAGE, due=[TARGET, *FINDINGS])],
    "own severity": [replace(OUTAGE, due=[TARGET | {"severity": "page"}, *FINDINGS])],
    "both ways": [replace(OUTAGE, due=[UNWATCHED], alerts={"QuorumServersUnwatched": "critical"})],
    "two leaders": [OUTAGE, replace(OUTAGE, minutes=0.25, leader="b", term=2, after_restart=True)],
}
CRITICAL: tuple[str, str] = ("critical", "red")
WARNING: tuple[str, str] = ("warning", "orange")


@pytest.fixture(scope="module")
def show(stack: ExitStack, tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Screen]:
    prometheus = Prometheus(stack, tmp_path_factory.mktemp("alerts"), "{}", *FLAGS)
    end = int(time.time()) // 60 * 60
    for cluster, phases in HISTORIES.items():
        backfill(prometheus, cluster, phases, end)
    for name in "pq":
        backfill(prometheus, "replicas", [replace(OUTAGE, node_labels={"replica": name})], end)
    return lambda cluster: Screen(prometheus, end, cluster=cluster)


@pytest.mark.parametrize("cluster", ["waiting", "left to the rules"])
def test_what_is_not_posted_is_not_shown(show: Callable[[str], Screen], cluster: str) -> None:
    screen = show(cluster)
    assert (screen["Alerts"], screen["Firing alerts"]) == (("no rules", GREY), [{"Alert": "no rules"}])


@pytest.mark.parametrize("cluster, tile, rows", [
    *((cluster, {(1, "red"), (1, "orange")}, [("QuorumNodeDown", CRITICAL), ("QuorumServerDown", WARNING)])
      for cluster in ["posted", "replicas", "two leaders"]),
    ("minor", {(3, "orange")}, [("QuorumFinding", WARNING), ("QuorumServerDown", WARNING)]),
    ("own severity", {(1, "red"), (2, "orange")}, [("QuorumServerDown", ("page", GREY)), ("QuorumFinding", WARNING)]),
    ("both ways", {(1, "red")}, [("QuorumServersUnwatched", CRITICAL)]),
])
def test_a_posted_alert_counts_once_with_its_severity(show: Callable[[str], Screen], cluster: str, tile: object, rows: object) -> None:
    screen = show(cluster)
    counts = screen["Alerts"]
    assert set(counts if isinstance(counts, list) else [counts]) == tile
    assert [(row["Alert"], row["Severity"]) for row in screen["Firing alerts"]] == rows


def test_the_panels_list_what_alertmanager_has(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None)
    (tmp_path / "targets.json").write_text(json.dumps([
        {"targets": [address], "labels": {"member": name, "job": "shop", "quorum_depends_on": "gateway"}}
        for name, address in zip(["gateway", "db"], free_addresses(2), strict=True)
    ]))
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=tcp=targets.json", "--watch.interval=1s", "--alert.for=2s",
                      f"--alert.alertmanager={alertmanager.url}", "--alert.warnings=false", names="a")
    scrape = {"job_name": "quorum", "scrape_interval": "1s", "honor_labels": True, "static_configs": [{"targets": [cluster.web["a"]]}]}
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"scrape_configs": [scrape]}))

    def check() -> None:
        assert [alert["labels"]["member"] for alert in alertmanager.alerts("QuorumServerDown")] == ["gateway"]
        screen = Screen(prometheus, seconds=60)
        assert (screen["Targets down"], screen["Alerts"]) == ((2, "red"), (1, "red"))
        assert screen["Firing alerts"] == [{"Alert": "QuorumServerDown", "Severity": CRITICAL, "Name": "gateway"}]

    eventually(check, 60, pause=1)
