"""Who is told about the cluster's own problems, by the bundled scrape job, rules and routes. Only the durations are shorter."""

import json
import time

import yaml
from monitoring import EARLY_FOLLOW_UPS, HURRIED_RULES, SHORT_WAITS, Receivers, check_dead_member, check_lost_quorum, names, start_rules
from programs import eventually, fetch


def test_each_problem_is_one_notification_through_changes_of_leader(cleanup, tmp_path, start_cluster):
    # A clean restart keeps the default hold, because a busy machine can make it last longer than the short one.
    cluster = start_cluster("--health.interval=500ms", "--alert.for=4s", "--alert.stopped-for=30s")
    receivers = Receivers(cleanup, tmp_path, SHORT_WAITS | EARLY_FOLLOW_UPS)
    scrapes = cluster.prometheus_configuration({"scrape_interval: 5s": "scrape_interval: 1s", "scrape_timeout: 4s": "scrape_timeout: 1s"})
    # The watchdog fires before Prometheus has found its Alertmanager, so it arrives only when it is sent again.
    prometheus = start_rules(cleanup, tmp_path, receivers, yaml.safe_load(scrapes), HURRIED_RULES, "--rules.alert.resend-delay=15s")
    assert receivers.notifications("pager") == []

    first = eventually(cluster.leader)
    cluster.kill(first)
    check_dead_member(receivers.wait_for(1)[-1], first)

    second = eventually(cluster.leader)
    cluster.kill(second)
    check_lost_quorum(receivers.wait_for(2)[-1], cluster)

    # The quorum cannot return without the second node, so that node is never down in a view.
    cluster.start(second)
    eventually(cluster.leader, pause=0.1)
    cluster.start(first)
    assert sorted(map(names, receivers.wait_for(2, status="resolved"))) == [["QuorumNoLeader"], ["QuorumNodeDown"]]

    third = eventually(cluster.leader)
    cluster.running[third].terminate()
    assert cluster.running[third].wait(120) == 0
    cluster.start(third)
    # Long enough for an alert to come back, and for the ticket about any consequence to leave.
    time.sleep(8)

    # The value of this series is the time at which its alert started.
    query = 'changes(ALERTS_FOR_STATE[1h]) and ignoring (alertstate) last_over_time(ALERTS{alertstate="firing",severity="critical"}[1h])'
    restarts = {(one["metric"]["alertname"], one["metric"].get("member")): one["value"][1] for one in prometheus.ask("query", query=query)}
    assert restarts.keys() == {("QuorumNodeDown", first), ("QuorumNoLeader", None)}
    assert restarts["QuorumNodeDown", first] == "0"
    assert len(receivers.notifications("pager")) == 2
    assert receivers.notifications("tickets") == []
    receivers.wait_for(1, "watchdog")


def test_severity_decides_who_is_notified_and_nothing_waits_behind_an_older_problem(cleanup, tmp_path):
    receivers = Receivers(cleanup, tmp_path, SHORT_WAITS | EARLY_FOLLOW_UPS)

    def alert(name, severity, summary="", **labels):
        return {"labels": {"alertname": name, "severity": severity, "cluster": "demo", "job": "quorum"} | labels,
                "annotations": {"summary": summary, "description": "Do this.", "runbook_url": "http://x"}}

    def post(*alerts):
        fetch(f"{receivers.alertmanager.url}/api/v2/alerts", json.dumps(alerts).encode(), {"Content-Type": "application/json"})

    post(alert("QuorumNodeDown", "critical", "Member c is down", member="c"), alert("QuorumNodeNotReady", "warning", member="c"),
         alert("QuorumCertificateEnds", "warning", "A certificate expires", member="a"), alert("QuorumWatchdog", "none"))
    assert names(receivers.wait_for(1)[0]) == ["QuorumNodeDown"]
    ticket = receivers.wait_for_message(1, "tickets")
    assert (ticket["title"], ticket["text"]) == ("A certificate expires", "Do this.\nWhat to do: http://x\n")
    assert names(receivers.wait_for(1, "watchdog")[0]) == ["QuorumWatchdog"]

    # It arrives alone, so it has a group of its own, and has not waited for the interval of the older one.
    post(alert("QuorumNoLeader", "critical"))
    assert names(receivers.wait_for(2)[-1]) == ["QuorumNoLeader"]
    # The node that is down explains that it is not ready.
    assert [message["title"] for message in receivers.messages("tickets")] == ["A certificate expires"]
