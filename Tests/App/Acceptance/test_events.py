"""The morning after: real nodes live through an outage, and the command and the status page say what happened."""

# Limits of the record:
# - If twenty or more targets fail in the same way within a second, they are recorded as one event, and their error responses are not kept.
# - When a node crashes, it loses the events of the last second. For a flapping target, it can lose up to five minutes of events. A power
#   failure can lose the events of the last minute.
# - A node that restarts records a lasting failure a second time, and misses a recovery during the restart.
# - When the record is full, the node first deletes old probe results of the targets that have the most events.
#
# What each kind of event says:
# - `probe_failed`, `probe_succeeded`: A prober's first failed probe of a target, and its first success afterwards. A further failure is
#   recorded if it has a different reason or phase, or was redirected to a different host.
# - `address_failed`, `address_succeeded`: One address of a target has failed or works again, while the target as a whole is up. These
#   events also report requests that fail only with gzip.
# - `down`, `up`: The start and the end of an outage, as in the uptime history. The outage's length does not include time without a working
#   leader. Targets that change state within seconds of each other share one line. To see the exact time for one of them, use `--target`.
# - `state`, `warning`, `maintenance`: The cluster's other decisions about targets and members.
# - `wait`: Why a target that is down does not page: it waits for a parent, it is flapping, or an alert already fires under its former name.
# - `list`: Targets that were added, changed, renamed or removed, and where the change came from.
# - `member`, `leader`: Membership changes, and each new leader with the cause of its election.
# - `finding`: A problem of the monitoring itself has begun, has lasted long enough to alert, or has ended.
# - `alert`: An Alertmanager has accepted a firing or resolved alert from the cluster.
# - `command`: A command that has changed something, and the user who ran it. This includes `recover`.
# - `node`, `gap`: A node has started, stopped or lost its leader. A `gap` is a time in which nothing was monitored or recorded.
# - `flapping`: After 20 changes in quick succession, further changes are only counted. This event has their number.

import contextlib
import gzip
import json
import os
import re
import shlex
import shutil
import socketserver
import ssl
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import records
from abilities import need_mounts
from alertmanagers import HURRIED, Alertmanager, Target, Webhook, watch
from browser import PHONE, Browser, each, text
from programs import HOST, Cluster, eventually, free_addresses, request, serve, start

BODY = b'pool exhausted \x1b[2J\n{"api_token": "hunter2hunter2"}\n' + b"." * 600 + b"beyond"


def response(status, body=b"", *headers):
    return "\r\n".join([f"HTTP/1.1 {status}", f"Content-Length: {len(body)}", *headers, "", ""]).encode() + body


ERROR = response("503 Try Later", BODY, "X-Request-Id: req-4711", "Set-Cookie: id=cookievalue")
PAGE = (b"<!DOCTYPE html><title>Oops</title><style>" + b"p { color: red }" * 2000
        + b"</style><h1>Pool <b>exhausted</b></h1><p>&quot;token&quot;: &quot;hunter2&quot;")


class Service:
    """Sends `reply` to each request. Without one, it accepts connections and stays silent."""

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address, block_on_close = True, False

    def __init__(self, stack, reply, tls=None):
        self.reply, self.tls, self.running = reply, tls, stack.enter_context(contextlib.ExitStack())
        (self.address,) = free_addresses(1)
        self.url = f"{'https' if tls else 'http'}://{self.address}/"
        self.start()

    def start(self):
        serve(self.running, self.Server((HOST, int(self.address.split(":")[1])), self.handle))

    def handle(self, connection, *_):
        connection.settimeout(60)
        with contextlib.suppress(OSError):
            if (reply := self.reply) is None:
                connection.makefile("rb").read(65_536)
                return
            with self.tls.wrap_socket(connection, server_side=True) if self.tls else connection as stream:
                stream.recv(65_536)
                stream.sendall(reply)


def self_signed(directory):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=orders",
                    "-addext", f"subjectAltName=IP:{HOST}", "-keyout", "key.pem", "-out", "ca.pem"], cwd=directory, check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "ca.pem", directory / "key.pem")
    return context


def listing(directory, **targets):
    (directory / "targets.json").write_text(json.dumps(
        [{"targets": [address], "labels": {"member": name, **labels}} for name, (address, labels) in targets.items()]))
    return "--watch.file=targets.json"


def shows(cluster, words, *patterns, name="a"):
    """Waits until a command prints these patterns in order."""
    def check():
        result = cluster.run(*words.split(), name=name)
        assert re.search(".*".join(patterns), result.stdout, re.S), result.stdout + result.stderr
        return result.stdout

    return eventually(check, 60)


def restart(cluster, *flags, meanwhile=lambda: None):
    for process in cluster.running.values():
        process.terminate()
    for process in cluster.running.values():
        assert process.wait(60) == 0
    meanwhile()
    for name in list(cluster.running):
        cluster.start(name, *flags)


def test_three_causes_of_one_outage_outlive_a_restart_of_every_node(cleanup, tmp_path, binary, monkeypatch):
    monkeypatch.setenv("SUDO_USER", "ada")
    service, webhook = Service(cleanup, response("200 OK"), self_signed(tmp_path)), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)
    cluster = Cluster(cleanup, tmp_path, binary, listing(tmp_path, orders=(service.url, {"team": "shop"})), "--watch.interval=1s",
                      "--watch.timeout=2s", "--events.responses", "--alert.for=1s", f"--alert.alertmanager={alertmanager.url}",
                      launcher=lambda name: ["env", "SSL_CERT_FILE=ca.pem"])
    browser, events = Browser(cleanup, tmp_path), "events --target orders --since 12h"
    causes = [f"status 503 from {HOST}", f"timed out in the TLS handshake with {HOST}", f"connection refused by {HOST}"]
    cluster.wait_for({"orders": "up"})

    service.reply = ERROR
    shows(cluster, events, f"a b c  {causes[0]}", "orders is down", "accepted by Alertmanager, for the receiver pager")
    webhook.wait_for("firing", "QuorumServerDown")
    service.reply = None
    shows(cluster, events, f"a b c  {causes[1]}")
    shows(cluster, "status", "first status 503, now times out")
    for query, part in [("", "#targets"), ("?target=orders", "#banner")]:
        browser.open(f"http://{cluster.web['a']}/{query}")
        browser.wait(text(part), re.compile("First status 503, now times out"))

    def has_present_cause():
        assert [(alert["labels"]["reason"], alert["annotations"]["cause"]) for alert in alertmanager.alerts("QuorumServerDown")] == [
            ("status 503", "first status 503, now times out")]

    eventually(has_present_cause)
    service.running.close()
    shows(cluster, events, f"a b c  {causes[2]}")
    service.reply = response("200 OK")
    service.start()
    webhook.wait_for("resolved", "QuorumServerDown")
    assert webhook.statuses("QuorumServerDown") == ["firing", "resolved"]
    (past,) = [alert["annotations"] for one in webhook.notifications for alert in one["alerts"]
               if alert["status"] == "resolved" and alert["labels"].get("member") == "orders"]
    assert past["cause"].startswith("first status 503, then ") and past["summary"].endswith(past["cause"])
    cluster.succeed("maintenance", "on", "orders", "--for", "1h", "--reason", "<b>rolling back", name="b")

    restart(cluster)
    story = [*(rf"a b c\s+{cause}" for cause in causes), "orders is up, after", "resolved at Alertmanager",
             'by ada on b: "<b>rolling back"']
    print(shows(cluster, events, *story))
    shows(cluster, "events --label team=shop", *(f"a b c  orders: {cause}" for cause in causes), name="c")
    print(shows(cluster, "events", "is the leader of term", "elected because", "stopped", "started"))
    (link,) = {alert["annotations"]["page_url"] for one in webhook.notifications for alert in one["alerts"]
               if alert["status"] == "resolved" and alert["labels"].get("member") == "orders"}
    browser.open(link, PHONE)
    browser.wait(text("#story"), re.compile(".*".join([r"Timeline of the outage at .*\d UTC", *story]), re.S))
    browser.picture("outage-timeline")
    browser.open(f"http://{cluster.web['a']}/")
    browser.wait(each("#more-events") + ".length", 1)
    browser.value("$('more-events').click()")
    browser.wait(text("#events"), re.compile(rf"\d UTC\s+a b c orders: {causes[0]}"))
    browser.picture("older-events")

    assert "hunter2" not in shows(cluster, f"{events} --responses", r"\| HTTP/1.1 503 Try Later", "req-4711", r"pool exhausted \\u001b")
    public = [cluster.succeed("events", "--json"), cluster.get("/api/v1/timeline?responses=true"),
              cluster.get("/api/v1/target?name=orders"), json.dumps(webhook.notifications), *map(cluster.log, "abc")]
    assert not re.search("req-4711|exhausted", "".join(public))
    assert [request(f"http://{cluster.web['a']}/api/v1/{path}")[0] for path in ["timeline/responses", "probe?target=orders"]] == [404, 404]
    assert (tmp_path / "a/events.sqlite").stat().st_mode & 0o077 == 0
    assert f'address={HOST} event=probe_failed names=orders phase=tls reason=silent' in cluster.log("c")
    verdicts = re.findall(r'level=(\w+) msg="?(.*?)"? event=down names=orders', cluster.log("c"))
    assert verdicts == [("warn", "orders is down: status 503")] and cluster.log("c").count("down: status 503") == 1
    assert 'msg="orders: probe succeeded' in cluster.log("c")

    cluster.kill("c")
    shows(cluster, events, *(f"a b  {cause}" for cause in causes), "Node c does not respond")
    browser.open(f"http://{cluster.web['a']}/?target=orders")
    browser.wait(each("#outages a") + ".length > 0")
    browser.open(browser.value(each("#outages a", "href"))[0])
    browser.wait(text("#story"), re.compile(".*".join(["Node c does not respond", *(f"a b {cause}" for cause in causes)]), re.S))
    cluster.kill("b")
    shows(cluster, events, *(f" a  {cause}" for cause in causes), "Node b does not", "Node c does not")
    assert browser.errors == []


def logged(cluster, kind):
    """The fields of each line that node a has logged for this kind of event."""
    lines = [dict(word.split("=", 1) for word in shlex.split(line)) for line in cluster.log("a").splitlines()]
    return [line for line in lines if line.get("event") == kind]


def test_the_line_of_a_verdict_has_the_fields_of_its_event(cleanup, tmp_path, start_cluster):
    target = Target(cleanup)
    cluster = start_cluster(watch(tmp_path, {"db": target}), "--watch.interval=1s", names="a")
    cluster.wait_for({"db": "up"})
    target.kill()
    cluster.wait_for({"db": "down"})
    target.start()
    cluster.wait_for({"db": "up"})
    cluster.succeed("maintenance", "on", "db", "--for", "1h", "--reason", "new disk")
    target.kill()

    def check():
        assert [(line["level"], line["reason"], line.get("maintenance")) for line in logged(cluster, "down")] == [
            ("warn", "refused", None), ("warn", "refused", "true")]
    eventually(check, 30)
    assert [(line["names"], "seconds" in line) for line in logged(cluster, "up")] == [("db", True)]
    assert [cluster.log("a").count(text) for text in ["db is down", "db is up"]] == [2, 1]


def test_targets_that_fail_together_are_each_logged_with_their_reason(cleanup, tmp_path, start_cluster):
    service, (closed,) = Service(cleanup, ERROR), free_addresses(1)
    targets = {f"web{number}": (f"{service.url}{number}", {}) for number in range(7)} | {"db": (closed, {})}
    cluster = start_cluster(listing(tmp_path, **targets), "--watch.interval=1s", names="a")

    def check():
        reasons = sorted((line["names"], line.get("reason")) for line in logged(cluster, "down"))
        assert reasons == [("db", "refused"), *((f"web{number}", "status 503") for number in range(7))]
    eventually(check, 30)


def test_each_verdict_of_a_flapping_target_is_logged_once(cleanup, tmp_path, start_cluster):
    target = Target(cleanup)
    cluster = start_cluster(watch(tmp_path, {"db": target}), "--watch.interval=200ms", "--health.interval=200ms", names="a")
    cluster.wait_for({"db": "up"})
    # More changes than the record lists.
    for _ in range(12):
        target.kill()
        cluster.wait_for({"db": "down"})
        target.start()
        cluster.wait_for({"db": "up"})

    def check():
        assert [len(logged(cluster, kind)) for kind in ["down", "up"]] == [12, 12]
    eventually(check, 30)
    # A stop releases the events that were held back.
    cluster.running["a"].terminate()
    cluster.running["a"].wait(60)
    assert len(logged(cluster, "flapping")) == 2
    check()


def test_a_warning_counts_the_outages_that_the_rate_limit_leaves_out(cleanup, tmp_path, start_cluster):
    # Twenty targets with the same reason would share a line.
    services = [Service(cleanup, response(f"{status} Error", b"")) for status in range(510, 520)]
    targets = {f"web{index}-{number}": (f"{one.url}{number}", {}) for index, one in enumerate(services) for number in range(19)}
    cluster = start_cluster(listing(tmp_path, **targets), "--watch.interval=1s", "--log.level=warn", names="a")

    def check():
        lines = logged(cluster, "down")
        assert any("omitted" in line for line in lines)
        assert sum(int(line.get("omitted", 1)) for line in lines) == len(targets)
    eventually(check, 60)


def test_verdicts_are_logged_without_a_record(cleanup, tmp_path, start_cluster):
    (closed,) = free_addresses(1)
    cluster = start_cluster(listing(tmp_path, db=(closed, {})), "--watch.interval=1s", "--events.retention=0s", names="a")

    def check():
        assert cluster.log("a").count("db is down: refused") == 1
    eventually(check, 30)


def test_an_edit_names_what_has_changed(start_cluster, tmp_path):
    cluster = start_cluster(names="a")
    addresses = free_addresses(52)

    def apply(pg1, others):
        groups = [{"targets": [address], "labels": {"member": f"t{number}", **others(number)}}
                  for number, address in enumerate(addresses[:50])]
        groups += [{"targets": [f"http://{addresses[50]}/"], "labels": {"member": "pg1", **pg1}},
                   {"targets": [addresses[51]], "labels": {"member": "same"}}]
        (tmp_path / "list.json").write_text(json.dumps(groups))
        cluster.succeed("watch", "apply", "list.json")

    apply({"team": "db"}, lambda _: {"rack": "r1"})
    apply({"team": "web"}, lambda _: {"rack": "r2"})
    shows(cluster, "events", 'pg1 is changed by watch apply: team from "db" to "web"')
    shows(cluster, "events", '45 more are changed by watch apply: rack from "r1" to "r2"')
    apply({"team": "web", "__watch_interval__": "1m", "quorum_body": "hush", "link": "http://wiki/?token=hush"}, lambda _: {"rack": "r2"})
    shows(cluster, "events --target pg1", r'changed by watch apply: interval, link from none to "\S+", quorum_body')
    apply({"team": "web"}, lambda number: {"rack": f"own{number}"})
    assert "hush" not in shows(cluster, "events", "45 more are changed by watch apply: rack\n")
    assert "changed" not in shows(cluster, "events --target same", "same is added")


def test_a_redirect_a_check_and_an_edit_are_named(cleanup, tmp_path, binary):
    (login,) = free_addresses(1)
    wiki, api = Service(cleanup, response("302 Found", b"", f"Location: http://{login}/")), Service(cleanup, ERROR)
    targets = {"wiki": (wiki.url, {}), "api": (api.url, {"quorum_status": "503"}), "old": (api.url, {"quorum_probers": "b"})}
    cluster = Cluster(cleanup, tmp_path, binary, listing(tmp_path, **targets), "--watch.interval=1s", "--watch.follow-redirects",
                      names="ab")
    cluster.wait_for({"wiki": "down", "api": "up", "old": "down"})
    shows(cluster, "status", f"connection refused at {login}, after a redirect")
    shows(cluster, "events --target wiki", f"a b  connection refused by {HOST}, after a redirect to {login}")
    assert "req-4711" not in shows(cluster, "events --target old --responses", " b  status 503", "without --events.responses", name="b")

    checked, plain, unknown = (cluster.run("probe", "--target", name) for name in ["api", "old", "wikki"])
    assert (checked.returncode, plain.returncode, unknown.returncode) == (0, 1, 1)
    assert "req-4711" in plain.stdout and 'did you mean "wiki"' in unknown.stderr
    # Node a does not probe it.
    api.reply = response("500 Oops")
    shows(cluster, "status", "first status 503, now status 500")

    listing(tmp_path, wiki=(wiki.url, {"team": "docs"}), api=targets["api"], new=(api.address, {}))
    shows(cluster, "events", "wiki is changed by", "old is removed by")
    # Within ten seconds of the first list, all four additions share a line of the whole timeline.
    shows(cluster, "events --target new", "new is added by the files of")
    shows(cluster, "events --target old", "status 503", "old is removed")
    shows(cluster, "events --until 1h", r"^From \d", "No events", "The record begins at")
    shows(cluster, "events --since 2d --until 23:59:59", "old is removed by")
    cluster.succeed("watch", "apply", "--dry-run", "targets.json")
    assert "applied" not in cluster.succeed("events")

    with ThreadPoolExecutor(20) as pool:
        began = time.monotonic()
        replies = list(pool.map(lambda _: json.loads(cluster.get("/api/v1/timeline")), range(100)))
    assert 0 < sum(not reply["missing"] for reply in replies) <= 32 + 25 * (time.monotonic() - began)


def test_a_rack_has_the_cause_of_its_probers_and_is_found_by_label_without_a_quorum(cleanup, tmp_path, binary):
    broken, healthy = Service(cleanup, ERROR), Service(cleanup, response("200 OK"))
    rule = "inhibit_rules:\n  - {source_matchers: [member=db0], target_matchers: [member=db1]}\n"
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None, HURRIED | {"inhibit_rules:\n": rule})
    rack = {f"db{number}": (broken.url, {"rack": "r7", "team": "shop", "quorum_probers": "b"}) for number in range(3)}
    others = {f"web{number}": (healthy.url, {"rack": "r1", "team": "shop"}) for number in range(4)}
    cluster = Cluster(cleanup, tmp_path, binary, listing(tmp_path, **rack, **others), "--watch.interval=500ms", "--alert.for=0s",
                      f"--alert.alertmanager={alertmanager.url}", names="ab")
    cluster.wait_for(dict.fromkeys(rack, "down") | dict.fromkeys(others, "up"))
    # Node a does not probe the rack.
    broken.reply = response("500 Oops")
    shows(cluster, "status", r"r7[^\n]*first status 503, now status 500")
    eventually(lambda: shows(cluster, "events --target db1", "alert QuorumServerDown [^\n]* inhibited"))

    def silence():
        assert "of 3 targets" in cluster.run("alerts", "silence", "--label=team=shop", "--for=1h", "--reason=known").stdout

    eventually(silence, 60, pause=0.2)
    cluster.succeed("alerts", "unsilence", "--label=team=shop")
    shows(cluster, "events", "db0, db1 and db2: silenced by", "db0, db1 and db2: silence ended by")
    assert "silence" not in cluster.succeed("events", "--target=web0")

    for name in "ab":
        cluster.kill(name)
    cluster.start("a")
    assert "No target has" not in shows(cluster, "events --label rack=r7", "is down: status 503", "Node b does not respond")


def test_a_node_that_catches_up_tells_the_same_story_and_routine_is_left_out(cleanup, tmp_path, binary):
    service, healthy = Service(cleanup, response("200 OK")), Service(cleanup, response("200 OK"))
    cluster = Cluster(cleanup, tmp_path, binary, listing(tmp_path, web=(service.url, {}), other=(healthy.url, {})),
                      "--watch.interval=200ms")
    cluster.wait_for({"web": "up", "other": "up"})

    def all_have(target, *kinds):
        events = json.loads(cluster.succeed("events", "--target", target, "--json"))["events"]
        assert [(one["kind"], one["nodes"]) for one in events if one["kind"] in kinds] == [(kind, [*"abc"]) for kind in kinds]

    for name in "abc":
        eventually(lambda name=name: cluster.get("/-/ready", name))
    cluster.succeed("maintenance", "on", "other", "--for=1h", "--reason=idle")
    eventually(lambda: all_have("other", "maintenance"), 60, pause=0.5)
    cluster.running["c"].terminate()
    cluster.running["c"].wait(60)
    service.reply = ERROR
    shows(cluster, "events --target web", "web is down")
    listing(tmp_path, shop=(service.url, {}), other=(healthy.url, {}))
    shows(cluster, "events --target shop", "web is down", "web is renamed", "shop is added", "status 503")
    service.reply = response("200 OK")
    shows(cluster, "events --target shop", "shop is up, after")
    cluster.start("c")
    eventually(lambda: all_have("shop", "down", "up"), 60, pause=0.5)
    cluster.succeed("transfer-leadership")
    print(shows(cluster, "events", r"routine events? \w+ left out; --all shows everything.\n$"))
    assert cluster.succeed("events", "--all").count("no leader") > cluster.succeed("events").count("no leader")
    browser = Browser(cleanup, tmp_path)
    browser.open(f"http://{cluster.web['a']}/")
    browser.wait(text("#routine-events"), re.compile(r"Show \d+ routine"))
    browser.value("$('routine-events').click()")
    browser.wait(text("#events"), re.compile("no leader is known"))


def test_a_replaced_machine_is_named_as_missing_from_older_events(cleanup, tmp_path, binary):
    service = Service(cleanup, ERROR)
    cluster = Cluster(cleanup, tmp_path, binary, listing(tmp_path, web=(service.url, {})), "--watch.interval=200ms")
    assert "begins only" not in shows(cluster, "events --target web", "a b c +status 503", "web is down")
    # Records that begin within two seconds of an event may only differ in their clocks.
    time.sleep(3)
    cluster.kill("a")
    shutil.rmtree(tmp_path / "a")
    cluster.succeed("members", "remove", "a", name="b")
    start(cleanup, tmp_path, "a", *cluster.command, "--cluster.member=a", "--storage.path=a", "--admin.socket=a.socket",
          f"--web.listen-address={cluster.web['a']}", f"--cluster.listen-address={cluster.peers['a']}",
          f"--cluster.join={cluster.peers['b']}", "--cluster.allow-plaintext")
    cluster.wait_for({"web": "down"})
    for name in "ab":
        shows(cluster, "events --target web", r"\d  b c +status 503", "The record of node a begins only at", name=name)


def test_the_record_obeys_its_limits_and_a_damaged_one_is_only_a_finding(cleanup, tmp_path, binary):
    target, path = Target(cleanup), tmp_path / "a/events.sqlite"
    cluster = Cluster(cleanup, tmp_path, binary, watch(tmp_path, {"db": target}), "--watch.interval=200ms", names="a")
    cluster.wait_for({"db": "up"})
    restart(cluster, "--events.max-mib=4", meanwhile=lambda: records.fill(path, 5, [f"noisy-{number:0200}" for number in range(50)]))
    shows(cluster, "events --since 30d --limit 300", "status 500", "For older events", "A full record has deleted")
    restart(cluster, "--events.retention=1d", meanwhile=lambda: path.stat().st_size <= 4 << 20 or pytest.fail("the record is too large"))
    assert "status 500" not in shows(cluster, "events --since 30d", "started")

    restart(cluster, meanwhile=lambda: path.write_bytes(b"damaged" * 1000))
    target.kill()
    cluster.wait_for({"db": "down"})
    shows(cluster, "events", "Node a keeps no record")
    shows(cluster, "status", "The record of events on a is not written", "is damaged")
    path.unlink()
    shows(cluster, "events", r"could not record \d+ of its")
    target.start()
    shows(cluster, "events", "db is up")
    assert "events.sqlite is damaged" in cluster.log()
    shows(cluster, "status", "^(?!.*The record of events)")


def test_a_lowered_limit_shrinks_the_record_on_a_full_disk(cleanup, tmp_path, binary):
    need_mounts()
    cluster = Cluster(cleanup, tmp_path, binary, names="a")
    shows(cluster, "events", "is the leader")
    script = 'mv a full && mkdir a && mount -t tmpfs -o size=8M none a && cp full/* a && exec "$@"'
    cluster.launcher = lambda name: ["unshare", "--mount", "sh", "-c", script, "sh"]
    restart(cluster, "--events.max-mib=4",
            meanwhile=lambda: records.fill(tmp_path / "a/events.sqlite", 5, [f"noisy-{number:0200}" for number in range(50)]))
    shows(cluster, "events", "Node a keeps no record")
    assert os.path.getsize(f"/proc/{cluster.running['a'].pid}/cwd/a/events.sqlite") <= 4 << 20


@pytest.mark.parametrize(("reply", "shown"), [
    (ERROR, r'\| HTTP/1.1 503 Try Later\n\| X-Request-Id: req-4711\n\|\n'
            r'\| pool exhausted \\u001b\[2J\n\| {"api_token": "xxxxx"}\n\| \.+…\n'),
    (response("500 Oops", gzip.compress(BODY), "Content-Encoding: gzip"), "pool exhausted"),
    (response("404 No", b"\x89PNG\0\0"), "the body is not text"),
    (response("401 No", b"Unauthorized: got Bearer hunter2\npassword=hunter2&user=me"), "got Bearer xxxxx\n. password=xxxxx&user=me"),
    (response("502 No", PAGE, "Content-Type: text/html"), r'\| Oops\n\| Pool exhausted\n\| "token": "xxxxx"'),
    (response("502 No", gzip.compress(PAGE), "Content-Type: text/html", "Content-Encoding: gzip"), "Pool exhausted"),
    (response("503 No", b"<svg width='1'/><p>R\xe9essayez \x96 d&eacute;sol\xc3\xa9", "Content-Type: text/html"),
     "R\ufffdessayez \ufffd désolé"),
    (response("200 OK", b"hunter2"), r"ms\n\nup\n$"),
], ids=["plain", "gzip", "binary", "echo", "page", "gzip page", "western page", "healthy"])
def test_probe_shows_the_beginning_of_an_error_response(cleanup, binary, reply, shown):
    output = subprocess.run([binary, "probe", Service(cleanup, reply).url], capture_output=True, text=True, timeout=60).stdout
    assert re.search(shown, output) and not re.search("hunter2|cookievalue|beyond|\x1b", output), output


@pytest.mark.parametrize(("words", "error"), [
    ("events --since soon", "is no duration"), ("events --since 1h --until 2h", "not before"), ("events --limit 0", "--limit"),
    ("events --responses --url http://127.0.0.1:1", "admin socket"), ("probe --target db --module icmp", "from the node"),
])
def test_a_wrong_argument_is_refused(binary, words, error):
    result = subprocess.run([binary, *words.split()], capture_output=True, text=True, timeout=60)
    assert result.returncode == 2 and error in result.stderr, result.stderr


def test_the_log_names_the_member_whose_role_changes(start_cluster):
    cluster = start_cluster(names="ab")
    cluster.succeed("transfer-leadership", "--to=b")
    cluster.succeed("transfer-leadership", "--to=a")
    cluster.succeed("members", "demote", "b")

    def check():
        assert "a is the leader of term" in cluster.log() and "b is made a learner" in cluster.log()
    eventually(check, seconds=30)
