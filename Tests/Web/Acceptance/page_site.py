"""Real nodes behind a reverse proxy with a path prefix, and targets for them."""

import contextlib
import http.server
import json
import socketserver
import urllib.parse

from programs import Cluster, eventually, request, serve


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 1024


class TargetServer(http.server.HTTPServer):
    """Without threads, because starting one for each probe is too slow on a busy machine."""

    request_queue_size = 1024


class Handler(http.server.BaseHTTPRequestHandler):
    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def respond(self, status, body="", headers=()):
        self.send_response_only(status)
        for name, value in [*headers, ("Content-Length", len(body.encode()))]:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body.encode())


class Site:
    """`targets` has the labels by name. Those in `broken` respond with status 503, and the others accept TCP connections.

    `changes` has, by API route, a function that rewrites its document in the proxy, or returns None for status 502.
    """

    def __init__(self, stack, directory, binary, targets, broken=()):
        self.changes, names, site = {}, list(targets), self

        class Target(Handler):
            def do_GET(self):
                self.respond(503)

        class Proxy(Handler):
            def do_GET(self):
                _, _, node, path = self.path.split("/", 3)
                status, headers, body = request(f"http://{site.cluster.web[node]}/{path}")
                if change := site.changes.get(urllib.parse.urlsplit(path).path.removeprefix("api/v1/")):
                    document = change(json.loads(body))
                    status, body = 200 if document else 502, json.dumps(document)
                self.respond(status, body, [(name, value) for name, value in headers.items() if name.lower() != "content-length"])

        port = serve(stack, TargetServer(("127.0.0.1", 0), Target)).server_port
        healthy = serve(stack, TargetServer(("127.0.0.1", 0), socketserver.BaseRequestHandler)).server_port
        self.port = serve(stack, Server(("127.0.0.1", 0), Proxy)).server_port
        (directory / "targets.json").write_text(json.dumps([
            {"targets": [f"http://127.0.0.1:{port}/" if name in broken else f"127.0.0.1:{healthy}"], "labels": {"member": name, **labels}}
            for name, labels in targets.items()
        ]))
        self.cluster = Cluster(
            stack, directory, binary, "--watch.file=targets.json", "--watch.timeout=30s", "--cluster.name=production",
            f"--watch.interval={1 + len(names) // 25}s", launcher=lambda name: ["env", f"QUORUM_WEB_EXTERNAL_URL={self.url(name)}"])
        self.cluster.wait_for({name: "down" if name in broken else "up" for name in names})

    def url(self, node="a"):
        return f"http://127.0.0.1:{self.port}/status/{node}/"

    def maintain(self, name, reason):
        def attempt():
            result = self.cluster.run("maintenance", "on", name, "--for", "2h", "--reason", reason)
            assert result.returncode == 0, result.stderr
        eventually(attempt)
