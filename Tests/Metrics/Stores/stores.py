"""Real stores that get one cluster's samples in different ways. Each evaluates the rules, and names itself in the label `store`."""

import json
import re
import textwrap
from contextlib import ExitStack
from pathlib import Path

from programs import ROOT, Prometheus, eventually, fetch, free_addresses, start

RULES: str = "rules/quorum.rules.yml"
INTERVAL: int = 5
# Less than the five minutes after which an old sample vanishes by itself.
PATIENCE: int = 200


def example(word: str) -> str:
    """The one YAML block of docs/prometheus.md that has this word."""
    (block,) = (one for one in re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/prometheus.md").read_text()) if word in one)
    return block


def scrape_job(settings: dict[str, object], more: str = "") -> str:
    """An entry of `scrape_configs`, which ends with the YAML of `more`."""
    return "-\n" + textwrap.indent("".join(f"{key}: {json.dumps(value)}\n" for key, value in settings.items()) + more, "  ")


class VictoriaMetrics(Prometheus):
    """It scrapes by itself, and vmalert evaluates the rules."""

    def __init__(self, stack: ExitStack, directory: Path, configuration: str, alertmanager: str) -> None:
        address, alerting = free_addresses(2)
        self.url: str = f"http://{address}"
        (directory / "scrape.yml").write_text(configuration)
        self.process = start(stack, directory, "victoria", "victoria-metrics", f"-httpListenAddr={address}",
                             "-promscrape.config=scrape.yml")
        eventually(lambda: fetch(f"{self.url}/-/ready"))
        start(stack, directory, "vmalert", "vmalert", f"-httpListenAddr={alerting}", f"-rule={ROOT / RULES}",
              f"-datasource.url={self.url}", f"-remoteWrite.url={self.url}", f"-notifier.url=http://{alertmanager}",
              f"-external.label=store={directory.name}", "-rule.resendDelay=1m")


def start_stores(stack: ExitStack, directory: Path, nodes: list[str], alertmanager: str) -> dict[str, Prometheus]:
    """The stores by name, such as `federation`. Each runs in the subdirectory of that name."""
    def place(name: str) -> Path:
        (directory / name).mkdir()
        return directory / name

    def job(name: str, targets: list[str], labels: dict[str, str], **more: object) -> dict[str, object]:
        static = [{"targets": targets, "labels": labels}]
        return {"scrape_configs": [{"job_name": name, "scrape_interval": f"{INTERVAL}s", "static_configs": static, **more}]}

    scrape = job("quorum", nodes, {"cluster": "demo"})
    # Federation gets only the series that the manual's relabelling keeps.
    source = Prometheus(stack, place("source"), "scrape_configs:\n" + scrape_job(scrape["scrape_configs"][0], example("latency")))
    federate = job("federate", [source.url.removeprefix("http://")], {}, honor_labels=True, metrics_path="/federate",
                   params={"match[]": ['{job="quorum"}']})
    stores: dict[str, Prometheus] = {}
    for name, samples in {"direct": scrape, "remote-write": {}, "federation": federate}.items():
        alerting = {"global": {"external_labels": {"store": name}}, "rule_files": [RULES],
                    "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager]}]}]}}
        stores[name] = Prometheus(stack, place(name), json.dumps(samples | alerting), "--web.enable-remote-write-receiver")
    # Several shards deliver each scrape in parts.
    writes = [{"url": stores["remote-write"].url + "/api/v1/write", "queue_config": {"min_shards": 4}}]
    (place("agent") / "prometheus.yml").write_text(json.dumps(scrape | {"remote_write": writes}))
    start(stack, directory / "agent", "agent", "prometheus", "--agent", "--config.file=prometheus.yml", "--storage.agent.path=data",
          f"--web.listen-address={free_addresses(1)[0]}")
    stores["victoria"] = VictoriaMetrics(stack, place("victoria"), json.dumps(scrape), alertmanager)
    return stores
