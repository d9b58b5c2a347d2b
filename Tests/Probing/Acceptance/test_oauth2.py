"""Modules with `oauth2`, on a real node, against a token server and a site that wants its tokens."""

# What happens without a usable token:
# - When the token server fails, the node keeps its token until that expires. Without a token, a probe still connects to its target, but
#   sends no request:
# - The target's DNS lookup, TCP connection or TLS handshake fails. The target is down, with that reason.
# - The target accepts the connection. The target is `unknown` for five minutes. Then it is down, with the reason `no token`.
# - You run a one-off probe, with `quorum-exporter probe` or with `/probe` for a target that has no verdict. The probe fails at once, as in
#   blackbox_exporter. The token request counts against its timeout.
# - When a target responds with an unexpected 401 or 403, the token may have been revoked. So the target fails only once it has refused
#   three tokens in a row. After you have given the client more rights, reload the module file to get a new token at once.
#
# A limit, and what happens beyond it:
# - a token response: 64 KiB; the node has no token

import base64
import json
import secrets
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote_plus, urlencode

import pytest
from programs import Cluster, eventually, free_addresses, request, samples, serve

SECRET = "Zq7v Pw+3x:Kd9"
# Each is a module, a client and a path of the token server.
CLIENTS = ["plain", "shared", "revoked", "refused", "form", "brief", "silent", "patient", "wrong", "away", "listed", "kept", "limited"]


class Handler(BaseHTTPRequestHandler):
    def respond(self, status, body="", **headers):
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_POST(self):
        server, client = self.server, self.path[1:]
        form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        basic = [unquote_plus(part) for part in base64.b64decode(self.headers.get("Authorization", "")[6:]).decode().split(":")]
        server.asked[client].append(form)
        if client in server.gates:
            server.gates[client].wait(150)
        if client == "limited":
            return self.respond(429, **{"Retry-After": "3600"})
        given = [form.get("client_id"), form.get("client_secret")] if client == "form" else basic
        if client == "wrong" or given != [client, server.secret]:
            return self.respond(401, json.dumps({"error": "invalid_client", "error_description": str(given)}))
        token = secrets.token_hex(16)
        server.valid.add(token)
        server.issued.append(token)
        fields = {"access_token": token, "token_type": "bearer", "expires_in": "1" if client == "brief" else 3600}
        return self.respond(200, urlencode(fields) if client == "form" else json.dumps(fields))

    def do_GET(self):
        given = self.headers.get("Authorization", "")
        self.server.seen.append((self.path, given))
        if self.path.startswith("/to/"):
            return self.respond(302, Location=self.path[4:])
        if self.path == "/crashes" and given[7:] not in self.server.valid:
            return self.respond(500)
        if self.path == "/echo":
            return self.respond(302, Location=f"http://{given[7:]}..test/")
        return self.respond(200 if self.path != "/never" and given.removeprefix("Bearer ") in self.server.valid else 401)

    def log_message(self, *arguments):
        pass


def start_server(stack):
    server = serve(stack, ThreadingHTTPServer(("127.0.0.1", 0), Handler))
    server.asked, server.valid, server.issued, server.seen = {client: [] for client in CLIENTS}, set(), [], []
    server.secret, server.url = SECRET, f"http://127.0.0.1:{server.server_port}"
    server.gates = {client: threading.Event() for client in ("shared", "silent", "patient")}
    for gate in server.gates.values():
        stack.callback(gate.set)
    return server


def write_modules(directory, server):
    (directory / "secret").write_text(SECRET + "\r\n")
    (directory / "b.yml").write_text(json.dumps({"modules": {client: {"prober": "http", "timeout": "60s", "http": {"oauth2": {
        "client_id": client, "client_secret_file": "secret", "token_url": f"{server.url}/{client}", "scopes": ["read", "a&b"],
        "endpoint_params": {"audience": "shop"}}}} for client in CLIENTS}}))


@pytest.fixture(scope="module")
def server(stack):
    return start_server(stack)


@pytest.fixture(scope="module")
def node(stack, tmp_path_factory, binary, server):
    directory = tmp_path_factory.mktemp("oauth2")
    write_modules(directory, server)
    node = Cluster(stack, directory, binary, "--probe.config-file=b.yml", "--web.enable-probe", names="a")
    eventually(lambda: node.get("/-/ready"), pause=0.1)
    return node


@pytest.fixture
def probe(node, server):
    def probe(module, path="/", timeout="100"):
        """Whether the target is up, and the log. A busy machine can leave a probe with a short timeout without a result."""
        def ask():
            query = urlencode({"module": module, "target": server.url + path, "debug": "true"})
            body = request(f"http://{node.web['a']}/probe?{query}", {"X-Prometheus-Scrape-Timeout-Seconds": timeout})[2]
            assert "overloaded" not in body
            return body
        body = eventually(ask)
        return samples(body).get("probe_success"), body
    return probe


def test_the_command_sends_the_grant_and_then_the_token(binary, node, server):
    command = [binary, "probe", server.url, "--module=plain", "--probe.config-file=b.yml"]
    done = subprocess.run(command, cwd=node.directory, capture_output=True, text=True, timeout=150)
    assert done.returncode == 0 and "token" in done.stdout, done
    assert server.asked["plain"] == [{"grant_type": "client_credentials", "scope": "read a&b", "audience": "shop"}]


def test_all_probes_of_a_module_share_one_request(probe, server):
    def is_asked():
        assert server.asked["shared"]
    with ThreadPoolExecutor(80) as pool:
        results = pool.map(lambda index: probe("shared", f"/{index}")[0], range(80))
        eventually(is_asked, pause=0.1)
        assert probe("wrong")[0] == 0
        server.gates["shared"].set()
        assert set(results) == {1}
    assert probe("shared")[0] == 1 and len(server.asked["shared"]) == 1


def test_a_revoked_token_is_replaced_without_a_failure(probe, server):
    assert probe("revoked")[0] == 1
    server.valid.remove(server.issued[-1])
    assert [probe("revoked")[0] for _ in range(3)] == [1, 1, 1] and len(server.asked["revoked"]) == 2


def test_a_target_that_refuses_a_new_token_is_down(probe, server):
    assert probe("refused")[0] == 1
    success, log = probe("refused", "/never")
    assert success == 0 and "status 401" in log and len(server.asked["refused"]) == 2, log
    assert [probe("refused", path)[0] for path in ["/never", "/", "/never"]] == [0, 1, 0] and len(server.asked["refused"]) == 2


def test_a_failed_renewal_leaves_other_targets_their_token(probe, server, monkeypatch):
    assert probe("kept")[0] == 1
    monkeypatch.setattr(server, "secret", "another")
    assert [probe("kept", path)[0] for path in ["/never", "/"]] == [0, 1]


def test_an_expected_refusal_is_no_reason_for_a_new_token(start_cluster, tmp_path, cleanup):
    server = start_server(cleanup)
    write_modules(tmp_path, server)
    for name, path, status in [("first", "/", 200), ("then", "/never", 401)]:
        (tmp_path / f"{name}.yml").write_text(f"- {{targets: ['{server.url}{path}'], labels: {{module: plain, quorum_status: {status}}}}}")
    node = start_cluster("--probe.config-file=b.yml", "--watch.file=first.yml", "--watch.interval=200ms", names="a")
    node.wait_for({f"{server.url}/": "up"})
    node.succeed("watch", "apply", "then.yml")
    node.wait_for({f"{server.url}/never": "up"})
    assert len(server.asked["plain"]) == 1


def test_an_expired_token_is_replaced(probe, server):
    def is_renewed():
        results.append(probe("brief")[0])
        assert len(server.asked["brief"]) > 1
    results = []
    eventually(is_renewed, pause=0.1)
    assert set(results) == {1}


def test_credentials_go_into_the_form_once_the_header_was_refused(probe, server):
    assert probe("form")[0] == 1
    server.valid.remove(server.issued[-1])
    assert probe("form")[0] == 1
    assert ["client_secret" in form for form in server.asked["form"]] == [False, True, True]


@pytest.mark.parametrize("module, timeout, words", [("wrong", "100", "status 401 (invalid_client)"), ("silent", "1", "timed out")])
def test_without_a_token_the_target_is_down_and_is_not_asked(probe, server, module, timeout, words):
    success, log = probe(module, "/untouched", timeout)
    assert success == 0 and "(no token): the token request" in log and words in log and "Zq7v" not in log, log
    assert "/untouched" not in dict(server.seen)


def test_a_probe_does_not_inherit_the_timeout_of_another(probe, server):
    def is_asked():
        assert server.asked["patient"]
    with ThreadPoolExecutor() as pool:
        hasty = pool.submit(probe, "patient", timeout="1.5")
        eventually(is_asked, pause=0.02)
        patient = pool.submit(probe, "patient")
        assert hasty.result()[0] == 0
        server.gates["patient"].set()
        assert patient.result()[0] == 1


def test_the_token_stays_with_its_server_and_out_of_details(probe, server, cleanup):
    other = start_server(cleanup)
    assert probe("away", "/to//here")[0] == 1
    assert probe("away", f"/to/{other.url}/there")[0] == 0 and other.seen == [("/there", "")]
    log = probe("away", "/echo")[1]
    assert "xxxxx..test" in log and server.issued[-1] not in log and len(server.asked["away"]) == 1, log


def test_listed_targets_share_a_token_until_the_secret_changes(start_cluster, tmp_path, cleanup):
    server = start_server(cleanup)
    write_modules(tmp_path, server)
    states = {f"{server.url}/{index}": "up" for index in range(5)} | {f"{server.url}/echo": "down"}
    (tmp_path / "t.json").write_text(json.dumps([{"targets": list(states), "labels": {"module": "listed"}}]))
    node = start_cluster("--probe.config-file=b.yml", "--watch.file=t.json", "--watch.interval=500ms", "--log.level=debug",
                         "--debug.record=a.recording", names="a")
    node.wait_for(states)
    assert len(server.asked["listed"]) == 1
    pages = ["/metrics", "/api/v1/status", "/api/v1/targets", "/api/v1/events", f"/api/v1/target?name={server.url}/echo"]
    shown = "".join(map(node.get, pages)).encode()

    def uses_a_new_token():
        assert server.seen[-1][1] != f"Bearer {server.issued[0]}"
    server.secret = "Tk4mYb8nRs2"
    (tmp_path / "new").write_text(server.secret)
    (tmp_path / "new").rename(tmp_path / "secret")
    eventually(uses_a_new_token, pause=0.1)
    node.running["a"].terminate()
    node.running["a"].wait(120)
    shown += b"".join(file.read_bytes() for file in [tmp_path / "a.log", tmp_path / "a.recording", *(tmp_path / "a").iterdir()])
    assert [secret for secret in [SECRET, server.secret, *server.issued] if secret.encode() in shown] == []


def test_without_a_token_a_listed_target_is_down_only_if_it_cannot_be_reached(start_cluster, tmp_path, cleanup):
    server, modules = start_server(cleanup), ["wrong", "silent", "limited"]
    write_modules(tmp_path, server)
    urls = {"alive": server.url, "dead": f"http://{free_addresses(1)[0]}", "no-tls": server.url.replace("http", "https")}
    (tmp_path / "t.json").write_text(json.dumps([
        {"targets": [url], "labels": {"module": module, "member": f"{module}-{name}", "__watch_timeout__": "2s"}}
        for module in modules for name, url in urls.items()]))
    node = start_cluster("--probe.config-file=b.yml", "--watch.file=t.json", "--watch.interval=500ms", "--web.enable-probe", names="a")
    targets = node.wait_for({f"{module}-{name}": "unknown" if name == "alive" else "down" for module in modules for name in urls})
    for module in modules:
        assert targets[f"{module}-dead"]["reason"] == "refused" and "no token" in targets[f"{module}-alive"]["detail"]
    assert samples(node.get(f"/probe?module=limited&target={server.url}"))["probe_success"] == 0
    assert server.seen == [] and len(server.asked["limited"]) == 1


def test_another_failed_response_renews_the_token_too(start_cluster, tmp_path, cleanup):
    server = start_server(cleanup)
    write_modules(tmp_path, server)
    (tmp_path / "t.yml").write_text(f"- targets: ['{server.url}/crashes']")
    node = start_cluster("--probe.config-file=b.yml", "--watch.file=plain=t.yml", "--watch.interval=200ms", names="a")
    node.wait_for({f"{server.url}/crashes": "up"})
    server.valid.clear()

    def uses_a_new_token():
        assert server.seen[-1][1][7:] in server.valid
    eventually(uses_a_new_token, 30, pause=0.1)
