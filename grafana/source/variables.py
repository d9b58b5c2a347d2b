"""The dashboards' variables. Bookmarks contain the names of the visible ones."""

from grafana_foundation_sdk.builders import dashboard
from grafana_foundation_sdk.models import dashboard as model

from panels import DATASOURCE
from promql import BOTH, CLUSTER, NODE, REPLICAS, RESPONDING, RUNNING, TARGET, WITHOUT_VIEW, copied, first, labelled, series
from scrape_labels import tolerant, without_role


def datasource() -> dashboard.DatasourceVariable:
    """Without the value `default`, Grafana takes the first source by name."""
    source = dashboard.DatasourceVariable("datasource").id("datasource").label("Data source").type("prometheus")
    source.build().refresh = model.VariableRefresh.ON_DASHBOARD_LOAD
    return source.current(model.VariableOption(True, "default", "default"))


def choice(label: str, selector: str) -> dashboard.QueryVariable:
    return _multiple(_variable(label, f"label_values({selector}, {label})").label(label.capitalize()))


def page() -> dashboard.QueryVariable:
    """The URL of the node that has run longest, or else the best guess. An empty one would make each link lead into Grafana."""
    urls = series("quorum_web_info")
    started = f"{urls} * on ({NODE}) group_left () max by ({NODE}) ({series('process_start_time_seconds')})"
    found = first(
        f"{started} and on ({NODE}) {RESPONDING}", f"last_over_time({urls}[$__range])",
        copied(series("up", 'job=~".*quorum.*"'), "instance", "url", "http://$1"), labelled("vector(1)", "http://localhost:10310", "url"),
    )
    return _derived("page", f"bottomk(1, max by (url) {found})").regex(r'/url="([^"]+?)\/?"/')


def origin_label() -> dashboard.QueryVariable:
    """The label that tells the selected clusters apart. For a single cluster it is one that no series has."""
    clusters = f"group by ({CLUSTER}) (last_over_time({RUNNING}[$__range]) or {WITHOUT_VIEW})"
    unique = (labelled(f"max(count by ({label}) ({clusters})) == 1", label, "name") for label in ["unset", "cluster", "job"])
    return _derived("origin_label", first(*unique, labelled("vector(1)", BOTH, "name")))


def target_label() -> dashboard.QueryVariable:
    """Offers the labels that targets have. A regular expression finds them, because `label_names` takes no selector in Grafana 9."""
    seen = without_role(f"last_over_time({series('quorum_member_up', TARGET)}[$__range])")
    labels = f"group without ({NODE}, {REPLICAS}, member, role) ({seen})"
    return (
        _variable("label", f"query_result({labels})").label("Target label").regex(r'/[{,] ?(?:exported_)?(\w+)="/g')
        .current(model.VariableOption(True, "rack", "rack"))
    )


def label_name() -> dashboard.QueryVariable:
    """`label` for use in queries, where an empty or invalid name is a parse error. Grafana takes any value from a bookmark."""
    asked = labelled(labelled("vector(1)", "label", "name"), "$label", "asked")
    return _derived("label_name", f'label_replace({asked}, "name", "$1", "asked", "([a-zA-Z_][a-zA-Z0-9_]*)")')


def column_label() -> dashboard.QueryVariable:
    """`label_name`, unless tables need that label to tell clusters apart."""
    chosen = labelled("vector(1)", "$label_name", "name")
    return _derived("column_label", f'label_replace({chosen}, "name", "unset", "name", "cluster|job")')


def hidden_members(name: str, query: str) -> dashboard.QueryVariable:
    """All members in the result of `query`."""
    return _multiple(_derived(name, query).regex('/member="([^"]+)"/'))


def text_box(name: str, title: str, default: str) -> dashboard.TextBoxVariable:
    option = model.VariableOption(True, default, default)
    return dashboard.TextBoxVariable(name).id(name).label(title).default_value(default).current(option).options([option])


def result_choice(name: str, title: str, query: str, label: str) -> dashboard.QueryVariable:
    """Offers the values that `label` has in the result of `query`."""
    return _multiple(_variable(name, f"query_result({query})").label(title).regex(f'/{label}="([^"]+)"/'))


def _derived(name: str, query: str) -> dashboard.QueryVariable:
    """The label `name` of the query's result. It stays out of the URL, so that no bookmark keeps an old value."""
    variable = _variable(name, f"query_result({query})").regex('/name="([^"]+)"/').hide(model.VariableHide.HIDE_VARIABLE)
    variable.build().skip_url_sync = True
    return variable


def _variable(name: str, query: str) -> dashboard.QueryVariable:
    return (
        dashboard.QueryVariable(name).id(name).datasource(DATASOURCE).query({"query": tolerant(query), "refId": f"Prometheus-{name}"})
        .refresh(model.VariableRefresh.ON_TIME_RANGE_CHANGED).sort(model.VariableSort.ALPHABETICAL_ASC)
    )


def _multiple(variable: dashboard.QueryVariable) -> dashboard.QueryVariable:
    return variable.multi(True).include_all(True).current(model.VariableOption(True, ["All"], ["$__all"]))
