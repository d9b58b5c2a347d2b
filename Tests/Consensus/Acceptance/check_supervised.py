"""A member runs on an older copy of its store, and cannot take part. No outlet shows it up. For `make test-repairs`."""

import json
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Alertmanager, Webhook
from programs import eventually
from restores import Restorable


def restore_b(cluster: Restorable) -> None:
    """`b` is down, and has a copy that is too old to heal beside a leader."""
    cluster.back_up("b")
    cluster.apply()
    cluster.pass_rounds(50)
    cluster.restore("b", stopping="b")
    eventually(lambda: expect_state(cluster, "down", "ac"))


def row(cluster: Restorable, asked: str) -> dict:
    return next(member for member in json.loads(cluster.get("/api/v1/view?proven=false", asked))["members"] if member["member"] == "b")


def expect_state(cluster: Restorable, state: str, asked: str) -> None:
    for name in asked:
        assert row(cluster, name)["state"] == state, name


def supervise(cluster: Restorable, starts: int, look: Callable[[], None]) -> None:
    """Starts `b` again after each exit, as Docker and the kubelet do."""
    for _ in range(starts):
        cluster.start("b")
        deadline = time.monotonic() + 120
        while cluster.running["b"].poll() is None and time.monotonic() < deadline:
            look()
            time.sleep(0.2)
        assert cluster.running.pop("b").poll() == 3


def test_a_node_that_is_started_again_and_again_stays_down_and_pages_once(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    webhook = Webhook(cleanup)
    pager = Alertmanager(cleanup, tmp_path / "pager", webhook)
    cluster = Restorable(cleanup, tmp_path, binary, f"--alert.alertmanager={pager.url}", "--alert.for=2s")
    restore_b(cluster)
    webhook.wait_for("firing", "QuorumNodeDown", "b")
    before = row(cluster, "a")
    said = []

    def look() -> None:
        expect_state(cluster, "down", "ac")
        assert "members are up" not in cluster.status("c")["headline"]["title"]
        said.extend(concern["text"] for concern in cluster.status("c")["headline"]["concerns"])
    supervise(cluster, 5, look)
    after = row(cluster, "a")
    assert (after["since"], after["transitions"]) == (before["since"], before["transitions"])
    assert any("It runs, but its store went back" in text for text in said), said
    assert set(webhook.statuses("QuorumNodeDown", "b")) == {"firing"}
    assert len({alert["startsAt"] for one in webhook.notifications for alert in one["alerts"]
                if alert["labels"]["alertname"] == "QuorumNodeDown"}) == 1


def test_a_node_that_waits_without_a_leader_responds_and_is_up_once_it_has_healed(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    cluster = Restorable(cleanup, tmp_path, binary)
    restore_b(cluster)
    cluster.kill("c")
    cluster.start("b")
    cluster.says("a", "the store of b went back, and cannot heal without c")
    # This outlasts --health.down-after, after which the observer reports b as lost.
    for _ in range(10):
        peer = next(peer for peer in cluster.status("a")["peers"] if peer["member"] == "b")
        assert peer["responds"] and peer["waits_to_heal"]
        time.sleep(0.5)
    cluster.says("a", "Its store went back, so it cannot vote yet.")
    # Without a, no leader is elected before b has heard c too, and has begun a new term.
    term = cluster.status("b")["term"]
    cluster.kill("a")
    cluster.start("c")

    def has_heard_both() -> None:
        assert cluster.status("b")["term"] > term
    eventually(has_heard_both)
    cluster.start("a")
    cluster.expect_whole()

    def is_up_everywhere() -> None:
        expect_state(cluster, "up", "abc")
        assert row(cluster, "a")["observers_reaching"] == 2
        assert not any("waits_to_heal" in peer for name in "abc" for peer in cluster.status(name)["peers"])
    eventually(is_up_everywhere)
