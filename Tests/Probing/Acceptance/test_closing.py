"""Who closes the connection of an HTTPS probe first, if the server does not close right after its response."""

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
