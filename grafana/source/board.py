"""What surrounds the panels of both dashboards: variables, links, annotations and the grid."""

import json
from typing import Self

from grafana_foundation_sdk.builders import dashboard
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models import dashboard as model

from clauses import expanded
from panels import DATASOURCE, Panel


class Event(model.AnnotationQuery):
    """An annotation with the fields of the Prometheus data source, which the SDK lacks."""

    def __init__(self, name: str, colour: str, title: str, query: str) -> None:
        super().__init__(name, DATASOURCE, icon_color=colour, expr=expanded(query))
        self.title = title

    def to_json(self) -> dict[str, object]:
        return {**super().to_json(), "step": "60s", "titleFormat": self.title}


def variable(name: str, title: str, query: str, label: str = "") -> dashboard.QueryVariable:
    """Offers the values of `label` in the query's result. Without a title it is hidden, and stays out of the URL.

    The query is on one line, because Grafana recognises `query_result` only then.
    """
    line = " ".join(expanded(query).split()).replace("( ", "(").replace(" )", ")")
    built = (
        dashboard.QueryVariable(name).id(name).datasource(DATASOURCE).query({"query": line, "refId": f"Prometheus-{name}"})
        .regex(f'/{label}="([^"]+)"/' if label else "").refresh(model.VariableRefresh.ON_TIME_RANGE_CHANGED)
        .sort(model.VariableSort.ALPHABETICAL_ASC)
    )
    built.build().skip_url_sync = not title
    return built.label(title) if title else built.hide(model.VariableHide.HIDE_VARIABLE)


def several(choice: dashboard.QueryVariable) -> dashboard.QueryVariable:
    return choice.multi(True).include_all(True).current(model.VariableOption(True, ["All"], ["$__all"]))


def line(height: int, *panels: tuple[int, int, Panel]) -> list[Panel]:
    """Panels side by side, each with its id and width. An id never changes, because links to a panel contain it."""
    return [panel.id(number).span(width).height(height) for number, width, panel in panels]


class Board(dashboard.Dashboard):
    """`clause` selects the dashboard's clusters, with the variables `choices`. Bookmarks contain the names of the visible variables."""

    def __init__(self, uid: str, title: str, description: str, clause: str, choices: list[dashboard.QueryVariable], *events: Event) -> None:
        super().__init__(title)
        self.uid(uid).description(description).tags(["quorum-exporter"]).version(1)
        self.time("now-1h", "now").timezone("").refresh("30s").tooltip(model.DashboardCursorSync.CROSSHAIR)
        self.build().annotations = model.AnnotationContainer(list(events))
        for name, icon, url in [
            ("Status page", "external link", "${page:raw}/"), ("Runbooks", "doc", "${page:raw}/runbooks"),
            ("Alerts", "bolt", "/alerting/list"),
        ]:
            self.link(dashboard.DashboardLink(name).type(model.DashboardLinkType.LINK).icon(icon).url(url).target_blank(True))
        # Without the value `default`, Grafana takes the first source by name.
        source = dashboard.DatasourceVariable("datasource").id("datasource").label("Data source").type("prometheus")
        source.current(model.VariableOption(True, "default", "default")).build().refresh = model.VariableRefresh.ON_DASHBOARD_LOAD
        self.variables([
            source, *choices,
            # A node that responds, or else the best guess. An empty URL would make each link lead into Grafana.
            # If the scrape job sets `url` too, the node's is in `exported_url`, which the regular expression finds first.
            variable("page", "", f"""
                query_result(group by(exported_url,url)(
                  quorum_web_info{{{clause}}} and on(cluster,job,instance) up{{{clause}}} * last_over_time(up[135s]) == 1
                  or on() last_over_time(quorum_web_info{{{clause}}}[7d])
                  or on() label_replace(vector(1), "url", "http://localhost:10310", "", "")
                ))""").regex(r'/url="([^"]+?)\/?"/'),
            # A regular expression finds the names, because `label_names` takes no selector in Grafana 9.
            variable("label", "Target label", f"""
                query_result(group without(cluster,job,instance,replica,prometheus_replica,member,role)(
                  last_over_time(quorum_member_up{{{clause}}}[$__range])
                ))""").regex(r'/[{,] ?(?:exported_)?([a-zA-Z]\w*)="/g').current(model.VariableOption(True, "rack", "rack")),
            # The chosen label as the series have it. It is never empty, which would be a parse error.
            variable("label_name", "", f"""
                query_result(
                  label_replace(group(last_over_time(quorum_member_up{{{clause},exported_$label!=""}}[$__range])),
                    "name", "exported_$label", "", "")
                  or on() label_replace(label_replace(vector(1), "name", "$label", "", ""), "name", "unset", "name", "")
                )""", "name").current(model.VariableOption(True, "unset", "unset")),
        ])

    def linked_to(self, title: str, url: str) -> Self:
        return self.link(dashboard.DashboardLink(title).type(model.DashboardLinkType.LINK).icon("dashboard").url(url).keep_time(True))

    def lines(self, *lines: list[Panel]) -> Self:
        for panels in lines:
            for panel in panels:
                self.with_panel(panel)
        return self

    def section(self, number: int, title: str, *lines: list[Panel]) -> Self:
        return self.with_row(dashboard.Row(title).id(number)).lines(*lines)

    def collapsed(self, number: int, title: str, panels: list[Panel]) -> Self:
        row = dashboard.Row(title).id(number)
        for panel in panels:
            row.with_panel(panel)
        return self.with_row(row)

    def text(self) -> str:
        return json.dumps({"id": None, **self.build().to_json()}, cls=JSONEncoder, indent=2, sort_keys=True, ensure_ascii=False) + "\n"
