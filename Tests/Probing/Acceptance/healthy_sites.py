"""A web server whose pages a test can change. It is also a Prometheus that lists `imported`."""

import http.server
import json
import ssl
import subprocess
from urllib.parse import urlencode

from programs import HOST, serve


class Site(http.server.ThreadingHTTPServer):
    """`pages` has a status and a body by path; for a redirect, its location instead of the body."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.server.requests.append((self.path, self.headers["Authorization"]))
            status, body = self.server.page(self.path)
            body = body.encode() if isinstance(body, str) else body
            self.send_response(status)
            if 300 < status < 400:
                self.send_header("Location", body.decode())
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *words):
            pass

    def __init__(self, stack, pages, certificate_in=None, host=HOST):
        super().__init__((host, 0), self.Handler)
        self.pages, self.imported, self.requests = pages, [], []
        self.address = f"{host}:{self.server_port}"
        self.url = f"{'https' if certificate_in else 'http'}://{self.address}"
        if certificate_in:
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=a",
                            "-keyout", "key", "-out", "cert"], cwd=certificate_in, check=True, capture_output=True)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate_in / "cert", certificate_in / "key")
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        serve(stack, self)

    def page(self, path):
        if not path.startswith("/api/v1/"):
            return self.pages[path]
        targets = [{"scrapePool": "web", "labels": labels, "scrapeInterval": "1s", "scrapeTimeout": "60s",
                    "scrapeUrl": f"http://{HOST}:9115/probe?{urlencode({'module': module, 'target': url})}"}
                   for url, module, labels in self.imported]
        return 200, json.dumps({"status": "success", "data": {"activeTargets": targets, "yaml": "scrape_configs: [{job_name: web}]"}})

    def handle_error(self, *arguments):
        """Probes that refuse the certificate hang up."""


def write_list(path, site, **targets):
    """Each target is named after its page, and has these labels."""
    path.write_text(json.dumps([{"targets": [f"{site.url}/{name}"], "labels": {"member": name, "module": "http_2xx", **labels}}
                                for name, labels in targets.items()]))
