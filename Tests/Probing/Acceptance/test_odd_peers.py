"""Generated certificate hierarchies and odd bytes in HTTP, against blackbox_exporter and curl."""

import json
import os
import socketserver
import ssl
import subprocess
from contextlib import suppress
from urllib.parse import quote, urlencode

import pytest
from generated_pki import hierarchy, rare_hierarchies
from programs import Cluster, eventually, fetch, free_addresses, request, samples, serve, start

SEEDS = range(int(os.environ.get("PKI_SEEDS", "150")))
LAST_EXPIRY = "probe_ssl_last_chain_expiry_timestamp_seconds"
PLACES = {
    "value": b"HTTP/1.1 200 OK\r\nSet-Cookie: a=b%bc\r\nContent-Length: 0\r\n\r\n",
    "name": b"HTTP/1.1 200 OK\r\nX%bY: 1\r\nContent-Length: 0\r\n\r\n",
    "coding": b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nContent-Length: 1%b\r\n\r\n0\r\n\r\n",
    "length": b"HTTP/1.1 204 OK\r\nContent-Length: %b\r\n\r\n",
    "reason": b"HTTP/1.1 200 O%bK\r\nContent-Length: 0\r\n\r\n",
    "location": b"HTTP/1.1 302 Found\r\nLocation: /a%bb\r\nContent-Length: 0\r\n\r\n",
    "query": b"HTTP/1.1 302 Found\r\nLocation: /a?b%bc\r\nContent-Length: 0\r\n\r\n",
}
BYTES = [byte for byte in range(128) if not chr(byte).isalnum()] + [0x80, 0xA0, 0xFF]


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        with suppress(OSError, IndexError):
            connection = self.server.tls.wrap_socket(self.request, server_side=True) if self.server.tls else self.request
            path = self.server.last_path = connection.recv(65536).split(b" HTTP/1.")[0].split(b" ", 1)[1]
            place, _, byte = path[1:].decode("latin-1").partition("/")
            response = PLACES[place] % bytes([int(byte)]) if place in PLACES else b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
            connection.sendall(response.replace(b"\r\n", b"\r\nConnection: close\r\n", 1))


@pytest.fixture(scope="module")
def server(stack):
    return serve(stack, socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler))


@pytest.fixture(scope="module")
def directory(tmp_path_factory):
    return tmp_path_factory.mktemp("peers")


@pytest.fixture(scope="module")
def hierarchies(directory):
    made = dict(enumerate([*map(hierarchy, SEEDS), *rare_hierarchies()]))
    for seed, one in made.items():
        (directory / f"{seed}.ca").write_bytes(one.bundle)
        (directory / f"{seed}.pem").write_bytes(one.served)
    return made


@pytest.fixture(scope="module")
def exporters(stack, directory, binary, hierarchies):
    """The addresses of blackbox_exporter and of a node."""
    modules = {f"m{seed}": {"prober": "http", "http": {"tls_config": {"ca_file": f"{directory}/{seed}.ca", "server_name": one.host}}}
               for seed, one in hierarchies.items()}
    (directory / "modules.yml").write_text(json.dumps({"modules": modules}))
    [theirs] = free_addresses(1)
    start(stack, directory, "blackbox", "prometheus-blackbox-exporter", "--config.file=modules.yml", f"--web.listen-address={theirs}")
    eventually(lambda: fetch(f"http://{theirs}/-/healthy"), pause=0.05)
    node = Cluster(stack, directory, binary, "--probe.config-file=modules.yml", "--web.enable-probe", names="a")
    eventually(lambda: node.get("/-/ready"), pause=0.1)
    return theirs, node.web["a"]


def probe(exporter, target, module="m0"):
    query = urlencode({"module": module, "target": target}, quote_via=quote)
    return samples(request(f"http://{exporter}/probe?{query}", {"X-Prometheus-Scrape-Timeout-Seconds": "100"})[2])


def curl(*words):
    return subprocess.run(["curl", "--silent", "--fail", "--location", "--noproxy", "*", *words], timeout=150).returncode == 0


def test_a_chain_has_the_result_and_the_expiry_that_blackbox_exporter_finds(server, directory, hierarchies, exporters):
    port, wrong, accepted = server.server_address[1], [], 0
    for seed, one in hierarchies.items():
        server.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        server.tls.load_cert_chain(directory / f"{seed}.pem")
        theirs, ours = (probe(exporter, f"https://127.0.0.1:{port}/", f"m{seed}") for exporter in exporters)
        expected, found = ((result["probe_success"], result.get(LAST_EXPIRY)) for result in (theirs, ours))
        expected = (0, None) if one.has_excluded_wildcard else expected
        accepted += expected[0]
        if found != expected:
            wrong.append(f"{seed}: {found} instead of {expected}; {one.story}")
    assert not wrong, "\n".join(wrong)
    assert len(hierarchies) / 4 < accepted < len(hierarchies) * 3 / 4


@pytest.mark.parametrize("place", PLACES)
def test_a_response_that_both_accept_is_up(server, exporters, place):
    server.tls, wrong, accepted = None, [], 0
    for byte in BYTES:
        url = "http://{}:{}/{}/{}".format(*server.server_address, place, byte)
        if probe(exporters[0], url)["probe_success"]:
            accepted += 1
            asked = server.last_path
            if not (probe(exporters[1], url)["probe_success"] and (place == "query" or server.last_path == asked)) and curl(url):
                wrong.append((byte, asked))
    assert not wrong and accepted > 10


def test_a_path_is_sent_as_blackbox_exporter_sends_it(server, exporters):
    server.tls, compared = None, 0
    for character in [chr(byte) for byte in BYTES if byte < 128] + ["ü", "%7c", "%2F|", "%20 "]:
        url = "http://{}:{}/a{}b".format(*server.server_address, character)
        if probe(exporters[0], url)["probe_success"]:
            compared += 1
            asked, server.last_path = server.last_path, None
            assert (probe(exporters[1], url)["probe_success"], server.last_path) == (1, asked), character
    assert compared > 25
