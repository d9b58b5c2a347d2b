"""A stand-in for a storage plugin. Each claim gets an ext4 image, as a local volume of the worker that the scheduler has chosen."""

import json
import os
import ssl
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

STATE = Path(os.environ["KUBE_STATE"])
HEADERS = {"Authorization": "Bearer " + (STATE / "tokens").read_text().split(",")[0], "Content-Type": "application/json"}
TLS = ssl.create_default_context(cafile=STATE / "api/apiserver.crt")


def api(path, body=None, method=None):
    request = urllib.request.Request(f"{sys.argv[1]}/api/v1/{path}", body and json.dumps(body).encode(), HEADERS, method=method)
    with urllib.request.urlopen(request, timeout=30, context=TLS) as response:
        return json.load(response)


def provide(claim, name, worker):
    path, size = STATE / "volumes" / name, claim["spec"]["resources"]["requests"]["storage"]
    if not path.is_mount():
        path.mkdir(exist_ok=True)
        subprocess.run(["truncate", "--size", size.removesuffix("i"), f"{path}.img"], check=True)
        subprocess.run(["mkfs.ext4", "-qF", "-m0", "-E", "lazy_journal_init=1", f"{path}.img"], check=True)
        subprocess.run(["mount", "-o", "loop,noinit_itable", f"{path}.img", path], check=True)
    on_worker = {"key": "kubernetes.io/hostname", "operator": "In", "values": [worker]}
    api("persistentvolumes", {"metadata": {"name": name}, "spec": {
        "capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"], "storageClassName": "local", "local": {"path": str(path)},
        "claimRef": {key: claim["metadata"][key] for key in ["name", "namespace", "uid"]},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [on_worker]}]}}}})


def step():
    volumes = {volume["metadata"]["name"]: volume for volume in api("persistentvolumes")["items"]}
    for claim in api("persistentvolumeclaims")["items"]:
        name = "pvc-" + claim["metadata"]["uid"]
        worker = claim["metadata"].get("annotations", {}).get("volume.kubernetes.io/selected-node")
        if worker and name not in volumes and not claim["spec"].get("volumeName"):
            provide(claim, name, worker)
    for name, volume in volumes.items():
        if volume["status"]["phase"] == "Released":
            api(f"persistentvolumes/{name}", method="DELETE")
            if (STATE / "volumes" / name).is_mount():
                subprocess.run(["umount", "--lazy", STATE / "volumes" / name], check=True)
            (STATE / "volumes" / f"{name}.img").unlink()


# It ends with the cluster's PID namespace.
while True:
    try:
        step()
    except (OSError, subprocess.CalledProcessError) as error:
        print(error, flush=True)
    time.sleep(1)
