"""Takes a real cluster through the states in which it shows every metric and JSON key."""

import http.client
import itertools
import json
import os
import shutil
import socket
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta

import responses
from preload import shifted_clock
from program import HANG_SECONDS, Program
from programs import rest
from source import Source

# An address of its own keeps these ports free of other tests, also while a node is down.
HOST = f"127.84.{os.getpid() // 250 % 250}.{os.getpid() % 250 + 1}"
# Below those that the kernel gives to whoever binds port 0, which could take one before its node listens.
PORTS = range(11_000, 21_000)
LATER = datetime.now(UTC) + timedelta(days=60)
PAGES = [
    "/metrics", "/cluster/metrics", "/http_sd", "/api/v1/status", "/api/v1/view", "/api/v1/view?proven=false", "/api/v1/events",
    "/api/v1/targets", "/api/v1/targets?fold=true", "/api/v1/targets?limit=x", "/api/v1/grid?group=rack", "/api/v1/uptime",
    "/api/v1/uptime?group=rack", "/api/v1/target?name=c", "/api/v1/target?name=closed", "/api/v1/target?name=secure",
    "/api/v1/target?name=nobody", "/probe", "/api/v1/uptime?from=2020-01-01", "/api/v1/uptime?outages=true",
    "/api/v1/timeline", "/api/v1/timeline?target=closed", "/api/v1/target?name=patient", "/api/v1/response-times?name=secure",
]
PUBLIC_PAGES = [
    "/", "/status.json", "/logo", "/badge/state.svg?title=Shop", "/badge/uptime.svg?title=Shop&for=7d", "/badge/state.svg?title=Nobody",
    "/badge/latency.svg?title=Secure", "/feed.atom",
]


def is_free(port: int) -> bool:
    try:
        socket.create_server((HOST, port)).close()
    except OSError:
        return False
    return True


class Cluster:
    """The members a, b and c, and the single node d, whose web port has TLS and is their HTTPS target."""

    def __init__(self, program: Program) -> None:
        self.program = program
        self.seen: set[str] = set()
        ports = list(itertools.islice(filter(is_free, PORTS), 11))
        self.web = {name: f"{HOST}:{ports.pop()}" for name in [*"abcd", "public", "alertmanager"]}
        self.peer = {name: f"{HOST}:{ports.pop()}" for name in "abcd"}
        self.closed = f"{HOST}:{ports.pop()}"
        self.source = Source(HOST, self.closed)

    def exercise(self, released: set[str]) -> set[str]:
        self.write_files()
        self.program.start_alertmanager(self.web["alertmanager"], webhook=f"http://{self.closed}/")
        for name in "da":
            self.start(name)
        self.observe("json /api/v1/status .waiting_for[].reason string", "route GET /http_sd 503",
                     "public-route GET /badge/state.svg 503", "public-route GET /badge/uptime.svg 503",
                     "public-route GET /badge/latency.svg 503", "public-route GET /feed.atom 503")
        self.command("status", "without a leader")
        for name in "bc":
            self.start(name)
        self.observe("label quorum_target_list_info by=file", "json /api/v1/status .targets.groups[].reason string")
        self.observe("label quorum_page_waiting role=target", "json /api/v1/target .target.page.reason string")
        self.observe("metric quorum_page_own_hold gauge", "json /api/v1/target .hold string")
        self.observe("label quorum_finding kind=modules_differ", "label quorum_finding kind=maintenance_files_differ")
        self.administer()
        self.plan()
        self.probe()
        self.until(lambda: "heartbeat_receivers" in self.request("a", "POST", "/api/v1/alerts/test", admin=True)[1], lambda: "a heartbeat")
        self.announce()
        self.silence()
        self.lose_quorum()
        self.observe("json /api/v1/view .members[].reason string", "json /api/v1/view .links[].reason string",
                     "json /api/v1/status .tolerance.lagging[] string")
        self.observe("label quorum_page_waiting role=", "json /api/v1/view .members[].page.reason string",
                     "json /api/v1/status .members[].page.reason string")
        self.observe(*(line for line in released if ".missing_probers" in line))
        shutil.rmtree(self.program.directory / "c")
        self.start("c")
        self.observe("json /api/v1/status .peers[].lost_store boolean", "metric quorum_storage_snapshot_size_bytes gauge")
        for page in ["/", "/runbooks", "/-/healthy", "/-/ready"]:
            self.succeed("GET", page, admin=False)
        self.succeed("POST", "/-/reload", admin=False)
        self.program.kill("c")
        self.succeed("DELETE", "/api/v1/members?member=c")
        self.observe(*(line for line in released if line.startswith(("metric ", "label ", "json ", "route GET ", "public-route "))))
        self.stop_nodes()
        return self.seen

    def write_files(self) -> None:
        directory = self.program.directory
        # Certificates of 90 days, with ten of them left.
        past = dict(word.split("=", 1) for word in shifted_clock(directory, -80 * 86400)[1:])
        self.program.run("certificates", "create-authority", **past).check_returncode()
        for name in "abcd":
            self.program.run("certificates", "issue", name, "--address", HOST, "--days=90", **past).check_returncode()

        def public(title: str) -> dict[str, str]:
            return {"quorum_public": "true", "quorum_title": title, "quorum_group": "Sites", "quorum_key": title.lower()}

        groups = [
            {"targets": [f"https://{self.web['d']}/-/healthy?{n}" for n in range(4)], "labels": {"rack": "up"}},
            {"targets": [f"http://{self.web['a']}/-/healthy?{n}" for n in range(4)], "labels": {"rack": "serviced", **public("Blog")}},
            {"targets": [f"http://{self.closed}/{n}" for n in range(4)], "labels": {"rack": "down"}},
            {"targets": [self.closed], "labels": {"member": "closed", "rack": "down", **public("Shop")}},
            {"targets": [f"https://{self.web['d']}/-/healthy"], "labels": {"member": "secure", "rack": "up", **public("Secure")}},
            {"targets": [self.closed], "labels": {"member": "private", "rack": "down", "module": "port", "quorum_probers": "a"}},
            {"targets": [self.closed], "labels": {"member": "orphan", "quorum_probers": "nobody"}},
        ]
        groups[4]["labels"] |= {"quorum_status": "200", "quorum_histogram": "true"}
        for name in "abc":
            (directory / f"{name}.yml").write_text(f"modules: {{port: {{prober: tcp, timeout: {2 if name == 'c' else 1}s}}}}")
            window = {"reason": f"patching {name == 'c'}", "labels": {"rack": "up"}, "time_intervals": [{"months": [LATER.strftime("%m")]}]}
            (directory / f"{name}-windows.yml").write_text(json.dumps({"windows": [window]}))
        (directory / "targets.json").write_text(json.dumps(groups))
        patient = {"targets": [self.closed], "labels": {"member": "patient", "quorum_alert_for": "1h"}}
        (directory / "https.json").write_text(json.dumps([groups[0], patient]))
        (directory / "logo.svg").write_text('<svg xmlns="http://www.w3.org/2000/svg"/>')
        (directory / "web.yml").write_text("tls_server_config: {cert_file: d.pem, key_file: d.key}")

    def start(self, name: str) -> None:
        flags = [
            f"--cluster.member={name}", f"--storage.path={name}", f"--web.listen-address={self.web[name]}", "--web.enable-lifecycle",
            f"--cluster.listen-address={self.peer[name]}", f"--cluster.tls-certificate={name}.pem", f"--cluster.tls-key={name}.key",
            "--cluster.tls-authority=authority.pem", "--watch.interval=1s", "--raft.snapshot-entries=100", "--watch.detail-metrics",
        ]
        if name == "d":
            (self.program.directory / "d").mkdir()
            (self.program.directory / "d/diverged").write_text("2026-01-01T00:00:00.000Z entry 9\n")
            flags += ["--web.config.file=web.yml", "--health.interval=100ms", "--watch.file=https.json", "--watch.protect"]
            # Without a CA it cannot probe its targets, and its status says so.
            self.program.start(name, *flags, SSL_CERT_FILE="absent.pem", SSL_CERT_DIR="absent")
        else:
            members = ",".join(f"{one}={self.peer[one]}" for one in "abc")
            flags += [f"--cluster.initial-members={members}", "--watch.file=targets.json", f"--probe.config-file={name}.yml"]
            flags += ["--web.enable-probe", f"--watch.prometheus={self.source.url}", "--watch.prometheus-interval=1s"]
            flags += [f"--maintenance.file={name}-windows.yml", f"--alert.alertmanager=http://{self.web['alertmanager']},http://{self.closed}"]
            if name == "a":
                flags += [f"--web.public-listen-address={self.web['public']}", "--web.public-name=Shops", "--web.public-logo=logo.svg"]
                flags += ["--web.public-link=https://shop.example/", "--web.public-degraded", "--setup.version=0.3.0"]
                flags += ["--web.public-latency"]
            self.program.start(name, *flags, SSL_CERT_FILE="authority.pem")

    def administer(self) -> None:
        target = {"name": "x", "address": self.closed, "probe": "tcp", "labels": {}}
        self.succeed("POST", "/api/v1/targets?dry-run=true", json.dumps({"targets": [target]}))
        self.succeed("POST", "/api/v1/leadership")
        self.succeed("POST", "/api/v1/members/demote?member=c")
        self.observe("label quorum_member_info role=learner")
        self.succeed("POST", "/api/v1/members/promote?member=c")
        for chosen in ["member=a", "member=b", "label=rack:serviced"]:
            self.succeed("POST", f"/api/v1/members/maintenance?{chosen}&for=3600&reason=work")
        self.succeed("DELETE", "/api/v1/members/maintenance?member=a")
        # Their success needs one more node, so a refusal shows that they know their parameters.
        for path in [f"/api/v1/members?member=x&address={self.peer['a']}", f"/api/v1/members/replace?member=b&address={self.peer['a']}"]:
            self.succeed("POST", path, status=409)
        everything = self.listed("")
        for query in ["state=maintenance", "search=https", "label=rack:up", "limit=1", "group=rack", "fold=true"]:
            if 0 <= self.listed(query) < everything:
                self.seen.add(f"parameter /api/v1/targets {query.partition('=')[0]}")
        self.command("members can-stop nobody", "that is refused")
        self.command("members remove nobody", "that is refused")
        self.until(lambda: self.command("status", "with targets down") == 0, lambda: "status exits with 0")

    def plan(self) -> None:
        for chosen in ["member=a", "member=b", "member=secure", "label=rack:down"]:
            self.succeed("POST", f"/api/v1/maintenance/planned?{chosen}&at={LATER:%Y-%m-%dT%H:%M:%SZ}&for=3600&reason=work")
        self.succeed("DELETE", "/api/v1/maintenance/planned?member=b")
        self.observe("json /api/v1/status .planned_maintenance[].member string", "label quorum_target_warning kind=certificate")

    def probe(self) -> None:
        self.observe("metric quorum_target_source_targets gauge", "json /api/v1/target .history.outages[].start string")
        self.succeed("GET", f"/probe?module=port&target={self.web['a']}", admin=False)
        for path in ["/api/v1/backup", "/api/v1/targets/settings"]:
            self.succeed("GET", path)
        self.source.is_failing = True
        self.observe("json /api/v1/status .target_sources[].error string")
        # The node still polls it, so a refusal shows that the route knows its parameter.
        self.succeed("DELETE", f"/api/v1/targets/sources?source={self.source.url}", status=409)
        for address, situation in [(self.closed, "down"), (self.web["a"], "up")]:
            result = self.program.run("probe", address, "--json")
            self.seen.add(f"exit {result.returncode} probe, of a target that is {situation}")
            self.seen.update(responses.json_keys(json.loads(result.stdout), "probe "))
        for file, key, finding in [("a.yml", "module_file", "module_file_refused"), ("targets.json", "target_list", "list_refused"),
                                   ("a-windows.yml", "maintenance_file", "maintenance_file_refused")]:
            content = (self.program.directory / file).read_text()
            (self.program.directory / file).write_text("[")
            self.observe(f"json /api/v1/status .{key}_errors array", f"label quorum_finding kind={finding}")
            (self.program.directory / file).write_text(content)
        self.observe("json /api/v1/timeline .events[].fields.brief string")

    def announce(self) -> None:
        self.succeed("POST", "/api/v1/notices?text=Repairs&for=3600&target=closed")
        self.observe("json /status.json .notices[].title string")
        self.succeed("GET", "/api/v1/notices")
        self.succeed("DELETE", "/api/v1/notices?id=1")

    def silence(self) -> None:
        self.succeed("POST", "/api/v1/alerts/silences?member=closed&for=3600&reason=known&author=alice")
        self.observe("json /api/v1/status .silences[].author string", "json /api/v1/targets .targets[].silences[] string",
                     "json /api/v1/target .target.silences[] string")
        self.succeed("DELETE", "/api/v1/alerts/silences?member=closed")

    def lose_quorum(self) -> None:
        for name in "bc":
            self.program.kill(name)
        # A shorter time without a view counts as an ordinary leader change.
        time.sleep(6)
        self.observe("json /api/v1/view .members[].contact string")
        self.start("b")

    def stop_nodes(self) -> None:
        self.succeed("DELETE", "/api/v1/members?member=b")
        self.seen.add(f"exit {self.program.nodes['b'].wait(HANG_SECONDS)} serve, after its removal")
        self.program.nodes["d"].terminate()
        self.seen.add(f"exit {self.program.nodes['d'].wait(HANG_SECONDS)} serve, after SIGTERM")

    def listed(self, query: str) -> int:
        status, text = self.request("a", "GET", f"/api/v1/targets?{query}")
        return len(json.loads(text)["targets"]) if status == 200 else -1

    def command(self, command: str, situation: str) -> int:
        code = self.program.run(*command.split(), "--storage.path=a").returncode
        self.seen.add(f"exit {code} {command}, {situation}")
        return code

    def succeed(self, method: str, path: str, body: str = "", admin: bool = True, status: int = 200) -> None:
        self.until(lambda: self.request("a", method, path, body, admin)[0] == status, lambda: f"{status} for {method} {path}")

    def observe(self, *lines: str) -> None:
        """Waits for these lines. Before a state ends, name one for each page that shows it, because the pages change at different times."""
        def has_all() -> bool:
            for name in self.program.nodes:
                for page in PAGES:
                    self.request(name, "GET", page, admin=name == "d")
            for page in PUBLIC_PAGES:
                self.request("public", "GET", page)
            self.request("a", "GET", "/api/v1/timeline/responses", admin=True)
            return self.seen.issuperset(lines)

        self.until(has_all, lambda: "\n".join(sorted(set(lines) - self.seen)))

    def until(self, condition: Callable[[], bool], missing: Callable[[], str]) -> None:
        began = asked = time.monotonic()
        while not condition():
            if time.monotonic() > began + HANG_SECONDS:
                raise SystemExit(f"released, and now missing:\n{missing()}\n\n{self.program.logs()}")
            time.sleep(max(0.4, rest(began, asked)))
            asked = time.monotonic()

    def request(self, name: str, method: str, path: str, body: str = "", admin: bool = False) -> tuple[int, str]:
        connection = http.client.HTTPConnection(self.web[name], timeout=HANG_SECONDS)
        try:
            if admin:
                connection.sock = socket.socket(socket.AF_UNIX)
                connection.sock.settimeout(HANG_SECONDS)
                connection.sock.connect(str(self.program.directory / name / "admin.sock"))
            connection.request(method, path, body or None)
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        except OSError as error:
            return 0, str(error)
        finally:
            connection.close()
        route = path.partition("?")[0]
        if name != "d":
            self.seen.add(f"{'admin-' if admin else 'public-' if name == 'public' else ''}route {method} {route} {response.status}")
        if "json" in response.getheader("Content-Type", ""):
            self.seen.update(responses.json_keys(json.loads(text), f"{route if response.status == 200 else 'error'} "))
        elif route in ("/metrics", "/probe"):
            self.seen.update(responses.metrics(text))
        return response.status, text
