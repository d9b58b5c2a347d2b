"""The guide's steps for kube-prometheus-stack, with real nodes, Prometheus and Alertmanager, and with their default times.

Neither the chart nor the Operator runs. Their part follows the templates of chart 88.5 and the generators of Operator 0.93.
"""

# Routing with an AlertmanagerConfig:
# - An `AlertmanagerConfig` matches only alerts whose label `namespace` is its own namespace, and quorum-exporter's alerts have no such
#   label. To use one anyway, set `alertmanager.alertmanagerSpec.alertmanagerConfigMatcherStrategy.type` to `None`. Every
#   `AlertmanagerConfig` then gets the alerts of all namespaces.

import json
import re
import shutil
import subprocess
import textwrap
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Target, Webhook
from programs import ROOT, Prometheus, bundled, eventually, fetch, free_addresses, start

RELEASE = "kube-prometheus-stack"
MONITORING = "packaging/kubernetes/monitoring"
SEVERITIES = {"db": "critical", "cache": "warning", "printer": "info"}
CHART_ROUTE = {"receiver": "null", "group_by": ["namespace"], "group_wait": "30s", "group_interval": "5m", "repeat_interval": "12h"}


def parsed(document):
    command = ["kubectl", "patch", "--local", "--filename=-", "--type=merge", "--patch={}", "--output=json"]
    return json.loads(subprocess.run(command, input=document, capture_output=True, text=True, check=True).stdout)


def objects(directory, changes):
    """What kustomize makes of the recipe, by kind."""
    shutil.copytree(ROOT / MONITORING, directory)
    (directory / "kustomization.yaml").write_text(bundled(f"{MONITORING}/kustomization.yaml", changes))
    rule = subprocess.check_output([directory / "generate-rule", ROOT / "rules/quorum.rules.yml"])
    (directory / "prometheus-rule.yaml").write_bytes(rule)
    documents = subprocess.check_output(["kustomize", "build", directory], text=True).split("\n---\n")
    return {one["kind"]: one for one in map(parsed, documents)}


def job(monitor, cluster):
    """The Operator adds these labels before the monitor's own relabelings."""
    (endpoint,) = monitor["spec"]["endpoints"]
    shared = {"namespace": "quorum", "endpoint": "web"} | dict.fromkeys(["service", "job", "container"], "quorum-exporter")
    return {
        "job_name": "serviceMonitor/quorum/quorum-exporter/0", "scrape_interval": endpoint["interval"],
        "static_configs": [{"targets": [address], "labels": shared | {"pod": name, "__meta_kubernetes_pod_name": name}}
                           for name, address in cluster.web.items()],
        "relabel_configs": [{re.sub("[A-Z]", r"_\g<0>", key).lower(): value for key, value in step.items()}
                            for step in endpoint["relabelings"]]}


def routes(webhook, confined, unconfined):
    """The guide's values over the chart's. The Operator puts each AlertmanagerConfig first, by default with a matcher for its namespace."""
    guide = bundled("docs/kubernetes.md", {"https://hooks.example/pager": webhook.url})
    values = re.search(r"```yaml\n(alertmanager:.*?)```", guide, re.DOTALL)[1]
    own = parsed(f"apiVersion: v1\nkind: Values\nspec:\n{textwrap.indent(values, '  ')}")["spec"]["alertmanager"]["config"]
    first = [own["route"]["routes"][-1] | {"receiver": name, "continue": True} for name in ["confined", "unconfined"]]
    first[0]["matchers"] = [*first[0]["matchers"], 'namespace="quorum"']
    hooks = [{"name": name, "webhook_configs": [{"url": one.url}]} for name, one in [("confined", confined), ("unconfined", unconfined)]]
    return {"route": CHART_ROUTE | {"routes": first + own["route"]["routes"]}, "receivers": own["receivers"] + hooks,
            "inhibit_rules": own["inhibit_rules"]}


def test_the_label_selects_both_objects_and_changes_no_rule_and_no_series(tmp_path):
    former, selected = objects(tmp_path / "former", {}), objects(tmp_path / "selected", {"# release:": "release:"})
    assert {kind: one["metadata"]["labels"].get("release") for kind, one in selected.items()} == {
        "ServiceMonitor": RELEASE, "PrometheusRule": RELEASE}
    for kind, one in selected.items():
        assert (one["metadata"]["name"], one["spec"]) == (former[kind]["metadata"]["name"], former[kind]["spec"])


def test_the_charts_own_alerts_are_routed_and_muted_as_by_its_defaults(cleanup: ExitStack, tmp_path: Path) -> None:
    webhook, (address,) = Webhook(cleanup), free_addresses(1)
    configuration = routes(webhook, webhook, webhook)
    # The user has a default receiver.
    configuration["route"]["receiver"] = "quorum"
    (tmp_path / "routes.yml").write_text(json.dumps(configuration))
    start(cleanup, tmp_path, "alertmanager", "prometheus-alertmanager", "--config.file=routes.yml", "--storage.path=alerts",
          f"--web.listen-address={address}", "--cluster.listen-address=")
    # The chart fires InfoInhibitor for each namespace that has only info alerts, also for the empty one.
    notifies = {
        ("Watchdog", "none", ""): False,
        ("Disk", "critical", "shop"): True, ("Disk", "warning", "shop"): False,
        ("Quota", "warning", "shop"): True, ("Quota", "info", "shop"): False, ("Throttled", "info", "shop"): True,
        ("InfoInhibitor", "none", "blog"): False, ("Throttled", "info", "blog"): False,
        ("InfoInhibitor", "none", ""): False, ("Throttled", "info", ""): False, ("QuorumServerDown", "info", ""): True,
    }
    names, url = ["alertname", "severity", "namespace"], f"http://{address}/api/v2/alerts"
    posted = json.dumps([{"labels": dict(zip(names, alert, strict=True))} for alert in notifies]).encode()
    eventually(lambda: fetch(url, posted, {"Content-Type": "application/json"}))

    def check() -> None:
        assert notifies == {
            tuple(alert["labels"].get(name, "") for name in names):
                alert["status"]["state"] == "active" and {"name": "quorum"} in alert["receivers"]
            for alert in json.loads(fetch(url))}

    eventually(check, 30)


def test_a_dead_target_a_dead_node_and_a_lost_quorum_reach_the_receiver(cleanup, tmp_path, start_cluster):
    recipe, database = objects(tmp_path / "recipe", {"# release:": "release:"}), Target(cleanup)
    (tmp_path / "targets.json").write_text(json.dumps([
        {"targets": [database.address], "labels": {"member": name, "severity": severity}} for name, severity in SEVERITIES.items()]))
    cluster = start_cluster("--watch.file=tcp=targets.json", "--cluster.name=production")
    webhook, confined, unconfined, (address,) = Webhook(cleanup), Webhook(cleanup), Webhook(cleanup), free_addresses(1)
    (tmp_path / "routes.yml").write_text(json.dumps(routes(webhook, confined, unconfined)))
    start(cleanup, tmp_path, "alertmanager", "prometheus-alertmanager", "--config.file=routes.yml", "--storage.path=alerts",
          f"--web.listen-address={address}", "--cluster.listen-address=")
    (tmp_path / "selected.yml").write_text(json.dumps(recipe["PrometheusRule"]["spec"]))
    Prometheus(cleanup, tmp_path, json.dumps({
        "global": {"evaluation_interval": "30s", "external_labels": {"prometheus": f"monitoring/{RELEASE}-prometheus"}},
        "rule_files": ["selected.yml"], "scrape_configs": [job(recipe["ServiceMonitor"], cluster)],
        "alerting": {"alertmanagers": [{"static_configs": [{"targets": [address]}]}]}}))
    cluster.wait_for(dict.fromkeys(SEVERITIES, "up"))

    database.kill()
    cluster.kill("c")
    for one in (webhook, unconfined):
        for name in SEVERITIES:
            one.wait_for("firing", "QuorumServerDown", name, seconds=300)
        one.wait_for("firing", "QuorumNodeDown", "c", seconds=300)
    cluster.kill("b")
    for one in (webhook, unconfined):
        one.wait_for("firing", "QuorumNoLeader", seconds=300)
    assert confined.notifications == [] and webhook.about("QuorumWatchdog") == []
