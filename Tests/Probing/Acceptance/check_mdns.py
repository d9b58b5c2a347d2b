"""Machines with `.local` names, as Raspberry Pis have: Debian's Avahi or systemd-resolved on a bridge in namespaces. It needs root."""

# What a user sees:
# - A `.local` host is off. The target is down. mDNS is slow to say so, so a single `probe` needs `--timeout=30s`, and `probe --target` can
#   report a failing resolver instead of a missing host. If systemd-resolved does mDNS while its name server times out, the target can be
#   `unknown`.
# - Avahi is not running on a majority of the nodes. The targets that it resolves are down.
# - A dead resolver takes no target down, except a `.local` name that only DNS knows, on a node that starts meanwhile.

import json
import os
import re
import signal
import socket
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest
from alertmanagers import Alertmanager, Target, Webhook
from healthy_sites import Site
from network import Host, Network, ip
from programs import ROOT, Cluster, eventually, start
from scripted_dns import NXDOMAIN, REFUSED, SERVFAIL, A, Query, record, start_name_server

AVAHI: Path = ROOT / ".build-avahi"
RESOLVED: Path = ROOT / ".build-resolved"
MOUNTS: str = 'for file in nsswitch.conf passwd group; do mount --bind "$0/$file" /etc/$file; done; mount --bind "$0/run" /run; exec "$@"'
ROUTER: str = "10.8.0.1"
NAS: str = "10.8.0.3"
PROXY: str = "10.8.0.100"
WILDCARD: str = f"--address=/home.example/{PROXY}"


class Machine:
    """It announces `name`.local. Without a `host`, it is the router, on which the test itself runs."""

    def __init__(self, lan: "LAN", name: str, host: Host | None, address: str) -> None:
        self.lan, self.name, self.host, self.address = lan, name, host, address
        self.directory: Path = lan.directory / f"machine-{name}"
        (self.directory / "run").mkdir(parents=True)
        for file, text in {
            "passwd": "root:x:0:0::/:/bin/sh\navahi:x:0:0::/:/bin/false\nsystemd-resolve:x:0:0::/:/bin/false\n",
            "group": "root:x:0:\navahi:x:0:\n",
            "avahi.conf": f"[server]\nhost-name={name}\nenable-dbus=no\nuse-ipv6=no\nallow-interfaces={'uplink' if host else 'lan'}\n",
        }.items():
            (self.directory / file).write_text(text)
        patterns = ["lib/*-linux-gnu", "usr/lib/*-linux-gnu", "usr/lib/*-linux-gnu/systemd"]
        libraries = ":".join(str(path) for root in [AVAHI, RESOLVED] for pattern in patterns for path in root.glob(pattern))
        self.launcher = [*(host or lan.network).launcher, "sh", "-ec", MOUNTS, self.directory, "env", f"LD_LIBRARY_PATH={libraries}"]
        self.use_services("mdns4_minimal [NOTFOUND=return] dns")
        self.start()

    def start(self) -> None:
        self.avahi = start(self.lan.stack, self.directory, "avahi", *self.launcher, AVAHI / "usr/sbin/avahi-daemon", "--no-drop-root",
                           "--no-chroot", "--no-rlimits", "--file", self.directory / "avahi.conf")

        def has_name() -> None:
            command = [*self.launcher, "getent", "ahostsv4", f"{self.name}.local"]
            found = subprocess.run(command, capture_output=True, text=True, timeout=150)
            assert self.address in found.stdout, (self.directory / "avahi.log").read_text()
        eventually(has_name, 30)

    def stop(self) -> None:
        self.avahi.terminate()
        self.avahi.wait()

    def use_services(self, services: str) -> None:
        (self.directory / "nsswitch.conf").write_text(f"passwd: files\ngroup: files\nhosts: files {services}\n")

    def look_up(self, *command: str | Path) -> str:
        """The first address that `getent` or `probe` prints. Otherwise `down` for a missing name, `no result`, or the whole output."""
        output = subprocess.run([*self.launcher, *command], capture_output=True, text=True, timeout=150).stdout
        found = re.search(r"10\.8\.0\.\d+|^down(?=: name not found)|^no result", output, re.MULTILINE)
        return found[0] if found else output

    def use_resolved(self, domains: str, multicast: str = "yes") -> None:
        """Replaces Avahi by systemd-resolved, whose upstream server is the router."""
        self.stop()
        self.use_services("resolve [!UNAVAIL=return] dns")
        link = subprocess.check_output([*self.launcher, "ip", "-o", "link", "show", "uplink"], text=True).split(":")[0]
        for file, text in {
            "run/systemd/resolved.conf.d/test.conf": "[Resolve]\nMulticastDNS=yes\nLLMNR=no\nDNSSEC=no\nFallbackDNS=\n",
            # As systemd-networkd writes it.
            f"run/systemd/netif/links/{link}":
                f"ADMIN_STATE=configured\nOPER_STATE=routable\nDNS={ROUTER}\nDOMAINS={domains}\nMDNS={multicast}\n",
        }.items():
            (self.directory / file).parent.mkdir(parents=True, exist_ok=True)
            (self.directory / file).write_text(text)
        (self.lan.directory / "resolv.conf").write_text(f"nameserver 127.0.0.53\nsearch {domains or '.'}\n")
        self.resolved = start(self.lan.stack, self.directory, "resolved", *self.launcher, "SYSTEMD_LOG_TARGET=console",
                              RESOLVED / "lib/systemd/systemd-resolved")
        eventually((self.directory / "run/systemd/resolve/stub-resolv.conf").stat, 30, pause=0.1)


class LAN:
    """The router is pager.local, and the name server."""

    def __init__(self, stack: ExitStack, directory: Path) -> None:
        self.stack, self.directory, self.network = stack, directory, Network(stack, directory)
        self.respond: Callable[[Query], list[bytes]] = lambda query: [query.response(code=NXDOMAIN)]
        ip("link add lan type bridge mcast_snooping 0", f"address add {ROUTER}/24 dev lan", f"address add {PROXY}/32 dev lo",
           "link set lan up")
        (directory / "resolv.conf").write_text(f"nameserver {ROUTER}\nsearch home.example\n")
        self.machines: dict[str, Machine] = {}

    def start_dnsmasq(self, *flags: str) -> subprocess.Popen:
        """Its records have a TTL of 0, and it denies all other names."""
        dnsmasq = start(self.stack, self.directory, "dnsmasq", "dnsmasq", "--no-daemon", f"--conf-file={os.devnull}", "--no-resolv",
                        "--no-hosts", "--local=/#/", "--log-queries", *flags)
        eventually(lambda: socket.create_connection((ROUTER, 53)).close(), 30, pause=0.1)
        return dnsmasq

    def add(self, *names: str) -> None:
        for name in names:
            number = len(self.machines) + 2
            host, address = Host(self.stack, self.network, number), f"10.8.0.{number}"
            ip(f"address flush dev host{number}", f"link set host{number} master lan")
            host.ip("address flush dev uplink", f"address add {address}/24 dev uplink")
            self.machines[name] = Machine(self, name, host, address)
        self.machines["pager"] = Machine(self, "pager", None, ROUTER)

    def start_alertmanager(self, port: int) -> Webhook:
        webhook = Webhook(self.stack)
        Alertmanager(self.stack, self.directory / f"alertmanager-{port}", webhook, address=f"{ROUTER}:{port}")
        return webhook

    def start_cluster(self, binary: Path, names: str, targets: dict[str, str], *flags: str, module: str = "tcp") -> Cluster:
        groups = [{"targets": [address], "labels": {"member": name}} for name, address in targets.items()]
        (self.directory / "targets.json").write_text(json.dumps(groups))
        cluster = Cluster(self.stack, self.directory, binary, f"--watch.file={module}=targets.json", "--alert.for=2s", *flags, names="",
                          launcher=lambda name: self.machines[name].launcher)
        cluster.web = {name: f"{self.machines[name].address}:10310" for name in names}
        cluster.peers = {name: f"{name}.local:10311" if len(names) > 1 else "127.0.0.1:10311" for name in names}
        for name in names:
            cluster.start(name)
        return cluster


def knowing_only(name: str, otherwise: int) -> Callable[[Query], list[bytes]]:
    """A name server for which `name` is the router."""
    def respond(query: Query) -> list[bytes]:
        records = [record(A, socket.inet_aton(ROUTER), ttl=0)] if query.kind == A else []
        return [query.response(*records) if query.name == name else query.response(code=otherwise)]
    return respond


@pytest.fixture
def lan(cleanup: ExitStack, tmp_path: Path) -> LAN:
    """Its name server gives each query to `respond`."""
    lan = LAN(cleanup, tmp_path)
    start_name_server(cleanup, lambda query: lan.respond(query), ROUTER)
    return lan


def test_a_cluster_with_local_names_probes_and_pages(lan: LAN, binary: Path, cleanup: ExitStack) -> None:
    lan.add("a", "b", "c", "nas")
    webhook, nas, database = lan.start_alertmanager(9093), lan.machines["nas"], Target(cleanup, f"{ROUTER}:5432")
    with nas.host.visit():
        cleanup.enter_context(socket.create_server(("", 80), backlog=4096))
    cluster = lan.start_cluster(binary, "abc", {"nas": "nas.local:80", "off": "off.local:80", "db": database.address},
                                "--alert.alertmanager=http://pager.local:9093")
    # No node has ever seen off.local.
    assert cluster.wait_for({"nas": "up", "off": "down", "db": "up"})["off"]["reason"] == "name not found"
    webhook.wait_for("firing", "QuorumServerDown", "off")
    command = [*lan.machines["a"].launcher, binary, "probe", "off.local:80", "--timeout=30s"]
    assert "down: name not found" in subprocess.run(command, capture_output=True, text=True, timeout=150).stdout

    nas.stop()
    nas.host.ip("link set uplink down")
    webhook.wait_for("firing", "QuorumServerDown", "nas")
    for name in "abc":
        cluster.kill(name)
    for name in "abc":
        cluster.start(name)

    def each_has_looked() -> None:
        for name in "abc":
            assert cluster.metrics(name).get('quorum_target_probes_total{result="name not found"}', 0) >= 4
    eventually(each_has_looked)
    cluster.wait_for({"nas": "down", "off": "down", "db": "up"})
    assert "resolved" not in webhook.statuses("QuorumServerDown")
    nas.host.ip("link set uplink up")
    nas.start()
    webhook.wait_for("resolved", "QuorumServerDown", "nas")

    # The name server dies. Changing the hosts file expires all that the nodes have cached.
    asked: list[str] = []
    lan.respond = lambda query: asked.append(query.name) or []
    (lan.directory / "hosts").write_text("127.0.0.1 localhost changed\n")

    def is_looked_up() -> None:
        assert "pager.local" in asked
    eventually(is_looked_up)
    database.kill()
    webhook.wait_for("firing", "QuorumServerDown", "db")


def test_a_hung_avahi_stops_no_other_probe_and_no_page_to_another_alertmanager(lan: LAN, binary: Path, cleanup: ExitStack) -> None:
    lan.add("a")
    by_name, by_address, database = lan.start_alertmanager(9093), lan.start_alertmanager(9094), Target(cleanup, f"{ROUTER}:5432")
    Target(cleanup, f"{ROUTER}:80")
    lan.respond = knowing_only("db.local", otherwise=NXDOMAIN)
    stuck = {f"host{number}": f"host{number}.local:80" for number in range(40)}
    os.kill(lan.machines["a"].avahi.pid, signal.SIGSTOP)
    cluster = lan.start_cluster(binary, "a", stuck | {"db": "db.local:5432", "web": "pager.local:80"},
                                "--alert.alertmanager=http://pager.local:9093", f"--alert.alertmanager=http://{ROUTER}:9094")
    cluster.wait_for(dict.fromkeys([*stuck, "web"], "unknown") | {"db": "up"})
    database.kill()
    by_address.wait_for("firing", "QuorumServerDown", "db")
    assert by_name.notifications == []

    os.kill(lan.machines["a"].avahi.pid, signal.SIGCONT)
    by_name.wait_for("firing", "QuorumServerDown", "db")
    cluster.wait_for(dict.fromkeys([*stuck, "db"], "down") | {"web": "up"})


def test_a_failing_name_server_neither_hides_mdns_nor_takes_its_own_local_names_down(lan: LAN, binary: Path, cleanup: ExitStack) -> None:
    """The stub of systemd-resolved fails for `.local` names in this way."""
    lan.add("a")
    Target(cleanup, f"{ROUTER}:80")
    lan.respond = knowing_only("db.local", otherwise=SERVFAIL)
    cluster = lan.start_cluster(binary, "a", {"db": "db.local:80", "web": "pager.local:80", "off": "off.local:80"})
    states = {"db": "up", "web": "up", "off": "down"}
    cluster.wait_for(states)
    asked: list[tuple[str, int]] = []
    lan.respond = lambda query: asked.append((query.name, query.kind)) or [query.response(code=SERVFAIL)]

    def has_failed_often() -> None:
        assert asked.count(("db.local", A)) >= 5
    eventually(has_failed_often)
    assert {name: target["state"] for name, target in cluster.targets().items()} == states


# For each machine and name: what `getent ahosts` finds, and what a probe finds. `*` is the wildcard's address, or nothing without one.
# DNS has dns.local and web.ns.svc.cluster.local as they are, and db.local only below the search domain.
NAMES: list[str] = ["nas.local", "off.local", "dns.local", "db.local", "web.ns.svc.cluster.local", "app"]
TABLE: dict[str, list[tuple[str, str]]] = {
    "avahi": [(NAS, NAS), ("", "down"), ("", ROUTER), ("", ROUTER), (ROUTER, ROUTER), ("*", "*")],
    "stopped avahi": [("*", "down"), ("*", "down"), (ROUTER, ROUTER), (ROUTER, ROUTER), (ROUTER, ROUTER), ("*", "*")],
    "resolved": [(NAS, NAS), ("", "down"), (ROUTER, ROUTER), ("", ROUTER), (ROUTER, ROUTER), ("*", "*")],
    "only its stub": [(NAS, NAS), ("*", "down"), (ROUTER, ROUTER), (ROUTER, ROUTER), (ROUTER, ROUTER), ("*", "*")],
    "no mdns": [("*", "*"), ("*", "*"), (ROUTER, ROUTER), (ROUTER, ROUTER), (ROUTER, ROUTER), ("*", "*")],
}


@pytest.mark.parametrize("wildcard", [False, True])
@pytest.mark.parametrize("kind", TABLE)
def test_names_resolve_as_on_the_machine(kind: str, wildcard: bool, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    lan = LAN(cleanup, tmp_path)
    lan.start_dnsmasq(f"--host-record=dns.local,db.local.home.example,web.ns.svc.cluster.local,{ROUTER}", *[WILDCARD] * wildcard)
    lan.add("a", "nas")
    machine = lan.machines["a"]
    if kind == "stopped avahi":
        machine.stop()
    if kind in {"resolved", "only its stub"}:
        machine.use_resolved("home.example dns.local cluster.local")
    if kind in {"no mdns", "only its stub"}:
        machine.use_services("dns")
    with ThreadPoolExecutor(2 * len(NAMES)) as pool:
        theirs = pool.map(lambda name: machine.look_up("getent", "ahosts", name), NAMES)
        ours = pool.map(lambda name: machine.look_up(binary, "probe", f"{name}:80", "--timeout=60s"), NAMES)
    expected = [(name, getent.replace("*", PROXY if wildcard else ""), probe.replace("*", PROXY if wildcard else "down"))
                for name, (getent, probe) in zip(NAMES, TABLE[kind], strict=True)]
    assert list(zip(NAMES, theirs, ours, strict=True)) == expected


@pytest.mark.parametrize("kind", ["avahi", "resolved"])
def test_a_host_that_is_off_from_the_start_pages_despite_a_wildcard(kind: str, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    lan = LAN(cleanup, tmp_path)
    lan.start_dnsmasq(WILDCARD)
    lan.add("a", "nas")
    webhook, nas = lan.start_alertmanager(9093), lan.machines["nas"]
    for address in [f"{PROXY}:80", f"{ROUTER}:81"]:
        Target(cleanup, address)
    with nas.host.visit():
        cleanup.enter_context(socket.create_server(("", 80), backlog=4096))
    nas.stop()
    if kind == "resolved":
        lan.machines["a"].use_resolved("home.example")
    cluster = lan.start_cluster(binary, "a", {"nas": "nas.local:80", "web": "pager.local:81"},
                                "--alert.alertmanager=http://pager.local:9093")
    cluster.wait_for({"nas": "down", "web": "up"})
    webhook.wait_for("firing", "QuorumServerDown", "nas")
    nas.start()
    webhook.wait_for("resolved", "QuorumServerDown", "nas")


@pytest.mark.parametrize("fault", ["dead resolved", "hung resolved", "dead upstream", "hung upstream", "no multicast"])
def test_a_fault_of_resolved_gives_no_result(fault: str, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    lan = LAN(cleanup, tmp_path)
    dnsmasq = lan.start_dnsmasq(f"--host-record=dns.local,{ROUTER}")
    lan.add("a")
    machine = lan.machines["a"]
    if fault == "no multicast":
        machine.use_resolved("home.example", multicast="no")
    else:
        machine.use_resolved("home.example local")
        (dnsmasq if "upstream" in fault else machine.resolved).send_signal(signal.SIGKILL if "dead" in fault else signal.SIGSTOP)
    for name in ["pager.local"] if fault == "no multicast" else ["dns.local", "app"]:
        assert machine.look_up(binary, "probe", f"{name}:80", "--timeout=60s") == "no result", name


@pytest.mark.parametrize("fault", ["dead resolved", "dead upstream", "hung upstream"])
def test_a_name_that_resolved_refuses_has_no_result_during_a_fault(fault: str, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    lan = LAN(cleanup, tmp_path)
    dnsmasq = lan.start_dnsmasq()
    lan.add("a")
    machine = lan.machines["a"]
    machine.use_resolved("", multicast="no")
    command = [binary, "probe", "webapp:80", "--timeout=60s"]
    assert machine.look_up(*command) == "down"
    (dnsmasq if "upstream" in fault else machine.resolved).send_signal(signal.SIGKILL if "dead" in fault else signal.SIGSTOP)
    assert machine.look_up(*command) == "no result"


def test_sites_that_redirect_to_their_containers_page_with_resolved(binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    lan = LAN(cleanup, tmp_path)
    lan.start_dnsmasq()
    lan.add("a")
    lan.machines["a"].use_resolved("", multicast="no")
    containers = {f"site{number}": f"webapp{number}" for number in range(49)} | {"pod": "web.shop.svc.cluster.local"}
    pages = {f"/{name}": (302, f"http://{container}:8080/") for name, container in containers.items()}
    site = Site(cleanup, pages | {"/well": (200, "")}, host=ROUTER)
    # With so many healthy targets, the others page one by one.
    healthy = {f"well{number}": f"{site.url}/well" for number in range(50)}
    webhook = lan.start_alertmanager(9093)
    cluster = lan.start_cluster(binary, "a", {name: f"{site.url}/{name}" for name in containers} | healthy,
                                f"--alert.alertmanager=http://{ROUTER}:9093", module="http_2xx")
    targets = cluster.wait_for(dict.fromkeys(containers, "down") | dict.fromkeys(healthy, "up"))
    assert {targets[name]["reason"] for name in containers} == {"name not found"}
    for name in containers:
        webhook.wait_for("firing", "QuorumServerDown", name)


@pytest.mark.parametrize("code", [SERVFAIL, REFUSED, None], ids=["SERVFAIL", "REFUSED", "no server"])
def test_a_host_that_is_off_is_down_in_a_lan_without_dns(code: int | None, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    lan = LAN(cleanup, tmp_path)
    if code is not None:
        start_name_server(cleanup, lambda query: [query.response(code=code)], ROUTER)
    lan.add("a")
    lan.machines["a"].use_resolved("")
    Target(cleanup, f"{ROUTER}:80")
    cluster = lan.start_cluster(binary, "a", {"off": "off.local:80", "web": "pager.local:80"})
    assert cluster.wait_for({"off": "down", "web": "up"})["off"]["reason"] == "name not found"


def wait_for_fifty_names(suffix: str, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    lan, names = LAN(cleanup, tmp_path), [f"host{number}{suffix}" for number in range(50)]
    lan.start_dnsmasq(WILDCARD, *[f"--host-record={name}.home.example,{ROUTER}" for name in names])
    lan.add("a")
    Target(cleanup, f"{ROUTER}:80")
    cluster = lan.start_cluster(binary, "a", {name: f"{name}:80" for name in names}, "--watch.interval=2s")
    cluster.wait_for(dict.fromkeys(names, "up"))


@pytest.mark.parametrize("suffix", ["", ".local"])
def test_fifty_names_with_a_ttl_of_0_are_up_beside_a_wildcard(suffix: str, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    wait_for_fifty_names(suffix, binary, cleanup, tmp_path)

    def control_names_after_five_probes() -> set[str]:
        log = (tmp_path / "dnsmasq.log").read_text()
        assert len(re.findall(r"query\[A\] host\S+\.home\.example ", log)) >= 5 * 50
        return set(re.findall(r"query\[A\] (quorum-\d+)", log))
    # A node tells each `.local` record from the wildcard once. A query that it repeats on a busy machine keeps its name.
    assert len(eventually(control_names_after_five_probes)) == (50 if suffix else 0)


def test_a_wildcard_does_not_replace_a_deleted_record(lan: LAN, binary: Path, cleanup: ExitStack) -> None:
    """At first the name server fails for all other names, which is no reason to discard the record."""
    lan.add("a")
    for address in [ROUTER, PROXY]:
        Target(cleanup, f"{address}:80")
    lan.respond = knowing_only("db.local.home.example", otherwise=SERVFAIL)
    cluster = lan.start_cluster(binary, "a", {"db": "db.local:80"})
    cluster.wait_for({"db": "up"})

    def wildcard(query: Query) -> list[bytes]:
        records = [record(A, socket.inet_aton(PROXY), ttl=0)] if query.kind == A else []
        return [query.response(*records) if query.name.endswith(".home.example") else query.response(code=NXDOMAIN)]
    lan.respond = wildcard
    cluster.wait_for({"db": "down"})
