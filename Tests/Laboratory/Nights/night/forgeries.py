"""Falsifies the recordings of the controls, in which the oracle finds nothing, to show that the oracle can fail."""
import json
import re
from collections.abc import Callable

from .oracle import violations
from .truth import Night, Record
from .waits import WAITING

Forgery = Callable[[Record], list[Record]]
LONG_AGO = "2020-01-01T00:00:00Z"


def notification(status: str, change: Forgery) -> Forgery:
    return lambda record: change(record) if record.get("receiver") == "db" and record["body"]["status"] == status else [record]


def replace(pattern: str, by: str, **fields: str) -> Forgery:
    """Edits the JSON text of the records that have these fields."""
    return lambda record: [json.loads(re.sub(pattern, by, json.dumps(record))) if fields.items() <= record.items() else record]


def later(*delays: float) -> Forgery:
    return lambda record: [record | {"t": record["t"] + delay} for delay in delays]


def about(name: str, who: str, change: Forgery) -> Forgery:
    """Changes the notifications in which this alert fires for this target."""
    def forge(record: Record) -> list[Record]:
        alerts = record["body"].get("alerts", []) if record["kind"] == "hook" else []
        has_it = any((a["labels"]["alertname"], a["labels"].get("member"), a["status"]) == (name, who, "firing") for a in alerts)
        return change(record) if has_it else [record]
    return forge


PLAIN: dict[str, Forgery] = {
    "lost/page": notification("firing", later()),
    "lost/resolve": notification("resolved", later()),
    "lost/heartbeat": lambda record: [] if record.get("receiver") == "heartbeat" else [record],
    "late/page": notification("firing", later(30)),
    "late/resolve": notification("resolved", later(60)),
    "duplicate/page": notification("firing", later(0, 5)),
    "duplicate/resolve": notification("resolved", later(0, 5)),
    "false/over": notification("firing", later(0, 150)),
    "false/early": notification("firing", later(-30)),
    "false/repaired": lambda record: [record | {"t": record["t"] - 115} if record.get("how") == "up" else record],
    "false/group-resolved": notification("resolved", later(-70)),
    "false/owner": notification("firing", lambda record: [record | {"receiver": "web"}]),
    "false/healthy": replace("t00", "t03", kind="hook"),
    "false/since": replace(r'(?<="down_since": ")[^"]*', LONG_AGO, kind="hook"),
    "false/up-since": replace(r'(?<="up_since": ")[^"]*', LONG_AGO, kind="hook"),
    "false/duration": replace(r'(?<="duration_seconds": ")\d+', "100", kind="hook"),
    "false/first-cause": replace('"refused"', '"silent"', kind="hook"),
    "false/present-cause": replace("connection refused", "the probe timed out", kind="hook"),
    "state/up": replace('"state": "down"', '"state": "up"', outlet="public", node="b"),
    "state/down": replace('"state": "up"', '"state": "down"', outlet="api-targets", node="c", kind="live"),
    "history/cause": replace('"refused"', '"silent"', outlet="api-target"),
    "history/number": replace(r'"outages": \[.*?\]', '"outages": []', outlet="api-target"),
    "disagree/nodes": replace('"refused"', '"silent"', outlet="api-target", node="c"),
    "disagree/live-since": replace("down for ", "down for 1 min ", outlet="status"),
    "disagree/public": replace(r'(?<="start": ")[^"]*', LONG_AGO, outlet="public", node="b"),
    "disagree/uptime": replace('"outages": 1', '"outages": 2', outlet="watch-uptime", node="b"),
    "disagree/counter": replace(r'(transitions_total[^}]*\}) 1"', r'\1 2"', outlet="metrics"),
    "disagree/events-missing": replace('"kind": "down"', '"kind": "state"', outlet="events"),
    "disagree/events-length": replace("after 2 min", "after 1 min", outlet="events"),
    "left/alert": replace("QuorumLeaderAlive", "QuorumNoLeader", outlet="alerts", node="c"),
    "left/finding": replace('"level": "ok"', '"level": "warning"', outlet="api-status", node="b"),
}
GATEWAYS: dict[str, Forgery] = {
    "lost/warning": about(WAITING, "t12", later()),
    "lost/warning-resolve": lambda record: [] if record.get("receiver") == "web" and record["body"]["status"] == "resolved" else [record],
    "late/warning": about(WAITING, "t01", later(90)),
    "false/waiting": about(WAITING, "t01", later(-120)),
    "false/waiting-owner": about(WAITING, "t01", replace('"receiver": "web"', '"receiver": "db"')),
    "false/waiting-parent": about(WAITING, "t01", replace("behind t00", "behind t20")),
    "false/waiting-state": about(WAITING, "t12", replace("in maintenance", "down too")),
    "false/behind-gateway": about("QuorumServerDown", "t22", later(-90)),
    "lost/page": about("QuorumServerDown", "t04", later()),
    "late/page": about("QuorumServerDown", "t22", later(90)),
}
FORGERIES: dict[str, dict[str, Forgery]] = {"plain": PLAIN, "gateways": GATEWAYS}


def unnoticed(records: list[Record], forgeries: dict[str, Forgery]) -> list[str]:
    """The rules that do not object to their forgery."""
    def is_noticed(rule: str) -> bool:
        forged = sorted((new for record in records for new in forgeries[rule](record)), key=lambda record: record["t"])
        return any(one.rule == rule and not limit and one not in before for one, limit in violations(Night(forged)).items())

    before = violations(Night(records))
    return [rule for rule in forgeries if not is_noticed(rule)]
