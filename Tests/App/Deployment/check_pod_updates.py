"""`packaging/kubernetes/update` on a real control plane, for `make test-package`. No node runs: the test decides which pods are ready."""

# The image's tag:
# - A worker pulls each tag only once. To follow the tag `latest` instead, remove the patch with `imagePullPolicy` from
#   `kustomization.yaml`. No pod then starts while the registry is away.

import json
import shutil
import subprocess

import pytest
from containers import GATEWAY, run
from control_plane import NAMESPACE, ControlPlane
from network import ip
from programs import ROOT, eventually

NAMES = [f"quorum-exporter-{number}" for number in range(3)]


def verdict(reason: str) -> str:
    """A stand-in for `members can-stop --json`."""
    document: str = json.dumps({"can_stop": reason == "quorum_holds", "reason": reason}, indent=2, separators=(",", " : "))
    return f"echo '{document}'; exit {int(reason != 'quorum_holds')}"


class Kubelet:
    """Removes the pods that are stopping, and reports the state of the new ones."""

    def __init__(self, plane):
        self.plane, self.stopped = plane, []

    def step(self):
        """A pod is ready when a majority has the right flags. Returns the number of ready pods."""
        pods = self.plane.get("pods")["items"]
        good = [pod for pod in pods if "--wrong" not in pod["spec"]["containers"][0]["args"] and "deletionTimestamp" not in pod["metadata"]]
        for pod in pods:
            name, is_ready = pod["metadata"]["name"], pod in good and len(good) >= 2
            if "deletionTimestamp" in pod["metadata"]:
                self.stopped.append((name, len(good)))
                self.plane.kubectl("delete", "pod", name, "--force", "--wait=false")
                continue
            container = {"name": "quorum-exporter", "image": "any", "ready": is_ready, "restartCount": 0, "imageID": "any"}
            status = {"phase": "Running", "conditions": [{"type": "Ready", "status": str(is_ready)}], "containerStatuses": [container]}
            if [one["ready"] for one in pod["status"].get("containerStatuses", [])] != [is_ready]:
                self.plane.kubectl("patch", "pod", name, "--subresource=status", "--patch", json.dumps({"status": status}))
        return len(good)

    def wait_for_pods(self):
        def are_scheduled():
            self.step()
            pods = self.plane.get("pods")["items"]
            assert [bool(pod["spec"].get("nodeName")) and "deletionTimestamp" not in pod["metadata"] for pod in pods] == [True] * 3
        eventually(are_scheduled, pause=1)

    def update(self, patience=300):
        """The script's exit status, and the pods that it has stopped, each with the number of good ones beside it."""
        self.stopped = []
        with self.plane.start_update(SETTLE="0", PATIENCE=str(patience)) as script:
            def has_exited():
                self.step()
                assert script.poll() is not None
            try:
                eventually(has_exited, seconds=600, pause=1)
            finally:
                script.terminate()
        return script.returncode, self.stopped

    def change(self, field, value):
        patch = [{"op": "replace", "path": f"/spec/template/spec/containers/0/{field}", "value": value}]
        self.plane.kubectl("patch", "statefulset", "quorum-exporter", "--type=json", "--patch", json.dumps(patch))


@pytest.fixture(scope="module")
def kubelet(stack, network):
    ip(f"address add {GATEWAY}/32 dev lo")
    plane = ControlPlane(stack, network.directory)
    plane.kubectl("create", "namespace", NAMESPACE)
    for name in NAMES:
        plane.add_machine(name)
        plane.serve_exec(name, verdict("quorum_holds"))
        volume = {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": f"/{name}"}}
        plane.create("PersistentVolume", name, spec=volume)
    manifests = shutil.copytree(ROOT / "packaging/kubernetes", network.directory / "manifests")
    shutil.copy(manifests / "blackbox.example.yml", manifests / "blackbox.yml")
    plane.kubectl("apply", "-f-", input=run("kustomize", "build", manifests).replace("- serve\n", "- --wrong\n"))
    kubelet = Kubelet(plane)
    kubelet.wait_for_pods()
    kubelet.step()
    return kubelet


def unready_pods_are_not_called_fine(kubelet):
    status, _ = kubelet.update(patience=1)
    assert status == 1


def pods_that_are_all_unready_are_replaced_together(kubelet):
    kubelet.wait_for_pods()
    kubelet.change("args", ["serve"])
    status, stopped = kubelet.update()
    assert status == 0 and sorted(name for name, _ in stopped) == NAMES


def the_tag_latest_without_its_pull_policy_gets_a_warning(kubelet, capfd):
    assert "imagePullPolicy" not in capfd.readouterr().err
    kubelet.change("image", "registry.example/quorum-exporter:latest")
    assert kubelet.update() == (0, [(name, 2) for name in NAMES])
    assert "latest needs the imagePullPolicy Always" in capfd.readouterr().err


def a_ready_pod_stays_without_permission(kubelet: Kubelet) -> None:
    kubelet.change("args", ["serve", "--log.level=debug"])
    # The last one is kubectl's own failure.
    for script in [verdict("needed"), verdict("no_response"), verdict("no_quorum"), "exit 2", "exit 1"]:
        kubelet.plane.serve_exec(NAMES[0], script)
        assert kubelet.update(patience=3) == (1, []), script


def a_lost_quorum_too_few_voters_and_a_pod_that_is_no_member_hold_up_nothing(kubelet: Kubelet) -> None:
    for name, script in zip(NAMES, [verdict("no_quorum"), verdict("too_few_voters"), verdict("no_such_member")], strict=True):
        kubelet.plane.serve_exec(name, script)
    assert kubelet.update() == (0, [(name, 2) for name in NAMES])


def a_user_who_may_not_exec_relies_on_the_budget(kubelet):
    kubelet.change("args", ["serve", "--log.level=warn"])
    (kubelet.plane.directory / "exec-is-forbidden").touch()
    for name in NAMES:
        kubelet.plane.serve_exec(name, "exit 1")
    assert kubelet.update(patience=30) == (0, [(name, 2) for name in NAMES])


def test_updates_with_wrong_flags_and_each_verdict_of_a_node(kubelet, capfd):
    unready_pods_are_not_called_fine(kubelet)
    pods_that_are_all_unready_are_replaced_together(kubelet)
    the_tag_latest_without_its_pull_policy_gets_a_warning(kubelet, capfd)
    a_ready_pod_stays_without_permission(kubelet)
    a_lost_quorum_too_few_voters_and_a_pod_that_is_no_member_hold_up_nothing(kubelet)
    a_user_who_may_not_exec_relies_on_the_budget(kubelet)


def test_a_new_clone_cannot_replace_the_modules_of_a_running_cluster():
    result = subprocess.run(["kustomize", "build", ROOT / "packaging/kubernetes"], capture_output=True, text=True)
    assert (result.returncode, result.stdout) == (1, "") and "blackbox.yml: no such file" in result.stderr
