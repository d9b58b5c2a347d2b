"""A dead gateway, an edit and a reboot, on real nodes with a real Alertmanager. The tests share one outage."""

# When a repaired target still pages:
# - A target that is repaired 12 s before its alert would fire can still page in these cases:
#   - The target limits the rate of requests, or its probes take several seconds.
#   - Shortly before the repair, the target responded once and then failed again.
#   - The hold is under 30 s, or it runs out for more than 1,000 targets at the same time.
#
# The option `--alert.stopped-for`:
# - While the member's page is delayed, you also get no warning about the Alertmanager on the same machine, provided that its URL has the
#   same host as the member's address.

import json
import os
import time

import pytest

from alertmanagers import Alertmanager, Target, Webhook
from browser import Browser, each, text
from programs import Cluster, eventually, fetch


class Site:
    def __init__(self, stack, directory, binary):
        self.directory, self.webhook = directory, Webhook(stack)
        self.alertmanager = Alertmanager(stack, directory / "am", self.webhook)
        self.targets = {name: Target(stack) for name in ["gateway", "db", "web", "mail"]}
        self.write_list("gateway")
        self.cluster = Cluster(stack, directory, binary, "--watch.file=tcp=targets.json", "--watch.interval=1s", "--alert.for=0s",
                               "--alert.stopped-for=10m", f"--alert.alertmanager={self.alertmanager.url}")
        self.cluster.wait_for(dict.fromkeys(self.targets, "up"))
        self.targets["gateway"].kill()
        self.webhook.wait_for("firing", "QuorumServerDown", "gateway")
        for name in "db", "web":
            self.targets[name].kill()
        self.expect_status("2 targets wait behind it.")

    def write_list(self, parent):
        (self.directory / "new.json").write_text(json.dumps([
            {"targets": [target.address], "labels": {"member": name, "quorum_depends_on": parent}}
            for name, target in self.targets.items()]))
        os.replace(self.directory / "new.json", self.directory / "targets.json")

    def expect_status(self, words):
        def check():
            assert words in self.cluster.run("status").stdout
        eventually(check)

    def expect_alerts(self, *expected):
        def check():
            assert [(alert["labels"]["member"], alert["annotations"]["title"], alert["annotations"].get("waiting_targets"))
                    for alert in self.alertmanager.alerts("QuorumServerDown")] == list(expected)
        eventually(check)


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    return Site(stack, tmp_path_factory.mktemp("site"), binary)


def test_the_status_page_shows_targets_below_their_parent(site, cleanup):
    browser = Browser(cleanup, site.directory)
    browser.open(f"http://{site.cluster.web['b']}/")
    browser.wait(text(".behind summary"), "2 targets wait behind it.")
    browser.value("document.querySelector('.behind summary').click()")
    browser.wait(each(".behind .name") + ".sort()", ["db", "web"])
    browser.wait(each("#targets > li > .who .name"), ["gateway"])
    browser.picture("gateway")
    assert browser.errors == []


def test_a_renamed_gateway_keeps_its_alert_and_what_stays_dead_behind_it_pages(site):
    site.expect_alerts(("gateway", "gateway", "2"))
    assert "No alert yet: it depends on gateway." in site.cluster.run("watch", "show", "db").stdout
    assert site.alertmanager.alerts("QuorumServerDown")[0]["annotations"]["waiting_names"] == "db and web"
    assert "no page yet, because a parent is down: gateway" in site.cluster.succeed("events", "--target=db", "--since=2 hours ago")
    planned = site.cluster.succeed("maintenance", "on", "gateway", "--at=" + time.strftime("%FT%TZ", time.gmtime(time.time() + 7200)),
                                   "--for=1h", "--reason=later")
    assert "; 3 targets depend on it: " in planned and "warns after five minutes" in planned
    since = site.cluster.targets()["gateway"]["since"]
    site.targets["router"] = site.targets.pop("gateway")
    site.write_list("router")
    site.expect_alerts(("gateway", "router", "2"))
    site.cluster.wait_for({"router": "down", "db": "down", "web": "down", "mail": "up"})
    assert site.cluster.targets()["router"]["since"] == since
    assert json.loads(site.cluster.get("/api/v1/target?name=gateway"))["target"]["name"] == "router"
    assert "router" in site.cluster.succeed("watch", "show", "gateway")
    for name in "router", "gateway":
        assert "2 targets wait behind it" in site.cluster.succeed("alerts", "silence", name, "--for=1h", "--reason=on it")
    site.targets["web"].start()
    site.expect_alerts(("gateway", "router", "1"))
    site.targets["router"].start()
    site.expect_alerts(("db", "db", None))
    assert site.webhook.statuses("QuorumServerDown", "web") == []


def test_a_clean_shutdown_does_not_page(site):
    site.cluster.running["c"].terminate()
    site.expect_status("No alert yet: after a clean shutdown, a member gets time to return.")
    members = json.loads(fetch(f"http://{site.cluster.web['a']}/api/v1/status"))["members"]
    assert [member["page"]["reason"] for member in members if "page" in member] == ["stopped"]
    assert site.alertmanager.alerts("QuorumNodeDown") == []


def test_maintenance_counts_the_targets_behind_a_parent(site):
    assert "; 3 targets depend on it" in site.cluster.succeed("maintenance", "on", "router", "--for=1h", "--reason=move")
    assert "depend" not in site.cluster.succeed("maintenance", "on", "mail", "--for=1h", "--reason=move")


def test_a_missing_parent_is_a_finding(site):
    site.write_list("nobody")
    site.expect_status('no target is called "nobody"')
