"""Real nodes and a real Prometheus, each stopped when its `ExitStack` closes."""

import base64
import itertools
import json
import os
import re
import shutil
import socket
import subprocess
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
# Each pytest process has a loopback address of its own, so that no other test takes a port that it has found free.
HOST = f"127.3.{os.getpid() // 250 % 250}.{os.getpid() % 250 + 1}"
# Below those of the Swift tests, and below those that the kernel gives to whoever binds port 0 while a program is not running.
PORTS = iter(range(11_000, 21_000))
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def fetch(url, body=None, headers=None):
    try:
        with WITHOUT_PROXY.open(urllib.request.Request(url, body, headers or {}), timeout=150) as response:
            return response.read().decode()
    except urllib.error.HTTPError as error:
        raise OSError(f"{url}: {error.code} {error.read().decode()}") from None


def request(url, headers=None):
    """The status, headers and body of a response with any status."""
    try:
        response = WITHOUT_PROXY.open(urllib.request.Request(url, headers=headers or {}), timeout=150)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return response.status, response.headers, response.read().decode()


def login(user: str, password: str) -> dict[str, str]:
    """The header of basic authentication."""
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


def samples(scrape):
    """The values by series, such as `up{a="1",b="2"}`, with the labels sorted."""
    values = {}
    for name, labels, value in re.findall(r"^(\w+)(\{.*\})? (\S+)$", scrape, re.MULTILINE):
        pairs = ",".join(sorted(re.findall(r'\w+="(?:[^"\\]|\\.)*"', labels)))
        series = f"{name}{{{pairs}}}" if pairs else name
        assert series not in values, f"{series} is there twice"
        values[series] = float(value)
    return values


def eventually(check, seconds=120, pause=0.5):
    """Repeats `check` until it stops failing, and returns its result. After `seconds`, its failure is raised.

    A `pause` below 0.1 s is kept exactly, for a state that passes quickly. Any other grows by `rest`.
    """
    began = time.monotonic()
    while (asked := time.monotonic()) < began + seconds:
        try:
            return check()
        except (AssertionError, OSError):
            time.sleep(pause if pause < 0.1 else max(pause, rest(began, asked)))
    return check()


def rest(began, asked):
    """The seconds to pause in a wait that `began` at one monotonic time, and last `asked` at another.

    Asking costs more CPU than the nodes need otherwise. So the pause grows with the wait, and with the time that an answer takes.
    """
    now = time.monotonic()
    return max(min((now - began) / 10, 0.5), min(2 * (now - asked), 2))


def free_addresses(count):
    """For programs that must know their address before they bind it, or that are restarted. None is given out twice."""
    def is_free(port):
        with socket.socket() as probe:
            try:
                probe.bind((HOST, port))
            except OSError:
                return False
        return True
    found = [f"{HOST}:{port}" for port in itertools.islice(filter(is_free, PORTS), count)]
    assert len(found) == count, f"{HOST} has no {count} unused ports"
    return found


def start(stack, directory, name, *command):
    with open(directory / f"{name}.log", "ab") as log:
        process = stack.enter_context(subprocess.Popen(command, cwd=directory, stdout=log, stderr=log))
    stack.callback(process.kill)
    return process


def start_nginx(stack, directory, servers, connections=512):
    temporary = " ".join(f"{kind}_temp_path {kind};" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    (directory / "nginx.conf").write_text(
        f"daemon off; master_process off; pid nginx.pid; events {{ worker_connections {connections}; }} "
        + f"http {{ access_log off; {temporary} " + " ".join(f"server {{ {server} }}" for server in servers) + "}")
    return start(stack, directory, "nginx", "nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr")


def cpu_seconds(pid: int) -> float:
    """By the process's CPU clock, because the ticks of /proc are too coarse for short work. The ID is that of clock_getcpuclockid(3)."""
    return time.clock_gettime(~pid << 3 | 2)


def serve(stack, server):
    """Runs a `socketserver` on a thread."""
    server.daemon_threads = True
    if server.socket_type == socket.SOCK_STREAM:
        # The default backlog of 5 drops connections of probers that come together.
        server.socket.listen(1024)
    stack.enter_context(server)
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    stack.callback(server.shutdown)
    return server


def bundled(path, changes):
    """A bundled file as a user completes it."""
    text = (ROOT / path).read_text()
    for old, new in changes.items():
        assert old in text, f"{path} no longer contains {old}"
        text = text.replace(old, new)
    return text


class Prometheus:
    """Its configuration finds the bundled rules in `rules/`."""

    def __init__(self, stack, directory, configuration, *flags, address=None):
        address = address or free_addresses(1)[0]
        self.url = f"http://{address}"
        shutil.copytree(ROOT / "rules", directory / "rules")
        (directory / "prometheus.yml").write_text(configuration)
        self.process = start(stack, directory, "prometheus", "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
                             f"--web.listen-address={address}", *flags)
        eventually(lambda: fetch(f"{self.url}/-/ready"), pause=0.1)

    def ask(self, route, **parameters):
        data = json.loads(fetch(f"{self.url}/api/v1/{route}", urllib.parse.urlencode(parameters).encode()))["data"]
        return data if route == "series" else data["result"]


class Cluster:
    """One node for each letter of `names`. `launcher(name)` gives the words before a node's command.

    `hosts` has an IP address for each node, if they are in namespaces of their own.
    """

    def __init__(self, stack, directory, binary, *flags, names="abc", launcher=lambda name: [], hosts=None):
        self.stack, self.directory, self.command = stack, directory, [Path(binary).resolve(), "serve", *flags]
        self.launcher = launcher
        addresses = [f"{host}:{port}" for host in hosts for port in (10310, 10311)] if hosts else free_addresses(2 * len(names))
        self.web, self.peers = dict(zip(names, addresses[::2], strict=True)), dict(zip(names, addresses[1::2], strict=True))
        self.running = {}
        for name in self.web:
            self.start(name)

    def start(self, name, *flags):
        self.running[name] = start(
            self.stack, self.directory, name, *self.launcher(name), *self.command, *flags, "--cluster.member", name, "--storage.path", name,
            "--admin.socket", f"{name}.socket", "--web.listen-address", self.web[name], "--cluster.listen-address", self.peers[name],
            "--cluster.initial-members", ",".join(map("=".join, self.peers.items())), "--cluster.allow-plaintext")

    def kill(self, name):
        process = self.running.pop(name)
        process.kill()
        process.wait()

    def get(self, path, name="a"):
        return fetch(f"http://{self.web[name]}{path}")

    def metrics(self, name="a"):
        return samples(self.get("/metrics", name))

    def targets(self, name="a"):
        """A node's copy of the targets, by their names."""
        return {target["name"]: target for target in json.loads(self.get("/api/v1/targets?limit=1000", name))["targets"]}

    def wait_for(self, states, name="a"):
        """Waits until a node shows exactly these targets in these states, and returns the targets."""
        def check():
            targets = self.targets(name)
            assert {key: target["state"] for key, target in targets.items()} == states, self.log(name)[-3000:]
            return targets
        return eventually(check, pause=0.2)

    def run(self, *words, name="a"):
        """Runs an operator's command on a node's admin socket."""
        command = [self.command[0], *words, "--admin.socket", f"{name}.socket"]
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True, timeout=150)

    def succeed(self, *words, name="a"):
        """Runs a command until it succeeds, because an election may come between, and returns its output."""
        def check():
            result = self.run(*words, name=name)
            assert result.returncode == 0, result.stderr
            return result.stdout
        return eventually(check, pause=0.2)

    def log(self, name="a"):
        return (self.directory / f"{name}.log").read_text()

    def views(self):
        """The scrapes that contain a view, by node."""
        scrapes = {name: fetch(f"http://{self.web[name]}/metrics") for name in self.running}
        return {name: text for name, text in scrapes.items() if "\nquorum_view_term " in text}

    def leader(self):
        leaders = list(self.views())
        assert len(leaders) == 1
        return leaders[0]

    def prometheus_configuration(self, changes):
        demo = '["127.0.0.1:10310", "127.0.0.1:10320", "127.0.0.1:10330"]'
        return bundled("prometheus.yml", {demo: json.dumps(list(self.web.values())), **changes})
