"""Outages that last through an upgrade from the program in FORMER_BINARY, and back. For `make test-upgrade`."""

import json
import os
import time
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Alertmanager, Target, Webhook, watch
from programs import Cluster, eventually

PAGE = "QuorumServerDown"


def pages(webhook: Webhook) -> Counter[str]:
    """How often each target has paged.

    An update of a group lists its older alerts again. So an alert counts if it is new or was resolved, or if the notification has no news.
    """
    counts: Counter[str] = Counter()
    statuses: dict[tuple[str, str], str] = {}
    for notification in list(webhook.notifications):
        group = notification["groupKey"]
        alerts = {(group, one["fingerprint"]): one for one in notification["alerts"] if one["labels"]["alertname"] == PAGE}
        news = [alert for key, alert in alerts.items() if statuses.get(key) != alert["status"]]
        counts.update(alert["labels"]["member"] for alert in news or alerts.values() if alert["status"] == "firing")
        statuses |= {key: alert["status"] for key, alert in alerts.items()}
    return counts


def lead(cluster: Cluster, alertmanager: Alertmanager, name: str) -> None:
    """Returns once the node leads, and has posted the pages."""
    def has_posted() -> None:
        cluster.run("transfer-leadership", "--to", name, name=name)
        assert cluster.leader() == name
        assert any(cluster.web[name] in alert["annotations"]["page_url"] for alert in alertmanager.alerts(PAGE))
    eventually(has_posted)


def test_it_pages_once_and_has_one_history(cleanup, tmp_path, binary):
    former, webhook = os.path.abspath(os.environ["FORMER_BINARY"]), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook)
    targets = {name: Target(cleanup) for name in ["old", "new", "x", "y", "z"]}
    cluster = Cluster(cleanup, tmp_path, former, watch(tmp_path, targets), "--watch.interval=500ms", "--alert.for=2s",
                      "--raft.snapshot-entries=100", "--health.interval=100ms", f"--alert.alertmanager={alertmanager.url}")
    states = dict.fromkeys(targets, "up")
    cluster.wait_for(states)

    def fail(name):
        targets[name].kill()
        states[name] = "down"
        webhook.wait_for("firing", "QuorumServerDown", name)

    def install(program):
        cluster.command[0] = program
        for name in "abc":
            cluster.kill(name)
            cluster.start(name)
            lead(cluster, alertmanager, name)
            cluster.wait_for(states, name=name)

    fail("old")
    install(binary)
    fail("new")
    install(former)
    install(binary)
    for name in "old", "new":
        targets[name].start()
        webhook.wait_for("resolved", "QuorumServerDown", name)
        told = [alert for one in webhook.notifications for alert in one["alerts"] if alert["labels"].get("member") == name]
        assert len({alert["fingerprint"] for alert in told}) == 1
        assert [alert["annotations"]["outcome"] for alert in told if alert["status"] == "resolved"] == ["recovered"]
        assert len({cluster.succeed("watch", "show", name, name=node).split("OUTAGE")[-1] for node in "abc"}) == 1
    assert pages(webhook) == {"old": 1, "new": 1}


def test_a_sites_outage_loses_no_page_and_repeats_none(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    former, webhook = Path(os.environ["FORMER_BINARY"]).resolve(), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook)
    # One gateway returns under each version, and one while both run. Behind each, `web` returns with it and `db` stays dead.
    sites = ["new", "mixed", "old"]
    targets = {f"{site}-{name}": Target(cleanup) for site in sites for name in ["gateway", "db", "web"]}
    groups = [{"targets": [one.address], "labels": {"member": name, "quorum_depends_on": f"{name.split('-')[0]}-gateway"}}
              for name, one in targets.items()]
    healthy = {f"healthy{number}": Target(cleanup) for number in range(10)}
    groups += [{"targets": [one.address], "labels": {"member": name}} for name, one in healthy.items()]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    hold = 5
    cluster = Cluster(cleanup, tmp_path, former, "--watch.file=tcp=targets.json", "--watch.interval=1s", f"--alert.for={hold}s",
                      "--raft.snapshot-entries=100", "--health.interval=200ms", f"--alert.alertmanager={alertmanager.url}")
    cluster.wait_for(dict.fromkeys(targets | healthy, "up"))
    expected: Counter[str] = Counter()

    def expect(*names: str) -> None:
        """These page, and for longer than a hold nothing else does."""
        for name in names:
            webhook.wait_for("firing", PAGE, name)
        expected.update(names)
        time.sleep(hold + 4)
        assert pages(webhook) == expected

    def install(program: Path, names: str) -> None:
        cluster.command[0] = program
        for name in names:
            cluster.kill(name)
            cluster.start(name)
            lead(cluster, alertmanager, name)
            expect()

    def restore(site: str) -> None:
        for name in "web", "gateway":
            targets[f"{site}-{name}"].start()
        expect(f"{site}-db")

    for target in targets.values():
        target.kill()
    expect(*(f"{site}-gateway" for site in sites))
    install(binary, "a")
    for name in "ba":
        lead(cluster, alertmanager, name)
        expect()
    install(binary, "bc")
    restore("new")
    install(former, "a")
    restore("mixed")
    lead(cluster, alertmanager, "b")
    install(former, "bc")
    restore("old")
    install(binary, "abc")
    for site in sites:
        targets[f"{site}-db"].start()
    for name in expected:
        webhook.wait_for("resolved", PAGE, name)
    expect()


def test_replicas_agree_on_the_pages_of_targets_with_their_own_hold(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    former, webhook = Path(os.environ["FORMER_BINARY"]).resolve(), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook)
    holds = {"printer": "1h", "old": "0s", "mixed": "0s", "new": "0s", "usual": "", "last": ""}
    targets = {name: Target(cleanup) for name in [*holds, *(f"healthy{number}" for number in range(8))]}
    (tmp_path / "targets.json").write_text(json.dumps(
        [{"targets": [one.address], "labels": {"member": name, "quorum_alert_for": holds.get(name, "")}} for name, one in targets.items()]))
    # Without snapshots, a node that restarts applies all rounds again, by the rule of its present version.
    cluster = Cluster(cleanup, tmp_path, former, "--watch.file=tcp=targets.json", "--watch.interval=1s", "--alert.for=4s",
                      f"--alert.alertmanager={alertmanager.url}")
    states = dict.fromkeys(targets, "up")
    cluster.wait_for(states)
    due: dict[str, str] = {}

    def fail(*names: str) -> None:
        for name in names:
            targets[name].kill()
            states[name] = "down"
            cluster.wait_for(states)

    def expect(*names: str) -> None:
        """These page too. Every replica has the same pages, and no earlier page has changed."""
        def agreed() -> dict[str, str]:
            a, b, c = ({name: one["page"]["due_since"] for name, one in cluster.targets(node).items() if "due_since" in one.get("page", {})}
                       for node in "abc")
            assert a == b == c and set(a) == {*due, *names} and due.items() <= a.items()
            assert pages(webhook) == dict.fromkeys(a, 1)
            return a
        due.update(eventually(agreed))

    def install(program: Path, names: str) -> None:
        cluster.command[0] = program
        for name in names:
            cluster.kill(name)
            cluster.start(name)
            lead(cluster, alertmanager, name)
            expect()

    fail("printer", "old")
    expect("old")
    install(binary, "ab")
    fail("mixed")
    expect("mixed")
    install(binary, "c")
    fail("new", "usual")
    expect("new", "usual")
    install(former, "abc")
    fail("last")
    expect("last")
    assert {name for name in due if due[name] == cluster.targets()[name]["since"]} == {"old", "mixed", "new"}
