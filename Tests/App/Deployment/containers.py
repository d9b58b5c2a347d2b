"""What a container engine does for a node, with namespaces and chroot: the image's files, volumes, a user, sysctls and DNS."""

import json
import re
import signal
import subprocess

from network import Host, ip
from programs import ROOT, eventually, fetch, start

# An address of the test's own namespace that all containers reach.
GATEWAY = "10.8.0.1"
CONTAINERFILE = (ROOT / "packaging/Containerfile").read_text()
MOUNT_AND_RUN = """
root=$1; hostname "$2"; shift 2
while [ "$1" != -- ]; do mount --bind -o "$3" "$1" "$root$2"; shift 3; done; shift
mount -t proc proc "$root/proc"; mount --rbind /dev "$root/dev"; exec "$@"
"""


def run(*command, timeout=300, **options):
    result = subprocess.run(command, capture_output=True, text=True, timeout=timeout, **options)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def image_setting(keyword):
    return re.search(rf"^{keyword} (.*)", CONTAINERFILE, re.MULTILINE)[1]


def wait_for_targets(address, states, headers=None):
    def check():
        document = json.loads(fetch(f"http://{address}:10310/api/v1/targets", headers=headers))
        assert not document["stale"]
        assert {target["name"]: target["state"] for target in document["targets"]} == states, document
    eventually(check)


class Engine:
    def __init__(self, stack, network, binary, search=""):
        self.stack, self.network, self.directory, self.hosts = stack, network, network.directory, 0
        run(ROOT / "packaging/container", binary, self.directory / "image")
        self.root = self.directory / "image/root"
        for name in ["proc", "dev"]:
            (self.root / name).mkdir()
        ip(f"address add {GATEWAY}/32 dev lo")
        for directory in [self.root / "etc", self.directory]:
            (directory / "resolv.conf").write_text(f"nameserver {GATEWAY}\n" + (search and f"search {search}\noptions ndots:5\n"))
        self.names = self.directory / "names"
        self.names.touch()
        self.dns = start(stack, self.directory, "dns", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
                         f"--addn-hosts={self.names}", "--local=/#/", "--local-ttl=5")

        def has_started():
            assert f"read {self.names}" in (self.directory / "dns.log").read_text()
        eventually(has_started)

    def publish(self, addresses):
        self.names.write_text("".join(f"{address} {name}\n" for name, address in addresses.items()))
        self.dns.send_signal(signal.SIGHUP)

    def new_host(self, sysctls=None):
        """A network namespace with an address that none had before. As in the kernel's default, no group may ping."""
        self.hosts += 1
        host = Host(self.stack, self.network, self.hosts)
        for name, value in {"net.ipv4.ping_group_range": "1 0", **(sysctls or {})}.items():
            run(*host.launcher, "sysctl", "--write", f"{name}={value}")
        return host

    def entrypoint(self, host, hostname, user, environment, mounts):
        """The command that runs the image on a read-only root. A mount is (source, path, is read-only)."""
        words = [self.root, "/", "ro"]
        for source, path, is_read_only in mounts:
            (self.root / path.lstrip("/")).mkdir(parents=True, exist_ok=True)
            words += [source, path, "ro" if is_read_only else "rw"]
        return [*host.launcher, "unshare", "--uts", "sh", "-ec", MOUNT_AND_RUN, "-", self.root, hostname, *words, "--",
                "env", "--ignore-environment", image_setting("ENV"), *map("=".join, environment.items()),
                "setpriv", "--no-new-privs", "/usr/sbin/chroot", f"--userspec={user}", self.root, *json.loads(image_setting("ENTRYPOINT"))]
