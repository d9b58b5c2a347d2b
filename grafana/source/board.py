"""What surrounds the panels of every dashboard."""

import json
from typing import Self

from grafana_foundation_sdk.builders import dashboard
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models import dashboard as model

from panels import DATASOURCE, Panel
from promql import NODE, series


class Event(model.AnnotationQuery):
    """An annotation with the fields of the Prometheus data source, which the SDK lacks."""

    def __init__(self, name: str, colour: str, query: str, title: str) -> None:
        super().__init__(name, DATASOURCE, icon_color=colour, expr=query)
        self.title = title

    def to_json(self) -> dict[str, object]:
        return {**super().to_json(), "step": "60s", "titleFormat": self.title}


def line(height: int, *panels: tuple[int, int, Panel]) -> list[Panel]:
    """Panels side by side, each with its id and width. An id never changes, because links to a panel contain it."""
    return [panel.id(number).span(width).height(height) for number, width, panel in panels]


class Board(dashboard.Dashboard):
    """A dashboard with the common links and the variables `datasource`, `cluster`, `job` and `page`."""

    def __init__(self, uid: str, title: str, description: str, *events: Event) -> None:
        super().__init__(title)
        self.uid(uid).description(description).tags(["quorum-exporter"]).version(1)
        self.time("now-1h", "now").timezone("").refresh("30s").tooltip(model.DashboardCursorSync.CROSSHAIR)
        self.build().annotations = model.AnnotationContainer(list(events))
        for name, icon, url in [
            ("Status page", "external link", "${page}/"), ("Runbooks", "doc", "${page}/runbooks"), ("Alerts", "bolt", "/alerting/list"),
        ]:
            self.link(dashboard.DashboardLink(name).type(model.DashboardLinkType.LINK).icon(icon).url(url).target_blank(True))
        others = dashboard.DashboardLink("Dashboards").type(model.DashboardLinkType.DASHBOARDS).tags(["quorum-exporter"])
        self.link(others.keep_time(True).include_vars(True))
        source = dashboard.DatasourceVariable("datasource").id("datasource").label("Data source").type("prometheus")
        source.build().refresh = model.VariableRefresh.ON_DASHBOARD_LOAD
        started = f"{series('quorum_web_info')} * on ({NODE}) group_left () max by ({NODE}) ({series('process_start_time_seconds')})"
        self.variables([
            source,
            _choice("cluster", "quorum_build_info").all_value(".*"),
            _choice("job", 'quorum_build_info{cluster=~"$cluster"}').all_value(".+"),
            _variable("page", f"query_result(bottomk(1, max by (url) ({started})))")
            .regex(r'/url="([^"]+?)\/?"/').hide(model.VariableHide.HIDE_VARIABLE),
        ])

    def lines(self, *lines: list[Panel]) -> Self:
        for panels in lines:
            for panel in panels:
                self.with_panel(panel)
        return self

    def section(self, number: int, title: str, *lines: list[Panel]) -> Self:
        return self.with_row(dashboard.Row(title).id(number)).lines(*lines)

    def collapsed(self, number: int, title: str, *lines: list[Panel]) -> Self:
        row = dashboard.Row(title).id(number)
        for panels in lines:
            for panel in panels:
                row.with_panel(panel)
        return self.with_row(row)

    def text(self) -> str:
        return json.dumps({"id": None, **self.build().to_json()}, cls=JSONEncoder, indent=2, sort_keys=True, ensure_ascii=False) + "\n"


def text_box(name: str, title: str, default: str) -> dashboard.TextBoxVariable:
    option = model.VariableOption(True, default, default)
    return dashboard.TextBoxVariable(name).id(name).label(title).default_value(default).current(option).options([option])


def result_choice(name: str, title: str, query: str, label: str) -> dashboard.QueryVariable:
    """Offers the values that `label` has in the result of `query`."""
    return _multiple(_variable(name, f"query_result({query})").label(title).regex(f'/{label}="([^"]+)"/'))


def _variable(name: str, query: str) -> dashboard.QueryVariable:
    return (
        dashboard.QueryVariable(name).id(name).datasource(DATASOURCE).query({"query": query, "refId": f"Prometheus-{name}"})
        .refresh(model.VariableRefresh.ON_TIME_RANGE_CHANGED).sort(model.VariableSort.ALPHABETICAL_ASC)
    )


def _choice(label: str, selector: str) -> dashboard.QueryVariable:
    return _multiple(_variable(label, f"label_values({selector}, {label})").label(label.capitalize()))


def _multiple(variable: dashboard.QueryVariable) -> dashboard.QueryVariable:
    return variable.multi(True).include_all(True).current(model.VariableOption(True, ["All"], ["$__all"]))
