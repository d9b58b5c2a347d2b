"""A site whose URLs need a token, and all that a node shows to anybody."""

import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from programs import HOST, request, serve

ROUTES = ["/metrics", *(f"/api/v1/{route}" for route in ["status", "targets", "events", "view", "uptime", "grid", "timeline"])]


class TokenSite:
    """Responds with 200 only to the tokens in `valid`."""

    def __init__(self, stack, *valid, address=(HOST, 0)):
        self.valid = tokens = set(valid)

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200 if self.path.rpartition("token=")[2] in tokens else 401)
                self.end_headers()

            def log_message(self, *_):
                pass
        self.port = serve(stack, ThreadingHTTPServer(address, Handler)).server_port

    def url(self, token):
        return f"http://{HOST}:{self.port}/health?token={token}"


def published(cluster):
    """The responses of each node's web port, by node and route."""
    texts = {}
    for node in cluster.running:
        details = [f"/api/v1/target?name={urllib.parse.quote(name, safe='')}" for name in cluster.targets(node)]
        for route in ROUTES + details:
            status, _, texts[node, route] = request(f"http://{cluster.web[node]}{route}")
            assert status != 404, route
    return texts
