"""What surrounds the panels of every dashboard."""

import json
from typing import Self

from grafana_foundation_sdk.builders import dashboard
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models import dashboard as model

import variables
from panels import DATASOURCE, Panel
from promql import ORIGIN, apart
from scrape_labels import tolerant


class Event(model.AnnotationQuery):
    """An annotation with the fields of the Prometheus data source, which the SDK lacks."""

    def __init__(self, name: str, colour: str, query: str, title: str) -> None:
        super().__init__(name, DATASOURCE, icon_color=colour, expr=tolerant(apart(query)))
        self.title = title

    def to_json(self) -> dict[str, object]:
        # The cluster is a tag, because in a title Grafana replaces a missing label with its name.
        return {**super().to_json(), "step": "60s", "titleFormat": self.title, "tagKeys": ORIGIN}


def line(height: int, *panels: tuple[int, int, Panel]) -> list[Panel]:
    """Panels side by side, each with its id and width. An id never changes, because links to a panel contain it."""
    return [panel.id(number).span(width).height(height) for number, width, panel in panels]


class Board(dashboard.Dashboard):
    """A dashboard with the common links and variables."""

    def __init__(self, uid: str, title: str, description: str, *events: Event) -> None:
        super().__init__(title)
        self.uid(uid).description(description).tags(["quorum-exporter"]).version(1)
        self.time("now-1h", "now").timezone("").refresh("30s").tooltip(model.DashboardCursorSync.CROSSHAIR)
        self.build().annotations = model.AnnotationContainer(list(events))
        for name, icon, url in [
            ("Status page", "external link", "${page:raw}/"), ("Runbooks", "doc", "${page:raw}/runbooks"),
            ("Alerts", "bolt", "/alerting/list"),
        ]:
            self.link(dashboard.DashboardLink(name).type(model.DashboardLinkType.LINK).icon(icon).url(url).target_blank(True))
        others = dashboard.DashboardLink("Dashboards").type(model.DashboardLinkType.DASHBOARDS).tags(["quorum-exporter"])
        self.link(others.keep_time(True).include_vars(True))
        self.variables([
            variables.datasource(),
            variables.choice("cluster", "quorum_build_info").all_value(".*"),
            variables.choice("job", 'quorum_build_info{cluster=~"$cluster"}').all_value(".+"),
            variables.page(), variables.origin_label(), variables.target_label(), variables.label_name(),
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
