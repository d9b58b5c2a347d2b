"""What receivers and the timeline get when Alertmanagers and machines return. It takes minutes, so only `make test-receivers` runs it."""

# When the leader reloads an Alertmanager:
# - Before version 0.30, a reload of Alertmanager can close an open incident in your pager. So the leader reloads such a version only while
#   no alert about an outage is firing.

import json
import signal
import time
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import HURRIED, Alertmanager, Target, Webhook, watch
from generated import alertmanager_minor
from programs import HOST, Cluster, eventually


def test_a_resolve_outlasts_the_only_alertmanager_and_the_leader(cleanup: ExitStack, tmp_path: Path, binary: str) -> None:
    webhook, targets = Webhook(cleanup), {name: Target(cleanup) for name in ["db", "web", "x", "y", "z"]}
    # Each has a group of its own, as with two owners.
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook, HURRIED | {"incident]": "incident, member]"})
    cluster = Cluster(cleanup, tmp_path, binary, watch(tmp_path, targets), "--alert.for=0s", f"--alert.alertmanager={alertmanager.url}",
                      names="a")
    cluster.wait_for(dict.fromkeys(targets, "up"))
    for name in "db", "web":
        targets[name].kill()
    for name in "db", "web":
        webhook.wait_for("firing", "QuorumServerDown", name)
    assert len({alert["labels"]["incident"] for alert in alertmanager.alerts("QuorumServerDown")}) == 1
    time.sleep(2)
    alertmanager.stop()
    targets["db"].start()
    cluster.wait_for(dict.fromkeys(targets, "up") | {"web": "down"})
    time.sleep(320)
    cluster.kill("a")
    cluster.start("a")
    alertmanager.start()
    webhook.wait_for("resolved", "QuorumServerDown", "db", seconds=60)
    assert [webhook.statuses("QuorumServerDown", name) for name in ["db", "web"]] == [["firing", "resolved"], ["firing"]]


def test_a_reload_leaves_the_incident_of_the_last_dead_target_open(cleanup: ExitStack, tmp_path: Path, binary: str) -> None:
    webhook, targets = Webhook(cleanup), {f"t{number}": Target(cleanup) for number in range(50)}
    steady, frozen = Alertmanager(cleanup, tmp_path / "steady", Webhook(cleanup)), Alertmanager(cleanup, tmp_path / "frozen", webhook)
    cluster = Cluster(cleanup, tmp_path, binary, watch(tmp_path, targets), "--alert.for=0s", "--alert.reload-on-return",
                      *(f"--alert.alertmanager={one.url}" for one in (steady, frozen)), names="a")

    def expect(up: int, alerts: int, where: Alertmanager) -> None:
        def check() -> None:
            assert sum(value for key, value in cluster.metrics().items() if key.startswith("quorum_alertmanager_up{")) == up
            assert len(where.alerts("QuorumServerDown")) == alerts
        eventually(check)

    def is_reloaded() -> None:
        assert "was reloaded" in cluster.log()
    cluster.wait_for(dict.fromkeys(targets, "up"))
    for target in targets.values():
        target.kill()
    expect(2, 50, frozen)
    webhook.wait_for("firing", "QuorumServerDown", "t0")
    frozen.process.send_signal(signal.SIGSTOP)
    for name in list(targets)[1:]:
        targets[name].start()
    expect(1, 1, steady)
    time.sleep(12)
    frozen.process.send_signal(signal.SIGCONT)
    expect(2, 1, frozen)
    time.sleep(12)
    assert ("was reloaded" in cluster.log()) == (alertmanager_minor() >= 30)
    assert {one["status"] for one in webhook.notifications if "incident" in one["groupLabels"]} == {"firing"}
    targets["t0"].start()
    eventually(is_reloaded, seconds=40)


def test_the_timeline_says_which_alert_ended_too_soon_to_notify(cleanup: ExitStack, tmp_path: Path, binary: str) -> None:
    webhook, targets = Webhook(cleanup), {name: Target(cleanup) for name in ["brief", "long", "x", "y", "z"]}
    changes = {"group_wait: 7s": "group_wait: 15s", "group_interval: 1m": "group_interval: 2s"}
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook, changes)
    cluster = Cluster(cleanup, tmp_path, binary, watch(tmp_path, targets), "--watch.interval=1s", "--alert.for=0s",
                      f"--alert.alertmanager={alertmanager.url}", names="a")

    def expect(name: str, words: str) -> None:
        def check() -> None:
            assert words in cluster.succeed("events", f"--target={name}", "--since=1h")
        eventually(check, seconds=40)

    def is_posted() -> None:
        assert alertmanager.alerts("QuorumServerDown")
    cluster.wait_for(dict.fromkeys(targets, "up"))
    # The node reads the routes every five seconds.
    time.sleep(6)
    targets["brief"].kill()
    eventually(is_posted, pause=0.1)
    targets["brief"].start()
    expect("brief", "QuorumServerDown ended too soon to notify anybody")
    targets["long"].kill()
    webhook.wait_for("firing", "QuorumServerDown", "long")
    targets["long"].start()
    expect("long", "QuorumServerDown resolved at Alertmanager")
    assert "firing" not in webhook.statuses("QuorumServerDown", "brief")


def test_the_findings_of_clean_reboots_are_routine(cleanup: ExitStack, tmp_path: Path, binary: str) -> None:
    hosts = {name: HOST.replace("127.3.", f"127.{number}.") for number, name in enumerate("abc", 31)}
    webhook, peers = Webhook(cleanup), [f"--cluster.peer={host}:9094" for host in hosts.values()]
    alertmanagers = {
        name: Alertmanager(cleanup, tmp_path / f"am-{name}", webhook, address=f"{host}:9093",
                           flags=[f"--cluster.listen-address={host}:9094", *peers])
        for name, host in hosts.items()}
    cluster = Cluster(cleanup, tmp_path, binary, watch(tmp_path, {"db": Target(cleanup)}), "--alert.stopped-for=5m",
                      *(f"--alert.alertmanager={one.url}" for one in alertmanagers.values()), hosts=list(hosts.values()))
    cluster.wait_for({"db": "up"})
    for name in "bc":
        time.sleep(15)
        cluster.running[name].terminate()
        cluster.running[name].wait()
        alertmanagers[name].stop()
        time.sleep(70)
        cluster.start(name)
        time.sleep(20)
        alertmanagers[name].start()

    def check() -> None:
        events = [event for event in json.loads(cluster.succeed("events", "--json"))["events"] if event["kind"] == "finding"]
        assert len(events) >= 4
        assert [event["text"] for event in events if not event.get("routine")] == [], cluster.succeed("events", "--all")
    time.sleep(20)
    eventually(check, seconds=150, pause=5)
