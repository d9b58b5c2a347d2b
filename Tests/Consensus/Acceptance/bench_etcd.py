"""Times commits and failovers of three nodes on loopback, and of three etcd members with the same timeouts.

One client writes over HTTP, and waits for each response. Our write is a member's maintenance, and etcd's is a put through its JSON gateway.
Both systems respond once a majority has synced the entry, and the leader has applied it.

A failover lasts from the signal to the response to a write. The client asks the survivors for their status every 5 ms, and writes to the
first one that leads, so no request waits for the former leader.
"""

import argparse
import json
import random
import signal
import socket
import statistics
import tempfile
import time
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from pathlib import Path

from programs import Cluster, eventually, fetch, free_addresses, start

COMMITS: int = 1_000
SETTLING_SECONDS: float = 3


def post(connection: HTTPConnection, path: str, body: bytes) -> None:
    connection.request("POST", path, body)
    response = connection.getresponse()
    text = response.read()
    assert response.status == 200, text


class Nodes(Cluster):
    def status(self, name: str) -> dict:
        return json.loads(self.get("/api/v1/status", name))

    def leads(self, name: str) -> bool:
        return self.status(name)["role"] == "leader"

    def connect(self, name: str) -> HTTPConnection:
        connection = HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(30)
        connection.sock.connect(str(self.directory / f"{name}.socket"))
        return connection

    def write(self, connection: HTTPConnection, number: int) -> None:
        post(connection, f"/api/v1/members/maintenance?member=a&for=600&reason={number}", b"")


class Etcd:
    def __init__(self, stack: ExitStack, directory: Path) -> None:
        self.stack, self.directory = stack, directory
        self.clients: dict[str, str] = dict(zip("abc", free_addresses(3), strict=True))
        self.peers: dict[str, str] = {name: f"http://{address}" for name, address in zip("abc", free_addresses(3), strict=True)}
        self.running = {}
        for name in "abc":
            self.start(name)

    def start(self, name: str) -> None:
        client, peer = f"http://{self.clients[name]}", self.peers[name]
        self.running[name] = start(
            self.stack, self.directory, f"etcd-{name}", "etcd", f"--name={name}", "--heartbeat-interval=100", "--election-timeout=1000",
            f"--listen-client-urls={client}", f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}", "--initial-cluster=" + ",".join(map("=".join, self.peers.items())))

    def status(self, name: str) -> dict:
        return json.loads(fetch(f"http://{self.clients[name]}/v3/maintenance/status", b"{}"))

    def leads(self, name: str) -> bool:
        status = self.status(name)
        return status.get("leader") == status["header"]["member_id"]

    def connect(self, name: str) -> HTTPConnection:
        return HTTPConnection(self.clients[name], timeout=30)

    def write(self, connection: HTTPConnection, number: int) -> None:
        post(connection, "/v3/kv/put", b'{"key": "YQ==", "value": "YQ=="}')


def leader_of(system: Nodes | Etcd, names: str = "abc") -> str:
    def find() -> str:
        leaders = [name for name in names if system.leads(name)]
        assert len(leaders) == 1
        return leaders[0]
    return eventually(find, pause=0.005)


def commits(system: Nodes | Etcd) -> list[float]:
    seconds = []
    with closing(system.connect(leader_of(system))) as connection:
        for number in range(COMMITS):
            began = time.monotonic()
            system.write(connection, number)
            seconds.append(time.monotonic() - began)
    return seconds


def failover(system: Nodes | Etcd, number: signal.Signals) -> float:
    # The random part lets the signal fall anywhere between two heartbeats.
    time.sleep(SETTLING_SECONDS + random.random())
    former = leader_of(system)
    began = time.monotonic()
    system.running[former].send_signal(number)
    with closing(system.connect(leader_of(system, "abc".replace(former, "")))) as connection:
        system.write(connection, 0)
    seconds = time.monotonic() - began
    system.running[former].kill()
    system.running[former].wait()
    system.start(former)
    eventually(lambda: system.status(former))
    return seconds


def measure(name: str, system: Nodes | Etcd, runs: int) -> None:
    leader_of(system)
    time.sleep(SETTLING_SECONDS)
    for what, seconds in {
        "a commit": commits(system),
        "the leader is killed": [failover(system, signal.SIGKILL) for _ in range(runs)],
        "the leader is frozen": [failover(system, signal.SIGSTOP) for _ in range(runs)],
    }.items():
        print(f"| {name} | {what} | {len(seconds)} | {statistics.median(seconds) * 1e3:.2f} ms | {max(seconds) * 1e3:.2f} ms |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--runs", type=int, default=7, help="failovers of each kind")
    options = parser.parse_args()
    print("| system | measurement | count | median | worst |\n" + "| --- " * 5 + "|")
    with tempfile.TemporaryDirectory() as directory:
        with ExitStack() as stack:
            measure("quorum-exporter", Nodes(stack, Path(directory), options.program), options.runs)
        with ExitStack() as stack:
            measure("etcd", Etcd(stack, Path(directory)), options.runs)


if __name__ == "__main__":
    main()
