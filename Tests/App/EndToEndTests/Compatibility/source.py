"""A Prometheus server's list of targets."""

import http.server
import json
import threading


class Source:
    """Lists one blackbox target, until `is_failing` is set."""

    def __init__(self, host: str, target: str) -> None:
        self.is_failing = False
        listed = {"scrapePool": "ports", "labels": {"job": "ports", "rack": "down"}, "scrapeInterval": "1s", "scrapeTimeout": "1s",
                  "scrapeUrl": f"http://{host}:9115/probe?module=port&target={target}"}
        source = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(503 if source.is_failing else 200)
                self.end_headers()
                self.wfile.write(json.dumps({"status": "success", "data": {"activeTargets": [listed]}}).encode())

            def log_message(self, format: str, *arguments: object) -> None:
                pass

        server = http.server.ThreadingHTTPServer((host, 0), Handler)
        self.url = f"http://{host}:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
