"""Where `/probe` takes its result from, and its limits. test_differential.py compares its parameters and metrics."""

# Parameters and timeouts:
# - As in blackbox_exporter, a probe's timeout is 0.5 s below Prometheus's scrape timeout, or the module's `timeout` if that is shorter.
#   Without Prometheus's timeout header, the node assumes 120 s. Probes do not count against `--web.max-requests`.
# - Give a built-in module by its exact name. The debug output never shows the module's definition.
#
# The statuses of a request that gets no result:
# - 400: The request has no target or an unknown module. Or its `hostname` is invalid, or differs from the module's `Host` header.
# - 500: The timeout header is not a number.
# - 503: The request needs a new probe, and 1,000 probes are in flight already.
# - 503: The request needs a new probe, and this node cannot probe, because the module is unsupported, the resolver fails, or no file
#   descriptors are left.
# - 503: The probe got no response, and this node is isolated.

import http.client
import http.server
import json
import resource
import socket
from urllib.parse import urlencode

import pytest
from abilities import need
from programs import eventually, request, samples, serve

FROM_VERDICT = "quorum_probe_from_verdict"
MODULES = """\
modules:
  http_2xx: {prober: http, http: {bearer_token: NODE}}
  other: {prober: http}
  brotli: {prober: http, http: {compression: br}}
"""


class Handler(http.server.BaseHTTPRequestHandler):
    """Fails for the nodes that the path names. A node sends its name as its token."""

    def do_GET(self):
        self.send_response(500 if self.server.is_broken or self.headers.get("Authorization", "-")[-1] in self.path else 200)
        self.end_headers()

    def log_message(self, *arguments):
        pass


@pytest.fixture
def server(cleanup):
    server = serve(cleanup, http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
    server.is_broken, server.address = False, "{}:{}".format(*server.server_address)
    return server


def ask(cluster, target, name="a", **parameters):
    status, _, body = request(f"http://{cluster.web[name]}/probe?{urlencode({'target': target, **parameters})}")
    return status, samples(body) if "probe_success" in body else {}


def expect(cluster, target, *, success, from_verdict, code, **parameters):
    def check():
        status, values = ask(cluster, target, **parameters)
        assert status == 200
        assert (values["probe_success"], values[FROM_VERDICT], values.get("probe_http_status_code")) == (success, from_verdict, code)
    eventually(check, pause=0.1)


def test_the_route_is_off_by_default(start_cluster, server):
    node = start_cluster(names="a")
    assert eventually(lambda: ask(node, server.address), pause=0.1) == (404, {})
    assert "--web.enable-probe" in request(f"http://{node.web['a']}/probe")[2]


def test_the_path_is_free_for_metrics_while_the_route_is_off(start_cluster):
    node = start_cluster("--web.telemetry-path=/probe", names="a")
    assert "quorum_" in eventually(lambda: node.get("/probe"), pause=0.1)


def test_every_node_serves_the_verdict_until_its_copy_is_stale(start_cluster, tmp_path, server):
    up, down, named = (f"{server.address}/{nodes}" for nodes in ("a", "bc", ""))
    for name in "abc":
        (tmp_path / f"{name}.yml").write_text(MODULES.replace("NODE", name))
    (tmp_path / "targets.json").write_text(json.dumps([
        {"targets": [up, down], "labels": {"module": "http_2xx"}},
        {"targets": [named], "labels": {"module": "http_2xx", "__param_hostname": "web.test"}}]))
    cluster = start_cluster("--web.enable-probe", "--watch.file=targets.json", "--watch.interval=500ms",
                            launcher=lambda name: ["env", f"QUORUM_PROBE_CONFIG_FILE={name}.yml"])
    for name in "bca":
        expect(cluster, up, name=name, success=1, from_verdict=1, code=500 if name == "a" else 200)
        expect(cluster, down, name=name, success=0, from_verdict=1, code=200 if name == "a" else 500)
    expect(cluster, named, hostname="web.test", success=1, from_verdict=1, code=200)
    expect(cluster, named, success=1, from_verdict=0, code=200)
    expect(cluster, down, module="other", success=1, from_verdict=0, code=200)
    assert [ask(cluster, up, module=module) for module in ("brotli", "tcp_connect", "builtin:tcp")] == [(503, {}), (400, {}), (400, {})]

    def start_maintenance():
        result = cluster.run("maintenance", "on", down, "--for=1h", "--reason=new disk")
        assert result.returncode == 0, result.stderr
    eventually(start_maintenance)
    cluster.wait_for({up: "up", down: "maintenance", named: "up"})
    expect(cluster, down, success=0, from_verdict=1, code=200)

    cluster.kill("b")
    cluster.kill("c")
    expect(cluster, up, success=0, from_verdict=0, code=500)


def test_hanging_requests_are_limited_and_hold_up_nothing_else(start_cluster, cleanup, tmp_path, server):
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    need(limit >= 8192, "needs 8192 file descriptors")
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [server.address], "labels": {"module": "http_2xx"}}]))
    node = start_cluster("--web.enable-probe", "--watch.file=targets.json", "--watch.interval=500ms", names="a")
    expect(node, server.address, success=1, from_verdict=1, code=200)
    assert ask(node, server.address, module="http_with_login") == (400, {})

    silent = cleanup.enter_context(socket.create_server(("127.0.0.1", 0), backlog=1000))
    silent.settimeout(120)
    clients = [http.client.HTTPConnection(node.web["a"], timeout=120) for _ in range(1000)]
    for client in clients:
        cleanup.callback(client.close)
        client.request("GET", "/probe?target={}:{}".format(*silent.getsockname()), headers={"X-Prometheus-Scrape-Timeout-Seconds": "900"})
    for _ in clients:
        cleanup.enter_context(silent.accept()[0])
    assert ask(node, f"{server.address}/unlisted") == (503, {})
    assert node.metrics()
    server.is_broken = True
    expect(node, server.address, success=0, from_verdict=1, code=500)

    node.running["a"].terminate()
    assert clients[0].getresponse().status == 503
    assert node.running["a"].wait(timeout=120) == 0
