"""A real Alertmanager with the bundled routing, and what its receivers get."""

import http.server
import json
import shutil
import time
from typing import NamedTuple

from programs import ROOT, bundled, eventually, fetch, free_addresses, serve, start


class Notification(NamedTuple):
    at: float
    receiver: str
    body: dict

    def alerts(self, status):
        return [(one["labels"]["alertname"], one["labels"].get("member", "")) for one in self.body["alerts"] if one["status"] == status]


class Alertmanager:
    """Each of `teams` has a route and a receiver, added as the bundled file's comment says."""

    def __init__(self, stack, directory, teams):
        self.received = received = []

        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                received.append(Notification(time.monotonic(), body["receiver"], body))
                with open(directory / "notifications.log", "a") as log:
                    print(json.dumps({"at": time.time(), **body}), file=log)
                self.send_response_only(200)
                self.end_headers()

        port = serve(stack, http.server.HTTPServer(("127.0.0.1", 0), Receiver)).server_port

        def receiver(name):
            return f'  - name: {name}\n    webhook_configs: [{{url: "http://127.0.0.1:{port}/"}}]\n'

        routes = "\n        ".join(f'- {{matchers: [team="{team}"], receiver: {team}}}' for team in teams)
        (directory / "alertmanager.yml").write_text(bundled("rules/alertmanager.example.yml", {
            '# - {matchers: [team="db"], receiver: db-pager}': routes,
            "\nreceivers:\n": "\nreceivers:\n" + "".join(map(receiver, teams)),
            **{f"  - name: {name}\n": receiver(name) for name in ["pager", "tickets", "watchdog"]},
        }))
        shutil.copy(ROOT / "rules/alertmanager.tmpl", directory)
        (self.address,) = free_addresses(1)
        start(stack, directory, "alertmanager", "prometheus-alertmanager", "--config.file=alertmanager.yml", "--storage.path=notified",
              "--cluster.listen-address=", f"--web.listen-address={self.address}")
        eventually(lambda: fetch(f"http://{self.address}/-/ready"))

    def groups(self):
        """For each group that has paged: its receiver, and every alert that it has reported as firing."""
        return sorted((group[0].receiver, sorted({alert for one in group for alert in one.alerts("firing")})) for group in self._pages())

    def openings(self, since):
        return [group[0] for group in self._pages() if group[0].at >= since]

    def resolved(self):
        """Each alert that has paged, once for each time that it was reported as resolved."""
        return sorted(alert for group in self._pages() for one in group for alert in one.alerts("resolved"))

    def tickets(self):
        return {name for one in self.received if one.receiver == "tickets" for name, _ in one.alerts("firing")}

    def texts(self, receiver):
        alerts = (alert for one in self.received if one.receiver == receiver for alert in one.body["alerts"])
        return {alert["annotations"]["description"] for alert in alerts}

    def _pages(self):
        groups = {}
        for one in self.received:
            if one.receiver not in ["tickets", "watchdog"]:
                groups.setdefault(one.body["groupKey"], []).append(one)
        return groups.values()
