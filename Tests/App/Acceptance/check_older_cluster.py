"""A cluster of the program in OLDER_BINARY, which this one refuses as a peer, is upgraded during an outage. For `make test-upgrade`."""

import json
import os
import time
from pathlib import Path

import pytest
from alertmanagers import Alertmanager, Target, Webhook, watch
from check_spanning_outage import PAGE, lead, pages
from programs import Cluster, eventually

OLDER, FORMER = (Path(os.environ.get(name, "")).resolve() for name in ["OLDER_BINARY", "FORMER_BINARY"])


class Site:
    """`blink` has had an outage, and `dead` has one that has paged."""

    def __init__(self, stack, directory):
        self.webhook = Webhook(stack)
        self.alertmanager = Alertmanager(stack, directory / "am", self.webhook)
        self.targets = {name: Target(stack) for name in ["dead", "blink", "x", "y", "z"]}
        self.cluster = Cluster(stack, directory, OLDER, watch(directory, self.targets), "--watch.interval=500ms", "--alert.for=2s",
                               f"--alert.alertmanager={self.alertmanager.url}")
        self.states = dict.fromkeys(self.targets, "up")
        self.cluster.wait_for(self.states)
        for name in "dead", "blink":
            self.targets[name].kill()
            self.webhook.wait_for("firing", PAGE, name)
        self.targets["blink"].start()
        self.webhook.wait_for("resolved", PAGE, "blink")
        self.states["dead"] = "down"
        self.cluster.succeed("maintenance", "on", "x", "--for=1h", "--reason=kept")
        self.states["x"] = "maintenance"
        self.history = self.outages("a")

    def outages(self, node):
        self.cluster.wait_for(self.states, name=node)
        shown = {name: json.loads(self.cluster.get(f"/api/v1/target?name={name}", node)) for name in ["dead", "blink"]}
        return {name: [(one["start"], one.get("end")) for one in target["history"]["outages"]] for name, target in shown.items()}

    def install(self, program, names):
        self.cluster.command[0] = program
        for name in names:
            self.cluster.kill(name)
        for name in names:
            self.cluster.start(name)

    def roll(self, program, names):
        for name in names:
            self.install(program, name)
            lead(self.cluster, self.alertmanager, name)

    def expect_nothing_lost(self):
        lead(self.cluster, self.alertmanager, "b")
        assert [len(outages) for outages in self.history.values()] == [1, 1]
        assert [self.outages(node) for node in "abc"] == [self.history] * 3
        assert "blink" in self.cluster.succeed("events")
        time.sleep(6)
        self.targets["dead"].start()
        self.webhook.wait_for("resolved", PAGE, "dead")
        assert pages(self.webhook) == {"dead": 1, "blink": 1}

    def expect_advice(self, name, words):
        def check():
            assert words in self.cluster.log(name).replace("\\", "")
        eventually(check)


@pytest.fixture
def site(cleanup, tmp_path):
    return Site(cleanup, tmp_path)


def test_all_nodes_are_upgraded_together(site, binary):
    site.install(binary, "abc")
    site.expect_nothing_lost()


def test_the_first_upgraded_node_is_refused_and_its_advice_keeps_the_quorum(site, binary):
    site.install(binary, "a")
    site.expect_advice("a", 'install 1.5.0 on "a" first')
    site.cluster.succeed("transfer-leadership", "--to=b", name="b")
    assert "1.5.0" in site.cluster.run("status").stdout
    site.roll(FORMER, "abc")
    site.roll(binary, "abc")
    site.expect_nothing_lost()


def test_the_last_old_node_is_refused_until_it_is_upgraded(site, binary):
    site.install(binary, "ab")
    site.expect_advice("c", 'Otherwise upgrade "c"')
    lead(site.cluster, site.alertmanager, "a")
    site.roll(binary, "c")
    site.expect_nothing_lost()
