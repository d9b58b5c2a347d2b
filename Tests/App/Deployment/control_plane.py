"""A real Kubernetes control plane, and a stand-in for the kubelet."""

import base64
import json
import os
import re
import secrets
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

from containers import GATEWAY, run
from programs import ROOT, eventually, fetch, start

NAMESPACE: str = "quorum"
# `kubectl exec` needs a real kubelet. This kubectl runs the file `containers/POD` instead.
KUBECTL: str = """#!/bin/sh
[ "$3" != auth ] || [ ! -e exec-is-forbidden ] || {{ echo no; exit 1; }}
[ "$3" = exec ] || exec {real} "$@"
[ "$1 $2 $5 $6" = "--namespace quorum -- quorum-exporter" ] && [ -e "containers/$4" ] || exit 1
pod=$4; shift 6; exec sh "containers/$pod" "$@"
"""


class ControlPlane:
    def __init__(self, stack, directory):
        self.directory, token = directory, secrets.token_hex()
        (directory / "tokens").write_text(f"{token},admin,1,system:masters\n")
        run("openssl", "genrsa", "-out", directory / "accounts.key")
        server = {"server": "https://127.0.0.1", "tls-server-name": "kubernetes", "certificate-authority": "api/apiserver.crt"}
        (directory / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "admin", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin", "namespace": NAMESPACE}}]}))
        for name in ["containers", "stand-ins"]:
            (directory / name).mkdir()
        (directory / "stand-ins/kubectl").write_text(KUBECTL.format(real=shlex.quote(shutil.which("kubectl"))))
        (directory / "stand-ins/kubectl").chmod(0o755)
        start(stack, directory, "etcd", "etcd")
        start(stack, directory, "apiserver", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=api",
              "--secure-port=443", f"--advertise-address={GATEWAY}", "--token-auth-file=tokens", "--service-cluster-ip-range=10.96.0.0/24",
              "--service-account-issuer=test", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
              "--disable-admission-plugins=TaintNodesByCondition")
        eventually(lambda: self.kubectl("get", "--raw=/livez"), pause=2)
        flags = ["--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0"]
        start(stack, directory, "scheduler", "kube-scheduler", *flags)
        start(stack, directory, "controllers", "kube-controller-manager", *flags,
              "--controllers=statefulset,endpointslice,disruption,serviceaccount,persistentvolume-binder")

    def kubectl(self, *words, **options):
        return run("kubectl", "--kubeconfig=kubeconfig", "--cache-dir=cache", *words, cwd=self.directory, **options)

    def get(self, *words):
        return json.loads(self.kubectl("get", "--output=json", *words))

    def create(self, kind, name, labels=None, **fields):
        manifest = {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "labels": labels}, **fields}
        self.kubectl("create", "--filename=-", input=json.dumps(manifest))

    def add_machine(self, name):
        self.create("Node", name, {"kubernetes.io/hostname": name}, status={"capacity": {"cpu": "4", "memory": "8Gi", "pods": "10"}})

    def evict(self, pod):
        eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
        self.kubectl("create", f"--raw=/api/v1/namespaces/{NAMESPACE}/pods/{pod}/eviction", "--filename=-", input=eviction)

    def serve_exec(self, pod: str, script: str) -> None:
        """`kubectl exec` passes the program's arguments to this shell script."""
        (self.directory / "containers" / pod).write_text(script)

    def start_update(self, **settings: str) -> subprocess.Popen[bytes]:
        path: str = f"{self.directory}/stand-ins:{os.environ['PATH']}"
        environment: dict[str, str] = os.environ | {"KUBECONFIG": "kubeconfig", "HOME": str(self.directory), "PATH": path} | settings
        return subprocess.Popen([ROOT / "packaging/kubernetes/update"], cwd=self.directory, env=environment)

    def dns_records(self):
        """As cluster DNS derives them: only an endpoint that counts as ready has a name."""
        return {
            f"{endpoint['hostname']}.{part['metadata']['labels']['kubernetes.io/service-name']}.{NAMESPACE}.svc.cluster.local":
                endpoint["addresses"][0]
            for part in self.get("endpointslices")["items"] for endpoint in part["endpoints"] or [] if endpoint["conditions"]["ready"]}


class Pod:
    """Runs a pod as the API server describes it. With `stdin`, it runs to its end."""

    def __init__(self, plane, engine, manifest, stdin=None):
        self.plane, self.name, self.spec = plane, manifest["metadata"]["name"], manifest["spec"]
        (self.container,), security = self.spec["containers"], self.spec["securityContext"]
        self.host = engine.new_host({one["name"]: one["value"] for one in security.get("sysctls", [])})
        self.group, self.volumes, self.environment = security["fsGroup"], {}, {}
        for variable in self.container.get("env", []):
            field = variable.get("valueFrom", {}).get("fieldRef", {}).get("fieldPath", "").removeprefix("metadata.")
            self.environment[variable["name"]] = manifest["metadata"][field] if field else self.expand(variable["value"])
        for volume in self.spec["volumes"]:
            claim = volume.get("persistentVolumeClaim", {}).get("claimName")
            path = self.volumes[volume["name"]] = plane.directory / (claim or f"{manifest['metadata']['uid']}-{volume['name']}")
            path.mkdir(exist_ok=True)
            self.own(path, 0o2775)
            if claim:
                (path / "lost+found").mkdir(mode=0o700, exist_ok=True)
        self.project_files()
        mounts = [(self.volumes[one["name"]], one["mountPath"], one.get("readOnly")) for one in self.container["volumeMounts"]]
        user = f"{security['runAsUser']}:{security['runAsGroup']}"
        self.command = engine.entrypoint(self.host, self.name, user, self.environment, mounts)
        if stdin:
            subprocess.run([*self.command, *self.container["args"]], input=stdin, check=True, timeout=300)
            return
        self.process = start(engine.stack, plane.directory, self.name, *self.command, *map(self.expand, self.container["args"]))
        plane.serve_exec(self.name, f'exec {shlex.join(map(str, self.command))} "$@"')
        self.report(is_ready=False)

    def expand(self, text):
        return re.sub(r"\$\((\w+)\)", lambda match: self.environment[match[1]], text)

    def own(self, path, mode):
        os.chown(path, 0, self.group)
        path.chmod(mode)

    def project_files(self):
        """Writes ConfigMaps and Secrets as the kubelet does: into a new directory, to which it then switches the link `..data`."""
        for volume in self.spec["volumes"]:
            if source := volume.get("configMap"):
                files = {name: text.encode() for name, text in self.plane.get("configmap", source["name"])["data"].items()}
            elif source := volume.get("secret"):
                files = {name: base64.b64decode(text) for name, text in self.plane.get("secret", source["secretName"])["data"].items()}
            else:
                continue
            path = self.volumes[volume["name"]]
            version = Path(tempfile.mkdtemp(prefix="..", dir=path))
            self.own(version, 0o755)
            for name, content in files.items():
                (version / name).write_bytes(content)
                self.own(version / name, source["defaultMode"])
                if not (path / name).is_symlink():
                    (path / name).symlink_to(f"..data/{name}")
            (path / "..next").symlink_to(version.name)
            (path / "..next").rename(path / "..data")

    def probe(self, kind):
        request = self.container[f"{kind}Probe"]["httpGet"]
        ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        fetch(f"http://{self.host.address}:{ports[request['port']]}{request['path']}")

    def report(self, is_ready):
        status = {"phase": "Running", "podIP": self.host.address, "podIPs": [{"ip": self.host.address}],
                  "conditions": [{"type": "Ready", "status": str(is_ready)}]}
        self.plane.kubectl("patch", "pod", self.name, "--subresource=status", "--patch", json.dumps({"status": status}))

    def execute(self, *words):
        return run(*self.command, *words)

    def delete(self):
        self.process.terminate()
        assert self.process.wait(self.spec["terminationGracePeriodSeconds"]) == 0
        self.host.ip("link set uplink down")
        self.plane.kubectl("delete", "pod", self.name, "--force", "--wait=false")
