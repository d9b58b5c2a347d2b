"""One table for names on real nodes: the verdict, its delay, and the queries that reach the name server. It needs root.

Each situation runs with one name and with fifty, at the default interval. Each has a process and a network namespace of its own.
`pytest -rP` prints the figures. NameTableTests has further cases in virtual time, and check_docker_names.py has a real Docker.
"""

import json
import re
import socket
import socketserver
import struct
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from check_mdns import LAN, ROUTER
from network import ip
from programs import Cluster, serve
from scripted_dns import AAAA, NXDOMAIN, SERVFAIL, A, Query, record, start_name_server

# The first two are on the node's own subnet, as containers are.
LIVE, DEAD, FAR = "10.7.0.2", "10.7.0.9", "127.0.0.2"
DOCKER = "nameserver 127.0.0.11\nsearch lan\noptions ndots:0\n"
PAGE = re.compile(r'^quorum_alert_due\{(?=.*alertname="QuorumServerDown")(?=.*member="host)', re.MULTILINE)


class Scene:
    """A node, its name server and its targets. `zone` has addresses or an error code for each name, with `{}` in place of the host."""

    def __init__(self, stack: ExitStack, directory: Path, binary: Path, situation: "Situation", count: int) -> None:
        self.hosts = [f"host{number}" for number in range(count)]
        self.zone, self.ttl, self.otherwise, self.queries = situation.zone, situation.ttl, situation.otherwise, []
        self.neighbours = [f"old{number}" for number in range(situation.dead_neighbours)]
        lan = LAN(stack, directory)
        ip("link add site type bridge", f"address add {LIVE}/24 dev site", f"address add {DEAD}/24 dev site", "link set site up")
        for host in (LIVE, FAR, ROUTER):
            serve(stack, socketserver.TCPServer((host, 80), lambda *_: None))
        for host in ("127.0.0.1", "127.0.0.11", ROUTER):
            start_name_server(stack, self.respond, host)
        (directory / "resolv.conf").write_text(situation.resolver)
        launcher = lan.network.launcher
        if situation.uses_multicast:
            lan.add("a")
            launcher = lan.machines["a"].launcher
            start_multicast_responder(stack)
        groups = [{"targets": [f"{host}{situation.suffix}:80"], "labels": {"member": host}} for host in self.hosts + self.neighbours]
        # With so many healthy targets, the others page one by one, and not as "most targets are down".
        self.healthy = [f"healthy{number}" for number in range(len(groups) + 1)]
        groups += [{"targets": [f"{ROUTER}:81"], "labels": {"member": name, "__watch_interval__": "1h"}} for name in self.healthy]
        stack.enter_context(socket.create_server((ROUTER, 81), backlog=4096))
        (directory / "targets.json").write_text(json.dumps(groups))
        self.node = Cluster(stack, directory, binary, "--watch.file=tcp=targets.json", names="a", launcher=lambda _: launcher,
                            hosts=[lan.machines["a"].address] if situation.uses_multicast else None)

    def respond(self, query: Query) -> list[bytes]:
        self.queries.append(time.monotonic())
        host, dot, domain = query.name.partition(".")
        known = self.zone.get("{}" + dot + domain, self.otherwise) if host in self.hosts else self.otherwise
        if host in self.neighbours and domain == "lan":
            known = [DEAD]
        if not isinstance(known, list):
            return [] if known is None else [query.response(code=known)]
        packed = [socket.inet_pton(socket.AF_INET6 if ":" in text else socket.AF_INET, text) for text in known]
        return [query.response(*[record(query.kind, data, self.ttl) for data in packed if len(data) == {A: 4, AAAA: 16}.get(query.kind)])]

    def states(self) -> set[str]:
        return {target["state"] for name, target in self.node.targets().items() if name in self.hosts}

    def follow(self, state: str, seconds: float) -> tuple[float | None, bool]:
        """From when on all targets are in this state, and whether one of them has paged."""
        began, since, has_paged = time.monotonic(), None, False
        while (now := time.monotonic() - began) < seconds:
            since = (now if since is None else since) if self.states() == {state} else None
            if now > 10:
                has_paged = has_paged or bool(PAGE.search(self.node.get("/metrics")))
            time.sleep(1 if now < 10 or since is None else 4)
        return since, has_paged


def start_multicast_responder(stack: ExitStack) -> None:
    """The router responds by mDNS for all names that begin with `host`."""
    def respond(request, client, server):
        query = Query(request[0], over_tcp=False)
        if query.name.startswith("host") and not request[0][2] & 0x80:
            answer = record(A, socket.inet_aton(ROUTER), 120, owner=query.message[12:-4])
            request[1].sendto(struct.pack("!6H", 0, 0x8400, 0, 1, 0, 0) + answer, ("224.0.0.251", 5353))

    class Responder(socketserver.UDPServer):
        allow_reuse_address = True
    server = serve(stack, Responder(("224.0.0.251", 5353), respond))
    server.socket.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton("224.0.0.251") + socket.inet_aton(ROUTER))
    server.socket.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(ROUTER))


def filtering(verdict: str) -> Callable[[Scene], object]:
    rules = f"add table ip t; add chain ip t i {{ type filter hook input priority 0; }}; add rule ip t i tcp dport 80 {verdict}"
    return lambda scene: subprocess.run(["nft", rules], check=True)


def serving(zone: dict, otherwise: int | None = NXDOMAIN) -> Callable[[Scene], object]:
    return lambda scene: vars(scene).update(zone=zone, otherwise=otherwise)


@dataclass
class Situation:
    fault: Callable[[Scene], object]
    # The state of the targets, and the most queries of fifty names in the outage's first minute and in its second.
    state: str = "down"
    limits: tuple[int, int] = (1000, 850)
    # Whether the zone is repaired after 20 s, which is within the hold.
    returns: bool = False
    zone: dict = field(default_factory=lambda: {"{}.lan": [LIVE]})
    ttl: int = 0
    otherwise: int = NXDOMAIN
    resolver: str = "nameserver 127.0.0.1\nsearch a.test lan\n"
    suffix: str = ""
    uses_multicast: bool = False
    # So many other names have refused for ten minutes.
    dead_neighbours: int = 0


REFUSE = filtering("reject with tcp reset")
BOTH_FAMILIES, ONLY_IPV6 = {"{}.lan": [LIVE, "::1"]}, {"{}.lan": ["::1"]}
CONTAINER = {"zone": {"{}": [LIVE]}, "ttl": 600, "resolver": DOCKER}
TABLE = {
    "the service refuses": Situation(REFUSE),
    "the host times out": Situation(filtering("drop")),
    "the host is unreachable": Situation(filtering("reject with icmp type host-unreachable")),
    "the route is gone": Situation(lambda scene: ip("address flush dev site")),
    "the name vanishes": Situation(serving({}), limits=(1100, 920)),
    "the name returns": Situation(serving({}), returns=True, limits=(1100, 850)),
    # Such a name needs two queries for each probe also while it is healthy.
    "one family returns": Situation(serving(ONLY_IPV6), returns=True, zone=BOTH_FAMILIES, limits=(1600, 1400)),
    "one family returns beside dead names": Situation(
        serving(ONLY_IPV6), returns=True, zone=BOTH_FAMILIES, dead_neighbours=50, limits=(2400, 2250)),
    # c-ares repeats a query that gets no response.
    "the name server is dead": Situation(serving({}, None), state="up", limits=(1600, 1000)),
    "the name server fails": Situation(serving({}, SERVFAIL), state="up", limits=(600, 400)),
    "a .local name in DNS refuses": Situation(REFUSE, suffix=".local", zone={"{}.local": [LIVE]}),
    "a .local name in mDNS refuses": Situation(
        REFUSE, suffix=".local", zone={}, uses_multicast=True, resolver=f"nameserver {ROUTER}\nsearch lan\n", limits=(1100, 950)),
    # Its address stays alive, because another container has got it.
    "a container stops": Situation(serving({"{}": SERVFAIL}), **CONTAINER),
    "a container stops beside a wildcard": Situation(serving({"{}": SERVFAIL, "{}.lan": [FAR]}), **CONTAINER),
    "containers swap addresses": Situation(serving({"{}": [DEAD]}), **CONTAINER),
    "Docker forwards a TTL of 600": Situation(serving({"{}": [FAR]}), "up", (0, 0), **CONTAINER | {"zone": {"{}": [FAR]}}),
    "Docker's upstream fails for LAN names": Situation(
        serving({"{}": SERVFAIL, "{}.lan": SERVFAIL}), "up", (600, 400), zone={"{}": [LIVE]}, resolver=DOCKER),
    "Docker's upstream fails for all names": Situation(serving({}, SERVFAIL), "up", (800, 500), **CONTAINER),
}
ROWS = [(name, count) for name in TABLE for count in (1, 50)]
ROWS_AT_ONCE = 10


@dataclass
class Outcome:
    delay: float | None
    queries: tuple[int, int]
    # Only where the zone is repaired.
    return_delay: float | None
    has_paged: bool


def play(name: str, count: int, directory: Path, binary: Path) -> Outcome:
    situation = TABLE[name]
    with ExitStack() as stack:
        scene = Scene(stack, directory, binary, situation, count)
        scene.node.wait_for(dict.fromkeys(scene.hosts + scene.healthy, "up") | dict.fromkeys(scene.neighbours, "down"))
        time.sleep(600 if scene.neighbours else 20)
        situation.fault(scene)
        began, return_delay = time.monotonic(), None
        delay, has_paged = scene.follow(situation.state, 20 if situation.returns else 120)
        if situation.returns:
            scene.zone = situation.zone
            return_delay, has_paged = scene.follow("up", 100)
        first, second = (sum(0 <= asked - began - start < 60 for asked in scene.queries) for start in (0, 60))
        return Outcome(delay, (first, second), return_delay, has_paged)


@pytest.fixture(scope="module")
def outcomes(request, tmp_path_factory, binary):
    chosen = [item.callspec.params["row"] for item in request.session.items if getattr(item, "function", None) is test_a_situation]
    longest_first = sorted(chosen, key=lambda row: -TABLE[row[0]].dead_neighbours)
    with ProcessPoolExecutor(ROWS_AT_ONCE) as pool:
        yield {row: pool.submit(play, *row, tmp_path_factory.mktemp("names"), binary) for row in longest_first}


@pytest.mark.parametrize("row", ROWS, ids=lambda row: f"{row[0]}, {row[1]}")
def test_a_situation(row: tuple[str, int], outcomes) -> None:
    situation, outcome = TABLE[row[0]], outcomes[row].result()
    print(row, outcome)
    # The verdict takes two probes, and that of many targets waits for the last of them.
    assert outcome.delay is not None and outcome.delay <= (0.5 if situation.state == "up" else 18)
    assert outcome.has_paged == (situation.state == "down" and not situation.returns)
    if situation.returns:
        assert outcome.return_delay is not None and outcome.return_delay <= 12
    # A single name gets a whole search for each probe.
    single = (100 + 17 * situation.dead_neighbours,) * 2
    limits = situation.limits if row[1] > 1 else tuple(map(min, single, situation.limits))
    assert outcome.queries[0] <= limits[0] and outcome.queries[1] <= limits[1]


@pytest.mark.parametrize("zone, otherwise, state", [
    ({"{}": SERVFAIL}, NXDOMAIN, "down"),
    ({"{}": SERVFAIL, "{}.lan": SERVFAIL}, NXDOMAIN, "no result"),
    ({}, SERVFAIL, "no result"),
    ({"{}": 5}, NXDOMAIN, "no result"),
    ({"{}": SERVFAIL, "{}.lan": [LIVE]}, NXDOMAIN, "up"),
], ids=["a stopped container", "a failing search domain", "a dead upstream server", "REFUSED", "a LAN name"])
def test_a_name_that_docker_has_never_resolved(zone, otherwise, state, cleanup, tmp_path, binary) -> None:
    scene = Scene(cleanup, tmp_path, binary, Situation(REFUSE, zone=zone, otherwise=otherwise, resolver=DOCKER), 1)
    command = [*scene.node.launcher("a"), binary, "probe", "host0:80", "--timeout=60s"]
    output = subprocess.run(command, capture_output=True, text=True, timeout=150).stdout
    assert re.findall("^(?:up|down|no result)", output, re.MULTILINE) == [state], output
