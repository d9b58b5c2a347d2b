"""The verdicts and pages of real nodes in the situations of name_table.py. It needs root.

NameTableTests bounds delays and queries in virtual time, and bench_names.py measures them. check_docker_names.py has a real Docker.
"""

import re
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from name_table import DOCKER, LIVE, REFUSE, REFUSED, TABLE, Scene, Situation, play_rows, vanish_behind_a_rate_limit
from programs import eventually
from scripted_dns import NXDOMAIN, SERVFAIL

# A verdict has to outlast the whole search that each name gets once a minute.
WATCHED_SECONDS: int = 80
LARGEST_ROWS: list[tuple[str, int]] = [(name, max(situation.counts)) for name, situation in TABLE.items()]


def expect_state(scene: Scene, state: str) -> None:
    assert scene.states() == {state}


def expect_pages(scene: Scene, hosts: list[str]) -> None:
    assert scene.pages() == set(hosts)


def expect_lasting_state(scene: Scene, state: str) -> None:
    """The state lasts, and the targets page if and only if it is "down"."""
    paging = scene.hosts if state == "down" else []
    watched_until = time.monotonic() + WATCHED_SECONDS
    while time.monotonic() < watched_until:
        expect_state(scene, state)
        assert scene.pages() <= set(paging)
        time.sleep(3)
    eventually(lambda: expect_pages(scene, paging), pause=2)


def expect_recovery_without_a_page(scene: Scene) -> None:
    paged: set[str] = set()

    def is_up() -> None:
        paged.update(scene.pages())
        expect_state(scene, "up")
    eventually(is_up, pause=1)
    assert paged == set()


def play(name: str, count: int, directory: Path, binary: Path) -> None:
    situation = TABLE[name]
    with ExitStack() as stack:
        scene = Scene(stack, directory, binary, situation, count)
        scene.wait_for_start()
        situation.fault(scene)
        began, state = time.monotonic(), situation.state
        eventually(lambda: expect_state(scene, state), pause=1)
        if situation.returns:
            # The repair comes earlier than in the benchmark, so that a test that is delayed still makes it within the hold.
            time.sleep(max(0, began + situation.outage - 10 - time.monotonic()))
            scene.fellows_zone, scene.zone = scene.zone, situation.repair or situation.zone
            expect_recovery_without_a_page(scene)
            state = "up"
        expect_lasting_state(scene, state)


@pytest.fixture(scope="module")
def outcomes(request: pytest.FixtureRequest) -> Iterator[dict]:
    yield from play_rows(play, request)


@pytest.mark.parametrize("row", LARGEST_ROWS, ids=lambda row: f"{row[0]}, {row[1]}")
def test_a_situation(row: tuple[str, int], outcomes) -> None:
    outcomes[row].result()


def test_150_vanished_names_stay_down_behind_a_rate_limit(cleanup, tmp_path, binary) -> None:
    scene = vanish_behind_a_rate_limit(cleanup, tmp_path, binary)
    # The first minute exceeds the limit, so the name server refuses until the end of the second.
    time.sleep(120)
    eventually(lambda: expect_state(scene, "down"), seconds=300, pause=2)
    expect_lasting_state(scene, "down")


def test_names_that_return_at_the_end_of_their_maintenance_do_not_page_after_a_short_hold(cleanup, tmp_path, binary) -> None:
    scene = Scene(cleanup, tmp_path, binary, Situation(REFUSE, hold=10, fellows=90, labels={"rack": "1", "__watch_interval__": "10s"}), 5)
    scene.wait_for_start()
    scene.node.succeed("maintenance", "on", "--label=rack=1", "--for=1h", "--reason=move")
    healthy, scene.zone, scene.fellows_zone = scene.zone, {}, {}
    # The pause between the lookups of a missing name grows to its maximum.
    time.sleep(65)
    scene.asked.clear()

    def begins_a_pause() -> None:
        assert "host2.lan" in scene.asked
    eventually(begins_a_pause)
    # So the hold has room for only one probe, which comes within that pause.
    time.sleep(6)
    scene.zone = healthy
    scene.node.succeed("maintenance", "off", "--label=rack=1")
    expect_recovery_without_a_page(scene)


@pytest.mark.parametrize("zone, otherwise, state", [
    ({"{}": SERVFAIL}, NXDOMAIN, "down"),
    ({"{}": SERVFAIL, "{}.lan": SERVFAIL}, NXDOMAIN, "no result"),
    ({}, SERVFAIL, "no result"),
    ({"{}": REFUSED}, NXDOMAIN, "no result"),
    ({"{}": SERVFAIL, "{}.lan": [LIVE]}, NXDOMAIN, "up"),
], ids=["a stopped container", "a failing search domain", "a dead upstream server", "REFUSED", "a LAN name"])
def test_a_name_that_docker_has_never_resolved(zone, otherwise, state, cleanup, tmp_path, binary) -> None:
    scene = Scene(cleanup, tmp_path, binary, Situation(REFUSE, zone=zone, otherwise=otherwise, resolver=DOCKER), 1)
    command = [*scene.node.launcher("a"), binary, "probe", "host0:80", "--timeout=60s"]
    output = subprocess.run(command, capture_output=True, text=True, timeout=150).stdout
    assert re.findall("^(?:up|down|no result)", output, re.MULTILINE) == [state], output
