"""Probes complete few connections to mocks of servers that would lock the prober out. `make test-databases` has the real servers."""

# The finding `mysql_account_missing`:
# - The finding ends with each prober's next login. If MaxScale or the plugin `connection_control` has made the probers pause for long, you
#   can restart the nodes one at a time to end the pause.
#
# While `connection_control` makes the probers pause their logins:
# - The probers notice a hang or a recovery late: by minutes after an hour, and by 40 minutes after a day. Ten minutes into a pause, the
#   target becomes `unknown`.
#
# How a TCP probe avoids MySQL's block:
# - A TCP probe that sends and expects nothing does not complete its connections to port 3306, unless the prober stalls for 200 ms. On
#   another port, the probes of a listed target do the same once they have heard MySQL's greeting. Use `mysql_ping` to read the greeting, or
#   to probe another port through `/probe`.

import json
import socketserver
from contextlib import suppress

import pytest
from programs import HOST, Cluster, eventually, serve

PROBES = 80


def packet(number, body):
    return bytes([len(body), 0, 0, number]) + body


def error(number, code, message):
    return packet(number, b"\xff" + code.to_bytes(2, "little") + b"#HY000" + message.encode())


GREETING = packet(0, b"\x0a10.11.0\0" + bytes(13) + b"\xff\xf7\xff\2\0\xff\xdf\x15" + bytes(23) + b"mysql_native_password\0")


class Mock(socketserver.ThreadingTCPServer):
    """It runs `dialogue` with each connection and its number, and counts the connections."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with suppress(OSError):
                self.server.dialogue(self.request, self.server.connections.index(self.request))

    def __init__(self, stack, dialogue):
        super().__init__((HOST, 0), self.Handler)
        self.dialogue, self.connections = dialogue, []
        self.address = "{}:{}".format(*self.server_address)
        serve(stack, self)

    def verify_request(self, request, _):
        self.connections.append(request)
        return True


def greets(client, _):
    client.sendall(GREETING)
    client.recv(1)


def greets_after_its_start(client, number):
    if number > 2:
        greets(client, number)


def is_quiet(client, _):
    client.recv(1)


def greets_like_sshd(client, _):
    client.sendall(b"SSH-2.0-OpenSSH\r\n")
    client.recv(1)


def locks_out_like_maxscale(client, number):
    if number >= 10:
        client.sendall(error(0, 1129, "Host '127.0.0.1' is temporarily blocked due to too many authentication failures."))
        return
    client.sendall(GREETING)
    client.recv(1024)
    client.sendall(error(2, 1045, "Access denied"))


@pytest.fixture(scope="module")
def connections(stack, tmp_path_factory, binary):
    """How many connections each mock has seen after about `PROBES` probes."""
    modules = dict.fromkeys([greets, greets_after_its_start, is_quiet, greets_like_sshd], "tcp_connect")
    modules[locks_out_like_maxscale] = "mysql_ping"
    servers, directory = {dialogue: Mock(stack, dialogue) for dialogue in modules}, tmp_path_factory.mktemp("node")
    times = {"__watch_interval__": "200ms", "__watch_timeout__": "20s"}
    groups = [{"targets": [server.address], "labels": {"module": modules[dialogue], **times}} for dialogue, server in servers.items()]
    (directory / "targets.json").write_text(json.dumps(groups))
    node = Cluster(stack, directory, binary, "--watch.file=targets.json", names="a")

    def has_probed():
        probes = sum(value for series, value in node.metrics().items() if series.startswith("quorum_target_probes_total"))
        assert probes >= PROBES * len(servers)
    eventually(has_probed)
    node.wait_for({server.address: "up" for server in servers.values()})
    return {dialogue: len(server.connections) for dialogue, server in servers.items()}


# A stall can cost a greeting, or make a knock a whole connection. So the limits leave room for a busy machine.
@pytest.mark.parametrize("dialogue, most", [(greets, 40), (greets_after_its_start, 55)])
def test_a_tcp_probe_knocks_once_it_has_heard_the_greeting(dialogue, most, connections):
    assert 1 <= connections[dialogue] <= most


@pytest.mark.parametrize("dialogue", [is_quiet, greets_like_sshd])
def test_a_tcp_probe_of_another_server_completes_its_connections(dialogue, connections):
    assert connections[dialogue] > 55


def test_logins_pause_after_a_lockout_by_maxscale(connections):
    assert 11 <= connections[locks_out_like_maxscale] <= 25


def test_the_last_probe_before_a_page_replaces_a_connection_that_waits(cleanup, tmp_path, binary):
    """A proxy switches to a standby, and keeps the first connection. The patient target's timeout makes that connection wait on."""
    def fails_over(client, number):
        if number > 0:
            client.sendall(GREETING)
            client.recv(1024)
            client.sendall(packet(2, bytes(7)))
        client.recv(1024)
    address, timeouts = Mock(cleanup, fails_over).address, {"patient": "5m", "db": "1s"}
    labels = {"module": "mysql_ping", "__watch_interval__": "1s"}
    groups = [{"targets": [address], "labels": labels | {"member": name, "__watch_timeout__": time}} for name, time in timeouts.items()]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    node = Cluster(cleanup, tmp_path, binary, "--watch.file=targets.json", "--alert.for=20s", names="a")
    node.wait_for(dict.fromkeys(timeouts, "up"))
    assert len(json.loads(node.succeed("watch", "show", "db", "--json"))["history"]["outages"]) == 1
