"""The database modules against servers whose TLS is broken. `make test-databases` has the real servers."""

# PgBouncer with `auth_user`, and the probes' user in `auth_file`:
# - PgBouncer no longer looks the user up in the database `postgres`, which `auth_user` may be forbidden to reach.

import json
import socketserver
import subprocess
from contextlib import suppress

import pytest
from programs import HOST, eventually, serve

TLS_REQUEST = bytes.fromhex("0000000804d2162f")
ASKS_FOR_PASSWORD = b"R\0\0\0\x0c\0\0\0\x05salt"
STARTS_UP = b"E\0\0\0\x18C57P03\0Mstarting up\0"
NO_TLS = b"This is no TLS record."
GREETING = b"\x0a9.6.0\0" + bytes(13) + b"\xff\xff\xff\2\0\xff\xdf\x15" + bytes(23) + b"caching_sha2_password\0"


class BrokenTLS(socketserver.ThreadingTCPServer):
    """It offers TLS, and sends `instead` in place of its handshake. `sessions` says for each connection whether the client took TLS."""

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            with suppress(OSError):
                takes_tls = self.server.dialogue(self)
                if takes_tls is not None:
                    self.server.sessions.append(takes_tls)
                if takes_tls:
                    self.rfile.read(1)
                    self.wfile.write(self.server.instead)
                self.rfile.read()

    def __init__(self, stack, dialogue, instead):
        super().__init__((HOST, 0), self.Handler)
        self.dialogue, self.instead, self.sessions = dialogue, instead, []
        self.address = "{}:{}".format(*self.server_address)
        serve(stack, self)


def postgres(response):
    def dialogue(client):
        takes_tls = client.rfile.read(8) == TLS_REQUEST
        client.wfile.write(b"S" if takes_tls else response)
        return takes_tls
    return dialogue


def mysql(client):
    client.wfile.write(bytes([len(GREETING), 0, 0, 0]) + GREETING)
    if not (login := client.rfile.read(36)):
        return None
    takes_tls = bool(login[5] & 0x08)
    client.wfile.write(b"" if takes_tls else b"\x07\0\0\x02\0\0\0\2\0\0\0")
    return takes_tls


@pytest.mark.parametrize("instead", [NO_TLS, b""], ids=["fails", "stalls"])
@pytest.mark.parametrize("module, dialogue, verdict", [
    ("postgres_ping", postgres(ASKS_FOR_PASSWORD), "up"), ("postgres_ping", postgres(STARTS_UP), "down: starting up"),
    ("mysql_ping", mysql, "up")])
def test_the_handshake_does_not_decide(module, dialogue, verdict, instead, cleanup, binary):
    server = BrokenTLS(cleanup, dialogue, instead)
    # MySQL's login waits 10 s for a stalled handshake, and then does without TLS.
    timeout = 60 if instead or module == "mysql_ping" else 6
    result = subprocess.run([binary, "probe", server.address, f"--module={module}", f"--timeout={timeout}s"],
                            capture_output=True, text=True, timeout=150)
    assert verdict in result.stdout.splitlines(), result.stdout
    assert server.sessions[0]


@pytest.mark.parametrize("module, dialogue, instead", [
    ("postgres_ping", postgres(ASKS_FOR_PASSWORD), NO_TLS), ("mysql_ping", mysql, NO_TLS), ("mysql_ping", mysql, b"")])
def test_a_handshake_that_fails_is_rarely_repeated(module, dialogue, instead, cleanup, tmp_path, start_cluster):
    server = BrokenTLS(cleanup, dialogue, instead)
    labels = {"module": module, "__watch_interval__": "200ms", "__watch_timeout__": "60s" if instead else "4s"}
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [server.address], "labels": labels}]))
    start_cluster("--watch.file=targets.json", names="a").wait_for({server.address: "up"})

    def has_probed():
        assert len(server.sessions) >= 20
    eventually(has_probed)
    assert sum(server.sessions[:20]) == 3
