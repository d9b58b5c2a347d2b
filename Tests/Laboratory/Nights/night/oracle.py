"""Compares all that a night has recorded with what was done in it."""
from collections.abc import Callable, Iterable, Iterator
from itertools import chain

from . import outlets, pages, waits
from .limits import excuse
from .pages import Violation
from .truth import Night

Check = Callable[[Night], Iterator[Violation]]


def violations(night: Night, checks: Iterable[Check] = pages.CHECKS + waits.CHECKS + outlets.CHECKS) -> dict[Violation, str | None]:
    """Each with the name of the limit that excuses it. A rule counts once for an outage, but each notification without news counts."""
    found: dict[object, tuple[Violation, str | None]] = {}
    for one in chain.from_iterable(check(night) for check in checks):
        limit = excuse(night, one)
        occasion = one.time if one.rule.startswith("duplicate") else night.outage_at(one.who, one.time)
        found.setdefault((one.rule, one.who, occasion, limit), (one, limit))
    return dict(sorted(found.values(), key=lambda pair: pair[0]))
