"""A real Kubernetes from the script `cluster`, and a user's installation in it."""

import json
import os
import re
import shutil
import signal
import subprocess
import textwrap
from contextlib import contextmanager
from pathlib import Path

from programs import ROOT, eventually

CLUSTER = Path(__file__).with_name("cluster")
# The page's commands, and everything else, go to this namespace.
KUBECTL = "kubectl --namespace quorum"
TAG = re.search(r"newTag: (.*)", (ROOT / "packaging/kubernetes/kustomization.yaml").read_text())[1]
# These addresses respond to pings. The last one has no route.
FIRST, SECOND, THIRD, DEAD = "10.200.0.1", "10.200.0.2", "10.200.0.3", "10.201.0.1"


def blocks(heading):
    """The code blocks between a heading of the page and the next heading."""
    parts = re.split(r"(?ms)(^```.*?^```$|^#+ [^\n]*)", (ROOT / "docs/kubernetes.md").read_text())
    start = [part.lstrip("#") for part in parts].index(f" {heading}")
    found = []
    for part in parts[start + 1:]:
        if part.startswith("#"):
            break
        if part.startswith("```"):
            found.append(part.split("\n", 1)[1].removesuffix("```"))
        else:
            found += map(textwrap.dedent, re.findall(r"(?m)(?:^    .*\n)+", part))
    return found


SURVIVOR, BACKUP = blocks("Recovering from a surviving pod")[0], blocks("Recovering from a backup")[0]


def pod(number):
    return f"quorum-exporter-{number}"


class Kubernetes:
    def __init__(self, stack, directory):
        self.directory, self.state, self.workers = directory, directory / "state", set()
        self.environment = os.environ | {"KUBE_STATE": str(self.state)}
        stack.callback(subprocess.run, [CLUSTER, "down"], env=self.environment, check=True)
        subprocess.run([CLUSTER, "up"], env=self.environment, check=True, timeout=900)

    def start(self, script, directory=None, **options):
        """Runs a shell script on the control plane's machine."""
        return subprocess.Popen([CLUSTER, "run", "bash", "-eo", "pipefail", "-c", script], cwd=directory or self.directory, text=True,
                                env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True, **options)

    def run(self, script, directory=None, status=0, answer=""):
        with self.start(script, directory, stdin=subprocess.PIPE) as process:
            try:
                output, _ = process.communicate(answer, timeout=1200)
            except BaseException:
                os.killpg(process.pid, signal.SIGKILL)
                raise
        if "packaging/kubernetes" in script:
            print(f"$ {script.strip()}\n{output}")
        assert process.returncode == status, f"{script}\n{output}"
        return output

    def get(self, what):
        return json.loads(self.run(f"{KUBECTL} get {what} --output json"))

    def push(self, tag, program):
        subprocess.run([ROOT / "packaging/container", program, self.directory / "image"], check=True)
        self.run(f"cluster push quorum-exporter:{tag} image")

    def boot(self, *workers):
        for worker in workers:
            self.run(f"cluster boot {worker[1:]}")
        self.workers |= set(workers)
        for worker in workers:
            eventually(lambda worker=worker: self.run(f"kubectl wait --for condition=Ready node/{worker} --timeout 1s"), 300, pause=1)

    def cut(self, *workers):
        for worker in workers:
            self.run(f"cluster cut {worker[1:]}")
        self.workers -= set(workers)

    def have_workers(self, count):
        """Without any pods, because those of a dead worker would stay."""
        wanted = {f"w{number + 1}" for number in range(count)}
        for worker in self.workers - wanted:
            self.cut(worker)
            self.run(f"kubectl delete node {worker}")
        self.boot(*wanted - self.workers)


class Installation:
    """A clone with the manifests, in which the user runs the page's commands."""

    def __init__(self, kubernetes, directory, program):
        self.kubernetes, self.directory, self.get = kubernetes, directory, kubernetes.get
        self.manifests = shutil.copytree(ROOT / "packaging/kubernetes", directory / "packaging/kubernetes")
        shutil.copy(self.manifests / "blackbox.example.yml", self.manifests / "blackbox.yml")
        (directory / "bin").mkdir()
        (directory / "bin/quorum-exporter").symlink_to(program)
        if bash := os.environ.get("SCRIPT_BASH"):
            (directory / "bin/bash").symlink_to(bash)

    def run(self, script, **options):
        return self.kubernetes.run(f'PATH="$PWD/bin:$PATH"\n{script}', self.directory, **options)

    def follow(self, heading, index=0, **options):
        return self.run(blocks(heading)[index], **options)

    def install(self):
        self.follow("Kubernetes", 2)

    def apply(self):
        return self.follow("Changing targets and modules")

    def edit(self, name, old, new):
        text = (self.manifests / name).read_text()
        assert old in text
        (self.manifests / name).write_text(text.replace(old, new))

    def list_targets(self, *addresses):
        (self.manifests / "targets.yml").write_text(json.dumps([{"targets": addresses, "labels": {"module": "icmp"}}]))

    def execute(self, number, command):
        return self.run(f"{KUBECTL} exec {pod(number)} -- quorum-exporter {command}")

    def pods(self):
        return {one["metadata"]["name"]: one for one in self.get("pods")["items"]}

    def worker(self, number):
        return self.get(f"pod {pod(number)}")["spec"]["nodeName"]

    def volume(self, number):
        """Its path on the control plane's machine."""
        return self.kubernetes.state / "volumes" / self.get(f"pvc data-{pod(number)}")["spec"]["volumeName"]

    def identities(self, kind):
        """The IDs of all objects of a kind, which change when one is created again."""
        return {one["metadata"]["name"]: one["metadata"]["uid"] for one in self.get(kind)["items"]}

    def fetch(self, number, path):
        address = self.get(f"pod {pod(number)}")["status"].get("podIP")
        assert address
        return self.run(f"curl --silent --show-error --fail --max-time 30 http://{address}:10310{path}")

    def status(self, number):
        return json.loads(self.fetch(number, "/api/v1/status"))

    def metrics(self, name, asked=0):
        """The leader's series of a metric, without their values."""
        leader = self.status(asked).get("leader", {}).get("member")
        assert leader
        text = self.fetch(leader[-1], "/metrics")
        assert "\nquorum_view_term " in text
        return re.findall(rf"(?m)^{name}(?:{{.*}})?(?= )", text)

    def check_whole(self, targets, replicas=3):
        """All pods are ready voters of one cluster, which has these targets in these states. Returns the cluster's identity."""
        pods = self.pods()
        assert sorted(pods) == list(map(pod, range(replicas))) and all("deletionTimestamp" not in one["metadata"] for one in pods.values())
        identities = set()
        for number in range(replicas):
            assert {"type": "Ready", "status": "True"} in [
                {key: condition[key] for key in ["type", "status"]} for condition in pods[pod(number)]["status"].get("conditions", [])]
            status = self.status(number)
            assert "leader" in status and [member["role"] for member in status["members"]] == ["voter"] * replicas, status
            identities.add(status["cluster"]["id"])
        assert len(identities) == 1
        view = json.loads(self.fetch(0, "/api/v1/targets"))
        assert not view["stale"] and {target["name"]: target["state"] for target in view["targets"]} == targets, view
        return identities.pop()

    def wait_until_whole(self, targets, replicas=3):
        def check():
            identity = self.check_whole(targets, replicas)
            # Two followers may find each other's names late, and until then no member can be removed.
            assert all(peer["link_up"] for number in range(replicas) for peer in self.status(number)["peers"])
            return identity
        return eventually(check, seconds=400, pause=2)

    def wait_without_leader(self, number):
        def check():
            assert "leader" not in self.status(number)
        eventually(check, seconds=300, pause=1)

    def damage(self, *numbers):
        """Overwrites the stores of these pods, and has the pods created again."""
        for number in numbers:
            # A new file, because the running node would write to the old one.
            self.run(f"cd {self.volume(number)}; head -c 65536 /dev/urandom >new; chown 65532 new; mv new quorum.sqlite")
        self.run(f"{KUBECTL} delete pod {' '.join(map(pod, numbers))}")

    def remove_disk(self, number):
        """The claim stays bound to a path that does not exist."""
        self.run(f"umount --lazy {self.volume(number)}; rmdir {self.volume(number)}; {KUBECTL} delete pod {pod(number)}")

    @contextmanager
    def paused(self, script, line, answer=""):
        """Yields a script's process once it has printed this line, and then kills what is left of it."""
        with self.kubernetes.start(f'PATH="$PWD/bin:$PATH"\n{script}', self.directory, stdin=subprocess.PIPE) as process:
            try:
                process.stdin.write(answer)
                process.stdin.flush()
                for printed in process.stdout:
                    print(printed, end="")
                    if re.search(line, printed):
                        break
                else:
                    raise AssertionError(f"no line has {line}")
                yield process
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)

    def interrupt(self, script, line, keep_lock=False):
        """Kills `recover` and all its processes once it has printed this line. Without its lock, the next run need not wait."""
        with self.paused(script, line, "y\n"):
            pass
        if not keep_lock:
            self.run(f"{KUBECTL} annotate statefulset quorum-exporter quorum-exporter-recovery-lock-")

    @contextmanager
    def wrapped_kubectl(self, lines):
        """The user's kubectl first runs these lines, in which `kubectl` is the real one."""
        wrapper = self.directory / "bin/kubectl"
        wrapper.write_text(f'#!/bin/bash\nPATH=${{PATH#*:}}\n{lines}\nexec kubectl "$@"\n')
        wrapper.chmod(0o755)
        yield
        wrapper.unlink()

    def describe(self):
        return self.run(f"{KUBECTL} get pods,pvc,nodes,events --output wide; {KUBECTL} logs --prefix --tail 25 --ignore-errors "
                        "--request-timeout 20s --selector app.kubernetes.io/name=quorum-exporter || true")


def install(site):
    site.list_targets(FIRST)
    site.install()
    # From here on, Kubernetes refuses any pod that the standard does not allow, also those of the script `recover`.
    site.run("kubectl label namespace quorum --warnings-as-errors pod-security.kubernetes.io/{enforce,warn}=restricted")
    return site.wait_until_whole({FIRST: "up"})


def put_into_maintenance(site, target):
    site.execute(0, f"maintenance on {target} --for 1h --reason kept")


def give_up(refusal, *numbers):
    """The command with which `recover` has stopped. It must have stopped for exactly these pods."""
    assert re.findall(r"The store of (\S+) may be intact", refusal) == list(map(pod, numbers)), refusal
    (command,) = re.findall(r"(?m)^    (.*--give-up .*)", refusal)
    return command


def containers(site):
    """Changes with any restart."""
    return {name: [container.get("containerID") for container in one["status"].get("containerStatuses", [])]
            for name, one in site.pods().items()}
