"""The manifests in packaging/kubernetes, for `make test-deploy`. It is one test, because each step needs those before it."""

import json
import os
import re
import shutil
import subprocess

import pytest
from containers import GATEWAY, Engine, run, wait_for_targets
from control_plane import NAMESPACE, ControlPlane, Pod
from programs import ROOT, bundled, eventually

NAMES = [f"quorum-exporter-{number}" for number in range(3)]


class Installation:
    def __init__(self, stack, network, binary):
        self.engine = Engine(stack, network, binary, search=f"{NAMESPACE}.svc.cluster.local svc.cluster.local cluster.local")
        self.plane, self.pods, directory = ControlPlane(stack, network.directory), {}, network.directory
        self.manifests = shutil.copytree(ROOT / "packaging/kubernetes", directory / "packaging/kubernetes")
        for name in NAMES:
            volume = {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": f"/{name}"}}
            self.plane.create("PersistentVolume", name, spec=volume)
        commands = re.search(r"```sh\n(.*?)```", (ROOT / "docs/containers.md").read_text(), re.DOTALL)[1]
        run("sh", "-ec", commands, cwd=directory,
            env={"PATH": f"{binary.parent}:{os.environ['PATH']}", "KUBECONFIG": directory / "kubeconfig", "HOME": directory})

    def apply(self):
        self.plane.kubectl("apply", "--validate=strict", "--warnings-as-errors", "-f-", input=run("kustomize", "build", self.manifests))

    def start(self, names):
        for name in names:
            self.pods[name] = Pod(self.plane, self.engine, eventually(lambda name=name: self.plane.get("pod", name)))

        def records():
            found = self.plane.dns_records()
            assert set(found.values()) == {pod.host.address for pod in self.pods.values()}
            return found
        self.engine.publish({**eventually(records), "kubernetes.default.svc.cluster.local": GATEWAY})

    def wait_until_ready(self, targets):
        def check(pod):
            pod.probe("readiness")
            assert len(re.findall(r"^quorum-exporter-\d +voter", pod.execute("members", "list"), re.MULTILINE)) == 3
        for pod in self.pods.values():
            eventually(lambda pod=pod: check(pod))
            pod.report(is_ready=True)
            wait_for_targets(pod.host.address, targets)


@pytest.fixture(scope="module")
def site(stack, network, binary):
    return Installation(stack, network, binary)


def the_manifests_meet_the_restricted_security_standard(site):
    labels = [f"pod-security.kubernetes.io/{mode}=restricted" for mode in ["enforce", "warn"]]
    site.plane.kubectl("label", "namespace", NAMESPACE, *labels, "--warnings-as-errors")
    site.apply()


def all_pods_are_created_at_once_and_never_share_a_machine(site):
    def check(machines):
        assert sorted(pod["spec"].get("nodeName", "") for pod in site.plane.get("pods")["items"]) == machines

    def is_refused():
        assert "2 node(s) didn't match pod anti-affinity" in json.dumps(site.plane.get("pods"))
    site.plane.add_machine("m1")
    site.plane.add_machine("m2")
    eventually(lambda: check(["", "m1", "m2"]))
    eventually(is_refused)
    site.plane.add_machine("m3")
    eventually(lambda: check(["m1", "m2", "m3"]))


def the_pods_bootstrap_once_all_three_run(site):
    site.start(NAMES[:2])
    for pod in site.pods.values():
        eventually(lambda pod=pod: pod.probe("startup"))
        pod.probe("liveness")
        assert "Uid:\t65532" in run("cat", f"/proc/{pod.process.pid}/status")
        with pytest.raises(OSError, match="503"):
            pod.probe("readiness")
    site.start(NAMES[2:])
    site.wait_until_ready({"kubernetes.default.svc:443": "up"})


def a_changed_config_map_pings_without_a_restart(site):
    (site.manifests / "blackbox.yml").write_text("modules: {echo: {prober: icmp}}")
    (site.manifests / "targets.yml").write_text(json.dumps([{"targets": [GATEWAY], "labels": {"module": "echo"}}]))
    site.apply()
    assert site.plane.get("statefulset", "quorum-exporter")["metadata"]["generation"] == 1
    for pod in site.pods.values():
        pod.project_files()
    site.wait_until_ready({GATEWAY: "up"})


def only_one_pod_may_be_evicted(site):
    eventually(lambda: site.plane.evict(NAMES[0]))
    with pytest.raises(AssertionError, match="disruption budget"):
        site.plane.evict(NAMES[1])


def the_cluster_returns_when_all_pods_get_new_addresses(site):
    site.pods[NAMES[1]].execute("maintenance", "on", NAMES[1], "--for=1h", "--reason=before the restart")
    for pod in site.pods.values():
        pod.delete()
    # The pods start while DNS still has their old addresses.
    site.start(NAMES)
    site.wait_until_ready({GATEWAY: "up"})
    assert "before the restart" in site.pods[NAMES[2]].execute("maintenance", "list")


def a_pod_with_a_new_volume_rejoins_after_its_removal(site):
    lost = site.pods[NAMES[2]]
    lost.delete()
    shutil.rmtree(lost.volumes["data"])
    site.start([lost.name])
    eventually(lambda: site.pods[NAMES[0]].execute("members", "remove", lost.name))
    site.wait_until_ready({GATEWAY: "up"})


def an_update_never_stops_a_voter_that_the_quorum_needs(site):
    def stopping():
        return [pod["metadata"]["name"] for pod in site.plane.get("pods")["items"] if "deletionTimestamp" in pod["metadata"]]

    def replace(name, is_ready=True):
        def is_alone():
            assert stopping() == [name]
        eventually(is_alone)
        site.pods[name].delete()
        site.start([name])
        if is_ready:
            site.wait_until_ready({GATEWAY: "up"})
    site.pods[NAMES[1]].report(is_ready=False)
    site.plane.kubectl("rollout", "restart", "statefulset/quorum-exporter")
    first = site.plane.start_update(PATIENCE="300")
    replace(NAMES[1], is_ready=False)
    first.terminate()
    first.wait()
    assert site.plane.start_update(PATIENCE="5").wait(150) == 1 and stopping() == []
    site.wait_until_ready({GATEWAY: "up"})
    last = site.plane.start_update(PATIENCE="300")
    replace(NAMES[0])
    replace(NAMES[2])
    assert last.wait(150) == 0


def a_backup_leaves_a_pod_and_restores_a_cluster_that_lost_all_volumes(site):
    site.pods[NAMES[2]].execute("maintenance", "on", GATEWAY, "--for=1h", "--reason=before the backup")
    # A follower's copy has the change a moment after the command has returned.
    site.wait_until_ready({GATEWAY: "maintenance"})
    backup = subprocess.run([*site.pods[NAMES[2]].command, "backup", "-"], capture_output=True, check=True, timeout=300).stdout
    for pod in site.pods.values():
        pod.delete()
        shutil.rmtree(pod.volumes["data"])
    site.plane.kubectl("create", "--validate=strict", "--warnings-as-errors", "--filename", site.manifests / "recover.yaml")
    Pod(site.plane, site.engine, site.plane.get("pod", "recover"), stdin=backup)
    site.start(NAMES)
    site.wait_until_ready({GATEWAY: "maintenance"})
    assert "before the backup" in site.pods[NAMES[1]].execute("maintenance", "list")


def schemaless_definition(kind):
    plural, schema = kind.lower() + "s", {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return json.dumps({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.monitoring.coreos.com"},
        "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
                 "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})


def the_monitoring_option_selects_the_service_and_has_all_rules(site, tmp_path):
    if definitions := os.environ.get("OPERATOR_CRDS"):
        site.plane.kubectl("create", "--filename", os.path.abspath(definitions))
    else:
        site.plane.kubectl("create", "--filename=-", input="\n".join(map(schemaless_definition, ["ServiceMonitor", "PrometheusRule"])))
    (site.manifests / "kustomization.yaml").write_text(bundled("packaging/kubernetes/kustomization.yaml", {"# - mon": "- mon"}))
    eventually(site.apply, seconds=60)

    monitor = site.plane.get("servicemonitor", "quorum-exporter")["spec"]
    (service,) = site.plane.get("services", "--selector", ",".join(map("=".join, monitor["selector"]["matchLabels"].items())))["items"]
    assert {port["name"]: port["port"] for port in service["spec"]["ports"]}[monitor["endpoints"][0]["port"]] == 10310
    (tmp_path / "quorum.rules.yml").write_text(json.dumps(site.plane.get("prometheusrule", "quorum-exporter")["spec"]))
    stored, original = (run("promtool", "check", "rules", "quorum.rules.yml", cwd=path) for path in [tmp_path, ROOT / "rules"])
    assert stored == original


def test_a_cluster_from_its_installation_to_its_recovery(site, tmp_path):
    the_manifests_meet_the_restricted_security_standard(site)
    all_pods_are_created_at_once_and_never_share_a_machine(site)
    the_pods_bootstrap_once_all_three_run(site)
    a_changed_config_map_pings_without_a_restart(site)
    only_one_pod_may_be_evicted(site)
    the_cluster_returns_when_all_pods_get_new_addresses(site)
    a_pod_with_a_new_volume_rejoins_after_its_removal(site)
    an_update_never_stops_a_voter_that_the_quorum_needs(site)
    a_backup_leaves_a_pod_and_restores_a_cluster_that_lost_all_volumes(site)
    the_monitoring_option_selects_the_service_and_has_all_rules(site, tmp_path)
