"""Jobs in the shapes that the Prometheus Operator generates, imported from a real Prometheus and a real vmagent."""

# Where an imported target's labels differ from those of `probe_success`:
# - The nodes ignore `keep` and `drop` rules in `metric_relabel_configs`. They warn about `hashmod`, and about rules that only vmagent
#   supports.
# - With a ServiceMonitor, service discovery finds blackbox_exporter and not the targets. In such a job, the labels `pod`, `container`,
#   `node` and `instance` describe the exporter, so they are left out unless a relabelling rule sets them.
# - While a node cannot read `/api/v1/status/config`, it warns and keeps the last labels. With a server that lacks that route, such as
#   Thanos, `metric_relabel_configs` are not applied.

import json
import re
import shutil
import subprocess

import pytest
from abilities import need
from programs import ROOT, Prometheus, eventually, fetch, free_addresses, start
from test_prometheus_source import source

QUERY = re.search("```promql(.*?)```", (ROOT / "docs/from-blackbox-exporter.md").read_text(), re.DOTALL)[1]
OURS = "modules: {page: {prober: http}, port: {prober: tcp}}"
# Every page is down for this blackbox_exporter, and every port is up.
THEIRS = "modules: {page: {prober: http, http: {valid_status_codes: [418]}}, port: {prober: tcp}}"


def rule(target, source=None, **more):
    return {"target_label": target, **({"source_labels": [source]} if source else {}), **more}


def jobs(site, exporters):
    probe = {"metrics_path": "/probe", "scrape_interval": "2s", "scrape_timeout": "2s"}
    to_exporter = [rule("__param_target", "__address__"), rule("instance", "__param_target"), rule("__address__", replacement=exporters[0])]
    pods = [{"targets": [address], "labels": {"namespace": "monitoring", "service": "blackbox", "pod": f"pod-{n}", "container": "main"}}
            for n, address in enumerate(exporters)]
    return [
        {"job_name": "probe/shop/front", **probe, "params": {"module": ["page"]},
         "static_configs": [{"targets": [f"{site}/front"], "labels": {"namespace": "shop", "tier": "Gold", "noise": "1", "gone": "1"}}],
         "relabel_configs": [rule("__tmp_prometheus_job_name", "job"), *to_exporter],
         "metric_relabel_configs": [
             {"action": "labeldrop", "regex": "noi.*"}, rule("gone", replacement=""), rule("tier", "tier", action="lowercase"),
             rule("never", "__name__", regex="probe_duration_seconds"), rule("never", "tier", regex="", replacement="x"),
             rule("owner", "absent", regex="", replacement="nobody"), {"action": "drop", "source_labels": ["__name__"], "regex": "go_.*"},
             rule("short", source_labels=["namespace", "tier"], separator="", regex="(.*)old", replacement="${1}!")]},
        {"job_name": "serviceMonitor/monitoring/pay/0", **probe, "params": {"module": ["page"], "target": [f"{site}/pay"]},
         "static_configs": pods, "relabel_configs": [rule("job", "service")],
         "metric_relabel_configs": [rule("instance", "instance", replacement=f"{site}/pay"), rule("target", "target", replacement="pay"),
                                    rule("team", replacement="pay")]},
        {"job_name": "bare", **probe, "params": {"module": ["page"], "target": [f"{site}/bare"]}, "static_configs": pods,
         "metric_relabel_configs": [{"action": "labelkeep", "regex": "__name__|job|instance|pod"}]},
        {"job_name": "both", **probe, "relabel_configs": [rule("__param_module", "module"), to_exporter[0], to_exporter[2]],
         "static_configs": [{"targets": [target], "labels": {"instance": "both", "module": module}}
                            for module, target in [("page", f"{site}/both"), ("port", site.removeprefix("http://"))]]},
    ]


def labels(site):
    return {
        f"{site}/front#page": {"job": "probe/shop/front", "instance": f"{site}/front", "namespace": "shop", "tier": "gold",
                               "owner": "nobody", "short": "shopg!"},
        f"{site}/pay#page": {"job": "blackbox", "instance": f"{site}/pay", "namespace": "monitoring", "service": "blackbox",
                             "target": "pay", "team": "pay"},
        f"{site}/bare#page": {"job": "bare"},
        f"{site}/both#page": {"job": "both", "instance": "both", "module": "page"},
        f"{site.removeprefix('http://')}#port": {"job": "both", "instance": "both", "module": "port"},
    }


@pytest.fixture
def site(cleanup):
    return source(cleanup, []).url


@pytest.fixture
def exporters(cleanup, tmp_path):
    (tmp_path / "theirs.yml").write_text(THEIRS)
    (tmp_path / "ours.yml").write_text(OURS)
    addresses = free_addresses(2)
    for address in addresses:
        start(cleanup, tmp_path, "blackbox", "prometheus-blackbox-exporter", "--config.file=theirs.yml", f"--web.listen-address={address}")
        eventually(lambda address=address: fetch(f"http://{address}/-/healthy"), pause=0.05)
    return addresses


def import_from(url, site, start_cluster):
    cluster = start_cluster("--probe.config-file=ours.yml", f"--watch.prometheus={url}", "--watch.prometheus-interval=1s",
                            "--watch.prometheus-job=[^q].*", names="a")
    targets = cluster.wait_for(dict.fromkeys(labels(site), "up"))
    assert {name: target["labels"] for name, target in targets.items()} == labels(site)
    assert " in job " not in cluster.log()
    return cluster


def test_labels_are_those_of_probe_success_and_the_guide_finds_each_disagreement(cleanup, tmp_path, site, exporters, start_cluster):
    own = {"job_name": "quorum", "scrape_interval": "1s", "file_sd_configs": [{"files": ["nodes.json"], "refresh_interval": "1s"}]}
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"scrape_configs": [*jobs(site, exporters), own]}))
    (tmp_path / "nodes.json").write_text(json.dumps([{"targets": [import_from(prometheus.url, site, start_cluster).web["a"]]}]))

    def check():
        found = [series["metric"] for series in prometheus.ask("query", query=QUERY)]
        assert {one["job"] for one in found} == {"probe/shop/front", "blackbox", "bare", "both"}
        assert not any(one.get("module") == "port" for one in found)
        [front] = prometheus.ask("query", query='probe_success{namespace="shop"}')
        assert front["metric"] == {"__name__": "probe_success", **labels(site)[f"{site}/front#page"]}
    eventually(check)


@pytest.fixture(scope="session")
def vmagent(tmp_path_factory):
    """Unpacked, because Debian's package would start a database."""
    directory = tmp_path_factory.mktemp("vmagent")
    download = ["apt-get", "-qq", "download", "victoria-metrics"]
    is_there = bool(shutil.which("apt-get")) and subprocess.run(download, cwd=directory).returncode == 0
    need(is_there, "apt cannot download victoria-metrics", is_privilege=False)
    subprocess.run(["dpkg", "--extract", next(directory.glob("*.deb")), directory], check=True)
    return directory / "usr/bin/vmagent"


def test_vmagent_gives_the_same_labels_without_a_warning(cleanup, tmp_path, site, exporters, start_cluster, vmagent):
    (tmp_path / "vmagent.yml").write_text(json.dumps({"scrape_configs": jobs(site, exporters)}))
    [address] = free_addresses(1)
    start(cleanup, tmp_path, "vmagent", vmagent, "-promscrape.config=vmagent.yml", f"-httpListenAddr={address}", f"-remoteWrite.url={site}")
    import_from(f"http://{address}", site, start_cluster)
