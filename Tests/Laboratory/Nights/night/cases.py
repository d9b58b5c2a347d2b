"""Short nights, each reduced to one fault. Even targets are TCP ports, and odd ones are URLs."""
import re
from typing import NamedTuple

from .pages import mentions
from .plan import Step, outage
from .truth import Night

STALE = "false/(over|no-leader)|duplicate/reopened"
TWICE = "duplicate/(page|resolve)"
NEW_ALERT = "false/outcome-.*|duplicate/(reopened|other-alert)"
TIMES = "history/.*|false/(since|up-since|duration)|disagree/(live-since|page-.*|events-length|nodes|public|uptime)"


class Case(NamedTuple):
    rules: str  # a regular expression for the rules that decide it, besides lost notifications
    paged: str  # the targets without whose page it proves nothing
    calm_seconds: float  # until the last resolve is due
    steps: list[Step]
    has_gateways: bool = False
    minutely: str = ""  # the targets with the interval 1m
    holds: tuple[tuple[str, int], ...] = ()  # the targets with the label `quorum_alert_for`, and its seconds

    def is_about(self, rule: str) -> bool:
        return bool(re.fullmatch(f"lost/(page|resolve|warning)|{self.rules}", rule))

    def lacking(self, night: Night) -> list[str]:
        paged = {mention.who for mention in mentions(night) if mention.fires}
        refused = [step for step in self.steps if step.verb in ("maintenance", "silence") and not night.spans(step.verb, step.who)]
        return [f"a page of {who}" for who in self.paged.split() if who not in paged] + [f"a {s.verb} of {s.who}" for s in refused]


CASES = {
    # The controls, whose recordings are forged: all rules hold, and no machine fails.
    "plain": Case(".*", "t00 t01", 125, [
        *outage("t00", "refused", 0, 125), *outage("t01", "status 503", 0, 140), Step(40, "target", "t01", "silent")]),
    # t00 pages, and three targets wait behind it. t04 has worked without it. t10 is in maintenance, and t20 returns before t22.
    # Each gateway fails a second before its targets, because steps of the same second have no order.
    "gateways": Case(".*", "t00 t04 t20 t22", 225, [
        *outage("t00", "refused", 0, 440), *outage("t01 t02 t03", "refused", 1, 440), *outage("t04", "refused", 150, 320),
        Step(0, "maintenance", "t10", "off", 480), *outage("t10", "refused", 15, 440), *outage("t12", "refused", 16, 440),
        *outage("t20", "refused", 0, 110), *outage("t22", "refused", 1, 280)], has_gateways=True),

    # The second reboot has only what the first has left of `alert.stopped-for`.
    "reboots": Case(".*", "", 95, [Step(0, "machine", "c", "reboot", 200), Step(230, "machine", "c", "reboot", 220)]),

    # Targets with the interval 1m are repaired within their hold: just after their verdict, just after their host t20 has returned, and
    # as the gateway t00 of a site that was briefly away. Only that host pages, and t08, which stays dead.
    # Two targets have a longer hold of their own: t26 is repaired within it, and t28 outlasts it.
    "holds": Case(".*", "t08 t20 t28", 150, [
        *(Step(0, "until_verdict", who, "refused", 15) for who in ("t06", "t07", "t10")), *outage("t08", "refused", 0, 195),
        *outage("t20", "refused", 0, 100), *outage("t21 t22 t23 t24", "refused", 1, 117),
        *outage("t00 t02 t04", "refused", 150, 167), *outage("t26", "refused", 0, 130), *outage("t28", "refused", 0, 195)],
        has_gateways=True, minutely="t00 t06 t07 t08 t10 t21 t22 t23 t24", holds=(("t26", 150), ("t28", 90))),

    # A machine returns with an old state.
    "cut-off-returns": Case(STALE, "t00", 95, [
        *outage("t00", "refused", 0, 65), Step(45, "machine", "follower", "cut", 105)]),
    "frozen-returns": Case(STALE, "t00", 95, [
        *outage("t00", "refused", 0, 80), Step(72, "machine", "follower", "freeze", 80)]),
    "power-cut-returns": Case(TWICE, "t00 t02 t04", 95, [
        Step(5, "machine", "follower", "power", 115), *outage("t00 t02 t04", "refused", 95, 175)]),
    "cut-off-record": Case("disagree/events-.*", "", 75, [
        Step(0, "machine", "follower", "cut", 90), *outage("t00", "refused", 5, 25), Step(8, "edit", "t02", "label"),
        Step(8, "maintenance", "t04", "off", 105)]),

    # An edit gives the target a new row.
    "rename": Case(f"{NEW_ALERT}|{TIMES}|disagree/.*", "t00", 95, [
        *outage("t00", "refused", 0, 185), Step(100, "edit", "t00", "rename")]),
    "rename-silenced": Case(f"{NEW_ALERT}|false/in-silence", "t00", 10, [
        *outage("t00", "refused", 0, 190), Step(65, "silence", "t00", "expires", 135), Step(75, "edit", "t00", "rename")]),
    "module-file": Case(f"late/page|{NEW_ALERT}|{TIMES}|disagree/.*", "t00 t04", 95, [
        *outage("t00", "refused", 0, 135), Step(20, "target", "t00", "silent"), *outage("t02", "refused", 0, 15),
        *outage("t04", "refused", 45, 160), Step(75, "module_file")]),

    # An alert is made again from the history.
    "moved-then-restart": Case("duplicate/other-alert|left/open-page", "t01", 125, [
        *outage("t00", "refused", 0, 75), *outage("t06", "refused", 0, 12), *outage("t06", "refused", 25, 40),
        *outage("t01", "refused", 33, 175), Step(90, "edit", "t01", "address"), Step(115, "machine", "all", "reboot", 5)]),
    "invented-mass-failure": Case("false/most", "t02", 95, [
        *outage("t04 t06 t08 t10 t12 t14 t16 t18 t20", "refused", 0, 40), *outage("t02", "refused", 30, 250),
        *outage("t22 t24 t26 t28 t00 t01 t03 t05 t07", "refused", 60, 110), Step(135, "rolling")]),
    "resolve-held-back": Case("lost/resolve", "t03 t06", 105, [
        *outage("t03", "refused", 0, 85), *outage("t06", "refused", 0, 104), *outage("t05", "refused", 0, 150),
        Step(76, "edit", "t03 t05", "address"), Step(80, "machine", "all", "kill", 10)]),
    "restart-last-cause": Case("false/first-cause|disagree/last-cause", "t00", 110, [
        *outage("t00", "refused", 0, 70), Step(20, "target", "t00", "silent"), Step(85, "machine", "all", "reboot", 5)]),

    # Each owner's first alert is silenced before it pages. The second joins its group at about the time of the group's first turn.
    "silenced-group": Case(".*", "t06 t08 t10", 95, [
        *outage("t00 t02 t04", "refused", 0, 150), *(Step(44, "silence", who, "expires", 150) for who in ("t00", "t02", "t04")),
        *outage("t06", "refused", 23, 150), *outage("t08", "refused", 26, 150), *outage("t10", "refused", 29, 150)]),

    # A receiver fails.
    "receiver-returns": Case(TWICE, "t00", 95, [
        *outage("t00", "refused", 0, 125), Step(50, "receiver", "db", "503", 22)]),
    "receiver-and-restart": Case("lost/receiver-warning", "", 95, [
        *outage("t02", "refused", 0, 150), Step(0, "receiver", "pager", "503", 147), Step(90, "rolling")]),

    # The outlets measure an outage differently.
    "length-without-quorum": Case(TIMES, "t00", 95, [
        *outage("t00", "refused", 0, 145), Step(65, "machine", "two", "cut", 60)]),
    "maintenance-overrun": Case(TIMES, "t00", 95, [
        Step(0, "maintenance", "t00", "expires", 60), *outage("t00", "refused", 5, 125)]),
}
