"""Lists that were written for blackbox_exporter give the verdicts that their owners expect, without a module file."""

# Which targets count as a URL for `--watch.url-interval`:
# - A target counts as a URL if it uses the built-in HTTP probe, or if its address starts with `http://`, `https://`, `ws://` or `wss://`.
#
# The built-in HTTP probe of a target that is written as `host:port`:
# - The probe ignores `__metrics_path__` if the value is `/probe`.

import http.server

from programs import serve

LIST = """
- {targets: ["127.0.0.2"], labels: {module: ping}}
- {targets: ["::1"], labels: {module: icmp}}
- {targets: ["http://bücher.test:8200/"]}
- {targets: ["127.0.0.1:8200"], labels: {module: http_2xx, __metrics_path__: /probe}}
- {targets: ["127.0.0.1:8200"], labels: {__param_module: ssh_banner, __watch_timeout__: 1s}}
- {targets: ["127.0.0.1:8500"], labels: {module: tcp_connect}}
- {targets: ["127.0.0.1:8500"], labels: {module: http_2xx}}
"""


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if (self.server.server_port, self.path) == (8200, "/") else 500)
        self.end_headers()


def test_each_entry_is_probed_as_it_is_meant(network, cleanup, start_cluster, tmp_path):
    for port in (8200, 8500):
        serve(cleanup, http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler))
    (network.directory / "hosts").write_text("127.0.0.1 localhost xn--bcher-kva.test\n")
    (tmp_path / "list.yml").write_text(LIST, encoding="utf-8")
    (tmp_path / "retired.yml").write_text("#- targets: [old.test]\n[]\n")
    node = start_cluster("--watch.file=*.yml", "--watch.interval=1s", names="a", launcher=lambda name: network.launcher)
    up = ["127.0.0.2", "::1", "http://bücher.test:8200/", "127.0.0.1:8200", "127.0.0.1:8500"]
    node.wait_for(dict.fromkeys(up, "up") | dict.fromkeys(["127.0.0.1:8200#ssh_banner", "127.0.0.1:8500#http_2xx"], "down"))
