"""Faults of names, which check_names.py and bench_names.py play on real nodes at the default interval."""

import json
import re
import socket
import socketserver
import struct
import subprocess
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ProcessPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from check_mdns import LAN, ROUTER
from network import ip
from programs import Cluster, serve
from scripted_dns import AAAA, NXDOMAIN, QUESTION_NAME, SERVFAIL, A, Query, record, start_name_server

# The first two are on the node's own subnet, as containers are.
LIVE, DEAD, FAR = "10.7.0.2", "10.7.0.9", "127.0.0.2"
DOCKER = "nameserver 127.0.0.11\nsearch lan\noptions ndots:0\n"
REFUSED = 5
PAGE = re.compile(r'^quorum_alert_due\{(?=.*alertname="QuorumServerDown")(?=.*member="(host\d+)")', re.MULTILINE)


class RateLimit:
    """Refuses a client beyond 1,000 queries a minute, until a minute has ended below that limit."""

    def __init__(self) -> None:
        self.began, self.counts = time.monotonic(), Counter()

    def refuses(self) -> bool:
        minute = (time.monotonic() - self.began) // 60
        self.counts[minute] += 1
        return max(self.counts[minute], self.counts[minute - 1]) > 1000


class Scene:
    """A node, its name server and its targets. `zone` has addresses or an error code for each name, with `{}` in place of the host."""

    def __init__(self, stack: ExitStack, directory: Path, binary: Path, situation: "Situation", count: int) -> None:
        self.hosts = [f"host{number}" for number in range(count)]
        self.zone, self.ttl, self.otherwise, self.queries = situation.zone, situation.ttl, situation.otherwise, []
        self.neighbours = [f"old{number}" for number in range(situation.dead_neighbours)]
        # These fail with the hosts, and are never repaired.
        self.fellows, self.fellows_zone = [f"fellow{number}" for number in range(situation.fellows)], None
        self.has_containers = situation.has_containers
        self.asked: set[str] = set()
        self.limiter = None
        lan = LAN(stack, directory)
        ip("link add site type bridge", f"address add {LIVE}/24 dev site", f"address add {DEAD}/24 dev site", "link set site up")
        for host in (LIVE, FAR, ROUTER):
            serve(stack, socketserver.TCPServer((host, 80), lambda *_: None))
        for host in ("127.0.0.1", "127.0.0.11", ROUTER):
            start_name_server(stack, self.respond, host, may_block=False)
        (directory / "resolv.conf").write_text(situation.resolver)
        launcher = lan.network.launcher
        if situation.uses_multicast:
            lan.add("a")
            launcher = lan.machines["a"].launcher
            start_multicast_responder(stack)
        groups = [{"targets": [f"{host}{situation.suffix}:80"], "labels": {"member": host, **situation.labels}}
                  for host in self.fellows[::2] + self.hosts + self.fellows[1::2] + self.neighbours]
        # With so many healthy targets, the others page one by one, and not as "most targets are down".
        self.healthy = [f"well{number}" for number in range(min(len(groups) + 1, 1000 - len(groups)))]
        groups += [{"targets": [f"{ROUTER}:81"], "labels": {"member": name, "__watch_interval__": "1h"}} for name in self.healthy]
        stack.enter_context(socket.create_server((ROUTER, 81), backlog=4096))
        (directory / "targets.json").write_text(json.dumps(groups))
        self.node = Cluster(stack, directory, binary, "--watch.file=tcp=targets.json", f"--alert.for={situation.hold}s", names="a",
                            launcher=lambda _: launcher, hosts=[lan.machines["a"].address] if situation.uses_multicast else None)

    def respond(self, query: Query) -> list[bytes]:
        self.queries.append(time.monotonic())
        self.asked.add(query.name)
        if self.limiter and self.limiter.refuses():
            return [query.response(code=REFUSED)]
        host, dot, domain = query.name.partition(".")
        zone = self.fellows_zone if host.startswith("fellow") and self.fellows_zone is not None else self.zone
        known = zone.get("{}" + dot + domain, self.otherwise) if host.startswith(("host", "fellow")) else self.otherwise
        if host in self.neighbours and domain == "lan":
            known = [DEAD]
        if not isinstance(known, list):
            return [] if known is None else [query.response(code=known)]
        packed = [socket.inet_pton(socket.AF_INET6 if ":" in text else socket.AF_INET, text) for text in known]
        # Docker compresses only the responses that it forwards.
        owner = query.message[12:-4] if self.has_containers and not domain.endswith("lan") else QUESTION_NAME
        size = {A: 4, AAAA: 16}.get(query.kind)
        return [query.response(*[record(query.kind, data, self.ttl, owner) for data in packed if len(data) == size])]

    def states(self) -> set[str]:
        return {target["state"] for name, target in self.node.targets().items() if name in self.hosts}

    def pages(self) -> set[str]:
        """The hosts whose page is due."""
        return set(PAGE.findall(self.node.get("/metrics")))

    def wait_for_start(self) -> None:
        self.node.wait_for(dict.fromkeys(self.hosts + self.fellows + self.healthy, "up") | dict.fromkeys(self.neighbours, "down"))

    def follow(self, state: str, seconds: float) -> tuple[float | None, bool]:
        """From when on all targets are in this state, and whether one of them has paged."""
        began, since, has_paged = time.monotonic(), None, False
        while (now := time.monotonic() - began) < seconds:
            since = (now if since is None else since) if self.states() == {state} else None
            if now > 10:
                has_paged = has_paged or bool(self.pages())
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
    """Only the benchmark checks `limits` and `return_limit`."""

    fault: Callable[[Scene], object]
    # The state of the targets, and the most queries of fifty names in the outage's first minute and in its second.
    state: str = "down"
    limits: tuple[int, int] = (1000, 850)
    # Whether the zone is repaired, and after how many seconds. That is within the hold.
    returns: bool = False
    outage: int = 20
    # The repaired zone, if it is not the first one.
    repair: dict | None = None
    # Within how many seconds the targets are up again. Many missing names, and new records, wait for a search.
    return_limit: int = 12
    hold: int = 30
    labels: dict = field(default_factory=dict)
    counts: tuple[int, ...] = (1, 50)
    fellows: int = 0
    zone: dict = field(default_factory=lambda: {"{}.lan": [LIVE]})
    ttl: int = 0
    otherwise: int = NXDOMAIN
    resolver: str = "nameserver 127.0.0.1\nsearch a.test lan\n"
    suffix: str = ""
    uses_multicast: bool = False
    has_containers: bool = False
    # So many other names refuse from the start.
    dead_neighbours: int = 0


REFUSE = filtering("reject with tcp reset")
BOTH_FAMILIES, ONLY_IPV6 = {"{}.lan": [LIVE, "::1"]}, {"{}.lan": ["::1"]}
# On a macvlan network, a LAN name can have the subnet and the TTL of a container.
FORWARDED = {"zone": {"{}": [LIVE]}, "ttl": 600, "resolver": DOCKER}
CONTAINER = FORWARDED | {"has_containers": True}
REFUSING, MOVED = serving({"{}.lan": ["127.0.0.9"]}), {"{}.a.test": [LIVE]}
ONE_OF_100 = {"returns": True, "repair": MOVED, "return_limit": 22, "counts": (1,), "fellows": 99, "limits": (2000, 1700)}
# The former record stays, so only a whole search finds the new one.
BESIDE_FORMER = ONE_OF_100 | {"repair": MOVED | {"{}.lan": ["127.0.0.9"]}}
TABLE = {
    "the service refuses": Situation(REFUSE),
    "the host times out": Situation(filtering("drop")),
    "the host is unreachable": Situation(filtering("reject with icmp type host-unreachable")),
    "the route is gone": Situation(lambda scene: ip("address flush dev site")),
    "the name vanishes": Situation(serving({}), limits=(1100, 920)),
    "the name returns": Situation(serving({}), returns=True, return_limit=15, limits=(1100, 850)),
    "the name returns in another domain": Situation(serving({}), returns=True, repair=MOVED, return_limit=22, limits=(1200, 850)),
    "one of 100 refusing names moves": Situation(REFUSING, **BESIDE_FORMER),
    "one of 100 vanished names moves": Situation(serving({}), **ONE_OF_100),
    "one of 100 moves at an interval of 10 s": Situation(
        REFUSING, labels={"__watch_interval__": "10s"}, **BESIDE_FORMER | {"return_limit": 27}),
    "one of 100 moves late in a hold of 5 minutes": Situation(serving({}), hold=300, outage=285, **ONE_OF_100),
    "the names fail over": Situation(REFUSING, returns=True, repair={"{}.lan": [FAR]}, counts=(500,), limits=(10_000, 8500)),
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
    # A node that asked again before the TTL's end would get a dead address.
    "Docker forwards a TTL of 600": Situation(serving({"{}": [DEAD]}), "up", (0, 0), **FORWARDED | {"zone": {"{}": [FAR]}}),
    "Docker's upstream fails for LAN names": Situation(
        serving({"{}": SERVFAIL, "{}.lan": SERVFAIL}), "up", (600, 400), zone={"{}": [LIVE]}, resolver=DOCKER),
    # Docker responds about a running container before it forwards anything.
    "Docker's upstream fails for all names": Situation(serving({"{}": [LIVE]}, SERVFAIL), "up", (800, 800), **CONTAINER),
    "Docker's upstream fails for a LAN name with a TTL of 600": Situation(
        serving({}, SERVFAIL), "up", (800, 500), suffix=".lan", **FORWARDED | {"zone": {"{}.lan": [LIVE]}}),
    "Docker's upstream fails for such a name without a dot": Situation(serving({}, SERVFAIL), "up", (800, 500), **FORWARDED),
    "a container with a dot stops while Docker's upstream fails": Situation(
        serving({}, SERVFAIL), limits=(800, 500), suffix=".site", **CONTAINER | {"zone": {"{}.site": [LIVE]}}),
    "a container stops while Docker's upstream fails": Situation(serving({}, SERVFAIL), limits=(800, 500), **CONTAINER),
}
ROWS = [(name, count) for name in TABLE for count in TABLE[name].counts]
ROWS_AT_ONCE = 10


def play_rows(play: Callable, request: pytest.FixtureRequest) -> Iterator[dict[tuple[str, int], Future]]:
    """Starts the rows that pytest has selected in a module. Each has a process and a network namespace of its own."""
    chosen = [item.callspec.params["row"] for item in request.session.items if item.parent is request.node and "row" in item.fixturenames]
    longest_first = sorted(chosen, key=lambda row: (-TABLE[row[0]].dead_neighbours, -TABLE[row[0]].outage))
    directories, binary = request.getfixturevalue("tmp_path_factory"), request.getfixturevalue("binary")
    with ProcessPoolExecutor(ROWS_AT_ONCE) as pool:
        yield {row: pool.submit(play, *row, directories.mktemp("names"), binary) for row in longest_first}


def vanish_behind_a_rate_limit(stack: ExitStack, directory: Path, binary: Path) -> Scene:
    scene = Scene(stack, directory, binary, Situation(REFUSE, ttl=300, suffix=".lan", resolver="nameserver 127.0.0.1\n"), 150)
    scene.wait_for_start()
    scene.zone, scene.limiter = {}, RateLimit()
    REFUSE(scene)
    return scene
