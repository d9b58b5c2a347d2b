"""Real nodes behind a router's dnsmasq, which forwards to a provider's dnsmasq, which asks the zone's server. Each part breaks in turn.

In some cases the router is Unbound, which asks the servers of the zones itself.

It needs root. BrokenZoneTests has the rules in virtual time.
"""

# What names without a TTL cost:
# - Pi-hole gives LAN names a TTL of 0, so each probe looks the name up again. At the default interval, a name with only IPv4 addresses then
#   costs each node 13 queries a minute. Each search domain that is tried in vain adds two queries.
# - By default, Pi-hole refuses a client beyond 1,000 queries a minute. Fifty such names in the second search domain cost a node up to 1,000
#   queries in the first minute of an outage, and then up to 850 a minute (`make bench-names`).
# - If you have that many names, raise the limit or give the names a TTL. Also raise the limit if a later search domain has a wildcard,
#   because a vanished name then costs more queries.

import json
import os
import socket
import socketserver
import struct
import subprocess
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ProcessPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest
from alertmanagers import Alertmanager, Webhook
from network import Network
from programs import ROOT, Cluster, eventually, serve, start
from scripted_dns import AAAA, NS, NXDOMAIN, REFUSED, SERVFAIL, TXT, A, Query, record, start_name_server

SITE, ROUTER, PROVIDER, ZONE, NOBODY, DOCKER = "127.0.0.2", "127.0.0.1", "127.0.0.3", "127.0.0.4", "127.0.0.9", "127.0.0.11"
TTL_SECONDS = 5
UNBOUND: Path = ROOT / ".build-unbound"
# The servers of the root and of all top-level domains. There are 13, as for `com`, so Unbound does not give up on all of them in an outage.
REGISTRIES: list[str] = [f"127.0.1.{number}" for number in range(1, 14)]


def healthy(query: Query) -> list[bytes]:
    if query.kind == TXT:
        return [query.response(record(TXT, b"\2ok", TTL_SECONDS))]
    return [query.response(record(A, socket.inet_aton(SITE), TTL_SECONDS)) if query.kind == A else query.response()]


def failing(code: int | None, kinds: tuple[int, ...] = (A, AAAA)) -> Callable[["Scene"], None]:
    """The zone's server responds with this code, or not at all."""
    def respond(query: Query) -> list[bytes]:
        if query.kind not in kinds:
            return healthy(query)
        return [] if code is None else [query.response(code=code)]
    return lambda scene: setattr(scene, "zone", respond)


def authoritative(responses: list[bytes]) -> list[bytes]:
    return [response[:2] + bytes([response[2] | 0x04]) + response[3:] for response in responses]


def registry(query: Query) -> list[bytes]:
    if query.kind == NS and not query.name:
        return authoritative([query.response(record(NS, b"\4root\7example\0", 518_400))])
    return authoritative([query.response(code=NXDOMAIN)])


def cut_the_uplink(scene: "Scene") -> None:
    rule = f"add rule ip uplink input ip daddr {{ {', '.join([ZONE, *REGISTRIES])} }} drop"
    subprocess.run(["nft", f"add table ip uplink; add chain ip uplink input {{ type filter hook input priority 0; }}; {rule}"], check=True)
    scene.faults.callback(subprocess.run, ["nft", "delete table ip uplink"], check=True)


def cut_the_uplink_with_the_root_cached(scene: "Scene") -> None:
    assert scene.code_for("", NS) == 0
    cut_the_uplink(scene)


def limit_the_rate(scene: "Scene") -> None:
    rule = f"add rule ip limits input ip daddr {ROUTER} udp dport 53 limit rate over 60/minute drop"
    subprocess.run(["nft", f"add table ip limits; add chain ip limits input {{ type filter hook input priority 0; }}; {rule}"], check=True)
    scene.faults.callback(subprocess.run, ["nft", "delete table ip limits"], check=True)


@dataclass
class Case:
    play: Callable[["Scene"], None]
    fault: Callable[["Scene"], None]
    count: int = 1
    nodes: str = "a"
    suffix: str = ".shop.example"
    resolver: str = f"nameserver {ROUTER}\n"
    router_flags: tuple[str, ...] = ()
    # If this is set, the router is Unbound with these settings.
    unbound: tuple[str, ...] | None = None
    # The most queries of a node in the first minute, and in each later one. The head of this file has these for fifty names.
    limits: tuple[int, int] = (1000, 850)
    # If this is set, the hosts are targets of `dns_lookup` with these labels.
    lookup: dict[str, str] | None = None


class Scene:
    """The Alertmanager's name is in the zone too, so each notification shows that a node keeps that address."""

    def __init__(self, stack: ExitStack, directory: Path, binary: Path, case: Case) -> None:
        self.stack, self.directory, self.case, self.zone = stack, directory, case, healthy
        network = Network(stack, directory)
        (directory / "resolv.conf").write_text(case.resolver)
        start_name_server(stack, lambda query: authoritative(self.zone(query)), ZONE, may_block=False)
        self.servers: dict[str, subprocess.Popen] = {}
        if case.unbound is None:
            self.start_server("provider")
            self.start_server("router")
        else:
            self.start_unbound(case.unbound)
        serve(stack, socketserver.TCPServer((SITE, 80), lambda *_: None))
        self.webhook = Webhook(stack)
        self.alertmanager = Alertmanager(
            stack, directory / "alertmanager", self.webhook, address=f"{SITE}:9093", receivers=("pager", "heartbeat", "tickets"))
        self.hosts = [f"host{number}" for number in range(case.count)]
        # With so many healthy targets, the others page one by one, and not as "most targets are down".
        addresses = {host: host + case.suffix for host in self.hosts} | {f"well{number}": SITE for number in range(case.count)}
        addresses["nas"] = "nas.lan"
        self.names = list(addresses)
        groups = [{"targets": [f"{address}:80"], "labels": {"member": name}} for name, address in addresses.items()]
        for host, group in zip(self.hosts if case.lookup else [], groups, strict=False):
            group.update(targets=[addresses[host]], labels={"member": host, "module": "dns_lookup"} | case.lookup)
        (directory / "targets.json").write_text(json.dumps(groups))
        self.cluster = Cluster(stack, directory, binary, "--watch.file=tcp=targets.json", "--alert.warnings",
                               "--alert.alertmanager=http://pager.shop.example:9093", names=case.nodes, launcher=lambda _: network.launcher)
        self.faults = stack.enter_context(ExitStack())
        self.cluster.wait_for(dict.fromkeys(self.names, "up"))
        self.webhook.wait_for("firing", "QuorumLeaderAlive")
        case.fault(self)
        self.began = time.monotonic()

    def start_server(self, name: str) -> None:
        address, *flags = {
            "provider": [PROVIDER, "--local=/#/", f"--server=/shop.example/{ZONE}"],
            "router": [ROUTER, f"--listen-address={DOCKER}", f"--server={PROVIDER}", "--local=/lan/", f"--host-record=nas.lan,{SITE}",
                       "--log-queries", *self.case.router_flags],
        }[name]
        self.servers[name] = start(self.stack, self.directory, name, "dnsmasq", "--no-daemon", f"--conf-file={os.devnull}", "--no-resolv",
                                   "--no-hosts", "--bind-interfaces", f"--listen-address={address}", *flags)
        eventually(lambda: socket.create_connection((address, 53)).close(), 30, pause=0.1)

    def start_unbound(self, settings: tuple[str, ...]) -> None:
        for address in REGISTRIES:
            start_name_server(self.stack, registry, address, may_block=False)
        lines = ["server:", f"interface: {ROUTER}", 'username: ""', 'chroot: ""', 'directory: ""', 'pidfile: ""', "use-syslog: no",
                 "log-queries: yes", "do-ip6: no", "do-not-query-localhost: no", "module-config: iterator", "local-zone: lan static",
                 f'local-data: "nas.lan A {SITE}"', *settings]
        for zone, addresses in {".": REGISTRIES, "com": REGISTRIES, "example": REGISTRIES, "shop.example": [ZONE]}.items():
            lines += ["stub-zone:", f"name: {zone}", *(f"stub-addr: {address}" for address in addresses)]
        (self.directory / "unbound.conf").write_text("\n".join(lines) + "\n")
        libraries = ":".join(map(str, UNBOUND.glob("usr/lib/*-linux-gnu")))
        start(self.stack, self.directory, "router", "env", f"LD_LIBRARY_PATH={libraries}", UNBOUND / "usr/sbin/unbound", "-d", "-c",
              self.directory / "unbound.conf")
        eventually(lambda: socket.create_connection((ROUTER, 53)).close(), 30, pause=0.1)

    def stop_server(self, name: str) -> None:
        self.servers[name].kill()
        self.servers[name].wait()
        self.faults.callback(self.start_server, name)

    def repair(self) -> None:
        self.zone = healthy
        self.faults.close()

    def queries(self, about: str = "") -> int:
        lines = (self.directory / "router.log").read_text().splitlines()
        return sum(("query[" in line or line.endswith(" IN")) and about in line for line in lines)

    def code_for(self, name: str, kind: int = A) -> int:
        """The router's response code for the name's records."""
        labels = b"".join(bytes([len(label)]) + label.encode() for label in [*filter(None, name.split(".")), ""])
        with socket.socket(type=socket.SOCK_DGRAM) as client:
            client.settimeout(60)
            client.sendto(struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels + struct.pack("!2H", kind, 1), (ROUTER, 53))
            return client.recv(512)[3] & 15

    def report(self, figures: str) -> None:
        print(f"{self.directory.name}: {figures}; random names: {self.queries(' quorum-')}", flush=True)

    def stay_up(self, seconds: float) -> None:
        until = time.monotonic() + seconds
        while time.monotonic() < until:
            assert {target["state"] for target in self.cluster.targets().values()} == {"up"}
            time.sleep(3)
        assert not self.webhook.about("QuorumServerDown")

    def wait_until_down(self) -> None:
        targets = self.cluster.wait_for({name: "down" if name in self.hosts else "up" for name in self.names})
        assert {targets[host]["reason"] for host in self.hosts} == {"DNS lookup failed"}


def goes_down(scene: Scene) -> None:
    counts = [scene.queries()]
    for seconds in (60, 58):
        scene.stay_up(seconds)
        counts.append(scene.queries())
    for minute in (3, 4, 5):
        time.sleep(max(0, scene.began + 60 * minute - time.monotonic()))
        counts.append(scene.queries())
    scene.wait_until_down()
    paged = max(scene.webhook.wait_for("firing", "QuorumServerDown", host) for host in scene.hosts) - scene.began
    each_minute = [(after - before) // len(scene.case.nodes) for before, after in zip(counts, counts[1:], strict=False)]
    scene.report(f"paged after {paged:.0f} s; queries of a node in each minute: {each_minute}")
    # Of many names, the last pages with Alertmanager's next notification, and dnsmasq may have refused some of its queries.
    assert paged < (240 if len(scene.hosts) == 1 else 360)
    assert each_minute[0] <= scene.case.limits[0] and max(each_minute[1:]) <= scene.case.limits[1]
    assert scene.cluster.metrics()["quorum_resolver_failing"] == 0
    scene.repair()
    scene.cluster.wait_for(dict.fromkeys(scene.names, "up"))
    scene.webhook.wait_for("resolved", "QuorumServerDown", "host0")
    assert not scene.webhook.about("QuorumResolverFailing")


def goes_down_after_a_restart(scene: Scene) -> None:
    scene.cluster.kill("a")
    scene.cluster.start("a")
    time.sleep(100)
    scene.wait_until_down()


def survives_a_gap(scene: Scene) -> None:
    scene.stay_up(110)
    scene.repair()
    scene.stay_up(120)


def stays_up_without_a_warning(scene: Scene) -> None:
    scene.stay_up(270)
    assert scene.cluster.metrics()["quorum_resolver_failing"] == 0
    assert scene.queries(" quorum-") == 0


def stays_up_with_a_warning(scene: Scene) -> None:
    while not scene.webhook.about("QuorumResolverFailing"):
        assert time.monotonic() - scene.began < 720
        scene.stay_up(5)
    scene.report(f"warned after {time.monotonic() - scene.began:.0f} s; queries: {scene.queries()}")
    scene.repair()
    scene.stay_up(70)

    def is_resolved() -> None:
        """A resolved warning waits minutes for its notification, so this asks Alertmanager."""
        assert not scene.alertmanager.alerts("QuorumResolverFailing")
    eventually(is_resolved)


def stays_up_while_unbound_avoids_the_zone(scene: Scene) -> None:
    scene.stay_up(200)
    scene.repair()
    scene.stay_up(200)
    assert (scene.code_for("missing.com"), scene.code_for("host0.shop.example")) == (NXDOMAIN, SERVFAIL)
    while scene.code_for("host0.shop.example") == SERVFAIL:
        assert time.monotonic() - scene.began < 720
        scene.stay_up(5)
    scene.stay_up(45)


def is_not_down_after_a_restart(scene: Scene) -> None:
    """The restarted node has no addresses, and so no results. Without an outage, it would blame the zone within three minutes."""
    scene.stay_up(200)
    scene.repair()
    scene.cluster.kill("a")
    scene.cluster.start("a")
    time.sleep(200)
    assert (scene.code_for("missing.com"), scene.code_for("host0.shop.example")) == (NXDOMAIN, SERVFAIL)
    assert json.loads(scene.cluster.succeed("watch", "show", "host0", "--json"))["history"]["outages"] == []


def lookups_go_down(reason: str) -> Callable[[Scene], None]:
    def play(scene: Scene) -> None:
        def are_down() -> None:
            targets = scene.cluster.targets()
            assert {(targets[host]["state"], targets[host].get("reason")) for host in scene.hosts} == {("down", reason)}
        eventually(are_down, 420, pause=3)
        # The lookups and the Alertmanager's name may each cause one check a minute, of `com` and `example`. Lost queries are repeated.
        assert scene.queries(" quorum-") <= 8 * (1 + (time.monotonic() - scene.began) // 60)
        scene.report(f"down after {time.monotonic() - scene.began:.0f} s")
        scene.repair()
        eventually(lambda: scene.cluster.wait_for(dict.fromkeys(scene.names, "up")), 420)
    return play


def lookups_never_go_down(scene: Scene) -> None:
    while (seconds := time.monotonic() - scene.began) < 330:
        if seconds > 150:
            scene.repair()
        assert "down" not in {target["state"] for target in scene.cluster.targets().values()}
        time.sleep(3)
    assert not scene.webhook.about("QuorumServerDown")


TEXTS = {"quorum_dns_type": "TXT"}
SEARCH = {"suffix": "", "resolver": f"nameserver {ROUTER}\nsearch lan shop.example\n"}
KUBERNETES = f"nameserver {ROUTER}\nsearch shop.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n"
CASES = {
    "the zone fails for three nodes": Case(goes_down, failing(SERVFAIL), nodes="abc"),
    "the zone of fifty short names fails": Case(goes_down, failing(SERVFAIL), count=50, **SEARCH),
    # A query that gets no response is repeated, so the first minute has the limit of a dead name server in name_table.py.
    "the server of fifty short names is dead": Case(goes_down, failing(None), count=50, limits=(1600, 850), **SEARCH),
    "the zone and the first of two resolvers fail": Case(
        goes_down, failing(SERVFAIL), resolver=f"nameserver {NOBODY}\nnameserver {ROUTER}\n"),
    "the zone fails behind Docker's address": Case(goes_down, failing(SERVFAIL), resolver=f"nameserver {DOCKER}\noptions ndots:0\n"),
    "a node with a pod's search domains starts meanwhile": Case(goes_down_after_a_restart, failing(SERVFAIL), resolver=KUBERNETES),
    "the zone fails for less than two minutes": Case(survives_a_gap, failing(SERVFAIL)),
    "only AAAA fails": Case(stays_up_without_a_warning, failing(SERVFAIL, kinds=(AAAA,))),
    "the zone is refused": Case(stays_up_with_a_warning, failing(REFUSED)),
    "the router is dead": Case(stays_up_with_a_warning, lambda scene: scene.stop_server("router")),
    # As a resolver does that has the domain's NSEC records in its cache.
    "the provider is dead, and the router denies random names": Case(
        stays_up_with_a_warning, lambda scene: scene.stop_server("provider"),
        router_flags=("--local=/example/", f"--server=/shop.example/{PROVIDER}")),
    "the router drops queries beyond a rate": Case(stays_up_with_a_warning, limit_the_rate, count=50),
    "the zone fails behind Unbound": Case(goes_down, failing(SERVFAIL), unbound=()),
    # With these settings, Unbound gives up on the zone's server sooner, and avoids it for 8 minutes instead of 15.
    "Unbound loses its uplink for a while": Case(
        stays_up_while_unbound_avoids_the_zone, cut_the_uplink, count=5, unbound=("infra-cache-max-rtt: 12000", "infra-host-ttl: 480")),
    "a node restarts while Unbound recovers": Case(
        is_not_down_after_a_restart, cut_the_uplink, count=5, unbound=("infra-cache-max-rtt: 12000", "infra-host-ttl: 480")),
    "only the type of fifty lookups fails": Case(
        lookups_go_down("rcode SERVFAIL"), failing(SERVFAIL, kinds=(TXT,)), count=50, unbound=(), lookup=TEXTS),
    "the zone is silent to lookups": Case(
        lookups_go_down("silent"), failing(None, kinds=(TXT,)), lookup=TEXTS),
    "Unbound loses its uplink under fifty lookups": Case(
        lookups_never_go_down, cut_the_uplink_with_the_root_cached, count=50, unbound=("infra-cache-max-rtt: 12000",), lookup=TEXTS),
}


def play(name: str, directory: Path, binary: Path) -> None:
    with ExitStack() as stack:
        CASES[name].play(Scene(stack, directory, binary, CASES[name]))


@pytest.fixture(scope="module")
def outcomes(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory, binary: Path) -> Iterator[dict[str, Future]]:
    """Starts all selected cases at once, because they mostly wait. Each has a process and a network namespace of its own."""
    chosen = [item.callspec.params["name"] for item in request.session.items if item.parent is request.node]
    with ProcessPoolExecutor(len(chosen)) as pool:
        yield {name: pool.submit(play, name, tmp_path_factory.mktemp("zones"), binary) for name in chosen}


@pytest.mark.parametrize("name", CASES)
def test_a_case(name: str, outcomes: dict[str, Future]) -> None:
    outcomes[name].result()
