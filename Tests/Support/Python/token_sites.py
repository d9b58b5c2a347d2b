"""A site whose URLs need a token, and all that a node shows to anybody."""

import json
import re
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from programs import HOST, request, serve

ROUTES = ["/", "/metrics", "/cluster/metrics", "/http_sd",
          *(f"/api/v1/{route}" for route in ["status", "targets", "events", "view", "uptime", "grid", "timeline"])]


class TokenSite:
    """Responds with 200 only to the tokens in `valid`, which may be in the path or the query. It quotes the request."""

    def __init__(self, stack, *valid, address=(HOST, 0)):
        self.valid = tokens = set(valid)

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                sent = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
                self.send_response(200 if tokens.intersection(re.split("[/:=&?]", self.path)) else 401)
                self.end_headers()
                echo = {"tenant": self.headers["X-Tenant"], "sent": sent} if sent else {}
                self.wfile.write(json.dumps({"path": self.path} | echo).encode())

            def log_message(self, *_):
                pass
        self.port = serve(stack, ThreadingHTTPServer(address, Handler)).server_port

    def url(self, token, form="/health?token={}"):
        return f"http://{HOST}:{self.port}{form.format(token)}"


class TargetSource:
    """Stands in for a Prometheus whose jobs probe `jobs`: each job's name with its URL and its further labels."""

    def __init__(self, stack, prefix="", address=(HOST, 0), **jobs):
        self.jobs = jobs

        def target(job, url, labels):
            return {"scrapePool": job, "scrapeUrl": "http://blackbox/probe?" + urllib.parse.urlencode({"target": url}),
                    "labels": {"job": job, "instance": url} | labels, "scrapeInterval": "500ms", "scrapeTimeout": "5s"}

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200 if "/targets" in self.path else 404)
                self.end_headers()
                active = [target(job, *entry) for job, entry in list(jobs.items())]
                self.wfile.write(json.dumps({"status": "success", "data": {"activeTargets": active}}).encode())

            def log_message(self, *_):
                pass
        port = serve(stack, ThreadingHTTPServer(address, Handler)).server_port
        self.flags = [f"--watch.prometheus=http://{address[0]}:{port}{prefix}", "--watch.prometheus-interval=1s"]


def published(cluster):
    """The responses of each node's web port, by node and route."""
    texts = {}
    for node in cluster.running:
        details = [f"/api/v1/target?name={urllib.parse.quote(name, safe='')}" for name in cluster.targets(node)]
        for route in ROUTES + details:
            status, _, texts[node, route] = request(f"http://{cluster.web[node]}{route}")
            assert status != 404, route
    return texts
