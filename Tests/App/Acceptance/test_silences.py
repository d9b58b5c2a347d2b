"""Silences in real Alertmanagers, of which two are peers, and the page of a bad night. The tests share one outage."""

# Special cases of silences:
# - You silence a warning. Or you silence an alert that Prometheus sends about a member or the quorum. These alerts have no label `since`,
#   so the silence also applies if they resolve and fire again.
# - `QuorumMostServersDown` fires. That alert is silenced only while every target that is down is silenced. To silence all of them, use
#   `alerts silence --all`.
# - Prometheus sends alerts too. Prometheus's firing alerts are silenced too. If Prometheus's rules later take over a member's alert from
#   the cluster, you are paged again. If several clusters share an Alertmanager, give each a label `cluster` in `--alert.label`.
# - You created the silence directly in Alertmanager: `unsilence` ends that silence, unless it also covers other targets. quorum-exporter
#   does not show a silence that matches only on Prometheus's external labels.

import functools
import http.server
import json
import re
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta, timezone

import pytest

from alertmanagers import Alertmanager, Target, Webhook
from browser import LAPTOP, PHONE, Browser, each, text
from programs import HOST, WITHOUT_PROXY, Cluster, eventually, fetch, free_addresses, serve

RACK = ["db1", "db.2", "db|3"]
MARKUP = "<img src=x onerror=alert(1)>" + "w" * 80
JSON = {"Content-Type": "application/json"}


def by_hand(matchers, comment):
    now = datetime.now(timezone(timedelta(hours=2)))
    return json.dumps({
        "matchers": [{"name": name, "value": value, "isRegex": "*" in value} for name, value in matchers.items()], "comment": comment,
        "createdBy": "<b>bob</b>", "startsAt": now.isoformat(), "endsAt": (now + timedelta(hours=1)).isoformat()}).encode()


class Night:
    def __init__(self, stack, directory, binary):
        self.directory, self.webhook, self.dead_alertmanager = directory, Webhook(stack), None
        gossip = free_addresses(2)
        peer = [f"--cluster.peer={address}" for address in gossip] + ["--cluster.peer-timeout=1s", "--cluster.settle-timeout=1s"]
        flags = [[f"--cluster.listen-address={address}", *peer] for address in gossip] + [["--cluster.listen-address="]]
        self.alertmanagers = [Alertmanager(stack, directory / f"am{at}", self.webhook, flags=own) for at, own in enumerate(flags)]
        self.targets = {name: Target(stack) for name in [*RACK, "api", "web", "mail", "cache", "queue"]}
        self.write_list()
        self.cluster = Cluster(
            stack, directory, binary, "--watch.file=tcp=targets.json", "--watch.interval=1s", "--alert.for=0s", "--alert.label=cluster=one",
            f"--web.public-listen-address={HOST}:0", *(f"--alert.alertmanager={one.url}" for one in self.alertmanagers))
        self.cluster.wait_for(dict.fromkeys(self.targets, "up"))
        eventually(self.are_peers)
        self.stack, self.url = stack, f"http://{self.cluster.web['a']}/"
        self.kill(*RACK, "api")

    @functools.cached_property
    def browser(self) -> Browser:
        """Started at its first use, so that the other tests need none."""
        browser = Browser(self.stack, self.directory)

        @self.stack.callback
        def expect_no_errors() -> None:
            assert browser.errors == []
        return browser

    def write_list(self):
        (self.directory / "targets.json").write_text(json.dumps([
            {"targets": [target.address], "labels": {
                "member": name, "rack": "r7" if name in RACK else "r1", "instance": target.address, "quorum_public": "true",
                "quorum_title": name}}
            for name, target in self.targets.items()]))

    def are_peers(self):
        assert [len(json.loads(fetch(f"{one.url}/api/v2/status"))["cluster"]["peers"]) for one in self.alertmanagers[:2]] == [2, 2]

    def kill(self, *names):
        began = time.monotonic()
        for name in names:
            self.targets[name].kill()
        for name in names:
            self.webhook.wait_for("firing", "QuorumServerDown", name, after=began)

        def have_all():
            for one in self.alertmanagers:
                assert set(names) <= {alert["labels"]["member"] for alert in one.alerts("QuorumServerDown")}
        eventually(have_all)

    def lose_machine(self):
        """Kills c and one of the peers, unless they are dead already."""
        if not self.dead_alertmanager:
            self.cluster.kill("c")
            self.dead_alertmanager = self.alertmanagers.pop(0)
            self.dead_alertmanager.process.kill()

    def has_only_its_outage(self):
        for one in self.alertmanagers:
            assert sorted(alert["labels"]["member"] for alert in one.alerts("QuorumServerDown")) == sorted([*RACK, "api"])
            assert not one.alerts("QuorumMostServersDown")

    def expire_silences(self):
        def expire():
            for one, ids in zip(self.alertmanagers, self.ids(), strict=True):
                for silence in ids:
                    WITHOUT_PROXY.open(urllib.request.Request(f"{one.url}/api/v2/silence/{silence}", method="DELETE"), timeout=120).close()
            assert not any(self.ids())
        eventually(expire)

    def with_timely_gossip(self, check):
        """A node rightly gives a peer its own copy of a silence when gossip takes 3 s. Only then does a failed `check` start afresh."""
        for _ in range(5):
            with ThreadPoolExecutor(1) as pool:
                began, attempt = time.time(), pool.submit(check)
                delay = self.longest_gossip(began, attempt.done)
            # The node's last look at the peer comes a little before those 3 s are over.
            if not attempt.exception() or delay < 2.5:
                break
            self.expire_silences()
        attempt.result()

    def longest_gossip(self, began, is_over):
        """Watches the peers until `is_over`. Returns the most seconds that a new silence of the first took to show at the second."""
        def starts(one):
            silences = json.loads(fetch(f"{one.url}/api/v2/silences"))
            return {silence["id"]: datetime.fromisoformat(silence["startsAt"]).timestamp() for silence in silences}

        first, second = self.alertmanagers[:2]
        arrivals = {}
        while not is_over():
            time.sleep(0.1)
            arrivals = dict.fromkeys(starts(second), time.time()) | arrivals
        return max((arrivals.get(silence, time.time()) - start for silence, start in starts(first).items() if start >= began), default=0)

    def alerts(self, *words, name="a", status=0):
        result = self.cluster.run("alerts", *words, name=name)
        assert result.returncode == status, result.stdout + result.stderr
        return result.stdout + result.stderr

    def silence(self, *words, reason="on it", **options):
        return self.alerts("silence", *words, "--for=2h", f"--reason={reason}", "--author=ann", **options)

    def post(self, path, body, to=(0, 2)):
        for at in to:
            fetch(f"{self.alertmanagers[at].url}/api/v2/{path}", body, JSON)

    def ids(self):
        """Of the active silences, for each Alertmanager."""
        return [[silence["id"] for silence in json.loads(fetch(f"{one.url}/api/v2/silences")) if silence["status"]["state"] == "active"]
                for one in self.alertmanagers]

    def expect_resolved(self, name):
        def check():
            assert all(alert["labels"]["member"] != name for one in self.alertmanagers for alert in one.alerts("QuorumServerDown"))
        eventually(check)

    def expect_silenced(self, *expected):
        """By Alertmanager's own account. An alert is its `member`, or else its name."""
        def check():
            for one in self.alertmanagers:
                found = [alert["labels"] for alert in json.loads(fetch(f"{one.url}/api/v2/alerts")) if alert["status"]["silencedBy"]]
                assert sorted(labels.get("member", labels["alertname"]) for labels in found) == sorted(expected)
        eventually(check)

    def expect_shown(self, *expected, name="a"):
        def check():
            silences = json.loads(self.cluster.get("/api/v1/status", name)).get("silences", [])
            assert sorted((one["titles"], one["reason"], one.get("missing_in", [])) for one in silences) == sorted(expected)
            return silences
        return eventually(check)


@pytest.fixture(scope="module")
def nights(stack, tmp_path_factory, binary):
    """Gives the shared night without silences. A new one begins when a test needs the machine that another has killed."""
    running, night = stack.enter_context(ExitStack()), None

    def get(needs_all_machines):
        nonlocal night
        if night is None or (needs_all_machines and night.dead_alertmanager):
            running.close()
            night = Night(running, tmp_path_factory.mktemp("night"), binary)
        night.expire_silences()
        if not night.dead_alertmanager:
            eventually(night.has_only_its_outage)
        return night
    return get


@pytest.fixture
def night(nights):
    return nights(needs_all_machines=True)


@pytest.fixture
def bad_night(nights):
    night = nights(needs_all_machines=False)
    night.lose_machine()
    return night


def test_a_silence_is_shared_by_peers_shown_by_every_node_and_ends_with_its_outage(night):
    def silence():
        output = night.silence("api", reason="disk ordered", name="b")
        assert "QuorumServerDown of api: silenced until" in output and "sends no resolve" in output
        one, peer, lone = night.ids()
        assert len(one) == len(lone) == 1 and one == peer != lone
    night.with_timely_gossip(silence)
    night.expect_silenced("api")
    for name in "bac":
        [shown] = night.expect_shown((["api"], "disk ordered", []), name=name)
        assert re.search(r"\napi +QuorumServerDown +ann +\S+ +disk ordered\n", night.cluster.run("status", name=name).stdout)
    assert timedelta(hours=1) < datetime.fromisoformat(shown["until"]) - datetime.now(UTC) <= timedelta(hours=2)
    assert night.cluster.targets()["api"]["state"] == "down"
    night.browser.open(night.url + "?target=api", PHONE)
    night.browser.wait(text("#banner"), re.compile(r"api is down.*Silenced by ann until .*: disk ordered\.", re.S))
    night.browser.picture("silenced-target")
    public = "http://" + re.findall(r"serves the public status page.* listen=\"?([\d.:]+)", night.cluster.log())[-1]
    assert not re.search("(?i)silence|disk ordered", fetch(f"{public}/status.json") + fetch(f"{public}/"))

    earlier = len(night.webhook.statuses("QuorumServerDown", "api"))
    night.targets["api"].start()
    night.expect_resolved("api")
    night.kill("api")
    night.expect_silenced()
    night.expect_shown()
    assert "resolved" not in night.webhook.statuses("QuorumServerDown", "api")[earlier:]
    night.alerts("unsilence", "api")
    assert night.ids() == [[], [], []]


def test_a_group_is_one_silence_from_which_a_target_can_leave(night):
    def silence_twice():
        assert "of 3 targets" in night.silence("--label=rack=r7", reason="first")
        night.silence("--label=rack=r7", reason="no power", name="c")
        assert [len(ids) for ids in night.ids()] == [1, 1, 1]
    night.with_timely_gossip(silence_twice)
    night.expect_silenced(*RACK)
    assert night.alerts("unsilence", "db.2").startswith("ended the silence of db.2\nThe cause of QuorumServerDown remains. The next ")
    night.expect_silenced("db1", "db|3")
    night.expect_shown((["db1", "db|3"], "no power", []))
    night.alerts("unsilence", "--label=rack=r7")
    night.expect_silenced()


def test_alerts_from_prometheus_are_silenced_but_not_those_of_another_cluster(night, cleanup):
    [own] = [alert["labels"] for alert in night.alertmanagers[0].alerts("QuorumServerDown") if alert["labels"]["member"] == "api"]
    scraped = {name: value for name, value in own.items() if name not in ["sender", "quorum_cluster_id"]} | {"replica": "p1"}
    slow = {"alertname": "QuorumServerSlow", "member": "web", "cluster": "one"}
    alerts = [scraped, slow, scraped | {"cluster": "two"}, slow | {"cluster": "two"}, own | {"quorum_cluster_id": "other"}]

    def post(**times):
        night.post("alerts", json.dumps([{"labels": labels} | times for labels in alerts]).encode(), to=range(3))
    post()
    cleanup.callback(lambda: post(startsAt="2020-01-01T00:00:00Z", endsAt=datetime.now(UTC).isoformat()))
    night.silence("api")
    assert "The next QuorumServerSlow in that time is silenced too" in night.silence("web")
    night.expect_silenced("api", "api", "web")
    night.expect_shown((["api", "web"], "on it", []))
    night.alerts("unsilence", "--all")
    night.expect_silenced()


def test_a_silence_stays_in_sight_when_its_target_gets_another_dead_address(night):
    night.silence("api")
    moved = night.targets["api"] = Target(night.cluster.stack)
    moved.kill()
    night.write_list()

    def has_moved():
        target = night.cluster.targets()["api"]
        assert (target["address"], target["state"]) == (moved.address, "down")
    eventually(has_moved)
    # This makes the node match all silences anew.
    night.silence("db1", reason="other")
    night.expect_silenced("api", "db1")
    night.expect_shown((["api"], "on it", []), (["db1"], "other", []))
    night.alerts("unsilence", "--all")


def test_a_silence_with_all_labels_of_the_clusters_own_warning_is_shown_and_ended(cleanup, tmp_path, start_cluster):
    class Slow(Webhook.Handler):
        def do_GET(self):
            time.sleep(0.05)
            self.send_response(200)
            self.end_headers()

    site = serve(cleanup, http.server.ThreadingHTTPServer((HOST, 0), Slow))
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"http://{HOST}:{site.server_port}/"], "labels": {"member": "shop"}}]))
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", Webhook(cleanup))
    node = start_cluster("--watch.file=targets.json", "--watch.interval=500ms", "--watch.slow-above=10ms", "--alert.for=0s",
                         "--alert.warnings", f"--alert.alertmanager={alertmanager.url}", names="a")

    def labels():
        assert (alerts := alertmanager.alerts("QuorumServerSlow"))
        return alerts[0]["labels"]
    fetch(f"{alertmanager.url}/api/v2/silences", by_hand(eventually(labels), "known"), JSON)

    def is_shown():
        assert re.search(r"\nshop +QuorumServerSlow .* known\n", node.run("status").stdout)
    eventually(is_shown)
    assert node.run("alerts", "unsilence", "shop").stdout.startswith("ended the silence of shop\n")


def test_a_mass_failure_is_silenced_with_the_last_of_its_targets(night, cleanup):
    cleanup.callback(night.targets["web"].start)
    night.kill("web")
    night.webhook.wait_for("firing", "QuorumMostServersDown")
    assert "QuorumMostServersDown still notifies" in night.silence("--label=rack=r7")
    night.expect_silenced(*RACK)
    night.silence("--label=rack=r1")
    night.expect_silenced(*RACK, "api", "web", "QuorumMostServersDown")
    assert night.expect_shown((["api", "db.2", "db1"], "on it", []))[0]["alerts"] == ["QuorumMostServersDown", "QuorumServerDown"]
    night.alerts("unsilence", "web")
    night.expect_silenced(*RACK, "api")
    night.alerts("unsilence", "--all")


@pytest.mark.parametrize("words, error", [
    ("silence mail --for=1h --reason=x", "no alert fires for mail"), ("silence nobody --for=1h --reason=x", "nobody"),
    ("silence api --all --for=1h --reason=x", "give one of"), ("silence api --for=31d --reason=x", "--for"),
    (f"silence api --for=1h --reason={'x' * 201}", "reason"), ("unsilence mail", "no silence covers mail"),
], ids=["up", "unknown", "two choices", "long time", "long reason", "no silence"])
def test_a_command_that_cannot_help_is_refused(night, words, error):
    result = night.cluster.run("alerts", *words.split())
    assert result.returncode != 0 and error in result.stderr, result.stderr


def test_silences_made_in_alertmanager_are_shown_as_text_and_only_narrow_ones_are_ended(night):
    night.post("silences", by_hand({"member": "db.*"}, f"{MARKUP}\n\x1b[2J"), to=[0])
    night.post("silences", by_hand({"member": "api"}, "narrow"))
    night.post("silences", by_hand({"alertname": "DiskFull"}, "not ours"))
    wide = (sorted(RACK), f"{MARKUP} \\u001b[2J", [night.alertmanagers[2].url])
    shown = night.expect_shown(wide, (["api"], "narrow", []))
    assert timedelta(0) < datetime.fromisoformat(shown[0]["until"]) - datetime.now(UTC) <= timedelta(hours=1)
    status = night.cluster.run("status").stdout
    assert "<b>bob</b>" in status and "still notifying" in status and "\x1b" not in status
    night.browser.open(night.url, PHONE)
    night.browser.wait(text("#silences"), re.compile(f"by <b>bob</b> until.*{re.escape(MARKUP)}.*Still notifying", re.S))
    night.browser.wait(text("#targets"), re.compile(r"api.*Silenced\.", re.S))
    assert night.browser.value("[document.images.length, document.documentElement.scrollWidth]") == [1, PHONE[0]]
    night.browser.picture("silences-phone")
    assert "end it in Alertmanager" in night.alerts("unsilence", "db1", status=1)
    night.alerts("unsilence", "api")
    night.expect_shown(wide)


def test_maintenance_for_a_target_that_is_down_says_that_it_resolves_the_alert(night):
    output = night.cluster.succeed("maintenance", "on", "api", "--for=1h", "--reason=x")
    night.expect_resolved("api")
    night.cluster.succeed("maintenance", "off", "api")
    assert "it is down, so this resolves the alert" in output and "alerts silence" in output


def test_when_a_machine_dies_the_other_alertmanagers_get_the_silence(bad_night):
    def silence():
        output = bad_night.silence("c", reason="power supply", status=1)
        assert "QuorumNodeDown of c: silenced" in output and bad_night.dead_alertmanager.url in output
    eventually(silence)
    assert all(alert["status"]["silencedBy"] for one in bad_night.alertmanagers for alert in one.alerts("QuorumNodeDown"))


def test_with_six_kinds_of_trouble_the_first_problem_is_on_the_first_screen(bad_night):
    cluster = bad_night.cluster
    bad_night.post("silences", by_hand({"member": "db.*"}, MARKUP), to=[0])
    bad_night.post("silences", by_hand({"member": "c"}, "power supply"), to=[0, 1])
    assert "alerts silence" not in cluster.succeed("maintenance", "on", "queue", "--for=1h", "--reason=upgrade")
    cluster.kill("a")
    cluster.start("a", f"--watch.prometheus=http://{free_addresses(1)[0]}")
    eventually(lambda: cluster.get("/-/ready"))
    (bad_night.directory / "targets.json").write_text("[")
    expect_first_screen(bad_night, "night-phone", PHONE, "light")
    expect_first_screen(bad_night, "night", LAPTOP, "dark")
    assert "1 of 3 members is down: c" in json.loads(cluster.get("/api/v1/status"))["headline"]["detail"]


def expect_first_screen(night, name, size, theme):
    cluster, browser = night.cluster, night.browser
    browser.open(night.url, size, theme)
    rows = ["1 of 3 members is down: c", "fail at Alertmanager", "target source .* is stale", "list of a is refused", "in maintenance"]
    browser.wait(text("#findings"), re.compile(".*".join(rows), re.S))
    browser.wait(text("#banner"), re.compile(r"^4 of 8 targets are down[^\n]*\.\s+What to do$"))
    browser.wait(text("#targets"), re.compile("rack r7.*api.*refused", re.S))
    browser.picture(name)
    assert browser.value("$('targets').firstChild.getBoundingClientRect().bottom") <= size[1]
    assert browser.value("document.documentElement.scrollWidth") == size[0]
    [row] = [row for row in browser.value(each("#targets > li")) if row.startswith("api")]
    assert row.count(HOST) == row.lower().count("refused") == 1, row
    browser.value("document.querySelector('#findings summary').click()")
    browser.wait(text("#findings"), re.compile(r"No failure tolerance left\.\s+What to do"))
    lines = cluster.run("status").stdout.split("\n\n")[0].splitlines()
    assert lines[0] == browser.value(text("#headline")) and len(lines) > len(rows)
