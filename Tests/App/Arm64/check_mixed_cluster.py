"""An arm64 node under qemu, beside two x86-64 nodes. For `make test-arm64`."""

import http.server
import json
import re
import socket
import threading
from collections import defaultdict
from contextlib import ExitStack
from pathlib import Path

from network import Host, Network
from programs import ROOT, Cluster, eventually, serve

ARM_PROGRAM = ROOT / ".build-arm64/quorum-exporter"
ARM = "c"
# An emulated, unoptimised node needs longer for everything.
FLAGS = ["--watch.file=targets.json", "--watch.interval=5s", "--raft.election-timeout=5s", "--health.down-after=15s",
         "--raft.snapshot-entries=100"]
SECONDS = 600


class MixedCluster(Cluster):
    def start(self, name: str, *flags: str) -> None:
        native = self.command
        if name == ARM:
            self.command = [ARM_PROGRAM, *native[1:]]
        try:
            super().start(name, *flags)
        finally:
            self.command = native


class Digests:
    """The digests of their views that the nodes send each other. No API shows them, so they are read from the router's packets."""

    # Field 3 of a HealthAttachment, which is a ViewDigest with an index, a format and a value.
    FIELD = re.compile(rb"\x1a[\x0d-\x0f]\x08(?P<index>[\x80-\xff]*[\x00-\x7f])\x10.\x19(?P<value>.{8})", re.DOTALL)
    IPV4 = 0x0800

    def __init__(self, stack: ExitStack, hosts: dict[str, Host]) -> None:
        self._names = {socket.inet_aton(host.address): name for name, host in hosts.items()}
        self._sent: defaultdict[bytes, set[tuple[str, bytes]]] = defaultdict(set)
        self._lock, self._is_over = threading.Lock(), threading.Event()
        packets = stack.enter_context(socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(self.IPV4)))
        packets.settimeout(0.2)
        reader = threading.Thread(target=self._read, args=[packets])
        reader.start()
        stack.callback(reader.join)
        stack.callback(self._is_over.set)

    def compare(self) -> int:
        """Fails if two values for one index differ. Returns for how many indexes both architectures have sent one."""
        with self._lock:
            for sent in self._sent.values():
                assert len({value for _, value in sent}) == 1, sent
            return sum({name == ARM for name, _ in sent} == {True, False} for sent in self._sent.values())

    def _read(self, packets: socket.socket) -> None:
        while not self._is_over.is_set():
            try:
                packet = packets.recv(65_536)
            except TimeoutError:
                continue
            if sender := self._names.get(packet[12:16]):
                with self._lock:
                    for field in self.FIELD.finditer(packet):
                        self._sent[field["index"]].add((sender, field["value"]))


class Site(http.server.BaseHTTPRequestHandler):
    state = "up"

    def do_GET(self) -> None:
        self.send_response(200 if Site.state == "up" else 503)
        self.end_headers()

    def log_message(self, *arguments: object) -> None:
        pass


def test_an_arm64_node_follows_leads_and_returns_with_equal_digests(cleanup: ExitStack, tmp_path: Path, binary: Path,
                                                                    network: Network) -> None:
    hosts = {name: Host(cleanup, network, number) for number, name in enumerate("abc", 1)}
    digests, router = Digests(cleanup, hosts), hosts["a"].router
    serve(cleanup, http.server.ThreadingHTTPServer((router, 8080), Site))
    pages, port = [f"http://{router}:8080/{number}" for number in range(4)], f"{router}:8080"
    # C's `char` is unsigned on Arm, which would show in bytes above 127.
    groups = [{"targets": targets, "labels": {"module": module, "site": "Zürich 東京"}}
              for module, targets in [("http_2xx", pages), ("tcp_connect", [port]), ("icmp", [router])]]
    (tmp_path / "targets.json").write_text(json.dumps(groups, ensure_ascii=False), encoding="utf-8")
    cluster = MixedCluster(cleanup, tmp_path, binary, *FLAGS, launcher=lambda name: hosts[name].launcher,
                           hosts=[host.address for host in hosts.values()])

    def hand_over(leader: str) -> None:
        cluster.run("transfer-leadership", "--to", leader, name="b")
        assert cluster.leader() == leader

    def agree(step: str, state: str, leader: str | None = None) -> None:
        """Changes the pages' state, and waits until each node shows it. A `leader` must keep its term all the while."""
        if leader:
            eventually(lambda: hand_over(leader), SECONDS)
        term = leader and cluster.metrics(leader)["quorum_view_term"]
        compared, Site.state = digests.compare(), state

        def check() -> None:
            for name in cluster.running:
                shown = {key: target["state"] for key, target in cluster.targets(name).items()}
                assert shown == dict.fromkeys(pages, state) | {port: "up", router: "up"}, cluster.log(name)[-3000:]
            assert ARM not in cluster.running or digests.compare() > compared
        eventually(check, SECONDS, pause=1)
        assert not leader or cluster.metrics(leader).get("quorum_view_term") == term, cluster.log(leader)[-3000:]
        print(f"{step}: the pages are {state}, and the digests are equal at {digests.compare()} indexes")

    agree("arm64 follows", "up", leader="a")
    agree("arm64 leads", "down", leader=ARM)
    agree("arm64 still leads", "up", leader=ARM)
    cluster.kill(ARM)
    agree("arm64 was killed", "down")
    cluster.start(ARM)
    agree("arm64 has opened its store again", "down")
    cluster.kill("a")
    agree("the quorum needs arm64", "up")
    assert all(process.poll() is None for process in cluster.running.values())
    assert not list(tmp_path.glob("*/diverged"))
