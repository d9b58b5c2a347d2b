"""A web server whose responses take known times."""

import random
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from programs import serve


def start_timed_site(stack, hanging_share=0.13):
    """Returns the server's URL. Each path takes 50 ms, but a share of the requests for `/slow` gets no response."""
    chance = random.Random(1)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            if self.path.endswith("/slow") and chance.random() < hanging_share:
                self.connection.settimeout(60)
                self.connection.recv(1)
                return
            time.sleep(0.05)
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    return f"http://127.0.0.1:{serve(stack, ThreadingHTTPServer(('127.0.0.1', 0), Handler)).server_port}"
