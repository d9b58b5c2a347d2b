"""Panels about alerts."""

from panels import GREY, Column, Panel, link, listing, tile
from promql import MEMBER, NODE, VIEW, complete, first, labelled, series, view, when

NO_RULES = -4
_MATCHERS = 'alertname=~"Quorum.+",alertname!="QuorumWatchdog",alertstate="firing"'
# An alert without a job says that Prometheus scrapes no cluster at all.
_OF_RULES = f'{series("ALERTS", _MATCHERS)} or ALERTS{{{_MATCHERS},job=""}}'
# Prometheus does not know the alerts that a cluster posts itself, so what is down stands in for them.
_DOWN = view("quorum_member_state", 'state="down"')
_POSTED = f"group by ({MEMBER}, role) ({_DOWN} == 1 and on ({NODE}) {series('quorum_alerts_delivering')} == 1)"
# Each has the name of its alert, which is the anchor of its runbook.
_NAMED = f'label_replace({labelled(_POSTED, "QuorumNodeDown", "alertname")}, "alertname", "QuorumServerDown", "role", "target")'
FIRING = f"({_OF_RULES} or on ({MEMBER}) {_NAMED})"
RULES_MISSING = when('absent(ALERTS{alertname="QuorumWatchdog"})', NO_RULES)
NONE_FIRING = when(complete(VIEW), 0)


def count() -> Panel:
    return tile(
        "Alerts",
        "Alerts that are firing, and all that is down while the cluster posts its own. "
        "'No rules' means that Prometheus does not evaluate the alert QuorumWatchdog.",
        first(f"count{FIRING}", RULES_MISSING, NONE_FIRING), {0: "green", 1: "red"}, {NO_RULES: ("no rules", GREY)},
    )


def table() -> Panel:
    # Rare alerts first, so that hundreds of dead targets do not push a lost quorum out of the table.
    rows = f"group by (alertname, severity, cluster, member, instance) {FIRING} * on (alertname) group_left ()"
    placeholders = {"no rules": RULES_MISSING, "none": NONE_FIRING, "no data": "vector(0)"}
    query = first(
        f"bottomk(100, {rows} count by (alertname) {FIRING})", *(labelled(row, text, "alertname") for text, row in placeholders.items()),
    )
    return listing(
        "Firing alerts", "At most 100, the rarest kind first. The name links to the runbook. Good: none.",
        Column("Alert", f"sort{query}", "alertname", link("Runbook", "${page}/runbooks#${__value.text}")),
        Column("Severity", label="severity"), Column("Cluster", label="cluster"), Column("Member", label="member"),
        Column("Address", label="instance"),
    )
