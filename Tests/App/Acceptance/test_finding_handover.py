"""A finding that Prometheus's rules have sent is not sent again when the cluster begins to post it, as after the last upgrade."""

import json

from alertmanagers import Alertmanager
from programs import Cluster, eventually, fetch


def test_the_alert_of_the_rules_inhibits_only_the_same_one_of_the_cluster(cleanup, tmp_path, binary):
    """The node's disk counts as full, and its target file is refused."""
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None)
    (tmp_path / "targets.yml").write_text("- target: [x]")
    Cluster(cleanup, tmp_path, binary, "--alert.warnings", "--alert.for=0s", f"--alert.alertmanager={alertmanager.url}",
            "--alert.label=job=quorum,cluster=demo", "--watch.file=targets.yml", "--health.disk-free-percent=100",
            "--health.disk-free-mib=1000000000", names="a")

    def states():
        alerts = alertmanager.alerts("QuorumFinding") + alertmanager.alerts("QuorumWatchListRefused")
        return [alert["status"]["state"] for alert in alerts if "sender" in alert["labels"]]

    def expect(*wanted):
        def check():
            assert states() == list(wanted)
        eventually(check, 30, pause=0.1)

    def post_as_rules(name, **labels):
        alert = {"labels": {"alertname": name, "severity": "warning", "job": "quorum", "cluster": "demo"} | labels}
        fetch(f"{alertmanager.url}/api/v2/alerts", json.dumps([alert]).encode(), {"Content-Type": "application/json"})

    expect("active", "active")
    post_as_rules("QuorumFinding", kind="memory_low", subject="a", finding="memory_low:a", member="a")
    post_as_rules("QuorumWatchListRefused", member="b", instance="b:10310")
    post_as_rules("QuorumWatchListRefused", member="a", instance="a:10310")
    expect("active", "suppressed")
    post_as_rules("QuorumFinding", kind="disk_low", subject="a", finding="disk_low:a", member="a")
    expect("suppressed", "suppressed")
