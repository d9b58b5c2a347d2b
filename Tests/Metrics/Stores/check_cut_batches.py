"""A real agent sends each scrape in two parts, as when a batch ends within the scrape. The full rules must still keep their holds."""

import http.server
import json
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from alertmanagers import Target
from programs import HOST, Cluster, Prometheus, eventually, fetch, free_addresses, serve, start
from stores import INTERVAL, PATIENCE, RULES

# These follow the verdicts in a scrape.
LATER_PART: str = "quorum_(page_.*|alert_due|view_cluster_time_seconds|round_timestamp_seconds)"
# A batch waits for 5 s by default. This is more, so that an evaluation always falls between the parts.
DELAY: int = 7


class SlowRelay(http.server.ThreadingHTTPServer):
    """Accepts each request at once, and passes it on after `DELAY`."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            threading.Timer(DELAY, self.server.pass_on, [body, dict(self.headers)]).start()
            self.send_response(204)
            self.end_headers()

        def log_message(self, *words: object) -> None:
            pass

    def __init__(self, stack: ExitStack, destination: str) -> None:
        super().__init__((HOST, 0), self.Handler)
        self.destination: str = destination
        self.url: str = "http://{}:{}/".format(*self.server_address)
        serve(stack, self)

    def pass_on(self, body: bytes, headers: dict[str, str]) -> None:
        # The last requests outlive Prometheus.
        with suppress(OSError):
            fetch(self.destination, body, headers)


def test_only_an_outage_that_outlasts_its_hold_pages(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    labels = {"brief": {}, "held": {"quorum_alert_for": "1h"}, "lasting": {}, "healthy": {}}
    targets = {name: Target(cleanup) for name in labels}
    (tmp_path / "targets.json").write_text(json.dumps(
        [{"targets": [targets[name].address], "labels": {"member": name} | own} for name, own in labels.items()]))
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=tcp=targets.json", "--watch.interval=1s")
    cluster.wait_for(dict.fromkeys(targets, "up"))
    for name in ["store", "agent"]:
        (tmp_path / name).mkdir()
    store = Prometheus(cleanup, tmp_path / "store", json.dumps({"rule_files": [RULES["full"]]}), "--web.enable-remote-write-receiver")
    receiver = f"{store.url}/api/v1/write"
    writes = [{"url": url, "queue_config": {"batch_send_deadline": "200ms"},
               "write_relabel_configs": [{"source_labels": ["__name__"], "regex": LATER_PART, "action": action}]}
              for action, url in {"drop": receiver, "keep": SlowRelay(cleanup, receiver).url}.items()]
    job = {"job_name": "quorum", "scrape_interval": f"{INTERVAL}s", "static_configs": [{"targets": list(cluster.web.values())}]}
    (tmp_path / "agent/prometheus.yml").write_text(json.dumps({"scrape_configs": [job], "remote_write": writes}))
    start(cleanup, tmp_path / "agent", "agent", "prometheus", "--agent", "--config.file=prometheus.yml", "--storage.agent.path=data",
          f"--web.listen-address={free_addresses(1)[0]}")

    def expect(query: str, members: set[str]) -> None:
        def check() -> None:
            assert {one["metric"].get("member", "") for one in store.ask("query", query=query)} == members
        eventually(check, PATIENCE)

    expect("job:quorum_round_timestamp_seconds:newest", {""})
    follower = min(set("abc") - {eventually(cluster.leader)})
    cluster.kill(follower)
    for name in ["brief", "held", "lasting"]:
        targets[name].kill()
    expect("server:quorum_server_down:newest or member:quorum_member_down:seconds", {"brief", "held", "lasting", follower})
    cluster.start(follower)
    targets["brief"].start()

    fired = 'last_over_time(ALERTS{alertname=~"QuorumNodeDown|QuorumServerDown"}[1h])'
    expect(fired + ' and on (member) ALERTS{member="lasting"}', {"lasting"})
    time.sleep(2 * INTERVAL)  # The other outages may have begun a scrape later.
    assert {one["metric"]["member"] for one in store.ask("query", query=fired)} == {"lasting"}
