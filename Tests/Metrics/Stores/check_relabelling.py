"""Real nodes fail behind scrape jobs with `metric_relabel_configs`, which Prometheus does not apply to `up`."""

# Why relabelled metrics can delay a page:
# - With federation, or with an agent on each node's machine, a dead node's last samples stay visible for five minutes. The same happens if
#   the node died while Prometheus was down. If `metric_relabel_configs` change the labels of the nodes' own series, the rules mistake those
#   samples for new ones. `QuorumNoLeader` can then be five minutes late, and `QuorumNoView` can fire too. So change such labels in
#   `relabel_configs`.
#
# Dropping metrics:
# - Dropping `process_*` only empties the panels "CPU", "Memory" and "Open files".

import functools
import json
import re
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Target, watch
from outlines import outline
from programs import Cluster, Prometheus, bundled, eventually, fetch
from screen import DASHBOARD, TARGETS, Screen
from stores import INTERVAL, PATIENCE, RULES

HARMLESS: dict[str, list[dict[str, object]]] = {
    "plain": [],
    "adds-label": [{"target_label": "env", "replacement": "prod"}],
    "drops-label": [{"action": "labeldrop", "regex": "zone"}],
    "drops-runtime": [{"action": "drop", "source_labels": ["__name__"], "regex": "(go|process|promhttp)_.*"}],
}
# The rules need these labels to find a node's `up`.
HARMFUL: dict[str, list[dict[str, object]]] = {
    f"sets-{label}": [{"source_labels": [label], "target_label": label, "replacement": "my-$1"}] for label in ["cluster", "job", "instance"]
}
RUNTIME_PANELS: set[str] = {"CPU", "Memory", "Open files"}


class Job:
    """A Prometheus with the bundled rules and the short ones, whose names do not begin with "Quorum"."""

    def __init__(self, stack: ExitStack, directory: Path, cluster: Cluster, relabelling: list[dict[str, object]]) -> None:
        self.name: str = directory.name
        directory.mkdir()
        short = directory / "short.yml"
        short.write_text(re.search(r"(?s)```yaml\n(.*?)```", bundled("docs/own-alerts.md", {}))[1])
        nodes = [{"targets": [address], "labels": {"cluster": "demo", "zone": name}} for name, address in cluster.web.items()]
        job = {"job_name": "quorum", "scrape_interval": f"{INTERVAL}s", "static_configs": nodes, "metric_relabel_configs": relabelling}
        self.server: Prometheus = Prometheus(stack, directory, json.dumps({"rule_files": [RULES, str(short)], "scrape_configs": [job]}))

    def expect(self, pages: set[str]) -> None:
        """Waits until exactly these critical alerts have fired since the start, and no other one is pending."""
        def check() -> None:
            fired = 'last_over_time(ALERTS{severity="critical",alertstate="firing"}[1h])'
            for query in [fired, fired + ' or ALERTS{severity="critical"}']:
                found = self.server.ask("query", query=query)
                assert {one["metric"]["alertname"] for one in found} == pages, self.name
        eventually(check, PATIENCE, pause=2)

    def annotations(self, alert: str) -> dict[str, str]:
        alerts = json.loads(fetch(f"{self.server.url}/api/v1/alerts"))["data"]["alerts"]
        (found,) = (one["annotations"] for one in alerts if one["labels"]["alertname"] == alert)
        return found

    def screen(self, dashboard: Path) -> Screen:
        return Screen(self.server, None, 60, INTERVAL, dashboard, hurried=True)


def expect_dashboards(jobs: dict[str, Job], tiles: dict[Path, dict[str, tuple[object, str]]]) -> None:
    """Each harmless job shows these tiles, and in every panel the same as a job that does not relabel."""
    def check(name: str, dashboard: Path) -> None:
        plain, screen = jobs["plain"].screen(dashboard), jobs[name].screen(dashboard)
        assert {title: screen[title] for title in tiles[dashboard]} == tiles[dashboard], name
        for title in plain.panels.keys() - (RUNTIME_PANELS if name == "drops-runtime" else set()):
            assert outline(screen, title, ("env", "zone")) == outline(plain, title, ("zone",)), (name, title)
    for name in HARMLESS.keys() - {"plain"}:
        for dashboard in tiles:
            eventually(functools.partial(check, name, dashboard), pause=3)


def test_each_outage_pages_or_an_alert_names_the_relabelling(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    targets = {name: Target(cleanup) for name in ["db1", "web1", "web2"]}
    cluster = Cluster(cleanup, tmp_path, binary, watch(tmp_path, targets))
    cluster.wait_for(dict.fromkeys(targets, "up"))
    jobs = {name: Job(cleanup, tmp_path / name, cluster, relabelling) for name, relabelling in (HARMFUL | HARMLESS).items()}
    gone = "QuorumAllTargetsGone"
    signs = {"sets-cluster": {gone, "NoView"}, "sets-job": {gone, "NoView"}, "sets-instance": {gone}}

    def expect(short: set[str], shipped: set[str]) -> None:
        for name, job in jobs.items():
            hidden = {"QuorumNoLeader"} if name in {"sets-cluster", "sets-job"} else set()
            job.expect(short | (shipped - hidden) | signs.get(name, set()))

    expect(set(), set())
    for name in HARMFUL:
        assert "`metric_relabel_configs`" in jobs[name].annotations(gone)["description"]
        assert jobs[name].screen(DASHBOARD)["Leader"].value == "no view"
    expect_dashboards(jobs, {DASHBOARD: {"Members down": ("none", "green")}, TARGETS: {"Down": (0, "green")}})

    leader = eventually(cluster.leader)
    cluster.kill(leader)
    targets["db1"].kill()
    short, shipped = {"NodeDown", "TargetDown"}, {"QuorumNodeDown", "QuorumServerDown"}
    expect(short, shipped)
    expect_dashboards(jobs, {DASHBOARD: {"Members down": (leader, "red")}, TARGETS: {"Down": (1, "red")}})

    cluster.kill(eventually(cluster.leader))
    expect(short | {"NoLeader", "NoView"}, shipped | {"QuorumNoLeader"})
    expect_dashboards(jobs, {DASHBOARD: {"Failure tolerance": ("quorum lost", "red")}, TARGETS: {}})
    for name in HARMLESS:
        assert jobs[name].screen(DASHBOARD).green() == jobs[name].screen(TARGETS).green() == set(), name
        assert "QuorumNoLeader" in fetch(jobs[name].annotations("QuorumNoLeader")["runbook_url"]), name
    assert [line for log in tmp_path.glob("*/*.log") for line in re.findall(".*Evaluating rule failed.*", log.read_text())] == []
