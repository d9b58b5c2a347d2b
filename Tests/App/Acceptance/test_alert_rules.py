"""Which alerts a real cluster posts. No Prometheus runs. The tests share the cluster."""

import json
import ssl
import subprocess
import time
from http.server import ThreadingHTTPServer

import pytest

from alertmanagers import Alertmanager, Target, Webhook
from network import Host
from programs import Cluster, eventually, serve

FAR = "10.9.4.1"


class Pages(Webhook.Handler):
    def do_GET(self):
        time.sleep(0.3 if self.path == "/slow" else 0)
        self.send_response(200)
        self.end_headers()


class Site:
    def __init__(self, stack, network, binary):
        self.directory, self.hosts = network.directory, {name: Host(stack, network, number) for number, name in enumerate("abc", 1)}
        near = [Host(stack, network, number).router for number in [4, 5]][1]
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out www.pem -days 20 "
                       f"-subj /CN=www -addext subjectAltName=IP:{FAR}".split(), cwd=self.directory, check=True, capture_output=True)
        context, secure = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ThreadingHTTPServer((FAR, 443), Pages)
        context.load_cert_chain(self.directory / "www.pem", self.directory / "key.pem")
        secure.socket = context.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
        serve(stack, secure)
        serve(stack, ThreadingHTTPServer((FAR, 80), Pages))
        self.service, self.webhook = Target(stack, f"{FAR}:8080"), Webhook(stack)
        self.alertmanager = Alertmanager(stack, self.directory / "alertmanager", self.webhook, address=f"{near}:9093")
        self.targets = {
            "slow": (f"http://{FAR}/slow", {"quorum_slow_above": "200ms"}), "www": (f"https://{FAR}/", {}),
            "off": (f"https://{FAR}/off", {"quorum_certificate_within": "off"}), "service": (self.service.address, {}),
            "dead": (f"{FAR}:1", {"quorum_title": "Old"})}
        self.edit()
        self.cluster = Cluster(
            stack, self.directory, binary, "--watch.file=targets.json", "--watch.interval=1s", "--watch.certificate-within=30d",
            f"--alert.alertmanager={self.alertmanager.url}", "--alert.for=0s", "--alert.warnings",
            launcher=lambda name: [*self.hosts[name].launcher, "SSL_CERT_FILE=www.pem"],
            hosts=[host.address for host in self.hosts.values()])

    def edit(self, **targets):
        self.targets |= targets
        (self.directory / "new.json").write_text(json.dumps(
            [{"targets": [address], "labels": {"member": name, "__watch_timeout__": "10s", **labels}}
             for name, (address, labels) in self.targets.items()]))
        (self.directory / "new.json").rename(self.directory / "targets.json")

    def alert(self, name, check=lambda alert: True):
        def find():
            found = self.alertmanager.alerts(name)
            assert len(found) == 1 and check(found[0]), found
            return found[0]
        return eventually(find, seconds=120, pause=0.2)

    def wait_for(self, member, key, value):
        def check():
            assert self.cluster.targets().get(member, {}).get(key) == value
        eventually(check, pause=0.1)


@pytest.fixture(scope="module")
def site(stack, network, binary):
    return Site(stack, network, binary)


def identity(alert):
    return alert["labels"], alert["startsAt"]


def test_warnings_have_figures_and_outlast_their_leader(site):
    certificate = site.alert("QuorumServerCertificateEnds", lambda alert: "expires in 20 days" in alert["annotations"]["summary"])
    assert (certificate["labels"]["member"], certificate["labels"]["severity"]) == ("www", "warning")
    slow = site.alert("QuorumServerSlow", lambda alert: ", above 200 ms, since " in alert["annotations"]["summary"])
    assert site.cluster.metrics()["quorum_alert_warnings_enabled"] == 1
    site.cluster.succeed("transfer-leadership")
    later = site.alert("QuorumServerSlow", lambda alert: alert["annotations"]["page_url"] != slow["annotations"]["page_url"])
    # Each leader reads Alertmanager's clock for itself, and Alertmanager keeps the earlier start.
    assert later["labels"] == slow["labels"] and later["startsAt"] <= slow["startsAt"]


def test_one_outage_is_one_alert_through_settings_and_another_address(site):
    first = site.alert("QuorumServerDown")
    site.webhook.wait_for("firing", "QuorumServerDown", "dead")
    site.edit(dead=(f"{FAR}:1", {"quorum_title": "New", "quorum_slow_above": "3s"}))
    assert identity(site.alert("QuorumServerDown", lambda alert: alert["annotations"]["title"] == "New")) == identity(first)
    site.edit(dead=(f"{FAR}:2", {"quorum_title": "Moved"}))
    moved = site.alert("QuorumServerDown", lambda alert: f"Moved at {FAR}:2 " in alert["annotations"]["summary"])
    assert identity(moved) == identity(first)
    Target(site.cluster.stack, f"{FAR}:2")
    site.webhook.wait_for("resolved", "QuorumServerDown", "dead")
    assert site.webhook.statuses("QuorumServerDown", "dead") == ["firing", "resolved"]


def test_restarts_in_maintenance_page_nobody_and_a_dead_target_does(site):
    site.wait_for("service", "state", "up")
    site.cluster.succeed("maintenance", "on", "service", "--for", "1h", "--reason", "deploy")
    for turn in range(3):
        if turn:
            site.wait_for("service", "up", True)
        site.service.kill()
        site.wait_for("service", "up", False)
        site.service.start()
    site.cluster.succeed("maintenance", "off", "service")
    site.wait_for("service", "state", "up")
    site.cluster.succeed("maintenance", "on", "service", "--for", "1h", "--reason", "deploy")
    site.service.kill()
    site.wait_for("service", "up", False)
    ended = time.monotonic()
    site.cluster.succeed("maintenance", "off", "service")
    site.webhook.wait_for("firing", "QuorumServerDown", "service", after=ended)
    assert site.webhook.statuses("QuorumServerDown", "service") == ["firing"]


def test_a_blind_cluster_pages(site):
    site.wait_for("www", "state", "up")
    for name in "bc":
        site.hosts[name].ip(f"route add unreachable {FAR}")
    site.webhook.wait_for("firing", "QuorumServersUnwatched")
    site.alert("QuorumServersUnwatched", lambda alert: "b is isolated, c is isolated" in alert["annotations"]["description"])
    assert sorted(alert["labels"]["member"] for alert in site.alertmanager.alerts("QuorumProberImpaired")) == ["b", "c"]
    for name in "bc":
        site.hosts[name].ip(f"route delete unreachable {FAR}")
    site.webhook.wait_for("resolved", "QuorumServersUnwatched")
