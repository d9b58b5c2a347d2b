"""Nodes on the data of the real release 0.3.0, which cannot be recorded again.

`stores.tar.gz` has the storage directories of three members that were killed, and `facts.txt` has what their cluster showed.
"""

import base64
import json
import re
import socket
import subprocess
import time
from datetime import datetime
from pathlib import Path

import pytest
from preload import shifted_clock
from programs import ROOT, eventually, fetch, samples, start

DATA = Path(__file__).with_name("release-0.3.0")
FACTS = set((DATA / "facts.txt").read_text().splitlines())
WEB_PORTS = {"n0": 10310, "n1": 10320, "n2": 10330}
# The nodes' wall clocks start here, because the plan and the history would expire.
SOON_AFTER = datetime.fromisoformat("2026-12-28T07:00:00Z")


@pytest.fixture
def start_node(network, cleanup, tmp_path, binary):
    """In a network namespace, because the stores name their ports."""
    clock = shifted_clock(tmp_path, SOON_AFTER.timestamp() - time.time())
    (tmp_path / "modules.yml").write_text("modules: {port: {prober: tcp, timeout: 2s}}")
    cleanup.enter_context(socket.create_server(("127.0.0.1", 8001), backlog=4096))
    # With the long `down-after`, a member that starts late adds no transition.
    return lambda name: start(
        cleanup, tmp_path, name, *network.launcher, *clock, binary, "serve", "--cluster.name=bars", f"--cluster.member={name}",
        f"--storage.path={name}", f"--web.listen-address=127.0.0.1:{WEB_PORTS[name]}", "--probe.config-file=modules.yml",
        f"--cluster.listen-address=127.0.0.1:{WEB_PORTS[name] + 1}", "--health.down-after=2m")


def facts(binary, directory, name, members):
    """The lines of `facts.txt` that a node shows, once it has applied new entries. Metrics come from all members, because any may lead."""
    def get(path, member=name):
        return fetch(f"http://127.0.0.1:{WEB_PORTS[member]}{path}")
    assert samples(get("/metrics")).get("quorum_round_timestamp_seconds", 0) > SOON_AFTER.timestamp()
    shown = set()
    for member in members:
        for series, value in samples(get("/metrics", member)).items():
            labels = tuple(re.findall(r'(\w+)="(.*?)"', series))
            shown.add(f"{series.partition('{')[0]} {labels} {value}")
    notices = subprocess.check_output([binary, "notice", "list", "--json", f"--storage.path={name}"], cwd=directory, timeout=150)
    shown |= {f"notice {notice['text']}" for notice in json.loads(notices)}
    shown |= {f"plan {plan['reason']}" for plan in json.loads(get("/api/v1/status")).get("planned_maintenance", [])}
    history = json.loads(get("/api/v1/target?name=127.0.0.1:8002"))["history"]
    return FACTS & (shown | {f"outage {outage['start']} {outage['reason']}" for outage in history["outages"]})


def test_three_nodes_continue_on_the_stores(start_node, binary, tmp_path):
    subprocess.run(["tar", "-xf", DATA / "stores.tar.gz"], cwd=tmp_path, check=True)
    for name in WEB_PORTS:
        start_node(name)

    def check():
        for name in WEB_PORTS:
            assert facts(binary, tmp_path, name, WEB_PORTS) == FACTS
    eventually(check)


def test_a_node_continues_on_the_backup(start_node, binary, tmp_path):
    (tmp_path / "backup").write_bytes(base64.b64decode((ROOT / "Tests/Consensus/LogStorageTests/Fixtures/backup-f565eb9.txt").read_text()))
    subprocess.run([binary, "recover", "--from=backup", "--storage.path=n0", "--yes"], cwd=tmp_path, check=True, timeout=150)
    start_node("n0")

    def check():
        # The cluster has a new identity and one member, which is too few for the target that names n0 and n1.
        assert facts(binary, tmp_path, "n0", ["n0"]) >= {fact for fact in FACTS if not re.search("cluster_info|n1|n2", fact)}
    eventually(check)
