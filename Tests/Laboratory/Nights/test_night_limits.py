"""The oracle of the nights excuses the stated limits, and nothing beside them. The recordings here are made up."""

import re
from datetime import UTC, datetime

import pytest
from night import pages
from night.limits import LIMITS
from night.oracle import violations
from night.truth import Night, Record
from programs import ROOT


def did(time: float, verb: str, who: str, how: str) -> Record:
    return {"t": time, "kind": "did", "verb": verb, "who": who, "how": how}


def away(name: str, how: str, start: float, end: float) -> list[Record]:
    return [did(start, "machine", name, how), did(end, "machine", name, "up")]


def told(time: float, node: str, status: str) -> Record:
    """A notification about the outage of t00."""
    since, up = (datetime.fromtimestamp(seconds, UTC).isoformat() for seconds in (5, 205))
    annotations = {"summary": "t00 is down", "cause": "connection refused", "outcome": "recovered", "up_since": up}
    labels = {"alertname": "QuorumServerDown", "member": "t00", "reason": "refused", "since": since}
    alert = {"status": status, "fingerprint": "1", "labels": labels, "annotations": annotations}
    return {"t": time, "kind": "hook", "receiver": "db", "node": node, "status": 200, "body": {"groupKey": "db", "alerts": [alert]}}


def usual_night(*records: Record) -> Night:
    """A night in which t00 is down for 200 s, pages and resolves."""
    usual = [{"t": 0, "kind": "begin", "has_gateways": False, "stopped_for": "5m"}, {"t": 900, "kind": "end"},
             did(0, "target", "t00", "refused"), told(60, "a", "firing"), did(200, "target", "t00", "up"), told(240, "a", "resolved")]
    return Night(sorted([*usual, *records], key=lambda record: record["t"]))


def excuses(*records: Record) -> set[str | None]:
    return {limit for one, limit in violations(usual_night(*records), [pages.repetitions, pages.claims]).items()}


def test_the_limits_are_those_that_the_manual_names() -> None:
    section = (ROOT / "docs/rare-cases.md").read_text().split("## Needless notifications")[1].split("\n#")[0]
    assert sorted(" ".join(re.findall(r"<!-- (.*?) -->", section)).split()) == sorted(LIMITS)


@pytest.mark.parametrize(("limit", "cause", "within", "beyond"), [
    ("returning-machine", away("b", "cut", 50, 400), told(405, "b", "firing"), told(405, "c", "firing")),
    ("returning-machine", away("b", "freeze", 50, 400), told(405, "b", "firing"), told(430, "b", "firing")),
    ("split-peers", away("b", "split", 50, 100), told(65, "b", "firing"), told(170, "b", "firing")),
    ("refusing-receiver", [did(30, "receiver", "db", "503"), did(59, "receiver", "db", "up")], told(65, "b", "firing"),
     told(65, "a", "firing")),
    ("simultaneous-peers", away("b", "power", 10, 50), told(61, "b", "firing"), told(70, "b", "firing")),
    ("repeated-resolve", away("b", "reboot", 250, 260), told(300, "a", "resolved"), told(245, "a", "resolved")),
    ("restarted-peer", away("b", "reboot", 220, 230), told(245, "c", "firing"), told(300, "c", "firing")),
    ("unsaved-notification", [deed for name in "abc" for deed in away(name, "power", 70, 80)], told(120, "a", "firing"),
     told(180, "a", "firing")),
    ("unmuted", [did(65, "silence", "t00", "off"), did(70, "silence", "t00", "up")], told(120, "a", "firing"), told(195, "a", "firing")),
])
def test_a_limit_excuses_only_what_follows_its_cause(limit: str, cause: list[Record], within: Record, beyond: Record) -> None:
    assert excuses(*cause) == set()
    assert excuses(*cause, within) == {limit}
    assert None in excuses(*cause, beyond)
    assert None in excuses(within)


def other(time: float, node: str, status: str) -> Record:
    """A notification of the same group, about an alert that is no outage."""
    alert = {"status": status, "fingerprint": "2", "labels": {"alertname": "Other"}, "annotations": {"summary": "other"}}
    return told(time, node, status) | {"body": {"groupKey": "db", "alerts": [alert]}}


def test_a_returning_machine_may_have_the_last_word_only_in_a_group_that_resolves() -> None:
    def last_word(*records: Record) -> list[str | None]:
        return [limit for one, limit in violations(usual_night(*records), [pages.arrivals]).items() if one.rule == "lost/resolve"]

    absence, outdated = away("b", "freeze", 50, 400), told(405, "b", "firing")
    assert last_word(*absence, outdated, other(430, "a", "resolved")) == ["returning-machine"]
    assert last_word(*absence, outdated) == [None]
    assert last_word(*absence, outdated, other(430, "a", "firing")) == [None]
    assert last_word(*absence, outdated, about("t02", "Other", "db", other(430, "a", "resolved"))) == [None]
    assert last_word(outdated, other(430, "a", "resolved")) == [None]


def test_a_page_may_repeat_once_after_a_peer_has_left_it_out() -> None:
    absence, first, late, again = away("a", "cut", 1, 2), other(3, "b", "firing"), other(62, "b", "resolved"), told(117, "b", "firing")
    assert excuses(*absence, first, late) == set()
    assert excuses(*absence, first, late, again) == {"overtaken-peer"}
    assert None in excuses(first, late, again)
    assert None in excuses(*absence, first, again)
    assert None in excuses(*absence, first, other(62, "a", "resolved"), again)
    assert None in excuses(*absence, first, other(75, "b", "resolved"), again)
    assert None in excuses(*absence, first, late, told(140, "b", "firing"))
    assert None in excuses(*absence, first, late, again, told(125, "c", "firing"))


@pytest.mark.parametrize("cause", [away("b", "split", 50, 100), [did(62, "silence", "t00", "off"), did(75, "silence", "t00", "up")]])
def test_a_split_or_an_ended_silence_excuses_only_one_copy_from_an_alertmanager(cause: list[Record]) -> None:
    assert None not in excuses(*cause, told(80, "b", "firing"))
    assert None in excuses(*cause, told(80, "b", "firing"), told(90, "b", "firing"))
    assert None in excuses(*cause, told(80, "b", "firing"), told(90, "a", "firing"))


def test_a_split_does_not_excuse_peers_that_still_reach_each_other() -> None:
    assert None in excuses(*away("b", "split", 50, 100), told(80, "c", "firing"))
    assert excuses(*away("a", "split", 50, 100), told(80, "c", "firing")) == {"split-peers"}


def test_the_last_seconds_of_a_silence_excuse_only_one_copy() -> None:
    silence = did(65, "silence", "t00", "off"), did(150, "silence", "t00", "up")
    assert excuses(*silence, told(145, "a", "firing")) == {"unmuted"}
    assert None in excuses(*silence, told(145, "a", "firing"), told(148, "a", "firing"))


def test_a_silence_excuses_nothing_before_its_end() -> None:
    assert None in excuses(did(65, "silence", "t00", "off"), told(70, "a", "firing"), did(150, "silence", "t00", "up"))


def about(member: str, alertname: str, receiver: str, record: Record) -> Record:
    alert = record["body"]["alerts"][0]
    alert = alert | {"fingerprint": member, "labels": alert["labels"] | {"member": member, "alertname": alertname}}
    return record | {"receiver": receiver, "body": {"groupKey": member, "alerts": [alert]}}


def test_only_a_target_that_has_failed_may_resolve_without_a_page() -> None:
    resolve = about("t02", "QuorumServerDown", "db", told(250, "a", "resolved"))
    assert excuses(did(0, "target", "t02", "refused"), did(200, "target", "t02", "up"), resolve) == {"unpaged-resolve"}
    assert None in excuses(resolve)


@pytest.mark.parametrize(("how", "time", "is_early"), [("reboot", 60, True), ("reboot", 330, False), ("power", 60, False)])
def test_a_clean_reboot_does_not_page_before_its_time(how: str, time: float, is_early: bool) -> None:
    night = usual_night(*away("c", how, 1, 400), about("c", "QuorumNodeDown", "pager", told(time, "a", "firing")))
    assert ("false/early" in {one.rule for one in pages.arrivals(night)}) == is_early
