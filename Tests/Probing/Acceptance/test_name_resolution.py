"""Verdicts on names while the name server misbehaves. `make test-versions` runs these with a later c-ares."""

import json
import socket
import socketserver
import subprocess
import sys
import time
from collections import Counter

import pytest
from alertmanagers import Alertmanager, Webhook
from programs import eventually, serve
from scripted_dns import AAAA, CNAME, NXDOMAIN, SERVFAIL, A, Query, record, start_name_server

LIVE, DEAD, UNROUTABLE = "127.0.0.2", "127.0.0.9", "2001:db8::1"
SILENCE = "the DNS resolver does not respond"
ASKED = Counter()


def address(text, ttl=3600, delay=0.0):
    def respond(query):
        time.sleep(delay)
        data = socket.inet_pton(socket.AF_INET6 if ":" in text else socket.AF_INET, text)
        return [query.response(record(query.kind, data, ttl)) if (query.kind == A) == (len(data) == 4) else query.response()]
    return respond


def alias(text):
    records = [record(CNAME, b"\1x\0", ttl=1), record(A, socket.inet_aton(text), 3600, owner=b"\1x\0")]
    return lambda query: [query.response(*records[:2 if query.kind == A else 1])]


def error(code):
    return lambda query: [query.response(code=code)]


def silence(query):
    return []


def only_over_tcp(respond):
    return lambda query: respond(query) if query.over_tcp else [query.response(truncated=True)]


def by_family(v4, v6):
    return lambda query: (v4 if query.kind == A else v6)(query)


@pytest.fixture(scope="module")
def zone(stack, network):
    names = {}

    def respond(query):
        ASKED[query.name] += query.kind == A
        return names.get(query.name, error(NXDOMAIN))(query)
    start_name_server(stack, respond)
    return names


@pytest.fixture
def watch(network, tmp_path, start_cluster):
    def start(hosts, *flags):
        (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"{host}:80" for host in hosts]}]))
        return start_cluster("--watch.file=targets.json", *flags, names="a", launcher=lambda name: network.launcher)
    return start


def listen(cleanup, host):
    return cleanup.enter_context(socket.create_server((host, 80), backlog=4096))


def ever_down(node):
    """The targets that have been down at any time."""
    counted = {series: value for series, value in node.metrics().items() if series.startswith("quorum_member_transitions_total{")}
    assert counted
    return {name for name in node.targets() for series, value in counted.items() if value and f'"{name}"' in series and '"down"' in series}


def test_verdicts_follow_the_host_and_not_the_name_server(network, zone, watch, cleanup):
    # By name: its response and state at first, then later.
    cases = {
        "quiet.test": (silence, "unknown", silence, "unknown"),
        "missing.test": (error(NXDOMAIN), "down", error(NXDOMAIN), "down"),
        "no-aaaa.test": (by_family(address(LIVE, 1), silence), "up", silence, "up"),
        "no-route.test": (by_family(address(LIVE, 1), address(UNROUTABLE)), "up", by_family(error(SERVFAIL), address(UNROUTABLE)), "up"),
        "alias.test": (alias(LIVE), "up", alias(DEAD), "down"),
        "moved.test": (address(DEAD), "down", address(LIVE, delay=2.5), "up"),
        "large.test": (only_over_tcp(address(LIVE, 1)), "up", silence, "up"),
    }
    steady = {"searched": "up", "live": "up", "dead": "down"}
    (network.directory / "resolv.conf").write_text("nameserver ::1\nnameserver 127.0.0.1\nsearch a.test b.test\n")
    (network.directory / "hosts").write_text(f"{LIVE} live shared\n{DEAD} dead shared\n")
    zone.update({"searched.a.test": error(SERVFAIL), "searched.b.test": address(LIVE)} | {name: case[0] for name, case in cases.items()})
    listen(cleanup, LIVE)
    node = watch([*cases, *steady], "--watch.interval=1s")
    for step in (0, 2):
        zone.update({name: case[step] for name, case in cases.items()})
        before = ASKED.copy()
        states = steady | {name: case[step + 1] for name, case in cases.items()}
        node.wait_for({f"{name}:80": state for name, state in states.items()})

    def have_failed():
        """A lookup asks at most three times, so a fourth question shows that one has failed."""
        assert all(ASKED[name] > before[name] + 3 for name in ["no-aaaa.test", "no-route.test", "large.test"]), ASKED - before
    eventually(have_failed)
    assert {name: target["state"] for name, target in node.targets().items()} == {f"{name}:80": state for name, state in states.items()}
    assert ever_down(node) == {f"{name}:80" for name in ["missing.test", "alias.test", "moved.test", "dead"]}


@pytest.mark.parametrize("server, tcp", [("127.0.0.53", "refuses"), ("127.0.0.54", "hangs")])
def test_a_truncated_response_without_tcp_is_named(server, tcp, network, watch, cleanup):
    def truncate(request, client, _):
        request[1].sendto(Query(request[0], over_tcp=False).response(truncated=True), client)
    serve(cleanup, socketserver.UDPServer((server, 53), truncate))
    if tcp == "hangs":
        cleanup.enter_context(socket.create_server((server, 53), backlog=4096))
    (network.directory / "resolv.conf").write_text(f"nameserver {server}\n")
    node = watch([f"large{number}.test" for number in range(50)], "--watch.interval=1s")

    def check():
        found = {(target["state"], target.get("detail")) for target in node.targets().values()}
        assert found == {("unknown", "the DNS resolver truncates a response, and does not respond over TCP")}
    eventually(check, 40)


def test_a_silent_name_is_not_blamed_on_a_truncated_response_that_tcp_delivers(network, zone, watch, cleanup):
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.1\n")
    zone.update({"mute.test": silence, "long.test": only_over_tcp(address(LIVE, 1))})
    listen(cleanup, LIVE)
    node = watch(["mute.test", "long.test"], "--watch.interval=1s")

    def check():
        assert node.wait_for({"mute.test:80": "unknown", "long.test:80": "up"})["mute.test:80"].get("detail") == SILENCE
    eventually(check, 40)


def test_a_token_server_whose_name_fails_leaves_its_targets_without_a_token(network, zone, tmp_path, start_cluster, cleanup):
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.1\n")
    zone["login.test"] = error(SERVFAIL)
    listen(cleanup, LIVE)
    (tmp_path / "b.yml").write_text("modules: {api: {prober: http, http: {oauth2: {client_id: a, token_url: 'http://login.test/'}}}}")
    (tmp_path / "t.yml").write_text(f"- targets: ['http://{LIVE}/']")
    node = start_cluster("--probe.config-file=b.yml", "--watch.file=api=t.yml", "--watch.interval=200ms", names="a",
                         launcher=lambda name: network.launcher)

    def lacks_token():
        assert [(target["state"], target.get("detail", "")[:35]) for target in node.targets().values()] == [
            ("unknown", "no token: the token request failed:")]
    eventually(lacks_token, 30, pause=0.1)


def test_an_unreachable_resolver_shows_in_a_metric_until_it_is_replaced(network, zone, watch):
    def failing_is(value):
        assert node.metrics().get("quorum_resolver_failing") == value

    (network.directory / "resolv.conf").write_text(f"nameserver {DEAD}\n")
    node = watch(["missing.test"], "--watch.interval=1s")
    eventually(lambda: failing_is(1))
    node.wait_for({"missing.test:80": "unknown"})
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.1\n")
    node.wait_for({"missing.test:80": "down"})
    eventually(lambda: failing_is(0))


def test_a_slow_first_server_knows_a_name_that_the_second_denies(network, zone, binary, cleanup):
    settings = network.directory / "resolv.conf"
    cleanup.callback(settings.write_text, settings.read_text())
    settings.write_text("nameserver 127.0.0.1\nnameserver 127.0.0.5\n")
    start_name_server(cleanup, error(NXDOMAIN), host="127.0.0.5")
    zone["inner.test"] = address(LIVE, delay=1.3)
    listen(cleanup, LIVE)
    c_library = [sys.executable, "-c", "import socket; print(socket.gethostbyname('inner.test'))"]
    for command in (c_library, [binary, "probe", "inner.test:80", "--timeout=60s"]):
        done = subprocess.run([*network.launcher, *command], capture_output=True, text=True, timeout=150)
        assert done.returncode == 0 and LIVE in done.stdout, done


def test_names_that_move_without_a_gap_are_never_down(zone, watch, cleanup):
    names = [f"host{index}.test" for index in range(120)]
    zone.update(dict.fromkeys(names, address("127.0.0.3", ttl=5)))
    former, new = listen(cleanup, "127.0.0.3"), listen(cleanup, "127.0.0.4")
    node = watch(names)
    node.wait_for({f"{name}:80": "up" for name in names})
    zone.update(dict.fromkeys(names, address("127.0.0.4", ttl=5)))
    former.close()
    new.settimeout(60)
    for _ in range(3 * len(names)):
        new.accept()[0].close()
    assert {target["state"] for target in node.targets().values()} == {"up"}
    assert ever_down(node) == set()


def test_a_ttl_of_0_repeats_only_the_query_that_has_an_answer(network, zone, watch, cleanup):
    asked, began = Counter(), time.monotonic()

    def counted(respond):
        return lambda query: asked.update([(query.name, query.kind)]) or respond(query)

    def was_asked(name, kind, times):
        assert asked[name, kind] >= times

    settings = network.directory / "resolv.conf"
    cleanup.callback(settings.write_text, settings.read_text())
    settings.write_text("nameserver 127.0.0.1\nsearch a.test lan\n")
    zone.update({"tv.a.test": counted(error(NXDOMAIN)), "tv.lan": counted(address(LIVE, ttl=0))})
    listen(cleanup, LIVE)
    cleanup.enter_context(socket.create_server(("::1", 80), family=socket.AF_INET6, backlog=4096))
    node = watch(["tv"], "--watch.interval=1s")
    eventually(lambda: was_asked("tv.lan", A, 5))
    # A slow response is asked for again.
    searches = 2 * (1 + (time.monotonic() - began) // 60)
    assert max(asked["tv.lan", AAAA], asked["tv.a.test", A], asked["tv.a.test", AAAA]) <= searches, asked

    # What is remembered does not hide a host that moves to the other family and the earlier domain.
    zone.update({"tv.a.test": counted(address("::1", ttl=0)), "tv.lan": error(NXDOMAIN)})
    asked.clear()
    eventually(lambda: was_asked("tv.a.test", AAAA, 3))
    node.wait_for({"tv:80": "up"})
    assert ever_down(node) == set()


def test_a_record_that_returns_is_found_by_the_next_probes(zone, watch, cleanup):
    """The service has only IPv4, so it is down while its name has only an AAAA record."""
    asked = []
    zone["dual.test"] = address("::1", ttl=0)
    listen(cleanup, LIVE)
    node = watch(["dual.test"], "--watch.interval=1s")
    node.wait_for({"dual.test:80": "down"})
    repaired = by_family(address(LIVE, ttl=0), address("::1", ttl=0))
    zone["dual.test"] = lambda query: asked.append(query.kind) or repaired(query)
    node.wait_for({"dual.test:80": "up"})
    # A lookup can be in flight, and a slow response is asked for again.
    assert asked.index(A) < 5


def test_a_blocked_name_is_down_although_the_node_itself_listens(network, zone, watch, binary, tmp_path, cleanup):
    zone.update({"ads.test": by_family(address("0.0.0.0"), address("::")), "ads6.test": address("::"),
                 "mapped.test": address("::ffff:0.0.0.0"), "half.test": by_family(address(LIVE), address("::"))})
    cleanup.enter_context(socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True, backlog=4096))
    blocked = ["ads.test", "ads6.test", "mapped.test"]
    targets = watch([*blocked, "half.test"], "--watch.interval=1s").wait_for(
        {f"{name}:80": "down" for name in blocked} | {"half.test:80": "up"})
    assert {targets[f"{name}:80"]["reason"] for name in blocked} == {"name blocked"}

    (tmp_path / "modules.yml").write_text(
        "modules: {port: {prober: tcp}, filter: {prober: dns, dns: {query_name: ads.test, query_type: A, "
        "validate_answer_rrs: {fail_if_none_matches_regexp: ['0\\.0\\.0\\.0']}}}}")
    for module, target, end in [("port", "ads.test:80", "hosts file blocks it\n"), ("filter", "127.0.0.1", "\nup\n")]:
        command = [*network.launcher, binary, "probe", "--probe.config-file=modules.yml", "--module", module, target]
        assert subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=150).stdout.endswith(end)


def test_an_alertmanager_whose_name_gives_this_machine_gets_pages(network, zone, watch, tmp_path, cleanup):
    zone.update({"pager.test": address("0.0.0.0"), "ads.test": address("0.0.0.0")})
    webhook = Webhook(cleanup)
    Alertmanager(cleanup, tmp_path / "alertmanager", webhook, address="127.0.0.1:9093")
    watch(["ads.test"], "--watch.interval=1s", "--alert.for=0s", "--alert.alertmanager=http://pager.test:9093")
    webhook.wait_for("firing", "QuorumServerDown", "ads.test:80")
