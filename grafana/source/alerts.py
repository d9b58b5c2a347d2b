"""Panels about alerts."""

from panels import CLUSTER_COLUMN, GREY, TEXT_WIDTH, Column, Panel, link, listing, mappings, properties, thresholds, tile
from promql import MEMBER, NODE, REPLICAS, VIEW, VIEW_INDEX, code_table, complete, copied, current, first, labelled, series, view, when

NO_RULES = -4
_MATCHERS = 'alertname=~"Quorum.+",alertname!="QuorumWatchdog",alertstate="firing"'
# An alert without a job says that Prometheus scrapes no cluster at all. Replicas may have first seen an outage at different times.
_OF_RULES = f'group without ({REPLICAS}, since, incident, reason) ({series("ALERTS", _MATCHERS)} or ALERTS{{{_MATCHERS},job=""}})'
_IDENTITY = f"{MEMBER}, alertname, finding, probers"
_DUE = current(series("quorum_alert_due", 'quorum_posted="true"'))
# Not `current_view`, which would lose a target that has its own `job` or `instance` under honor_labels.
_FORMER_LEADERS = f"({VIEW_INDEX} unless {view('quorum_view_index')})"
_POSTED = f"group by ({_IDENTITY}, severity) ({_DUE} unless on ({NODE}) {_FORMER_LEADERS})"
FIRING = f"({_OF_RULES} or on ({_IDENTITY}) {_POSTED})"

# A target may have any severity, so one that we do not know counts as critical. The ranks are further apart than any count of alerts.
_MINOR_RANKS = {"warning": 1_000_000, "info": 2_000_000, "none": 2_000_000}
_WITH_MINOR = f'label_replace({FIRING}, "minor", "$1", "severity", "({"|".join(_MINOR_RANKS)})")'
_RANKED = f"({_WITH_MINOR} * on (minor) group_left () ({code_table('minor', {'': 1, **_MINOR_RANKS})}))"

RULES_MISSING = when('absent(ALERTS{alertname="QuorumWatchdog"})', NO_RULES)
NONE_FIRING = when(complete(VIEW), 0)


def count() -> Panel:
    worst = f"group by (minor) (bottomk(1, {_RANKED}))"
    total = first(f"{worst} * on () group_left () count{FIRING}", RULES_MISSING, NONE_FIRING)
    # The label names the series, which selects the colour.
    kinds = copied(labelled(total, "any", "kind"), "minor", "kind", "minor")
    return tile(
        "Alerts",
        "Alerts that fire in Prometheus, or that the leader posts itself. Orange: none is critical. "
        "'No rules' means that Prometheus does not evaluate the alert QuorumWatchdog.",
        {"{{kind}}": kinds}, {0: "green", 1: "red"}, {NO_RULES: ("no rules", GREY)},
    ).override_by_name("minor", properties({"thresholds": thresholds({1: "orange"}).build()}))


def table() -> Panel:
    # Rare alerts first, so that hundreds of dead targets do not push a lost quorum out of the table.
    severities = f"max by (alertname, severity, {MEMBER}, instance) {_RANKED}"
    rows = f"bottomk(100, {severities} + on (alertname) group_left () count by (alertname) {FIRING})"
    placeholders = {"no rules": RULES_MISSING, "none": NONE_FIRING, "no data": "vector(0)"}
    query = first(rows, *(labelled(row, text, "alertname") for text, row in placeholders.items()))
    colours = mappings({"critical": ("critical", "red"), "warning": ("warning", "orange")})
    return listing(
        "Firing alerts",
        "At most 100: the critical ones first, and of those the rarest kind. The name links to the runbook. Good: none. "
        "If the cluster posts its own alerts, a warning or a lack of data is listed up to two minutes before it is posted.",
        Column("Alert", query, "alertname", link("Runbook", "${page:raw}/runbooks#${__value.text}"), 260),
        Column("Severity", label="severity", style={"mappings": colours, "custom.displayMode": "color-background-solid"}, width=100),
        Column("Name", label="member"), CLUSTER_COLUMN, Column("Address", label="instance", width=TEXT_WIDTH), order=["Alert", "Name"],
    )
