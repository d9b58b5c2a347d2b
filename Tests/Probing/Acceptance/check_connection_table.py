"""Which probes end with a reset, so that a firewall forgets their connections soon. It needs root."""

# The finding `connection_table_small`:
# - Setting `--watch.reset-connections` to `true` or `false` also ends the finding, but the table can then fill without a warning. With
#   `false`, the local ports can run out too.
#
# What a target takes of the table:
# - At the default interval, a healthy target holds up to 24 entries, plus 24 for each redirect that is followed. A target that times out
#   holds up to 48.

import json
import re
import socket
import socketserver
import subprocess
import time
from contextlib import ExitStack, suppress

import pytest
from abilities import need_programs
from connection_table import ConnectionTable
from programs import Cluster, eventually, serve
from sites import Sites

MODULES = """modules:
  asks: {prober: tcp, tcp: {query_response: [{send: PING}, {expect: PONG}]}}
  quits: {prober: tcp, tcp: {query_response: [{send: PING}, {expect: PONG, send: QUIT}]}}
  web: {prober: http, http: {fail_if_body_not_matches_regexp: [ok]}}
  udp: {prober: dns, dns: {query_name: site.test}}
"""
# Whether the connections of a target end with a reset.
RESETS = dict.fromkeys(["tcp", "http", "web", "slow-close", "keeps-open", "says-more"], True) | dict.fromkeys(
    ["greets", "asks", "half-closes", "quits", "no-date", "fails"], False)
MODULE_OF = {"tcp": "tcp", "greets": "tcp", "asks": "asks", "half-closes": "asks", "quits": "quits", "web": "web"}
PORTS = {name: 8000 + number for number, name in enumerate([*RESETS, "one-off"])}


class RoomyServer(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


class IPv6Server(RoomyServer):
    address_family = socket.AF_INET6


def handle(client, _, server):
    """Notes how a connection has ended, if the server has waited for that."""
    if server.name == "greets":
        return greet(client, server)
    request = client.recv(4096)
    if request.startswith(b"PING"):
        client.sendall(b"PONG\n")
    elif request.startswith(b"GET /moved"):
        return client.sendall(b"HTTP/1.1 302 X\r\nLocation: /\r\nContent-Length: 0\r\n\r\n")
    elif request:
        date = b"" if server.name == "no-date" else b"Date: Thu, 01 Jan 2026 00:00:00 GMT\r\n"
        client.sendall(b"HTTP/1.1 %d X\r\n%sContent-Length: 2\r\n\r\nok" % (500 if server.name == "fails" else 200, date))
        if server.name == "says-more":
            time.sleep(0.005)
            client.sendall(b"more\n")
        elif server.name not in ("keeps-open", "no-date"):
            return time.sleep(0.005 if server.name == "slow-close" else 0)
    if server.name in ("half-closes", "no-date"):
        client.shutdown(socket.SHUT_WR)
    ending = "reset"
    with suppress(ConnectionResetError):
        ending = b"".join(iter(lambda: client.recv(4096), b""))
    server.endings.append(ending)


def greet(client, server):
    time.sleep(0.1)
    ending = "reset"
    with suppress(BrokenPipeError):
        ending = client.send(b"hello\n")
    server.endings.append(ending)


@pytest.mark.parametrize("resets", [True, False, None])
def test_only_a_scheduled_success_is_reset_and_only_if_the_server_expects_it(resets, cleanup, tmp_path, binary):
    # With a delay, the FINs of both sides can cross.
    prober, site = Sites(cleanup, tmp_path, "ab", round_trip=0.02).hosts.values()
    table, servers = ConnectionTable(prober), {}
    with site.visit():
        for name, port in PORTS.items():
            servers[name] = serve(cleanup, socketserver.ThreadingTCPServer(("", port), handle))
            servers[name].name, servers[name].endings = name, []
    groups = [{"targets": [f"{site.address}:{PORTS[name]}"],
               "labels": {"member": name, "module": MODULE_OF.get(name, "http")}} for name in RESETS]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    (tmp_path / "modules.yml").write_text(MODULES)
    node = Cluster(cleanup, tmp_path, binary, "--watch.file=targets.json", "--probe.config-file=modules.yml", "--watch.interval=1s",
                   "--web.enable-probe", *[f"--watch.reset-connections={resets}".lower()] * (resets is not None),
                   names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])
    node.wait_for(dict.fromkeys(RESETS, "up") | {"fails": "down"})
    # More than the five that must remain in the table, because Linux resets a rare one after its end (see `Resets`).
    for _ in range(7):
        assert "\nprobe_success 1" in node.get(f"/probe?module=web&target={site.address}:{PORTS['one-off']}")

    def usual_states():
        """A server that the test's load delays can still cross its FIN with the prober's."""
        states = table.states()
        assert all(states[port].total() >= 5 for port in PORTS.values()), states
        usual = {name: states[port].most_common(1)[0][0] for name, port in PORTS.items()}
        # The kernel itself resets a connection on which bytes arrive after the close.
        is_reset = {name: (resets and RESETS.get(name)) or name == "greets" for name in PORTS}
        assert usual == {name: "CLOSE" if is_reset[name] else "TIME_WAIT" for name in PORTS}, states
    eventually(usual_states, 30)
    endings = dict.fromkeys(["tcp", "asks", "half-closes", "no-date", "keeps-open"], {b""}) | {"quits": {b"QUIT\n"}, "greets": {6}}
    assert {name: set(servers[name].endings) for name in endings} == endings
    assert b"" in servers["says-more"].endings


def test_fifty_quiet_servers_that_return_with_a_greeting_can_write_it(cleanup, tmp_path, binary):
    prober, site = Sites(cleanup, tmp_path, "ab").hosts.values()
    table, names = ConnectionTable(prober), [f"t{number}" for number in range(50)]

    def listen(stack, name):
        with site.visit():
            server = RoomyServer(("", 8000), handle)
            # Before it serves, because the node may be probing already.
            server.name, server.endings = name, []
            return serve(stack, server)
    quiet = cleanup.enter_context(ExitStack())
    listen(quiet, "tcp")
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"{site.address}:8000"], "labels": {"member": one}} for one in names]))
    node = Cluster(cleanup, tmp_path, binary, "--watch.file=tcp=targets.json", "--watch.interval=1s", "--watch.reset-connections",
                   names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])

    def are_reset():
        assert table.states()[8000]["CLOSE"] >= 100
    eventually(are_reset, 30)
    quiet.close()
    node.wait_for(dict.fromkeys(names, "down"))
    greeter = listen(cleanup, "greets")

    def endings():
        assert len(greeter.endings) >= 150
        return set(greeter.endings)
    assert eventually(endings, 30) == {6}


class Resets:
    """Notes the ports on a host's loopback to which a reset goes before the connection has ended in order.

    The connection table cannot tell that, because Linux also resets a few connections after their end. A delayed ACK can leave from
    another CPU just after the last FIN, and the reply to that ACK finds no socket.
    """

    # The bits of the mark stand for the client's FIN, the server's FIN, and the ACK after both.
    RULES = """table inet resets {
        set ports { type inet_service; flags dynamic; }
        chain out {
            type filter hook output priority 0
            ct mark 7 accept
            tcp flags & rst == rst add @ports { tcp dport }
            tcp flags & fin == fin ct direction original ct mark set ct mark | 1
            tcp flags & fin == fin ct direction reply ct mark set ct mark | 2
            tcp flags & (fin | rst | ack) == ack ct mark 3 ct mark set 7
        }
    }"""

    def __init__(self, host):
        need_programs("nft")
        self.nft = [*host.launcher, "nft"]
        subprocess.run([*self.nft, self.RULES], check=True)

    def ports(self):
        listed = subprocess.check_output([*self.nft, "--json", "list set inet resets ports"])
        return set(json.loads(listed)["nftables"][-1]["set"].get("elem", []))


def with_few_ports(stack, directory, binary, module, *flags, kind="slow-close", count=50, interval="2s"):
    """Many targets of one server, one of another, and 300 local ports. Linux would otherwise reuse a port on loopback at once."""
    prober = Sites(stack, directory, "ab").hosts["a"]
    settings = "cd /proc/sys/net/ipv4; echo 0 >tcp_tw_reuse; echo 40000 40299 >ip_local_port_range"
    subprocess.run([*prober.launcher, "sh", "-ec", settings], check=True)
    table, resets = ConnectionTable(prober), Resets(prober)
    for port in 8000, 8001:
        with prober.visit():
            server = serve(stack, IPv6Server(("::1", port), handle))
        server.name, server.endings = kind, []
    groups = [{"targets": [f"[::1]:{8000 + n // count}"], "labels": {"member": f"t{n}", "module": module}} for n in range(count + 1)]
    (directory / "targets.json").write_text(json.dumps(groups))
    node = Cluster(stack, directory, binary, "--watch.file=targets.json", f"--watch.interval={interval}", *flags,
                   names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])
    return node, table, resets


def probes_after(count, node):
    """The results that have occurred in at least so many probes."""
    def check():
        counts = {key.split('"')[1]: value for key, value in node.metrics().items() if key.startswith("quorum_target_probes_total")}
        assert sum(counts.values()) >= count
        return {result for result, value in counts.items() if value}
    return eventually(check)


def test_a_prober_without_a_free_port_does_not_blame_its_ipv6_targets(cleanup, tmp_path, binary):
    node, *_ = with_few_ports(cleanup, tmp_path, binary, "tcp", "--watch.reset-connections=false")
    assert probes_after(400, node) == {"up", "none"}


def test_http_servers_close_first_so_that_the_ports_last(cleanup, tmp_path, binary):
    node, *_ = with_few_ports(cleanup, tmp_path, binary, "http", "--watch.reset-connections=false")
    assert probes_after(400, node) == {"up"}


@pytest.mark.parametrize("module, kind", [("tcp", "tcp"), ("http", "keeps-open")])
def test_only_a_server_that_would_use_up_the_ports_is_reset(module, kind, cleanup, tmp_path, binary):
    node, table, resets = with_few_ports(cleanup, tmp_path, binary, module, kind=kind)
    assert probes_after(400, node) == {"up"}
    assert resets.ports() & {8000, 8001} == {8000} and table.states()[8001]["TIME_WAIT"] >= 5
    assert re.findall(r"the probes of (\S+) may now end with TCP resets", node.log()) == ["[::1]:8000"]


def test_a_server_that_closes_first_is_not_reset(cleanup, tmp_path, binary):
    node, table, resets = with_few_ports(cleanup, tmp_path, binary, "http")
    assert probes_after(400, node) == {"up"}
    assert "TCP resets" not in node.log()
    assert 8000 not in resets.ports() and table.states()[8000]["TIME_WAIT"] >= 100


def test_the_ports_last_for_almost_as_many_targets(cleanup, tmp_path, binary):
    node, *_ = with_few_ports(cleanup, tmp_path, binary, "tcp", kind="tcp", count=260, interval="5s")
    assert probes_after(800, node) == {"up"}


class SmallTable:
    """A node that takes the file `limit` for the kernel's. Its TCP probes open 1,202 connections in two minutes."""

    def __init__(self, stack, directory, binary, *flags):
        prober, self.site = Sites(stack, directory, "ab").hosts.values()
        self.table, self.directory = ConnectionTable(prober), directory
        with self.site.visit():
            server = serve(stack, RoomyServer(("", 8000), handle))
        server.name, server.endings = "http", []
        (directory / "netfilter").mkdir()
        (directory / "modules.yml").write_text(MODULES)
        self.limit = directory / "netfilter/nf_conntrack_max"
        self.list_targets(10)
        mount = ["sh", "-c", 'mount --bind netfilter /proc/sys/net/netfilter && exec "$@"', "sh"]
        self.node = Cluster(stack, directory, binary, "--watch.file=targets.json", "--probe.config-file=modules.yml", "--watch.interval=1s",
                            "--alert.for=0s", *flags, names="a", launcher=lambda _: [*prober.launcher, *mount], hosts=[prober.address])

    def list_targets(self, count):
        labels = [{"module": "http"}] * count + [{"module": "http", "__watch_interval__": "1m"}, {"module": "udp"}]
        groups = [{"targets": [f"{self.site.address}:8000"], "labels": {"member": f"t{n}", **one}} for n, one in enumerate(labels)]
        (self.directory / "targets.json").write_text(json.dumps([*groups, {"targets": [self.site.address], "labels": {"module": "icmp"}}]))

    def set_limit(self, text):
        (self.directory / "new").write_text(text)
        (self.directory / "new").rename(self.limit)

    def expect(self, state, findings):
        def check():
            subprocess.run([*self.table.host.launcher, "conntrack", "--flush"], check=True, capture_output=True)
            time.sleep(2.5)
            states = self.table.states()[8000]
            assert states[state] > max(10, states.total() / 2), states
            status = json.loads(self.node.get("/api/v1/status"))
            found = [one for one in status.get("findings", []) if one.get("kind") == "connection_table_small"]
            assert len(found) == findings
            return found
        return eventually(check, 60)


def test_without_the_option_a_node_resets_only_above_half_of_the_limit(cleanup, tmp_path, binary):
    small = SmallTable(cleanup, tmp_path, binary)
    small.expect("TIME_WAIT", findings=0)
    reliefs = [lambda: small.set_limit("2404\n"), lambda: small.set_limit("0\n"), small.limit.unlink, lambda: small.list_targets(9)]
    for relieve in reliefs:
        small.set_limit("2403\n")
        [finding] = small.expect("CLOSE", findings=1)
        assert finding["level"] == "notice" and "sysctl -w net.netfilter.nf_conntrack_max=65536" in finding["detail"]
        assert not [series for series in small.node.metrics() if series.startswith("quorum_alert_due") and "connection_table" in series]
        relieve()
        small.expect("TIME_WAIT", findings=0)
    changes = ["resolved" in line for line in small.node.log().splitlines() if "end with TCP resets" in line]
    assert changes == [False, True] * len(reliefs)


def test_redirects_count_towards_the_limit(cleanup, tmp_path, binary):
    small = SmallTable(cleanup, tmp_path, binary)
    small.set_limit("4000\n")
    small.expect("TIME_WAIT", findings=0)
    moved = [f"http://{small.site.address}:8000/moved{number}" for number in range(10)]
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": moved, "labels": {"module": "web"}}]))

    def has_counted_them():
        assert "The probes open 2,400 connections" in small.node.get("/api/v1/status")
    eventually(has_counted_them, 60)


@pytest.mark.parametrize("value, state", [("true", "CLOSE"), ("false", "TIME_WAIT")])
def test_with_the_option_the_limit_does_not_count(value, state, cleanup, tmp_path, binary):
    small = SmallTable(cleanup, tmp_path, binary, f"--watch.reset-connections={value}")
    small.set_limit("100\n")
    for _ in range(2):
        small.expect(state, findings=0)
