"""Importing targets from servers that respond as Prometheus does, and fail on demand."""

# Details of an import:
# - An imported target keeps at most 64 labels, and 1,024 bytes of each value. If a longer value is a check, such as `quorum_json`, the
#   target is `unknown`.
# - a request without `module` that seems to be for a different exporter, for example because of the parameter `auth_module` or port 9104:
#   Skipped, with a warning. If it is a blackbox job, give it the parameter `module`.
# - a target without a scrape interval, as vmagent lists them: The interval is the discovered label `__scrape_interval__`, or else the
#   node's own.
# - If a response has `warnings`, as Thanos sends with a partial list, the cluster removes no target, and logs that.
# - A target that is already imported stays, even if you remove its module from the module file.
# - A target whose token is replaced gives way to the new one at once.
#
# The selector `member=NAME`:
# - The selector also selects imported targets that have the label `member=NAME` in Prometheus.
#
# The name of an imported target:
# - Tokens in names and labels are masked, and a name with a masked token has the form `TARGET#HASH#MODULE`.
#
# The same probe in several jobs:
# - If the intervals are equal, the job whose name sorts first wins.

import http.server
import json
import re
import ssl
import subprocess
from collections.abc import Callable
from contextlib import ExitStack

import pytest
from network import Network
from programs import eventually, serve

FAST = ["--watch.prometheus-interval", "300ms", "--watch.interval", "1s"]


class Source(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.paths.add(self.path)
        if self.path != "/api/v1/targets?state=active":
            status = 200
        else:
            status = self.server.status if self.headers["Authorization"] == self.server.authorization else 401
        targets = [{"scrapePool": self.server.pool, "labels": {"job": "web"}, "scrapeInterval": "1s", "scrapeTimeout": "60s",
                    "scrapeUrl": f"http://127.0.0.1:9115/probe?module={self.server.module}&target={url}"} for url in self.server.targets]
        targets.append({"scrapePool": "node", "labels": {"job": "node"}, "scrapeUrl": "http://127.0.0.1:9100/metrics"})
        body = json.dumps({"status": "success", "data": {"activeTargets": targets, "yaml": "scrape_configs: [{job_name: web}]"},
                           "warnings": self.server.warnings}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


def source(stack, targets, tls=None):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Source)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    server.url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
    server.status, server.authorization, server.targets, server.warnings = 200, None, targets, []
    server.paths, server.pool, server.module = set(), "web", "http_2xx"
    return serve(stack, server)


def up(*urls):
    return {f"{url}#http_2xx": "up" for url in urls}


def wait_for_source(cluster, server, error):
    def check():
        status = json.loads(cluster.get("/api/v1/status"))
        errors = {one["name"]: one.get("error", "") for one in status.get("target_sources", [])}
        assert server.url in errors and error in errors[server.url]
        assert cluster.metrics().get(f'quorum_target_source_stale{{source="{server.url}"}}') == bool(error)
        if error:
            assert f"{server.url} is stale" in json.dumps(status["headline"])
            assert f"stale: {errors[server.url]}" in cluster.run("status").stdout
    eventually(check, pause=0.1)


def test_only_the_named_pool_is_fetched_and_a_server_that_sends_others_adds_none(cleanup, start_cluster):
    server = source(cleanup, [source(cleanup, []).url])
    cluster = start_cluster(*FAST, "--watch.prometheus", server.url, "--watch.prometheus-pool=db", names="a")
    wait_for_source(cluster, server, "no targets")
    assert {path for path in server.paths if "targets" in path} == {"/api/v1/targets?state=active&scrapePool=db"}


def test_a_pool_is_a_finding_exactly_when_no_server_imports_from_it(cleanup: ExitStack, start_cluster: Callable) -> None:
    site = source(cleanup, []).url
    first, second = source(cleanup, [f"{site}/web"]), source(cleanup, [f"{site}/db"])
    second.pool = "db"
    pools = [f"--watch.prometheus-pool={pool}" for pool in ["web", "db", "node", "typo"]]
    cluster = start_cluster(*FAST, "--watch.prometheus", first.url, "--watch.prometheus", second.url, *pools, names="a")

    def check() -> None:
        findings = json.loads(cluster.get("/api/v1/status")).get("findings", [])
        assert [re.findall(r'pool "(\w+)"', one["detail"]) for one in findings if one["kind"] == "import_incomplete"] == [["node", "typo"]]
    eventually(check, pause=0.1)
    assert not re.search(r"pool \W+(web|db)", cluster.log())


def test_a_pair_is_joined_and_a_stale_server_keeps_its_targets_until_it_is_dropped(cleanup, start_cluster):
    site = source(cleanup, []).url
    one, both, other = (f"{site}/{name}" for name in ["one", "both", "other"])
    first, second = source(cleanup, [one, both]), source(cleanup, [both, other])
    cluster = start_cluster(*FAST, "--watch.prometheus", first.url, "--watch.prometheus", second.url, names="a")
    cluster.wait_for(up(one, both, other))

    def is_counted():
        assert cluster.metrics().get('quorum_targets{state="up"}') == 3
    eventually(is_counted)
    second.targets = []
    wait_for_source(cluster, second, "no targets")
    second.targets = [other]
    wait_for_source(cluster, second, "")
    second.status = 503
    wait_for_source(cluster, second, "status 503")
    first.targets = [both]
    cluster.wait_for(up(both, other))
    assert "still polls" in cluster.run("watch", "drop-source", "--timeout", "60", second.url).stderr
    cluster.kill("a")
    del cluster.command[-2:]
    cluster.start("a")
    cluster.wait_for(up(both, other))

    def is_dropped():
        cluster.run("watch", "drop-source", second.url + "/")
        assert set(cluster.targets()) == set(up(both))
        # Its finding ends with the node's next report.
        assert second.url not in cluster.get("/metrics")
    eventually(is_dropped)


def test_a_job_whose_own_module_is_called_dns_lookup_gets_no_built_in_probe(cleanup, tmp_path, start_cluster):
    network = Network(cleanup, tmp_path)
    server = source(cleanup, ["ns1.example"])
    server.module = "dns_lookup"
    cluster = start_cluster(*FAST, "--watch.prometheus", server.url, names="a", launcher=lambda _: network.launcher)
    wait_for_source(cluster, server, "is not in --probe.config-file")
    assert cluster.targets() == {}


def test_a_partial_list_adds_targets_and_removes_none(cleanup, start_cluster):
    site = source(cleanup, []).url
    urls = [f"{site}/{number}" for number in range(8)]
    server = source(cleanup, urls[:2])
    cluster = start_cluster(*FAST, "--watch.prometheus", server.url, names="a")
    cluster.wait_for(up(*urls[:2]))
    server.warnings = ["a shard is down"]
    # Each step takes at least one poll.
    for count in range(3, len(urls) + 1):
        server.targets = urls[1:count]
        cluster.wait_for(up(*urls[:count]))
    assert "may be partial" in cluster.log()
    server.warnings = []
    cluster.wait_for(up(*urls[1:]))


def test_a_stale_server_shows_its_latest_error_and_logs_each_once(cleanup, start_cluster):
    server = source(cleanup, [])
    cluster = start_cluster(*FAST, "--watch.prometheus", server.url, names="a")
    wait_for_source(cluster, server, "no targets")
    for status in [502, 503, 502, 503, 504]:
        server.status = status
        wait_for_source(cluster, server, f"status {status}")

    def is_logged_once():
        assert [cluster.log().count(f"status {status}") for status in [502, 503, 504]] == [1, 1, 1]
    eventually(is_logged_once)


def test_commands_take_the_address_of_an_imported_target(cleanup, start_cluster):
    site = source(cleanup, []).url
    urls = [f"{site}/", f"{site}/bad"]
    cluster = start_cluster(*FAST, "--watch.prometheus", source(cleanup, urls).url, names="a")
    cluster.wait_for(up(*urls))
    for command in [("watch", "show"), ("maintenance", "on", "--for=1h", "--reason=test")]:
        for given, meant in [(urls[0], urls[0]), (site, urls[0]), (urls[1].removeprefix("http://"), urls[1]), (f"{site}/b", None)]:
            def finds(words=(*command, given), meant=meant):
                result = cluster.run(*words)
                assert result.stdout.startswith(f"{meant} is ") if meant else "no target" in result.stderr
            eventually(finds)


def test_credentials_are_sent_over_tls_read_again_and_never_shown(cleanup, start_cluster, tmp_path):
    (etc := tmp_path / "etc").mkdir()
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key", "-out", "ca"], cwd=etc, check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(etc / "ca", etc / "key")
    site = source(cleanup, []).url
    server = source(cleanup, [site], tls)
    server.authorization = "Basic bWU6aHVudGVyMQ=="
    (etc / "client.yml").write_text("tls_config: {ca_file: ca}\nbasic_auth: {username: me, password: hunter1}")
    cluster = start_cluster(*FAST, "--watch.prometheus", server.url, "--watch.prometheus-config-file", "etc/client.yml", names="a")
    cluster.wait_for(up(site))
    server.authorization = "Bearer hunter2"
    wait_for_source(cluster, server, "status 401")
    shown = cluster.get("/api/v1/status") + cluster.get("/metrics")
    (etc / "token").write_text("hunter2\n")
    (etc / "client.yml").write_text("tls_config: {ca_file: ca}\nauthorization: {credentials_file: token}")
    wait_for_source(cluster, server, "")
    shown += cluster.log()
    assert "hunter" not in shown and "bWU6" not in shown


@pytest.mark.parametrize(("flag", "error"), [
    ("--watch.prometheus=http://me:hunter@127.0.0.1:1", "has a user or password"),
    ("--config.check", "check-config --probe.config-file"),
    ("--web.route-prefix=/x", "--web.external-url"),
    ("--config.file=blackbox.yml", "goes to --probe.config-file"),
    ("--watch.prometheus-job=a)|(b", "is not a regular expression"),
    ("--watch.prometheus-config-file=client.yml", "client.yml:1:"),
])
def test_a_wrong_option_is_refused(binary, tmp_path, flag, error):
    (tmp_path / "client.yml").write_text("bearer_tokn: hunter")
    (tmp_path / "blackbox.yml").write_text("modules: {page: {prober: http}}")
    command = [binary, "check-config", "--watch.prometheus=http://127.0.0.1:1", flag]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 2 and error in result.stderr and "hunter" not in result.stderr
