"""How often a node reads its target file, which takes long with thousands of targets."""

import ctypes
import json
import os
import struct
from collections.abc import Callable
from pathlib import Path

from programs import HOST, Cluster, eventually

MODULES: list[str] = ["http_2xx", "icmp", "ssh_banner", "tcp_connect", "tls_connect"]
IN_CLOSE_NOWRITE: int = 0x10
IN_OPEN: int = 0x20


def count_readings(file: Path, action: Callable[[], None]) -> int:
    libc: ctypes.CDLL = ctypes.CDLL(None)
    with open(libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC), "rb", buffering=0) as events:
        # The kernel merges equal events that follow each other, so a close has to part two opens.
        assert libc.inotify_add_watch(events.fileno(), bytes(file), IN_OPEN | IN_CLOSE_NOWRITE) >= 0
        action()
        return sum(mask == IN_OPEN for _, mask, _, _ in struct.iter_unpack("iIII", events.read(65_536) or b""))


def test_a_file_that_is_edited_while_its_node_is_stopped_is_read_once(tmp_path: Path, start_cluster: Callable[..., Cluster]) -> None:
    file: Path = tmp_path / "targets.yml"

    def write(prefix: str) -> None:
        file.write_text(json.dumps([
            {"targets": [HOST if module == "icmp" else f"{HOST}:1"], "labels": {"module": module, "member": f"{prefix}-{module}"}}
            for module in MODULES]))

    def expect(prefix: str) -> None:
        assert sorted(cluster.targets()) == [f"{prefix}-{module}" for module in MODULES]

    def restart() -> None:
        cluster.start("a")
        eventually(lambda: expect("new"), pause=0.1)
    write("old")
    (tmp_path / "modules.yml").write_text("modules: {other: {prober: tcp}}")
    cluster: Cluster = start_cluster("--watch.file=targets.yml", "--watch.interval=1h", "--probe.config-file=modules.yml", names="a")
    eventually(lambda: expect("old"), pause=0.1)
    cluster.kill("a")
    write("new")
    assert count_readings(file, restart) == 1
