"""The oracle for notifications."""
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import chain, pairwise

from .plan import RECEIVERS, TARGETS
from .truth import (
    GROUP_INTERVAL, GROUP_WAIT, HOLD, PARENT_PAUSE, PEER_WAITS, REPAIR_MARGIN, SLACK, Night, Outage, Record, Span, after, joined, key_of,
    touch, widened,
)

CAUSE_WORDS = {"refused": "refused", "time[sd] out": "silent", "status 503": "status 503", "status 500": "status 500"}


@dataclass(frozen=True, order=True)
class Violation:
    """A rule is `KIND/NAME`. `limits.py` says whether a stated limit excuses it."""

    rule: str
    who: str
    time: float
    text: str
    mention: "Mention | None" = field(default=None, compare=False)


@dataclass
class Mention:
    """One alert in one notification."""

    hook: Record
    alert: Record
    who: str
    outage: Outage | None

    @property
    def time(self) -> float:
        return float(self.hook["t"])

    @property
    def fires(self) -> bool:
        return bool(self.alert["status"] == "firing")

    @property
    def says(self) -> dict[str, str]:
        return {**self.alert["labels"], **self.alert["annotations"]}

    @property
    def name(self) -> str:
        return str(self.alert["labels"]["alertname"])

    def since(self, night: Night) -> float:
        return night.time(self.says.get("down_since") or self.says["since"])

    def written(self, night: Night) -> float:
        """The earliest time at which Alertmanager has put the notification together."""
        is_retried = touch(night.spans("receiver", self.hook["receiver"]), self.time - GROUP_INTERVAL, self.time)
        return self.time - PEER_WAITS - 2 - GROUP_INTERVAL * is_retried

    def is_apart(self, night: Night) -> bool:
        """Whether its Alertmanager reached the receivers then, but not the other machines."""
        return touch((span for span in night.spans("machine", self.hook["node"]) if span.how == "split"), self.written(night), self.time)

    def breaks(self, rule: str, truth: str) -> Violation:
        words = self.says["summary"] if self.fires else self.says.get("resolution", "Resolved: " + self.says["summary"])
        return Violation(rule, self.who, self.time, f'{self.hook["node"]} tells {self.hook["receiver"]} "{words}"; {truth}', self)


def notifications(night: Night) -> list[Record]:
    return [hook for hook in night.all("hook", status=200) if hook["receiver"] != "heartbeat"]


def mentions(night: Night) -> list[Mention]:
    result = []
    for hook in notifications(night):
        for alert in sorted(hook["body"]["alerts"], key=lambda alert: alert["status"] == "firing"):
            labels = alert["labels"]
            who, outage = key_of(labels.get("member", labels["alertname"])), None
            if labels["alertname"] in ("QuorumServerDown", "QuorumNodeDown"):
                outage = night.outage_at(who, night.time(alert["annotations"].get("down_since") or labels["since"]))
                outage = outage or night.outage_at(who, hook["t"])
            result.append(Mention(hook, alert, who, outage))
    return result


def page_due(night: Night, outage: Outage, wait: float = GROUP_INTERVAL) -> float:
    """By when an outage that goes on must have paged."""
    behind = night.behind_gateway(outage)
    hidden = night.blind + night.excused(outage.who) + behind
    posted = after(outage.down_by, night.hold(outage), hidden)
    if night.parent(outage.who):
        # The page also waits for probes. Those may be lost with a machine, and then only the bounds of that wait hold.
        hold = night.configured_hold(outage.who)
        longest = max(hold, 120) if touch(behind, outage.start, posted) else hold + 60
        seconds = longest if touch(night.absences, outage.start, posted) else max(hold, HOLD) + PARENT_PAUSE
        probed = after(outage.down_by, seconds, night.excused(outage.who) + behind)
        posted = max(posted, probed + sum(gap.end - gap.start for gap in night.blind if touch([gap], probed - seconds, probed)))
    return after(posted, wait + PEER_WAITS, hidden + widened(night.spans("silence", outage.who), 12, 0)
                 + night.spans("receiver", outage.owner))


def must_page(night: Night, outage: Outage) -> bool:
    """A page may wait while its target responds again, so only an unbroken failure counts."""
    return any(page_due(night, failure) < min(failure.end, night.end) for failure in night.unbroken(outage))


def is_early(night: Night, outage: Outage, time: float) -> bool:
    """A member's first clean shutdown has all of `alert.stopped-for`, if a quorum has seen it (outages.md, Reboots)."""
    has_whole_hold = outage.is_clean and outage is night.outages[outage.who][0] and not touch(night.blind, 0, time)
    return has_whole_hold and time < outage.start + night.hold(outage) - SLACK


def follows_silenced_alert(night: Night, outage: Outage, page: Mention) -> bool:
    """Whether the page has joined a group whose first turn was silenced. It is an update then (verdicts.md, How long a page takes).

    The targets of one owner and one incident share a group.
    """
    if "incident" not in page.says:
        return False
    incident, posted = night.time(page.says["incident"]), page_due(night, outage, 0)
    others = (other for who in TARGETS for other in night.outages[who] if who != outage.who and other.owner == outage.owner)
    return any(incident <= other.down_by and other.start < span.start < min(posted, other.up_by)
               for other in others for span in night.spans("silence", other.who))


def arrivals(night: Night) -> Iterator[Violation]:
    """Each long outage pages its owner in time, and ends with a resolve (alerting.md, What is sent)."""
    everything = mentions(night)
    for outage in chain(*night.outages.values()):
        own = [mention for mention in everything if mention.outage is outage]
        yield from (m.breaks("false/owner", f"the owner is {outage.owner}") for m in own if m.hook["receiver"] != outage.owner)
        first = next((mention for mention in own if mention.fires), None)
        if not first:
            if must_page(night, outage):
                yield Violation("lost/page", outage.who, outage.start, f"down until {outage.end:.0f}, and no page")
            continue
        if outage.flaps:
            yield from arrivals_while_flapping(night, outage, own)
        if is_early(night, outage, first.time):
            yield first.breaks("false/early", f"it was shut down cleanly at {outage.start:.0f}")
        group = first.hook["body"]["groupKey"]
        is_update = any(hook["t"] < first.time and hook["body"].get("groupKey") == group for hook in night.all("hook"))
        is_update = is_update or any(m.hook is first.hook and not m.fires for m in everything)  # Its first turn had nothing to send.
        is_update = is_update or follows_silenced_alert(night, outage, first)
        due = page_due(night, outage, GROUP_INTERVAL if is_update else GROUP_WAIT)
        if first.time > due and not touch(outage.responding(), outage.start, due - PEER_WAITS - GROUP_WAIT) and not outage.flaps:
            yield first.breaks("late/page", f"down since {outage.start:.0f}, and due by {due:.0f}")
        due = after(outage.up_by, GROUP_INTERVAL + PEER_WAITS, night.blind + night.spans("receiver", outage.owner))
        if due > night.end or touch(night.spans("silence", outage.who), outage.start, due):
            continue
        ends = [mention for mention in own if not mention.fires and mention.time > outage.end]
        if own[-1].fires or own[-1].says.get("outcome") == "down" and night.outage_at(outage.who, own[-1].time) is outage:
            yield own[-1].breaks("lost/resolve", f"that is the last word, but it is up since {outage.end:.0f}")
        elif touch(night.blind, outage.end, due):
            continue  # The manual gives no time for a resolve after a restart.
        elif ends and ends[0].time > due and [m for m in own if m.time <= due or m is first][-1].fires:
            yield ends[0].breaks("late/resolve", f"up since {outage.end:.0f}, and due by {due:.0f}")


def arrivals_while_flapping(night: Night, outage: Outage, own: list[Mention]) -> Iterator[Violation]:
    """Each long failure pages, unless the page of an earlier one is still open."""
    for failure in night.unbroken(outage):
        due = page_due(night, failure)
        told = [mention for mention in own if mention.time <= due]
        if not must_page(night, failure) or told and told[-1].fires:
            continue
        if late := next((mention for mention in own if mention.fires and mention.time > due), None):
            yield late.breaks("late/page", f"down since {failure.start:.0f}, and due by {due:.0f}")
        else:
            yield Violation("lost/page", outage.who, failure.start, f"down until {failure.end:.0f}, and no open page")


def earliest_end_of_hold(night: Night, page: Mention, outage: Outage) -> float:
    """The hold starts with the verdict, and again after a maintenance or a parent's outage (outages.md).

    At a long interval, the world alone leaves a minute for the verdict. So its time is the page's, which `false/since` checks.
    """
    verdict = max(outage.start, page.since(night))
    hold = night.configured_hold(outage.who)
    restarts = [span.end - SLACK for span in night.spans("maintenance", outage.who) if span.start < verdict + hold]
    restarts += [parent.end for parent in night.covers(outage)
                 if parent.down_by < parent.end and not outage.flaps and night.has_failed_with(outage, parent, page.time)]
    return max([verdict, *(time for time in restarts if time < page.time)]) + hold


def holds(night: Night) -> Iterator[Violation]:
    """Nothing pages before its hold ends, or if it was repaired well within its hold, at any interval."""
    firsts = {(m.outage, m.says["since"]): m for m in reversed(mentions(night)) if m.fires and m.outage}
    for (outage, _), page in firsts.items():
        end = earliest_end_of_hold(night, page, outage)
        repair = max((span.end for span in outage.causes if span.start < page.time), default=outage.end)
        noticed_by = repair + REPAIR_MARGIN if outage.who in TARGETS else outage.up_by
        # A hold under 30 s may end before the probers have confirmed a repair (outages.md).
        if noticed_by <= end and night.configured_hold(outage.who) >= HOLD:
            yield page.breaks("false/repaired", f"it was repaired at {repair:.0f}, and its hold lasted until {end:.0f}")
        elif page.time < end - 1:  # The verdict's time may be rounded up.
            yield page.breaks("false/early", f"its hold lasts until {end:.0f}")


def closings(night: Night) -> Iterator[Violation]:
    """A pager closes its incident when a notification's status is "resolved". So none of that group's pages may last then."""
    everything = mentions(night)
    for hook in (hook for hook in notifications(night) if hook["body"]["status"] == "resolved"):
        own = [mention for mention in everything if mention.hook is hook]
        yield from (m.breaks("false/group-resolved", 'the status is "resolved"') for m in own if m.fires)
        before = [m for m in everything if m.time < hook["t"] and m.hook["body"]["groupKey"] == hook["body"]["groupKey"]]
        for outage, page in {mention.outage: mention for mention in before}.items():
            if outage and page.fires and lasts(night, page, outage, own[0]):
                text = f'{hook["node"]} tells {hook["receiver"]} that its group is resolved; it is down until {outage.end:.0f}'
                yield Violation("false/group-resolved", outage.who, hook["t"], text, own[0])


def lasts(night: Night, page: Mention, outage: Outage, closing: Mention) -> bool:
    """Whether the failure goes on, and nobody has taken its alert out of the group (outages.md, Edits during an outage)."""
    goes_on = any(failure.start <= page.since(night) + 1 and closing.time < failure.end for failure in joined(outage.causes))
    is_silenced = touch(widened(night.spans("silence", page.who), 12, 0), closing.written(night), closing.time)
    edits = night.edits(page.who) if night.is_replaced(page.who) else night.edits(page.who, "label", "module")
    is_ended = touch(edits + widened(night.maintenance(page.who), SLACK, 0), page.written(night), closing.time)
    return goes_on and not is_silenced and not is_ended


def repetitions(night: Night) -> Iterator[Violation]:
    """Each notification has news."""
    everything = mentions(night)
    known: dict[object, bool] = {}  # whether the receiver believes that a problem goes on
    earlier: list[set[tuple[str, bool]]] = []
    for hook in notifications(night):
        own, time = [mention for mention in everything if mention.hook is hook], hook["t"]
        last = {(hook["receiver"], m.outage if m.outage and not m.outage.flaps else m.alert["fingerprint"]): m for m in own}
        news = {problem: m for problem, m in last.items() if known.get(problem) != m.fires}
        again = [m for problem, m in news.items() if m.fires and m.outage and problem in known
                 and not touch(night.maintenance(m.who), m.outage.start, time)]
        relabelled = [m for m in own if m.fires and not any((m.alert["fingerprint"], True) in alerts for alerts in earlier)]
        mention = (relabelled or again or own)[-1]
        earlier.append({(m.alert["fingerprint"], m.fires) for m in own})
        if news and not any(m.fires or problem in known for problem, m in news.items()):
            yield next(iter(news.values())).breaks("duplicate/unpaged", "it only ends what has never paged")
        known |= {problem: mention.fires for problem, mention in last.items()}
        if news and not again:
            continue
        if relabelled:
            yield mention.breaks("duplicate/other-alert", "this outage has paged with other labels")
        elif again:
            yield mention.breaks("duplicate/reopened", "this outage has paged and resolved before")
        elif all(m.fires for m in own) or mention.fires and earlier[-1] in earlier[:-1]:
            yield mention.breaks("duplicate/page", "the receiver knows all of it")
        else:
            yield own[0].breaks("duplicate/resolve", "a resolve comes again")


def causes_in(text: str) -> list[str]:
    found = [(match.start(), cause) for words, cause in CAUSE_WORDS.items() for match in re.finditer(words, text)]
    return [cause for _, cause in sorted(found)]


def claims(night: Night) -> Iterator[Violation]:
    """What a notification claims is true."""
    for mention in mentions(night):
        name, time = mention.name, mention.time
        written = mention.written(night)
        if mention.outage:
            yield from claims_about(night, mention, mention.outage, written, mention.is_apart(night))
        elif name == "QuorumMostServersDown":
            failures = [Span(o.start, o.up_by) for key in TARGETS for o in night.outages[key] if o.start < time]
            most = max((sum(touch([other], one.start, one.start) for other in failures) for one in failures), default=0)
            if most < 0.5 * len(TARGETS):
                yield mention.breaks("false/most", f'it has "{mention.says["summary"]}", and at most {most} were down together')
        elif name in ("QuorumServerDown", "QuorumNodeDown"):
            yield mention.breaks("false/healthy", "it has not failed")
        elif not mention.fires:
            continue
        elif mention.who in TARGETS and not night.outage_at(mention.who, time):
            yield mention.breaks("false/healthy", "it has not failed")
        elif name == "QuorumNoLeader" and not touch(night.blind, written, time):
            yield mention.breaks("false/no-leader", "the cluster has had a leader all along")
        elif name in ("QuorumReceiverFailing", "QuorumPagesFailing") and all(hook["status"] == 200 for hook in night.all("hook")):
            yield mention.breaks("false/receiver", "no receiver has refused anything")


def claims_about(night: Night, mention: Mention, outage: Outage, written: float, is_apart: bool) -> Iterator[Violation]:
    says, who = mention.says, mention.who
    since = mention.since(night)
    latest = outage.up_by if outage.flaps else after(outage.down_by - SLACK, SLACK, night.excused(who) + night.blind)
    if not outage.start - 1 <= since <= latest and not night.is_replaced(who):
        yield mention.breaks("false/since", f"it says since {since:.0f}, and it failed at {outage.start:.0f}")
    if mention.fires:
        if outage.up_by < written:
            yield mention.breaks("false/over", f"it is up since {outage.end:.0f}")
        for verb in "maintenance", "silence":
            if not is_apart and any(span.start + SLACK < written and mention.time < span.end - 12 for span in night.spans(verb, who)):
                yield mention.breaks(f"false/in-{verb}", f"its {verb} holds")
    elif says.get("outcome") == "recovered":
        up = night.time(says["up_since"])
        if not (outage.start if outage.flaps else outage.end - 2) <= up <= outage.up_by:
            yield mention.breaks("false/up-since", f"it says up at {up:.0f}, and it came back at {outage.end:.0f}")
        gaps = widened(night.blind + night.edits(who), 2, 15) + night.excused(who) + widened(outage.responding()[:-1], 0, outage.detection)
        left_out = sum(gap.overlap(since, up) for gap in gaps)
        if not up - since - left_out - 3 <= float(says.get("duration_seconds", up - since)) <= up - since + 3:
            yield mention.breaks("false/duration", f"it also says from {since:.0f} to {up:.0f}")
    elif not (says.get("outcome") == "down" or says.get("outcome") == "maintenance" and touch(night.maintenance(who), since, mention.time)):
        yield mention.breaks(f"false/outcome-{says.get('outcome', 'none')}", f"it is listed, and down until {outage.end:.0f}")
    if who not in TARGETS:
        return
    told, seen_until = causes_in(says["cause"]), min(written, outage.end)
    earliest = outage.start if touch(night.excused(who), since - SLACK, since) else since - outage.detection
    if says["reason"] not in outage.causes_within(earliest, since + 1) and not touch(night.blind, outage.start, since):
        yield mention.breaks("false/first-cause", f"the label says {says['reason']}, and the first cause was {outage.causes[0].how}")
    elif len(told) == 2 and told[0] != says["reason"]:
        yield mention.breaks("false/first-cause", f"the first cause was {says['reason']}")
    is_settled = not is_apart and not touch(night.blind, seen_until - outage.detection, seen_until)
    if mention.fires and touch(outage.responding(), written - outage.detection, mention.time):
        is_settled = False  # The present cause may be that it responds again.
    present = outage.causes_within(seen_until - outage.detection, mention.time)
    if is_settled and present and not set(told[-1:]) & present and (mention.fires or says.get("outcome") == "recovered"):
        yield mention.breaks("false/present-cause" if mention.fires else "disagree/last-cause", f"it says {told}, the last is {present}")
    if mention.fires and says.get("failed_group_all") and not is_apart and outage.up_by >= written:
        group = [key for key, target in TARGETS.items() if says["failed_group"] in (f"rack {target.rack}", f"team {target.owner}")]
        failures = [[Span(o.start, o.up_by) for o in night.outages[key]] for key in group]
        if not all(touch(spans, written, mention.time) for spans in failures):
            was_true = any(all(touch(spans, time, time) for spans in failures) for time in range(int(since), int(written) + 1))
            yield mention.breaks("false/former-group" if was_true else "false/group", f"not all of {says['failed_group']} is down")


def monitoring(night: Night) -> Iterator[Violation]:
    """The heartbeat goes on, and a failing receiver or a lost quorum is told (alerting.md)."""
    failing = [span for name in RECEIVERS for span in night.spans("receiver", name)]
    beats = [0.0] + [hook["t"] for hook in night.all("hook", receiver="heartbeat")] + [night.end]
    for one, following in pairwise(beats):
        if following > after(one, 120, night.blind + widened(failing, 0, 120)):
            yield Violation("lost/heartbeat", "", one, f"none for {following - one:.0f} s")
    firing = [mention for mention in mentions(night) if mention.fires]
    for start, end, _ in sorted(set(failing))[:1]:
        refused = [hook["t"] for hook in night.all("hook") if hook["status"] != 200]
        is_told = any(mention.says["alertname"] in ("QuorumReceiverFailing", "QuorumPagesFailing") for mention in firing)
        if refused and refused[-1] - refused[0] > 75 and not is_told and not touch(night.blind, start, end + 90):
            yield Violation("lost/receiver-warning", "", start, f"refusals for {refused[-1] - refused[0]:.0f} s, and no warning")
    for gap in night.blind:
        has_survivor = sum(touch([span], gap.start + 1, gap.start + 1) for span in night.absences) == 2
        if has_survivor and after(gap.start, 75, failing) < gap.end and not any(m.who == "QuorumNoLeader" for m in firing):
            yield Violation("lost/no-leader", "", gap.start, "the survivor has not paged")
    last = {(hook["receiver"], hook["body"]["groupKey"]): hook for hook in notifications(night) if hook["receiver"] != "warnings"}
    for hook in last.values():
        own = [mention for mention in firing if mention.hook is hook and mention.says["severity"] == "critical"]
        if own and night.end > night.deeds[-1]["t"] + 120 and not any(night.spans("silence", mention.who) for mention in own):
            yield own[0].breaks("left/open-page", "the pager's incident is never closed")


CHECKS = (arrivals, holds, closings, repetitions, claims, monitoring)
