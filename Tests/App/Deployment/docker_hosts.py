"""Machines with a real Docker and Podman on a LAN without a way out. The script `engines` boots them.

The blocks of docs/docker.md run as they are written. `guided_site.py` describes the comment before each.
"""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from abilities import need, need_networks
from containers import GATEWAY, run
from guided_site import Outside
from network import CLONE_NEWNET, call, ip
from programs import ROOT, eventually

ENGINES = ROOT / "Tests/App/Deployment/engines"
ENGINE_ROOT = os.environ.get("ENGINE_ROOT", ROOT / ".build-roots/engines")
MANUAL = ROOT / "docs/docker.md"
PAGE_SECONDS = 180
# The target that the manual adds to three machines.
DEAD = "http://a.example:9/"
TARGETS = "a/etc/quorum-exporter/targets.yml"
NODE = "docker exec quorum-node quorum-exporter"
UPGRADE = "Upgrading and changing the set-up"
STATE = """exec 2>&1; set +e; docker ps --all
    for one in $(docker ps --all --format '{{.Names}}'); do echo "-- $one"; docker logs --tail 25 $one; done"""


def section(heading, manual=MANUAL):
    """Up to the next heading of any level."""
    return re.split(r"\n#+ ", re.split(rf"\n#+ {heading}\n", manual.read_text())[1])[0]


def blocks(heading, manual=MANUAL):
    """The target of the expected page, and the commands, of each `sh` block in a section."""
    marked = re.findall(r"(?s)<!-- run on a(?:, then expect a page about (\S+))? -->\n```sh\n(.*?)```", section(heading, manual))
    assert len(marked) == section(heading, manual).count("```sh") > 0
    return marked


def images_of(compose_file):
    """The outside images that a file of packaging/compose names."""
    return sorted(set(re.findall(r"\b\w+/\w+:v?[\d.]+$", (ROOT / "packaging/compose" / compose_file).read_text(), re.MULTILINE)))


def id_of_whole(statuses):
    """Checks that these are the status documents of one cluster with three working voters, and returns its ID."""
    assert [one.get("failure_tolerance") for one in statuses if one["role"] == "leader"] == [1], statuses
    for status in statuses:
        assert status["ready"] and sorted((one["member"], one["role"]) for one in status["members"]) == [(name, "voter") for name in "abc"]
        assert status["cluster"] == statuses[0]["cluster"]
    return statuses[0]["cluster"]["id"]


def wait_until_whole(hosts):
    """Returns the cluster's ID."""
    def check():
        statuses = [host.get("/api/v1/status") for host in hosts.values()]
        cluster = id_of_whole(statuses)
        for status in statuses:
            # These tests stop each machine so often that it can rightly count as flapping.
            assert {finding["kind"] for finding in status.get("findings", [])} <= {"member_flapping"}
            assert [one.get("error") for one in status["alerting"]["alertmanagers"]] == [None] * 3
        return cluster
    return eventually(check, seconds=240, pause=2)


class Lan:
    """This thread joins the LAN until `stack` closes. `webhook` is https://hooks.example and https://shop.example.

    All machines see `share` as /share.
    """

    def __init__(self, stack, directory):
        need_networks()
        need(os.geteuid() == 0, "needs root, to run a container engine")
        self.directory, self.lab, self.share, self.machines = directory, directory / "lab", directory / "lab/share", {}
        # The web ports' password, for `DockerHost.get`.
        self.password = ""
        stack.callback(self.engines, "down")
        self.engines("up", ENGINE_ROOT)
        former = stack.enter_context(open("/proc/thread-self/ns/net"))
        with open(f"/proc/{(self.lab / 'lan/init').read_text().split()[0]}/ns/net") as own:
            call("setns", own.fileno(), CLONE_NEWNET)
        stack.callback(call, "setns", former.fileno(), CLONE_NEWNET)
        ip(f"address add {GATEWAY}/32 dev lo")
        self.webhook = Outside(stack, directory)
        self.sh(f"echo {GATEWAY} hooks.example shop.example >>/etc/lan.hosts; kill -HUP $(cat /run/dnsmasq.pid)")
        shutil.copy(directory / "outside.pem", self.share)
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.share / "key")

    def engines(self, verb, *words):
        return run(ENGINES, verb, self.lab, *words)

    def sh(self, commands):
        """On the machine that is the router and the name server."""
        return self.engines("in", "lan", "sh", "-ec", commands)

    def build_image(self, binary, name="clone", source=ROOT):
        """Makes /share/`name` a clone after `make image`, as far as the recipes read it. The image trusts `webhook`."""
        clone = self.share / name
        for part in ["packaging", "rules", "grafana"]:
            shutil.copytree(Path(source) / part, clone / part)
        shutil.copy(ROOT / "LICENSE", clone)
        trust = os.environ | {"CA_BUNDLE": str(self.share / "outside.pem")}
        run(clone / "packaging/container", binary, clone / ".build-package/container", env=trust)
        run(clone / "packaging/image", clone / ".build-package")
        return clone

    def describe(self):
        told = [f"{alert['status']} {alert['labels']}" for one in self.webhook.notifications for alert in one["alerts"]]
        return "\n".join(["== Notifications", *told, *(f"== {name}\n{one.sh(STATE)}" for name, one in self.machines.items() if one.is_on)])


class DockerHost:
    """The machine `name`.example, from a to e, with an empty disk and a running Docker. Root reaches the others by SSH.

    It has the image `box`, which serves HTTP on port 80, and stand-ins for `images`.
    """

    def __init__(self, stack, lan, name, images=()):
        self.lan, self.name, self.address, self.is_on = lan, name, f"10.77.0.{ord(name) - 86}", False
        lan.machines[name] = self
        stack.callback(self.destroy)
        self.power_on()
        self.sh("""cat /share/outside.pem >>/etc/ssl/certs/ca-certificates.crt; mkdir -p .ssh; cp /share/key .ssh/id_ed25519
            cp /share/key.pub .ssh/authorized_keys; printf 'StrictHostKeyChecking accept-new\\nLogLevel error\\n' >.ssh/config""")
        lan.engines("stand-ins", name, *images)

    def power_on(self, before_docker="true"):
        self.lan.engines("up", ENGINE_ROOT, self.name)
        self.is_on = True
        self.sh(before_docker)
        self.restart_docker()
        self.sh("mkdir -p /run/sshd; /usr/sbin/sshd -o SetEnv=DOCKER_HOST=$DOCKER_HOST </dev/null >/dev/null 2>&1")

    def restart_docker(self):
        self.lan.engines("docker", self.name)

    def cut_power(self):
        self.is_on = False
        self.lan.engines("cut", self.name)

    def destroy(self):
        self.cut_power()
        shutil.rmtree(self.lan.lab / self.name)
        del self.lan.machines[self.name]

    def sh(self, commands, user="root", seconds=600):
        """Runs commands in the user's home directory, and returns their output. The user `pat` can run rootless Podman."""
        words = ["bash", "-ec", f"cd; {commands}"]
        if user != "root":
            words = ["runuser", "--user", user, "--", "env", "XDG_RUNTIME_DIR=/run/user/1000", *words]
        result = subprocess.run([ENGINES, "in", self.lan.lab, self.name, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                timeout=seconds)
        assert result.returncode == 0, f"{commands}\n{result.stdout}{result.stderr}"
        return result.stdout

    def refuse(self, commands):
        """Runs commands as an interactive shell does, which goes on after a failure. They must fail, and must not end that shell."""
        said = self.sh(f"exec 2>&1; set +e; {commands}\necho status=$?")
        assert re.search(r"status=[1-9]\d*\n$", said), said
        return said

    def start_times(self):
        """Of the node and Alertmanager, which must be running."""
        said = self.sh("docker inspect --format '{{.State.Status}} {{.State.StartedAt}}' quorum-node quorum-alertmanager")
        assert said.count("running") == 2, said
        return said

    def load_image(self, clone="clone"):
        """Gives Docker the image `quorum-exporter` of `Lan.build_image`."""
        self.sh(f"cd /share/{clone}; {blocks('Building the image')[0][1]}")

    def follow(self, heading, directory=".", manual=MANUAL):
        """Runs a section of the manual."""
        for target, commands in blocks(heading, manual):
            print(f"== {self.name}\n{commands}{self.sh(f'exec 2>&1; cd {directory}; {commands}')}")
            if target:
                self.lan.webhook.wait_for("firing", "QuorumServerDown", target, seconds=PAGE_SECONDS)

    def get(self, path, port=10310):
        """A JSON document from a port of this machine."""
        curl = "curl --silent --show-error --fail-with-body --globoff" + f" --user quorum:{self.lan.password}" * bool(self.lan.password)
        return json.loads(self.sh(f"{curl} 'http://127.0.0.1:{port}{path}'"))

    def wait_for_targets(self, states, port=10310):
        """Waits until the node at a port shows exactly these targets in these states, and returns them by name."""
        def check():
            document = self.get("/api/v1/targets", port)
            assert not document["stale"] and {one["name"]: one["state"] for one in document["targets"]} == states, document
            return {one["name"]: one for one in document["targets"]}
        return eventually(check, pause=1)
