"""The kinds of panel, with options under which missing data never looks healthy."""

from collections.abc import Mapping, Sequence
from string import ascii_uppercase
from typing import NamedTuple, TypeVar

from grafana_foundation_sdk.builders import common as options
from grafana_foundation_sdk.builders import dashboard, prometheus, stat, statetimeline, table, timeseries
from grafana_foundation_sdk.models import common
from grafana_foundation_sdk.models import dashboard as model
from grafana_foundation_sdk.models.prometheus import PromQueryFormat, QueryEditorMode

from promql import NO_DATA, NO_TARGETS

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


class Column(NamedTuple):
    """Shows the value of `query`, or else `label`. Without a query, the label comes from another column's."""

    title: str
    query: str = ""
    label: str = ""
    style: Style = {}


def thresholds(steps: Steps, base: str = GREY) -> dashboard.ThresholdsConfig:
    """Grafana gives a missing value the base colour."""
    levels = [model.Threshold(None, base), *(model.Threshold(value, colour) for value, colour in steps.items())]
    return dashboard.ThresholdsConfig().mode(model.ThresholdsMode.ABSOLUTE).steps(levels)


def mappings(words: Words) -> list[model.ValueMapping]:
    results = {str(value): model.ValueMappingResult(*word, index=index) for index, (value, word) in enumerate(words.items())}
    return [model.ValueMap(results)]


def link(title: str, url: str) -> Style:
    return {"links": [{"title": title, "url": url, "targetBlank": True}]}


def tile(
    title: str, description: str, queries: str | Mapping[str, str], steps: Steps,
    words: Mapping[int, tuple[str, str]] | None = None, text: common.BigValueTextMode = VALUE,
) -> stat.Panel:
    """The present value. Its queries are instant, because a reduced range query keeps the last value of a series that has ended."""
    by_legend = {title: queries} if isinstance(queries, str) else queries
    return (
        _panel(stat.Panel(), title, description, [_query(query).instant().legend_format(name) for name, query in by_legend.items()])
        .reduce_options(options.ReduceDataOptions().calcs(["last"]).values(False))
        .color_mode(common.BigValueColorMode.BACKGROUND).graph_mode(common.BigValueGraphMode.NONE).text_mode(text)
        .color_scheme(_colour(model.FieldColorModeId.THRESHOLDS)).thresholds(thresholds(steps)).no_value("no data")
        .mappings(mappings({NO_DATA: ("no data", GREY), NO_TARGETS: ("no targets", GREY), **(words or {})}))
    )


def timeline(title: str, description: str, query: str, words: Words) -> statetimeline.Panel:
    """A bar per member. The colour mode is `fixed`, because `thresholds` merges values by threshold and ignores the mappings."""
    return (
        _panel(statetimeline.Panel(), title, description, [_query(query).range().legend_format("{{member}}")])
        .color_scheme(_fixed(GREY)).mappings(mappings(words)).merge_values(True).fill_opacity(80)
        .legend(_legend(common.LegendDisplayMode.LIST))
    )


def graph(title: str, description: str, queries: Mapping[str, str], unit: str, **colours: str) -> timeseries.Panel:
    """Lines over time, from queries by legend. The legend has `last`, because `lastNotNull` keeps the value of a dead node."""
    panel = (
        _panel(timeseries.Panel(), title, description, [_query(query).range().legend_format(name) for name, query in queries.items()])
        .unit(unit).min(0).span_nulls(False).color_scheme(_colour(model.FieldColorModeId.PALETTE_CLASSIC))
        .legend(_legend(common.LegendDisplayMode.TABLE).calcs(["last", "max"]))
        .tooltip(options.VizTooltipOptions().mode(common.TooltipDisplayMode.MULTI).sort(common.SortOrder.DESCENDING))
    )
    for name, colour in colours.items():
        panel.override_by_name(name, [model.DynamicConfigValue("color", _fixed(colour).build())])
    return panel


def listing(title: str, description: str, *columns: Column, sort: str = "", descending: bool = False) -> table.Panel:
    """A table whose queries are joined on their shared labels. Labels that no column names follow the columns."""
    queries = [column.query for column in columns if column.query]
    values = {query: "Value" if len(queries) == 1 else f"Value #{ascii_uppercase[index]}" for index, query in enumerate(queries)}
    titles = {column.label or values[column.query]: column.title for column in columns}
    panel = _table(title, description, queries).no_value("–").thresholds(thresholds({})).transformations([
        model.DataTransformerConfig("merge", options={}),
        model.DataTransformerConfig("organize", options={
            "excludeByName": {field: True for field in ["Time", *values.values()] if field not in titles},
            "indexByName": {field: index for index, field in enumerate(titles)},
            "renameByName": titles,
        }),
    ])
    for column in columns:
        if column.style:
            panel.override_by_name(column.title, [model.DynamicConfigValue(*option) for option in column.style.items()])
    return panel.sort_by([options.TableSortByFieldState().display_name(sort).desc(descending)]) if sort else panel


def matrix(title: str, description: str, query: str, row: str, column: str, words: Words) -> table.Panel:
    """A coloured cell for each pair of two labels' values."""
    cells = {"mappings": mappings(words), "custom.displayMode": "color-background-solid", "custom.align": "center"}
    fields = {"rowField": row, "columnField": column, "valueField": "Value"}
    return (
        _table(title, description, [query]).thresholds(thresholds({}, "transparent"))
        .with_transformation(model.DataTransformerConfig("groupingToMatrix", options=fields))
        .override_by_field_type("number", [model.DynamicConfigValue(*option) for option in cells.items()])
    )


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


def _query(query: str) -> prometheus.Dataquery:
    return prometheus.Dataquery().expr(query).editor_mode(QueryEditorMode.CODE).datasource(DATASOURCE)


def _legend(mode: common.LegendDisplayMode) -> options.VizLegendOptions:
    return options.VizLegendOptions().show_legend(True).display_mode(mode).placement(common.LegendPlacement.BOTTOM)


def _colour(mode: model.FieldColorModeId) -> dashboard.FieldColor:
    return dashboard.FieldColor().mode(mode)


def _fixed(colour: str) -> dashboard.FieldColor:
    return _colour(model.FieldColorModeId.FIXED).fixed_color(colour)


SINCE: Style = {"unit": "dateTimeFromNow", "mappings": mappings({0: ("–", "text")})}
# Never green, because uptime leaves out the time without data.
UPTIME_STEPS: Steps = {0: "red", 0.99: "orange", 0.999: "blue"}
UPTIME: Style = {"unit": "percentunit", "decimals": 2, "thresholds": thresholds(UPTIME_STEPS).build(), "custom.displayMode": "color-text"}
