"""The `sh` blocks of the guide and the README, as they are written, on machines with systemd. For `make test-package`.

A comment before each block says where it runs, and what follows:

    <!-- run on a b c -->
    <!-- run on a, then expect a page about TARGET -->

`-s` prints the commands and their output.
"""

import json
import re
import shlex
import ssl
import time

import pytest
from alertmanagers import Webhook
from containers import GATEWAY, run, wait_for_targets
from machines import Machine, base_system
from network import Host, ip
from programs import ROOT, eventually, fetch

GUIDE = "docs/getting-started.md"
NAMES = ["a", "b", "c", "monitor"]
TARGETS = "/etc/quorum-exporter/targets.yml"
NOTIFY = "hooks.example/pager"
PAGE_SECONDS = 90
# Columns of the tables of members: why one is down, and its maintenance.
SILENT_WHEN_HEALTHY = ["Members B", "Machines C", "Machines D"]


def blocks(document, heading):
    """Each block of a section: its machines, the target of the expected page, and its commands."""
    section = (ROOT / document).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    marked = re.findall(r"<!-- run on ([a-z ]+?)(?:, then expect a page about (\S+))? -->\n```sh\n(.*?)```", section, re.DOTALL)
    assert len(marked) == section.count("```sh") > 0
    return marked


@pytest.fixture(scope="session")
def root():
    """Of wider scope than `network`, so that it comes first and can download."""
    return base_system("bookworm")


class Outside(Webhook):
    """The receiver at https://hooks.example, and the target https://shop.example."""

    class Handler(Webhook.Handler):
        def do_GET(self):
            self.send_response(200)
            self.end_headers()

    def __init__(self, stack, directory):
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-keyout", "outside.key", "-out", "outside.pem",
            "-subj", "/CN=outside", "-addext", "subjectAltName=DNS:hooks.example,DNS:shop.example", cwd=directory)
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
        for name in names:
            machine = self.machines[name] = Machine(
                stack, directory, root, name, [*self.hosts[name].launcher, "SYSTEMD_NSPAWN_API_VFS_WRITABLE=network"])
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

    def follow(self, document, heading):
        began = time.monotonic()
        for names, target, commands in blocks(document, heading):
            for name in names.split():
                print(f"== {name}\n{commands}{self.machines[name].sh('exec 2>&1; cd; ' + commands)}")
            if target:
                self.webhook.wait_for("firing", "QuorumServerDown", target, seconds=PAGE_SECONDS)
                print(f"== A page about {target}, {time.monotonic() - began:.0f} s after the first command")

    def check_secrets(self, *names):
        for machine in map(self.machines.get, names):
            assert NOTIFY not in machine.sh("ps -ww -eo args; journalctl")
            assert machine.sh(f"grep -rlE '{NOTIFY}|PRIVATE KEY' /etc/quorum-exporter /etc/prometheus /etc/default"
                              "| xargs -I FILE find FILE -perm /o=rwx") == ""
            for user, key in [("prometheus", "quorum-exporter/member.key"), ("quorum-exporter", "prometheus/alertmanager-tls/api.key")]:
                machine.sh(f"test -s /etc/{key}; ! setpriv --reuid={user} --regid={user} --init-groups test -r /etc/{key}")


@pytest.fixture
def start_site(root, network, cleanup, tmp_path):
    return lambda *names: Site(cleanup, tmp_path, network, root, names)


def expect_refusal(machine, command, reason):
    state = "find /etc /var/lib/quorum-exporter -type f ! -name 'quorum.*' -printf '%p %m %C@\\n' | sort; " \
            "systemctl show --property=MainPID prometheus-alertmanager quorum-exporter"
    before = machine.sh(state)
    assert re.search(f"(?s){reason}.*Nothing was changed", machine.sh(f"cd; ! {command} 2>&1"))
    assert machine.sh(state) == before


def silent_panels(prometheus):
    """The dashboard's queries that have no result, by panel."""
    text = (ROOT / "grafana/quorum-cluster.json").read_text()
    variables = {
        "$__rate_interval": "1m", "$__interval_ms": "15000", "$__interval": "15s", "$__range_s": "600", "$__range": "10m",
        "$cluster": ".*", "$job": ".+", "$label_name": "rack", "$origin_label": "unset", "$page": "http://a:10310",
    }
    for variable, value in variables.items():
        text = text.replace(variable, value)
    panels = json.loads(text)["panels"]
    panels += [inner for panel in panels for inner in panel.get("panels", [])]

    def ask(query):
        command = "curl --silent --fail http://127.0.0.1:9090/api/v1/query --data-urlencode " + shlex.quote("query=" + query)
        return json.loads(prometheus.sh(command))["data"]["result"]
    return [f"{panel['title']} {one['refId']}" for panel in panels for one in panel.get("targets", []) if not ask(one["expr"])]


def test_the_guide_has_at_most_six_commands():
    for heading in ["One machine", "Three machines"]:
        assert sum(len(commands.splitlines()) for _, _, commands in blocks(GUIDE, heading)) <= 6


def test_three_machines(start_site):
    site = start_site(*NAMES)
    site.follow(GUIDE, "Three machines")
    a, c, monitor = (site.machines[name] for name in ["a", "c", "monitor"])
    site.check_secrets("a", "b", "c")
    peers = a.sh("amtool cluster show --output=json")
    assert sorted(peer["address"] for peer in json.loads(peers)["peers"]) == [f"{site.hosts[name].address}:9094" for name in "abc"]
    a.sh("quorum-exporter alerts test")
    site.webhook.wait_for("firing", "QuorumTest")

    for host in map(site.hosts.get, "abc"):
        assert "\nquorum_target_list_differs 1" not in fetch(f"http://{host.address}:10310/metrics")

    # The ping needs the installer's permission. A machine with a new disk installs the same directory.
    a.sh(f"""echo '- {{targets: [hooks.example], labels: {{module: icmp}}}}' >{TARGETS}""")
    wait_for_targets(site.hosts["a"].address, {"hooks.example": "up"})
    c.sh("systemctl stop quorum-exporter; rm -r /var/lib/quorum-exporter")
    eventually(lambda: a.sh("quorum-exporter members remove c"))
    c.sh("~/c/install")
    a.expect("quorum-exporter members list", "(?s)(voter.*){3}")
    wait_for_targets(site.hosts["c"].address, {"hooks.example": "up"})
    assert site.webhook.statuses("QuorumServerDown").count("firing") == 1

    site.follow(GUIDE, "Adding Prometheus")

    def has_the_dashboard_and_the_rules():
        assert silent_panels(monitor) == SILENT_WHEN_HEALTHY
        assert "QuorumWatchdog" in c.sh("amtool alert query")
    eventually(has_the_dashboard_and_the_rules, pause=2)

    began = time.monotonic()
    site.hosts["c"].ip("link set uplink down")
    site.webhook.wait_for("firing", "QuorumNodeDown", "c", after=began, seconds=PAGE_SECONDS)


def test_one_machine(start_site):
    site = start_site("a")
    site.follow(GUIDE, "One machine")
    site.check_secrets("a")
    assert "quorum_build_info" in fetch(f"http://{site.hosts['a'].address}:10310/metrics")
    site.machines["a"].sh("systemctl is-enabled quorum-exporter prometheus-alertmanager")
    expect_refusal(site.machines["a"], "setup/a/install", "already has a store")


def test_the_readme(start_site):
    site = start_site("a")
    site.follow("README.md", "Install")
    wait_for_targets(site.hosts["a"].address, {"https://shop.example/": "up", "db1.example:5432": "down"})
    (alert,) = site.webhook.notifications[0]["alerts"]
    assert alert["annotations"]["summary"] in (ROOT / "README.md").read_text()


def test_the_installer_overwrites_no_work(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"cd; dpkg --install *.deb; quorum-exporter init a.example b.example c.example --notify https://{NOTIFY}")
    expect_refusal(a, "setup/c/install", "is for c.example.*--address 10.9.3.2")
    for file, line, reason in [
        ("/etc/prometheus/alertmanager.yml", "# ours", "edited Alertmanager's configuration.*--alertmanager URL"),
        ("/etc/default/prometheus-alertmanager", "ARGS=--log.level=debug", "edited Alertmanager's configuration"),
        ("/etc/quorum-exporter/config.yml", "log.level: debug", "edited /etc/quorum-exporter/config.yml"),
        ("/etc/default/quorum-exporter", "ARGS=--cluster.name=old", "would override"),
        ("/etc/systemd/system/quorum-exporter.service.d/ours.conf", "Environment=QUORUM_STORAGE_PATH=/data", "would override"),
        (TARGETS, "nonsense: 1", f"(?<!/a){TARGETS}:1"),
        ("~/setup/a/etc/quorum-exporter/config.yml", "nonsense: 1", "setup/a/etc/quorum-exporter/config.yml.*nonsense"),
        ("~/setup/a/etc/prometheus/alertmanager.yml", "nonsense: 1", "nonsense"),
    ]:
        a.sh(f"mkdir -p $(dirname {file}); [ ! -e {file} ] || cp {file} /tmp/before; echo '{line}' >>{file}")
        expect_refusal(a, "setup/a/install", reason)
        a.sh(f"rm {file}; [ ! -e /tmp/before ] || mv /tmp/before {file}")

    # Its own files are no obstacle, and an existing Alertmanager is left alone.
    a.sh("cd; setup/a/install --address 192.0.2.1; grep -e --cluster.advertise-address=192.0.2.1:9094 /etc/default/prometheus-alertmanager")
    a.sh("systemctl stop quorum-exporter; rm -r /var/lib/quorum-exporter; echo '# ours' >>/etc/prometheus/alertmanager.yml")
    a.sh("cd; quorum-exporter init a.example --alertmanager http://monitor.example:9093 --output second; second/a/install")
    a.sh("grep '# ours' /etc/prometheus/alertmanager.yml; grep monitor.example /etc/quorum-exporter/config.yml")
