"""What one node knows to be wrong reaches the status of another, and a person. No Prometheus runs. It needs root."""

import http.server
import json
import os
import re
import shlex
import subprocess
import time

import pytest

from alertmanagers import HURRIED, Alertmanager, Target, Webhook
from hung_disks import start_and_hang
from programs import ROOT, Cluster, Prometheus, eventually, serve
from target_files import FiledCluster

SECRET = "hunter2"
GROUPS = {"a": 61001, "b": 61002, "c": 61003}
# The tests share a cluster, so one worker runs them.
pytestmark = pytest.mark.xdist_group("findings")


class Site(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(403 if self.headers["X-Prober"] == "c" else 200)
        self.end_headers()

    def log_message(self, *words):
        pass


@pytest.fixture(scope="module")
def webhook(network, stack):
    return Webhook(stack)


@pytest.fixture(scope="module")
def healthy(network, stack):
    return f"- {{targets: {[Target(stack).address for _ in range(3)]}, labels: {{module: tcp_connect}}}}\n"


@pytest.fixture(scope="module")
def cluster(stack, tmp_path_factory, binary, webhook, healthy):
    """Only b has a target file, and the store of c has a disk of 200 MB. Each node has a group of its own, for the packet filter."""
    directory = tmp_path_factory.mktemp("findings")
    changes = HURRIED | {"group_wait: 1m": "group_wait: 1s", "group_interval: 5m": "group_interval: 1s"}
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, changes, receivers=["tickets", "pager"])
    (directory / "targets.yml").write_text(healthy)
    (directory / "c").mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=200M", "none", directory / "c"], check=True)
    stack.callback(subprocess.run, ["umount", directory / "c"])
    for name in GROUPS:
        (directory / f"{name}.yml").write_text(
            f"modules: {{named: {{prober: http, http: {{http_headers: {{X-Prober: {{secrets: [{name}]}}}}}}}}}}")

    def launcher(name):
        files = [f"QUORUM_PROBE_CONFIG_FILE={name}.yml", *(["QUORUM_WATCH_FILE=targets.yml"] if name == "b" else [])]
        return ["setpriv", f"--regid={GROUPS[name]}", "--clear-groups", "env", *files]
    flags = ["--alert.warnings", "--alert.for=2s", f"--alert.alertmanager={alertmanager.url}", "--watch.partial-after=10s"]
    cluster = Cluster(stack, directory, binary, *flags, launcher=launcher)
    lead(cluster)
    return cluster


def lead(cluster):
    def check():
        cluster.run("transfer-leadership", "--to", "a")
        assert cluster.leader() == "a"
    eventually(check)


def alerts(webhook):
    return [alert for one in webhook.notifications for alert in one["alerts"]]


def live_through(cluster, webhook, name, kind, words, repair):
    """The finding is one message, is shown by a node that has not detected it, and is resolved."""
    webhook.notifications.clear()
    webhook.wait_for("firing", name)
    assert words in " ".join(alerts(webhook)[0]["annotations"].values())

    def is_shown():
        assert kind in [one["kind"] for one in json.loads(cluster.get("/api/v1/status")).get("findings", [])]
    eventually(is_shown)
    assert f'quorum_finding{{kind="{kind}"' in cluster.get("/metrics") and kind in cluster.log()
    assert SECRET not in cluster.succeed("status") + cluster.log() + json.dumps(alerts(webhook))
    assert SECRET.encode() not in (cluster.directory / "a/quorum.sqlite").read_bytes()
    repair()
    webhook.wait_for("resolved", name)
    assert [(alert["labels"]["alertname"], alert["status"]) for alert in alerts(webhook)] == [(name, "firing"), (name, "resolved")]

    def is_well():
        assert json.loads(cluster.get("/api/v1/status"))["headline"]["level"] == "ok"
    eventually(is_well)


@pytest.mark.parametrize(("entry", "name", "kind", "words"), [
    (f"- {SECRET}: [x]", "QuorumWatchListRefused", "list_refused", "targets.yml:2:3"),
    ("- {targets: [UP], labels: {module: nmed, member: api}}", "QuorumWatchListRefused", "list_refused", "targets.yml:2:"),
    ("- {targets: [UP], labels: {member: api}}\n- {targets: ['127.0.0.1:1'], labels: {member: api}}",
     "QuorumFinding", "entry_ignored", "targets.yml:3:14"),
    ("- {targets: [UP], labels: {quorum_jsn: body.ok}}", "QuorumWatchListRefused", "list_refused", "targets.yml:2:"),
])
def test_an_error_in_a_followers_target_file(stack, cluster, webhook, healthy, entry, name, kind, words):
    file = cluster.directory / "targets.yml"
    file.write_text(healthy + entry.replace("UP", repr(Target(stack).address)))
    live_through(cluster, webhook, name, kind, words, lambda: file.write_text(healthy))


def test_a_disk_with_2_mb_left(cluster, webhook):
    space, ballast = os.statvfs(cluster.directory / "c"), cluster.directory / "c/ballast"
    ballast.write_bytes(bytes(space.f_bavail * space.f_frsize - 2_000_000))
    live_through(cluster, webhook, "QuorumFinding", "disk_low", "the store of c is almost full", ballast.unlink)


def test_a_disk_without_inodes(cluster: Cluster, webhook: Webhook) -> None:
    """A few are left, because each write of the store needs a journal."""
    disk = cluster.directory / "c"
    for number in range(200):
        (disk / f"empty-{number}").touch()

    def leave(count: int) -> None:
        space = os.statvfs(disk)
        subprocess.run(["mount", "-o", f"remount,nr_inodes={space.f_files - space.f_ffree + count}", disk], check=True)
    leave(10)
    live_through(cluster, webhook, "QuorumFinding", "disk_low", "the store of c is almost out of inodes", lambda: leave(1000))


def test_two_followers_that_cannot_reach_each_other(cluster, webhook):
    lead(cluster)
    drops = "".join(f"meta skgid {GROUPS[one]} tcp dport {cluster.peers[other].split(':')[1]} drop;" for one, other in ["bc", "cb"])
    subprocess.run(["nft", f"table inet cut {{ chain out {{ type filter hook output priority 0; {drops} }}; }}"], check=True)

    def repair():
        time.sleep(60)  # Until the lost failure tolerance would alert too.
        subprocess.run(["nft", "delete table inet cut"], check=True)
    live_through(cluster, webhook, "QuorumFinding", "link_broken", "b and c cannot reach each other", repair)


def test_a_rolling_restart_neither_sends_nor_resolves_a_warning(cluster, webhook, healthy):
    file = cluster.directory / "targets.yml"
    webhook.notifications.clear()
    file.write_text(healthy + "- target: [x]")
    webhook.wait_for("firing", "QuorumWatchListRefused")
    for name in GROUPS:
        cluster.running[name].terminate()
        cluster.running[name].wait()
        cluster.start(name)
        eventually(lambda name=name: cluster.get("/-/ready", name))
    time.sleep(45)
    assert [alert["status"] for alert in alerts(webhook) if alert["labels"]["severity"] == "warning"] == ["firing"]
    file.write_text(healthy)
    webhook.wait_for("resolved", "QuorumWatchListRefused")


def test_the_texts_name_a_prober_that_is_refused_and_a_target_that_fails_repeatedly(stack, cluster, webhook, healthy):
    site, database = serve(stack, http.server.ThreadingHTTPServer(("127.0.0.1", 0), Site)), Target(stack)
    (cluster.directory / "targets.yml").write_text(
        f"{healthy}- {{targets: ['http://127.0.0.1:{site.server_port}/'], labels: {{module: named, member: shop}}}}\n"
        f"- {{targets: ['{database.address}'], labels: {{member: db}}}}")
    webhook.notifications.clear()
    webhook.wait_for("firing", "QuorumServerPartial")
    assert "shop fails from prober c (status 403)" in alerts(webhook)[0]["annotations"]["summary"]
    for is_repeated in [False, True]:
        webhook.notifications.clear()
        database.kill()
        webhook.wait_for("firing", "QuorumServerDown")
        database.start()
        webhook.wait_for("resolved", "QuorumServerDown")
        assert ("next page may wait five minutes" in alerts(webhook)[-1]["annotations"]["resolution"]) == is_repeated


def test_a_cluster_whose_disks_all_hang_pages_while_it_is_scraped(cleanup, tmp_path, binary):
    receiver = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", receiver)
    hung = start_and_hang(cleanup, tmp_path, binary, f"--alert.alertmanager={alertmanager.url}")
    job = {"job_name": "quorum", "scrape_interval": "1s", "static_configs": [{"targets": list(hung.web.values())}]}
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"scrape_configs": [job]}))
    receiver.wait_for("firing", "QuorumNoLeader")
    assert [series["value"][1] for series in prometheus.ask("query", query="up")] == ["1"] * 3


@pytest.mark.xdist_group("two-voters")
def test_two_voters_warn_once_through_the_rules_and_can_be_silenced(network, cleanup, tmp_path, binary):
    """One cluster has a learner, and the other has lost its third member. The finding takes five minutes, despite the short hold."""
    clusters = {}
    for name, change in ("learner", "demote"), ("shrunk", "remove"):
        (tmp_path / name).mkdir()
        clusters[name] = Cluster(cleanup, tmp_path / name, binary, "--alert.for=0s")
        clusters[name].succeed("members", change, "c")
    del clusters["shrunk"].web["c"]
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None)
    groups = [{"targets": list(cluster.web.values()), "labels": {"cluster": name}} for name, cluster in clusters.items()]
    server = Prometheus(cleanup, tmp_path, json.dumps({
        "global": {"scrape_interval": "15s"}, "rule_files": ["rules/quorum.rules.yml"],
        "scrape_configs": [{"job_name": "quorum", "static_configs": groups}],
        "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager.address]}]}]}}))

    def expect(*states):
        assert [alert["status"]["state"] for alert in alertmanager.alerts("QuorumFinding")] == list(states)
    eventually(lambda: expect(*["active"] * 2), seconds=480, pause=2)
    found = [one["metric"] for one in server.ask("query", query='ALERTS{alertname!="QuorumWatchdog"}')]
    assert sorted((one["cluster"], one.get("kind"), one["severity"]) for one in found) == [
        (name, "two_voters", "warning") for name in clusters], found
    assert all("only two voters" in alert["annotations"]["summary"] for alert in alertmanager.alerts("QuorumFinding"))
    for name, advice in ("learner", "members promote c"), ("shrunk", "Start a third node"):
        status = " ".join(clusters[name].succeed("status").split())
        assert "There are only two voters" in status and status.count(advice) == 1, status

    (silence,) = re.findall(r"amtool silence add .*two_voters.*", (ROOT / "docs/runbooks.md").read_text())
    subprocess.run([*shlex.split(silence), f"--alertmanager.url={alertmanager.url}", "--author=test"], check=True, timeout=150)
    eventually(lambda: expect(*["suppressed"] * 2))


@pytest.mark.xdist_group("hotfix")
def test_files_that_lack_a_hotfix_name_its_target(cleanup, tmp_path, binary):
    """The finding takes a minute to settle. A node has the whole difference only for its own file."""
    cluster = FiledCluster(cleanup, tmp_path, binary)
    cluster.apply("abcx")
    cluster.write("abcd", "abc")
    cluster.wait_for_list("abcdx")
    cluster.wait_for_finding("list_differs", "Applying it would remove 1 target (tx)")
    cluster.wait_for_finding("list_differs", "This concerns tx")
