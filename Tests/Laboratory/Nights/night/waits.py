"""The oracle for targets behind a parent (outages.md, Gateways and hosts)."""

# What happens to the page of a target that is down:
# - The parent still counts as up, or its alert does not fire yet. The page waits up to a minute longer than usual.
# - The parent is down, and either its alert fires or it is in maintenance. The page waits for as long as that lasts.
# - The parent recovers. The hold starts again. If no new probe has a result, the target pages after two minutes.
# - The target was still working a minute after the parent went down, or the parent's `severity` is `warning`, `info` or `none`. The target
#   pages as usual.
# - No target has the parent's name, or the labels form a cycle. The target pages as usual, and `status` reports the label.
# - If a parent's hold is longer than that of a target behind it, that target can page first.
#
# The label `quorum_depends_on`:
# - The label has no effect on the parent itself, so you can list the parent in the same group as the targets behind it.

import math
import re
from collections.abc import Iterator
from itertools import chain

from .pages import Mention, Violation, mentions
from .plan import TARGETS
from .truth import (
    PEER_WAITS, WARNING_WAIT, WARNINGS_GROUP_INTERVAL, WARNINGS_GROUP_WAIT, Night, Outage, Span, after, key_of, touch, widened,
)

WAITING: str = "QuorumServerWaiting"


def receiver_of_warning(who: str) -> str:
    """The owners have no receivers of warnings, so they get it where they get their pages."""
    return "warnings" if TARGETS[who].owner == "pager" else TARGETS[who].owner


def early_pages(night: Night) -> Iterator[Violation]:
    """A target that has failed with its parent does not page while the parent is down, also if that is in maintenance."""
    firing = [mention for mention in mentions(night) if mention.fires]
    for outage in chain(*night.outages.values()):
        first = next((mention for mention in firing if mention.outage is outage), None)
        for parent in night.covers(outage) if first else []:
            if night.has_failed_with(outage, parent, first.time) and first.time < parent.end:
                yield first.breaks("false/behind-gateway", f"its gateway {parent.who} is down since {parent.start:.0f}")


def warning_due(night: Night, outage: Outage) -> float:
    """By when an outage that goes on must have reached its owner. Nothing that the parent does moves this time."""
    hidden = night.blind + night.excused(outage.who)
    receiver, posted = receiver_of_warning(outage.who), after(outage.down_by, WARNING_WAIT, hidden)
    muted = widened(night.spans("silence", outage.who), 12, 0) + night.spans("receiver", receiver)
    is_update = any(m.name == WAITING and m.hook["receiver"] == receiver and m.time < posted + PEER_WAITS for m in mentions(night))
    return after(posted, (WARNINGS_GROUP_INTERVAL if is_update else WARNINGS_GROUP_WAIT) + PEER_WAITS, hidden + muted)


def warnings(night: Night) -> Iterator[Violation]:
    """A target that waits for its parent for five minutes reaches its owner. Once the parent is back, its page is due instead."""
    firing = [mention for mention in mentions(night) if mention.fires]
    for outage in chain(*night.outages.values()):
        told = [m for m in firing if m.outage is outage or m.name == WAITING and night.outage_at(m.who, m.time) is outage]
        for failure in filter(night.covers, night.unbroken(outage)):
            due = warning_due(night, failure)
            parents = chain(*map(night.unbroken, night.covers(failure)))
            has_waited = any(parent.down_by < failure.start + WARNING_WAIT and due < parent.end for parent in parents)
            if not has_waited or due > min(failure.end, night.end):
                continue
            if not told:
                yield Violation("lost/warning", outage.who, failure.start, f"down until {failure.end:.0f}, without a page or a warning")
            elif told[0].time > due:
                yield told[0].breaks("late/warning", f"down since {failure.start:.0f}, and due by {due:.0f}")


def resolves(night: Night) -> Iterator[Violation]:
    """The warning's resolve comes with its group's next notification."""
    for last in {mention.who: mention for mention in mentions(night) if mention.name == WAITING}.values():
        outage = night.outage_at(last.who, last.time)
        if not last.fires or not outage or night.spans("silence", last.who):
            continue
        obstacles = night.absences + night.spans("receiver", last.hook["receiver"])
        turns = max(1, math.ceil((min(outage.up_by, night.end) - last.time) / WARNINGS_GROUP_INTERVAL))
        if after(last.time, turns * WARNINGS_GROUP_INTERVAL + PEER_WAITS, obstacles) < night.end:
            yield last.breaks("lost/warning-resolve", f"that is the last word, but it is up since {outage.end:.0f}")


def claims(night: Night) -> Iterator[Violation]:
    """What the warning says is true, and it goes to the target's owner."""
    for mention in mentions(night):
        if mention.name != WAITING:
            continue
        if mention.hook["receiver"] != receiver_of_warning(mention.who):
            yield mention.breaks("false/waiting-owner", f"it belongs to {receiver_of_warning(mention.who)}")
        if mention.fires:
            yield from claims_about(night, mention)


def claims_about(night: Night, mention: Mention) -> Iterator[Violation]:
    written = mention.written(night)
    outage = night.outage_at(mention.who, written)
    if not outage or mention.time < outage.start + WARNING_WAIT:
        yield mention.breaks("false/waiting", "it has not been down for five minutes")
        return
    if outage.up_by < written:
        yield mention.breaks("false/over", f"it is up since {outage.end:.0f}")
    # The warning outlasts the parent's outage until the target recovers or pages, and then names no parent.
    named = re.search(r"behind (t\d\d(?:-new)?)", mention.says["summary"])
    if not named:
        if any(parent.down_by < written and mention.time < parent.end for parent in night.covers(outage)):
            yield mention.breaks("false/waiting-parent", "it does not name the parent that is down")
        return
    parent = key_of(named[1])
    failures = [Span(other.start, other.up_by) for other in night.outages[parent]]
    if parent not in night.ancestors(mention.who) or not touch(failures, outage.start, mention.time):
        yield mention.breaks("false/waiting-parent", f"it does not wait for {parent}")
        return
    may_be = touch(widened(night.maintenance(parent), 10, 10), written, mention.time)
    must_be = any(span.start + 10 < written and mention.time < span.end for span in night.spans("maintenance", parent))
    says_so = "in maintenance" in mention.says["summary"]
    if says_so and not may_be or must_be and not says_so:
        yield mention.breaks("false/waiting-state", f"{parent} is {'' if must_be else 'not '}in maintenance")


CHECKS = (early_pages, warnings, resolves, claims)
