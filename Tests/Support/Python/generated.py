"""A real Alertmanager with the routes and the template that `init` writes, and alerts as a leader posts them."""

import json
import re
import subprocess
import urllib.parse
from datetime import UTC, datetime, timedelta

from programs import eventually, fetch, free_addresses, samples, start

PAGE = "http://a.example:10310/"


def alertmanager_minor():
    """Of the one on the PATH."""
    said = subprocess.run(["prometheus-alertmanager", "--version"], check=True, capture_output=True, text=True)
    return int(re.search(r"version 0\.(\d+)", said.stdout + said.stderr)[1])


def init(binary, directory, *words):
    """The directory of the machine `a`."""
    subprocess.run([binary, "init", *words], cwd=directory, check=True, stdout=subprocess.DEVNULL, timeout=150)
    return directory / "setup/a"


def init_with(binary, directory, names="a", **keys):
    """From a setup.yml with these keys. Returns the directory of the machine `a`, and what the update has said."""
    machine = init(binary, directory, *names)
    # These keys have URLs, so git must not take the file.
    (directory / "setup/.gitignore").write_text("*\n")
    (directory / "setup/setup.yml").write_text(json.dumps({"machines": {name: name for name in names}, "initial-members": [*names]} | keys))
    return machine, subprocess.check_output([binary, "init", "--update"], cwd=directory, text=True, timeout=150)


class GeneratedAlertmanager:
    def __init__(self, stack, machine, name="alertmanager", flags=("--cluster.listen-address=",), is_hurried=True, authority=None):
        directory, (address,) = machine / "etc/prometheus", free_addresses(1)
        routes = (directory / "alertmanager.yml").read_text()
        (directory / f"{name}.run.yml").write_text(re.sub(r"(group_wait|group_interval): \w+", r"\1: 1s", routes) if is_hurried else routes)
        trust = ["env", f"SSL_CERT_FILE={authority}"] if authority else []
        self.process = start(stack, directory, name, *trust, "prometheus-alertmanager", f"--config.file={name}.run.yml",
                             f"--storage.path={name}.data", f"--web.listen-address={address}", *flags)
        self.url = f"http://{address}"
        eventually(lambda: fetch(f"{self.url}/-/ready"), pause=0.1)

    def post(self, alerts):
        fetch(f"{self.url}/api/v2/alerts", json.dumps(alerts).encode(), {"Content-Type": "application/json"})

    def resolve(self, alerts):
        now = datetime.now(UTC)
        times = {"startsAt": (now - timedelta(hours=1)).isoformat(), "endsAt": now.isoformat()}
        self.post([alert | times for alert in alerts])

    def get(self, route):
        return json.loads(fetch(f"{self.url}/api/v2/{route}"))

    def metrics(self):
        return samples(fetch(f"{self.url}/metrics"))

    def failing(self):
        """The integrations with failed requests."""
        return {re.search('integration="(.*?)"', series)[1] for series, count in self.metrics().items()
                if series.startswith("alertmanager_notification_requests_failed_total") and count}


def alert(name, cluster, labels, **annotations):
    """`cluster` keeps the alerts of one test in groups of their own."""
    return {"labels": {"alertname": name, "sender": "cluster", "quorum_cluster_id": cluster, "severity": "critical"} | labels,
            "annotations": {"runbook_url": f"{PAGE}runbooks#{name.lower()}"} | annotations}


def down(cluster, member, second=0, cause="connection refused", labels=None, **annotations):
    since = f"2026-03-01 02:{second // 60:02}:{second % 60:02} UTC"
    own = {"member": member, "address": "192.0.2.1:22", "reason": "refused", "since": since, "incident": "2026-03-01 02:00:00 UTC"}
    texts = {"title": member, "summary": f"{member} is down: {cause}", "cause": cause,
             "down_since": since, "page_url": f"{PAGE}?target={urllib.parse.quote(member, safe='')}", "external_labels": "sender "}
    texts["description"] = f"{(texts | annotations)['summary']}.\nStart the service."
    return alert("QuorumServerDown", cluster, own | (labels or {}), **texts | annotations)


def slow(cluster, member):
    return alert("QuorumServerSlow", cluster, {"member": member, "severity": "warning"}, summary=f"{member} is slow, since 02:00 UTC",
                 description="Most probes of most probers take longer than 1 s. Look at the load of the target, and at its network.",
                 page_url=f"{PAGE}?target={urllib.parse.quote(member, safe='')}")
