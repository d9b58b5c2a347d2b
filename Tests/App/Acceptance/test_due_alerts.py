"""One node with a real Alertmanager that has the inhibit rule of its own example."""

import json
import re
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import HURRIED, Alertmanager, Target
from programs import Cluster, eventually, fetch

EXAMPLE: str = "  - {source_matchers: [severity=critical], target_matchers: [severity=warning], equal: [alertname, dev, instance]}\n"


def test_both_outlets_agree_and_a_muting_rule_is_a_finding_until_it_is_mended(cleanup: ExitStack, binary: Path, tmp_path: Path) -> None:
    manager = Alertmanager(cleanup, tmp_path / "manager", None, HURRIED | {"inhibit_rules:\n": "inhibit_rules:\n" + EXAMPLE})
    shop, wiki = Target(cleanup), Target(cleanup)
    wiki.kill()
    (tmp_path / "list.json").write_text(json.dumps([
        {"targets": [f"http://{shop.address}/"], "labels": {"member": "shop"}},
        {"targets": [wiki.address], "labels": {"member": "wiki", "severity": "warning"}}]))
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=list.json", "--watch.interval=1s", "--alert.for=0s",
                      f"--alert.alertmanager={manager.url}", names="a")

    def expect(cause: str, is_muted: bool) -> None:
        posted = {alert["labels"]["member"]: alert for alert in manager.alerts("QuorumServerDown")}
        assert sorted(posted) == ["shop", "wiki"] and cause in posted["shop"]["annotations"]["summary"]
        due = dict(re.findall(r'(?m)^quorum_alert_due\{alertname="QuorumServerDown".*?member="(\w+)".*?quorum_summary="(.*?)"',
                              cluster.get("/metrics")))
        assert due == {member: alert["annotations"]["summary"] for member, alert in posted.items()}
        assert bool(posted["wiki"]["status"]["inhibitedBy"]) == is_muted
        findings = json.loads(cluster.get("/api/v1/status")).get("findings", [])
        assert any(finding["kind"] == "outages_inhibited" for finding in findings) == is_muted

    eventually(lambda: expect("is down: connection closed", is_muted=True), seconds=60)
    shop.kill()
    routes = tmp_path / "manager/routes.yml"
    routes.write_text(routes.read_text().replace("dev, instance]", "dev, instance, member]"))
    fetch(f"{manager.url}/-/reload", b"")
    eventually(lambda: expect("first connection closed, now connection refused", is_muted=False), seconds=60)
