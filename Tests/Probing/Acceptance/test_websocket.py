"""The `websocket` prober, and what else blackbox_exporter 0.29 has added to `/probe`, on a real node."""

# The options of the prober `websocket`:
# - The target is a `ws://` or `wss://` URL, and must complete the handshake without a redirect.
# - `http_config`: credentials, `oauth2`, `tls_config` and the proxy, as for `http`
# - `headers`: header names, each with `values`, `secrets` or `files`
# - `query_response`: steps as for `tcp`, but `expect` tests only the next whole message, and `send` adds no line feed

import base64
import hashlib
import json
import queue
import ssl
import subprocess
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote, urlencode

import pytest
from programs import Cluster, eventually, request, samples, serve

TEXT, CLOSE, PING, PONG = 1, 8, 9, 10
PASSWORD = "Zq7vPw3xKd9"
MODULES = f"""modules:
  bare: {{prober: websocket}}
  chat:
    prober: websocket
    timeout: 60s
    websocket:
      http_config: {{basic_auth: {{username: me, password: {PASSWORD}}}, tls_config: {{ca_file: cert.pem}}}}
      headers: {{Origin: "https://shop.test", X-Room: {{values: [lobby]}}}}
      query_response: [{{expect: '^hello (\\w+)$', send: "I am ${{1}}"}}, {{expect: ^welcome$}}]
  proxied: {{prober: websocket, websocket: {{http_config: {{proxy_url: "http://PLAIN"}}}}}}
  tls: {{prober: tcp, timeout: 30s, tcp: {{tls: true, tls_config: {{ca_file: cert.pem}}, check_revoked: true}}}}
"""


def frame(opcode, payload, is_final=True):
    size = bytes([len(payload)]) if len(payload) < 126 else b"\x7f" + len(payload).to_bytes(8)
    return bytes([is_final << 7 | opcode]) + size + payload


# What follows the handshake's response in the same packet.
GREETINGS = {
    "/chat": frame(TEXT, b"hello ", is_final=False) + frame(PING, b"there?") + frame(0, b"guest"),
    "/long": frame(TEXT, b"hello " + b"x" * 70_000),
    "/second": frame(TEXT, f"news {PASSWORD}".encode()) + frame(TEXT, b"hello guest"),
    "/leaving": frame(CLOSE, (1011).to_bytes(2)),
    "/huge": b"\x81\x7f" + (1 << 40).to_bytes(8),
    "/garbage": b"SSH-2.0",
}


class Handler(BaseHTTPRequestHandler):
    def do_CONNECT(self):
        """As a proxy, it tunnels to itself."""
        self.server.tunnels.append(self.path)
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        self.handle_one_request()

    def do_GET(self):
        if self.path == "/moved" or (self.headers["Upgrade"], self.headers["Sec-WebSocket-Version"]) != ("websocket", "13"):
            self.wfile.write(b"HTTP/1.1 302 Found\r\nLocation: /chat\r\n\r\n")
            return
        key = "" if self.path == "/cached" else self.headers["Sec-WebSocket-Key"]
        accept = base64.b64encode(hashlib.sha1(f"{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()).digest())
        head = b"HTTP/1.1 101 OK\r\nupgrade: WebSocket\r\nConnection: keep-alive, Upgrade\r\nSec-WebSocket-Accept: %b\r\n\r\n" % accept
        frames = []
        with suppress(OSError):
            self.wfile.write(head + GREETINGS.get(self.path, b""))
            while self.path != "/gone" and len(start := self.rfile.read(2)) == 2:
                size = start[1] ^ 0x80
                size = size if size < 126 else int.from_bytes(self.rfile.read(2 if size == 126 else 8))
                mask = self.rfile.read(4)
                frames.append((start[0] ^ 0x80, bytes(byte ^ mask[index % 4] for index, byte in enumerate(self.rfile.read(size)))))
                if frames[-1][0] == TEXT:
                    self.wfile.write(frame(TEXT, b"welcome"))
        self.server.sessions.put((self.headers, frames))

    def log_message(self, *arguments):
        pass


def start_server(stack, directory=None):
    """With TLS if `directory` has its certificate."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    if directory:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(directory / "cert.pem", directory / "key.pem")
        server.socket = context.wrap_socket(server.socket, server_side=True)
    server.sessions, server.tunnels, server.address = queue.Queue(), [], f"127.0.0.1:{server.server_port}"
    server.url = f"{'wss' if directory else 'ws'}://{server.address}"
    return serve(stack, server)


@pytest.fixture(scope="module")
def plain(stack):
    return start_server(stack)


@pytest.fixture(scope="module")
def node(stack, tmp_path_factory, binary, plain):
    directory = tmp_path_factory.mktemp("websocket")
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=chat "
                   "-addext subjectAltName=IP:127.0.0.1".split(), cwd=directory, check=True, capture_output=True)
    (directory / "b.yml").write_text(MODULES.replace("PLAIN", plain.address))
    node = Cluster(stack, directory, binary, "--probe.config-file=b.yml", "--web.enable-probe", "--watch.interval=500ms", names="a")
    eventually(lambda: node.get("/-/ready"), pause=0.1)
    return node


def probe(node, target, module, timeout="100"):
    """A busy machine can leave a probe with a short timeout without a result."""
    def ask():
        query = urlencode({"module": module, "target": target, "debug": "true"})
        body = request(f"http://{node.web['a']}/probe?{query}", {"X-Prometheus-Scrape-Timeout-Seconds": timeout})[2]
        assert "overloaded" not in body
        return body
    return eventually(ask)


@pytest.mark.parametrize("is_secure, path, expected", [
    (False, "/chat", [(PONG, b"there?"), (TEXT, b"I am guest")]), (True, "/long", [(TEXT, b"I am " + b"x" * 70_000)]),
], ids=["ws", "wss"])
def test_the_command_goes_through_the_steps_and_says_goodbye(binary, node, cleanup, is_secure, path, expected):
    server = start_server(cleanup, node.directory if is_secure else None)
    command = [binary, "probe", server.url + path, "--module=chat", "--probe.config-file=b.yml"]
    done = subprocess.run(command, cwd=node.directory, capture_output=True, text=True, timeout=150)
    assert done.returncode == 0, done
    headers, frames = server.sessions.get(timeout=120)
    assert frames == [*expected, (CLOSE, (1000).to_bytes(2))]
    assert (headers["Origin"], headers["X-Room"]) == ("https://shop.test", "lobby")
    assert base64.b64decode(headers["Authorization"].removeprefix("Basic ")).decode() == f"me:{PASSWORD}"


@pytest.mark.parametrize("module, path, series, words", [
    ("bare", "/quiet", (1, 101, 1, 0), "succeeded"),
    ("chat", "/chat", (1, 101, 1, 0), 'probe_websocket_duration_seconds{phase="transfer"}'),
    ("bare", "/moved", (0, 302, 0, 0), "(status 302): status 302; expected: 101"),
    ("bare", "/cached", (0, 101, 0, 0), "(no WebSocket): the header Sec-WebSocket-Accept"),
    ("chat", "/second", (0, 101, 1, 1), '(response mismatch): step 1: the message does not match expect; got "news xxxxx"'),
    ("chat", "/leaving", (0, 101, 1, 1), "(closed): step 1: the server closed the WebSocket with code 1011"),
    ("chat", "/gone", (0, 101, 1, 1), "(closed): step 1"),
    ("chat", "/huge", (0, 101, 1, 1), "more than 1 MiB"),
    ("chat", "/garbage", (0, 101, 1, 1), "(no WebSocket): step 1"),
])
def test_the_route_has_the_series_and_the_cause(node, plain, module, path, series, words):
    body = probe(node, plain.url + path, module)
    names = ["probe_success", *(f"probe_websocket_{name}" for name in ("status_code", "connection_upgraded", "failed_due_to_regex"))]
    assert tuple(map(samples(body).get, names)) == series and words in body, body


def test_a_silent_server_does_not_outlast_the_timeout(node, plain):
    assert "(silent)" in probe(node, plain.url + "/quiet", "chat", timeout="1")


def test_an_unknown_certificate_and_another_scheme_are_down(node, plain, cleanup):
    assert "(certificate)" in probe(node, start_server(cleanup, node.directory).url, "bare")
    assert "ws:// or wss://" in probe(node, f"http://{plain.address}/", "bare")


def test_a_proxy_is_asked_for_a_tunnel(node, plain):
    assert "succeeded" in probe(node, "ws://127.0.0.1:1/", "proxied") and plain.tunnels == ["127.0.0.1:1"]


def test_listed_targets_get_verdicts(node, plain, cleanup):
    states = {f"{start_server(cleanup, node.directory).url}/chat": "up", f"{plain.url}/moved": "down"}
    groups = [{"targets": list(states), "labels": {"module": "chat"}}, {"targets": [f"{plain.url}/?to=a@b"], "labels": {"module": "bare"}}]
    groups[1]["labels"]["member"] = "mail"
    (node.directory / "t.json").write_text(json.dumps(groups))
    node.succeed("watch", "apply", "t.json")
    assert {target["probe"] for target in node.wait_for(states | {"mail": "up"}).values()} == {"websocket"}
    values = samples(probe(node, next(iter(states)), "chat"))
    assert (values["quorum_probe_from_verdict"], values["probe_timeout_seconds"]) == (1, 60)


def test_the_route_names_timeout_and_cipher_and_decodes_a_target_that_was_encoded_twice(node, cleanup):
    address = quote(start_server(cleanup, node.directory).address, safe="")
    for timeout, expected in {"100": 30, "20": 19.5}.items():
        body = probe(node, address, "tls", timeout)
        assert (samples(body)["probe_success"], samples(body)["probe_timeout_seconds"]) == (1, expected), body
        assert 'probe_tls_cipher_info{cipher="TLS_' in body
    assert "check_revoked is ignored" in node.log()
