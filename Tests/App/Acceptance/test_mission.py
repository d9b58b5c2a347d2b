"""The README's scrape job and the rules, with default times: three real nodes, Prometheus, Alertmanager and a receiver."""

import gzip
import json
import re
import urllib.request

from alertmanagers import Alertmanager, Webhook
from programs import WITHOUT_PROXY, Prometheus, bundled, eventually, samples


def agreed_leader(cluster):
    leader = cluster.leader()
    scrapes = {name: cluster.metrics(name) for name in cluster.running}
    assert {one["quorum_raft_term"] for one in scrapes.values()} == {scrapes[leader].get("quorum_view_term")}
    assert {name for name in cluster.web if scrapes[leader].get(f'quorum_member_up{{member="{name}"}}')} == set(cluster.running)
    return leader


def test_the_death_of_the_leader_reaches_a_receiver(cleanup, tmp_path, start_cluster):
    cluster, webhook = start_cluster(), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, changes={})
    readme = bundled("README.md", {f"127.0.0.1:103{number}0": address for number, address in enumerate(cluster.web.values(), 1)})
    job = re.search(r"```yaml\n(rule_files:.*?)```", readme, re.DOTALL)[1]
    alerting = {"alertmanagers": [{"static_configs": [{"targets": [alertmanager.address]}]}]}
    prometheus = Prometheus(cleanup, tmp_path, f"{job}alerting: {json.dumps(alerting)}\n")

    request = urllib.request.Request(f"http://{cluster.web[eventually(lambda: agreed_leader(cluster))]}/metrics")
    request.add_header("Accept-Encoding", "gzip")
    with WITHOUT_PROXY.open(request, timeout=150) as response:
        assert response.headers["Content-Encoding"] == "gzip"
        assert samples(gzip.decompress(response.read()).decode())["quorum_raft_term"] > 0

    def scraped_leader():
        found = prometheus.ask("query", query="quorum_member_up == 1")
        assert sorted(one["metric"]["member"] for one in found) == sorted(cluster.running)
        return agreed_leader(cluster)

    leader = eventually(scraped_leader)
    cluster.kill(leader)
    eventually(scraped_leader)
    webhook.wait_for("firing", "QuorumNodeDown", leader)
    pages = [alert["labels"] for one in webhook.notifications if one["receiver"] == "pager" for alert in one["alerts"]]
    assert [(one["alertname"], one["cluster"], one["member"]) for one in pages] == [("QuorumNodeDown", "demo", leader)]
