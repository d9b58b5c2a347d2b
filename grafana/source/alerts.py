"""Panels about alerts."""

from panels import CLUSTER_COLUMN, GREY, TEXT_WIDTH, Column, Panel, link, listing, mappings, properties, thresholds, tile
from promql import MEMBER, NODE, REPLICAS, VIEW, complete, current_view, first, labelled, series, when

NO_RULES = -4
_MATCHERS = 'alertname=~"Quorum.+",alertname!="QuorumWatchdog",alertstate="firing"'
# Prometheus does not know the alerts that a cluster posts itself, so what is down stands in for them.
_DOWN = current_view("quorum_member_state", 'state="down"')
_POSTED = f"group by ({MEMBER}, role) ({_DOWN} == 1 and on ({NODE}) {series('quorum_alerts_delivering')} == 1)"
# Each has the name of its alert, which is the anchor of its runbook.
_NAMED = f'label_replace({labelled(_POSTED, "QuorumNodeDown", "alertname")}, "alertname", "QuorumServerDown", "role", "target")'


def _of_rules(*more: str) -> str:
    matchers = ",".join([_MATCHERS, *more])
    # An alert without a job says that Prometheus scrapes no cluster at all. Replicas may have first seen an outage at different times.
    return f'group without ({REPLICAS}, since, incident, reason) ({series("ALERTS", matchers)} or ALERTS{{{matchers},job=""}})'


FIRING = f"({_of_rules()} or on ({MEMBER}, alertname) {_NAMED})"
# A target may have any severity, so one that we do not know counts as critical.
MINOR, LEAST = _of_rules('severity=~"warning|info|none"'), _of_rules('severity=~"info|none"')
RULES_MISSING = when('absent(ALERTS{alertname="QuorumWatchdog"})', NO_RULES)
NONE_FIRING = when(complete(VIEW), 0)


def count() -> Panel:
    total = first(f"count{FIRING}", RULES_MISSING, NONE_FIRING)
    # The two counts are equal while no alert is critical. The label then names the series, which selects the colour.
    kinds = first(labelled(f"count{FIRING} == count({MINOR})", "minor", "kind"), labelled(total, "any", "kind"))
    return tile(
        "Alerts",
        "Alerts that are firing, and all that is down while the cluster posts its own. Orange: none is critical. "
        "'No rules' means that Prometheus does not evaluate the alert QuorumWatchdog.",
        {"{{kind}}": kinds}, {0: "green", 1: "red"}, {NO_RULES: ("no rules", GREY)},
    ).override_by_name("minor", properties({"thresholds": thresholds({1: "orange"}).build()}))


def table() -> Panel:
    # Rare alerts first, so that hundreds of dead targets do not push a lost quorum out of the table.
    severities = f"max by (alertname, severity, {MEMBER}, instance) (2e6 * {LEAST} or 1e6 * {MINOR} or {FIRING})"
    rows = f"bottomk(100, {severities} + on (alertname) group_left () count by (alertname) {FIRING})"
    placeholders = {"no rules": RULES_MISSING, "none": NONE_FIRING, "no data": "vector(0)"}
    query = first(rows, *(labelled(row, text, "alertname") for text, row in placeholders.items()))
    colours = mappings({"critical": ("critical", "red"), "warning": ("warning", "orange")})
    return listing(
        "Firing alerts", "At most 100: the critical ones first, and of those the rarest kind. The name links to the runbook. Good: none.",
        Column("Alert", query, "alertname", link("Runbook", "${page:raw}/runbooks#${__value.text}"), 260),
        Column("Severity", label="severity", style={"mappings": colours, "custom.displayMode": "color-background-solid"}, width=100),
        Column("Name", label="member"), CLUSTER_COLUMN, Column("Address", label="instance", width=TEXT_WIDTH), order=["Alert", "Name"],
    )
