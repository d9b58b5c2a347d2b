"""One node posts to real Alertmanagers, each behind something that is in the way. Four targets die, and then recover."""

# What a proxy must expect:
# - A post can be up to about 512 KiB in size, and times out after 10 s. A node follows a redirect only if it leads to the same server,
#   which includes a redirect from HTTP to HTTPS.

import email.utils
import http.server
import json
import os
import subprocess
import time
from types import SimpleNamespace
from unittest import mock

import pytest

from alertmanagers import HURRIED, Alertmanager, Target, Webhook, watch
from programs import HOST, Cluster, eventually, fetch, free_addresses, serve, start_nginx

CASES = ["to_tls", "to_other_host", "unreadable", "limited", "clock_ahead"]
NAMES = ["t1", "t2", "t3", "t4"]


def start_proxy(stack, upstream, keeps=lambda alert: True, seconds_ahead=0):
    class Handler(Webhook.Handler):
        def date_time_string(self, timestamp=None):
            return email.utils.formatdate(time.time() + seconds_ahead, usegmt=True)

        def do_GET(self, body=None):
            response = fetch(upstream + self.path, body, {"Content-Type": "application/json"})
            self.send_response(200)
            self.end_headers()
            self.wfile.write(response.encode())

        def do_POST(self):
            self.do_GET(json.dumps(list(filter(keeps, json.loads(self.rfile.read(int(self.headers["Content-Length"])))))).encode())
    return "http://{}:{}".format(*serve(stack, http.server.ThreadingHTTPServer((HOST, 0), Handler)).server_address)


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    directory = tmp_path_factory.mktemp("proxies")
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=am "
                   f"-addext subjectAltName=IP:{HOST}".split(), cwd=directory, check=True, capture_output=True)
    (directory / "client.yml").write_text("tls_config: {ca_file: cert.pem}")
    webhooks = {case: Webhook(stack) for case in CASES}
    # Alertmanager writes `updatedAt` in its local time.
    with mock.patch.dict(os.environ, TZ="America/St_Johns"):
        real = {case: Alertmanager(stack, directory / case, webhooks[case]).url for case in CASES}
    plain, secure, away, unreadable = free_addresses(4)
    start_nginx(stack, directory, [
        f"listen {plain}; return 301 https://{secure}$request_uri;",
        f"listen {secure} ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem; location / {{ proxy_pass {real['to_tls']}; }}",
        f"listen {away}; return 301 {real['to_other_host']}$request_uri;",
        f"listen {unreadable}; location / {{ if ($request_method = GET) {{ return 503; }} proxy_pass {real['unreadable']}; }}"])
    urls = {"to_tls": f"http://{plain}", "to_other_host": f"http://{away}", "unreadable": f"http://{unreadable}",
            # As --alerts.per-alertname-limit=3 of later versions does.
            "limited": start_proxy(stack, real["limited"], keeps=lambda alert: alert["labels"].get("member") != "t4"),
            "clock_ahead": start_proxy(stack, real["clock_ahead"], seconds_ahead=1800)}
    targets = {name: Target(stack) for name in NAMES}
    cluster = Cluster(stack, directory, binary, "--alert.for=0s", "--watch.interval=1s", watch(directory, targets),
                      f"--alert.alertmanager={','.join(urls.values())}", "--alert.alertmanager-config-file=client.yml", names="a")
    cluster.wait_for(dict.fromkeys(NAMES, "up"))
    for target in targets.values():
        target.kill()

    def standing(case, key):
        """Waits until the status has that key, and returns it with the gauges `up` and `confirmed`."""
        def check():
            [one] = [one for one in json.loads(cluster.get("/api/v1/status"))["alerting"]["alertmanagers"] if one["url"] == urls[case]]
            assert key in one
            metrics = cluster.metrics()
            return one[key], [metrics[f'quorum_alertmanager_{name}{{alertmanager="{urls[case]}"}}'] for name in ["up", "confirmed"]]
        return eventually(check)
    return SimpleNamespace(cluster=cluster, webhooks=webhooks, real=real, targets=targets, standing=standing)


def test_a_redirect_to_tls_is_followed(site):
    site.webhooks["to_tls"].wait_for("firing", "QuorumServerDown", "t1")


def test_a_redirect_to_another_server_is_named(site):
    error, gauges = site.standing("to_other_host", "error")
    assert (f"it redirects to {site.real['to_other_host']}" in error, gauges) == (True, [0, 0])


def test_pages_arrive_without_reads_and_a_warning_says_so(site):
    site.webhooks["unreadable"].wait_for("firing", "QuorumServerDown", "t1")
    assert site.standing("unreadable", "warning") == ("alerts cannot be confirmed, because reads fail: it responds with status 503", [1, 0])
    assert "alerts cannot be confirmed" in site.cluster.run("status").stdout


def test_an_alert_that_is_dropped_with_status_200_is_a_failure(site):
    error, gauges = site.standing("limited", "error")
    assert ("1 critical alert" in error, "--alerts.per-alertname-limit" in error, gauges) == (True, True, [0, 0])


def test_resolves_arrive_although_the_date_of_a_proxy_is_ahead(site):
    site.webhooks["clock_ahead"].wait_for("firing", "QuorumServerDown", "t1")
    site.targets["t1"].start()
    for case in ["to_tls", "unreadable", "clock_ahead"]:
        site.webhooks[case].wait_for("resolved", "QuorumServerDown", "t1")


def test_more_alerts_than_nginx_takes_in_one_request(cleanup, tmp_path, start_cluster):
    alertmanager, target, [proxy] = Alertmanager(cleanup, tmp_path / "alertmanager", Webhook(cleanup)), Target(cleanup), free_addresses(1)
    start_nginx(cleanup, tmp_path, [f"listen {proxy}; location / {{ proxy_pass {alertmanager.url}; }}"])
    target.kill()
    labels = {f"label_{number}": "x" * 70 for number in range(20)}
    (tmp_path / "targets.json").write_text(json.dumps(
        [{"targets": [target.address], "labels": labels | {"member": f"t{number}"}} for number in range(520)]))
    start_cluster("--alert.for=0s", "--watch.file=tcp=targets.json", f"--alert.alertmanager=http://{proxy}", names="a")

    def have_arrived():
        assert len(alertmanager.alerts("QuorumServerDown")) == 520 and alertmanager.alerts("QuorumLeaderAlive")
    eventually(have_arrived, pause=2)


def test_the_test_alert_fails_when_its_receiver_is_empty(cleanup, tmp_path, start_cluster):
    webhook = Webhook(cleanup)
    alertmanagers = {name: Alertmanager(cleanup, tmp_path / name, webhook, HURRIED, receivers=[name]) for name in ["pager", "heartbeat"]}
    cluster = start_cluster(*(f"--alert.alertmanager={one.url}" for one in alertmanagers.values()), names="a")

    def have_heartbeats():
        assert all(one.alerts("QuorumLeaderAlive") for one in alertmanagers.values())
    eventually(have_heartbeats)
    result = cluster.run("alerts", "test")
    lines = result.stdout.splitlines()
    assert [line.split(None, 3)[3] for line in lines[1:3]] == ["accepted and sent", "nobody is told: the receiver pager is empty"]
    assert (result.returncode, lines[4].startswith(f"The heartbeat's receiver is empty in {alertmanagers['pager'].url}.")) == (1, True)
