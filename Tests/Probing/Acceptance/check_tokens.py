"""Three nodes through minutes of trouble with their OAuth2 tokens, at the real pauses. For `make test-waits`."""

import json
import secrets
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from alertmanagers import Alertmanager
from programs import eventually, serve


class Handler(BaseHTTPRequestHandler):
    def respond(self, status, body=""):
        self.send_response(status)
        self.end_headers()
        if body:
            self.wfile.write(body.encode())

    def do_POST(self):
        server, token = self.server, secrets.token_hex(16)
        self.rfile.read(int(self.headers["Content-Length"]))
        if server.is_away:
            return self.respond(503)
        server.issued += 1
        server.valid = ({} if server.revokes else server.valid) | {token: time.monotonic() + server.lifetime}
        time.sleep(0.03)
        return self.respond(200, json.dumps({"access_token": token, "expires_in": server.lifetime}))

    def do_GET(self):
        time.sleep(0.03)
        is_valid = self.server.valid.get(self.headers["Authorization"][7:], 0) > time.monotonic()
        self.respond(401 if not is_valid else 403 if self.path[1:] in self.server.forbidden else 200)

    def log_message(self, *arguments):
        pass


NAMES = [f"t{number}" for number in range(20)]


@pytest.fixture
def begin(cleanup, tmp_path, start_cluster):
    def begin(*flags, **settings):
        server = serve(cleanup, ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        vars(server).update({"is_away": False, "revokes": False, "lifetime": 3600, "forbidden": [], "issued": 0, "valid": {}} | settings)
        url = f"http://127.0.0.1:{server.server_port}/"
        (tmp_path / "b.yml").write_text(f"modules: {{api: {{prober: http, http: {{oauth2: {{client_id: a, token_url: '{url}'}}}}}}}}")
        (tmp_path / "t.json").write_text(json.dumps([{"targets": [url + name], "labels": {"member": name}} for name in NAMES]))
        cluster = start_cluster("--probe.config-file=b.yml", "--watch.file=api=t.json", *flags)
        cluster.wait_for(dict.fromkeys(NAMES, "up") | dict.fromkeys(server.forbidden, "down"))
        return server, cluster
    return begin


def ever_down(cluster):
    return {name for name, target in cluster.targets().items() for one in target["transitions"] if one["to"] == "down" and one["count"]}


def test_targets_are_down_only_after_five_minutes_without_a_token(begin, cleanup, tmp_path):
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None)
    server, cluster = begin(f"--alert.alertmanager={alertmanager.url}", lifetime=20)
    server.is_away = True
    time.sleep(290)
    assert alertmanager.alerts("QuorumLeaderAlive") and not alertmanager.alerts("QuorumServersUnwatched")
    assert not ever_down(cluster) and {target["state"] for target in cluster.targets().values()} == {"unknown"}
    assert {target["reason"] for target in cluster.wait_for(dict.fromkeys(NAMES, "down")).values()} == {"no token"}
    server.is_away = False
    cluster.wait_for(dict.fromkeys(NAMES, "up"))


def test_targets_that_refuse_cost_few_tokens_and_a_revocation_is_still_found(begin):
    server, cluster = begin()
    server.forbidden = NAMES[:10]
    time.sleep(180)
    print(f"{server.issued} tokens")
    assert ever_down(cluster) == set(server.forbidden) and server.issued <= 15
    server.valid = {}
    time.sleep(20)
    assert ever_down(cluster) == set(server.forbidden)


@pytest.mark.parametrize("forbidden", [[], NAMES[:3]])
def test_nodes_that_revoke_each_others_tokens_take_no_healthy_target_down(begin, forbidden):
    server, cluster = begin(revokes=True, forbidden=forbidden)
    time.sleep(180)
    print(f"{server.issued} tokens")
    assert ever_down(cluster) == set(forbidden), cluster.get("/api/v1/events")
    server.forbidden = [*forbidden, NAMES[-1]]

    def is_found():
        assert ever_down(cluster) == set(server.forbidden)
    eventually(is_found)
