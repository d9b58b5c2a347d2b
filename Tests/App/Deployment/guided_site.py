"""Machines with systemd in a network, on which the manual's `sh` blocks run as they are written.

A comment before each block says where it runs, and what follows:

    <!-- run on a b c -->
    <!-- run on a, then expect a page about TARGET -->
"""

import os
import re
import ssl
import threading
import time
from contextlib import ExitStack

from alertmanagers import Webhook
from containers import GATEWAY, run
from machines import Machine
from network import Host, ip
from programs import ROOT, login

NAMES = ["a", "b", "c", "monitor", "d", "admin"]
TARGETS = "/etc/quorum-exporter/targets.yml"
NOTIFY = "hooks.example/pager"
PAGE_SECONDS = 90
STATE = """exec 2>&1; set +e; date; quorum-exporter status; amtool --timeout=5s alert query --output=extended
    journalctl --output=cat --lines=30 --unit=quorum-exporter
    journalctl --output=cat --unit=prometheus-alertmanager | grep level= | tail -n 15; true"""


def section_of(document, heading):
    return (ROOT / document).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]


def blocks(document, heading):
    """Each block of a section: its machines, the target of the expected page, and its commands."""
    section = section_of(document, heading)
    marked = re.findall(r"<!-- run on ([a-z ]+?)(?:, then expect a page about (\S+))? -->\n```sh\n(.*?)```", section, re.DOTALL)
    assert len(marked) == section.count("```sh") > 0
    return marked


class Outside(Webhook):
    """The receiver at https://hooks.example, and the target https://shop.example."""

    class Handler(Webhook.Handler):
        def do_GET(self):
            self.send_response(200)
            self.end_headers()

        def do_POST(self):
            # A dead man's switch gets no list of alerts.
            if self.path != "/heartbeat":
                return super().do_POST()
            self.rfile.read(int(self.headers["Content-Length"]))
            self.server.heartbeat.set()
            return self.do_GET()

    def __init__(self, stack, directory):
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-keyout", "outside.key", "-out", "outside.pem",
            "-subj", "/CN=outside", "-addext", "subjectAltName=DNS:hooks.example,DNS:shop.example", cwd=directory)
        self.heartbeat = threading.Event()
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(directory / "outside.pem", directory / "outside.key")
        super().__init__(stack, GATEWAY, 443)

    def get_request(self):
        connection, address = super().get_request()
        return self.context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), address


class Site:
    """What an administrator has before the guide: machines with names, SSH keys and the package."""

    def __init__(self, stack, directory, network, root, names):
        ip(f"address add {GATEWAY}/32 dev lo")
        stack.callback(ip, f"address delete {GATEWAY}/32 dev lo")
        self.webhook, self.machines = Outside(stack, directory), {}
        self.hosts = {name: Host(stack, network, number) for number, name in enumerate(NAMES, 1)}
        for number in range(1, len(NAMES) + 1):
            stack.callback(ip, f"link delete host{number}")
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory / "key")
        self.stack, self.directory, self.root, self.lives = stack, directory, root, {}
        for name in names:
            self.boot(name)

    def boot(self, name):
        """With an empty disk."""
        directory, self.lives[name] = self.directory, self.stack.enter_context(ExitStack())
        machine = self.machines[name] = Machine(
            self.lives[name], directory, self.root, name, [*self.hosts[name].launcher, "SYSTEMD_NSPAWN_API_VFS_WRITABLE=network"])
        # Debian's installer gives a machine's own name this loopback address.
        addresses = {one: "127.0.1.1" if one == name == "b" else host.address for one, host in self.hosts.items()}
        addresses |= dict.fromkeys(["hooks", "shop", "db1"], GATEWAY)
        machine.sh("cat >>/etc/hosts", input="".join(f"{address} {one}.example\n" for one, address in addresses.items()))
        machine.sh("cat >>/etc/ssl/certs/ca-certificates.crt", input=(directory / "outside.pem").read_text())
        machine.sh("""cd; cp /mnt/*.deb .; umask 077; mkdir -p .ssh; cat >.ssh/id_ed25519
            ssh-keygen -y -f .ssh/id_ed25519 >.ssh/authorized_keys; echo StrictHostKeyChecking accept-new >.ssh/config
            sysctl --write net.ipv4.ping_group_range='1 0'; rm -f /run/nologin
            echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes
            systemctl start ssh prometheus-alertmanager""", input=(directory / "key").read_text())
        return machine

    def destroy(self, name):
        self.lives.pop(name).close()
        del self.machines[name]

    def follow(self, document, heading):
        began = time.monotonic()
        for names, target, commands in blocks(document, heading):
            for name in names.split():
                print(f"== {name}\n{commands}{self.machines[name].sh('exec 2>&1; cd; ' + commands)}")
            if target:
                self.webhook.wait_for("firing", "QuorumServerDown", target, seconds=PAGE_SECONDS)
                print(f"== A page about {target}, {time.monotonic() - began:.0f} s after the first command")

    def login(self, name: str) -> dict[str, str]:
        """With the password that `init` has generated on this machine."""
        return login("quorum", self.machines[name].sh("cat ~/setup/secrets/web.password").strip())

    def describe(self):
        """What the receiver has got, and what each machine knows and has logged."""
        wall = time.time() - time.monotonic()
        lines = [f"{time.strftime('%T', time.gmtime(wall + one['at']))} {one['path']} {one['groupKey']} {alert['status']} {alert['labels']}"
                 for one in self.webhook.notifications for alert in one["alerts"]]
        return "\n".join(["== Notifications", *lines, *(f"== {name}\n{machine.sh(STATE)}" for name, machine in self.machines.items())])

    def check_secrets(self, *names):
        for machine in map(self.machines.get, names):
            assert NOTIFY not in machine.sh("ps -ww -eo args; journalctl")
            assert machine.sh(f"grep -rlE '{NOTIFY}|PRIVATE KEY' /etc/quorum-exporter /etc/prometheus /etc/default"
                              "| xargs -I FILE find FILE -perm /o=rwx") == ""
            for user, key in [("prometheus", "quorum-exporter/member.key"), ("quorum-exporter", "prometheus/alertmanager-tls/api.key")]:
                machine.sh(f"test -s /etc/{key}; ! setpriv --reuid={user} --regid={user} --init-groups test -r /etc/{key}")


def install_former(machine):
    with open(os.environ["FORMER_PACKAGE"], "rb") as package:
        machine.sh("cat >/tmp/former.deb; dpkg --install /tmp/former.deb", stdin=package)


def expect_refusal(machine, command, reason):
    state = "find /etc /var/lib/quorum-exporter -type f ! -name 'quorum.*' ! -name 'events.*' ! -name 'response-times.*' " \
            "-printf '%p %m %C@\\n' | sort; systemctl show --property=MainPID prometheus-alertmanager quorum-exporter"
    before = machine.sh(state)
    assert re.search(f"(?s){reason}.*Nothing was changed", machine.sh(f"cd; ! {command} 2>&1"))
    assert machine.sh(state) == before
