"""packaging/compose, for `make test-deploy`."""

import json
import os
import re
import shutil
from pathlib import Path

import pytest
from containers import Engine, image_setting, run, wait_for_targets
from programs import ROOT, eventually, fetch, start


@pytest.fixture(scope="module")
def services():
    return json.loads(run("docker-compose", "config", "--format=json", cwd=ROOT / "packaging/compose"))["services"]


def files(service):
    return {volume["target"]: Path(volume["source"]) for volume in service["volumes"] if volume["type"] == "bind"}


def test_mounted_files_exist_and_ports_stay_on_loopback(services):
    assert set(services) == {"a", "b", "c", "prometheus", "alertmanager", "grafana"}
    for service in services.values():
        assert all(path.exists() for path in files(service).values())
        assert {port["host_ip"] for port in service["ports"]} == {"127.0.0.1"}


def test_grafana_is_given_every_dashboard(services):
    mounted = files(services["grafana"])
    path = re.search(r"path: (\S+)", mounted["/etc/grafana/provisioning/dashboards/quorum.yml"].read_text())[1]
    assert set(mounted[path].rglob("*.json")) == set(ROOT.glob("grafana/*.json"))
    assert "url: http://prometheus:9090" in mounted["/etc/grafana/provisioning/datasources/prometheus.yml"].read_text()


def test_the_missing_grafana_raises_an_alert_in_alertmanager(services, stack, network, binary, tmp_path):
    engine = Engine(stack, network, binary)
    hosts = {name: engine.new_host(service.get("sysctls")) for name, service in services.items()}
    engine.publish({name: host.address for name, host in hosts.items()})
    for name, program in {"prometheus": "prometheus", "alertmanager": "prometheus-alertmanager"}.items():
        for target, source in files(services[name]).items():
            shutil.copy(source, tmp_path / Path(target).relative_to(f"/etc/{name}"))
        storage = "--storage.tsdb.path" if name == "prometheus" else "--storage.path"
        start(stack, tmp_path, name, *hosts[name].launcher, program, f"--config.file={name}.yml", f"{storage}={name}")
    user = image_setting("USER")
    for name in "abc":
        service = services[name]
        (tmp_path / f"data-{name}").mkdir()
        os.chown(tmp_path / f"data-{name}", *map(int, user.split(":")))
        mounts = [(tmp_path / volume["source"], volume["target"], volume.get("read_only")) for volume in service["volumes"]]
        entrypoint = engine.entrypoint(hosts[name], service["hostname"], user, service["environment"], mounts)
        start(stack, tmp_path, name, *entrypoint, *service["command"])

    grafana = "http://grafana:3000/api/health"
    wait_for_targets(hosts["a"].address, {"http://prometheus:9090/-/healthy": "up", "alertmanager": "up", grafana: "down"})

    def check():
        alerts = json.loads(fetch(f"http://{hosts['alertmanager'].address}:9093/api/v2/alerts"))
        down = [alert["labels"] for alert in alerts if alert["labels"]["alertname"] == "QuorumServerDown"]
        assert [labels.get("sender") for labels in down if labels["member"] == grafana] == ["cluster"]
    eventually(check, seconds=180)
