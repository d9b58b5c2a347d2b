"""A real node on the stores of the last releases. It needs no root, unlike test_released_stores.py, which restarts a whole cluster."""

import base64
import gzip
import json
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
from preload import shifted_clock
from programs import ROOT, eventually, fetch, free_addresses, start

FIXTURES: Path = ROOT / "Tests/Consensus/LogStorageTests/Fixtures"
# The node's wall clock starts soon after the newest store was written, because the notices would expire.
SOON_AFTER: int = 1_799_540_000


@pytest.mark.parametrize(("commit", "names", "notices"), [
    pytest.param("c6657c6d", ["cache", "http://127.0.0.1:8015/health?token=frozen", "loading", "orders", "shop", "spare0", "spare1",
                              "spare2", "spare3"], ["frozen notice"], id="1.5.0"),
    pytest.param("c6e35d3e", ["dead", "http://127.0.0.1:8020/health?token=xxxxx#8f5b",
                              "http://127.0.0.1:8020/v3/0123456789abcdef0123456789abcdef", "planned", "returned", "serviced", "shop",
                              "steady"], ["frozen notice"], id="2.0.0"),
    pytest.param("2.1.0", ["dead", "http://127.0.0.1:8021/v3/xxxxx#1b62", "planned", "posted", "returned", "serviced",
                           "shop.example#MX#127.0.0.1:8053", "timed"], ["frozen notice"], id="2.1.0"),
])
def test_a_node_continues_with_the_targets_and_the_notice_of_the_store(
        tmp_path: Path, cleanup: ExitStack, binary: Path, commit: str, names: list[str], notices: list[str]) -> None:
    store = FIXTURES / f"store-{commit}.gz.txt"
    (tmp_path / "data").mkdir(mode=0o700)
    (tmp_path / "data/quorum.sqlite").write_bytes(gzip.decompress(base64.b64decode(store.read_text())))
    web, peer = free_addresses(2)
    program = [*shifted_clock(tmp_path, SOON_AFTER - time.time()), binary]

    def run(*words: str) -> str:
        return subprocess.check_output([*program, *words, "--storage.path=data"], cwd=tmp_path, text=True, timeout=150)

    # The store is that of one voter among three, which could not lead alone.
    run("recover", f"--cluster.advertise-address={peer}", "--yes")
    start(cleanup, tmp_path, "a", *program, "serve", "--cluster.member=a", "--storage.path=data", f"--web.listen-address={web}",
          f"--cluster.listen-address={peer}")

    def targets() -> list[str]:
        assert 'quorum_member_up{member="a"} 1' in fetch(f"http://{web}/metrics")
        return sorted(target["name"] for target in json.loads(fetch(f"http://{web}/api/v1/targets"))["targets"])
    assert eventually(targets, pause=0.2) == names
    assert [notice["text"] for notice in json.loads(run("notice", "list", "--json"))] == notices
