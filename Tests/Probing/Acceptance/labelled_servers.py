"""A dnsmasq whose records can change, and an nginx that demands a method, a header and a body."""

import json
import socket
import subprocess
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from programs import HOST, eventually, free_addresses, serve, start, start_nginx

MX = "--mx-host=shop.example,mail.shop.example,10"
ADDRESSES = ["--host-record=shop.example,192.0.2.1,2001:db8::1", "--host-record=shop.example,192.0.2.2"]


def wait_for_port(address):
    host, _, port = address.rpartition(":")
    eventually(lambda: socket.create_connection((host, int(port))).close(), pause=0.05)


def write_groups(path, *groups):
    path.with_suffix(".new").write_text(json.dumps([{"targets": [target], "labels": labels} for target, labels in groups]))
    path.with_suffix(".new").replace(path)


class NameServer:
    """Has the zone `example`, and refuses all other names unless its options say otherwise."""

    def __init__(self, stack, directory, *options, address=None):
        self.stack, self.directory, self.process = stack, directory, None
        self.address = address or free_addresses(1)[0]
        self.restart(*options)

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def restart(self, *options):
        self.stop()
        host, _, port = self.address.rpartition(":")
        self.process = start(self.stack, self.directory, "dnsmasq", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv",
                             "--no-hosts", "--bind-interfaces", f"--listen-address={host}", f"--port={port}", "--local=/example/", *options)
        wait_for_port(self.address)

    def labels(self, **labels):
        return {"module": "dns_lookup", "quorum_dns_server": self.address} | {f"quorum_dns_{key}": value for key, value in labels.items()}


class Shop:
    """nginx in front of an application, which keeps the requests and accepts those with a token in `tokens`.

    The TLS port completes a handshake only for the name `shop.example`. `other` is another server with the same application.
    """

    def __init__(self, stack, directory, *tokens):
        self.requests, self.tokens = requests, valid = [], set(tokens)

        class Handler(BaseHTTPRequestHandler):
            def respond(self):
                body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
                requests.append((self.command, self.headers, body))
                self.send_response(200 if self.headers["X-Token"] in valid else 401)
                self.end_headers()
                self.wfile.write(json.dumps({"token": self.headers["X-Token"], "body": body}).encode())
            do_GET = do_POST = do_PUT = do_HEAD = respond  # noqa: N815

            def log_message(self, *_):
                pass
        port = serve(stack, ThreadingHTTPServer((HOST, 0), Handler)).server_port
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key.pem",
                        "-out", "cert.pem", "-subj", "/CN=shop.example", "-addext", "subjectAltName=DNS:shop.example"],
                       cwd=directory, check=True, capture_output=True)
        plain, other, secure = free_addresses(3)
        self.url, self.secure_url, self.authority = f"http://{plain}", f"https://{secure}", directory / "cert.pem"
        application = f"client_body_buffer_size 64k; location / {{ proxy_pass http://{HOST}:{port}; proxy_set_header Host $http_host; }}"
        redirects = f"location /307 {{ return 307 /; }} location /302 {{ return 302 /; }} location /away {{ return 307 http://{other}/; }}"
        redirects += " location /echo { return 307 http://$http_x_token.localhost:$arg_port/; }"
        start_nginx(stack, directory, [
            f"listen {plain}; absolute_redirect off; {application} {redirects}", f"listen {other}; {application}",
            f"listen {secure} ssl default_server; ssl_reject_handshake on;",
            f"listen {secure} ssl; server_name shop.example; ssl_certificate cert.pem; ssl_certificate_key key.pem; {application}"])
        wait_for_port(secure)
