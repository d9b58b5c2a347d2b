"""A recording, what the script itself did in it, and the time limits that the manual gives. Times count from the night's start."""
import gzip
import json
import math
import re
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from itertools import combinations
from pathlib import Path
from typing import Any, NamedTuple

from .plan import MACHINES, TARGETS

Record = dict[str, Any]

HOLD, GROUP_WAIT, GROUP_INTERVAL, PEER_WAITS = 30, 22, 60, 10  # as `init` sets them
WARNINGS_GROUP_WAIT, WARNINGS_GROUP_INTERVAL = 60, 300
SLACK = 8  # for an election, a round and a busy machine
WARM_UP = 15  # from the start of a majority until it probes and posts
REPAIR_MARGIN = 12  # A target that is repaired so long before its hold ends does not page.
FLAPPING_HOLD = 300
PARENT_PAUSE = 15  # between two extra probes of a parent
WARNING_WAIT = 300  # from a verdict until QuorumServerWaiting
STEADY = 600  # how long a member must run before `alert.stopped-for` begins again
MOVES = ("rename", "module", "address", "module_file", "interval")  # the edits after which a target may get its verdict again


class Span(NamedTuple):
    start: float
    end: float
    how: str = ""

    def overlap(self, start: float, end: float) -> float:
        return max(0, min(end, self.end) - max(start, self.start))


def touch(spans: Iterable[Span], start: float, end: float) -> bool:
    return any(span.start <= end and start <= span.end for span in spans)


def widened(spans: Iterable[Span], before: float, later: float) -> list[Span]:
    return [Span(span.start - before, span.end + later, span.how) for span in spans]


def joined(spans: Iterable[Span], gap: float = 0) -> list[Span]:
    result: list[Span] = []
    for span in sorted(spans):
        if result and span.start <= result[-1].end + gap:
            result[-1] = result[-1]._replace(end=max(span.end, result[-1].end))
        else:
            result.append(span)
    return result


def after(start: float, seconds: float, obstacles: Iterable[Span]) -> float:
    """When so many seconds in a row have first passed without an obstacle."""
    for span in sorted(obstacles):
        if span.start < start + seconds:
            start = max(start, span.end)
    return start + seconds


def key_of(name: str) -> str:
    """An alert may have either name of a renamed target."""
    return name.removesuffix("-new")


def read(folder: Path) -> list[Record]:
    records = []
    with suppress(EOFError, json.JSONDecodeError), gzip.open(folder / "recording.jsonl.gz", "rt") as lines:  # It may still run.
        for line in lines:
            records.append(json.loads(line))
    return records


@dataclass(eq=False)
class Outage:
    """Of a target or a machine. A target's failures with about a minute or less between them are one outage that flaps."""

    who: str
    start: float
    end: float
    causes: list[Span]
    detection: float  # the seconds that a verdict may take
    down_by: float
    up_by: float
    is_repeated: bool  # Its state may then stay down for a while after its end.
    may_count_as_flapping: bool = False  # Its page then has the longer hold.

    @property
    def flaps(self) -> bool:
        return len(joined(self.causes)) > 1

    @property
    def owner(self) -> str:
        return TARGETS[self.who].owner if self.who in TARGETS else "pager"

    @property
    def is_clean(self) -> bool:
        return self.causes[0].how in ("reboot", "restart")

    def responding(self) -> list[Span]:
        """The times between its failures, and after the last."""
        failures = joined(self.causes)
        return [Span(one.end, end) for one, end in zip(failures, [span.start for span in failures[1:]] + [math.inf], strict=True)]

    def causes_within(self, start: float, end: float) -> set[str]:
        return {span.how for span in self.causes if touch([span], start, end)}


class Night:
    def __init__(self, records: list[Record]) -> None:
        self.begin: float = next(record["t"] for record in records if record["kind"] == "begin")
        self.records = [record | {key: record[key] - self.begin for key in ("t", "started") if key in record} for record in records]
        self.end: float = self.records[-1]["t"]
        self.deeds = self.all("did")
        self.has_gateways: bool = self.all("begin")[0]["has_gateways"]
        self.minutely: list[str] = self.all("begin")[0].get("minutely", [])
        self.holds: dict[str, int] = self.all("begin")[0].get("holds", {})

    def all(self, kind: str, **fields: object) -> list[Record]:
        return [r for r in self.records if r["kind"] == kind and all(r.get(key) == value for key, value in fields.items())]

    def time(self, text: str) -> float:
        return datetime.fromisoformat(text.replace(" UTC", "Z")).timestamp() - self.begin

    def spans(self, verb: str, who: str) -> list[Span]:
        deeds = [deed for deed in self.deeds if deed["verb"] == verb and deed["who"] == who]
        ends = [deed["t"] for deed in deeds[1:]] + [math.inf]
        return [Span(deed["t"], end, deed["how"]) for deed, end in zip(deeds, ends, strict=False) if deed["how"] != "up"]

    def edits(self, who: str, *kinds: str) -> list[Span]:
        """Each lasts until the cluster must have it."""
        return [Span(span.start, after(span.start, 15, self.blind + self.spans("machine", "a")), span.how)
                for span in self.spans("edit", who) if not kinds or span.how in kinds]

    def is_replaced(self, who: str) -> bool:
        """A target that gets another name and another probe in one edit is a new one, without a history (uptime.md)."""
        return any(touch(self.edits(who, "module", "address", "module_file"), *span[:2]) for span in self.edits(who, "rename"))

    def maintenance(self, who: str) -> list[Span]:
        """Its expiry waits while no node runs."""
        return [span._replace(end=span.end + sum(gap.end - gap.start for gap in self.blind if touch([gap], *span[:2])))
                for span in self.spans("maintenance", who)]

    def excused(self, who: str) -> list[Span]:
        """Each maintenance, and the first probes after it, which decide whether there is an outage. They wait for no long interval."""
        return widened(self.maintenance(who), 0, self.limits(who)[0] - SLACK)

    def parent(self, who: str) -> str | None:
        return TARGETS[who].parent if who in TARGETS and self.has_gateways else None

    def ancestors(self, who: str) -> list[str]:
        parent = self.parent(who)
        return [parent, *self.ancestors(parent)] if parent else []

    def covers(self, outage: Outage) -> list[Outage]:
        """The outages of its parent for which a page may wait (outages.md, Gateways and hosts)."""
        parent = self.parent(outage.who)
        return [other for other in self.outages[parent] if not self.has_worked_without(outage, other)] if parent else []

    def has_worked_without(self, outage: Outage, parent: Outage) -> bool:
        """Whether a probe has certainly succeeded more than a minute after the parent's verdict. In doubt, a page may wait."""
        doubts = self.blind + self.excused(outage.who) + self.excused(parent.who) + self.edits(outage.who) + self.edits(parent.who)
        is_plain = not (parent.flaps or outage.is_repeated or touch(doubts, parent.start, outage.down_by))
        return is_plain and outage.start - outage.detection > parent.down_by + 60

    def has_failed_with(self, outage: Outage, parent: Outage, until: float) -> bool:
        """Whether a page must wait for this outage of its parent. An edit of the parent, or the end of its maintenance, leaves a doubt."""
        maintenance_ends = [Span(span.end, span.end) for span in self.maintenance(parent.who)]
        is_steady = not parent.flaps and not touch(self.edits(parent.who) + maintenance_ends, parent.start, until)
        return is_steady and parent.start <= outage.start < parent.start + 60

    def behind_gateway(self, outage: Outage) -> list[Span]:
        return [Span(parent.start, parent.up_by) for parent in self.covers(outage)]

    def configured_hold(self, who: str) -> float:
        return self.holds.get(who, HOLD)

    def hold(self, outage: Outage) -> float:
        """A member that was shut down cleanly has what its recent times away have left of `alert.stopped-for` (outages.md, Reboots)."""
        if not outage.is_clean:
            return max(self.configured_hold(outage.who), FLAPPING_HOLD * outage.may_count_as_flapping)
        parts = re.findall(r"([\d.]+)(ms|[smh]?)", self.all("begin")[0]["stopped_for"])
        left = sum(float(number) * {"ms": 0.001, "m": 60, "h": 3600}.get(unit, 1) for number, unit in parts)
        following = outage
        for earlier in reversed([other for other in self.outages[outage.who] if other.start < outage.start]):
            if following.down_by - earlier.end >= STEADY:
                break
            left -= max(0, earlier.end - earlier.down_by - sum(gap.overlap(earlier.down_by, earlier.end) for gap in self.blind))
            following = earlier
        return max(HOLD, left)

    def limits(self, who: str, long_interval: float = 0) -> tuple[float, float]:
        """The seconds that the verdicts "down" and "up" may take."""
        if who not in TARGETS:
            return 3 + SLACK, 10 + SLACK
        interval = long_interval or (15 if TARGETS[who].is_http else 10 if self.edits(who, "interval") else 5)
        timeout = 5 if TARGETS[who].is_http else 2
        return interval + 2 * timeout + 2.5 + SLACK, interval + timeout + 2.5 + SLACK

    @cached_property
    def absences(self) -> list[Span]:
        return [span for name in MACHINES for span in self.spans("machine", name)]

    @cached_property
    def blind(self) -> list[Span]:
        """The times without a quorum."""
        return joined(Span(max(x.start, y.start), min(x.end, y.end) + WARM_UP) for x, y in combinations(self.absences, 2)
                      if x.overlap(y.start, y.end))

    @cached_property
    def outages(self) -> dict[str, list[Outage]]:
        return {who: self.outages_of(who) for who in [*TARGETS, *MACHINES]}

    def outages_of(self, who: str) -> list[Outage]:
        failures = self.spans("target" if who in TARGETS else "machine", who)
        obstacles = self.blind + self.edits(who, *MOVES)
        detection, recovery = self.limits(who, long_interval=60 if who in self.minutely else 0)
        pause = max(60, recovery) if who in TARGETS else 0  # The probers can miss a repair that is shorter than its verdict takes.
        result = []
        for start, end, _ in joined(failures, pause):
            is_repeated = who in TARGETS and len(joined(span for span in failures if span.start < end)) > 1
            down_by = min([after(start, detection, obstacles), *self.early_verdicts(who, start, obstacles)])
            result.append(Outage(who, start, end, [span for span in failures if start <= span.start < end], detection,
                                 down_by, after(end, recovery + 40 * is_repeated, obstacles), is_repeated))
        return result

    def early_verdicts(self, who: str, start: float, obstacles: list[Span]) -> list[float]:
        """A target with the interval 1m is usually found down in less than that. From then on, it has the limits of any other target."""
        responses = self.all("final", outlet="api-target", who=who) if who in self.minutely else []
        verdicts = (self.time(told["start"]) for r in responses if r["body"] for told in r["body"]["history"]["outages"])
        usual = self.limits(who)[0]
        return [after(max(start, verdict + SLACK - usual), usual, obstacles) for verdict in verdicts if verdict >= start]

    def unbroken(self, outage: Outage) -> list[Outage]:
        """Each failure of an outage, as an outage of its own. From a target's third failure on, its probers demand up to six more
        probes, and it can have changed its state often enough to count as flapping (verdicts.md, Flapping)."""
        if not outage.flaps:
            return [outage]
        failures = joined(self.spans("target", outage.who))
        obstacles = self.blind + self.edits(outage.who, *MOVES)
        more_probes = 6 * (5 if TARGETS[outage.who].is_http else 2.5)
        return [replace(outage, start=start, end=end, causes=[span for span in outage.causes if start <= span.start < end],
                        down_by=after(start, outage.detection + more_probes * (number >= 3), obstacles), may_count_as_flapping=number >= 3)
                for number, (start, end, _) in enumerate(failures, 1) if outage.start <= start < outage.end]

    def earliest_end(self, outage: Outage) -> float:
        """A rolling restart ends when the node is seen ready, but the other nodes can reach it from its start."""
        return max((deed["t"] for deed in self.all("did", verb="start", who=outage.who) if outage.start < deed["t"] < outage.end),
                   default=outage.end)

    def outage_at(self, who: str, time: float) -> Outage | None:
        """The latest one that had begun. A label has only whole seconds."""
        return next((outage for outage in reversed(self.outages.get(who, [])) if outage.start <= time + 1), None)

    def context(self, who: str, time: float) -> str:
        """What else happened around that outage, as a first hint at the cause."""
        outage = self.outage_at(who, time)
        start, end = (outage.start, max(time, outage.end)) if outage else (time - 90, time)
        words = {span.how for span in self.edits(who) + self.absences if touch([span], start, end)}
        words |= {verb for verb in ("maintenance", "silence") if touch(self.spans(verb, who), start, end)}
        return " ".join(sorted(words | ({"no-quorum"} if touch(self.blind, start, end) else set())))
