"""The scrape job and a target have the same labels, and Alertmanager routes by one of them. docs/prometheus.md has the remedy."""

# What `honor_labels` changes:
# - `honor_labels` causes problems for targets that have their own label `job` or `instance`. You are still paged about such a target, but
#   the dashboards do not show its cause, its labels or some of its alerts. The rules can also repeat its warnings after a lost quorum.

import json
import re
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import HURRIED, Alertmanager, Target, Webhook
from programs import Cluster, Prometheus, eventually
from screen import TARGETS, Screen
from stores import INTERVAL, PATIENCE, RULES, example, scrape_job

OF_JOB: dict[str, str] = {"env": "prod", "app": "quorum", "team": "monitoring", "service": "exporter", "owner": "ops"}
OF_TARGET: dict[str, str] = {"env": "staging", "app": "shop", "team": "db", "service": "postgres", "owner": "kim"}
ROUTES: dict[str, str] = HURRIED | {
    "group_by: [cluster": "group_by: [store, cluster",
    '# - {matchers: [team="db"], receiver: db-pager}': '- {matchers: [env="staging"], receiver: tickets}',
}
# The interval of QuorumNoLeader.
EVALUATION: int = 15


def start_stores(stack: ExitStack, directory: Path, cluster: Cluster, alertmanager: Alertmanager) -> dict[str, Prometheus]:
    """Each store has the nodes twice: as the cluster `mapped` with the manual's relabelling, and as `plain` without it."""
    def start(name: str, rule_files: list[str], jobs: str) -> Prometheus:
        (directory / name).mkdir()
        alerting = {"alertmanagers": [{"static_configs": [{"targets": [alertmanager.address]}]}]}
        settings = {"global": {"scrape_interval": f"{INTERVAL}s", "external_labels": {"store": name} if rule_files else {}},
                    "rule_files": rule_files, "alerting": alerting}
        lines = "".join(f"{key}: {json.dumps(value)}\n" for key, value in settings.items())
        return Prometheus(stack, directory / name, f"{lines}scrape_configs:\n{jobs}")

    def job(name: str, relabelling: str) -> str:
        nodes = {"targets": list(cluster.web.values()), "labels": {"cluster": name} | OF_JOB}
        return scrape_job({"job_name": f"quorum-{name}", "static_configs": [nodes]}, relabelling)

    direct = job("plain", "") + job("mapped", example("labelmap"))
    source = start("source", [], direct).url.removeprefix("http://")
    # Behind federation a dead node's samples stay, so that is where a relabelling can delay QuorumNoLeader.
    federated = scrape_job({"job_name": "federate", "static_configs": [{"targets": [source]}], "honor_labels": True,
                            "metrics_path": "/federate", "params": {"match[]": ['{job=~"quorum-.+"}']}})
    return {way: start(way, [RULES], jobs) for way, jobs in {"direct": direct, "federation": federated}.items()}


def test_a_page_takes_its_targets_route_and_a_lost_quorum_pages_as_early(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    targets = {name: Target(cleanup) for name in ["labelled", "bare"]}
    (tmp_path / "targets.json").write_text(json.dumps([
        {"targets": [targets["labelled"].address], "labels": {"member": "labelled"} | OF_TARGET},
        {"targets": [targets["bare"].address], "labels": {"member": "bare"}}]))
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=tcp=targets.json")
    cluster.wait_for(dict.fromkeys(targets, "up"))
    webhook = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, ROUTES, receivers=("pager", "tickets"))
    stores = start_stores(cleanup, tmp_path, cluster, alertmanager)

    def told(store: str, job: str, name: str) -> list[tuple[str, dict]]:
        """The receiver and the alert of each firing alert with this name. An alert that is repeated counts once."""
        found = {(one["receiver"], alert["fingerprint"]): (one["receiver"], alert)
                 for one in list(webhook.notifications) for alert in one["alerts"]
                 if alert["labels"].items() >= {("store", store), ("cluster", job), ("alertname", name)}}
        return list(found.values())

    def pages(store: str, job: str) -> list[tuple[str, str, dict[str, str]]]:
        return sorted((alert["labels"]["member"], receiver,
                       {name: value for name, value in alert["labels"].items() if name.removeprefix("exported_") in OF_JOB})
                      for receiver, alert in told(store, job, "QuorumServerDown"))

    def check_pages() -> None:
        for store in stores:
            assert pages(store, "mapped") == [("bare", "pager", OF_JOB), ("labelled", "tickets", OF_TARGET)], store
            # Without the relabelling, the rules restore the common names, which `app` is not.
            restored = OF_TARGET | {"app": OF_JOB["app"]} | {f"exported_{name}": value for name, value in OF_TARGET.items()}
            assert pages(store, "plain") == [("bare", "pager", OF_JOB), ("labelled", "tickets", restored)], store

    for target in targets.values():
        target.kill()
    eventually(check_pages, PATIENCE)
    screen = Screen(stores["direct"], None, 300, INTERVAL, TARGETS, cluster="mapped")
    assert {row["Target"]: row["env"] for row in screen.rows("Down now")} == {"labelled": "staging", "bare": "prod"}

    leader = eventually(cluster.leader)
    for name in [leader, min(set("abc") - {leader})]:
        cluster.kill(name)

    def check_lost_quorum() -> None:
        assert all(told(store, job, "QuorumNoLeader") for store in stores for job in ["plain", "mapped"])
    eventually(check_lost_quorum, PATIENCE)
    for name, store in stores.items():
        started = {one["metric"]["cluster"]: float(one["value"][1])
                   for one in store.ask("query", query='ALERTS_FOR_STATE{alertname="QuorumNoLeader"}')}
        # The jobs scrape at different moments, so an evaluation can fall between them.
        assert started["mapped"] <= started["plain"] + EVALUATION, name
    check_pages()
    assert [line for log in tmp_path.glob("*/*.log") for line in re.findall(".*Evaluating rule failed.*", log.read_text())] == []
