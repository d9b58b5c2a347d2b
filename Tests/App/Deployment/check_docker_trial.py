"""The Compose trial of docs/docker.md."""

import json
import os
import re
from pathlib import Path

from docker_hosts import PAGE_SECONDS, blocks, id_of_whole, images_of
from programs import ROOT, eventually

GRAFANA = "http://grafana:3000/api/health"
OTHERS = {"http://prometheus:9090/-/healthy": "up", "alertmanager": "up"}
COMPOSE = "cd clone/packaging/compose; docker compose"


def wait_until_whole(host):
    """Returns the cluster's ID."""
    return eventually(lambda: id_of_whole([host.get("/api/v1/status", port) for port in (10310, 10320, 10330)]), pause=1)


def wait_for_alert(host):
    """The labels and the start of the alert about Grafana."""
    def check():
        alerts = [one for one in host.get("/api/v2/alerts", 9093) if one["labels"]["alertname"] == "QuorumServerDown"]
        assert [(one["labels"]["member"], one["labels"].get("sender")) for one in alerts] == [(GRAFANA, "cluster")]
        return alerts[0]["labels"], alerts[0]["startsAt"]
    return eventually(check, seconds=PAGE_SECONDS, pause=1)


def start_trial(start_host, clone):
    host = start_host("a", images_of("compose.yaml"))
    (_, start), (_, stop_grafana) = blocks("The Compose trial")
    host.sh(f"cp -a /share/{clone} clone; cd clone; {start}")
    host.wait_for_targets(OTHERS | {GRAFANA: "up"})
    host.sh(f"cd clone; {stop_grafana}")
    return host


def test_the_trial_alerts_is_scraped_and_replaces_a_lost_volume(start_host, clone):
    host = start_trial(start_host, "clone")
    wait_for_alert(host)
    assert [one["value"][1] for one in host.get("/api/v1/query?query=up", 9090)["data"]["result"]] == ["1"] * 3
    assert host.get("/api/v1/rules", 9090)["data"]["groups"]

    cluster = wait_until_whole(host)
    host.sh(f"{COMPOSE} rm --stop --force c; docker volume rm quorum_data-c; docker compose up --detach --no-deps c")
    (_, replace), (_, promote) = blocks("A lost volume in the trial")
    host.sh(f"cd clone; {replace}")
    eventually(lambda: host.sh(f"cd clone; {promote}"), pause=1)
    assert wait_until_whole(host) == cluster
    host.wait_for_targets(OTHERS | {GRAFANA: "down"}, 10330)


def test_the_ports_stay_on_loopback_and_grafana_is_given_every_dashboard(start_host, clone):
    services = json.loads(start_host("a").sh("cd /share/clone/packaging/compose; docker compose config --format=json"))["services"]
    assert {port["host_ip"] for service in services.values() for port in service["ports"]} == {"127.0.0.1"}
    mounted = {one["target"]: ROOT / Path(one["source"]).relative_to("/share/clone")
               for one in services["grafana"]["volumes"] if one["type"] == "bind"}
    path = re.search(r"path: (\S+)", mounted["/etc/grafana/provisioning/dashboards/quorum.yml"].read_text())[1]
    assert set(mounted[path].rglob("*.json")) == set(ROOT.glob("grafana/*.json"))
    assert "url: http://prometheus:9090" in mounted["/etc/grafana/provisioning/datasources/prometheus.yml"].read_text()


def test_a_trial_of_the_former_version_takes_the_new_files_and_keeps_its_data_and_its_alert(start_host, lan, clone):
    lan.build_image(os.environ["FORMER_BINARY"], "former", os.environ["FORMER_SOURCE"])
    host = start_trial(start_host, "former")
    cluster, alert = wait_until_whole(host), wait_for_alert(host)
    since = host.wait_for_targets(OTHERS | {GRAFANA: "down"})[GRAFANA]["since"]

    host.sh("rm -r clone/.build-package; cp -a /share/clone/. clone/")
    host.load_image()
    for node in "abc":
        host.sh(f"cd clone; {blocks('The Compose trial')[0][1].strip()} --no-deps {node}")
        assert wait_until_whole(host) == cluster
        assert host.sh(f"{COMPOSE} exec {node} quorum-exporter --version") == host.sh("docker run --rm quorum-exporter --version")
    assert host.wait_for_targets(OTHERS | {GRAFANA: "down"})[GRAFANA]["since"] == since
    assert wait_for_alert(host) == alert
