"""The kinds of panel, with options under which missing data never looks healthy."""

from collections.abc import Mapping, Sequence
from string import ascii_uppercase
from typing import NamedTuple, TypeVar

from grafana_foundation_sdk.builders import common as options
from grafana_foundation_sdk.builders import dashboard, prometheus, stat, statetimeline, table, timeseries
from grafana_foundation_sdk.models import common
from grafana_foundation_sdk.models import dashboard as model
from grafana_foundation_sdk.models.prometheus import PromQueryFormat, QueryEditorMode

from promql import BOTH, NO_DATA, NO_TARGETS, ORIGIN, apart, copied
from scrape_labels import tolerant

Panel = stat.Panel | statetimeline.Panel | table.Panel | timeseries.Panel
Kind = TypeVar("Kind", stat.Panel, statetimeline.Panel, table.Panel, timeseries.Panel)
Steps = Mapping[float, str]  # The colour from each value upwards.
Words = Mapping[int, tuple[str, str]] | Mapping[str, tuple[str, str]]  # The text and the colour that replace a value.
Style = Mapping[str, object]  # Field options, by Grafana's ids.

DATASOURCE = model.DataSourceRef("prometheus", "${datasource}")
GREY = "#808080"
VALUE = common.BigValueTextMode.VALUE
NAME = common.BigValueTextMode.NAME
NAME_AND_VALUE = common.BigValueTextMode.VALUE_AND_NAME
# Pixels for a text of 40 characters, and for "a few seconds ago".
TEXT_WIDTH, TIME_WIDTH = 320, 150
# Grafana sorts a legend by the title of a figure.
_FIGURES = {"last": "Last", "max": "Max", "sum": "Total"}


class Column(NamedTuple):
    """Shows the value of `query`, or else `label`. Without a query, the label comes from another column's.

    Columns without a width in pixels share the rest equally, so all but the name need one.
    """

    title: str
    query: str = ""
    label: str = ""
    style: Style = {}
    width: int = 0


# It appears only while several clusters are selected.
CLUSTER_COLUMN = Column("Cluster", label=ORIGIN, width=130)


def thresholds(steps: Steps, base: str = GREY) -> dashboard.ThresholdsConfig:
    """Grafana gives a missing value the base colour."""
    levels = [model.Threshold(None, base), *(model.Threshold(value, colour) for value, colour in steps.items())]
    return dashboard.ThresholdsConfig().mode(model.ThresholdsMode.ABSOLUTE).steps(levels)


def mappings(words: Words) -> list[model.ValueMapping]:
    results = {str(value): model.ValueMappingResult(*word, index=index) for index, (value, word) in enumerate(words.items())}
    return [model.ValueMap(results)]


def wording(texts: Mapping[str, str]) -> Style:
    return {"mappings": mappings({value: (text, "text") for value, text in texts.items()})}


def coloured(steps: Steps, base: str = GREY) -> Style:
    return {"thresholds": thresholds(steps, base).build(), "custom.displayMode": "color-text"}


def fixed(colour: str) -> dashboard.FieldColor:
    return _colour(model.FieldColorModeId.FIXED).fixed_color(colour)


def properties(style: Style) -> list[model.DynamicConfigValue]:
    return [model.DynamicConfigValue(*option) for option in style.items()]


def with_origin(legend: str) -> str:
    """The legend for a query that went through `apart`."""
    return legend + " {{" + ORIGIN + "}}"


def link(title: str, url: str) -> Style:
    """A variable with a URL needs the format `raw`, because Grafana would encode the brackets of an IPv6 address."""
    return {"links": [{"title": title, "url": url, "targetBlank": True}]}


def tile(
    title: str, description: str, queries: str | Mapping[str, str], steps: Steps,
    words: Mapping[int, tuple[str, str]] | None = None, text: common.BigValueTextMode = VALUE,
) -> stat.Panel:
    """The present value. Its queries are instant, because a reduced range query keeps the last value of a series that has ended."""
    by_legend = {title: queries} if isinstance(queries, str) else queries
    panel = (
        _panel(stat.Panel(), title, description, [_query(query).instant().legend_format(name) for name, query in by_legend.items()])
        .reduce_options(options.ReduceDataOptions().calcs(["last"]).values(False))
        .color_mode(common.BigValueColorMode.BACKGROUND).graph_mode(common.BigValueGraphMode.NONE).text_mode(text)
        .color_scheme(_colour(model.FieldColorModeId.THRESHOLDS)).thresholds(thresholds(steps)).no_value("no data")
        .mappings(mappings({NO_DATA: ("no data", GREY), NO_TARGETS: ("no targets", GREY), **(words or {})}))
        .orientation(common.VizOrientation.HORIZONTAL)
    )
    # Grafana would shrink a name until nobody can read it.
    return panel.text(options.VizTextDisplayOptions().title_size(16).value_size(24)) if text == NAME_AND_VALUE else panel


def timeline(title: str, description: str, query: str, words: Words) -> statetimeline.Panel:
    """A bar per member. The colour mode is `fixed`, because `thresholds` merges values by threshold and ignores the mappings."""
    return (
        _panel(statetimeline.Panel(), title, description, [_lines("{{member}}", query)])
        .color_scheme(fixed(GREY)).mappings(mappings(words)).merge_values(True).fill_opacity(80)
        .legend(_legend(common.LegendDisplayMode.LIST))
    )


def graph(
    title: str, description: str, queries: Mapping[str, str], unit: str, figures: str = "last max", descending: bool = True,
) -> timeseries.Panel:
    """Lines over time, from queries by legend.

    The legend is sorted by its first figure. It is at the side, because below it gets only a third of the height. It has `last`, because
    `lastNotNull` keeps the value of a dead node.
    """
    legend = _legend(common.LegendDisplayMode.TABLE).placement(common.LegendPlacement.RIGHT)
    return (
        _panel(timeseries.Panel(), title, description, [_lines(name, query) for name, query in queries.items()])
        .unit(unit).min(0).span_nulls(False).color_scheme(_colour(model.FieldColorModeId.PALETTE_CLASSIC))
        .legend(legend.calcs(figures.split()).sort_by(_FIGURES[figures.split()[0]]).sort_desc(descending))
        .tooltip(options.VizTooltipOptions().mode(common.TooltipDisplayMode.MULTI).sort(common.SortOrder.DESCENDING))
    )


def listing(title: str, description: str, *columns: Column, order: Sequence[str]) -> table.Panel:
    """A table whose queries are joined on their shared labels. The first query has all rows. Labels without a column follow the columns.

    `order` names columns, with "-" for descending. One with a query is sorted by the query's value, even if it shows a label.
    """
    queries = [column.query for column in columns if column.query]
    values = {query: "Value" if len(queries) == 1 else f"Value #{ascii_uppercase[index]}" for index, query in enumerate(queries)}
    titles = {column.label or values[column.query]: column.title for column in columns}
    keys = {column.title: values.get(column.query, column.label) for column in columns}
    panel = _table(title, description, [apart(queries[0]), *queries[1:]]).no_value("–").thresholds(thresholds({})).transformations([
        model.DataTransformerConfig("merge", options={}),
        *(_sorted(keys[name.lstrip("-")], name.startswith("-")) for name in reversed(order)),
        _organized(titles, "Time", "cluster", "job", BOTH, *values.values()),
    ])
    for column in columns:
        if style := {**column.style, **({"custom.width": column.width} if column.width else {})}:
            panel.override_by_name(column.title, properties(style))
    return panel


def matrix(title: str, description: str, query: str, row: Column, column: str, cells: Style, worst: str = "") -> table.Panel:
    """A cell for each pair of two labels' values. Both are ordered by name, unless `worst` titles a column of each row's maximum."""
    named = f'label_join({copied(apart(query), ORIGIN, ORIGIN, " $1")}, "row", "", "{row.label}", "{ORIGIN}")'
    maximum = model.DataTransformerConfig("calculateField", options={"mode": "reduceRow", "reduce": {"reducer": "max"}, "alias": worst})
    corner = f"row\\{column}"
    panel = _table(title, description, [named]).thresholds(thresholds({}, "transparent")).transformations([
        _sorted(column),
        model.DataTransformerConfig("groupingToMatrix", options={"rowField": "row", "columnField": column, "valueField": "Value"}),
        _sorted(corner), *([maximum, _sorted(worst, descending=True)] if worst else []),
        _organized({corner: row.title, **({worst: worst} if worst else {})}),
    ])
    panel.override_by_field_type("number", properties({"custom.align": "center", **cells}))
    return panel.override_by_name(row.title, properties({"custom.width": row.width}))


def _sorted(field: str, descending: bool = False) -> model.DataTransformerConfig:
    """Grafana sorts by one field at a time, and keeps the order of equal rows."""
    return model.DataTransformerConfig("sortBy", options={"sort": [{"field": field, "desc": descending}]})


def _organized(titles: Mapping[str, str], *hidden: str) -> model.DataTransformerConfig:
    return model.DataTransformerConfig("organize", options={
        "excludeByName": {field: True for field in hidden if field not in titles},
        "indexByName": {field: index for index, field in enumerate(titles)},
        "renameByName": titles,
    })


def _table(title: str, description: str, queries: Sequence[str]) -> table.Panel:
    targets = [_query(query).instant().format(PromQueryFormat.TABLE) for query in queries]
    panel = _panel(table.Panel(), title, description, targets).show_header(True)
    # No default unit: with one, Grafana formats a label such as "007" as a number.
    panel.build().field_config = model.FieldConfigSource(model.FieldConfig(custom={"displayMode": "auto", "minWidth": 90}))
    return panel


def _panel(panel: Kind, title: str, description: str, queries: Sequence[prometheus.Dataquery]) -> Kind:
    for index, query in enumerate(queries):
        panel.with_target(query.ref_id(ascii_uppercase[index]))
    return panel.title(title).description(description).datasource(DATASOURCE)


def _lines(legend: str, query: str) -> prometheus.Dataquery:
    return _query(apart(query)).range().legend_format(with_origin(legend))


def _query(query: str) -> prometheus.Dataquery:
    return prometheus.Dataquery().expr(tolerant(query)).editor_mode(QueryEditorMode.CODE).datasource(DATASOURCE)


def _legend(mode: common.LegendDisplayMode) -> options.VizLegendOptions:
    return options.VizLegendOptions().show_legend(True).display_mode(mode).placement(common.LegendPlacement.BOTTOM)


def _colour(mode: model.FieldColorModeId) -> dashboard.FieldColor:
    return dashboard.FieldColor().mode(mode)


SINCE: Style = {"unit": "dateTimeFromNow", "mappings": mappings({0: ("–", "text")})}
# Never green, because uptime leaves out the time without data.
UPTIME_STEPS: Steps = {0: "red", 0.99: "orange", 0.999: "blue"}
UPTIME: Style = {"unit": "percentunit", "decimals": 3, **coloured(UPTIME_STEPS)}
