"""Who closes the connection of an HTTPS probe first, if the server does not close right after its response."""

# Local ports:
# - A TCP probe keeps its local port in use for a minute (TIME_WAIT), and Linux has 28,232 ports for each address and port that it connects
#   to (`net.ipv4.ip_local_port_range`). A probe that finds no free port has no result.
# - So from about 400 TCP targets on the same address and port, the node ends their probes with TCP resets, which free the port at once.
# - Probes cannot use resets on a server that sends a greeting. If more than 1,000 targets share such a server, lengthen their interval.
# - A node counts only its own connections. If more than five nodes share a source address, or a NAT gateway has fewer ports, set
#   `--watch.reset-connections=true`.
#
# TCP resets, and when they are on:
# - A probe closes its connection with FIN. With resets on, most successful probes then also send a TCP reset, so that a healthy target
#   holds about 2 entries of the connection table instead of 24, which is what blackbox_exporter holds without TLS
#   (`make bench-connections`). Resets do not help during an outage, so they are no substitute for a larger table.
# - without `--watch.reset-connections`: while the probes could take half of the node's connection table, if the node can read its limit,
#   and for any server for which the node could run out of local ports
# - `true`: always. Use this for a router's table that you cannot enlarge, because a node knows only its own machine's limit.
# - `false`: never
# - Whatever the option says, the kernel sends a reset if a probe leaves a server's greeting unread, as `tcp_connect` does with sshd. Probes
#   of MySQL also use resets, which keep the server from blocking the prober.
# - The option's resets add no lines to the logs of nginx, sshd or PostgreSQL, but they can harm other servers. HAProxy in TCP mode counts
#   them as aborts by the client. BIND, memcached, PgBouncer and Postfix can log errors when they are busy. A small server that handles no
#   errors can even exit.

import json
import socket
import socketserver
import ssl
import subprocess
from contextlib import suppress

import pytest
from programs import HOST, eventually, serve

MODULES = "modules: {web: {prober: http, http: {tls_config: {insecure_skip_verify: true}}}}"
RESPONSE = b"HTTP/1.1 200 OK\r\nDate: Thu, 01 Jan 2026 00:00:00 GMT\r\nContent-Length: 2\r\n\r\nok"


def gets_fin(client, seconds):
    """Reads below TLS, so that the client's close_notify does not count."""
    client.settimeout(seconds)
    with suppress(TimeoutError):
        b"".join(iter(lambda: client.recv(4096), b""))
        return True
    return False


@pytest.fixture
def watch(cleanup, tmp_path, start_cluster):
    """Starts nodes that probe `count` URLs of one server. The server calls `end` after each response, and collects what that returns."""
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=test"
    subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "cert.pem", tmp_path / "key.pem")

    def start(kind, end, count, names):
        endings = []

        def handle(plain, *_):
            with plain.dup() as below, context.wrap_socket(plain, server_side=True) as client:
                client.recv(4096)
                client.sendall(RESPONSE)
                try:
                    endings.append(end(below))
                except ConnectionError:
                    endings.append("reset")
        port = serve(cleanup, kind((HOST, 0), handle)).server_address[1]
        (tmp_path / "modules.yml").write_text(MODULES)
        (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"https://{HOST}:{port}/{number}" for number in range(count)]}]))
        start_cluster("--watch.file=web=targets.json", "--probe.config-file=modules.yml", "--watch.interval=2s", names=names)
        return endings
    return start


def test_a_server_with_one_connection_that_waits_for_the_client_is_not_kept_waiting(watch):
    def end(client):
        is_early = gets_fin(client, 0.5)
        assert is_early or gets_fin(client, 120)
        # These bytes stand for the server's close_notify. On loopback, a reset has arrived when `send` returns.
        client.send(b"bye")
        return "reset" if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) else "early" if is_early else "late"
    endings = watch(socketserver.TCPServer, end, count=2, names="abc")

    def have_learned():
        assert endings[-12:] == ["early"] * 12
    eventually(have_learned, 60)
    assert "late" in endings and "reset" not in endings


def test_a_slow_server_still_closes_first_after_it_was_once_too_slow(watch):
    stalls = []

    def end(client):
        if stalls and stalls.pop():
            return gets_fin(client, 120) and "stalled"
        return "client" if gets_fin(client, 0.5) else "server"
    endings = watch(socketserver.ThreadingTCPServer, end, count=50, names="a")

    def after(count):
        def check():
            assert len(endings) >= count
        eventually(check)
        return set(endings)
    assert after(100) == {"server"}
    stalls.append(True)
    assert after(300) == {"server", "stalled"}
