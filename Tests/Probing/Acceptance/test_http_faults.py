"""The HTTP probes against servers that are slow, sloppy or endless."""

# The built-in HTTP probe:
# - The built-in HTTP probe offers HTTP/2 only if a TLS server refuses HTTP/1.1. The probe reads at most 4 MiB of the decompressed body,
#   unless a check label needs the body. If a stream or a long download is still arriving at the timeout, the target counts as up, provided
#   that at least 256 KiB have arrived.
#
# Limits of a probe, and what happens beyond them:
# - all bodies that a node checks at once: 64 MiB in total for the bodies of up to 2 MiB, and another 32 MiB for the larger bodies; one
#   probe has no result, and afterwards the probes whose bodies do not fit together run one after another
# - cookies: 64 cookies, with 32 KiB together; further cookies are not kept
# - a value in `probe_expect_info`: 1 KiB; the value is cut
# - the time that a probe waits on an overloaded node: half the timeout; the probe has no result, and later `QuorumProberOverloaded` fires

import gzip
import queue
import re
import socket
import socketserver
import struct
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import chain, repeat
from urllib.parse import urlencode

import pytest
from programs import Cluster, eventually, free_addresses, request, samples, serve, start

OK = b"HTTP/1.1 200 OK\r\n"
BLOCK = b"x" * 65536
BOMB = gzip.compress(bytes(4 << 20))
RESPONSES = {
    "page": lambda: [OK + b"Content-Length: 262148\r\n\r\n", BLOCK * 4 + b"fine"],
    "no-body": lambda: [OK + b"Content-Length: 5\r\n\r\n"],
    "no-error-body": lambda: [b"HTTP/1.1 503 No\r\nContent-Length: 5\r\n\r\n"],
    "error": lambda: [b"HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n"],
    "silent": lambda: [],
    "slow": lambda: [OK + b"Content-Length: 0\r\n\r\n"],
    "reset": lambda: [b"HTTP/1.0 200\n\nhello"],
    "stream": lambda: [OK + b"\r\n" + BLOCK * 5],
    "cut": lambda: [OK + b"Content-Length: 999999\r\n\r\n" + BLOCK * 5],
    "endless": lambda: chain([OK + b"\r\n"], repeat(BLOCK)),
    "bomb": lambda: chain([OK + b"\r\n"], repeat(BOMB)),
    "header": lambda: chain([OK + b"X: "], repeat(BLOCK)),
    "headers": lambda: chain([OK], repeat(b"X: 1\r\n" * 1000)),
    "hints": lambda: repeat(b"HTTP/1.1 103 " + BLOCK[:1000] + b"\r\n\r\n"),
    "chunk-size": lambda: chain([OK + b"Transfer-Encoding: chunked\r\n\r\n1;"], repeat(BLOCK)),
    "loop": lambda: [b"HTTP/1.1 302 Found\r\nLocation: /loop?hunter2\r\n\r\n"],
    "nowhere": lambda: [b"HTTP/1.1 302 Found\r\nLocation: ftp://hunter2\r\n\r\n"],
}
MODULES = """\
modules:
  plain: {prober: http}
  checked: {prober: http, http: {fail_if_body_not_matches_regexp: [fine$]}}
  packed: {prober: http, http: {compression: gzip, fail_if_body_matches_regexp: [x]}}
"""


class Handler(socketserver.StreamRequestHandler):
    """Leaves it to the client to close."""

    def handle(self):
        with suppress(OSError, IndexError):
            path = self.request.recv(65536).split()[1].decode()[1:]
            if path == "slow":
                time.sleep(3)
            for piece in RESPONSES[re.split("[?/]", path)[0]]():
                self.wfile.write(piece)
            if path == "reset":
                self.request.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                socket.close(self.request.detach())
            elif self.request.recv(1) == b"" and path == "page?watched":
                self.server.clean_closes.put(path)


@pytest.fixture(scope="module")
def server(stack):
    server = serve(stack, socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler))
    server.socket.listen(128)
    server.clean_closes, server.url = queue.Queue(), "http://{}:{}/".format(*server.server_address)
    return server


@pytest.fixture(scope="module")
def probe(stack, tmp_path_factory, binary, server):
    """The debug output of `/probe`. The module `http_2xx` is the built-in one."""
    directory = tmp_path_factory.mktemp("modules")
    (directory / "modules.yml").write_text(MODULES)
    with_file = Cluster(stack, directory, binary, "--web.enable-probe", "--probe.config-file=modules.yml", names="a")
    eventually(lambda: with_file.get("/-/ready"), pause=0.1)
    without = Cluster(stack, tmp_path_factory.mktemp("built-in"), binary, "--web.enable-probe", names="a")
    eventually(lambda: without.get("/-/ready"), pause=0.1)

    def probe(module, path, timeout=120):
        node = without if module == "http_2xx" else with_file
        query = urlencode({"module": module, "target": server.url + path, "debug": "true"})
        return request(f"http://{node.web['a']}/probe?{query}", {"X-Prometheus-Scrape-Timeout-Seconds": str(timeout)})[2]
    probe.pid = with_file.running["a"].pid
    return probe


@pytest.mark.parametrize("module, path, expected", [
    *[("http_2xx", path, "succeeded") for path in ("endless", "reset", "loop")],
    *[("http_2xx", path, "failed (no HTTP): the response has more than") for path in ("header", "headers", "hints", "chunk-size")],
    ("plain", "reset", "failed (closed)"),
    ("plain", "endless", "failed (body too large)"),
    ("plain", "loop", "after 10 redirects"),
    ("plain", "loop", "failed (too many redirects)"),
    ("plain", "nowhere", "failed (invalid redirect)"),
    ("checked", "page", "succeeded"),
    ("packed", "bomb", "failed (body too large)"),
    ("packed", "page", "failed (compression)"),
])
def test_a_probe_ends_without_its_timeout(probe, module, path, expected):
    output = probe(module, path)
    assert expected in output and "hunter2" not in output


@pytest.mark.parametrize("module, path, expected", [
    ("http_2xx", "silent", "in the processing phase"),
    ("http_2xx", "no-body", "in the transfer phase"),
    ("http_2xx", "no-error-body", "failed (status 503)"),
    ("http_2xx", "cut", "in the transfer phase"),
    ("http_2xx", "stream", "succeeded"),
    ("plain", "no-error-body", "failed (status 503)"),
    ("plain", "stream", "in the transfer phase"),
])
def test_a_timeout_says_how_far_the_response_came(probe, module, path, expected):
    def check():
        assert expected in probe(module, path, timeout=0.8)
    eventually(check)


@pytest.mark.parametrize("module", ["http_2xx", "plain"])
def test_a_large_page_is_read_and_closed_without_a_reset(probe, server, module):
    assert samples(probe(module, "page?watched"))["probe_http_uncompressed_body_length"] == 262148
    assert server.clean_closes.get(timeout=60)


def test_a_stream_that_has_stalled_is_down(probe):
    def check():
        assert "in the transfer phase" in probe("http_2xx", "stream", timeout=2.5)
    eventually(check)


def test_many_scheduled_targets_each_get_their_own_verdict(start_cluster, cleanup, tmp_path):
    """Above 100 probes a second, they run on several threads. Python's own server cannot keep up with that on a busy machine."""
    [address] = free_addresses(1)
    paths = " ".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    (tmp_path / "nginx.conf").write_text(f"""daemon off; master_process off; pid nginx.pid; events {{}}
        http {{ access_log off; {paths} server {{ listen {address}; location /up {{ return 204; }} location /down {{ return 500; }} }} }}
    """)
    start(cleanup, tmp_path, "nginx", "nginx", "-p", ".", "-c", "nginx.conf", "-e", "stderr")
    eventually(lambda: request(f"http://{address}/down"), pause=0.05)
    states = {f"http://{address}/{state}/{n}": state for state in ["up", "down"] for n in range(260)}
    (tmp_path / "targets.yml").write_text(f"- targets: {list(states)}")
    start_cluster("--watch.file=targets.yml", names="a").wait_for(states)


def test_a_page_may_take_three_seconds_by_default(start_cluster, tmp_path, server):
    (tmp_path / "targets.yml").write_text(f"- targets: ['{server.url}slow']")
    start_cluster("--watch.file=targets.yml", names="a").wait_for({f"{server.url}slow": "up"})


def test_endless_bodies_share_one_memory_budget(probe):
    with ThreadPoolExecutor(6) as pool:
        outputs = pool.map(probe, repeat("checked"), ["endless"] * 6)
        assert "succeeded" in probe("checked", "page")
        assert all("failed (body too large)" in output for output in outputs)
    with open(f"/proc/{probe.pid}/status") as status:
        assert int(re.search(r"VmHWM:\s*(\d+)", status.read())[1]) < 300 << 10
