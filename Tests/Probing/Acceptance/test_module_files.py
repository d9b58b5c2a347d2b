"""The module file as users meet it: `probe`, `check-config`, and real nodes."""

# What the digest of the modules ignores:
# - The nodes compare a digest of their modules. The digest ignores the following values, because they may be secret or differ from machine
#   to machine:
#   - credentials and client certificates
#   - `token_url`, `endpoint_params`, `proxy_url` and `source_ip_address`
#   - the names and contents of the files that a module names
#   - `body`, `send` and `metadata`
#   - all headers except `Host`, `Origin`, `User-Agent`, `Content-Type`, `Accept`, `Accept-Encoding` and `Accept-Language`
#
# Modules with the name of a built-in one:
# - `watch apply` chooses between your module and the built-in one at the moment when you run it. So apply the list again if you add or
#   remove a module that has the same name as a built-in one.
#
# A module that is missing:
# - A target is `unknown`, and not refused, if its module is removed later, or if the cluster had no list of targets before.

import base64
import json
import re
import signal
import socket
import subprocess
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from programs import eventually, serve

PASSWORD, TOKEN, KEY = "Zq7vPw3xKd9", "Tk4mYb8nRs2", "Hx6cJf1gLu5"
BASIC = base64.b64encode(f"me:{PASSWORD}".encode()).decode()
MODULES = f"""modules:
  web: &web
    prober: http
    timeout: 60s
  login:
    <<: *web
    http:
      basic_auth: {{username: me, password: {PASSWORD}}}
      headers: {{X-Api-Key: {KEY}}}
      fail_if_header_matches: [{{header: Echo, regexp: ., allow_missing: yes}}]
  token:
    <<: *web
    http: {{bearer_token_file: token}}
  talk:
    prober: tcp
    timeout: 60s
    tcp:
      query_response: [{{send: "LOGIN {KEY}\\r\\n\\r"}}, {{expect: ^welcome}}]
  socket: {{prober: unix}}
"""


class Site(BaseHTTPRequestHandler):
    """Wants credentials, and echoes them. As a proxy it echoes them in a host name, which details show."""

    def do_GET(self):
        given = self.headers.get("Authorization", "")
        echo = f"{given.partition(' ')[2]}-{self.headers.get('X-Api-Key')}"
        status = 200 if given in (f"Basic {BASIC}", f"Bearer {TOKEN}") else 401
        self.send_response(302 if self.path.endswith("/redirect") else status, echo)
        if self.path != "/":
            self.send_header("Echo", echo)
            self.send_header("Location", f"http://{echo}.test/" if self.path.startswith("http:") else f"/redirect#{echo}")
        self.end_headers()

    def send_error(self, *arguments):
        self.wfile.write(self.raw_requestline)

    def log_message(self, *arguments):
        pass


@pytest.fixture(scope="module")
def site(stack):
    return f"127.0.0.1:{serve(stack, ThreadingHTTPServer(('127.0.0.1', 0), Site)).server_port}"


@pytest.fixture
def run(binary, tmp_path):
    """Runs a command with the module file, and returns its exit status and output."""
    (tmp_path / "b.yml").write_text(MODULES)
    (tmp_path / "token").write_text(TOKEN + "\n")

    def run(*words, file=("--probe.config-file", "b.yml")):
        result = subprocess.run([binary, *words, *file], cwd=tmp_path, capture_output=True, text=True, timeout=150)
        return result.returncode, result.stdout + result.stderr
    return run


def write_targets(directory, modules):
    groups = [{"targets": [address], "labels": {"__param_module": module}} for address, module in modules.items()]
    (directory / "t.json").write_text(json.dumps(groups))


def wait_for_text(text, read):
    def check():
        assert text in read()
    eventually(check, pause=0.2)


@pytest.mark.parametrize("module, status, pattern", [
    ("login", 0, r"(?s)connect +[\d.]+ ms.*\nup"), ("web", 1, "down: status 401"),
    ("socket", 1, "unix is not supported"), ("http_401", 1, "is not in the module file"),
])
def test_probe_prints_phases_and_the_cause(run, site, module, status, pattern):
    found, output = run("probe", site, "--module", module)
    assert found == status and re.search(pattern, output), output


def test_probe_without_a_file_guesses_no_module(run, site):
    def probe(*words):
        return run("probe", *words, "--timeout", "60s", file=())
    assert probe(site)[0] == 0
    assert "status 401" in probe(f"http://{site}/")[1]
    assert "--probe.config-file" in probe(site, "--module", "tcp_mine")[1]


def test_check_config_reads_windows_files_and_warns(run, tmp_path, site):
    (tmp_path / "b.yml").write_text(MODULES, encoding="utf-8-sig", newline="\r\n")
    write_targets(tmp_path, {site: "absent"})
    status, output = run("check-config", "--watch.file", "t.json")
    assert status == 0 and "warning: b.yml:19:" in output and '1 target cannot be probed: module "absent"' in output, output


@pytest.mark.parametrize("command", ["check-config", "serve"])
@pytest.mark.parametrize("text, place", [(MODULES.replace("password:", "pasword:"), "b.yml:8:"), ("", "b.yml:1:")], ids=["key", "empty"])
def test_an_invalid_file_is_refused_at_the_start(run, tmp_path, command, text, place):
    (tmp_path / "b.yml").write_text(text)
    status, output = run(command, "--web.listen-address", "127.0.0.1:0")
    assert status == 2 and place in output and PASSWORD not in output, output


def test_apply_warns_of_unusable_modules_and_the_headline_counts_them_all(start_cluster, tmp_path, site):
    (tmp_path / "b.yml").write_text("modules: {socket: {prober: unix}}")
    write_targets(tmp_path, {f"{site}/{module}": module for module in ["typo", "absent", "socket"]})
    node = start_cluster("--probe.config-file=b.yml", names="a")
    warning = 'warning: 1 target cannot be probed: module "typo"'
    wait_for_text(warning, lambda: node.run("watch", "apply", "--timeout=60", "t.json").stderr)
    for text in ["3 targets cannot be probed", '"typo"', '"absent"', "unix"]:
        wait_for_text(text, lambda: json.loads(node.get("/api/v1/status"))["headline"].get("detail", ""))


def test_a_node_explains_targets_reloads_and_shows_no_secret(run, start_cluster, tmp_path, site):
    cases = {
        f"{site}/": ("login", "up"), f"{site}/echo": ("login", "down"), f"{site}/redirect": ("login", "down"), site: ("talk", "down"),
        f"{site}/token": ("token", "up"), f"{site}/socket": ("socket", "unknown"), f"{site}/absent": ("absent", "unknown"),
        "http://shop.test/redirect": ("proxied", "down"),
    }
    proxy = f"proxy_url: 'http://me:{PASSWORD}@{site}', skip_resolve_phase_with_proxy: true"
    modules = MODULES + f"  proxied: {{<<: *web, http: {{bearer_token: {TOKEN}, {proxy}}}}}\n"
    (tmp_path / "b.yml").write_text(modules)
    write_targets(tmp_path, {address: module for address, (module, _) in cases.items()})
    states = {address: state for address, (_, state) in cases.items()}
    node = start_cluster(
        "--probe.config-file=b.yml", "--watch.file=t.json", "--watch.interval=1s", "--log.level=debug", "--debug.record=a.recording",
        "--web.enable-probe", names="a")
    node.wait_for(states)
    output = run("probe", f"{site}/echo", "--module", "login")[1]

    def has_the_same_detail():
        target = node.targets()[f"{site}/echo"]
        assert (target["module"], target["probe"]) == ("login", "http") and target.get("detail", "none") in output
        assert [phase["name"] for phase in target["phases"]] + ["total"] == re.findall(r"(?m)^ *(\w+) +[\d.]+ ms", output)
    eventually(has_the_same_detail)
    assert "unix is not supported" in node.targets()[f"{site}/socket"]["detail"]
    wait_for_text(f'{site}/absent: module "absent" is not in the module file', lambda: node.run("watch", "list").stdout)

    (tmp_path / "token").write_text("revoked")
    states[f"{site}/token"] = "down"
    node.wait_for(states)

    (tmp_path / "b.yml").write_text(MODULES.replace(PASSWORD, "*" + PASSWORD))
    wait_for_text("b.yml:8:", node.log)
    wait_for_text("b.yml:8:", lambda: node.run("status").stdout)
    node.running["a"].send_signal(signal.SIGHUP)
    wait_for_text("quorum_config_last_reload_successful 0", lambda: node.get("/metrics"))
    assert node.metrics()["quorum_module_file_refused"] == 1
    # Only the last good modules can bring a new target up.
    write_targets(tmp_path, {f"http://{site}/": "login"} | {address: module for address, (module, _) in cases.items()})
    states[f"http://{site}/"] = "up"
    node.wait_for(states)
    pages = ["/", "/metrics", "/api/v1/status", "/api/v1/targets", "/api/v1/events", "/api/v1/view?proven=false"]
    pages += [f"/probe?debug=true&module={module}&target={name}" for name, (module, state) in cases.items() if state != "unknown"]
    shown = {page: node.get(page).encode() for page in pages + [f"/api/v1/target?name={name}" for name in cases]}

    (tmp_path / "b.yml").write_text(modules + "  absent: {<<: *web, http: {valid_status_codes: [401]}}\n")
    node.wait_for(states | {f"{site}/absent": "up"})
    (tmp_path / "b.yml").write_text(modules)
    node.wait_for(states)
    assert node.metrics()["quorum_module_file_refused"] == 0

    node.running["a"].terminate()
    node.running["a"].wait(120)
    files = [tmp_path / "a.log", tmp_path / "a.recording", *(tmp_path / "a").iterdir()]
    shown |= {file.name: file.read_bytes() for file in files} | {"probe": output.encode()}
    secrets = [secret.lower().encode() for secret in (PASSWORD, TOKEN, KEY, BASIC)]
    assert [(name, secret) for name in shown for secret in secrets if secret in shown[name].lower()] == []


def test_nodes_say_when_their_modules_differ(start_cluster, tmp_path):
    def publish(name, version, text):
        """As Kubernetes updates a ConfigMap."""
        (tmp_path / version).mkdir()
        (tmp_path / version / "b.yml").write_text(text)
        (tmp_path / "new").symlink_to(version)
        (tmp_path / "new").rename(tmp_path / f"{name}.data")

    for name, text in {"a": MODULES, "b": MODULES.replace(PASSWORD, "another"), "c": MODULES.replace("60s", "50s")}.items():
        publish(name, f"{name}1", text)
        (tmp_path / f"{name}.yml").symlink_to(f"{name}.data/b.yml")
    cluster = start_cluster(launcher=lambda name: ["env", f"QUORUM_PROBE_CONFIG_FILE={name}.yml"])
    wait_for_text("modules of c differ from those of a and b.", lambda: cluster.get("/api/v1/status", "c"))
    wait_for_text("modules of a differ from those of c.", lambda: cluster.get("/api/v1/status"))
    wait_for_text("quorum_modules_differ 1", lambda: cluster.get("/metrics"))
    publish("c", "c2", MODULES)
    wait_for_text("quorum_modules_differ 0", lambda: cluster.get("/metrics"))


def test_watch_timeout_limits_the_wait_for_a_response(start_cluster, cleanup, tmp_path):
    silent = cleanup.enter_context(socket.create_server(("127.0.0.1", 0), backlog=1000))
    url = f"http://127.0.0.1:{silent.getsockname()[1]}/"
    write_targets(tmp_path, {url: "http_2xx"})
    node = start_cluster("--watch.file=t.json", "--watch.interval=1s", "--watch.timeout=700ms", names="a")
    wait_for_text("timed out after 0.7 s", lambda: node.wait_for({url: "down"})[url].get("detail", ""))
