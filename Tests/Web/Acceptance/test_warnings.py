"""A prober reaches nothing, one site is slow, one fails every third request, and a certificate has five days left."""

import collections
import json
import re
import socket
import ssl
import subprocess
import time

import pytest

from browser import LAPTOP, PHONE, Browser, each, text
from network import Host
from page_site import Handler, Server
from programs import Cluster, eventually, request, samples, serve

LONG = "/catalogue/" + "very-long-path-segment/" * 5 + "slow"
SLOW = f"http://10.9.4.1{LONG}"
WARNINGS = {"shop": ["unreliable"], SLOW: ["slow"], "www": ["certificate"], "branch": ["partial"]}


class Sites(Handler):
    requests = collections.Counter()

    def do_GET(self):
        key = self.client_address[0], self.path
        self.requests[key] += 1
        if self.path.endswith("slow"):
            time.sleep(1.2)
        self.respond(500 if self.path == "/shop" and self.requests[key] % 3 == 0 else 200)


@pytest.fixture(scope="module")
def cluster(stack, network, binary):
    directory = network.directory
    hosts = {name: Host(stack, network, number) for number, name in enumerate("abc", 1)}
    far, branch = (Host(stack, network, number).router for number in [4, 5])
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out www.pem -days 5 "
                   f"-subj /CN=www -addext subjectAltName=IP:{far}".split(), cwd=directory, check=True, capture_output=True)
    context, secure = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), Server((far, 443), Sites)
    context.load_cert_chain(directory / "www.pem", directory / "key.pem")
    secure.socket = context.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
    serve(stack, secure)
    serve(stack, Server((far, 80), Sites))
    stack.enter_context(socket.create_server(("0.0.0.0", 5432), backlog=65535))
    groups = [
        (f"http://{far}/shop", {"member": "shop", "quorum_title": "Web shop"}), (SLOW, {"quorum_slow_above": "fast"}),
        (f"http://{far}/slow", {"member": "reports", "quorum_slow_above": "10s"}), (f"https://{far}/", {"member": "www"}),
        (f"{branch}:5432", {"member": "branch"}), *((f"{far}:5432", {"member": f"db{number}"}) for number in range(5)),
    ]
    (directory / "targets.json").write_text(
        json.dumps([{"targets": [address], "labels": {"__watch_timeout__": "20s", **labels}} for address, labels in groups]))
    cluster = Cluster(
        stack, directory, binary, "--watch.file=targets.json", "--watch.interval=1s", "--web.enable-probe", "--watch.slow-above=1s",
        "--watch.unreliable-failures=5", "--watch.partial-after=5s", "--watch.certificate-within=6d",
        launcher=lambda name: [*hosts[name].launcher, "SSL_CERT_FILE=www.pem"], hosts=[host.address for host in hosts.values()])
    cluster.wait_for({labels.get("member", address): "up" for address, labels in groups})
    hosts["c"].ip(f"route add unreachable {far}", f"route add unreachable {branch}")
    hosts["b"].ip(f"route add unreachable {branch}")
    for name in "abc":
        eventually(lambda name=name: expect_warnings(cluster, name, WARNINGS), seconds=180)
    return cluster


def expect_warnings(cluster, name, expected):
    assert {key: target["warnings"] for key, target in cluster.targets(name).items() if "warnings" in target} == expected


@pytest.fixture(scope="module")
def page(stack, cluster, tmp_path_factory):
    """A browser, and the address of c's page on loopback."""
    class Proxy(Handler):
        def do_GET(self):
            status, headers, body = request(f"http://{cluster.web['c']}{self.path}")
            self.respond(status, body, [(name, value) for name, value in headers.items() if name.lower() != "content-length"])

    browser = Browser(stack, tmp_path_factory.mktemp("browser"))
    yield browser, f"http://127.0.0.1:{serve(stack, Server(('127.0.0.1', 0), Proxy)).server_port}/"
    assert browser.errors == []


@pytest.mark.parametrize("name, size, theme", [("warnings", LAPTOP, "light"), ("warnings-phone", PHONE, "dark")])
def test_the_page_is_amber_and_its_first_screen_has_every_cause(page, name, size, theme):
    browser, url = page
    browser.open(url, size, theme)
    browser.wait(text("#banner"), re.compile(r"isolated from the targets: c\..*No failure tolerance left", re.S))
    browser.wait(text("#findings"), re.compile("4 of 10 targets have warnings"))
    browser.value("document.querySelector('#findings summary').click()")
    browser.wait(text("#findings"), re.compile("Unreliable: Web shop.*Slow: http.*probers: branch.*expiring: www"))
    browser.wait(f"{each('#targets .note')}.length", 4)
    assert "The certificate of this target expires" in browser.value(text("#targets"))
    browser.wait(f"{each('.cells [data-mark=warning]')}.length", 4)
    browser.wait(f"{each('#ranked tr')}.length", 10)
    assert browser.value("document.body.dataset.level") == "warning"
    assert browser.value("$('banner').offsetHeight") < size[1] and browser.value("document.documentElement.scrollWidth") == size[0]
    assert "quorum_" not in browser.value(text("#problems"))
    browser.picture(name, 2400)


@pytest.mark.parametrize("name, size, theme", [("unreliable", LAPTOP, "dark"), ("unreliable-phone", PHONE, "light")])
def test_a_target_has_each_probers_last_probes_and_last_failure(page, name, size, theme):
    browser, url = page
    browser.open(url + "?target=Web+shop", size, theme)
    browser.wait(text("#banner"), re.compile("Web shop is up, with a warning.*This target is unreliable", re.S))
    browser.wait(text("#probers li:first-child"), re.compile(r"Latency, 0 to.* of the last \d+ probes failed.*Last failure.*500", re.S))
    assert browser.value(f"{each('#probers li:first-child [data-probe=failure]')}.length") >= 5
    assert browser.value("document.documentElement.scrollWidth") == size[0]
    browser.picture(name)


def test_a_warning_has_the_words_and_figures_of_its_alert(cluster):
    targets = cluster.targets("a")
    assert targets["www"]["warning_text"] == "The certificate of this target expires in 5 days."
    assert re.fullmatch(r"This target is slow: median [\d.]+ s, above 1 s\.", targets[SLOW]["warning_text"])


def test_the_rules_get_the_threshold_and_the_probers(cluster):
    def check():
        summaries = set(re.findall(r'quorum_summary="(.*?)"', cluster.get("/metrics", cluster.leader())))
        assert {"Web shop is unreliable: at least 5 of 60 probes failed", "branch fails from probers b and c"} <= summaries
    eventually(check, 30)


def test_the_list_sorts(page, cluster):
    browser, url = page
    browser.open(url)
    for first in ["Web shop", "www"]:
        browser.wait("$('ranking').hidden", False)
        browser.value("document.querySelector('#ranking [value=name]').click()")
        browser.wait(f"{each('#ranked a')}[0]", first)
    slowest = json.loads(cluster.get("/api/v1/uptime?sort=latency&limit=2"))["targets"]
    assert {row["name"] for row in slowest} == {SLOW, "reports"} and all(row["latency_seconds"] > 1.2 for row in slowest)


def test_metrics_commands_and_logs_say_the_same(cluster):
    metrics = eventually(lambda: cluster.metrics(cluster.leader()))
    found = [dict(re.findall(r'(\w+)="(.*?)"', series)) for series in metrics if re.match("quorum_(target|prober)_warning", series)]
    assert {labels["member"]: [labels["kind"]] for labels in found} == WARNINGS | {"c": ["isolated"]}
    status = cluster.run("status", name="c").stdout
    assert re.search("isolated from the targets: c.*4 with warnings.*Web shop +up.*unreliable", status, re.S)
    listed = cluster.run("watch", "list", "--state", "warning").stdout.splitlines()
    assert listed[0].split()[::5] == ["TARGET", "WARNINGS"] and len(listed) == 5
    assert cluster.run("watch", "show", "Web shop").stdout.startswith("Web shop is up. Warning: unreliable")
    assert "prober c is isolated" in cluster.log("c") and "quorum_slow_above is ignored" in cluster.log("c")


def test_probe_has_the_nodes_own_result_and_no_gaps(cluster):
    seen = set()

    def check():
        found = samples(cluster.get("/probe?module=http_2xx&target=http://10.9.4.1/shop"))
        seen.add(tuple(found.get(name) for name in ["probe_success", "quorum_probe_local_success", "probe_http_status_code"]))
        assert len(seen) > 1
    eventually(check, pause=0.1)
    assert seen == {(1, 1, 200), (1, 0, 500)}


@pytest.mark.parametrize("words, error", [
    ("watch list --state dwon", "is not one of"),
    ("maintenance on --label a=b --when 02:00 --for 1h --reason x", "Unknown option '--when'"),
])
def test_a_wrong_command_is_a_usage_error(cluster, words, error):
    result = cluster.run(*words.split())
    assert result.returncode == 2 and error in result.stderr


def test_a_short_history_says_so(cluster):
    assert "there is no history for all of 30d" in cluster.run("watch", "uptime").stdout
    assert "the history covers only" in cluster.run("watch", "uptime", "--from", "2020-01-01").stdout


def test_warnings_outlast_the_leader_and_are_off_in_maintenance(cluster):
    def expect_maintenance(name):
        assert "maintenance" in cluster.targets(name)["db0"]

    assert cluster.run("maintenance", "on", "Web shop", "--for", "1h", "--reason", "repair").returncode == 0
    expected = {key: kinds for key, kinds in WARNINGS.items() if key != "shop"}
    for name in "abc":
        eventually(lambda name=name: expect_warnings(cluster, name, expected))
    # Without a, only b reaches the targets. So no majority could raise a lost warning again.
    eventually(lambda: cluster.leader() == "a" or cluster.succeed("transfer-leadership", "--to=a"))
    cluster.kill("a")
    # The new leader has committed a round of its own once this command succeeds.
    cluster.succeed("maintenance", "on", "db0", "--for", "1h", "--reason", "repair", name="b")
    for name in "bc":
        eventually(lambda name=name: expect_maintenance(name))
        expect_warnings(cluster, name, expected)
    cluster.start("a")
    eventually(lambda: cluster.get("/-/ready"))
    expect_warnings(cluster, "a", expected)


def test_a_changed_label_takes_effect(cluster):
    groups = json.loads((cluster.directory / "targets.json").read_text())
    for group in groups:
        if group["labels"].get("member") == "reports":
            group["labels"]["quorum_slow_above"] = "1s"
    (cluster.directory / "changed.json").write_text(json.dumps(groups))

    def check():
        assert cluster.run("watch", "apply", "changed.json").returncode == 0
        assert cluster.targets()["reports"].get("warnings") == ["slow"]
    eventually(check)
