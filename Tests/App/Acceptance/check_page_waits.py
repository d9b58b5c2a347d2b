"""No wait loses a page, and none ends too early. For `make test-waits`.

The nodes and the Alertmanager keep their default times, so the stories mostly wait. All that are selected begin at once, each on a thread.
SiteStoryTests has further stories in virtual time.
"""

# What an edit during an outage does to the page:
# - You add the new name first, and remove the old one later. If both entries have the same labels and the same hold, the new entry does not
#   page. It takes over the alert when you remove the old entry.
# - You rename the target, and give its old name to another target. The alert resolves, and the renamed target pages under its new name.
# - The target is removed. The alert resolves. If you add the same name again within five minutes and the target is still down, the hold
#   does not start again.

import http.server
import json
import os
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from alertmanagers import Alertmanager, Target, Webhook
from programs import Cluster, eventually, free_addresses, serve

PAGE, WARNING = "QuorumServerDown", "QuorumServerWaiting"
PROMISED_SECONDS = 900
# The hold, `group_wait` and `group_interval`, with time for a verdict.
PAGING_SECONDS = 120
# One worker plays all stories.
pytestmark = pytest.mark.xdist_group("stories")


class Rack:
    """Any number of URLs on one port. They lose power together, and each can respond with status 503."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(503 if self.path[1:] in self.server.failing else 200)
            self.end_headers()

        def log_message(self, *words: object) -> None:
            pass

    def __init__(self, stack: ExitStack, address: str) -> None:
        self.address = address
        self.failing: set[str] = set()
        self.running = stack.enter_context(ExitStack())
        self.start()

    def start(self) -> None:
        host, port = self.address.split(":")
        server = http.server.ThreadingHTTPServer((host, int(port)), self.Handler)
        server.failing = self.failing
        serve(self.running, server)

    def kill(self) -> None:
        self.running.close()


class Monitoring:
    """A cluster and its Alertmanager. Each story is a team with a route of its own, and most targets stay healthy."""

    def __init__(self, stack: ExitStack, directory: Path, binary: Path, names: str, healthy: int) -> None:
        self.stack = stack
        self.directory = directory
        self.lock = threading.Lock()
        self.groups: list[dict[str, Any]] = []
        self.webhook = Webhook(stack)
        routes = "\n        ".join(f'- {{matchers: [team="{name}"], receiver: pager}}' for name in STORIES)
        self.alertmanager = Alertmanager(stack, directory / "alertmanager", self.webhook, receivers=["pager", "tickets"],
                                         changes={'# - {matchers: [team="db"], receiver: db-pager}': routes})
        rack = Rack(stack, free_addresses(1)[0])
        self.add([{"targets": [f"http://{rack.address}/{number}" for number in range(healthy)],
                   "labels": {"module": "http", "__watch_interval__": "1m"}}])
        self.cluster = Cluster(stack, directory, binary, "--watch.file=targets.json", "--alert.stopped-for=5m",
                               f"--alert.alertmanager={self.alertmanager.url}", names=names)

    def add(self, groups: list[dict[str, Any]]) -> None:
        with self.lock:
            self.groups += groups
            (self.directory / "new.json").write_text(json.dumps(self.groups))
            os.replace(self.directory / "new.json", self.directory / "targets.json")


class Site:
    """The gateway and the rack of one story. Its methods take and return names without the team's prefix."""

    def __init__(self, monitoring: Monitoring, team: str) -> None:
        self.monitoring = monitoring
        self.cluster = monitoring.cluster
        self.team = team
        self.gateway = Target(monitoring.stack)
        self.rack = Rack(monitoring.stack, free_addresses(1)[0])

    def full(self, name: str) -> str:
        return f"{self.team}-{name}"

    def add(self, names: list[str], address: str | None = None, parent: str | None = "gateway") -> list[str]:
        labels = {"team": self.team, "module": "tcp" if address else "http", "__watch_interval__": "5s"}
        labels |= {"quorum_depends_on": self.full(parent)} if parent else {}
        self.monitoring.add([{"targets": [address or f"http://{self.rack.address}/{name}"], "labels": labels | {"member": self.full(name)}}
                             for name in names])
        return names

    def begin(self, names: list[str]) -> None:
        self.add(["gateway"], self.gateway.address, parent=None)
        self.wait_for("up", ["gateway", *names])

    def switch_off(self) -> None:
        for part in self.gateway, self.rack:
            part.kill()

    def switch_on(self) -> None:
        for part in self.rack, self.gateway:
            part.start()

    def states(self, names: list[str]) -> list[str]:
        targets = self.cluster.targets()
        return [targets.get(self.full(name), {}).get("state", "missing") for name in names]

    def wait_for(self, state: str, names: list[str]) -> None:
        def check() -> None:
            assert self.states(names) == [state] * len(names)
        eventually(check, pause=3)

    def received(self, alert_name: str) -> list[dict[str, Any]]:
        """Each alert that fired in a notification, with the key of its route and group."""
        return [alert | {"group": one["groupKey"]} for one in list(self.monitoring.webhook.notifications) for alert in one["alerts"]
                if (alert["labels"]["alertname"], alert["labels"].get("team"), alert["status"]) == (alert_name, self.team, "firing")]

    def notified(self, alert_name: str = PAGE) -> list[str]:
        members = {alert["fingerprint"]: alert["labels"]["member"] for alert in self.received(alert_name)}
        return sorted(member.removeprefix(self.full("")) for member in members.values())

    def expect(self, alert_name: str, names: list[str], seconds: int = PAGING_SECONDS) -> None:
        def check() -> None:
            assert self.notified(alert_name) == sorted(names), f"{alert_name} has come for {self.notified(alert_name)}, not {names}"
        eventually(check, seconds, pause=1)


def a_silenced_gateway_lowers_pages_to_warnings(site: Site) -> None:
    site.begin(site.add(["db", "web"]))
    site.rack.failing.add("db")
    site.switch_off()
    began = time.monotonic()
    site.expect(PAGE, ["gateway"])
    site.cluster.succeed("alerts", "silence", site.full("gateway"), "--for=2h", "--reason=on it")
    site.expect(WARNING, ["db", "web"], PROMISED_SECONDS - PAGING_SECONDS)
    assert time.monotonic() - began > 300 and site.notified() == ["gateway"]
    for alert in site.received(WARNING):
        assert f'team="{site.team}"' in alert["group"] and alert["labels"]["severity"] == "warning"
        assert site.full("gateway") in alert["annotations"]["summary"]
    assert f"Only a warning so far: it depends on {site.full('gateway')}." in site.cluster.run("watch", "show", site.full("db")).stdout
    site.switch_on()
    site.expect(PAGE, ["gateway", "db"])
    assert [alert for alert in site.monitoring.alertmanager.alerts(WARNING) if alert["labels"]["team"] == site.team] == []


def a_member_that_cannot_start_after_a_crash_pages_after_the_usual_hold(site: Site) -> None:
    site.begin([])
    site.cluster.kill("d")
    Target(site.monitoring.stack, site.cluster.web["d"])
    deadline = time.monotonic() + PAGING_SECONDS
    while time.monotonic() < deadline and not site.monitoring.webhook.about("QuorumNodeDown", "d"):
        site.cluster.start("d")
        assert site.cluster.running["d"].wait(60) == 1
        time.sleep(2)
    assert site.monitoring.webhook.statuses("QuorumNodeDown", "d") == ["firing"]
    alerts = [alert for alert in site.monitoring.alertmanager.alerts("QuorumNodeDown") if alert["labels"]["member"] == "d"]
    assert len(alerts) == 1 and "shut down" not in json.dumps(alerts[0]["annotations"])


def a_member_that_keeps_rebooting_pages(site: Site) -> None:
    site.begin([])
    for away in 120, 240, 360:
        process = site.cluster.running["e"]
        process.terminate()
        assert process.wait(60) == 0
        time.sleep(120)
        assert site.monitoring.webhook.statuses("QuorumNodeDown", "e") == ([] if away < 300 else ["firing"]), f"after {away} s away"
        site.cluster.start("e")
        time.sleep(30)


# These share five nodes, on which no other target changes.
QUIET: dict[str, Callable[[Site], None]] = {
    "crash": a_member_that_cannot_start_after_a_crash_pages_after_the_usual_hold,
    "reboots": a_member_that_keeps_rebooting_pages,
}
STORIES: dict[str, Callable[[Site], None]] = QUIET | {"silenced": a_silenced_gateway_lowers_pages_to_warnings}


@pytest.fixture(scope="module")
def stories(request: pytest.FixtureRequest, stack: ExitStack, tmp_path_factory: pytest.TempPathFactory,
            binary: Path) -> Iterator[dict[str, Future[None]]]:
    names = [item.callspec.params["name"] for item in request.session.items if item.module is request.module]
    quiet = Monitoring(stack, tmp_path_factory.mktemp("quiet"), binary, names="abcde", healthy=5)
    busy = Monitoring(stack, tmp_path_factory.mktemp("busy"), binary, names="abc", healthy=100)
    sites = {name: Site(quiet if name in QUIET else busy, name) for name in names}
    with ThreadPoolExecutor(len(names)) as threads:
        yield {name: threads.submit(STORIES[name], site) for name, site in sites.items()}


@pytest.mark.parametrize("name", STORIES)
def test_story(stories: dict[str, Future[None]], name: str) -> None:
    stories[name].result()
