"""Real Alertmanagers with the bundled routes, the webhook behind them, and targets that can die."""

import http.server
import json
import shutil
import socketserver
import time
from contextlib import ExitStack

from programs import HOST, ROOT, Cluster, Prometheus, bundled, eventually, fetch, free_addresses, serve, start

HURRIED = {"group_wait: 7s": "group_wait: 1s", "group_wait: 5s": "group_wait: 1s", "group_interval: 1m": "group_interval: 2s"}


class Webhook(http.server.ThreadingHTTPServer):
    """Keeps each notification, with the time of its arrival and the request's path."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            self.server.notifications.append(body | {"at": time.monotonic(), "path": self.path})
            self.send_response(200)
            self.end_headers()

        def log_message(self, *words):
            pass

    def __init__(self, stack, host=HOST, port=0):
        super().__init__((host, port), self.Handler)
        self.notifications, self.url = [], "http://{}:{}/".format(*self.server_address)
        serve(stack, self)

    def about(self, name, member=None):
        """The status and the time of each notification that has this alert."""
        return [(alert["status"], one["at"]) for one in list(self.notifications) for alert in one["alerts"]
                if alert["labels"]["alertname"] == name and member in (None, alert["labels"].get("member"))]

    def statuses(self, name, member=None):
        return [status for status, _ in self.about(name, member)]

    def wait_for(self, status, name, member=None, after=0, seconds=120):
        """The time of the first such notification."""
        def check():
            times = [at for found, at in self.about(name, member) if found == status and at > after]
            assert times, f"{name} {member} is not {status}: {self.about(name, member)}"
            return times[0]
        return eventually(check, seconds, pause=0.1)


class Alertmanager:
    def __init__(self, stack, directory, webhook, changes=HURRIED, flags=("--cluster.listen-address=",), address=None, program=None,
                 receivers=("pager", "heartbeat")):
        self.stack, self.directory, self.address = stack, directory, address or free_addresses(1)[0]
        self.url = f"http://{self.address}"
        self.command = [program or "prometheus-alertmanager", "--config.file=routes.yml", "--storage.path=data",
                        f"--web.listen-address={self.address}", *flags]
        directory.mkdir()
        shutil.copy(ROOT / "rules/alertmanager.tmpl", directory)
        hook = f"    webhook_configs: [{{url: '{webhook.url}'}}]\n" if webhook else ""
        hooks = {f"  - name: {name}\n": f"  - name: {name}\n{hook}" for name in receivers}
        (directory / "routes.yml").write_text(bundled("rules/alertmanager.example.yml", changes | hooks))
        self.start()

    def start(self):
        self.process = start(self.stack, self.directory, "alertmanager", *self.command)

    def stop(self):
        """In order, so that it saves which notifications it has sent."""
        self.process.terminate()
        self.process.wait()

    def alerts(self, name):
        return [alert for alert in json.loads(fetch(f"{self.url}/api/v2/alerts")) if alert["labels"]["alertname"] == name]


class Target:
    class Listener(socketserver.TCPServer):
        allow_reuse_address = True

    def __init__(self, stack, address=None):
        self.address, self.running = address or free_addresses(1)[0], stack.enter_context(ExitStack())
        self.start()

    def start(self):
        host, port = self.address.split(":")
        serve(self.running, self.Listener((host, int(port)), socketserver.BaseRequestHandler))

    def kill(self):
        self.running.close()


def watch(directory, targets):
    """Writes a list of targets by name, and returns its flag."""
    (directory / "targets.json").write_text(json.dumps(
        [{"targets": [target.address], "labels": {"member": name, "team": "db"}} for name, target in targets.items()]))
    return "--watch.file=tcp=targets.json"


class ThreeMachines:
    """The recommended set-up: a node and an Alertmanager on each of `a`, `b` and `c`, and Prometheus on `a`. Each has its own target."""

    def __init__(self, stack, directory, binary, *flags, changes=HURRIED, alertmanager_flags=(), program=None):
        self.stack, self.directory, self.webhook = stack, directory, Webhook(stack)
        gossip = dict(zip("abc", free_addresses(3), strict=True))
        peers = [f"--cluster.peer={address}" for address in gossip.values()]
        self.alertmanagers = {
            name: Alertmanager(stack, directory / f"alertmanager-{name}", self.webhook, changes,
                               [f"--cluster.listen-address={address}", *peers, *alertmanager_flags], program=program)
            for name, address in gossip.items()}
        self.targets = {f"db-{name}": Target(stack) for name in "abc"}
        self.cluster = Cluster(stack, directory, binary, watch(directory, self.targets), "--alert.label=job=quorum,cluster=demo", *flags,
                               *(f"--alert.alertmanager={one.url}" for one in self.alertmanagers.values()))
        self.prometheus = start_prometheus(stack, directory, self.cluster, self.alertmanagers.values())
        self.cluster.wait_for(dict.fromkeys(self.targets, "up"))

    def lose_and_restore(self, name):
        """The machine dies with its target, while it leads. Returns the seconds until the target's page."""
        def lead():
            self.cluster.run("transfer-leadership", "--to", name, name=name)
            assert self.cluster.leader() == name
        eventually(lead)
        target, began = f"db-{name}", time.monotonic()
        self.alertmanagers[name].process.kill()
        self.cluster.kill(name)
        self.targets[target].kill()
        if name == "a":
            self.prometheus.process.kill()
        paged = self.webhook.wait_for("firing", "QuorumServerDown", target, after=began)
        self.webhook.wait_for("firing", "QuorumNodeDown", name, after=began)
        self.alertmanagers[name].start()
        self.cluster.start(name)
        self.targets[target].start()
        if name == "a":
            self.prometheus.process = start(self.stack, self.directory, "prometheus", *self.prometheus.process.args)
        self.webhook.wait_for("resolved", "QuorumServerDown", target, after=paged, seconds=180)
        self.webhook.wait_for("resolved", "QuorumNodeDown", name, after=paged, seconds=180)
        return paged - began


def start_prometheus(stack, directory, cluster, alertmanagers, interval="5s"):
    configuration = cluster.prometheus_configuration({"scrape_interval: 5s": f"scrape_interval: {interval}"})
    alerting = {"alertmanagers": [{"static_configs": [{"targets": [one.address for one in alertmanagers]}]}]}
    return Prometheus(stack, directory, f"{configuration}\nalerting: {json.dumps(alerting)}\n")
