"""Each kind of receiver while it works, refuses, hangs, fails once and returns. For `make test-receivers`.

A real node posts to a real Alertmanager with the files of `init`, and all times are the real ones. So the stories run side by side.
"""

import json
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial

import pytest

from alertmanagers import Target, watch
from generated import GeneratedAlertmanager, alert, alertmanager_minor, init_with
from programs import Cluster, eventually
from receivers import MailServer, Services

INTEGRATIONS = {name: name for name in ["slack", "discord", "telegram", "pagerduty", "webhook"]} | {
    "ntfy": "discord", "mail": "email", **({"teams": "msteamsv2"} if alertmanager_minor() >= 28 else {})}
HAS_NAMES = alertmanager_minor() >= 27
ALARMS = {"QuorumReceiverFailing", "QuorumPagesAtRisk", "QuorumPagesFailing"}
STARTING = threading.Lock()
# One worker plays all stories.
pytestmark = pytest.mark.xdist_group("stories")


class Site:
    """One machine. The receiver `tried` gets the faults, and `healthy` is a webhook. `setup` makes the keys of setup.yml from both URLs."""

    def __init__(self, stack, directory, binary, kind, setup=lambda tried, healthy: {"notify": [tried, healthy]}):
        with STARTING:
            self.kind, self.healthy, self.alarms = kind, Services(stack), set()
            self.tried = MailServer(stack, directory) if kind == "mail" else Services(stack)
            self.inbox = self.tried.messages if kind == "mail" else self.tried.messages[kind]
            keys = setup(self.tried.notify() if kind == "mail" else self.tried.notify(kind), self.healthy.notify("webhook"))
            machine, _ = init_with(binary, directory, heartbeat=f"{self.healthy.url}/switch", **keys)
            flags = re.findall(r"--(?:data|cluster)\.[^\s\"]+", (machine / "etc/default/prometheus-alertmanager").read_text())
            self.start_alertmanager = partial(
                GeneratedAlertmanager, stack, machine, flags=flags + ["--enable-feature=receiver-name-in-metrics"] * HAS_NAMES,
                is_hurried=False, authority=getattr(self.tried, "authority", None))
            self.alertmanager, self.alertmanager_log = self.start_alertmanager(), machine / "etc/prometheus/alertmanager.log"
            self.targets = {name: Target(stack) for name in ["first-db", "second-db"]}
            self.node = Cluster(stack, directory, binary, watch(directory, self.targets), "--alert.for=0s",
                                f"--alert.alertmanager={self.alertmanager.url}", names="a")
        self.node.wait_for(dict.fromkeys(self.targets, "up"))
        self.wait(lambda: self.healthy.messages["switch"])

    def listed(self, name):
        return [one for one in self.alertmanager.get("alerts") if one["labels"]["alertname"] == name]

    def wait(self, holds, seconds=240):
        """Notes the alerts about receivers meanwhile."""
        def check():
            self.alarms |= ALARMS & {one["labels"]["alertname"] for one in self.alertmanager.get("alerts")}
            assert holds(), self.node.log()[-1500:]
        eventually(check, seconds, pause=2)

    def wait_for_heartbeats(self, count):
        self.healthy.messages["switch"].clear()
        self.wait(lambda: len(self.healthy.messages["switch"]) >= count)

    def wait_for_pause(self):
        """Returns the warning's summary."""
        self.wait(lambda: any(one["status"]["inhibitedBy"] for one in self.listed("QuorumLeaderAlive")))
        [warning] = self.listed("QuorumReceiverFailing")
        assert warning["labels"]["integration"] == INTEGRATIONS[self.kind]
        return warning["annotations"]["summary"]

    def told(self, name):
        """The alerts of this name that the healthy webhook got."""
        return [alert for one in self.healthy.messages["webhook"] for alert in one.raw["alerts"] if alert["labels"]["alertname"] == name]

    def repair(self):
        self.tried.failing.clear()
        self.wait(lambda: "first-db" in str(self.inbox))
        self.wait_for_heartbeats(1)


def one_of_two_pagers_fails(start, kind, fault):
    site = start(kind)
    assert "accepted and sent" in site.node.succeed("alerts", "test") and site.inbox
    site.tried.failing[kind] = fault
    for name, target in site.targets.items():
        target.kill()
        site.wait(lambda name=name: name in str(site.told("QuorumServerDown")))
    assert "to pager" in site.wait_for_pause()
    result = site.node.run("alerts", "test")
    assert (result.returncode, f"({INTEGRATIONS[kind]}) fails or hangs" in result.stdout) == (1, True), result.stdout
    assert site.node.metrics()["quorum_alert_pages_failing"] == 0
    site.repair()
    assert site.alarms == {"QuorumReceiverFailing", "QuorumPagesAtRisk"}
    assert [(name, one["status"]) for name in ALARMS for one in site.told(name)] == [("QuorumReceiverFailing", "firing")]


def the_only_pager_fails_once(start, kind):
    site = start(kind, lambda tried, healthy: {"notify": [tried]})
    site.tried.failing[kind] = "once"
    site.targets["first-db"].kill()
    site.wait(lambda: "first-db" in str(site.inbox))
    site.wait_for_heartbeats(3)
    assert not site.alarms and not site.tried.failing


def a_test_finds_the_only_pager_dead(start):
    site = start("slack", lambda tried, healthy: {"notify": [tried]})
    site.tried.failing["slack"] = 404
    assert site.node.run("alerts", "test").returncode == 1
    site.wait_for_pause()
    site.wait(lambda: site.listed("QuorumPagesFailing"))
    assert [site.node.metrics()[name] for name in ["quorum_alert_pages_failing", "quorum_alerts_delivering"]] == [1, 1]
    assert site.node.run("status").stdout.startswith("Pages may reach nobody. Notifications to pager")
    assert json.loads(site.node.get("/api/v1/status"))["headline"]["runbook"] == "QuorumPagesFailing"
    # On a shared counter, the warning's success would pass for a page's. After a refusal, its next attempt is five minutes away.
    site.wait(lambda: "tickets/slack" in site.alertmanager_log.read_text())
    site.tried.failing.clear()
    site.wait(lambda: "Pages may have been lost" in str(site.inbox))
    site.wait_for_heartbeats(1)
    assert site.node.metrics()["quorum_alert_pages_failing"] == 0


def an_owner_fails(start):
    site = start("webhook", lambda tried, healthy: {"notify": healthy, "owners": [{"name": "db", "matchers": "team=db", "notify": tried}]})
    site.tried.failing["webhook"] = 404
    site.targets["first-db"].kill()
    assert ("to db (webhook)" if HAS_NAMES else "to db, pager or tickets (webhook)") in site.wait_for_pause()
    site.wait(lambda: site.told("QuorumReceiverFailing"))
    site.wait_for_pause()
    site.repair()
    assert "QuorumPagesFailing" not in site.alarms


def the_other_pager_is_off_duty(start):
    route = {"matchers": ['severity=~"critical"'], "receiver": "tickets", "continue": True, "active_time_intervals": ["past"]}
    additions = {"route": {"routes": [route]}, "time_intervals": [{"name": "past", "time_intervals": [{"years": ["2001"]}]}]}
    site = start("slack", lambda tried, healthy: {"notify": [tried], "warnings": [healthy], "alertmanager": additions})
    site.tried.failing["slack"] = 404
    site.targets["first-db"].kill()
    assert "to pager (slack)" in site.wait_for_pause()


def the_switch_fails(start):
    site = start("slack")
    site.healthy.failing["switch"] = 404
    site.wait(lambda: site.told("QuorumReceiverFailing"), seconds=300)
    gauges = {re.search('integration="(.*?)"', key)[1]: value for key, value in site.node.metrics().items() if "receiver_failing{" in key}
    assert gauges == {"slack": 0, "webhook": 0, "discord": 1} and site.alarms == {"QuorumReceiverFailing"}
    assert "Notifications to heartbeat (discord) fail." in site.node.run("status").stdout
    assert "to heartbeat (discord) fail" in site.node.succeed("alerts", "test")


def a_pager_takes_no_resolves(start):
    site = start("webhook", lambda tried, healthy: {"notify": {"webhook_configs": [{"url": tried.split("+")[1], "send_resolved": False}]}})
    site.node.succeed("alerts", "test")
    site.wait_for_heartbeats(3)
    assert not site.alarms and "accepted and sent" in site.node.run("alerts", "test").stdout


def post_foreign(site, number, **labels):
    """Somebody else's page, in a group of its own."""
    site.alertmanager.post([alert("QuorumServerDown", f"foreign-{number}", labels, summary=f"foreign-{number}")])


def two_notifications_arrive_at_their_second_attempt(start):
    site = start("slack")
    for number in range(2):
        site.tried.failing["slack"] = "blip"
        post_foreign(site, number)
        site.wait(lambda number=number: f"foreign-{number}" in str(site.inbox))
        time.sleep(60)
    site.wait_for_heartbeats(1)
    assert not site.alarms and not site.tried.failing


def a_team_without_targets_fails(start):
    site = start("slack", lambda tried, healthy: {"notify": healthy, "owners": [{"name": "hr", "matchers": "team=hr", "notify": tried}]})
    site.tried.failing["slack"] = 404
    post_foreign(site, 0, team="hr")
    site.wait(lambda: site.alarms)
    site.wait_for_heartbeats(1)
    assert site.alarms == {"QuorumReceiverFailing"}


def the_pager_is_busy_and_then_hangs(start):
    site = start("slack", lambda tried, healthy: {"notify": [tried], "warnings": [tried if HAS_NAMES else healthy]})
    site.tried.failing["slack"] = "slow"
    for number in range(55):
        post_foreign(site, number)
        time.sleep(2)
    assert len(site.inbox) > 40 and not site.listed("QuorumReceiverFailing")
    site.tried.failing["slack"] = "hang"
    site.targets["first-db"].kill()
    site.wait_for_pause()
    site.tried.failing.clear()


def targets_recover_while_the_machine_has_no_power(start):
    site = start("mail")
    for count, (name, target) in enumerate(site.targets.items()):
        target.kill()
        site.wait(lambda count=count: len(site.told("QuorumServerDown")) > 2 * count)
        # Alertmanager saves its log of notifications meanwhile.
        time.sleep(20)
        site.alertmanager.process.kill()
        site.node.kill("a")
        target.start()
        with STARTING:
            site.alertmanager = site.start_alertmanager()
        # Alertmanager returns after the node has seen the target up, and has crashed once more.
        site.node.start("a")
        site.node.wait_for(dict.fromkeys(site.targets, "up"))
        site.node.kill("a")
        site.node.command[-1] = f"--alert.alertmanager={site.alertmanager.url}"
        site.node.start("a")
        site.wait(lambda name=name: f"{name} recovered" in str(site.inbox))
    site.wait_for_heartbeats(2)
    told = site.told("QuorumServerDown")
    assert [one["annotations"].get("outcome") for one in told] == [None, "recovered"] * 2
    assert [one["labels"] for one in told[::2]] == [one["labels"] for one in told[1::2]]


STORIES = {f"{kind}_{word}": partial(one_of_two_pagers_fails, kind=kind, fault=fault)
           for kind in INTEGRATIONS for word, fault in {"refuses": 404, "hangs": "hang"}.items()}
STORIES |= {f"{kind}_fails_once": partial(the_only_pager_fails_once, kind=kind) for kind in INTEGRATIONS}
STORIES |= {story.__name__: story for story in [
    a_test_finds_the_only_pager_dead, an_owner_fails, the_other_pager_is_off_duty, the_switch_fails, a_pager_takes_no_resolves,
    two_notifications_arrive_at_their_second_attempt, a_team_without_targets_fails, the_pager_is_busy_and_then_hangs,
    targets_recover_while_the_machine_has_no_power]}


@pytest.fixture(scope="module")
def running(request, tmp_path_factory, binary):
    def run(name, directory):
        with ExitStack() as stack:
            STORIES[name](partial(Site, stack, directory, binary))
    chosen = [item.callspec.params["name"] for item in request.session.items if item.module is request.module]
    with ThreadPoolExecutor(len(chosen)) as pool:
        yield {name: pool.submit(run, name, tmp_path_factory.mktemp(name)) for name in chosen}


@pytest.mark.parametrize("name", STORIES)
def test_story(running, name):
    running[name].result()
