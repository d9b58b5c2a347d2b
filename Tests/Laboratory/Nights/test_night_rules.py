"""The oracle of the nights refuses what breaks a promise, and accepts its nearest neighbour. The recordings here are made up."""

from datetime import UTC, datetime

import pytest
from night import outlets, pages, waits
from night.oracle import violations
from night.plan import TARGETS
from night.truth import Night, Record
from test_night_limits import away, did


def down(who: str, start: float, end: float) -> list[Record]:
    return [did(start, "target", who, "refused"), did(end, "target", who, "up")]


def date(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).isoformat()


def alert(who: str, since: float, up: float | None = None, outcome: str = "recovered") -> Record:
    labels = {"alertname": "QuorumServerDown" if who in TARGETS else "QuorumNodeDown", "member": who, "reason": "refused",
              "since": date(since), "severity": "critical"}
    annotations = {"summary": f"{who} is down", "cause": "connection refused"} | ({"outcome": outcome, "up_since": date(up)} if up else {})
    return {"status": "resolved" if up else "firing", "fingerprint": f"{who} {since}", "labels": labels, "annotations": annotations}


def told(time: float, *alerts: Record, node: str = "a", status: str = "") -> Record:
    who = alerts[0]["labels"]["member"]
    status = status or ("firing" if any(one["status"] == "firing" for one in alerts) else "resolved")
    return {"t": time, "kind": "hook", "receiver": TARGETS[who].owner if who in TARGETS else "pager", "node": node, "status": 200,
            "body": {"groupKey": "one", "status": status, "alerts": list(alerts)}}


def paged(who: str, since: float, time: float, up: float) -> list[Record]:
    return [told(time, alert(who, since)), told(max(time, up) + 10, alert(who, since, up))]


def night_of(*records: Record, **settings: object) -> Night:
    begin = {"t": 0, "kind": "begin", "has_gateways": False, "stopped_for": "5m", "minutely": []} | settings
    return Night(sorted([begin, *records, {"t": 1000, "kind": "end"}], key=lambda record: record["t"]))


def broken(*records: Record, **settings: object) -> set[str]:
    """The rules about notifications that object without an excuse. These nights have no heartbeat."""
    found = violations(night_of(*records, **settings), pages.CHECKS + waits.CHECKS)
    return {one.rule for one, limit in found.items() if not limit} - {"lost/heartbeat"}


def test_a_group_is_not_resolved_while_one_of_its_pages_lasts() -> None:
    lasting, over = alert("t00", 5), alert("t03", 5, 105)
    night = [*down("t00", 0, 400), *down("t03", 0, 100), told(60, lasting, alert("t03", 5)), told(420, alert("t00", 5, 405))]
    assert broken(*night, told(120, lasting, over)) == set()
    assert broken(*night, told(120, over)) == {"false/group-resolved"}
    assert broken(*night, told(120, lasting, over, status="resolved")) == {"false/group-resolved"}
    assert "false/group-resolved" in broken(*night, told(120, alert("t00", 5, 105, "down"), over))
    assert broken(*night, told(120, over), did(70, "silence", "t00", "off"), did(130, "silence", "t00", "up")) == set()
    assert broken(*night, told(120, over), did(70, "silence", "t00", "off"), did(80, "silence", "t00", "up")) == {"false/group-resolved"}


@pytest.mark.parametrize(("time", "node", "rules"), [(125, "b", set()), (125, "a", {"false/group-resolved"}),
                                                     (135, "b", {"false/group-resolved"})])
def test_only_an_overtaken_peer_may_resolve_a_group_too_soon(time: float, node: str, rules: set[str]) -> None:
    assert rules == broken(
        *away("c", "cut", 1, 2), *down("t03", 0, 100), *down("t00", 80, 400), told(60, alert("t03", 5)), told(120, alert("t00", 85)),
        told(time, alert("t03", 5, 105), node=node), told(420, alert("t00", 85, 405)))


def test_a_long_failure_pages_also_after_a_blip() -> None:
    night = down("t00", 0, 5) + down("t00", 30, 780)
    assert broken(*night) == {"lost/page"}
    assert broken(*night, *paged("t00", 35, 90, 785)) == set()
    assert broken(*night, *paged("t00", 35, 300, 785)) == {"late/page"}
    assert broken(*down("t00", 0, 750), *down("t00", 770, 775)) == {"lost/page"}


def test_a_page_counts_for_the_next_failure_only_while_it_is_open() -> None:
    night = down("t00", 0, 100) + down("t00", 150, 780)
    assert broken(*night, *paged("t00", 5, 60, 785)) == set()
    assert broken(*night, *paged("t00", 5, 60, 105)) == {"lost/page"}


def test_a_target_pages_after_its_own_hold() -> None:
    usual, later = ([*down("t00", 0, 400), *paged("t00", 5, time, 405)] for time in (75, 230))
    assert broken(*usual) == broken(*later, holds={"t00": 200}) == set()
    assert broken(*usual, holds={"t00": 200}) == {"false/early"}
    assert broken(*usual, holds={"t00": 15}) == broken(*later) == {"late/page"}


@pytest.mark.parametrize(("other", "silenced", "incident", "time", "is_late"), [
    ("t00", 44, 5, 118, False), ("t00", 44, 5, 150, True), ("t02", 44, 5, 118, True), ("t00", 100, 5, 118, True),
    ("t00", 44, 28, 118, True),
], ids=["update", "late-update", "other-owner", "later-silence", "other-incident"])
def test_only_a_silenced_alert_of_its_own_group_makes_a_page_an_update(
    other: str, silenced: float, incident: float, time: float, is_late: bool,
) -> None:
    notifications = paged("t06", 28, time, 405)
    for hook in notifications:
        hook["body"]["alerts"][0]["labels"]["incident"] = date(incident)
    night = [*down(other, 0, 400), did(silenced, "silence", other, "expires"), *down("t06", 23, 400), *notifications]
    assert broken(*night) == ({"late/page"} if is_late else set())


def test_a_flapping_target_pages_after_its_longer_hold() -> None:
    blips = [deed for start in (0, 40, 80) for deed in down("t00", start, start + 10)]
    assert broken(*blips, *down("t00", 120, 400)) == set()
    assert broken(*blips, *down("t00", 120, 780)) == {"lost/page"}


def test_a_long_wait_for_a_gateway_warns_also_after_a_blip() -> None:
    gateway = down("t00", 0, 800) + paged("t00", 5, 60, 805)
    assert broken(*gateway, *down("t03", 0, 5), *down("t03", 30, 780), has_gateways=True) == {"lost/warning"}


def test_an_outage_of_ten_seconds_does_not_page() -> None:
    assert broken(*down("t00", 0, 10), *paged("t00", 5, 36, 15)) == {"false/repaired"}
    assert broken(*away("c", "power", 0, 10), *paged("c", 3, 36, 15)) == {"false/repaired"}


def test_nothing_pages_before_its_hold_ends() -> None:
    assert broken(*down("t00", 0, 200), *paged("t00", 5, 30, 205)) == {"false/early"}
    assert broken(*away("c", "power", 0, 200), *paged("c", 3, 25, 205)) == {"false/early"}


@pytest.mark.parametrize(("repair", "rules"), [(68, {"false/repaired"}), (69, set())])
def test_a_repair_twelve_seconds_before_the_end_of_the_hold_does_not_page(repair: float, rules: set[str]) -> None:
    page = paged("t03", 50, 102, 110)
    assert broken(*down("t03", 0, repair), *page, minutely=["t03"]) == rules


@pytest.mark.parametrize(("repair", "rules"), [(218, {"false/repaired"}), (219, set())])
@pytest.mark.parametrize("cause", [down("t00", 0, 200) + paged("t00", 5, 60, 205),
                                   [did(55, "maintenance", "t03", "off"), did(208, "maintenance", "t03", "up")]])
def test_the_hold_starts_again_after_a_gateway_or_a_maintenance(cause: list[Record], repair: float, rules: set[str]) -> None:
    assert broken(*cause, *down("t03", 0, repair), *paged("t03", 50, 257, 270), minutely=["t03"], has_gateways=True) == rules


def test_only_a_target_with_the_long_interval_gets_a_minute_for_its_verdict() -> None:
    night = down("t00", 0, 300) + paged("t00", 62, 115, 362)
    assert broken(*night, minutely=["t00"]) == set()
    assert broken(*night, minutely=["t03"]) >= {"late/page", "false/since", "false/up-since"}


@pytest.mark.parametrize(("edited", "how", "time", "is_true"), [
    ("t05", "rename", 102, True), ("t05", "rename", 130, False), ("t05", "label", 102, False), ("t00", "rename", 102, False)])
def test_only_the_rename_of_its_own_parent_changes_a_target(edited: str, how: str, time: float, is_true: bool) -> None:
    event = {"at": date(time), "kind": "list", "names": ["t06"], "text": "t06 is changed", "nodes": ["a"]}
    final = {"t": 900, "kind": "final", "node": "a", "who": "t06"}
    night = night_of(did(100, "edit", edited, how), final | {"outlet": "api-target", "body": {"history": {"outages": []}}},
                     final | {"outlet": "events", "body": {"events": [event]}}, has_gateways=True)
    assert [one.rule for one in outlets.timelines(night)] == ([] if is_true else ["disagree/events-time"])


def test_a_peer_may_once_repeat_the_page_that_a_returning_machine_has_left_out() -> None:
    old, new, over = alert("t00", 5), alert("t03", 75), alert("t00", 5, 105)
    night = [*down("t00", 0, 100), *down("t03", 70, 400), *away("c", "freeze", 90, 180), told(60, old), told(120, over, new),
             told(420, over, alert("t03", 75, 405))]
    outdated = told(190, old, node="c")
    assert broken(*night, outdated, told(240, new)) == set()
    assert broken(*night, told(240, new)) == {"duplicate/page"}
    assert broken(*night, told(190, old, new, node="c"), told(240, new)) == {"duplicate/page"}
    assert broken(*night, outdated, told(270, new)) == {"duplicate/page"}
    assert broken(*night, outdated, told(240, new), told(245, new, node="b")) == {"duplicate/page"}
    assert "duplicate/page" in broken(*night, told(190, old, node="b"), told(240, new))


@pytest.mark.parametrize(("left", "node", "is_excused"), [(110, "c", True), (110, "b", False), (125, "c", False)])
def test_a_returning_machine_may_resolve_a_group_only_if_it_has_missed_the_page(left: float, node: str, is_excused: bool) -> None:
    over = alert("t00", 5, 105)
    rules = broken(*down("t00", 0, 100), *down("t03", 80, 400), *away("c", "freeze", left, 180), told(60, alert("t00", 5)),
                   told(120, over, alert("t03", 85)), told(190, over, node=node), told(420, alert("t03", 85, 405)))
    assert rules == (set() if is_excused else {"false/group-resolved"})


@pytest.mark.parametrize(("node", "is_excused"), [("c", True), ("b", False)])
def test_only_an_outdated_page_may_say_that_a_partly_repaired_rack_is_down(node: str, is_excused: bool) -> None:
    page = alert("t00", 5)
    page["annotations"] |= {"failed_group": "rack r0", "failed_group_all": "true"}
    night = [*down("t00", 0, 400), *away("c", "freeze", 70, 180), told(190, page, node=node)]
    rack = [deed for who in ("t01", "t02", "t03", "t04") for deed in down(who, 0, 100)]
    assert ("false/former-group" not in broken(*night, *rack)) == is_excused
    assert "false/group" in broken(*night) - broken(*night, *rack)


@pytest.mark.parametrize(("verdict", "end", "rules"), [(10, 150, {"lost/page"}), (60, 150, set()), (150, 200, {"lost/page"})])
def test_a_verdict_in_the_history_can_only_bring_a_page_forward(verdict: float, end: float, rules: set[str]) -> None:
    history = {"t": 900, "kind": "final", "outlet": "api-target", "who": "t00",
               "body": {"history": {"outages": [{"start": date(verdict)}]}}}
    assert broken(*down("t00", 0, end), history, minutely=["t00"]) == rules
