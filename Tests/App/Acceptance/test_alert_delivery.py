"""The cluster posts to real Alertmanagers."""

# What happens when a part fails:
# - An Alertmanager is dead, hangs or refuses posts. After 15 s, `quorum_alertmanager_up` is 0, and `QuorumAlertmanagerFailing` fires later.
#   The other Alertmanagers send the notifications.
# - An Alertmanager accepts the heartbeat or a critical alert, but the alert is missing from its API in two later reads. That Alertmanager
#   counts as dead. Look for `--alerts.per-alertname-limit`, or for a proxy that drops posts.
# - The name server is dead. Each node keeps using the last IP address that it resolved for Alertmanager. A node forgets that address when
#   it restarts.
# - No Alertmanager accepts the leader's posts for 20 s. The leader hands leadership to a follower that can still post. This happens at most
#   once in ten minutes.

import contextlib
import email.utils
import http.server
import json
import socket
import subprocess
import time
from datetime import datetime

import pytest

from alertmanagers import Alertmanager, Target, ThreeMachines, Webhook, watch
from programs import HOST, eventually, fetch, serve
from slow_disks import slow_down

QUICK = ["--alert.for=0s", "--watch.interval=1s"]
# Of the password "secret".
HASH = "$2b$04$60gPexTYOwBICT6WCAVJmOzSMwB04YdY4zvQZAcfPzcHksF0YxhM6"


def test_each_machine_in_turn_dies_with_a_target(cleanup, tmp_path, binary):
    gossip = ["--cluster.peer-timeout=1s", "--cluster.settle-timeout=1s"]
    site = ThreeMachines(cleanup, tmp_path, binary, *QUICK, alertmanager_flags=gossip)
    for name in "abc":
        site.lose_and_restore(name)
    assert site.webhook.about("QuorumNoLeader") == []


def test_one_page_and_one_resolve_across_leader_changes_and_restarts(cleanup, tmp_path, start_cluster):
    webhook, target = Webhook(cleanup), Target(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)
    cluster = start_cluster(*QUICK, watch(tmp_path, {"db": target}), f"--alert.alertmanager={alertmanager.url}", "--alert.label=team=ops")
    cluster.wait_for({"db": "up"})
    target.kill()
    webhook.wait_for("firing", "QuorumServerDown", "db")
    [alert] = alertmanager.alerts("QuorumServerDown")
    assert (alert["labels"]["team"], alert["annotations"]["summary"]) == ("db", f"db at {target.address} is down: connection refused")
    theirs = {"labels": alert["labels"] | {"quorum_cluster_id": "other", "member": "theirs"}}
    fetch(f"{alertmanager.url}/api/v2/alerts", json.dumps([theirs]).encode(), {"Content-Type": "application/json"})

    def is_sent_by(name):
        assert {(one["labels"]["member"], cluster.web[name] in one["annotations"].get("page_url", ""))
                for one in alertmanager.alerts("QuorumServerDown")} == {("db", True), ("theirs", False)}

    def hand_over():
        assert cluster.run("transfer-leadership").returncode == 0
        return cluster.leader()
    leader = eventually(hand_over)
    eventually(lambda: is_sent_by(leader))

    alertmanager.stop()
    alertmanager.start()

    def is_restored():
        assert [one["labels"] for one in alertmanager.alerts("QuorumServerDown")] == [alert["labels"]]
    eventually(is_restored, seconds=45)
    # It recovers while nobody can be told, and the new process never had the alert.
    alertmanager.stop()
    target.start()
    cluster.wait_for({"db": "up"})
    alertmanager.start()
    webhook.wait_for("resolved", "QuorumServerDown", "db")
    assert webhook.statuses("QuorumServerDown", "db") == ["firing", "resolved"]


def test_an_alertmanager_that_hangs_is_named_and_the_other_one_pages(cleanup, tmp_path, start_cluster):
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=am "
                   f"-addext subjectAltName=IP:{HOST}".split(), cwd=tmp_path, check=True, capture_output=True)
    (tmp_path / "web.yml").write_text(json.dumps(
        {"tls_server_config": {"cert_file": "cert.pem", "key_file": "key.pem"}, "basic_auth_users": {"quorum": HASH}}))
    (tmp_path / "client.yml").write_text("{tls_config: {ca_file: cert.pem}, basic_auth: {username: quorum, password: secret}}")
    webhook, target = Webhook(cleanup), Target(cleanup)
    flags = ["--cluster.listen-address=", f"--web.config.file={tmp_path}/web.yml"]
    good = "https://" + Alertmanager(cleanup, tmp_path / "alertmanager", webhook, flags=flags).address
    hanging = "http://{}:{}".format(*cleanup.enter_context(socket.create_server((HOST, 0))).getsockname())
    cluster = start_cluster(*QUICK, watch(tmp_path, {"db": target}), f"--alert.alertmanager={hanging},{good}",
                            "--alert.alertmanager-config-file=client.yml", names="a")
    cluster.wait_for({"db": "up"})
    target.kill()
    webhook.wait_for("firing", "QuorumServerDown", "db")

    def is_named():
        metrics = cluster.metrics()
        states = [metrics[f'quorum_alertmanager_{name}{{alertmanager="{url}"}}'] for url in [hanging, good]
                  for name in ["up", "alerts_queued"]]
        assert (states, metrics["quorum_alerts_delivering"]) == ([0, 1, 1, 0], 1)
        assert f"Alerts from a fail at Alertmanager {hanging}. Cause: " in cluster.run("status").stdout
        assert f"alerts from a fail at Alertmanager {hanging}" in cluster.log()
    eventually(is_named)
    result = cluster.run("alerts", "test")
    rows = [line.split(None, 3) for line in result.stdout.splitlines()[1:3]]
    assert (result.returncode, rows[0][:3], rows[1]) == (1, [hanging, "-", "-"], [good, "pager", "heartbeat", "accepted and sent"])
    webhook.wait_for("firing", "QuorumTest", "a")


def test_alerts_have_the_time_of_their_alertmanager(cleanup, start_cluster):
    posted, offset = [], 3600

    class Ahead(Webhook.Handler):
        def date_time_string(self, timestamp=None):
            return email.utils.formatdate(time.time() + offset, usegmt=True)

        def do_GET(self):
            self.send_response(200)
            self.end_headers()
            self.wfile.write(b"[]")

        def do_POST(self):
            posted.extend(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(422)
            self.end_headers()

    server, began = serve(cleanup, http.server.ThreadingHTTPServer((HOST, 0), Ahead)), time.time()
    cluster = start_cluster("--alert.alertmanager=http://{}:{}".format(*server.server_address), names="a")

    def gives_up():
        assert cluster.metrics()["quorum_alerts_delivering"] == 0
    eventually(gives_up)
    assert json.loads(cluster.get("/api/v1/status"))["headline"]["title"].startswith("Alerts from a fail at Alertmanager http")
    assert began + offset - 1 < datetime.fromisoformat(posted[0]["endsAt"]).timestamp() - 20 < time.time() + offset + 1


def test_an_alert_that_is_always_refused_hands_over_to_the_rules(cleanup, tmp_path, start_cluster):
    accepted = set()

    class Picky(Webhook.Handler):
        def do_GET(self):
            self.send_error(503)

        def do_POST(self):
            members = {alert["labels"].get("member") for alert in json.loads(self.rfile.read(int(self.headers["Content-Length"])))}
            if "t699" not in members:
                accepted.update(members)
            self.send_response(413 if "t699" in members else 200)
            self.end_headers()

    server, target = serve(cleanup, http.server.ThreadingHTTPServer((HOST, 0), Picky)), Target(cleanup)
    target.kill()
    cluster = start_cluster("--alert.for=0s", watch(tmp_path, {f"t{at}": target for at in range(100, 700)}),
                            "--alert.alertmanager=http://{}:{}".format(*server.server_address), names="a")

    def gives_up():
        assert len(accepted - {None}) == 599 and cluster.metrics()["quorum_alerts_delivering"] == 0
    eventually(gives_up)
    assert "413" in cluster.run("status").stdout


def test_a_leader_that_cannot_commit_pages(cleanup, tmp_path, start_cluster):
    webhook = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)
    cluster = start_cluster(f"--alert.alertmanager={alertmanager.url}")

    def is_delivering():
        assert alertmanager.alerts("QuorumLeaderAlive") and f"Alerts go to {alertmanager.url}." in cluster.run("status").stdout
        return cluster.leader()
    leader = eventually(is_delivering)
    with contextlib.ExitStack() as hanging:
        slow_down(hanging, [process for name, process in cluster.running.items() if name != leader], 600_000)
        webhook.wait_for("firing", "QuorumNoLeader")
    webhook.wait_for("resolved", "QuorumNoLeader")


@pytest.mark.parametrize("flags, error", [
    ("--alert.label=job=a", '"job" has no effect'),
    (f"--alert.alertmanager=http://{HOST}:1 --alert.label=1a=b", "is not a label"),
    (f"--alert.alertmanager=http://{HOST}:1 --alert.label=member=b", "is a label that the alerts have themselves"),
    (f"--alert.alertmanager=http://{HOST}:1 --alert.label=job=a,job=b", '"job" is given twice'),
    (f"--alert.alertmanager=http://{HOST}:1 --alert.alertmanager-config-file=missing.yml", "missing.yml"),
], ids=["no Alertmanager", "bad name", "own name", "twice", "no file"])
def test_a_wrong_flag_is_refused(binary, tmp_path, flags, error):
    result = subprocess.run([binary, "check-config", "--storage.path=data", *flags.split()], cwd=tmp_path, capture_output=True, text=True)
    assert (result.returncode, error in result.stderr) == (2, True), result.stderr
