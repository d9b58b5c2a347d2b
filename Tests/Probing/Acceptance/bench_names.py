"""Measures the delay of each verdict in name_table.py, and the queries that reach the name server.

It needs root and an idle machine, because a node repeats a query whose response is late.
"""

import re
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest
from check_mdns import wait_for_fifty_names
from name_table import ROWS, TABLE, Scene, play_rows, vanish_behind_a_rate_limit
from programs import eventually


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
        scene.wait_for_start()
        time.sleep(600 if scene.neighbours else 20)
        situation.fault(scene)
        began, return_delay = time.monotonic(), None
        delay, has_paged = scene.follow(situation.state, situation.outage if situation.returns else 120)
        if situation.returns:
            scene.fellows_zone, scene.zone = scene.zone, situation.repair or situation.zone
            return_delay, has_paged = scene.follow("up", 100)
        first, second = (sum(0 <= asked - began - start < 60 for asked in scene.queries) for start in (0, 60))
        return Outcome(delay, (first, second), return_delay, has_paged)


@pytest.fixture(scope="module")
def outcomes(request: pytest.FixtureRequest) -> Iterator[dict]:
    yield from play_rows(play, request)


@pytest.mark.parametrize("row", ROWS, ids=lambda row: f"{row[0]}, {row[1]}")
def test_a_situation(row: tuple[str, int], outcomes) -> None:
    situation, outcome = TABLE[row[0]], outcomes[row].result()
    print(row, outcome)
    # The verdict takes two probes, and that of many targets waits for the last of them.
    assert outcome.delay is not None and outcome.delay <= (0.5 if situation.state == "up" else 18)
    assert outcome.has_paged == (situation.state == "down" and not situation.returns)
    if situation.returns:
        assert outcome.return_delay is not None and outcome.return_delay <= situation.return_limit
    # A single name gets a whole search for each probe.
    single = (100 + 17 * situation.dead_neighbours,) * 2
    limits = situation.limits if row[1] + situation.fellows > 1 else tuple(map(min, single, situation.limits))
    assert outcome.queries[0] <= limits[0] and outcome.queries[1] <= limits[1]


def test_150_vanished_names_exceed_a_rate_limit_only_in_their_first_minute(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    scene = vanish_behind_a_rate_limit(cleanup, tmp_path, binary)
    time.sleep(180)
    print("150 vanished names:", scene.limiter.counts)
    assert max(scene.limiter.counts[1], scene.limiter.counts[2]) <= 1000


@pytest.mark.parametrize("suffix", ["", ".local"])
def test_fifty_names_with_a_ttl_of_0_cost_one_query_a_probe(suffix: str, binary: Path, cleanup: ExitStack, tmp_path: Path) -> None:
    began = time.monotonic()
    wait_for_fifty_names(suffix, binary, cleanup, tmp_path)
    log = cleanup.enter_context((tmp_path / "dnsmasq.log").open())
    log.read()
    lines: list[str] = []

    def other_queries() -> int:
        lines.extend(line for line in log if "query[" in line)
        needed = sum(bool(re.search(r"query\[A\] host\S+\.home\.example ", line)) for line in lines)
        assert needed >= 5 * 50
        return len(lines) - needed
    # A whole search, once a minute, has up to three more. A few slow responses may be asked for again.
    assert eventually(other_queries) <= 3 * 50 * ((time.monotonic() - began) // 60) + 20
