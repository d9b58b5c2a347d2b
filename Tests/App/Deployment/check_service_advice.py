"""Follows the advice that needs systemd, the package or the installer. For `make test-package`."""

# A store on another disk:
# - If the disk can take more than 90 s to appear, add `x-systemd.device-timeout=10min` to the disk's own line in `/etc/fstab`.

import json
import re
from collections.abc import Callable

import pytest
from containers import wait_for_targets
from guided_site import NOTIFY, TARGETS, Site
from programs import eventually

SHOP, STORE, CONFIG = "shop.example:443", "/var/lib/quorum-exporter", "/etc/quorum-exporter/config.yml"
LIST = f"- {{targets: ['{SHOP}'], labels: {{module: tcp_connect}}}}\n"
# The disk takes three seconds to appear, and is missing while /srv/unplugged exists.
LATE_DISK = """mkdir /srv/disk /srv/ssd
    printf '[Unit]\\nDefaultDependencies=no\\n[Service]\\nType=oneshot\\nExecStart=sleep 3\\nExecStart=test ! -e /srv/unplugged\\n' \
        >/etc/systemd/system/disk.service
    echo '/srv/disk /srv/ssd none bind,nofail,x-systemd.requires=disk.service' >>/etc/fstab
    systemctl daemon-reload; systemctl start srv-ssd.mount"""


def install(site: Site, names: str) -> None:
    for name in names:
        site.machines[name].sh("dpkg --install ~/*.deb")
    site.machines["a"].sh(f"""cd; quorum-exporter init {' '.join(f'{name}.example' for name in names)} --no-password --notify https://{NOTIFY}
        for name in {' '.join(names)}; do scp -r setup/$name $name.example: && ssh $name.example ./$name/install; done""")
    site.machines["a"].sh(f"cat >{TARGETS}", input=LIST)


def expect_whole(site: Site) -> None:
    def check() -> None:
        for machine in site.machines.values():
            members = json.loads(machine.sh("quorum-exporter members list --json"))["members"]
            assert [(one["member"], one["role"], one["state"]) for one in members] == [(name, "voter", "up") for name in site.machines]
    eventually(check)
    for name in site.machines:
        wait_for_targets(site.hosts[name].address, {SHOP: "up"})


@pytest.mark.parametrize("has_init", [False, True])
def test_the_store_moves_to_a_disk_that_mounts_late(start_site: Callable, has_init: bool) -> None:
    def identity() -> str:
        expect_whole(site)
        return json.loads(a.sh("quorum-exporter status --json"))["cluster"]["id"]
    site = start_site("a")
    a, advice = site.machines["a"], "mount the disk there .docs/installing.md#another-disk"
    a.sh(LATE_DISK)
    if has_init:
        install(site, "a")
        a.sh("cd; sed -i 's|^settings:|&\\n  storage.path: /srv/ssd/own|' setup/setup.yml")
        a.expect("cd; ! quorum-exporter init --update 2>&1", advice)
    else:
        a.sh("cat >/tmp/list.yml; dpkg --install ~/*.deb; systemctl start quorum-exporter", input=LIST)
        eventually(lambda: a.sh("quorum-exporter watch apply /tmp/list.yml"))
    before = identity()

    a.sh(f"install -d -o quorum-exporter /srv/ssd/own; sed -i 's|{STORE}|/srv/ssd/own|' {CONFIG}; ! systemctl restart quorum-exporter")
    a.expect("journalctl --unit=quorum-exporter", advice)
    a.expect("systemctl show --value --property=ExecMainStatus quorum-exporter", "^2$")
    a.expect("quorum-exporter check-config 2>&1 || echo status $?", f"(?s){advice}.*status 2")
    # A unit of the user's that opens the path keeps working.
    a.sh("""cd /etc/systemd/system; mkdir quorum-exporter.service.d
        printf '[Service]\\nReadWritePaths=-/srv/ssd/\\n' >quorum-exporter.service.d/own.conf; systemctl daemon-reload
        quorum-exporter check-config; systemctl start quorum-exporter; rm -r quorum-exporter.service.d""")
    a.sh(f"sed -i 's|/srv/ssd/own|{STORE}|' {CONFIG}")
    site.follow("docs/installing.md", "Another disk")
    assert identity() == before

    a.sh(f"systemctl stop quorum-exporter {STORE} /srv/ssd; touch /srv/unplugged; ! systemctl start quorum-exporter")
    assert a.sh(f"ls -A {STORE}") == ""
    a.sh("rm /srv/unplugged; systemctl reset-failed; systemctl start quorum-exporter; quorum-exporter check-config")
    assert identity() == before
    assert not has_init or "a is up to date" in a.sh("~/a/install")
    a.sh("test -s /srv/disk/quorum-exporter/quorum.sqlite; dpkg --purge quorum-exporter")


def test_the_service_outlasts_a_read_only_disk_and_a_stray_data_directory(start_site: Callable) -> None:
    site = start_site("a")
    a = site.machines["a"]
    a.sh(f"mkdir {STORE}; mount -t tmpfs tmpfs {STORE}")
    install(site, "a")
    expect_whole(site)
    assert "installed service" not in a.sh("systemctl stop quorum-exporter; ! quorum-exporter members list 2>&1")
    a.sh(f"mount -o remount,ro {STORE}; ! systemctl start quorum-exporter")
    a.expect("journalctl --unit=quorum-exporter", "(?s)Read-only file system.*status=1/")
    a.sh(f"mount -o remount,rw {STORE}")
    expect_whole(site)

    flags = re.search("repeat the command with (.*)", a.sh("cd; mkdir data; ! quorum-exporter members list 2>&1"))[1]
    assert "voter" in a.sh(f"cd; quorum-exporter members list {flags}")
    assert "installed service" not in a.sh("cd; ! quorum-exporter members list --storage.path data 2>&1")


def test_new_addresses_disks_and_cas_after_init(start_site: Callable) -> None:
    def is_quiet() -> None:
        assert "alertmanager_peers" not in a.sh("quorum-exporter status --json")
    site = start_site("a", "b", "c")
    a, b, c = site.machines.values()
    install(site, "abc")
    expect_whole(site)
    eventually(is_quiet)
    for name, machine in site.machines.items():
        machine.sh(r"systemctl stop quorum-exporter prometheus-alertmanager; sed -i -E 's/^(10\.9\.[123])\.2 /\1.20 /' /etc/hosts")
        host = site.hosts[name]
        host.address += "0"
        host.ip("address flush dev uplink", f"address add {host.address}/24 dev uplink", f"route add default via {host.router}")
    for machine in site.machines.values():
        machine.sh("systemctl start quorum-exporter prometheus-alertmanager")

    def advises_although_all_are_listed() -> None:
        assert len(json.loads(a.sh("amtool cluster show --output=json"))["peers"]) == 3
        assert "run each machine's 'install' again" in a.sh("quorum-exporter status --json")
    eventually(advises_although_all_are_listed)
    a.expect("quorum-exporter alerts test || true", "Alertmanagers are no peers")
    for name, machine in site.machines.items():
        machine.sh(f"~/{name}/install")
    a.expect("amtool cluster show --output=json", r"(?s)(\.20:9094.*){3}")
    eventually(is_quiet)

    wipe = f"systemctl stop quorum-exporter; rm -r {STORE}"
    removal = re.search("quorum-exporter members remove c", c.sh(f"{wipe}; ~/c/install"))[0]
    eventually(lambda: a.sh(removal))
    expect_whole(site)

    said = c.sh(f"{wipe}; ~/c/install")
    for machine in [b, c]:
        machine.sh(wipe)
    a.sh("systemctl stop quorum-exporter; " + re.search("'(quorum-exporter recover --storage.*?)'", said)[1], input="y\n")
    for machine in site.machines.values():
        machine.sh("systemctl start quorum-exporter")
    expect_whole(site)

    # These share the site, because three machines take long to install.
    return_to_the_ca_of_the_store(site)
    remove_the_machines_that_are_not_listed(site)
    start_again_with_another_ca(site)


def return_to_the_ca_of_the_store(site: Site) -> None:
    a = site.machines["a"]
    a.sh(re.search("in this cluster: (.*)", a.sh("rm /etc/quorum-exporter/authority.pem; ! ~/a/install 2>&1"))[1])
    assert "a is up to date" in a.sh("~/a/install")

    said = a.sh("""cd; mv setup former; mkdir setup; cp -r former/setup.yml former/secrets setup
        quorum-exporter init --update; ! setup/a/install 2>&1""")
    stale, update = re.search(r"another CA.\n.*Fetch the former ca, put it beside\ssetup.yml, delete (\S+), and run '(.*?)'", said).groups()
    a.sh(f"cd; rm -r setup/ca; cp -r former/ca setup; rm setup/{stale}; {update}")
    # Only new connections show that the others accept the new certificate.
    a.sh("~/setup/a/install; systemctl restart quorum-exporter")
    expect_whole(site)


def remove_the_machines_that_are_not_listed(site: Site) -> None:
    a = site.machines["a"]
    said = a.sh("cd; sed -i '/^  [bc]: /d' setup/setup.yml; quorum-exporter init --update; setup/a/install")
    for name in "bc":
        removal = re.search(f"{name} is not in setup.yml. If that is intended, remove it: (.*)", said)[1]
        eventually(lambda removal=removal: a.sh(removal))
        site.destroy(name)
    expect_whole(site)


def start_again_with_another_ca(site: Site) -> None:
    """The new cluster reads the targets from the machine's file."""
    a = site.machines["a"]
    said = a.sh("cd; quorum-exporter init a.example --no-password --output other; ! other/a/install 2>&1")
    store = re.search(r"(?s)has a store in (\S+), of a cluster with another CA.*stop quorum-exporter and delete that directory", said)[1]
    a.sh(f"systemctl stop quorum-exporter; rm -r {store}")
    a.sh("~/other/a/install")
    expect_whole(site)
