"""Each alert of the sources and the rule file has a runbook and a row in docs/alerts.md. Each kind of finding has those, and a rule."""

# Where the delays can differ from the table of alerts:
# - The alert about an outage can wait longer, for example while the target is flapping, or if it has a hold of its own.
# - `QuorumServerWaiting` waits for the target's hold if that is longer than five minutes.
# - `QuorumPagesFailing` fires only after Alertmanager has had time to deliver a page. That time is 25 s plus the `group_interval` of the
#   routes for pages, or 25 s plus their `group_wait` if that is longer. The table has the delay for the bundled routes.
# - The rules treat the conditions of `QuorumProbersMissing` and `QuorumServersUnwatched` as true for 75 s after they have ended. So these
#   two alerts can fire for a condition that lasted 75 s less than their delay.
#
# The delays with a lower hold:
# - `--alert.for` is 30 s by default. A lower value shortens the following delays in proportion, so 15 s halves them:
#   - the delays of findings
#   - the cluster's delays for the warnings of targets, for `QuorumProbersMissing` and for `QuorumServersUnwatched`
# - These limits apply:
#   - `QuorumServersUnwatched` waits for at least 30 s, and `QuorumServerWaiting` for at least five minutes.
#   - A finding never alerts before `status` shows it. For `memory_low`, that takes ten minutes.

import math
import re
import textwrap
from dataclasses import dataclass
from functools import cache

import yaml
from manual import expect_generated, table
from programs import ROOT

RULES = "rules/quorum.rules.yml"
SHARED = "QuorumFinding"
# Mimir's default limit.
GROUP_SIZE = 20
NONE = "–"
HOLD = "`--alert.for`"
# The delays of rules that have no `for`, because their expression or the leader does the waiting.
WITHOUT_FOR = {
    "QuorumNodeDown": HOLD, "QuorumServerDown": HOLD, "QuorumMostServersDown": HOLD, "QuorumServerWaiting": "5 min",
    "QuorumProbersMissing": "150 s", "QuorumServersUnwatched": "3 min",
}
# The cluster's delays, from `PageRule`, `WarningRules`, `Delivery`, `CounterHistory` and `ReceiverFindings`.
POSTED_AFTER = {
    "QuorumNodeDown": HOLD, "QuorumServerDown": HOLD, "QuorumMostServersDown": HOLD, "QuorumServerWaiting": "5 min",
    "QuorumServersUnwatched": "2 min", "QuorumProbersMissing": "1 min", "QuorumNoLeader": "about 30 s", "QuorumReceiverFailing": "45 s",
    "QuorumPagesAtRisk": "45 s", "QuorumPagesFailing": "about 85 s", "QuorumLeaderAlive": "0 s", "QuorumTest": "0 s",
}
WARNING_POSTED_AFTER = "1 min †"


@dataclass(frozen=True)
class Kind:
    name: str
    alert: str | None
    seconds: int
    scope: str

    @property
    def heading(self) -> str:
        return self.name if self.alert in (None, SHARED) else self.alert


def source(name: str) -> str:
    (path,) = ROOT.glob(f"Sources/Health/**/{name}.swift")
    return re.sub(r"(?m)^\s*//.*\n", "", path.read_text())


@cache
def kinds() -> list[Kind]:
    """Reads each case of the table, then the function that the case calls, and then the defaults of `FindingRow`."""
    cases, rest = source("FindingTable").split("switch kind {")
    switch, *functions = rest.split("private func ")
    rows = dict(re.findall(r"(?s)case \.(\w+):(.*?)(?=\n +case \.|\n +}\n)", switch))
    defaults = re.sub(r": UInt64 = ", ": ", source("FindingRow"))
    found = []
    for case, name in re.findall(r'(?m)^ +case (\w+)(?: = "(\w+)")?$', cases):
        row = rows.pop(case)
        row += "".join(text for text in functions if row.lstrip().startswith(text.partition("(")[0] + "(")) + defaults
        alert = re.search(r'\balert: (?:"(\w+)"|nil)', row)
        seconds = max(int(re.search(rf"{key}: ([\d_]+)", row)[1]) for key in ("holdSeconds", "settlingSeconds"))
        found.append(Kind(name or case, alert[1] if alert else SHARED, seconds, re.search(r"scope: \.(\w+)", row)[1]))
    assert rows == {}
    return sorted(found, key=lambda kind: kind.name)


@cache
def rules() -> dict[str, dict]:
    groups = yaml.safe_load((ROOT / RULES).read_text())["groups"]
    return {rule["alert"]: rule for group in groups for rule in group["rules"] if "alert" in rule}


@cache
def posted() -> dict[str, str]:
    """The cluster's alerts, each with its delay."""
    names = re.findall(r'case \w+ = "(Quorum\w+)"', source("Alert"))
    warnings = re.findall(r'alert: "(\w+)"', source("WarningRow"))
    assert set(POSTED_AFTER) <= {*names, *warnings}
    return ({name: POSTED_AFTER[name] for name in names} | {name: POSTED_AFTER.get(name, WARNING_POSTED_AFTER) for name in warnings}
            | {kind.alert: f"{duration(kind.seconds)} †" for kind in kinds() if kind.alert} | {SHARED: "[by kind](#findings) †"})


def alerts() -> list[str]:
    return sorted({*rules(), *posted()})


@cache
def runbooks() -> dict[str, str]:
    """The text below each heading. Headings that follow each other share a text."""
    sections = re.findall(r"(?m)((?:^#+ .*\n\n)+)((?:^(?!#).*\n)*)", (ROOT / "docs/runbooks.md").read_text())
    return {heading: text for headings, text in sections for heading in re.findall(r"#+ (.*)", headings)}


def duration(seconds: int) -> str:
    for unit, size in (("h", 3600), ("min", 60)):
        if seconds and seconds % size == 0:
            return f"{seconds // size} {unit}"
    return f"{seconds} s"


def rule_delay(alert: str) -> str:
    if alert not in rules():
        return NONE
    if any(kind.alert == alert for kind in kinds()):
        return posted()[alert].removesuffix(" †")
    count, unit = re.fullmatch(r"(\d+)([smh])", rules()[alert].get("for", "0s")).groups()
    return WITHOUT_FOR.get(alert) or duration(int(count) * {"s": 1, "m": 60, "h": 3600}[unit])


def finding_rules() -> str:
    """A rule for each kind with an alert of its own, after the rule for all other kinds, in as many groups as they need."""
    own = sorted((kind for kind in kinds() if kind.alert not in (None, SHARED)), key=lambda kind: kind.alert)
    others = [line.replace(" ", "|") for line in textwrap.wrap(" ".join(sorted(kind.name for kind in own)), 115)]
    found = [[
        f"- alert: {SHARED}", "  expr: |", "    topk by (cluster, job, finding) (1, quorum:findings:due{",
        ",\n".join(f'      kind!~"{line}"' for line in others) + "})",
        '  labels: &finding {severity: warning, quorum_summary: "", quorum_url: ""}',
        '  annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#{{ $labels.kind }}"}']]
    for kind in own:
        annotations = f'annotations: {{<<: *cluster, runbook_url: "{{{{ $labels.quorum_url }}}}/runbooks#{kind.alert.lower()}"}}'
        lines = [f"- alert: {kind.alert}", f'  expr: topk by (cluster, job, finding) (1, quorum:findings:due{{kind="{kind.name}"}})']
        # As in the cluster's own alert, a label names the subject. The leader has set `member` already.
        if kind.scope in ("cluster", "member"):
            lines.append(f"  <<: {{labels: *finding, {annotations}}}")
        else:
            lines += [f'  labels: {{<<: *finding, {kind.scope}: "{{{{ $labels.subject }}}}"}}', f"  {annotations}"]
        found.append(lines)
    text = ""
    for number, first in enumerate(range(0, len(found), GROUP_SIZE), 1):
        text += f"  - name: quorum-findings-{number}\n    interval: 15s\n    rules:\n"
        text += "".join(textwrap.indent("\n".join(rule) + "\n", 6 * " ") for rule in found[first:first + GROUP_SIZE])
    return text


def severity(alert: str) -> str:
    """Of a target without the label. The senders must agree."""
    of_leader = "warning" if f'"{alert}"' in source("WarningRow") else "critical"
    found = {rules()[alert]["labels"].get("severity", of_leader)} if alert in rules() else set()
    for case in re.findall(rf'case (\w+) = "{alert}"', source("Alert")):
        found |= set(re.findall(rf'\.{case},\s+\["severity": "(\w+)"', source("AlertSender")))
    (one,) = found
    return one


def test_the_table_of_findings_is_read_with_its_defaults_and_functions() -> None:
    assert {
        Kind("advice", None, 300, "member"), Kind("history_replaced", SHARED, 0, "member"), Kind("memory_low", SHARED, 600, "member"),
        Kind("ipv6_lost", SHARED, 300, "cluster"), Kind("list_refused", "QuorumWatchListRefused", 300, "member"),
        Kind("modules_differ", "QuorumModulesDiffer", 900, "cluster")} <= set(kinds())


def test_every_alert_and_every_kind_has_a_runbook() -> None:
    """The test alert says itself that nothing is wrong."""
    headings = {*alerts(), *(kind.heading for kind in kinds())} - {"QuorumTest"}
    assert {heading for heading, text in runbooks().items() if text.startswith("**")} >= headings


def test_the_rules_have_every_kind() -> None:
    expect_generated(RULES, "findings", finding_rules())


def test_the_page_has_every_alert() -> None:
    rows = [
        (f"[`{alert}`]({f'runbooks.md#{alert.lower()}' if alert in runbooks() else 'alerting.md'})", severity(alert),
         rule_delay(alert), posted().get(alert, NONE))
        for alert in alerts()]
    heads = ("alert", "severity", "rules", "cluster")
    expect_generated("docs/alerts.md", "alerts", table(heads, rows))


def test_the_page_has_every_kind() -> None:
    links = {kind: f"[`{kind.name}`](runbooks.md#{kind.heading.lower()})" for kind in kinds()}
    own = [(link, f"`{kind.alert}`") for kind, link in links.items() if kind.heading != kind.name]
    by_delay: dict[str, list[str]] = {}
    for kind in sorted(links, key=lambda kind: kind.seconds if kind.alert else math.inf):
        if kind.heading == kind.name:
            by_delay.setdefault(duration(kind.seconds) if kind.alert else "never alerts", []).append(links[kind])
    others = [(delay, ", ".join(names)) for delay, names in by_delay.items()]
    expect_generated("docs/alerts.md", "findings", "\n".join([
        table(("delay", "kinds"), others), "These kinds have an alert of their own:\n", table(("kind", "alert"), own)]))
