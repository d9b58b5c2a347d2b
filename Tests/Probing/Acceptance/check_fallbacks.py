"""Names from dnsmasq have several addresses at nginx, and one of them fails. It needs root, and runs in real time."""

# When the warning `fallback` begins:
# - About once a minute, a probe first tries another address than the one that worked last. A failure there never marks the target down, and
#   does not count towards the warnings `slow` and `unreliable`.
# - The address gives a wrong response, or has a bad certificate. The target warns.
# - The address refuses, closes the connection, is unreachable or times out. The target warns if the address has worked within the last day.
#   An address that has never worked causes no warning, such as an idle standby, or an IPv6 address at a prober without IPv6.
# - With two addresses and an interval of up to 15 s, the warning begins within five minutes, and each further address adds up to a minute.
#
# When it ends:
# - The warning ends a minute or two after the address works again. If the address leaves DNS, the warning ends 15 minutes later. For an
#   address that refuses or times out, it also ends after a day without a repair. You can turn the warning off.
#
# The finding `ipv6_lost`:
# - Restarting the node also ends the finding, because the node forgets that IPv6 has worked.

import json
import os
import re
import signal
import socket
import subprocess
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
# Each of these redirects to its name with `www-` in front.
BARE = {"bare-first": (FIRST,), "bare-second": (FIRST, SECOND), "bare-hanging": (FIRST,)}
NAMES = BARE | dict.fromkeys(["shop", "muted", "rolling", "far", "hanging", "forged", "expiring"], (FIRST, SECOND)) | {
    "standby": (FIRST, STANDBY), "dual": (FIRST, "2001:db8::1"), "dying": (FIRST, DYING), "packed": (FIRST,), "stream": (FIRST,),
    "turns": (SECOND,)}
SUMMARIES = {
    "shop": f"shop fails at {SECOND} (status 503); 1 of 2 addresses works", "forged": "certificate",
    "packed": "packed fails when asked for gzip, as browsers do (status 502)", "dying": f"{DYING} (connection refused)",
    "hanging": f"{SECOND} (timed out)", "bare-first": f"fails at {FIRST} of www-bare-first.sites.test (status 503); 1 of 2 addresses works",
    "bare-second": f"fails at {SECOND} of www-bare-second.sites.test (status 503); 1 of 2 addresses works",
    "bare-hanging": f"fails at {FIRST} of www-bare-hanging.sites.test (timed out)",
}
# A second cluster watches these, because they take longer. A pool has so many addresses in each answer, and so many in all.
POOLS = {"small-pool": (3, 4), "large-pool": (8, 10)}
DUAL = {f"six-{number}": (FIRST, f"2001:db8:{number}::1") for number in range(1, 4)}
CERTIFICATES = dict.fromkeys(["expiring", "turns"], ["certificate"])
WARNINGS = {name: ["fallback"] for name in SUMMARIES} | CERTIFICATES
# A file HOST-ADDRESS.503 or .hangs makes one address of a site fail. Port 81 accepts, and never responds.
NGINX = """daemon off; master_process off; pid nginx.pid; events {} http { access_log off; PATHS root .;
    split_clients $connection $turn { 33% expiring.sites.test; * good; }
    map $ssl_server_name $certificate { turns.sites.test $turn; default $ssl_server_name; }
    server { listen 127.0.2.1:443 ssl; ssl_certificate good.pem; ssl_certificate_key good.pem; return 200; }
    server { listen 127.0.2.2:443 ssl; ssl_certificate $certificate.pem; ssl_certificate_key good.pem; return 200; }
    server { listen 127.0.2.1:80; listen 127.0.2.2:80; listen 8080; listen [::]:8080;
        set $way $host-$server_addr; set $asked $host-$http_accept_encoding;
        location /never { proxy_pass http://127.0.0.1:81; }
        location /late { proxy_pass http://127.0.0.1:81; proxy_read_timeout 3s; error_page 504 =200 /nginx.pid; }
        location = / {
            if ($host ~ ^bare-) { return 301 http://www-$host/; }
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
        """Changes one name's addresses every minute, gives parts of the pools, and deploys another name's servers in turn."""
        for turn in range(120):
            names["changing"] = (f"127.0.3.{turn // 2 + 1}", f"127.0.4.{turn // 2 + 1}")
            for name, (given, size) in POOLS.items():
                names[name] = tuple(f"127.0.5.{(turn + step) % size + 1}" for step in range(given))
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
    directory, webhook = network.directory, Webhook(stack)
    names = NAMES | DUAL | dict.fromkeys(["broken", *(f"www-{name}" for name in BARE)], (FIRST, SECOND))
    ip("route add unreachable 2001:db8::/32", *(f"address add {address}/128 dev lo" for _, address in DUAL.values()))
    for way in [f"broken.sites.test-{SECOND}", *(f"{name}.sites.test-127.0.5.{size}" for name, (_, size) in POOLS.items())]:
        (directory / f"{way}.503").touch()
    start_servers(stack, directory, names)
    listeners = [stack.enter_context(socket.create_server((address, 5432), backlog=4096)) for address in NAMES["dying"]]
    urls = {name: f"http{'s' * (name in ['forged', *CERTIFICATES])}://{name}.sites.test/" for name in NAMES}
    urls |= {"dying": "dying.sites.test:5432", "changing": "http://changing.sites.test:8080/"}
    labels = {"muted": {"quorum_fallback_warning": "off"}} | dict.fromkeys(BARE, {"quorum_follow_redirects": "true"})
    (directory / "t.json").write_text(json.dumps([{"targets": [url], "labels": {"member": name, **labels.get(name, {})}}
                                                  for name, url in urls.items()]))
    changes = HURRIED | {"group_wait: 1m": "group_wait: 1s", "group_interval: 5m": "group_interval: 1s"}
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, changes, receivers=["tickets", "pager"])
    flags = [f"--watch.file={directory}/t.json", "--watch.url-interval=15s"]
    launcher = [*network.launcher, f"SSL_CERT_FILE={directory}/root.pem"]
    cluster = Cluster(stack, directory, binary, *flags, "--alert.warnings", f"--alert.alertmanager={alertmanager.url}",
                      launcher=lambda _: launcher)
    muted = Cluster(stack, directory, binary, *flags, "--watch.fallback-warning=off", names="m", launcher=lambda _: launcher)
    (directory / "slow").mkdir()
    slow_urls = {name: f"http://{name}.sites.test:8080/" for name in ["broken", *POOLS, *DUAL]}
    (directory / "slow/t.json").write_text(json.dumps([{"targets": [url], "labels": {"member": name}} for name, url in slow_urls.items()]))
    slow_webhook = Webhook(stack)
    second = Alertmanager(stack, directory / "slow/alertmanager", slow_webhook, changes, receivers=["tickets", "pager"])
    slow = Cluster(stack, directory / "slow", binary, "--watch.file=t.json", "--watch.url-interval=15s", "--alert.warnings",
                   f"--alert.alertmanager={second.url}", launcher=lambda _: launcher)
    cluster.wait_for(dict.fromkeys(urls, "up"))
    slow.wait_for(dict.fromkeys(slow_urls, "up"))

    def have_worked():
        assert all(set(results(cluster, name)) == {"success"} for name in ["dying", "hanging", "far", "bare-hanging"])
        assert all(set(results(slow, name)) == {"success"} for name in DUAL)
    eventually(have_worked, pause=2)
    drop_ipv6("2001:db8::/32")
    listeners[1].close()
    for name, fault in {"shop": 503, "muted": 503, "www-bare-second": 503, "hanging": "hangs"}.items():
        (directory / f"{name}.sites.test-{SECOND}.{fault}").touch()
    for name, fault in {"www-bare-first": 503, "www-bare-hanging": "hangs"}.items():
        (directory / f"{name}.sites.test-{FIRST}.{fault}").touch()
    return SimpleNamespace(cluster=cluster, muted=muted, webhook=webhook, alertmanager=alertmanager, slow=slow,
                           slow_webhook=slow_webhook, slow_alertmanager=second, broken=time.monotonic())


def drop_ipv6(destination: str) -> None:
    """The routes stay."""
    rules = f"table ip6 uplink {{\n chain input {{\n type filter hook input priority 0\n ip6 daddr {destination} drop\n }}\n}}\n"
    subprocess.run(["nft", "-f", "-"], input="table ip6 uplink\ndelete table ip6 uplink\n" + rules, text=True, check=True)


def results(cluster, name):
    probers = json.loads(cluster.get(f"/api/v1/target?name={name}"))["probers"]
    return [one["result"] for prober in probers for one in prober.get("addresses", [{"result": None}])]


def expect_warnings(cluster, expected, name="a"):
    assert {key: target["warnings"] for key, target in cluster.targets(name).items() if "warnings" in target} == expected


def test_an_address_that_fails_from_the_start_warns(world: SimpleNamespace) -> None:
    def warns() -> None:
        assert world.slow.targets()["broken"].get("warnings") == ["fallback"]
    eventually(warns, 180, pause=2)


def test_the_warning_begins_within_five_minutes_and_names_the_address(world):
    eventually(lambda: expect_warnings(world.cluster, WARNINGS), world.broken + 300 - time.monotonic(), pause=2)
    for name in SUMMARIES:
        world.webhook.wait_for("firing", "QuorumServerFallback", name)
    for alert in world.alertmanager.alerts("QuorumServerFallback"):
        assert SUMMARIES[alert["labels"]["member"]] in alert["annotations"]["summary"]
    eventually(lambda: expect_warnings(world.muted, CERTIFICATES, "m"))


def test_every_outlet_has_it(world, cleanup, tmp_path):
    cluster = world.cluster
    assert "Up only through a fallback: " in cluster.run("status").stdout
    shown = cluster.succeed("watch", "show", "shop")
    assert re.search(rf"1 of 2 addresses works.*{FIRST} +c +success.*{SECOND} +c +status 503", shown, re.S)
    assert re.search(rf"{SECOND} of www-bare-second.sites.test +c +status 503", cluster.succeed("watch", "show", "bare-second"))
    for alert in world.alertmanager.alerts("QuorumServerCertificateEnds"):
        assert "expires in 5 days" in alert["annotations"]["summary"]
    scrape = cluster.get("/metrics", cluster.leader())
    assert scrape.count('kind="fallback"') == scrape.count('alertname="QuorumServerFallback"') == len(SUMMARIES)
    browser = Browser(cleanup, tmp_path)
    browser.open(f"http://{cluster.web['a']}/?target=shop", PHONE)
    browser.wait(text("#banner"), re.compile("1 of 2 addresses works"))
    browser.wait(text("#probers"), re.compile(f"{FIRST}: success.*{SECOND}: .*503", re.S))
    browser.picture("fallback")
    browser.open(f"http://{cluster.web['a']}/?target=bare-second", PHONE)
    browser.wait(text("#probers"), re.compile(f"{SECOND} of www-bare-second.sites.test: .*503"))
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
    for name in ["shop", "www-bare-second"]:
        (cluster.directory / f"{name}.sites.test-{SECOND}.503").unlink()
    for name in ["shop", "bare-second"]:
        world.webhook.wait_for("resolved", "QuorumServerFallback", name, seconds=150)
    assert re.search(f"address {SECOND} fails: status 503.*address {SECOND} works again", cluster.succeed("events", "--target=shop"), re.S)


def test_the_probers_lost_ipv6_is_one_finding_and_one_sites_is_a_warning(world: SimpleNamespace) -> None:
    def findings() -> list[str]:
        return [alert["annotations"]["summary"] for alert in world.slow_alertmanager.alerts("QuorumFinding")]

    def is_lost() -> None:
        assert len(findings()) == 1 and re.search("no longer respond to ., . and . over IPv6", findings()[0])
    eventually(is_lost, 480, pause=2)
    assert not [name for name in DUAL if warning_events(world.slow, name)]
    drop_ipv6(DUAL["six-1"][1])
    world.slow_webhook.wait_for("firing", "QuorumServerFallback", "six-1", seconds=360)
    assert findings() == []


def test_a_pool_that_is_served_in_parts_warns(world: SimpleNamespace) -> None:
    for name in POOLS:
        world.slow_webhook.wait_for("firing", "QuorumServerFallback", name, seconds=300)


def warning_events(cluster: Cluster, name: str) -> list[dict]:
    return [event for event in json.loads(cluster.succeed("events", "--target", name, "--json"))["events"] if event["kind"] == "warning"]


def test_no_state_has_changed_and_nothing_else_has_warned(world):
    changes = dict.fromkeys([*WARNINGS, *POOLS, "six-1", "broken"], 1) | dict.fromkeys(["shop", "bare-second"], 2)
    for cluster in [world.cluster, world.slow]:
        for name, target in cluster.targets().items():
            assert not [one for one in target["transitions"] if one["to"] == "down" and one["count"]], name
            assert len(warning_events(cluster, name)) == changes.get(name, 0), warning_events(cluster, name)
