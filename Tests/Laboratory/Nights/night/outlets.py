"""The oracle for all other outlets. The history is compared with the truth, and each outlet with the history."""
import math
import re
from collections.abc import Iterator
from itertools import combinations
from typing import NamedTuple

from .pages import Violation, mentions
from .plan import MACHINES, RECEIVERS, TARGETS
from .truth import MOVES, SLACK, Night, Record, Span, after, key_of, touch, widened

ROUNDING = 2.0
LENGTH = r"((?:\d+ (?:min|s)\b ?)+)"


class Entry(NamedTuple):
    """An outage as the product tells it."""

    start: float
    end: float
    seconds: float
    reason: str


class Shown(NamedTuple):
    who: str
    state: str
    since: float | None = None
    reason: str | None = None


def entries(night: Night, outages: list[Record]) -> list[Entry]:
    return sorted(Entry(night.time(o["start"]), night.time(o["end"]) if o.get("end") else math.inf, o["down_seconds"], o.get("reason", ""))
                  for o in outages)


def histories(night: Night, node: str = "a") -> dict[str, list[Entry]]:
    return {r["who"]: entries(night, r["body"]["history"]["outages"])
            for r in night.all("final", outlet="api-target", node=node) if r["body"]}


def runs(night: Night, who: str, told: list[Entry]) -> list[Entry]:
    """Each entry, and each row of entries of one flapping outage as one, since the state and the alert may last through them."""
    return told + [Entry(told[i].start, told[j].end, sum(entry.seconds for entry in told[i:j + 1]), told[i].reason)
                   for i, j in combinations(range(len(told)), 2)
                   if (outage := night.outage_at(who, told[i].start)) and outage.flaps and outage is night.outage_at(who, told[j].start)]


def verdicts(night: Night, who: str, told: list[Entry]) -> tuple[int, int]:
    """The least and the most verdicts "down". A moved target may get its verdict again, and a failure in maintenance is no outage."""
    failures = [Span(outage.start, outage.up_by) for outage in night.outages[who]]
    moves = sum(touch(failures, *span[:2]) for span in widened(night.edits(who, *MOVES), 0, 25))
    forgotten = len(failures) * night.is_replaced(who)
    return len({night.outage_at(who, entry.start) for entry in told}), len(told) + moves + forgotten + len(night.maintenance(who))


def series(lines: list[str], name: str) -> Iterator[tuple[dict[str, str], float]]:
    for line in lines:
        if line.startswith(name + "{"):
            yield dict(re.findall(r'(\w+)="([^"]*)"', line)), float(line.rsplit(" ", 1)[1])


def seconds_in(text: str) -> int:
    return sum(int(number) * {"min": 60, "s": 1}[unit] for number, unit in re.findall(r"(\d+) (min|s)\b", text))


def shown(night: Night, record: Record) -> list[Shown]:
    """What one response presents as current."""
    body, outlet = record["body"], record["outlet"]
    if outlet == "api-targets" and not body["stale"]:
        return [Shown(t["name"], t["state"], night.time(t["since"]) if "since" in t else None, t.get("reason")) for t in body["targets"]]
    if outlet == "public" and not body["stale"]:
        return [Shown(target["title"], target["state"]) for target in body["targets"]]
    if outlet == "metrics":
        since = {labels["member"]: value - night.begin for labels, value in series(body, "quorum_member_state_since_timestamp_seconds")}
        reasons = {labels["member"]: labels["reason"] for labels, _ in series(body, "quorum_member_down_info")}
        return [Shown(labels["member"], labels["state"], since.get(labels["member"]), reasons.get(labels["member"]))
                for labels, value in series(body, "quorum_member_state") if value]
    if outlet == "status":
        return [Shown(name, "down", record["t"] - seconds_in(age))
                for name, age in re.findall(r"^(t\d\d\S*) +down for " + LENGTH, body, re.M)]
    return []


def live(night: Night) -> Iterator[Violation]:
    """All night, each node shows the true state, and the start and cause that the history has."""
    history = histories(night)
    maintenance = {who: widened(night.excused(who), SLACK, SLACK) for who in night.outages}
    certain = {who: widened(night.spans("maintenance", who), -SLACK, -SLACK) for who in night.outages}
    unsure = {who: widened(night.blind + night.edits(who), 0, 25) for who in night.outages}
    for record in night.all("live"):
        start, end, place = record["started"] - 3, record["t"], f"{record['outlet']} of {record['node']}"
        for name, state, since, reason in shown(night, record):
            who = key_of(name)
            outage = night.outage_at(who, end)
            if state == "maintenance":
                is_right = touch(maintenance[who], start, end)
            elif touch(certain[who], end, start):
                is_right = state == "unknown" and touch(unsure[who], start, end)
            elif state == "unknown":
                is_right = touch(unsure[who] + maintenance[who], start, end)
            elif state == "down":
                is_right = bool(outage and start <= outage.up_by)
            else:
                is_right = not (outage and not outage.flaps and outage.down_by < start and end < outage.end)
            if not is_right:
                yield Violation(f"state/{state}", who, end, f"{place} shows it {state}")
            entry = next((entry for entry in history.get(who, []) if entry.start < start and end < entry.end), None)
            if state == "down" and entry and not touch(maintenance[who], entry.start, entry.start):
                starts = [run.start for run in runs(night, who, history[who]) if run.end == entry.end]
                if since is not None and all(abs(since - one) > end - start for one in starts):
                    yield Violation("disagree/live-since", who, end, f"{place} says since {since:.0f}, the history {entry.start:.0f}")
                is_new_verdict = record["outlet"] == "metrics" and touch(night.edits(who, *MOVES), entry.start, end)
                if reason and reason != entry.reason and who in TARGETS and not is_new_verdict:
                    yield Violation("disagree/live-cause", who, end, f"{place} has the first cause {reason}, the history {entry.reason}")


def counters(night: Night) -> Iterator[Violation]:
    """Counters never fall."""
    highest: dict[tuple[str, str], tuple[float, float]] = {}
    for record in night.all("live", outlet="metrics"):
        for labels, value in series(record["body"], "quorum_member_transitions_total"):
            former, read = highest.get((labels["member"], labels["to"]), (0, 0))
            if value < former and read < record["started"]:
                yield Violation("state/counter", key_of(labels["member"]), record["t"], f"it fell from {former} to {value}")
            highest[labels["member"], labels["to"]] = value, record["t"]


def history_and_truth(night: Night) -> Iterator[Violation]:
    """uptime.md, What counts."""
    for who, told in histories(night).items():
        maintenance = night.excused(who)
        for outage in night.outages[who]:
            own = [entry for entry in told if night.outage_at(who, entry.start) is outage]
            down_by = after(outage.down_by - SLACK, SLACK, maintenance + night.blind)
            if outage.flaps or night.is_replaced(who):
                continue
            if len(own) > 1 or not own and down_by < outage.end:
                yield Violation("history/number", who, outage.start, f"one outage until {outage.end:.0f} is told as {own}")
            for entry in own[:1]:
                gaps = widened(night.blind + night.edits(who), 2, 15) + maintenance
                length = entry.end - entry.start
                if entry.start > down_by or not night.earliest_end(outage) - ROUNDING <= own[-1].end <= outage.up_by:
                    yield Violation("history/times", who, outage.start, f"down until {outage.end:.0f}, and told as {entry}")
                elif not length - sum(gap.overlap(*entry[:2]) for gap in gaps) - SLACK <= entry.seconds <= length + ROUNDING:
                    yield Violation("history/length", who, outage.start, f"told as {entry}")
                if who in TARGETS and entry.reason not in outage.causes_within(outage.start, entry.start):
                    yield Violation("history/cause", who, outage.start, f"it was {outage.causes[0].how}, and is told as {entry}")
        yield from (Violation("history/invented", who, entry.start, str(entry)) for entry in told if not night.outage_at(who, entry.start))


def copies(night: Night) -> Iterator[Violation]:
    """All nodes give the same figures, also in reports and on the public page (uptime.md)."""
    history = histories(night)
    for node in MACHINES[1:]:
        for who, told in histories(night, node).items():
            if told != history.get(who):
                yield Violation("disagree/nodes", who, night.end, f"{node} has {told}, and a has {history.get(who)}")
    for record in night.all("final"):
        body, place = record["body"], f"{record['outlet']} of {record['node']}"
        if body is None:
            yield Violation("left/no-response", record.get("who", ""), record["t"], place)
        elif record["outlet"] == "public":
            for target in body["targets"]:
                who, told = key_of(target["title"]), entries(night, target["outages"])
                pairs = zip(told, history[who], strict=True)
                if len(told) != len(history[who]) or any(math.dist(x[:3], y[:3]) > ROUNDING for x, y in pairs):
                    yield Violation("disagree/public", who, night.end, f"{place} has {told}, the history {history[who]}")
        elif record["outlet"] in ("watch-uptime", "api-uptime"):
            for row in body["targets"] + body["nodes"]:
                who, sums = key_of(row["name"]), row["uptime"]
                if sums["outages"] != len(history[who]) or abs(sums["down_seconds"] - sum(e.seconds for e in history[who])) > ROUNDING:
                    yield Violation("disagree/uptime", who, night.end, f"{place} has {sums}, the history {history[who]}")
        elif record["outlet"] == "metrics":
            for labels, value in series(body, "quorum_member_transitions_total"):
                who = key_of(labels["member"])  # A new name is a new series.
                least, most = verdicts(night, who, history[who])
                if labels["to"] == "down" and not least <= value <= most and who == labels["member"] and not night.maintenance(who):
                    yield Violation("disagree/counter", who, night.end, f"{value:.0f} times down, and {len(history[who])} in the history")
        elif record["outlet"] == "api-events":
            downs = sum(event["count"] for event in body["targets"] if event["event"] == "down")
            least, most = map(sum, zip(*(verdicts(night, who, history[who]) for who in TARGETS), strict=True))
            if not least <= downs <= most:
                yield Violation("disagree/api-events", "", night.end, f"{place} has {downs} outages, the history allows {least} to {most}")


def pages_and_history(night: Night) -> Iterator[Violation]:
    history = histories(night)
    for mention in mentions(night):
        if mention.outage and mention.who in history and "duration" in mention.says:
            since, up = night.time(mention.says.get("down_since") or mention.says["since"]), night.time(mention.says["up_since"])
            entry = min(runs(night, mention.who, history[mention.who]), key=lambda run: math.dist(run[:2], (since, up)), default=None)
            if not entry or abs(entry.end - up) > ROUNDING:
                yield mention.breaks("disagree/page-end", f"it says up at {up:.0f}, the history {entry}")
            elif abs(entry.start - since) > ROUNDING:
                yield mention.breaks("disagree/page-start", f"it says since {since:.0f}, the history {entry.start:.0f}")
            elif abs(entry.seconds - float(mention.says.get("duration_seconds", entry.seconds))) > ROUNDING:
                yield mention.breaks("disagree/page-length", f"the history has {entry.seconds:.0f} s")


def timelines(night: Night) -> Iterator[Violation]:
    """`events` has each outage, edit and maintenance once, at its time (events.md)."""
    history = histories(night)
    for record in night.all("final", outlet="events"):
        who, maintenance = record["who"], widened(night.excused(record["who"]), SLACK, SLACK)
        events = [(night.time(event["at"]), event) for event in (record["body"] or {}).get("events", []) if event.get("names")]
        stretches, moves = runs(night, who, history[who]), widened(night.edits(who, *MOVES), 0, 25)
        for kind, side in ("down", 0), ("up", 1):
            lines = [(time, event) for time, event in events if event["kind"] == kind and time > 0]
            for entry in history[who]:
                moment = latest = entry[:2][side]
                if kind == "up" and (outage := night.outage_at(who, entry.start)) and outage.is_repeated:  # The state may end later.
                    latest = max(moment, min([outage.up_by] + [other.start for other in history[who] if other.start > entry.start]))
                line = next((line for line in lines if moment - ROUNDING < line[0] < latest + ROUNDING), None)
                if not line:
                    if not touch(maintenance, moment, moment) and not any(run.start < moment < run.end for run in stretches):
                        yield Violation("disagree/events-missing", who, moment, f'no line "is {kind}"')
                    continue
                lines.remove(line)
                length = re.search(", after " + LENGTH, line[1]["text"])
                if length and all(abs(seconds_in(length[1]) - run.seconds) > ROUNDING for run in stretches if run.end == entry.end):
                    yield Violation("disagree/events-length", who, moment, f'"{line[1]["text"]}"; the history has {entry.seconds:.0f} s')
                if kind == "down" and who in TARGETS and line[1]["fields"]["reason"] != entry.reason:
                    yield Violation("disagree/events-cause", who, moment, f'"{line[1]["text"]}"; the history has {entry.reason}')
            for time, event in lines:
                is_down = any(entry.start < time < entry.end for entry in history[who])
                confirms = is_down and "still" in event["text"] if kind == "down" else not is_down and ", after" not in event["text"]
                if confirms and touch(moves, time, time):
                    continue  # A moved target's first verdict, which tells of no other outage.
                if not touch(maintenance, time, time) and (who in TARGETS or kind == "down"):  # A member is also up after "suspect".
                    yield Violation("disagree/events-extra", who, time, f'"{event["text"]}", by {event["nodes"]}')
        for time, event in events:
            if event["kind"] == "list" and time > 0:
                parent = night.parent(who)  # Its new name is also an edit of this target's `quorum_depends_on`.
                is_right = touch(night.edits(who) + (night.edits(parent, "rename") if parent else []), time, time + ROUNDING)
            elif event["kind"] == "maintenance":
                is_start = "out of" not in event["text"]
                is_right = any(abs(time - span.start) < SLACK if is_start else span.end - SLACK < time < wide.end
                               for span, wide in zip(night.spans("maintenance", who), maintenance, strict=True))
                is_right = is_right or is_start and touch(night.edits(who), time, time)
            else:
                continue
            if not is_right:
                yield Violation("disagree/events-time", who, time, f'"{event["text"]}", by {event["nodes"]}; nobody did that then')


def morning(night: Night) -> Iterator[Violation]:
    """All is green at the end, except for what the manual lets linger."""
    yield from (Violation("left/exit", r["node"], r["t"], f"{r['service']} exited with {r['code']}") for r in night.all("exit"))
    if night.end < night.deeds[-1]["t"] + 120:
        return
    failures = [span for name in RECEIVERS for span in night.spans("receiver", name)] + [s for s in night.absences if s.how == "cut"]
    has_failed = touch(failures, night.end - 660, night.end)
    unsteady = {who for who, outages in night.outages.items() if sum(len(outage.causes) for outage in outages) > 2}
    for record in night.all("final"):
        body, node = record["body"], record["node"]
        for item in shown(night, record) if body else []:
            if item.state != "up":
                yield Violation("left/state", key_of(item.who), record["t"], f"{record['outlet']} of {node} shows it {item.state}")
        for labels in (alert["labels"] for alert in body or []) if record["outlet"] == "alerts" else ():
            name = labels["alertname"]
            may_linger = key_of(labels.get("member", "")) in unsteady and re.search("Flapping|Unreliable", name)
            if name != "QuorumLeaderAlive" and not may_linger and not (has_failed and name == "QuorumReceiverFailing"):
                yield Violation("left/alert", labels.get("member", name), record["t"], f"the Alertmanager of {node} has {name}")
        if record["outlet"] == "api-status" and body:
            for item in [body["headline"], *body["headline"].get("others", []), *body.get("findings", [])]:
                words = item["title"] + item.get("runbook", "")
                may_linger = unsteady and re.search("(?i)flapping|unreliable", words) or has_failed and re.search("(?i)receiver", words)
                if item["level"] != "ok" and not may_linger:
                    yield Violation("left/finding", "", record["t"], f"{node}: {item['level']}: {item['title']}")


CHECKS = (live, counters, history_and_truth, copies, pages_and_history, timelines, morning)
