"""A server that speaks only HTTP/2, reached directly and through a proxy that has TLS itself."""

import os
import select
import socket
import socketserver
import ssl
import subprocess
from contextlib import suppress

import pytest
from programs import eventually, free_addresses, serve
from programs import start as start_program

# Empty settings, and a response that has only status 200.
FRAMES = bytes.fromhex("000000 04 00 00000000  000001 01 05 00000001 88")


def respond(client):
    if client.selected_alpn_protocol() == "h2" and client.recv(65536).startswith(b"PRI * HTTP/2.0"):
        client.sendall(FRAMES)
        while client.recv(65536):
            pass


@pytest.fixture
def start_server(cleanup, tmp_path):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key", "-out", "cert"], cwd=tmp_path, check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "cert", tmp_path / "key")
    context.set_alpn_protocols(["h2"])

    def start(talk):
        def handle(plain, *_):
            with suppress(OSError), context.wrap_socket(plain, server_side=True) as client:
                talk(client)
        return serve(cleanup, socketserver.ThreadingTCPServer(("127.0.0.1", 0), handle)).server_address[1]
    return start


def expect_up(binary, directory, port, *flags):
    subprocess.run([binary, "probe", f"https://127.0.0.1:{port}", "--timeout=60s", *flags], cwd=directory, check=True, timeout=150,
                   env={**os.environ, "SSL_CERT_FILE": "cert"})


@pytest.mark.parametrize("refusal", [b"", FRAMES[:9], b"HTTP/1.0 403 Forbidden\r\n\r\n"])
def test_the_built_in_probe_speaks_http2(binary, tmp_path, start_server, refusal):
    def talk(client):
        if client.selected_alpn_protocol() is None and client.recv(65536):
            client.sendall(refusal)
        respond(client)
    expect_up(binary, tmp_path, start_server(talk))


def test_the_built_in_probe_does_not_depend_on_advertised_http2(binary, tmp_path, start_server):
    expect_up(binary, tmp_path, start_server(lambda client: client.recv(65536) and client.sendall(b"HTTP/1.1 204 OK\r\n\r\n")))


def output_of_post(binary, directory, address):
    (directory / "modules.yml").write_text(
        f"modules: {{post: {{prober: http, http: {{method: POST, body: {'x' * 40_000}, tls_config: {{insecure_skip_verify: true}}}}}}}}")
    command = [binary, "probe", f"https://{address}", "--timeout=60s", "--module=post", "--probe.config-file=modules.yml"]
    return subprocess.run(command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=150)


def test_a_post_reaches_nginx_with_a_small_window(binary, tmp_path, start_server, cleanup):
    [address] = free_addresses(1)
    paths = " ".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    (tmp_path / "nginx.conf").write_text(
        f"daemon off; master_process off; pid nginx.pid; events {{}} http {{ access_log off; {paths} server {{ listen {address} ssl http2;"
        "ssl_certificate cert; ssl_certificate_key key; http2_body_preread_size 16k; return 200; } }")
    start_program(cleanup, tmp_path, "nginx", "nginx", "-p", tmp_path, "-c", "nginx.conf", "-e", "stderr")
    eventually(lambda: socket.create_connection(tuple(address.split(":"))).close(), pause=0.05)
    result = output_of_post(binary, tmp_path, address)
    assert result.returncode == 0, result.stdout


@pytest.mark.parametrize("frame, attempts, words", [
    ("000004 03 00 00000001 00000007", 2, "stream with error 7"),
    ("000008 07 00 00000000 00000000 00000000", 2, "closed the HTTP/2 connection"),
    ("000004 03 00 00000001 00000002", 1, "stream with error 2"),
    ("000008 01 05 00000001 88 00 01 78 03 610a62", 1, "forbidden character"),
    ("000008 01 05 00000001 88 00 03 610a62 01 78", 1, "forbidden character"),
], ids=["refused", "goaway", "internal error", "line feed in a value", "line feed in a name"])
def test_only_an_unprocessed_request_is_repeated_and_only_once(binary, tmp_path, start_server, frame, attempts, words):
    requests = []

    def talk(client):
        client.sendall(FRAMES[:9])
        requests.append(client.makefile("rb").read(40_000))
        client.sendall(bytes.fromhex(frame))
        while client.recv(65536):
            pass
    result = output_of_post(binary, tmp_path, f"127.0.0.1:{start_server(talk)}")
    assert (result.returncode, len(requests)) == (1, attempts) and words in result.stdout, result.stdout


def test_a_body_does_not_follow_a_redirect_to_another_server(binary, tmp_path, start_server):
    requests = []

    def start(head):
        def talk(client):
            requests.append(client.recv(65536))
            client.sendall(f"HTTP/1.1 {head}\r\n\r\n".encode())
        return start_server(talk)

    port = start(f"307 Moved\r\nLocation: https://127.0.0.1:{start('204 OK')}/")
    (tmp_path / "modules.yml").write_text("modules: {post: {prober: http, http: {method: POST, body: hunter2, enable_http2: false}}}")
    expect_up(binary, tmp_path, port, "--module=post", "--probe.config-file=modules.yml")
    assert [b"hunter2" in request for request in requests] == [True, False]


def test_tls_passes_through_an_https_proxy(binary, tmp_path, start_server):
    port, requests = start_server(respond), []

    def relay(client):
        requests.append(client.recv(65536).decode().splitlines()[0])
        with socket.create_connection(("127.0.0.1", port)) as server:
            client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            while data := (source := select.select([client, server], [], [])[0][0]).recv(65536):
                (server if source is client else client).sendall(data)

    proxy = f"https://127.0.0.1:{start_server(relay)}"
    (tmp_path / "modules.yml").write_text(f"modules: {{proxied: {{prober: http, http: {{proxy_url: '{proxy}'}}}}}}")
    expect_up(binary, tmp_path, port, "--module=proxied", "--probe.config-file=modules.yml")
    assert requests == [f"CONNECT 127.0.0.1:{port} HTTP/1.1"]
