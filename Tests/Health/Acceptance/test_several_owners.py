"""An address that two teams list tells both of its outage."""

import json

from alertmanagers import Alertmanager, Target, Webhook


def test_an_entry_for_another_team_is_an_edit_and_pages_that_team(cleanup, tmp_path, start_cluster):
    webhook, target, file = Webhook(cleanup), Target(cleanup), tmp_path / "targets.json"
    owners = [{"team": "lab", "severity": "info"}, {"job": "other"}, {"team": "shop", "severity": "critical"}]
    groups = [{"targets": [target.address], "labels": labels} for labels in owners]
    file.write_text(json.dumps(groups[:2]))
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook)
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=300ms", "--alert.for=0s",
                            f"--alert.alertmanager={alertmanager.url}")
    cluster.wait_for({target.address: "up"})
    target.kill()
    cluster.wait_for({target.address: "down"})

    file.write_text(json.dumps(groups))
    further = f"{target.address}#shop#critical"
    cluster.wait_for({target.address: "down", further: "down"})
    webhook.wait_for("firing", "QuorumServerDown", further)
    alerts = alertmanager.alerts("QuorumServerDown")
    assert {alert["labels"]["team"]: alert["labels"]["member"] for alert in alerts} == {"lab": target.address, "shop": further}
