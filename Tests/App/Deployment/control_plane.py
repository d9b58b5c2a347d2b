"""A real Kubernetes control plane without kubelets."""

import json
import os
import secrets
import shlex
import shutil
import subprocess

from containers import GATEWAY, run
from programs import ROOT, eventually, start

NAMESPACE: str = "quorum"
# `kubectl exec` needs a real kubelet. This kubectl runs the file `containers/POD` instead.
KUBECTL: str = """#!/bin/sh
[ "$5" != auth ] || [ ! -e exec-is-forbidden ] || {{ echo no; exit 1; }}
[ "$5" = exec ] || exec {real} "$@"
[ "$1 $2" = "--context test" ] && shift 2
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
              "--controllers=statefulset,disruption,serviceaccount,persistentvolume-binder")

    def kubectl(self, *words, **options):
        return run("kubectl", "--kubeconfig=kubeconfig", "--cache-dir=cache", *words, cwd=self.directory, **options)

    def get(self, *words):
        return json.loads(self.kubectl("get", "--output=json", *words))

    def create(self, kind, name, labels=None, **fields):
        manifest = {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "labels": labels}, **fields}
        self.kubectl("create", "--filename=-", input=json.dumps(manifest))

    def add_machine(self, name):
        self.create("Node", name, {"kubernetes.io/hostname": name}, status={"capacity": {"cpu": "4", "memory": "8Gi", "pods": "10"}})

    def serve_exec(self, pod: str, script: str) -> None:
        """`kubectl exec` passes the program's arguments to this shell script."""
        (self.directory / "containers" / pod).write_text(script)

    def start_update(self, **settings: str) -> subprocess.Popen[bytes]:
        path: str = f"{self.directory}/stand-ins:{os.environ['PATH']}"
        environment: dict[str, str] = os.environ | {"KUBECONFIG": "kubeconfig", "HOME": str(self.directory), "PATH": path} | settings
        return subprocess.Popen([ROOT / "packaging/kubernetes/update"], cwd=self.directory, env=environment)
