"""Names from dnsmasq have two addresses at nginx, and one of them fails. It needs root, and runs in real time."""

import json
import os
import re
import signal
import socket
import threading
import time
from types import SimpleNamespace

import pytest

from alertmanagers import HURRIED, Alertmanager, Webhook
from browser import PHONE, Browser, text
from generated_pki import Party
from network import ip
from programs import Cluster, eventually, start

FIRST, SECOND, STANDBY, DYING = (f"127.0.2.{number}" for number in range(1, 5))
NAMES = dict.fromkeys(["shop", "muted", "leaving", "rolling", "far", "hanging", "forged", "expiring"], (FIRST, SECOND)) | {
    "standby": (FIRST, STANDBY), "dual": (FIRST, "2001:db8::1"), "dying": (FIRST, DYING), "packed": (FIRST,), "stream": (FIRST,)}
SUMMARIES = {
    "shop": f"shop fails at {SECOND} (status 503); 1 of 2 addresses works", "leaving": "(status 503)", "forged": "certificate",
    "packed": "packed fails when asked for gzip, as browsers do (status 502)", "dying": f"{DYING} (connection refused)",
    "hanging": f"{SECOND} (timed out)",
}
WARNINGS = {name: ["fallback"] for name in SUMMARIES} | {"expiring": ["certificate"]}
# A file HOST-ADDRESS.503 or .hangs makes one address of a site fail. Port 81 accepts, and never responds.
NGINX = """daemon off; master_process off; pid nginx.pid; events {} http { access_log off; PATHS root .;
    server { listen 127.0.2.1:443 ssl; ssl_certificate good.pem; ssl_certificate_key good.pem; return 200; }
    server { listen 127.0.2.2:443 ssl; ssl_certificate $ssl_server_name.pem; ssl_certificate_key good.pem; return 200; }
    server { listen 127.0.2.1:80; listen 127.0.2.2:80; listen 8080;
        set $way $host-$server_addr; set $asked $host-$http_accept_encoding;
        location /never { proxy_pass http://127.0.0.1:81; }
        location /late { proxy_pass http://127.0.0.1:81; proxy_read_timeout 4s; error_page 504 =200 /nginx.pid; }
        location = / {
            if (-f $document_root/$way.503) { return 503; }
            if (-f $document_root/$way.hangs) { rewrite ^ /never last; }
            if ($way = far.sites.test-127.0.2.2) { rewrite ^ /late last; }
            if ($asked = packed.sites.test-gzip) { return 502; }
            if ($asked = stream.sites.test-gzip) { rewrite ^ /never last; }
            return 200; } } }"""


def start_servers(stack, directory, names):
    root, leaf = Party("root"), Party("leaf")
    (directory / "root.pem").write_bytes(root.issue(root))
    for file, issuer, days in [("good", root, 80), ("expiring.sites.test", root, 5), ("forged.sites.test", Party("other"), 80)]:
        (directory / f"{file}.pem").write_bytes(leaf.serve(issuer.issue(leaf, days, name="*.sites.test", age=90 - days)))
    paths = " ".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    (directory / "nginx.conf").write_text(NGINX.replace("PATHS", paths))
    stack.enter_context(socket.create_server(("127.0.0.1", 81), backlog=4096))
    start(stack, directory, "nginx", "nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr")
    (directory / "names").touch()
    dnsmasq = start(stack, directory, "dnsmasq", "dnsmasq", "--no-daemon", f"--conf-file={os.devnull}", "--no-resolv", "--local=/test/",
                    f"--addn-hosts={directory}/names", "--local-ttl=5")
    eventually(lambda: [socket.create_connection(("127.0.0.1", port)).close() for port in (53, 8080)], pause=0.05)
    stop = threading.Event()
    stack.callback(stop.set)

    def churn():
        """Changes one name's addresses every minute, and deploys another's servers in turn, with a pause after both."""
        for turn in range(120):
            names["changing"] = (f"127.0.3.{turn // 2 + 1}", f"127.0.4.{turn // 2 + 1}")
            (directory / "names").write_text("".join(f"{one} {name}.sites.test\n" for name, own in names.items() for one in own))
            dnsmasq.send_signal(signal.SIGHUP)
            mark = directory / f"rolling.sites.test-{[FIRST, SECOND, STANDBY][turn % 3]}.503"
            mark.touch()
            if stop.wait(30):
                return
            mark.unlink()
    threading.Thread(target=churn, daemon=True).start()


@pytest.fixture(scope="module")
def world(stack, network, binary):
    directory, names, webhook = network.directory, dict(NAMES), Webhook(stack)
    ip("route add unreachable 2001:db8::/32")
    start_servers(stack, directory, names)
    listeners = [stack.enter_context(socket.create_server((address, 5432), backlog=4096)) for address in NAMES["dying"]]
    urls = {name: f"http{'s' * (name in ['forged', 'expiring'])}://{name}.sites.test/" for name in NAMES}
    urls |= {"dying": "dying.sites.test:5432", "changing": "http://changing.sites.test:8080/"}
    labels = {"muted": {"quorum_fallback_warning": "off"}}
    (directory / "t.json").write_text(json.dumps([{"targets": [url], "labels": {"member": name, **labels.get(name, {})}}
                                                  for name, url in urls.items()]))
    changes = HURRIED | {"group_wait: 1m": "group_wait: 1s", "group_interval: 5m": "group_interval: 1s"}
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, changes, receivers=["tickets", "pager"])
    flags = [f"--watch.file={directory}/t.json", "--watch.url-interval=15s"]
    launcher = [*network.launcher, f"SSL_CERT_FILE={directory}/root.pem"]
    cluster = Cluster(stack, directory, binary, *flags, "--alert.warnings", f"--alert.alertmanager={alertmanager.url}",
                      launcher=lambda _: launcher)
    muted = Cluster(stack, directory, binary, *flags, "--watch.fallback-warning=off", names="m", launcher=lambda _: launcher)
    cluster.wait_for(dict.fromkeys(urls, "up"))

    def have_worked():
        assert all(set(results(cluster, name)) == {"success"} for name in ["dying", "hanging", "far"])
    eventually(have_worked)
    listeners[1].close()
    for name, fault in {"shop": 503, "muted": 503, "leaving": 503, "hanging": "hangs"}.items():
        (directory / f"{name}.sites.test-{SECOND}.{fault}").touch()
    return SimpleNamespace(cluster=cluster, muted=muted, names=names, webhook=webhook, alertmanager=alertmanager)


def results(cluster, name):
    probers = json.loads(cluster.get(f"/api/v1/target?name={name}"))["probers"]
    return [one["result"] for prober in probers for one in prober.get("addresses", [{"result": None}])]


def expect_warnings(cluster, expected, name="a"):
    assert {key: target["warnings"] for key, target in cluster.targets(name).items() if "warnings" in target} == expected


def test_the_warning_begins_within_five_minutes_and_names_the_address(world):
    eventually(lambda: expect_warnings(world.cluster, WARNINGS), 300, pause=2)
    for name in SUMMARIES:
        world.webhook.wait_for("firing", "QuorumServerFallback", name)
    for alert in world.alertmanager.alerts("QuorumServerFallback"):
        assert SUMMARIES[alert["labels"]["member"]] in alert["annotations"]["summary"]
    expect_warnings(world.muted, {"expiring": ["certificate"]}, "m")


def test_every_outlet_has_it(world, cleanup, tmp_path):
    cluster = world.cluster
    assert "Up only through a fallback: " in cluster.run("status").stdout
    shown = cluster.succeed("watch", "show", "shop")
    assert re.search(rf"1 of 2 addresses works.*{FIRST} +c +success.*{SECOND} +c +status 503", shown, re.S)
    scrape = cluster.get("/metrics", cluster.leader())
    assert scrape.count('kind="fallback"') == scrape.count('alertname="QuorumServerFallback"') == len(SUMMARIES)
    browser = Browser(cleanup, tmp_path)
    browser.open(f"http://{cluster.web['a']}/?target=shop", PHONE)
    browser.wait(text("#banner"), re.compile("1 of 2 addresses works"))
    browser.wait(text("#probers"), re.compile(f"{FIRST}: success.*{SECOND}: .*503", re.S))
    browser.picture("fallback")
    assert browser.errors == []


def test_the_warning_outlasts_restarts_and_an_edit_and_ends_with_its_cause(world):
    cluster = world.cluster
    path = cluster.directory / "t.json"
    path.write_text(path.read_text().replace('"member": "shop"', '"member": "shop", "quorum_title": "Shop"'))
    for name in "ab":
        cluster.kill(name)
        cluster.start(name)
        eventually(lambda name=name: cluster.get("/-/ready", name))
        time.sleep(20)
    time.sleep(70)
    expect_warnings(cluster, WARNINGS)
    (cluster.directory / f"shop.sites.test-{SECOND}.503").unlink()
    world.names["leaving"] = (FIRST,)
    for name in ["shop", "leaving"]:
        world.webhook.wait_for("resolved", "QuorumServerFallback", name, seconds=150)
    assert re.search(f"address {SECOND} fails: status 503.*address {SECOND} works again", cluster.succeed("events", "--target=shop"), re.S)


def test_no_state_has_changed_and_nothing_else_has_warned(world):
    for name, target in world.cluster.targets().items():
        assert not [one for one in target["transitions"] if one["to"] == "down" and one["count"]], name
        events = json.loads(world.cluster.succeed("events", "--target", name, "--json"))["events"]
        assert sum(event["kind"] == "warning" for event in events) == (name in WARNINGS) + (name in ["shop", "leaving"]), events
